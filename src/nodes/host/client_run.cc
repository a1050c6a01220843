// SPDX-License-Identifier: Apache-2.0
#include "host/client_run.h"

#include <fmt/format.h>

#include <csignal>
#include <map>
#include <nlohmann/json.hpp>
#include <system_error>
#include <thread>

#include "base/check.h"
#include "base/files.h"
#include "host/host.h"
#include "host/job.h"
#include "host/shell_text.h"

namespace raftperf::cluster {
namespace {

namespace fs = std::filesystem;
using Clock = std::chrono::steady_clock;
using namespace std::chrono_literals;

constexpr std::string_view kPrefix = "client-";
// The plan can contain credentials: its file is private, and deleted as soon as it is open.
constexpr const char* kTool =
    R"(exec <{0}; rm {0}; exec "$HOME"/raftperf/bin/raftperf measure-plan)";
constexpr std::chrono::seconds kPatience = 60s;  // Beyond the job's own limit.
constexpr std::chrono::milliseconds kAskTimeout = 30s;
constexpr std::chrono::milliseconds kRetryInterval = 1s;
constexpr std::chrono::milliseconds kFetchTimeout = 300s;

/// One run as a job of the client's machine.
class ClientRun {
 public:
  ClientRun(Host& client, const ClientRunOptions& options)
      : client_(client),
        options_(options),
        run_token_(new_run_token()),
        name_(fmt::format("{}{}", kPrefix, token_text(run_token_))) {}

  Result<void> start() {
    const std::string file = fmt::format(R"("$HOME"/raftperf/{}.plan)", name_);
    TRY(client_.output_of("umask 077 && cat >" + file, {.input = options_.plan}));
    const JobSpec job{.name = name_,
                      .run_token = run_token_,
                      .command = {"/bin/sh", "-c", options_.prelude + fmt::format(kTool, file)},
                      .limit = options_.limit,
                      .owner = options_.owner,
                      .about = Json::object()};
    if (const auto started = ask(client_, "start", to_json(job), nullptr); !started) {
      (void)client_.output_of("rm -f " + file);
      return started.failure();
    }
    return {};
  }

  /// Passes the log on until the run has ended; its exit status.
  Result<int> follow() {
    const auto deadline = Clock::now() + options_.limit + kPatience;
    std::uint64_t offset = 0;
    while (Clock::now() < deadline) {
      pass_interruptions_on();
      const auto answer =
          ask(client_, "follow", {{"name", name_}, {"offset", offset}}, nullptr, kAskTimeout);
      if (!answer) {
        reconnect(answer.error());
        continue;
      }
      const std::string text = answer->value("text", "");
      offset = answer->value("offset", offset);
      const bool goes_on = answer->value("state", "") == "running" || !text.empty();
      show(text, goes_on);
      if (goes_on) {
        continue;
      }
      if (answer->value("cause", "") == "limit") {
        return client_.error(
            fmt::format("the run was stopped at its limit of {} s", options_.limit.count()));
      }
      return answer->contains("exit_status")
                 ? Result<int>(answer->value("exit_status", 1))
                 : client_.error("the run ended abnormally: it " + answer->value("how", ""));
    }
    return client_.error(
        "lost contact with the run; `raftperf fleet collect` fetches its record once it can be "
        "reached");
  }

  /// The error message with which the run ended; empty if its last line was none.
  [[nodiscard]] const std::string& error() const noexcept { return error_; }
  /// The last message was no reason for the end: it is shown like any other line.
  void pass_error_on() {
    if (!error_.empty()) {
      options_.notice(std::exchange(error_, ""));
    }
  }

 private:
  /// Shows whole lines of the log. A message of the tool itself is held back until another line
  /// follows, since the last one may be the error with which the run ends.
  void show(const std::string& text, bool goes_on) {
    constexpr std::string_view kWord = "raftperf: ";
    shown_ += goes_on || shown_.empty() ? text : text + "\n";
    for (std::size_t end = 0; (end = shown_.find('\n')) != std::string::npos;) {
      std::string line = shown_.substr(0, end);
      shown_.erase(0, end + 1);
      line.erase(0, line.find_first_not_of(' '));
      pass_error_on();
      if (line.starts_with(kWord)) {
        error_ = line.substr(kWord.size());
      } else if (!line.empty()) {
        options_.notice(line);
      }
    }
  }

  void pass_interruptions_on() {
    const int asked = options_.interruptions ? options_.interruptions() : 0;
    for (; passed_on_ < asked; ++passed_on_) {
      (void)ask(client_, "signal", {{"name", name_}, {"signal", SIGINT}}, nullptr, kAskTimeout);
    }
  }

  void reconnect(const std::string& reason) {
    options_.notice(fmt::format("{}; the run continues, reconnecting", reason));
    std::this_thread::sleep_for(kRetryInterval);
    (void)client_.reconnect();
  }

