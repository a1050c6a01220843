// SPDX-License-Identifier: Apache-2.0
#include "host/keeper.h"

#include <fmt/format.h>
#include <poll.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <ctime>
#include <memory>
#include <utility>

#include "base/files.h"
#include "events/event_log.h"
#include "events/node_exit.h"
#include "host/core_dump.h"
#include "host/job.h"
#include "host/keeper_client.h"
#include "host/log_clock.h"
#include "host/machine_report.h"
#include "host/node_faults.h"
#include "host/node_log.h"
#include "host/plain_numbers.h"
#include "host/ports.h"
#include "host/private_evidence.h"
#include "host/room.h"
#include "host/thread_states.h"
#include "host/traffic.h"
#include "host/usage.h"

namespace raftperf::cluster {
namespace {

namespace fs = std::filesystem;
using Clock = std::chrono::steady_clock;
using namespace std::chrono_literals;
using std::chrono::milliseconds;

constexpr milliseconds kWaitMax = 1h;
constexpr std::size_t kRequestMax = 1024;
constexpr std::size_t kCallersMax = 64;  // With an incomplete request; the oldest is dropped.
constexpr std::size_t kWatchersMax = 256;
constexpr std::array<std::string_view, 6> kCommands{" release",  " start", " stop",
                                                    " continue", " kill",  " end"};
constexpr milliseconds kOrphanGrace = 2s;
constexpr milliseconds kLookForMembers = 10s;

int fail(const std::string& message) {
  fmt::print(stderr, "{}\n", message);
  return 1;
}

/// Whatever asks a process to end, as a descriptor.
FileDescriptor signals_of_interest() {
  sigset_t set;
  ::sigemptyset(&set);
  for (const int number : {SIGTERM, SIGINT, SIGHUP}) {
    ::sigaddset(&set, number);
  }
  ::sigprocmask(SIG_BLOCK, &set, nullptr);
  return FileDescriptor(::signalfd(-1, &set, SFD_CLOEXEC));
}

class Keeper {
 public:
  Keeper(JobFolder folder, JobSpec spec)
      : folder_(std::move(folder)), spec_(std::move(spec)), signals_(signals_of_interest()) {}

  int run() {
    if (const auto owner = find_owner(spec_.owner); owner && spec_.is_server()) {
      if (auto process = Process::open(*owner)) {
        owner_.emplace(*std::move(process));
      } else {
        return leave("owner");
      }
    }
    const auto started = prepare();
    if (!started) {
      (void)leave("stopped");
      return fail(started.error());
    }
    const auto deadline =
        spec_.limit.count() > 0 ? Clock::now() + spec_.limit : Clock::time_point::max();
    while (true) {
      if (const std::string cause = wait(deadline); !cause.empty()) {
        return leave(cause);
      }
    }
  }

 private:
  struct Caller {
    FileDescriptor connection;
    std::string request;  ///< What has arrived so far.
    std::unique_ptr<PauseDetector> witness{};
    DetectedPauses untold{};
  };

  Result<void> prepare() {
    if (std::error_code code; !spec_.data.empty() && !fs::exists(spec_.data, code)) {
      TRY(create_data_directory(spec_.data, spec_.medium));
    }
    TRY(faults_.prepare(spec_));
    if (!spec_.address.empty()) {
      TRY_ASSIGN(listener_, net::listen_on(spec_.address, 0));
      (void)allow_cores();
    }
    TRY(start());
    if (spec_.is_server()) {
      log_clock_.emplace(folder_.log());
    }
    return {};
  }

  Result<void> start() {
    return faults_.launch([this] { return start_program(); });
  }

  void resume() const {
    if (process_) {
      process_->signal(SIGCONT);
    }
  }

  void restart() {
    if (process_ && is_being_killed(process_->identity().pid)) {
      end_program("told", EventOrigin::kPlanned);  // Its threads can take a while to exit.
    }
    if (const auto started = process_ ? Result<void>() : start(); !started) {
      (void)fail(started.error());
    }
  }

  Result<void> change_job(const JobSpec& changed) {
    TRY(folder_.write("job", to_json(changed)));
    spec_ = changed;
    return {};
  }

