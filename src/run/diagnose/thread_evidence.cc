// SPDX-License-Identifier: Apache-2.0
#include "diagnose/thread_evidence.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <set>

#include "diagnose/stalls.h"
#include "host/system_calls.h"
#include "record/stall_record.h"

namespace raftperf::diagnose {
namespace {

using cluster::ThreadActivity;
using cluster::ThreadState;

constexpr double kBaselineSamplesMin = 3;
// How often a state may occur outside stalls and still mean something inside one.
constexpr double kRareShare = 0.1;
constexpr double kUnusualShare = 1.0 / 3;
constexpr double kPermanentShare = 0.9;
// A thread that ran for less of a stall did not cause it by computing.
constexpr double kComputingShare = 0.25;
// A thread that uses less than this share of the busiest thread's CPU time serves no requests.
constexpr double kServingShare = 0.1;
constexpr double kPollingSleepMaxS = 0.012;  // The monitor of Go's runtime sleeps for up to 10 ms.
constexpr double kStolenMinS = 0.025;        // Three ticks of /proc/stat; fewer say too little.

std::string thread_words(const ThreadState& thread) {
  return thread.name.empty() ? "main thread" : fmt::format("thread \"{}\"", thread.name);
}

/// HotSpot's compiler threads compute in bursts beside the service.
bool is_compiler(const std::string& name) { return name.find("CompilerThre") != std::string::npos; }

}  // namespace

int rank_of(std::string_view cause) {
  using namespace record::cause;
  constexpr std::array kOrder{kStopped, kDiskSync, kBlocked, kBusy, kSteal, kCpuWait};
  return static_cast<int>(std::ranges::find(kOrder, cause) - kOrder.begin());
}

ThreadEvidence::ThreadEvidence(const std::vector<observe::NodeSample>& samples, int node,
                               load::TimePoint window_start, const Spans& stalls) {
  for (const observe::NodeSample& each : samples) {
    if (each.node != node) {
      continue;
    }
    const double at_s = seconds_of(each.at - window_start);
    samples_.push_back({.at_s = at_s, .sample = &each.sample});
    if (each.is_baseline && stalls.touching({at_s, at_s}).empty()) {
      add_to_baseline(each.sample);
    }
  }
}

void ThreadEvidence::add_to_baseline(const cluster::ThreadSample& sample) {
  ++baseline_count_;
  baseline_s_ += seconds_of(sample.span);
  baseline_stolen_s_ += seconds_of(sample.stolen);
  std::set<Doing> seen;
  bool syncs = false;
  for (const ThreadState& thread : sample.threads) {
    seen.emplace(thread.name, thread.activity, thread.call);
    syncs = syncs || cluster::is_disk_sync(thread.call);
    baseline_cpu_[thread.name].ran += seconds_of(thread.ran);
    baseline_cpu_[thread.name].waited += seconds_of(thread.waited);
  }
  baseline_syncs_ += syncs ? 1 : 0;
  for (const Doing& doing : seen) {
    ++baseline_doing_[doing];
  }
}

std::optional<double> ThreadEvidence::sync_share() const {
  return baseline_count_ >= 2 * kBaselineSamplesMin
             ? std::optional(baseline_syncs_ / baseline_count_)
             : std::nullopt;
}

double ThreadEvidence::usual_share(const ThreadState& thread) const {
  const auto seen = baseline_doing_.find({thread.name, thread.activity, thread.call});
  return seen == baseline_doing_.end() ? 0 : seen->second / baseline_count_;
}

ThreadEvidence::CpuSeconds ThreadEvidence::cpu_of(pid_t thread, Samples samples) {
  CpuSeconds cpu;
  // The first one's counters reach back to before the stall.
  for (const Timed& each : samples.subspan(1)) {
    cpu.span += seconds_of(each.sample->span);
    const auto own = std::ranges::find(each.sample->threads, thread, &ThreadState::id);
    if (own != each.sample->threads.end()) {
      cpu.ran += seconds_of(own->ran);
      cpu.waited += seconds_of(own->waited);
    }
  }
  return cpu;
}

std::optional<ThreadClue> ThreadEvidence::blocked(const ThreadState& thread, Samples inside) const {
  const double usual = usual_share(thread);
  const bool is_repeated = inside.size() > 1;
  const bool is_unusual = usual <= (is_repeated ? kUnusualShare : kRareShare);
  if (thread.activity == ThreadActivity::kStopped) {
    return usual < kPermanentShare
               ? std::optional(ThreadClue{record::cause::kStopped, "stopped by a signal"})
               : std::nullopt;
  }
  const std::string words =
      fmt::format("{} blocked in {}", thread_words(thread),
                  thread.call.empty() ? "the kernel" : std::string_view(thread.call));
  const CpuSeconds cpu = cpu_of(thread.id, inside);
  if (cluster::is_disk_sync(thread.call)) {
    // A log's thread syncs much of the time; what is unusual is that one sync lasts.
    const bool lasts = is_repeated && cpu.ran < cpu.span / 100 && usual < kPermanentShare;
    return is_unusual || lasts ? std::optional(ThreadClue{record::cause::kDiskSync, words})
                               : std::nullopt;
  }
  // Some threads sleep all their life, which only a baseline shows. Others poll in short sleeps.
  const bool is_one_sleep = cpu.ran == 0 && cpu.span >= kPollingSleepMaxS;
  const bool counts =
      thread.activity == ThreadActivity::kUninterruptible
          ? is_unusual
          : is_one_sleep && usual <= kRareShare && baseline_count_ >= kBaselineSamplesMin;
  return counts ? std::optional(ThreadClue{record::cause::kBlocked, words}) : std::nullopt;
}

std::optional<ThreadClue> ThreadEvidence::runnable(const ThreadState& thread, Samples inside,
                                                   Samples closed, Span stall) const {
  double busiest_s = 0;
  for (const auto& [name, cpu] : baseline_cpu_) {
    busiest_s = is_compiler(name) ? busiest_s : std::max(busiest_s, cpu.ran);
  }
  const auto usual = baseline_cpu_.find(thread.name);
  if (usual == baseline_cpu_.end() || usual->second.ran < kServingShare * busiest_s ||
      is_compiler(thread.name) || baseline_s_ <= 0) {
    return std::nullopt;
  }
  const CpuSeconds cpu = cpu_of(thread.id, inside);
  if (cpu.ran > kComputingShare * cpu.span) {
    const bool is_unusual = cpu.ran / cpu.span >= 2 * usual->second.ran / baseline_s_ &&
                            cpu.ran >= kComputingShare * stall.length();
    return is_unusual ? std::optional(
                            ThreadClue{record::cause::kBusy, thread_words(thread) + " computing"})
                      : std::nullopt;
  }
  // A background thread of low priority may starve all the time without harm.
  const bool matters =
      usual->second.ran >= busiest_s || usual->second.waited / baseline_s_ <= kUnusualShare;
  if (matters && 2 * cpu_of(thread.id, closed).waited >= stall.length()) {
    return ThreadClue{record::cause::kCpuWait, thread_words(thread) + " waiting for a CPU"};
  }
  return std::nullopt;
}

std::optional<ThreadClue> ThreadEvidence::stolen(Samples closed, Span stall) const {
  double stolen_s = 0;
  double span_s = 0;
  for (const Timed& each : closed) {
    stolen_s += seconds_of(each.sample->stolen);
    span_s += seconds_of(each.sample->span);
  }
  const double usual_s = baseline_s_ > 0 ? baseline_stolen_s_ / baseline_s_ * span_s : stolen_s;
  if (stolen_s >= std::max(kStolenMinS, 3 * usual_s) &&
      stolen_s - usual_s >= 0.7 * stall.length()) {
    return ThreadClue{record::cause::kSteal, "the hypervisor took the CPU"};
  }
  return std::nullopt;
}

std::optional<ThreadClue> ThreadEvidence::during(Span stall) const {
  const auto first = std::ranges::lower_bound(samples_, stall.from, {}, &Timed::at_s);
  const auto after = std::ranges::upper_bound(first, samples_.end(), stall.to, {}, &Timed::at_s);
  const Samples inside(first, after);
  const Samples closed(first, after == samples_.end() ? after : after + 1);
  std::map<std::tuple<pid_t, ThreadActivity, std::string>, std::size_t> counts;
  std::optional<ThreadClue> best = stolen(closed, stall);
  for (const Timed& each : inside) {
    for (const ThreadState& thread : each.sample->threads) {
      // Each state is judged once: when most of the samples have shown it.
      if (thread.activity == ThreadActivity::kIdle ||
          ++counts[{thread.id, thread.activity, thread.call}] != inside.size() / 2 + 1) {
        continue;
      }
      const auto clue = thread.activity == ThreadActivity::kRunnable
                            ? runnable(thread, inside, closed, stall)
                            : blocked(thread, inside);
      if (clue && (!best || rank_of(clue->cause) < rank_of(best->cause))) {
        best = clue;
      }
    }
  }
  return best;
}

}  // namespace raftperf::diagnose
