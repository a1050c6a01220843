// SPDX-License-Identifier: Apache-2.0
#include "host/job.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <sys/file.h>
#include <sys/inotify.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <fstream>
#include <system_error>
#include <thread>

#include "base/files.h"
#include "base/json_text.h"
#include "events/node_exit.h"
#include "host/keeper_client.h"
#include "host/log_text.h"
#include "host/ports.h"
#include "host/volatile_disk.h"

namespace raftperf::cluster {
namespace {

namespace fs = std::filesystem;
using Clock = std::chrono::steady_clock;
using namespace std::chrono_literals;
using std::chrono::milliseconds;

// A program that was killed still frees its memory, on a starved machine for seconds.
constexpr milliseconds kKillPatience = 12s;
constexpr milliseconds kLookInterval = 50ms;
constexpr milliseconds kFollowWait = 1s;
constexpr std::size_t kFollowMax = 256UL << 10U;
constexpr int kFirstLogLines = 3;
constexpr int kLastLogLines = 7;

std::uintmax_t size_of(const fs::path& file) {
  std::error_code code;
  const std::uintmax_t size = fs::file_size(file, code);
  return code ? 0 : size;
}

/// What a program has said last, or its keeper where that could not start it; one line or several.
std::string last_words(const JobFolder& job) {
  const bool was_silent = size_of(job.log()) == 0;
  const std::string tail = log_head_and_tail(was_silent ? job.path() / "keeper.log" : job.log(),
                                             kFirstLogLines, kLastLogLines);
  return tail.find('\n') == std::string::npos ? ": " + tail.substr(tail.find_first_not_of(' '))
                                              : "; from its log:\n" + tail;
}

/// Held while a job's folder appears or is removed, so that nobody removes its successor. Where the
/// file system has no such locks, commands go on without one.
class JobsLock {
 public:
  explicit JobsLock(const fs::path& jobs)
      : folder_(::open(jobs.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC)) {
    (void)TEMP_FAILURE_RETRY(::flock(folder_.get(), LOCK_EX));
  }
  JobsLock(const JobsLock&) = delete;
  JobsLock& operator=(const JobsLock&) = delete;
  // Closing would not unlock it while a forked child has a copy.
  ~JobsLock() { (void)::flock(folder_.get(), LOCK_UN); }

