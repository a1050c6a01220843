// SPDX-License-Identifier: Apache-2.0
#include "stub/stub_process.h"

#include <fcntl.h>
#include <poll.h>
#include <spawn.h>
#include <sys/inotify.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <nlohmann/json.hpp>
#include <utility>

#include "base/check.h"
#include "base/fork.h"
#include "base/linux_calls.h"

namespace raftperf::stub {
namespace {

constexpr int kWaitMaxMs = 30'000;

bool becomes_readable(int fd) {
  pollfd waiting{.fd = fd, .events = POLLIN, .revents = 0};
  int ready = 0;
  do {  // Ctrl-C is for the run, and ends no wait here: a stub is quick to start and to end.
    ready = ::poll(&waiting, 1, kWaitMaxMs);
  } while (ready < 0 && errno == EINTR);
  return ready == 1;
}

/// Empty if the program has not written it.
std::string read(const std::filesystem::path& path) {
  const auto text = read_file(path);
  return text ? *text : "";
}

}  // namespace

Result<StubProcess> StubProcess::start(const std::vector<std::string>& arguments) {
  return start(RAFTPERF_STUB_PROGRAM, arguments);
}

Result<StubProcess> StubProcess::start(const std::filesystem::path& program,
                                       const std::vector<std::string>& arguments) {
  TRY_ASSIGN(auto directory, TemporaryDirectory::create("raftperf-stub-"));
  const std::string name = directory.path();
  StubProcess stub(std::move(directory));
  std::vector<std::string> words{program,
                                 "--parent",
                                 std::to_string(::getpid()),
                                 "--counters-file",
                                 stub.directory_.path() / "counters.json",
                                 "--arrival-log",
                                 stub.arrival_log()};
  words.insert(words.end(), arguments.begin(), arguments.end());
  TRY(stub.spawn(words));
  if (auto read = stub.read_ready_line(); !read) {
    const int status = stub.stop();
    return Error::io("exit " + std::to_string(status) + ": " + stub.standard_error());
  }
  stub.directory_events_.reset(::inotify_init1(IN_NONBLOCK | IN_CLOEXEC));
  if (::inotify_add_watch(stub.directory_events_.get(), name.c_str(), IN_MOVED_TO) < 0) {
    return system_error("inotify");
  }
  return stub;
}

Result<void> StubProcess::spawn(const std::vector<std::string>& arguments) {
  TRY_ASSIGN(Pipe pipe, make_pipe());
  output_ = std::move(pipe.read_end);
  const std::string error_path = directory_.path() / "stderr";
  posix_spawn_file_actions_t actions;
  posix_spawn_file_actions_init(&actions);
  posix_spawn_file_actions_adddup2(&actions, pipe.write_end.get(), STDOUT_FILENO);
  posix_spawn_file_actions_addopen(&actions, STDERR_FILENO, error_path.c_str(),
                                   O_WRONLY | O_CREAT | O_TRUNC, 0644);
  const std::vector<char*> argv = exec_vector(arguments);
  errno = ::posix_spawn(&pid_, argv[0], &actions, nullptr, argv.data(), environ);
  posix_spawn_file_actions_destroy(&actions);
  if (errno != 0) {
    pid_ = -1;
    return system_error(arguments.front());
  }
  pidfd_.reset(open_pidfd(pid_));
  if (!pidfd_.valid()) {
    Error error = Error::io(pidfd_problem(errno));
    ::kill(pid_, SIGKILL);
    (void)TEMP_FAILURE_RETRY(::waitpid(pid_, nullptr, 0));
    pid_ = -1;
    return error;
  }
  return {};
}

Result<void> StubProcess::read_ready_line() {
  std::string line;
  while (line.find('\n') == std::string::npos) {
    std::array<char, 512> room;
    const ssize_t count =
        becomes_readable(output_.get()) ? ::read(output_.get(), room.data(), room.size()) : 0;
    if (count <= 0) {
      return Error::io("no ready line");
    }
    line.append(room.data(), static_cast<std::size_t>(count));
  }
  ready_ = std::move(line);
  const auto ready = nlohmann::json::parse(ready_);
  TRY_ASSIGN(endpoint_, net::parse_endpoint(ready.at("client").get<std::string>()));
  return {};
}

std::string StubProcess::nodes() const {
  const auto ready = nlohmann::json::parse(ready_);
  auto nodes = ready.at("client").get<std::string>();
  for (const auto& follower : ready.value("followers", nlohmann::json::array())) {
    nodes += "," + follower.get<std::string>();
  }
  return nodes;
}

StubProcess::StubProcess(StubProcess&& other) noexcept
    : directory_(std::move(other.directory_)),
      pid_(std::exchange(other.pid_, -1)),
      exit_status_(other.exit_status_),
      pidfd_(std::move(other.pidfd_)),
      output_(std::move(other.output_)),
      directory_events_(std::move(other.directory_events_)),
      endpoint_(std::move(other.endpoint_)),
      ready_(std::move(other.ready_)) {}

StubProcess::~StubProcess() {
  if (pid_ > 0) {
    send_signal(SIGKILL);
    wait();
  }
}

void StubProcess::send_signal(int signal) const noexcept {
  // By pidfd: a pid could belong to somebody else by now.
  (void)signal_pidfd(pidfd_.get(), signal);
}

nlohmann::json StubProcess::counters() {
  send_signal(SIGUSR1);
  std::array<char, 4096> events;
  CHECK(becomes_readable(directory_events_.get()));
  while (::read(directory_events_.get(), events.data(), events.size()) > 0) {
  }
  return counters_file();
}

int StubProcess::wait() {
  if (pid_ > 0 && becomes_readable(pidfd_.get())) {
    int status = 0;
    if (::waitpid(pid_, &status, 0) == pid_) {
      exit_status_ = WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
      pid_ = -1;
    }
  }
  return exit_status_;
}

int StubProcess::stop() {
  send_signal(SIGTERM);
  return wait();
}

nlohmann::json StubProcess::counters_file() const {
  return nlohmann::json::parse(read(directory_.path() / "counters.json"));
}

std::string StubProcess::standard_error() const { return read(directory_.path() / "stderr"); }

}  // namespace raftperf::stub
