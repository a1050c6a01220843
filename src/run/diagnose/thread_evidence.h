// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "diagnose/spans.h"
#include "observe/thread_watch.h"

namespace raftperf::diagnose {

/// What one node did during a stall and does not usually do.
struct ThreadClue {
  std::string_view cause;
  std::string words;  ///< "main thread blocked in io_destroy"
};

/// The samples of one node's threads, and what is usual for them outside stalls.
class ThreadEvidence {
 public:
  /// `samples` are in order and must outlive it; those of other nodes are ignored.
  ThreadEvidence(const std::vector<observe::NodeSample>& samples, int node,
                 load::TimePoint window_start, const Spans& stalls);

  [[nodiscard]] bool empty() const noexcept { return samples_.empty(); }
  /// The most telling clue, if there is one.
  [[nodiscard]] std::optional<ThreadClue> during(Span stall) const;
  /// The share of the baseline in which a thread was syncing; none with too few samples.
  [[nodiscard]] std::optional<double> sync_share() const;

 private:
  struct Timed {
    double at_s = 0;
    const cluster::ThreadSample* sample = nullptr;
  };
  /// Threads are identified by name, since a runtime may move work between threads of one name.
  using Doing = std::tuple<std::string, cluster::ThreadActivity, std::string>;
  struct CpuSeconds {
    double ran = 0;
    double waited = 0;
    double span = 0;
  };
  using Samples = std::span<const Timed>;

  void add_to_baseline(const cluster::ThreadSample& sample);
  [[nodiscard]] double usual_share(const cluster::ThreadState& thread) const;
  [[nodiscard]] static CpuSeconds cpu_of(pid_t thread, Samples samples);
  [[nodiscard]] std::optional<ThreadClue> blocked(const cluster::ThreadState& thread,
                                                  Samples inside) const;
  /// `closed` ends with the first sample after the stall.
  [[nodiscard]] std::optional<ThreadClue> runnable(const cluster::ThreadState& thread,
                                                   Samples inside, Samples closed,
                                                   Span stall) const;
  [[nodiscard]] std::optional<ThreadClue> stolen(Samples closed, Span stall) const;

  std::vector<Timed> samples_;
  double baseline_count_ = 0;
  double baseline_s_ = 0;
  double baseline_stolen_s_ = 0;
  double baseline_syncs_ = 0;
  std::map<Doing, double> baseline_doing_;
  std::map<std::string, CpuSeconds> baseline_cpu_;
};

/// Lower for a cause that says more.
int rank_of(std::string_view cause);

}  // namespace raftperf::diagnose