  /// `order` is the new member's id, a space and the member list.
  Result<void> join(std::string_view order) {
    const std::string_view id = order.substr(0, order.find(' '));
    const std::array<std::pair<std::string_view, std::string_view>, 2> values{
        {{"{member}", id}, {"{members}", order.substr(std::min(id.size() + 1, order.size()))}}};
    if (spec_.join_command.empty() || spec_.data.empty()) {
      return Error::unsupported("this server cannot join a cluster");
    }
    if (process_) {  // Another fault's healing has started the old member again.
      end_as_told(true);
    }
    JobSpec changed = spec_;
    changed.command = spec_.join_command;
    for (std::string& word : changed.command) {
      for (const auto& [placeholder, value] : values) {
        if (const std::size_t at = word.find(placeholder); at != std::string::npos) {
          word.replace(at, placeholder.size(), value);
        }
      }
    }
    for (const fs::path& entry : entries_of(spec_.faults.server_directory(spec_.data))) {
      TRY(remove_tree(entry));
    }
    TRY(change_job(changed));
    return start();
  }

  Result<void> start_program() {
    std::error_code ignored;
    fs::remove(folder_.path() / "end.json", ignored);
    look_at_ = {};
    unplanned_exit_.clear();
    taken_port_.reset();
    if (const std::uintmax_t size = fs::file_size(folder_.log(), ignored); !ignored) {
      restarts_.push_back(size);
    }
    TRY_ASSIGN(process_, Process::start({.arguments = spec_.command,
                                         .environment = with_plain_numbers(spec_.environment),
                                         .working_directory = folder_.path(),
                                         .log = folder_.log(),
                                         .run_token = spec_.run_token,
                                         .ends_with_us = true,
                                         .before_exec = [&](const ProcessIdentity& identity) {
                                           Json program = to_json(identity);
                                           program["keeper"] = endpoint();
                                           return folder_.write("program", program);
                                         }}));
    return {};
  }

  [[nodiscard]] std::string endpoint() const {
    return listener_.valid()
               ? net::to_string({.host = spec_.address, .port = net::bound_port(listener_.get())})
               : "";
  }

  /// Waits for one thing to happen, and does what it asks for. Why the job is over; "" if it is
  /// not.
  std::string wait(Clock::time_point deadline) {
    std::vector<pollfd> waiting;
    for (const int fd : {process_ ? process_->pidfd() : -1, signals_.get(), listener_.get(),
                         owner_ ? owner_->pidfd() : -1}) {
      waiting.push_back({.fd = fd, .events = POLLIN, .revents = 0});
    }
    for (const FileDescriptor& watcher : watchers_) {
      waiting.push_back({.fd = watcher.get(), .events = POLLIN, .revents = 0});
    }
    for (const Caller& caller : callers_) {
      waiting.push_back({.fd = caller.connection.get(), .events = POLLIN, .revents = 0});
    }
    faults_.watch(waiting);
    const auto now = Clock::now();
    const auto left = deadline - std::min(now, deadline);
    const auto bounded = std::chrono::ceil<milliseconds>(std::min<Clock::duration>(left, kWaitMax));
    (void)::poll(waiting.data(), waiting.size(), static_cast<int>(bounded.count()));
    std::erase_if(watchers_, [&](const FileDescriptor& watcher) {
      return std::any_of(waiting.begin() + 4, waiting.end(), [&](const pollfd& entry) {
        return entry.fd == watcher.get() && entry.revents != 0;  // It has gone.
      });
    });
    if (waiting[3].revents != 0) {
      return "owner";
    }
    serve();  // First: who began to watch before the program ended is told of that.
    if (process_ && process_->ended()) {
      end_program("itself", EventOrigin::kUnplanned);
      if (!spec_.is_server()) {
        return "itself";
      }
    }
    if (waiting[1].revents != 0) {
      return "stopped";
    }
    faults_.undo_released();
    return Clock::now() >= deadline ? "limit" : "";
  }

