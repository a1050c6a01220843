// SPDX-License-Identifier: Apache-2.0
#include "host/usage.h"

#include <unistd.h>

#include <ctime>
#include <nlohmann/json.hpp>
#include <sstream>

#include "base/json_text.h"
#include "base/reply_text.h"
#include "host/proc_files.h"

namespace raftperf::cluster {
namespace {

namespace fs = std::filesystem;
using Json = nlohmann::json;
using std::chrono::nanoseconds;

// A thread that turns up between two readings a second apart is wrong by 0.1 % of a core at most.
constexpr nanoseconds kRanMin = std::chrono::milliseconds{1};
constexpr std::size_t kThreadsMax = 256;  // Some 12 KB of text.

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

void add_resident(const fs::path& process, std::optional<std::uint64_t>& resident) {
  std::istringstream pages(text_of(process / "statm"));
  std::uint64_t mapped = 0;
  std::uint64_t in_memory = 0;
  if (pages >> mapped >> in_memory) {
    resident = resident.value_or(0) + in_memory * static_cast<std::uint64_t>(::getpagesize());
  }
}

}  // namespace

std::optional<NetworkUsage> read_network(const fs::path& process) {
  std::istringstream lines(text_of(process / "net/dev"));
  std::optional<NetworkUsage> total;
  for (std::string line; std::getline(lines, line);) {
    const std::size_t colon = line.find(':');
    if (colon == std::string::npos || line.substr(0, colon).ends_with(" lo")) {
      continue;
    }
    std::istringstream numbers(line.substr(colon + 1));
    std::uint64_t fields[10] = {};  // Bytes and packets: first received, from the ninth on sent.
    for (std::uint64_t& field : fields) {
      numbers >> field;
    }
    const NetworkUsage before = total.value_or(NetworkUsage{});
    total = {.sent = before.sent + fields[8],
             .received = before.received + fields[0],
             .packets = before.packets + fields[1] + fields[9]};
  }
  return total;
}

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
    const std::string io = text_of(process / "io");
    usage->disk_written += number_after(io, "\nwrite_bytes: ");
    usage->counts_disk = usage->counts_disk || !io.empty();
    if (!io.empty()) {
      usage->disk_read = usage->disk_read.value_or(0) + number_after(io, "\nread_bytes: ");
    }
    add_resident(process, usage->resident);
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
  usage->network = read_network(root / "proc" / std::to_string(processes.front()));
  return usage;
}

std::string to_text(const NodeUsage& usage) {
  Json json{{"at", usage.at.count()},
            {"cpu", usage.cpu.count()},
            {"disk_written", usage.disk_written},
            {"process", usage.process},
            {"counts_disk", usage.counts_disk},
            {"threads", Json::array()}};
  if (usage.disk_read) {
    json["disk_read"] = *usage.disk_read;
  }
  if (usage.resident) {
    json["resident"] = *usage.resident;
  }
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
    usage.process = json.at("process");
    usage.counts_disk = json.at("counts_disk");
    if (json.contains("disk_read")) {
      usage.disk_read = json["disk_read"].get<std::uint64_t>();
    }
    if (json.contains("resident")) {
      usage.resident = json["resident"].get<std::uint64_t>();
    }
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
