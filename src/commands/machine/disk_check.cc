// SPDX-License-Identifier: Apache-2.0
#include "machine/disk_check.h"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <vector>

#include "base/json_text.h"
#include "base/numbers.h"
#include "diagnose/stalls.h"
#include "host/shell_text.h"
#include "metrics/histogram.h"
#include "report/wrapping.h"

namespace raftperf::machine {
namespace {

using conclude::statement;
using report::latency_text;

// A sync writes a block and then flushes the device. Even NVMe with a protected cache needs about
// this long for that.
constexpr load::Duration kPlausibleSyncMin = std::chrono::microseconds{20};

/// A write waits for the sync in progress and for its own, on the leader and on a follower: hence
/// four times the limit of a sync.
std::string confirming_command(const DiskResults& disk) {
  return fmt::format(
      "RAFTPERF_STATE_DIR={} raftperf run etcd --durability fsync --rate 500 --p99 40ms",
      cluster::shell_word((disk.directory / "raftperf").string()));
}

/// "4 of 10,029 syncs took 1 s or more (up to 1.5 s)"
std::string stall_words(const DiskResults& disk, load::Duration limit) {
  const auto count = std::ranges::count_if(disk.slow, [limit](auto time) { return time >= limit; });
  return fmt::format("{} of {} syncs took {} or more (up to {})", count,
                     report::count_text(disk.syncs), latency_text(limit.count()),
                     latency_text(disk.max.count()));
}

Answer judge_disk(const DiskResults& disk) {
  const std::string p99 = latency_text(disk.p99.count());
  const std::string number = fmt::format("p99 of fdatasync is {}, and etcd needs less than {} ms",
                                         p99, kSyncP99Limit / std::chrono::milliseconds{1});
  if (disk.is_interrupted) {
    return {.findings = {statement("command_interrupted", "No answer: the check was interrupted")}};
  }
  if (disk.medium == Medium::kMemory) {
    return {.findings = {statement("disk_in_memory",
                                   "No answer: this directory is in memory, where a sync does "
                                   "nothing and a reboot loses all data")}};
  }
  if (disk.max >= kEtcdElectionTimeout) {
    return {.findings = {statement("disk_slow", "This disk can cost etcd its leader: " +
                                                    stall_words(disk, kEtcdElectionTimeout) +
                                                    ", which is its election timeout")},
            .result = "The " + number + "."};
  }
  // So many slow syncs would decide p99 of a full sample too.
  if (constexpr std::size_t kSlowOfAThousand = 10;
      disk.p99 >= kSyncP99Limit && disk.slow.size() > kSlowOfAThousand) {
    return {.findings = {statement("disk_slow", "This disk is too slow for etcd: " + number)}};
  }
  if (load::is_thin(disk.syncs, load::kP99)) {
    auto unfinished = statement(
        "check_unfinished",
        fmt::format("No answer: {} syncs are too few for a p99", report::count_text(disk.syncs)));
    unfinished.advice = "lengthen --measure until there are 1,000";
    return {.findings = {unfinished}};
  }
  if (disk.p50 < kPlausibleSyncMin) {
    return {.findings = {statement(
                "disk_too_fast",
                fmt::format("No answer: a sync takes only {} us, so it can hardly reach a disk",
                            report::micros_brief_text(disk.p50.count())))}};
  }
  if (disk.max >= kEtcdHeartbeat) {
    return {.findings = {statement("disk_stalls", "This disk can delay etcd's heartbeats: " +
                                                      stall_words(disk, kEtcdHeartbeat))},
            .result = "Otherwise it is fast enough: " + number + "."};
  }
  return {.result = "This disk is fast enough for etcd: " + number + "."};
}

}  // namespace

Result<DiskResults> check_disk(const std::filesystem::path& directory, load::Duration limit,
                               const cluster::Interrupted& interrupted) {
  TRY_ASSIGN(const Medium medium, inspect_directory(directory));
  TRY_ASSIGN(SyncedLog log, SyncedLog::create(directory));
  std::error_code error;
  DiskResults disk{.directory = std::filesystem::canonical(directory, error), .medium = medium};
  if (error) {
    return Error::io(error.message());
  }
  std::vector<load::Duration> times;
  const auto start = std::chrono::steady_clock::now();
  do {
    TRY_ASSIGN(const load::Duration time, log.append());
    times.push_back(time);
    disk.elapsed = std::chrono::steady_clock::now() - start;
    disk.is_interrupted = interrupted && interrupted();
  } while (!log.is_full() && disk.elapsed < limit && !disk.is_interrupted);
  std::ranges::sort(times);
  disk.syncs = times.size();
  disk.p50 = times[load::nearest_rank(disk.syncs, load::kP50) - 1];
  disk.p99 = times[load::nearest_rank(disk.syncs, load::kP99) - 1];
  disk.max = times.back();
  disk.slow.assign(std::ranges::lower_bound(times, kSyncP99Limit), times.end());
  return disk;
}

Answer disk_answer(const DiskResults& disk) {
  Answer answer = judge_disk(disk);
  answer.details =
      report::line("directory", {disk.directory.string()}) +
      report::line("fdatasync", {"p50 " + latency_text(disk.p50.count()),
                                 "p99 " + latency_text(disk.p99.count()),
                                 "max " + latency_text(disk.max.count())}) +
      report::line("writes",
                   {fmt::format("{} of {} bytes in {:.1f} s, each followed by a sync",
                                report::count_text(disk.syncs), report::count_text(kEntryBytes),
                                diagnose::seconds_of(disk.elapsed))});
  if (disk.medium == Medium::kDisk) {  // Not wrapped, so that it can be copied.
    answer.details += "\nConfirm it with etcd on this disk:\n" + confirming_command(disk) + "\n";
  }
  return answer;
}

nlohmann::ordered_json disk_json(const DiskResults& disk) {
  const bool in_memory = disk.medium == Medium::kMemory;
  return {{"directory", disk.directory.string()},
          {"in_memory", in_memory},
          {"write_bytes", kEntryBytes},
          {"syncs", disk.syncs},
          {"elapsed_s", diagnose::seconds_of(disk.elapsed)},
          {"p50_us", micros_json(disk.p50.count())},
          {"p99_us", micros_json(disk.p99.count())},
          {"max_us", micros_json(disk.max.count())},
          {"p99_limit_us", micros_json(kSyncP99Limit.count())},
          {"confirm",
           optional_json(in_memory ? std::nullopt : std::optional(confirming_command(disk)))}};
}

}  // namespace raftperf::machine