  /// Responds to every complete request, without waiting for any caller.
  void serve() {
    for (Caller& caller : callers_) {
      receive(caller);
    }
    std::erase_if(callers_, [](const Caller& caller) { return !caller.connection.valid(); });
    for (std::size_t i = 0; i < kCallersMax && listener_.valid(); ++i) {
      Caller caller{FileDescriptor(::accept4(listener_.get(), nullptr, nullptr, SOCK_CLOEXEC)), ""};
      if (!caller.connection.valid()) {
        break;
      }
      receive(caller);
      if (caller.connection.valid()) {
        callers_.push_back(std::move(caller));
      }
      if (callers_.size() > kCallersMax) {
        callers_.erase(callers_.begin());
      }
    }
  }

  /// Reads what has arrived. Leaves the connection with the caller only if more is expected.
  void receive(Caller& caller) {
    char buffer[kRequestMax];
    const ssize_t got = ::recv(caller.connection.get(), buffer, sizeof buffer, MSG_DONTWAIT);
    if (got < 0 && (errno == EAGAIN || errno == EINTR)) {
      return;
    }
    caller.request.append(buffer, static_cast<std::size_t>(std::max<ssize_t>(got, 0)));
    const std::size_t end = caller.request.find('\n');
    if (end == std::string::npos) {
      if (got <= 0 || caller.request.size() >= kRequestMax) {
        caller.connection.reset();
      }
      return;
    }
    caller.request.resize(end);
    if (const auto answer = answer_that_stays(caller)) {
      tell(caller.connection, *answer);
      caller.request.clear();
      return;
    }
    FileDescriptor connection = std::move(caller.connection);
    if (const std::string fault = "fault " + spec_.word + " ";
        !spec_.word.empty() && caller.request.starts_with(fault)) {
      faults_.serve(caller.request.substr(fault.size()), std::move(connection));
    } else if (const std::string log = spec_.word + " log ";
               !spec_.word.empty() && caller.request.starts_with(log)) {
      send_log(folder_.log(), restarts_, caller.request.substr(log.size()), connection);
    } else if (caller.request != "watch") {
      tell(connection, answer_to(caller.request));
    } else if (watchers_.size() < kWatchersMax) {
      if (!unplanned_exit_.empty()) {
        tell(connection, unplanned_exit_);  // It may have exited between two runs.
      }
      watchers_.push_back(std::move(connection));
    } else {
      tell(connection, kFarewell);  // A bare close would be reported as the node's exit.
    }
  }

  /// Nothing for a request that ends its connection.
  std::optional<std::string> answer_that_stays(Caller& caller) {
    if (caller.request == "threads") {
      return to_text(threads_.sample(process_ ? members() : std::vector<pid_t>()));
    }
    if (caller.request == "machine") {
      (void)note_usage();
      const std::chrono::microseconds own{std::clock()};
      return to_text(MachineReading{.identity = machine_identity(),
                                    .at = Clock::now().time_since_epoch(),
                                    .spent = own + cpu_of_ended_ + cpu_of_running_});
    }
    if (!spec_.word.empty() && caller.request == spec_.word + " witness") {
      caller.witness = std::make_unique<PauseDetector>(load::TimePoint{}, Stops::kCount);
      return std::string(kKeeperDone);
    }
    if (caller.request == "pauses") {
      if (const auto witness = std::move(caller.witness)) {
        caller.untold = witness->finish();
      }
      return take_pauses_text(caller.untold);
    }
    return std::nullopt;
  }

  std::optional<NodeUsage> note_usage() {
    auto usage = process_ ? read_usage(members()) : std::nullopt;
    cpu_of_running_ = usage ? std::max(cpu_of_running_, usage->cpu) : cpu_of_running_;
    return usage;
  }

  /// Then what the machine sends is not from this node.
  [[nodiscard]] bool is_on_loopback() const { return spec_.address.starts_with("127."); }

  std::string usage_text() {
    auto usage = note_usage();
    if (!usage) {
      return "not running";
    }
    usage->process = process_->identity().pid;
    if (is_on_loopback()) {
      usage->network.reset();
    }
    return to_text(*usage);
  }

