// SPDX-License-Identifier: Apache-2.0
#include "host/proc.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <random>
#include <sstream>
#include <string_view>
#include <system_error>

#include "base/enum_name.h"
#include "base/files.h"
#include "base/reply_text.h"
#include "base/units.h"
#include "host/proc_files.h"

namespace raftperf::cluster {
namespace {

namespace fs = std::filesystem;

/// From inside a user namespace, the environment of our own processes outside it cannot be read.
bool hides_environment(pid_t pid) {
  const std::string path = fmt::format("/proc/{}/environ", pid);
  const FileDescriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  struct stat info {};
  return !file.valid() && errno == EACCES && ::stat(path.c_str(), &info) == 0 &&
         info.st_uid == ::geteuid();
}

/// Boot and process namespace: within them a pid with its start time is one process.
std::string pid_space() {
  std::string boot = text_of("/proc/sys/kernel/random/boot_id");
  boot.resize(std::min(boot.size(), boot.find('\n')));
  std::error_code ignored;
  return boot + "/" + fs::read_symlink("/proc/self/ns/pid", ignored).string();
}

}  // namespace

std::optional<ProcessStat> read_process_stat(pid_t pid) {
  // The main thread has the same fields, and qemu-user makes up a process's own /proc/PID/stat.
  const std::string content = text_of(fmt::format("/proc/{0}/task/{0}/stat", pid));
  // The second field is the program's name in parentheses, and may itself hold blanks
  // and parentheses: fields are counted from the last closing one (proc(5)).
  const std::size_t name_end = content.rfind(") ");
  std::istringstream fields(name_end == std::string::npos ? "" : content.substr(name_end + 2));
  ProcessStat stat;
  std::string skipped;
  fields >> stat.state >> skipped >> stat.group;
  for (int field = 6; field < 20; ++field) {
    fields >> skipped;
  }
  fields >> stat.threads >> skipped >> stat.start_time;
  return fields ? std::optional(stat) : std::nullopt;
}

bool is_being_killed(pid_t pid) {
  const std::string status = text_of(fmt::format("/proc/{}/status", pid));
  const std::string pending(value_after(status, "\nShdPnd:\t"));
  return (std::strtoull(pending.c_str(), nullptr, 16) & (1ULL << (SIGKILL - 1U))) != 0;
}

std::optional<std::uint64_t> read_run_token(pid_t pid) {
  const std::string prefix = std::string(kRunTokenVariable) + "=";
  std::istringstream entries(text_of(fmt::format("/proc/{}/environ", pid)));
  for (std::string entry; std::getline(entries, entry, '\0');) {
    if (entry.starts_with(prefix)) {
      return parse_digits<std::uint64_t>(entry.substr(prefix.size()));
    }
  }
  return std::nullopt;
}

std::string read_command(pid_t pid) {
  std::string command = text_of(fmt::format("/proc/{}/cmdline", pid));
  while (!command.empty() && command.back() == '\0') {
    command.pop_back();
  }
  std::ranges::replace_if(
      command, [](char c) { return static_cast<unsigned char>(c) < ' '; }, ' ');
  return command;
}

bool is_alive(const ProcessIdentity& identity) {
  const auto stat = read_process_stat(identity.pid);
  return stat && stat->alive() && stat->start_time == identity.start_time;
}

bool is_running(const ProcessIdentity& identity) {
  // Ticks since boot can repeat after a reboot, a random token cannot.
  return is_alive(identity) &&
         (read_run_token(identity.pid) == identity.run_token || hides_environment(identity.pid));
}

ProcessIdentity this_process() {
  const auto stat = read_process_stat(::getpid());
  return {.pid = ::getpid(), .start_time = stat ? stat->start_time : 0, .run_token = 0};
}

std::string this_owner() {
  const ProcessIdentity own = this_process();
  return fmt::format("{} {} {}", pid_space(), own.pid, own.start_time);
}

std::optional<ProcessIdentity> find_owner(const std::string& owner) {
  std::istringstream words(owner);
  std::string space;
  ProcessIdentity process;
  words >> space >> process.pid >> process.start_time;
  return words && space == pid_space() ? std::optional(process) : std::nullopt;
}

std::string_view to_string(Liveness liveness) noexcept {
  return enum_name(liveness, {"running", "gone", "not ours"});
}

Liveness liveness(const ProcessIdentity& identity) {
  if (is_running(identity)) {
    return Liveness::kRunning;
  }
  const auto stat = read_process_stat(identity.pid);
  // A process that is ending gives its memory back first, and has no environment from then on.
  const auto environment = read_file(fmt::format("/proc/{}/environ", identity.pid));
  // Opening that file may fail instead; the command line is then empty, or the process is gone.
  const auto arguments = read_file(fmt::format("/proc/{}/cmdline", identity.pid));
  const bool is_ending = environment ? environment->empty() : !arguments || arguments->empty();
  return stat && stat->alive() && !is_ending ? Liveness::kNotOurs : Liveness::kGone;
}

std::vector<pid_t> all_pids() { return numbers_in("/proc"); }

std::vector<pid_t> find_members(const ProcessIdentity& leader, const std::vector<pid_t>& among) {
  std::vector<pid_t> members;
  for (const pid_t pid : among) {
    const auto stat = read_process_stat(pid);
    if (!stat || !stat->alive() || stat->group != leader.pid) {
      continue;
    }
    const auto leader_stat = read_process_stat(leader.pid);
    if ((leader_stat && leader_stat->start_time == leader.start_time) ||
        read_run_token(pid) == leader.run_token) {
      members.push_back(pid);
    }
  }
  return members;
}

std::string token_text(std::uint64_t run_token) { return fmt::format("{:016x}", run_token); }

std::uint64_t new_run_token() {
  std::random_device device;
  std::uint64_t token = 0;
  while (token == 0) {
    token = (static_cast<std::uint64_t>(device()) << 32U) | device();
  }
  return token;
}

}  // namespace raftperf::cluster