 private:
  const FileDescriptor folder_;
};

Result<void> check_port(const net::Endpoint& endpoint) {
  if (port_is_free(endpoint.host, endpoint.port)) {
    return {};
  }
  const auto owner = find_port_owner(endpoint.port);
  if (!owner) {
    return Error::conflict("port {} is held by a connection, perhaps one that has just closed",
                           endpoint.port)
        .advise("wait a minute, or choose a port base below 32768");
  }
  if (owner->pid < 0) {
    return Error::conflict(
               "port {} is taken by a program that cannot be seen from here (another user's, or in "
               "another container)",
               endpoint.port)
        .advise("choose another port base");
  }
  return Error::conflict("port {} is taken by pid {} ({})", endpoint.port, owner->pid,
                         owner->command)
      .advise("stop that program or choose another port base");
}

/// Ends the processes of a job: how its program came to its end. `spec` was read from the folder
/// before, which may be another run's by now.
Result<std::string> end_processes(const JobFolder& job, const std::optional<JobSpec>& spec) {
  const milliseconds grace = spec ? spec->grace : kFollowWait;
  const auto process_of_run = [&](const std::string& part) {
    const auto found = job.process(part);
    return found && spec && found->run_token != spec->run_token ? std::nullopt : found;
  };
  const auto identity = process_of_run("keeper");
  const auto keeper = identity && is_running(*identity) ? Process::open(*identity) : Error{};
  if (keeper) {
    // It ends its program in an orderly way. Where it is killed, the kernel kills that, too.
    keeper->signal(SIGTERM);
    keeper->signal(SIGCONT);
    if (!keeper->ended(grace + kKillPatience) &&
        !(keeper->signal(SIGKILL) && keeper->ended(kKillPatience))) {
      return Error::unavailable("the supervisor (pid {}) is still alive after SIGKILL",
                                identity->pid);
    }
    keeper->reap();
  }
  if (const Json end = job.read("end"); end.is_object()) {
    return end.value("outcome", "");
  }
  const auto program = process_of_run("program");
  if (!program) {
    return std::string(to_string(StopOutcome::kAlreadyGone));
  }
  if (liveness(*program) == Liveness::kNotOurs) {
    return std::string("not ours: another program has its pid now, left alone");
  }
  auto running = Process::open(*program);
  const Process leader = running ? *std::move(running) : Process::leaderless(*program);
  const StopOutcome outcome = stop_group(leader, grace);
  return outcome == StopOutcome::kStillAlive
             ? Error::unavailable("pid {} is {}", program->pid, to_string(outcome))
             : Result<std::string>(std::string(to_string(outcome)));
}

}  // namespace

fs::path FaultSupport::server_directory(const fs::path& data) const {
  return volatile_disk || own_disk ? VolatileDisk::mount_point(data) : data;
}

Json to_json(const ProcessIdentity& identity) {
  return {{"pid", identity.pid},
          {"start_time", identity.start_time},
          {"run_token", identity.run_token}};
}

Json to_json(const JobSpec& spec) {
  return {{"name", spec.name},
          {"run_token", spec.run_token},
          {"command", spec.command},
          {"environment", spec.environment},
          {"limit_s", spec.limit.count()},
          {"grace_ms", spec.grace.count()},
          {"patience_ms", spec.patience.count()},
          {"listens", spec.listens},
          {"data", spec.data.string()},
          {"medium", spec.medium},
          {"address", spec.address},
          {"word", spec.word},
          {"owner", spec.owner},
          {"about", spec.about},
          {"network", spec.network},
          {"packet_filter", spec.faults.packet_filter},
          {"sync_delay", spec.faults.sync_delay},
          {"volatile_disk", spec.faults.volatile_disk},
          {"own_disk", spec.faults.own_disk},
          {"nodes_here", spec.faults.nodes_here},
          {"executable", spec.executable},
          {"join_command", spec.join_command}};
}

std::optional<JobSpec> job_from_json(const Json& json) {
  try {
    return JobSpec{.name = json.at("name"),
                   .run_token = json.at("run_token"),
                   .command = json.at("command"),
                   .environment = json.at("environment"),
                   .limit = std::chrono::seconds(json.at("limit_s").get<std::int64_t>()),
                   .grace = milliseconds(json.at("grace_ms").get<std::int64_t>()),
                   .patience = milliseconds(json.at("patience_ms").get<std::int64_t>()),
                   .listens = json.at("listens"),
                   .data = json.at("data").get<std::string>(),
                   .medium = json.at("medium"),
                   .address = json.at("address"),
                   .word = json.at("word"),
                   .owner = json.at("owner"),
                   .about = json.at("about"),
                   .network = json.value("network", ""),
                   .faults = {.packet_filter = json.value("packet_filter", false),
                              .sync_delay = json.value("sync_delay", false),
                              .volatile_disk = json.value("volatile_disk", false),
                              .own_disk = json.value("own_disk", false),
                              .nodes_here = json.value("nodes_here", 1)},
                   .executable = json.value("executable", ""),
                   .join_command = json.value("join_command", std::vector<std::string>())};
  } catch (const Json::exception&) {
    return std::nullopt;
  }
}

Result<void> JobFolder::write(const std::string& part, const Json& json) const {
  const fs::path file = path_ / (part + ".json");
  const std::string text = json_text(json) + "\n";
  if (part == "job") {
    return write_file(file, text);  // It says where the data are, also after a power cut.
  }
  // The others mean nothing then, and are not worth the wait for a busy disk.
  const fs::path fresh = file.string() + ".new";
  const FileDescriptor fd(::open(fresh.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0666));
  if (const int code = fd.valid() ? write_all(fd.get(), text) : errno; code != 0) {
    return system_error(file, code);
  }
  return ::rename(fresh.c_str(), file.c_str()) == 0 ? Result<void>() : system_error(file);
}

Json JobFolder::read(const std::string& part) const {
  std::ifstream input(path_ / (part + ".json"));
  Json json = input ? Json::parse(input, nullptr, false) : Json();
  return json.is_object() ? json : Json();
}

std::optional<ProcessIdentity> JobFolder::process(const std::string& part) const {
  try {
    const Json json = read(part);
    const ProcessIdentity identity{.pid = json.at("pid"),
                                   .start_time = json.at("start_time"),
                                   .run_token = json.at("run_token")};
    return identity.pid > 1 ? std::optional(identity) : std::nullopt;
  } catch (const Json::exception&) {
    return std::nullopt;
  }
}

Result<Jobs> Jobs::here(const fs::path& program) {
  TRY_ASSIGN(const fs::path state, state_directory());
  return Jobs(state / "jobs", program);
}

Json Jobs::state(const std::string& name) const {
  const JobFolder job = folder(name);
  const auto spec = job.spec();
  const auto program = job.process("program");
  // Asked first: what the keeper wrote before it ended is there by then.
  const auto keeper = job.process("keeper");
  const bool is_kept = keeper && is_alive(*keeper);
  const Json end = job.read("end");
  const Json started = job.read("program");  // Its owner may be removing the job right now.
  Json json{{"name", name},
            {"state", "gone"},
            {"pid", program ? program->pid : -1},
            {"keeper", program && started.is_object() ? started.value("keeper", "") : ""},
            {"spec", spec ? to_json(*spec) : Json()}};
  if (end.is_object()) {
    json.update(end);
    json["state"] = "ended";
    json["said"] = last_words(job);
  } else if (program) {
    const Liveness found = liveness(*program);
    // Its end has yet to be written down, and is worth waiting for: it says how it ended.
    json["state"] = found == Liveness::kGone && is_kept ? "running" : std::string(to_string(found));
  }
  return json;
}

Json Jobs::list() const {
  Json jobs = Json::array();
  for (const fs::path& entry : entries_of(folder_)) {
    if (const std::string name = entry.filename(); !name.starts_with('.')) {
      jobs.push_back(state(name));
    }
  }
  return jobs;
}

std::vector<std::string> Jobs::tidy() const {
  std::vector<std::string> lines;
  for (const Json& each : list()) {
    const std::string name = each.at("name");
    const auto spec = job_from_json(each.at("spec"));
    const auto keeper = folder(name).process("keeper");
    if (!spec || !spec->is_server() || (keeper && is_alive(*keeper))) {
      continue;  // The results of a measurement are fetched, and what somebody keeps is his.
    }
    // Its owner may have stopped it since it was listed.
    const bool was_killed = [&] {
      const JobsLock lock(folder_);
      return folder(name).spec() && folder(name).read("end").is_null();
    }();
    if (stop(name, spec->run_token) && was_killed) {
      lines.push_back(fmt::format("removed {}, whose supervisor was killed", name));
    }
  }
  for (const fs::path& directory : remove_abandoned("/dev/shm")) {
    lines.push_back(fmt::format("removed {}, left over from a killed run", directory.string()));
  }
  return lines;
}

Result<void> Jobs::check_unclaimed(const std::string& name) const {
  const Json earlier = state(name);
  if (earlier.at("state") == "running") {
    return Error::conflict("{} is already running as pid {}", name, earlier.value("pid", -1));
  }
  if (const auto keeper = folder(name).process("keeper"); keeper && is_alive(*keeper)) {
    return Error::conflict("another raftperf (pid {}) is already starting {}", keeper->pid, name);
  }
  return {};
}

Result<void> Jobs::make_folder(const JobSpec& spec) const {
  const JobFolder job = folder(spec.name);
  if (const auto earlier = job.spec()) {
    TRY(check_unclaimed(spec.name));
    TRY(stop(spec.name, earlier->run_token));  // Its data may still be there.
  }
  // It appears with all that says whose it is, so that nobody takes it for one that was left.
  const fs::path stage = folder_ / fmt::format(".{}-{}", spec.name, token_text(new_run_token()));
  std::error_code code;
  fs::create_directories(stage, code);
  fs::permissions(stage, fs::perms::owner_all, code);  // The word is for nobody else.
  if (code) {
    return system_error(stage, code.value());
  }
  auto made = JobFolder(stage).write("keeper", to_json(this_process()));
  made = made ? JobFolder(stage).write("job", to_json(spec)) : made;
  const JobsLock lock(folder_);
  made = made ? check_unclaimed(spec.name) : made;
  if (made) {
    fs::remove_all(job.path(), code);
    fs::rename(stage, job.path(), code);
    made = code ? system_error(job.path(), code.value()) : made;
  }
  if (!made) {
    fs::remove_all(stage, code);
  }
  return made;
}

Result<Json> Jobs::start(const JobSpec& spec, const Interrupted& interrupted) const {
  TRY(launch(spec));
  auto started = await_ready(spec, 0, interrupted);
  if (!started) {
    (void)stop(spec.name, spec.run_token);
  }
  return started;
}

Result<Json> Jobs::launch(const JobSpec& spec, const std::vector<int>& held) const {
  TRY(make_folder(spec));
  const JobFolder job = folder(spec.name);
  auto started = [&]() -> Result<Json> {
    for (const std::string& endpoint : spec.listens) {
      TRY_ASSIGN(const auto parsed, net::parse_endpoint(endpoint));
      TRY(check_port(parsed));
    }
    const auto note_keeper = [&](const ProcessIdentity& identity) {
      return job.write("keeper", to_json(identity));
    };
    TRY(Process::start({.arguments = {program_.string(), "host", "keep", job.path().string()},
                        .working_directory = job.path(),
                        .log = job.path() / "keeper.log",
                        .run_token = spec.run_token,
                        .before_exec = note_keeper,
                        .inherited = held}));
    return state(spec.name);
  }();
  if (!started) {
    (void)stop(spec.name, spec.run_token);
  }
  return started;
}

Result<Json> Jobs::await_ready(const JobSpec& spec, std::uint64_t log_offset,
                               const Interrupted& interrupted) const {
  const JobFolder job = folder(spec.name);
  const auto keeper = job.process("keeper");
  const auto process = keeper ? Process::open(*keeper) : Error{};  // It may have ended already.
  const FileDescriptor changes(::inotify_init1(IN_CLOEXEC | IN_NONBLOCK));
  (void)::inotify_add_watch(changes.get(), job.path().c_str(), IN_MODIFY | IN_MOVED_TO);
  const bool announces_itself = spec.patience.count() > 0;
  const auto deadline = Clock::now() + (announces_itself ? spec.patience : kKillPatience);
  while (true) {
    char events[4096];
    while (::read(changes.get(), events, sizeof events) > 0) {
    }
    // Asked first: what it wrote before it ended is there by then.
    const bool is_kept = process && !process->ended();
    const Json end = job.read("end");
    if (!job.read("program").is_null()) {
      const auto ready = announces_itself ? find_ready_line(job.log(), log_offset) : ReadyLine{};
      if (ready && announces_itself && ready->run_token != spec.run_token) {
        return Error::bad_response("{} printed a ready line without our run token", spec.name);
      }
      if (ready) {
        Json answer = state(spec.name);
        answer["notice"] = ready->notice;
        return answer;
      }
    }
    if (end.is_object() || !is_kept) {
      return Error::unavailable(
          "{} {}{}", spec.name,
          end.is_object() ? end.value("how", "") + " at its start" : "could not be started",
          last_words(job));
    }
    if (interrupted && interrupted()) {
      return Error::interrupted("interrupted while the cluster was starting");
    }
    if (Clock::now() >= deadline) {
      return Error::unavailable("{} printed no ready line in time{}", spec.name, last_words(job));
    }
    pollfd waiting[2] = {{.fd = changes.get(), .events = POLLIN, .revents = 0},
                         {.fd = process->pidfd(), .events = POLLIN, .revents = 0}};
    (void)::poll(waiting, 2, static_cast<int>(kLookInterval.count()));
  }
}

Result<Json> Jobs::stop(const std::string& name, std::optional<std::uint64_t> run_token) const {
  const JobFolder job = folder(name);
  const auto spec = job.spec();
  if (run_token && (!spec || spec->run_token != *run_token)) {
    return Json{{"name", name}, {"outcome", std::string(to_string(StopOutcome::kAlreadyGone))}};
  }
  const bool had_ended = job.read("end").is_object();
  const auto outcome = end_processes(job, spec);
  if (!outcome) {
    return outcome.failure().prefixed("{}: ", name);
  }
  Json answer = state(name);
  if (!had_ended && node_exit_from(answer).is_crash_at_stop()) {
    constexpr int kLogLinesOfCrash = 2000;
    const auto log = tail(name, kLogLinesOfCrash);
    answer["crash_log"] = log ? log->value("text", "") : "";
  }
  answer["outcome"] = had_ended ? std::string(to_string(StopOutcome::kAlreadyGone)) : *outcome;
  if (spec && spec->is_server()) {
    TRY(spec->data.empty() ? Result<void>() : remove_tree(spec->data));
    (void)remove_abandoned("/dev/shm");  // What a killed node had outside its data directory.
    const JobsLock lock(folder_);
    if (const auto now = job.spec(); !now || now->run_token == spec->run_token) {
      TRY(remove_tree(job.path()));
    }
  }
  return answer;
}

Result<Json> Jobs::order(const std::string& name, const std::string& order,
                         const Interrupted& interrupted) const {
  const JobFolder job = folder(name);
  const auto spec = job.spec();
  const auto keeper = net::parse_endpoint(state(name).value("keeper", ""));
  if (!spec || !keeper) {
    return Error::not_found("{} was never started", name);
  }
  // The supervisor would report success, and no new ready line would follow.
  if (const auto program = job.process("program");
      order == "start" && program && is_running(*program)) {
    return Error::conflict("{} is already running", name).advise("stop it first");
  }
  const std::uint64_t log_offset = size_of(job.log());
  TRY_ASSIGN(const auto answer,
             ask_keeper(*keeper, spec->word + " " + order, spec->grace + kKillPatience));
  if (answer != kKeeperDone) {
    return Error::unavailable("{}: {}", name, answer);
  }
  return order == "start" ? await_ready(*spec, log_offset, interrupted) : state(name);
}

Result<Json> Jobs::signal(const std::string& name, int number) const {
  const auto identity = folder(name).process("program");
  if (!identity || !is_running(*identity)) {
    return Error::not_found("{} is not running", name);
  }
  TRY_ASSIGN(const auto process, Process::open(*identity));
  return Json{{"sent", process.signal(number)}};
}

Result<Json> Jobs::tail(const std::string& name, int lines) const {
  TRY_ASSIGN(auto text, output_of({"tail", "-n", std::to_string(lines), folder(name).log()}));
  return Json{{"text", std::move(text)}};
}

Result<Json> Jobs::follow(const std::string& name, std::uint64_t offset) const {
  const JobFolder job = folder(name);
  const auto deadline = Clock::now() + kFollowWait;
  while (size_of(job.log()) <= offset && job.read("end").is_null() && Clock::now() < deadline) {
    std::this_thread::sleep_for(kLookInterval);
  }
  Json answer = state(name);  // Before the log is read: nothing is added after its end.
  std::ifstream input(job.log(), std::ios::binary);
  input.seekg(static_cast<std::streamoff>(offset));
  std::string text(kFollowMax, '\0');
  input.read(text.data(), static_cast<std::streamsize>(text.size()));
  text.resize(static_cast<std::size_t>(std::max<std::streamsize>(0, input.gcount())));
  answer["offset"] = offset + text.size();
  answer["text"] = std::move(text);
  return answer;
}

std::optional<Process> find_program_here(const net::Endpoint& keeper, const std::string& word) {
  const auto jobs = Jobs::here("");
  for (const Json& job : jobs ? jobs->list() : Json::array()) {
    // Emulated networks all use the same addresses, so the address alone is ambiguous.
    const auto spec = job_from_json(job.at("spec"));
    if (spec && spec->word == word && job.value("keeper", "") == net::to_string(keeper) &&
        job.at("state") == "running") {
      const auto identity = jobs->folder(job.at("name")).process("program");
      auto program = identity ? Process::open(*identity) : Error{};
      return program ? std::optional(*std::move(program)) : std::nullopt;
    }
  }
  return std::nullopt;
}

}  // namespace raftperf::cluster