  std::string traffic_text() {
    const std::vector<pid_t>& processes = members();
    if (processes.empty()) {
      return "not running";
    }
    NodeTraffic traffic = traffic_.read(processes);
    if (is_on_loopback()) {
      traffic.devices.reset();
    }
    return to_text(traffic);
  }

  std::string answer_to(std::string_view request) {
    if (request == "room") {
      return process_ ? room_text(members()) : "not running";
    }
    if (request == "usage" || request == "traffic") {
      return !process_ ? "not running" : request == "usage" ? usage_text() : traffic_text();
    }
    const std::string_view order = request.substr(std::min(request.size(), spec_.word.size()));
    if (spec_.word.empty() || !request.starts_with(spec_.word)) {
      return "invalid token for this node's supervisor";
    }
    if (constexpr std::string_view kMarks = " log-marks "; order.starts_with(kMarks)) {
      return log_clock_ ? log_clock_->marks_text(order.substr(kMarks.size())) : "";
    }
    if (constexpr std::string_view kKeep = " keep "; order.starts_with(kKeep)) {
      return keep_evidence(order.substr(kKeep.size()));
    }
    constexpr std::string_view kJoin = " join ";
    // An order to start can arrive together with the news of the exit, and is read first.
    if ((order == " start" || order.starts_with(kJoin)) && process_ && process_->ended()) {
      end_program("itself", EventOrigin::kUnplanned);
    }
    if (order.starts_with(kJoin)) {
      const auto joined = join(order.substr(kJoin.size()));
      return joined ? std::string(kKeeperDone) : joined.error();
    }
    if (std::find(kCommands.begin(), kCommands.end(), order) == kCommands.end()) {
      return "unknown supervisor command";
    }
    if (order == " release") {
      owner_.reset();
      spec_.owner.clear();
      const auto written = folder_.write("job", to_json(spec_));
      return written ? std::string(kKeeperDone) : written.error();
    }
    if (order == " start") {
      const auto started = process_ ? Result<void>() : start();
      return started ? std::string(kKeeperDone) : started.error();
    }
    if (!process_) {
      return "not running";
    }
    if (order == " stop" || order == " continue") {
      process_->signal(order == " stop" ? SIGSTOP : SIGCONT);
      return std::string(kKeeperDone);
    }
    end_as_told(order == " kill");
    return std::string(kKeeperDone);
  }

  std::string keep_evidence(std::string_view request) {
    if (process_ && process_->ended()) {
      end_program("itself", EventOrigin::kUnplanned);
    }
    std::string response = serve_evidence(
        {.job = folder_.path(),
         .log = folder_.log(),
         .data = spec_.data.empty() ? fs::path() : spec_.faults.server_directory(spec_.data),
         .process = process_ ? &*process_ : nullptr,
         .has_crashed = has_crashed_},
        request);
    if (process_ && process_->ended()) {
      end_program("told", EventOrigin::kPlanned);
    }
    return response;
  }

  /// REQUIRES: the program runs.
  void end_as_told(bool kills) {
    (void)note_usage();
    if (kills) {
      process_->signal(SIGKILL);
    }
    end_program("told", EventOrigin::kPlanned);
  }

  /// The program and what it has started. Looks for new ones only now and then: on a large machine
  /// that takes longer than all else that is read each second.
  const std::vector<pid_t>& members() {
    const bool looks = Clock::now() >= look_at_;
    members_ =
        looks ? find_members(process_->identity()) : find_members(process_->identity(), members_);
    look_at_ = looks ? Clock::now() + kLookForMembers : look_at_;
    return members_;
  }