  Host& client_;
  const ClientRunOptions& options_;
  const std::uint64_t run_token_;
  const std::string name_;
  std::string shown_;  ///< The beginning of a line whose end has not come yet.
  std::string error_;
  int passed_on_ = 0;
};

/// Moves a file or folder, also to another disk.
Result<void> move_to(const fs::path& from, const fs::path& to) {
  std::error_code code;
  if (to.has_parent_path()) {
    fs::create_directories(to.parent_path(), code);
  }
  fs::rename(from, to, code);
  if (code == std::errc::cross_device_link) {
    code.clear();
    fs::copy(from, to, fs::copy_options::recursive, code);
  }
  return code ? system_error(to, code.value()) : Result<void>();
}

/// Brings the records of runs from the client's machine to this one.
class Homecoming {
 public:
  Homecoming(Host& client, const fs::path& results, Notice notice)
      : client_(client), results_(results), notice_(std::move(notice)) {}

  /// Those of one job that has ended. The job is forgotten only once they are here.
  Result<void> bring(const Json& job, const Places& places) {
    const std::string name = job.value("name", "");
    const fs::path stage = results_ / ("." + name);
    auto home = unpack(name, stage);
    std::vector<fs::path> folders;
    std::error_code code;
    for (const fs::path& entry : home ? entries_of(stage) : std::vector<fs::path>()) {
      const auto place = places.find(entry.filename());
      const fs::path target = place != places.end() ? place->second : results_ / entry.filename();
      if (fs::is_directory(entry, code)) {
        folders.push_back(target);
      }
      home = home ? move_to(entry, target) : home;
    }
    if (!home) {
      return home.failure().advise(
          "the record is still on {}; `raftperf fleet collect` tries again",
          client_.machine().name);
    }
    fs::remove_all(stage, code);
    folders_.insert(folders_.end(), folders.begin(), folders.end());
    // Results that are home are worth more than a tidy machine.
    CHECK(!name.empty());
    const auto removed = client_.output_of("rm -rf \"$HOME\"/raftperf/jobs/" + shell_word(name));
    if (!removed) {
      notice_("clean-up: " + removed.error());
    }
    return {};
  }

  enum class Running : std::uint8_t { kIsAnError, kIsLeftAlone };

  /// Those of every job that has ended.
  Result<void> bring_all(const Places& places, Running running) {
    TRY_ASSIGN(const auto jobs, ask(client_, "jobs", Json::object(), nullptr));
    for (const Json& job : jobs) {
      if (!job.value("name", "").starts_with(kPrefix)) {
        continue;
      }
      const bool runs = job.value("state", "") == "running";
      if (runs && running == Running::kIsAnError) {
        return client_.error(fmt::format(
            "another run is in progress (pid {}); two runs at once would disturb each other",
            job.value("pid", -1)));
      }
      TRY(runs ? Result<void>() : bring(job, places));
    }
    return {};
  }

  [[nodiscard]] const std::vector<fs::path>& folders() const noexcept { return folders_; }

 private:
  Result<void> unpack(const std::string& job, const fs::path& stage) {
    std::error_code code;
    fs::remove_all(stage, code);
    fs::create_directories(stage, code);
    if (code) {
      return system_error(stage, code.value());
    }
    const fs::path archive = stage.string() + ".tar.gz";
    auto done = client_.output_of(fmt::format("cd \"$HOME\"/raftperf/jobs/{} && mkdir -p results "
                                              "&& tar -C results -czf - .",
                                              shell_word(job)),
                                  {.output_file = archive, .timeout = kFetchTimeout});
    if (done) {
      done = output_of({"tar", "-C", stage.string(), "-xzf", archive.string()});
    }
    fs::remove(archive, code);
    return done ? Result<void>() : done.failure();
  }

  Host& client_;
  const fs::path results_;
  const Notice notice_;
  std::vector<fs::path> folders_;
};

}  // namespace

Result<std::vector<fs::path>> collect(Host& client, const fs::path& results, const Notice& notice) {
  Homecoming homecoming(client, results, notice);
  TRY(homecoming.bring_all({}, Homecoming::Running::kIsLeftAlone));
  return homecoming.folders();
}

Result<ClientRunResult> run_client(Host& client, const ClientRunOptions& options) {
  Homecoming earlier(client, options.results, options.notice);
  TRY(earlier.bring_all({}, Homecoming::Running::kIsAnError));
  for (const fs::path& folder : earlier.folders()) {
    options.notice("downloaded from an earlier run: " + folder.string());
  }
  ClientRun run(client, options);
  TRY(run.start());
  const auto status = run.follow();
  Homecoming homecoming(client, options.results, options.notice);
  TRY(homecoming.bring_all(options.places, Homecoming::Running::kIsLeftAlone));
  if (!status) {  // A record that is home is worth more than how its run ended.
    if (homecoming.folders().empty()) {
      return status.failure();
    }
    options.notice(status.error());
  }
  if (homecoming.folders().empty()) {
    return ClientRunResult{.exit_status = *status, .error = run.error()};
  }
  run.pass_error_on();
  return ClientRunResult{.exit_status = status ? *status : 1,
                         .folder = homecoming.folders().back()};
}

}  // namespace raftperf::cluster
