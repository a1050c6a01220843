// SPDX-License-Identifier: Apache-2.0
#include "tests/e2e/process_state.h"

#include <array>
#include <csignal>
#include <set>
#include <sstream>

#include "tests/e2e/process.h"

namespace raftperf::e2e {
namespace {

std::filesystem::path proc_directory(pid_t pid) { return "/proc/" + std::to_string(pid); }

bool in_signal_mask(pid_t pid, const std::string& field, int signal) {
  const std::string status = read_file(proc_directory(pid) / "status");
  const std::size_t at = status.find(field);
  return at != std::string::npos &&
         ((std::stoull(status.substr(at + field.size()), nullptr, 16) >> (signal - 1)) & 1U) != 0;
}

}  // namespace

bool handles_signal(pid_t pid, int signal) { return in_signal_mask(pid, "SigCgt:", signal); }

bool has_pending_signal(pid_t pid, int signal) { return in_signal_mask(pid, "ShdPnd:", signal); }

std::optional<std::size_t> unread_bytes(pid_t pid) {
  std::set<std::string> open;
  std::error_code ignored;
  for (const auto& fd : std::filesystem::directory_iterator(proc_directory(pid) / "fd", ignored)) {
    open.insert(std::filesystem::read_symlink(fd, ignored));
  }
  std::optional<std::size_t> total;
  std::istringstream table(read_file(proc_directory(pid) / "net/tcp"));
  for (std::string line; std::getline(table, line);) {
    std::istringstream row(line);
    std::array<std::string, 10> columns;  // 3: state; 4: tx_queue:rx_queue; 9: inode.
    for (std::string& column : columns) {
      row >> column;
    }
    if (columns[3] == "01" && open.contains("socket:[" + columns[9] + "]")) {
      total = total.value_or(0) + std::stoul(columns[4].substr(9), nullptr, 16);
    }
  }
  return total;
}

bool pause_with_requests_in_flight(pid_t pid) {
  constexpr std::size_t kBytes = 2000;  // More than status probes and peers send to a paused node.
  return ::kill(pid, SIGSTOP) == 0 &&
         eventually([&] { return unread_bytes(pid) >= kBytes; }, std::chrono::seconds{30});
}

}  // namespace raftperf::e2e