  /// Stops what still runs of the program, and writes down how it ended.
  void end_program(const std::string& cause, EventOrigin origin) {
    if (!process_) {
      return;
    }
    const bool has_ended = process_->ended();
    if (has_ended) {
      taken_port_ = origin == EventOrigin::kUnplanned ? find_taken_port() : std::nullopt;
      tell_watchers(origin);
    }
    const milliseconds grace = cause == "owner" ? std::min(spec_.grace, kOrphanGrace) : spec_.grace;
    const StopOutcome outcome = stop_group(*process_, grace);
    if (!has_ended) {
      tell_watchers(origin);
    }
    const ExitStatus status = process_->exit_status().value_or(ExitStatus{});
    Json end{
        {"cause", cause}, {"how", to_string(status)}, {"outcome", std::string(to_string(outcome))}};
    end.update(to_json(exit_of_program()));
    if (const auto written = folder_.write("end", end); !written) {
      (void)fail(written.error());
    }
    if (exit_of_program().fatal_signal().value_or(SIGKILL) != SIGKILL) {
      has_crashed_ = has_crashed_ || origin == EventOrigin::kUnplanned;
      (void)collect_core(folder_.path());
    }
    cpu_of_ended_ += std::exchange(cpu_of_running_, {});
    process_->reap();
    process_.reset();
  }

  [[nodiscard]] std::optional<int> find_taken_port() const {
    for (const std::string& text : spec_.listens) {
      if (const auto own = net::parse_endpoint(text);
          own &&
          is_held_by_stranger(own->host, own->port, spec_.run_token, process_->identity().pid)) {
        return own->port;
      }
    }
    return std::nullopt;
  }

  [[nodiscard]] NodeExit exit_of_program() const {
    const ExitStatus status = process_->exit_status().value_or(ExitStatus{});
    NodeExit exit{.status = status.code, .signal = status.signal_number, .taken_port = taken_port_};
    std::error_code error;
    if (const std::uintmax_t size = fs::file_size(folder_.log(), error); !error) {
      exit.log_range = {restarts_.empty() ? 0 : restarts_.back(), size};
    }
    return exit;
  }

  void tell_watchers(EventOrigin origin) {
    const std::string line =
        fmt::format("{} pid {} {}\t{}", to_string(origin), process_->identity().pid,
                    to_string(process_->exit_status().value_or(ExitStatus{})),
                    to_json(exit_of_program()).dump());
    unplanned_exit_ = origin == EventOrigin::kUnplanned ? line : "";
    for (const FileDescriptor& watcher : watchers_) {
      tell(watcher, line);
    }
  }

  int leave(const std::string& cause) {
    end_program(cause, EventOrigin::kPlanned);
    for (const FileDescriptor& watcher : watchers_) {
      tell(watcher, kFarewell);  // Without it we were killed.
    }
    faults_.close();
    if (!spec_.data.empty()) {
      (void)remove_tree(spec_.data);
    }
    if (cause == "owner") {
      (void)remove_tree(folder_.path());  // Nobody is left who could ask for it.
    }
    return 0;
  }

  const JobFolder folder_;
  JobSpec spec_;
  const FileDescriptor signals_;
  FileDescriptor listener_;
  std::optional<Process> owner_;
  std::optional<Process> process_;       ///< None while the program has ended.
  std::vector<pid_t> members_;           ///< As `members` last saw them.
  Clock::time_point look_at_;            ///< When it looks for new ones.
  std::vector<std::uint64_t> restarts_;  ///< Offsets in the log.
  std::string unplanned_exit_;           ///< What watchers were told, while the program is down.
  std::optional<int> taken_port_;        ///< See `NodeExit`.
  std::chrono::nanoseconds cpu_of_ended_{0};    ///< The program's earlier lives.
  std::chrono::nanoseconds cpu_of_running_{0};  ///< As `note_usage` last saw it.
  bool has_crashed_ = false;                    ///< See `EvidenceSource`.
  std::optional<LogClock> log_clock_;
  TrafficMeter traffic_;
  std::vector<FileDescriptor> watchers_;
  std::vector<Caller> callers_;
  ThreadSampler threads_;
  NodeFaults faults_{
      {.resume = [this] { resume(); },
       .restart = [this] { restart(); },
       .change_job = [this](const JobSpec& changed) { return change_job(changed); }}};
};

}  // namespace

int keep_job(const fs::path& path) {
  JobFolder folder(path);
  auto spec = folder.spec();
  if (!spec) {
    return fail("the job's description cannot be read");
  }
  net::raise_descriptor_limit();  // A login by ssh has 1,024, for its programs too.
  return Keeper(std::move(folder), *std::move(spec)).run();
}

}  // namespace raftperf::cluster
