// SPDX-License-Identifier: Apache-2.0
#include "host/proc.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <ctime>
#include <filesystem>
#include <fstream>
#include <nlohmann/json.hpp>
#include <random>
#include <sstream>
#include <string_view>
#include <system_error>

#include "base/enum_name.h"
#include "base/files.h"
#include "base/json_text.h"
#include "base/units.h"
#include "host/texts.h"
#include "net/socket.h"

namespace raftperf::cluster {
namespace {

namespace fs = std::filesystem;
using Json = nlohmann::json;
using std::chrono::nanoseconds;

constexpr std::string_view kListening = "0A";  // TCP_LISTEN, linux/include/net/tcp_states.h
// A thread that turns up between two readings a second apart is wrong by 0.1 % of a core at most.
constexpr nanoseconds kRanMin = std::chrono::milliseconds{1};
constexpr std::size_t kThreadsMax = 256;  // Some 12 KB of text.

/// Empty if it is not there: processes and threads come and go.
std::string text_of(const fs::path& path) {
  const auto text = read_file(path);
  return text ? *text : "";
}

/// The numeric names in a directory of /proc, the lowest first.
std::vector<int> numbers_in(const std::string& path) {
  std::vector<int> numbers;
  for (const fs::path& entry : entries_of(path)) {
    if (const auto number = parse_digits<int>(entry.filename().native())) {
      numbers.push_back(*number);
    }
  }
  std::ranges::sort(numbers);
  return numbers;
}

/// The inode of the socket that has a TCP port, of a listener before any other; "" if there is
/// none.
std::string find_socket(std::uint16_t port) {
  const std::string suffix = fmt::format(":{:04X}", port);
  std::string found;
  for (const char* table : {"/proc/net/tcp", "/proc/net/tcp6"}) {
    std::ifstream file(table);
    for (std::string line; std::getline(file, line);) {
      std::istringstream words(line);
      std::string slot, local, remote, state, queues, timer, retransmits, uid, timeout, inode;
      words >> slot >> local >> remote >> state >> queues >> timer >> retransmits >> uid >>
          timeout >> inode;
      // Inode 0 is a connection without an owner, in TIME_WAIT: it hinders nobody.
      if (!words || !local.ends_with(suffix) || inode == "0") {
        continue;
      }
      if (state == kListening) {
        return inode;
      }
      found = found.empty() ? inode : found;
    }
  }
  return found;
}

bool holds_socket(pid_t pid, const std::string& link_text) {
  const std::string directory = fmt::format("/proc/{}/fd", pid);
  const std::vector<int> descriptors = numbers_in(directory);
  return std::ranges::any_of(descriptors, [&](int descriptor) {
    std::error_code gone;
    return fs::read_symlink(fmt::format("{}/{}", directory, descriptor), gone) == link_text;
  });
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
  const std::string content = text_of(fmt::format("/proc/{}/stat", pid));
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
  return is_alive(identity) && read_run_token(identity.pid) == identity.run_token;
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
  const bool is_ending = environment && environment->empty();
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

std::optional<PortOwner> find_port_owner(std::uint16_t port) {
  const std::string inode = find_socket(port);
  if (inode.empty()) {
    return std::nullopt;
  }
  const std::string link_text = fmt::format("socket:[{}]", inode);
  for (const pid_t pid : all_pids()) {
    if (holds_socket(pid, link_text)) {
      return PortOwner{.pid = pid, .command = read_command(pid), .run_token = read_run_token(pid)};
    }
  }
  return PortOwner{};
}

bool port_is_free(const std::string& host, std::uint16_t port) {
  return net::listen_on(host, port).ok();
}

namespace {

std::optional<nanoseconds> cpu_time(pid_t pid) {
  clockid_t clock{};
  timespec time{};
  if (::clock_getcpuclockid(pid, &clock) != 0 || ::clock_gettime(clock, &time) != 0) {
    return std::nullopt;
  }
  return std::chrono::seconds(time.tv_sec) + nanoseconds(time.tv_nsec);
}

void add_threads(const fs::path& process, std::vector<ThreadUsage>& threads) {
  for (const fs::path& thread : entries_of(process / "task")) {
    std::istringstream times(text_of(thread / "schedstat"));
    std::int64_t ran = 0;
    std::int64_t waited = 0;
    if (!(times >> ran >> waited) || nanoseconds(ran) < kRanMin) {
      continue;
    }
    std::string name = text_of(thread / "comm");
    name.resize(std::min(name.size(), name.find('\n')));
    threads.push_back({.id = parse_digits<pid_t>(thread.filename().native()).value_or(0),
                       .name = printable(name),
                       .ran = nanoseconds(ran),
                       .waited = nanoseconds(waited)});
  }
}

/// Of the machine, or of the network namespace that the process is in.
std::optional<NetworkUsage> network_of(const fs::path& process) {
  std::istringstream lines(text_of(process / "net/dev"));
  std::optional<NetworkUsage> total;
  for (std::string line; std::getline(lines, line);) {
    const std::size_t colon = line.find(':');
    if (colon == std::string::npos || line.substr(0, colon).ends_with(" lo")) {
      continue;
    }
    std::istringstream numbers(line.substr(colon + 1));
    std::uint64_t fields[9] = {};  // The first is bytes received, the ninth bytes sent.
    for (std::uint64_t& field : fields) {
      numbers >> field;
    }
    total = {.sent = total.value_or(NetworkUsage{}).sent + fields[8],
             .received = total.value_or(NetworkUsage{}).received + fields[0]};
  }
  return total;
}

}  // namespace

std::optional<NodeUsage> read_usage(const std::vector<pid_t>& processes, const fs::path& root) {
  std::optional<NodeUsage> usage;
  for (const pid_t pid : processes) {
    if (const auto time = cpu_time(pid)) {
      usage = usage.value_or(NodeUsage{});
      usage->cpu += *time;
    }
  }
  if (!usage) {
    return std::nullopt;
  }
  usage->at = std::chrono::steady_clock::now().time_since_epoch();
  for (const pid_t pid : processes) {
    const fs::path process = root / "proc" / std::to_string(pid);
    usage->disk_written += number_after(text_of(process / "io"), "\nwrite_bytes: ");
    add_threads(process, usage->threads);
  }
  auto& threads = usage->threads;
  if (threads.size() > kThreadsMax) {
    std::nth_element(threads.begin(), threads.begin() + kThreadsMax, threads.end(),
                     [](const auto& a, const auto& b) { return a.ran > b.ran; });
    threads.resize(kThreadsMax);
  }
  usage->machine = machine_cpu(root);
  if (const std::string waits = text_of(root / "proc/pressure/io"); waits.starts_with("some ")) {
    usage->disk_waited = std::chrono::microseconds(number_after(waits, "total="));
  }
  usage->network = network_of(root / "proc" / std::to_string(processes.front()));
  return usage;
}

std::string to_text(const NodeUsage& usage) {
  Json json{{"at", usage.at.count()},
            {"cpu", usage.cpu.count()},
            {"disk_written", usage.disk_written},
            {"threads", Json::array()}};
  for (const ThreadUsage& thread : usage.threads) {
    json["threads"].push_back({thread.id, thread.name, thread.ran.count(), thread.waited.count()});
  }
  if (const auto& machine = usage.machine) {
    json["machine"] = {machine->total, machine->busy, machine->stolen};
  }
  if (usage.disk_waited) {
    json["disk_waited"] = usage.disk_waited->count();
  }
  if (const auto& network = usage.network) {
    json["network"] = {network->sent, network->received};
  }
  return json_text(json, -1);
}

std::optional<NodeUsage> parse_usage(const std::string& text) {
  try {
    const Json json = Json::parse(text);
    NodeUsage usage{.at = nanoseconds(json.at("at").get<std::int64_t>()),
                    .cpu = nanoseconds(json.at("cpu").get<std::int64_t>()),
                    .disk_written = json.at("disk_written")};
    for (const Json& thread : json.at("threads")) {
      usage.threads.push_back({.id = thread.at(0),
                               .name = thread.at(1),
                               .ran = nanoseconds(thread.at(2).get<std::int64_t>()),
                               .waited = nanoseconds(thread.at(3).get<std::int64_t>())});
    }
    if (json.contains("machine")) {
      const Json& machine = json["machine"];
      usage.machine = {.total = machine.at(0), .busy = machine.at(1), .stolen = machine.at(2)};
    }
    if (json.contains("disk_waited")) {
      usage.disk_waited = nanoseconds(json["disk_waited"].get<std::int64_t>());
    }
    if (json.contains("network")) {
      usage.network = {.sent = json["network"].at(0), .received = json["network"].at(1)};
    }
    return usage;
  } catch (const Json::exception&) {
    return std::nullopt;
  }
}

}  // namespace raftperf::cluster
