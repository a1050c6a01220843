// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "host/keeper_client.h"
#include "host/thread_states.h"
#include "workload/time.h"

namespace raftperf::observe {

/// How far another machine's monotonic clock is ahead of ours. It stays 0 on the same machine, is
/// wrong by less than a round trip elsewhere, and follows drift.
class ClockOffset {
 public:
  /// The other clock read `there` between two instants of ours. Returns that reading on our clock.
  load::TimePoint correct(load::TimePoint sent, load::Duration there, load::TimePoint received);

 private:
  load::Duration offset_{0};
};

struct NodeSample {
  int node = 0;
  load::TimePoint at;        ///< On our clock.
  bool is_baseline = false;  ///< Its instant was chosen without regard to stalls.
  cluster::ThreadSample sample;
};

/// Samples the nodes' threads through their supervisors: densely while operations are waiting,
/// once more afterwards, and sparsely otherwise. Its thread sleeps in between.
class ThreadWatch {
 public:
  /// Connects and takes a first sample. A node that has no supervisor, or an older one, is left
  /// out.
  ThreadWatch(const cluster::Keepers& keepers, load::Duration baseline_every);
  ~ThreadWatch();
  ThreadWatch(const ThreadWatch&) = delete;
  ThreadWatch& operator=(const ThreadWatch&) = delete;

  /// Call many times a second, from one thread; it never blocks. `stalled_from` is when the present
  /// stall began, if there is one.
  void update(load::TimePoint now, std::optional<load::TimePoint> stalled_from);

  /// Ends the watch with a last sample. The samples of each node are in order. Of a long run with
  /// many stalls it keeps those of the longer stalls, and fewer of the baseline.
  std::vector<NodeSample> finish();

 private:
  struct Link {
    FileDescriptor connection;
    ClockOffset offset{};
    std::optional<load::TimePoint> asked{};  ///< While a response is outstanding.
    bool is_baseline = false;
    std::string response{};
  };
  /// The samples from one stall's first to the next one's.
  struct Episode {
    load::Duration length{0};
    std::vector<NodeSample> samples{};
  };

  void run();
  void ask(load::TimePoint now, bool is_baseline);
  /// Until something arrives, `update` has news, or `deadline` has come.
  void wait(load::TimePoint deadline);
  void await_responses();
  void receive(int node);
  void keep(NodeSample sample);

  const load::Duration baseline_every_;
  load::TimePoint baseline_at_;  ///< Used by `update` only.
  FileDescriptor wake_;
  std::atomic<load::TimePoint> stalled_from_{load::kNever};
  std::atomic<bool> wants_baseline_{false};
  std::atomic<bool> ending_{false};
  // Used by the thread only, while it runs.
  std::vector<Link> links_;
  std::vector<Episode> episodes_{1};
  std::size_t episode_samples_ = 0;
  std::vector<NodeSample> baseline_;
  std::thread thread_;
};

}  // namespace raftperf::observe
