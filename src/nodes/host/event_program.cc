// SPDX-License-Identifier: Apache-2.0
#include "host/event_program.h"

#include <fcntl.h>
#include <poll.h>
#include <unistd.h>

#include <array>
#include <csignal>
#include <cstdio>

#include "base/units.h"
#include "host/log_text.h"

namespace raftperf::cluster {
namespace {

constexpr std::size_t kOutputKept = std::size_t{64} << 10;  // Also what a pipe holds.
constexpr int kLookAgainMs = 50;

/// The end of a stream.
class OutputTail {
 public:
  /// Reads what is there without waiting. False at the end of the stream.
  bool read_from(int fd) {
    const std::size_t size = text_.size();
    text_.resize(size + kOutputKept);
    const ssize_t got = ::read(fd, text_.data() + size, kOutputKept);
    text_.resize(size + (got > 0 ? static_cast<std::size_t>(got) : 0));
    if (text_.size() > kOutputKept) {
      text_.erase(0, text_.size() - kOutputKept);
      is_cut_ = true;
    }
    return got != 0;
  }

  /// The text without a line whose start is lost: a credential in it would not be recognised.
  [[nodiscard]] std::string whole_lines() const {
    if (!is_cut_) {
      return text_;
    }
    const std::size_t end = text_.find('\n');
    return end == std::string::npos ? "" : text_.substr(end + 1);
  }

 private:
  std::string text_;
  bool is_cut_ = false;
};

void tell_standby(const EventProgram& program, pid_t group) {
  if (program.standby >= 0) {
    (void)::dprintf(program.standby, "%d\n", group);
  }
}

}  // namespace

Result<EventCall> call_event_program(const EventProgram& program, const std::string& step,
                                     const Interrupted& is_overdue) {
  TRY_ASSIGN(Pipe pipe, make_pipe());
  (void)::fcntl(pipe.read_end.get(), F_SETFL, O_NONBLOCK);
  TRY_ASSIGN(const Process process,
             Process::start({.arguments = {program.path, step},
                             .environment = program.environment,
                             .streams = {-1, pipe.write_end.get(), pipe.write_end.get()},
                             .ends_with_us = true,
                             .before_exec = [&program](const ProcessIdentity& identity) {
                               tell_standby(program, identity.pid);
                               return Result<void>();
                             }}));
  pipe.write_end.reset();
  std::array<pollfd, 2> waiting{{{.fd = pipe.read_end.get(), .events = POLLIN, .revents = 0},
                                 {.fd = process.pidfd(), .events = POLLIN, .revents = 0}}};
  OutputTail tail;
  while (!process.ended() && !is_overdue()) {
    (void)::poll(waiting.data(), waiting.size(), kLookAgainMs);
    if (!tail.read_from(pipe.read_end.get())) {
      waiting[0].fd = -1;
    }
  }
  const std::optional<ExitStatus> status = process.exit_status();
  if (status) {
    process.reap();
  } else {
    process.kill();
  }
  tell_standby(program, 0);
  (void)tail.read_from(pipe.read_end.get());
  return EventCall{.status = status, .output = tail.whole_lines()};
}

Result<EventCall> heal_event(const EventProgram& program) {
  const auto deadline = std::chrono::steady_clock::now() + kHealTimeout;
  return call_event_program(program, "heal",
                            [deadline] { return std::chrono::steady_clock::now() >= deadline; });
}

Result<HealingStandby> HealingStandby::start(const EventProgram& program) {
  TRY_ASSIGN(Pipe pipe, make_pipe());
  TRY_ASSIGN(Process process,
             Process::start({.arguments = {"/proc/self/exe", "host", "heal", program.path},
                             .environment = program.environment,
                             .log = "/dev/null",
                             .streams = {pipe.read_end.get(), -1, -1}}));
  return HealingStandby(std::move(process), std::move(pipe));
}

int stand_by_to_heal(const std::string& path) {
  const auto told = read_all(STDIN_FILENO, "standard input");
  // The call's children, such as an ssh, could otherwise apply the fault after its removal.
  if (const pid_t group = parse_digits<pid_t>(last_line(told ? *told : "")).value_or(0);
      group > 1) {
    (void)::kill(-group, SIGKILL);
  }
  const auto healed = heal_event({.path = path, .environment = {}});
  return healed && healed->status ? healed->status->code.value_or(1) : 1;
}

}  // namespace raftperf::cluster
