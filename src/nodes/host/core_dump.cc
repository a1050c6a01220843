// SPDX-License-Identifier: Apache-2.0
#include "host/core_dump.h"

#include <elf.h>
#include <fmt/format.h>
#include <sys/resource.h>

#include <algorithm>
#include <csignal>
#include <fstream>
#include <sstream>

#include "base/files.h"

namespace raftperf::cluster {
namespace {

bool is_core(const std::filesystem::path& file) {
  std::error_code ignored;
  if (!std::filesystem::is_regular_file(std::filesystem::symlink_status(file, ignored))) {
    return false;
  }
  Elf64_Ehdr header{};
  std::ifstream(file, std::ios::binary).read(reinterpret_cast<char*>(&header), sizeof header);
  return std::equal(header.e_ident, header.e_ident + SELFMAG, ELFMAG) && header.e_type == ET_CORE;
}

Result<std::string> ask_gdb(const std::vector<std::string>& arguments) {
  std::vector<std::string> command{"gdb", "-batch", "-nx", "-iex", "set auto-load off"};
  command.insert(command.end(), arguments.begin(), arguments.end());
  TRY_ASSIGN(auto result, run_command(command, {.environment = {{"DEBUGINFOD_URLS", ""}},
                                                .timeout = std::chrono::seconds{20}}));
  return std::move(result.output);
}

/// The first file that the process had mapped. The node's command may be a script that started it.
Result<std::string> program_of(const std::filesystem::path& core) {
  TRY_ASSIGN(const std::string output, ask_gdb({"-c", core, "-ex", "info proc mappings"}));
  std::istringstream lines(output);
  for (std::string line; std::getline(lines, line);) {
    const std::size_t start = line.find_first_not_of(" \t");
    if (start != std::string::npos && line.compare(start, 2, "0x") == 0 &&
        line.find('/') != std::string::npos) {
      return line.substr(line.find('/'), line.find_last_not_of(' ') + 1 - line.find('/'));
    }
  }
  return Error::io("gdb cannot read the core");
}

bool is_dumping_core(pid_t process) {
  const auto status = read_file(fmt::format("/proc/{}/status", process));
  return status && status->find("CoreDumping:\t1") != std::string::npos;
}

}  // namespace

Result<void> allow_cores() {
  constexpr rlim_t kCoreBytesMax = 1U << 30U;
  std::string pattern;
  std::getline(std::ifstream("/proc/sys/kernel/core_pattern"), pattern);
  if (pattern.empty() || pattern.find_first_of("/|@") != std::string::npos) {
    return Error::unsupported("this machine's kernel.core_pattern is '{}'", pattern);
  }
  rlimit limit{};
  (void)::getrlimit(RLIMIT_CORE, &limit);
  limit.rlim_cur = std::min(limit.rlim_max, kCoreBytesMax);
  if (limit.rlim_cur == 0 || ::setrlimit(RLIMIT_CORE, &limit) != 0) {
    return Error::unsupported("the hard limit of ulimit -c is 0");
  }
  return {};
}

std::filesystem::path collect_core(const std::filesystem::path& directory) {
  const std::filesystem::path first = directory / "first.core";
  std::error_code ignored;
  for (const std::filesystem::path& file : entries_of(directory)) {
    if (file == first || !is_core(file)) {
      continue;
    }
    if (std::filesystem::exists(first, ignored)) {
      std::filesystem::remove(file, ignored);
    } else {
      std::filesystem::rename(file, first, ignored);
    }
  }
  return std::filesystem::exists(first, ignored) ? first : std::filesystem::path();
}

Result<std::string> stacks_in_core(const std::filesystem::path& core) {
  if (!find_program("gdb")) {
    return Error::not_found("gdb is missing");
  }
  TRY_ASSIGN(const std::string program, program_of(core));
  TRY_ASSIGN(const std::string output,
             ask_gdb({"-iex", "set print frame-arguments none", "-c", core, "-ex",
                      "thread apply all -ascending bt 50", "-se", program}));
  std::istringstream lines(output);
  std::string stacks;
  for (std::string line; std::getline(lines, line);) {
    if (line.starts_with("Thread ")) {
      stacks += line + "\n";
    } else if (line.starts_with('#') && !stacks.empty()) {
      stacks += "  " + line + "\n";
    }
  }
  return stacks.empty() ? Error::io("gdb found no stack in the core") : Result(stacks);
}

void provoke_stacks(const Process& process, const std::filesystem::path& log) {
  constexpr std::chrono::milliseconds kQuiet{300};
  constexpr int kLooks = 10;
  constexpr int kLooksWhileDumping = 60;
  std::error_code ignored;
  const std::uintmax_t before = std::filesystem::file_size(log, ignored);
  process.signal(SIGCONT);
  process.signal(SIGQUIT);
  std::uintmax_t seen = before;
  for (int looks = 1; looks < kLooksWhileDumping && !process.ended(kQuiet); ++looks) {
    const std::uintmax_t size = std::filesystem::file_size(log, ignored);
    if (!is_dumping_core(process.identity().pid) &&
        (looks >= kLooks || (size == seen && size > before))) {
      return;
    }
    seen = size;
  }
}

}  // namespace raftperf::cluster
