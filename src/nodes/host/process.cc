// SPDX-License-Identifier: Apache-2.0
#include "host/process.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <cstring>
#include <map>
#include <optional>
#include <sstream>
#include <system_error>

#include "base/enum_name.h"
#include "base/fork.h"
#include "base/linux_calls.h"
#include "host/log_text.h"

namespace raftperf::cluster {
namespace {

using Clock = std::chrono::steady_clock;

// linux/pidfd.h since 6.9. Older kernels answer EINVAL.
constexpr unsigned kSignalProcessGroup = 1U << 2U;
// P_PIDFD, which glibc has since 2.36.
constexpr auto kByPidfd = static_cast<idtype_t>(3);
// What was killed still frees its memory, on a starved machine for seconds.
constexpr std::chrono::milliseconds kKillPatience{10'000};
// Bounds how long a process forked between two looks at /proc stays unseen.
constexpr std::chrono::milliseconds kLookAgain{100};
// We were stopped ourselves if no time was ours for so long.
constexpr std::chrono::milliseconds kStopped{2000};

/// Programs that a small installation may not have.
constexpr std::pair<std::string_view, std::string_view> kPackages[] = {
    {"mpirun", "openmpi-bin"},  {"ssh", "openssh-client"}, {"ssh-keygen", "openssh-client"},
    {"sshd", "openssh-server"}, {"ip", "iproute2"},        {"nft", "nftables"},
    {"mkfs.ext4", "e2fsprogs"}};

/// Returns when one of the processes ends, or at `until`.
void wait_for_an_exit(const std::vector<pid_t>& members, Clock::time_point until) {
  std::vector<FileDescriptor> owned;
  std::vector<pollfd> waiting;
  for (const pid_t member : members) {
    owned.emplace_back(open_pidfd(member));
    if (!owned.back().valid()) {
      return;  // It ended just now.
    }
    waiting.push_back(pollfd{.fd = owned.back().get(), .events = POLLIN, .revents = 0});
  }
  const auto left = std::chrono::ceil<std::chrono::milliseconds>(until - Clock::now());
  const auto bounded = std::clamp(left, std::chrono::milliseconds{0}, kLookAgain);
  (void)::poll(waiting.data(), waiting.size(), static_cast<int>(bounded.count()));
}

/// Start times by pid.
using KnownMembers = std::map<pid_t, std::uint64_t>;

/// Includes members that were found before: an exiting process loses its run token before it has
/// released its sockets and files.
std::vector<pid_t> living_members(const ProcessIdentity& leader, KnownMembers& known) {
  for (const pid_t pid : find_members(leader)) {
    if (const auto stat = read_process_stat(pid)) {
      known[pid] = stat->start_time;
    }
  }
  std::vector<pid_t> members;
  for (const auto& [pid, start_time] : known) {
    const auto stat = read_process_stat(pid);
    if (stat && stat->alive() && stat->start_time == start_time && stat->group == leader.pid) {
      members.push_back(pid);
    }
  }
  return members;
}

/// Waits until nothing is alive in the group; false if the time is over first.
bool wait_until_gone(const ProcessIdentity& leader, KnownMembers& known,
                     std::chrono::milliseconds timeout) {
  const auto deadline = Clock::now() + timeout;
  while (true) {
    const std::vector<pid_t> members = living_members(leader, known);
    if (members.empty() || Clock::now() >= deadline) {
      return members.empty();
    }
    wait_for_an_exit(members, deadline);
  }
}

/// All that the child needs, made before the fork: between fork and exec a child of a
/// program with threads may do little more than system calls.
struct Prepared {
  std::string program;
  std::vector<std::string> environment;
  std::vector<char*> argv;
  std::vector<char*> envp;
  std::array<int, 3> streams{};
  std::vector<int> inherited;
  FileDescriptor null;
  FileDescriptor log;
  const char* working_directory = nullptr;
  pid_t parent = -1;  ///< With which it ends; -1: it outlives us.
};

std::vector<std::string> merged_environment(const ProcessOptions& options) {
  std::map<std::string, std::string> additions = options.environment;
  additions[kRunTokenVariable] = std::to_string(options.run_token);
  std::vector<std::string> merged;
  for (char** entry = environ; *entry != nullptr; ++entry) {
    const std::string text(*entry);
    if (!additions.contains(text.substr(0, text.find('=')))) {
      merged.push_back(text);
    }
  }
  for (const auto& [name, value] : additions) {
    merged.push_back(fmt::format("{}={}", name, value));
  }
  return merged;
}

Result<Prepared> prepare(const ProcessOptions& options) {
  Prepared prepared;
  TRY_ASSIGN(prepared.program, find_program(options.arguments[0]));
  prepared.environment = merged_environment(options);
  prepared.argv = exec_vector(options.arguments);
  prepared.envp = exec_vector(prepared.environment);
  prepared.streams = options.streams;
  prepared.inherited = options.inherited;
  if (options.streams[0] < 0) {
    prepared.null.reset(::open("/dev/null", O_RDONLY | O_CLOEXEC));
    prepared.streams[0] = prepared.null.get();
  }
  if (!options.log.empty()) {
    constexpr int kAppend = O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC;
    prepared.log.reset(::open(options.log.c_str(), kAppend, 0644));
    if (!prepared.log.valid()) {
      return system_error(options.log);
    }
    prepared.streams[1] = prepared.streams[2] = prepared.log.get();
  }
  prepared.working_directory = options.working_directory.c_str();
  prepared.parent = options.ends_with_us ? ::getpid() : -1;
  return prepared;
}

[[noreturn]] void give_up(int error_fd) {
  const int code = errno;
  (void)!::write(error_fd, &code, sizeof code);
  ::_exit(127);
}

/// The child's side of the fork. Waits for one byte, which says that it is written down; the end of
/// file instead says that our parent died.
[[noreturn]] void become_program(const Prepared& prepared, int go_fd, int error_fd) {
  ::setsid();
  if (prepared.parent > 0) {
    (void)::prctl(PR_SET_PDEATHSIG, SIGKILL);
    if (::getppid() != prepared.parent) {
      ::_exit(127);  // It died before we could ask for that.
    }
  }
  for (int number = 1; number < NSIG; ++number) {
    ::signal(number, SIG_IGN);  // Discards one that our group got before setsid, such as Ctrl-C.
    ::signal(number, SIG_DFL);
  }
  sigset_t none;
  ::sigemptyset(&none);
  ::sigprocmask(SIG_SETMASK, &none, nullptr);
  char go = 0;
  if (TEMP_FAILURE_RETRY(::read(go_fd, &go, 1)) != 1) {
    ::_exit(127);
  }
  for (int i = 0; i < 3; ++i) {
    if (::dup2(prepared.streams[static_cast<std::size_t>(i)], i) < 0) {
      give_up(error_fd);
    }
  }
  // Whatever the shell or a build tool left open for us (a pipe to `tee`, a job server)
  // must not be held open by a server that outlives us.
  close_others_on_exec();
  for (const int fd : prepared.inherited) {
    if (::fcntl(fd, F_SETFD, 0) != 0) {
      give_up(error_fd);
    }
  }
  if (::chdir(prepared.working_directory) != 0) {
    give_up(error_fd);
  }
  ::execve(prepared.program.c_str(), prepared.argv.data(), prepared.envp.data());
  give_up(error_fd);
}

/// The errno with which the child failed to become the program, 0 if it did.
int exec_error(int error_fd) {
  int code = 0;
  return TEMP_FAILURE_RETRY(::read(error_fd, &code, sizeof code)) == sizeof code ? code : 0;
}

Result<Process> open_child(pid_t pid, const ProcessOptions& options) {
  const auto stat = read_process_stat(pid);
  if (!stat) {
    return Error::io("/proc/{}/stat cannot be read", pid).advise("is /proc mounted?");
  }
  const ProcessIdentity identity{
      .pid = pid, .start_time = stat->start_time, .run_token = options.run_token};
  TRY_ASSIGN(Process child, Process::open(identity));
  if (options.before_exec) {
    TRY(options.before_exec(identity));
  }
  return child;
}

/// A file for a command's input or output; without a name a place in memory.
Result<FileDescriptor> open_stream(const std::filesystem::path& file, int flags) {
  FileDescriptor stream(file.empty() ? ::memfd_create("raftperf", MFD_CLOEXEC)
                                     : ::open(file.c_str(), flags | O_CLOEXEC, 0600));
  if (!stream.valid()) {
    return system_error(file.empty() ? "memory" : file.string());
  }
  return stream;
}

std::string written_to(const FileDescriptor& memory) {
  (void)::lseek(memory.get(), 0, SEEK_SET);
  const auto text = read_all(memory.get(), "memory");
  return text ? *text : "";
}

}  // namespace

std::string_view to_string(StopOutcome outcome) noexcept {
  return enum_name(outcome, {"already gone", "stopped", "killed: it did not end on SIGTERM",
                             "still alive after SIGKILL"});
}

Result<Process> Process::open(const ProcessIdentity& identity) {
  CHECK(identity.pid > 0);  // In a container, the tool that a supervisor watches can be 1.
  FileDescriptor pidfd(open_pidfd(identity.pid));
  if (!pidfd.valid()) {
    return Error::io("pid {}: {}", identity.pid, pidfd_problem(errno));
  }
  // Opened first, compared second: if the start time fits now, the descriptor cannot
  // mean a later process.
  const auto stat = read_process_stat(identity.pid);
  if (!stat || stat->start_time != identity.start_time) {
    return Error::conflict("pid {} is not ours: another program has it now", identity.pid);
  }
  return Process(identity, std::move(pidfd));
}

bool Process::ended(std::chrono::milliseconds wait) const {
  const auto deadline = Clock::now() + wait;
  pollfd waiting{.fd = pidfd_.get(), .events = POLLIN, .revents = 0};
  int ready = 0;
  do {
    const auto left = std::chrono::ceil<std::chrono::milliseconds>(deadline - Clock::now());
    ready = ::poll(&waiting, 1, std::max(0, static_cast<int>(left.count())));
  } while (ready < 0 && errno == EINTR);
  return !pidfd_.valid() || ready > 0;
}

bool Process::signal(int number) const {
  CHECK(identity_.pid > 1);  // kill(-1) would reach every process.
  if (pidfd_.valid()) {
    if (signal_pidfd(pidfd_.get(), number, kSignalProcessGroup) == 0) {
      return true;
    }
    if (errno != EINVAL) {
      return false;
    }
  }
  if (ended() && find_members(identity_).empty()) {
    return false;  // Without that flag: never signal a group that may have become another's.
  }
  return ::kill(-identity_.pid, number) == 0;
}

StopOutcome stop_group(const Process& leader, std::chrono::milliseconds grace) {
  KnownMembers known;
  if (living_members(leader.identity(), known).empty()) {
    return StopOutcome::kAlreadyGone;
  }
  leader.signal(SIGTERM);
  leader.signal(SIGCONT);
  if (wait_until_gone(leader.identity(), known, grace)) {
    return StopOutcome::kTerminated;
  }
  leader.signal(SIGKILL);
  return wait_until_gone(leader.identity(), known, kKillPatience) ? StopOutcome::kKilled
                                                                  : StopOutcome::kStillAlive;
}

std::string to_string(const ExitStatus& status) {
  if (status.signal_number) {
    return fmt::format("was killed by signal {} ({})", *status.signal_number,
                       ::strsignal(*status.signal_number));
  }
  return status.code ? fmt::format("exited with status {}", *status.code) : "ended";
}

Result<Process> Process::start(const ProcessOptions& options) {
  CHECK(!options.arguments.empty());
  TRY_ASSIGN(const Prepared prepared, prepare(options));
  TRY_ASSIGN(Pipe go, make_pipe());
  TRY_ASSIGN(Pipe error, make_pipe());
  const pid_t pid = fork_into([&] {
    // Its own copy of the writing end would hide our death from the child.
    ::close(go.write_end.get());
    ::close(error.read_end.get());
    become_program(prepared, go.read_end.get(), error.write_end.get());
  });
  if (pid < 0) {
    return system_error("fork");
  }
  error.write_end.reset();
  auto child = open_child(pid, options);
  if (!child) {
    go.write_end.reset();  // The child reads the end of file and ends.
    (void)TEMP_FAILURE_RETRY(::waitpid(pid, nullptr, 0));
    return child;
  }
  (void)!::write(go.write_end.get(), "g", 1);
  if (const int code = exec_error(error.read_end.get()); code != 0) {
    (void)TEMP_FAILURE_RETRY(::waitpid(pid, nullptr, 0));
    return system_error(options.arguments[0], code);
  }
  return child;
}

std::optional<ExitStatus> Process::exit_status() const {
  if (!ended()) {
    return std::nullopt;
  }
  siginfo_t info{};
  if (::waitid(kByPidfd, static_cast<id_t>(pidfd_.get()), &info, WEXITED | WNOWAIT | WNOHANG) !=
          0 ||
      info.si_pid == 0) {
    return ExitStatus{};
  }
  return info.si_code == CLD_EXITED ? ExitStatus{.code = info.si_status}
                                    : ExitStatus{.signal_number = info.si_status};
}

void Process::reap() const noexcept {
  if (ended()) {
    siginfo_t info{};
    (void)::waitid(kByPidfd, static_cast<id_t>(pidfd_.get()), &info, WEXITED | WNOHANG);
  }
}

void Process::kill() const noexcept {
  signal(SIGKILL);
  while (!ended(kKillPatience)) {
  }
  reap();
}

bool is_program(const std::filesystem::path& path) {
  std::error_code ignored;
  return std::filesystem::is_regular_file(path, ignored) && ::access(path.c_str(), X_OK) == 0;
}

Result<std::string> find_program(const std::string& name) {
  if (name.find('/') != std::string::npos) {
    return name;
  }
  const char* path = std::getenv("PATH");
  // A `su` without `-` leaves root without the last two.
  std::istringstream folders(fmt::format("{}:/usr/sbin:/sbin", path == nullptr ? "/bin" : path));
  for (std::string folder; std::getline(folders, folder, ':');) {
    std::string program = fmt::format("{}/{}", folder.empty() ? "." : folder, name);
    if (is_program(program)) {
      return program;
    }
  }
  const auto* package =
      std::ranges::find(kPackages, name, &std::pair<std::string_view, std::string_view>::first);
  return Error::not_found(
      "{} is missing{}", name,
      package == std::end(kPackages) ? "" : fmt::format(": apt-get install {}", package->second));
}

Result<CommandResult> run_command(const std::vector<std::string>& arguments,
                                  const CommandOptions& options) {
  TRY_ASSIGN(const auto input, open_stream(options.input_file, O_RDONLY));
  TRY_ASSIGN(const auto output, open_stream(options.output_file, O_WRONLY | O_CREAT | O_TRUNC));
  TRY_ASSIGN(const auto error, open_stream({}, 0));
  if (const int code = write_all(input.get(), options.input); code != 0) {
    return system_error("memory", code);
  }
  (void)::lseek(input.get(), 0, SEEK_SET);
  TRY_ASSIGN(const Process process,
             Process::start({.arguments = arguments,
                             .environment = options.environment,
                             .streams = {input.get(), output.get(), error.get()},
                             .ends_with_us = true}));
  auto looked = Clock::now();
  auto deadline = looked + options.timeout;
  while (!process.ended(kLookAgain)) {
    const auto now = Clock::now();
    if (now - looked > kStopped) {
      deadline += now - looked;  // The command is not late.
    }
    looked = now;
    const bool is_interrupted = options.interrupted && options.interrupted();
    if (is_interrupted || now >= deadline) {
      process.kill();
      return Error::io(
          is_interrupted
              ? "interrupted"
              : fmt::format("{}: timed out after {} s", arguments[0],
                            std::chrono::ceil<std::chrono::seconds>(options.timeout).count()));
    }
  }
  const ExitStatus ended = process.exit_status().value_or(ExitStatus{});
  process.reap();
  return CommandResult{.status = ended.code.value_or(128 + ended.signal_number.value_or(0)),
                       .output = options.output_file.empty() ? written_to(output) : "",
                       .error = written_to(error)};
}

Result<std::string> output_of(const std::vector<std::string>& arguments,
                              const CommandOptions& options) {
  TRY_ASSIGN(auto result, run_command(arguments, options));
  if (result.status != 0) {
    const std::string said = last_line(result.error);
    return Error::io(said.empty() ? fmt::format("{}: exit status {}", arguments[0], result.status)
                                  : said);
  }
  return std::move(result.output);
}

}  // namespace raftperf::cluster
