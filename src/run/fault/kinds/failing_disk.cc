// SPDX-License-Identifier: Apache-2.0
//
// Faults under which a node's disk returns errors. The node may stop, and is then restarted when
// the fault is removed.
#include <fmt/format.h>

#include <algorithm>
#include <thread>

#include "fault/kinds/halt.h"
#include "fault/sign_of_life.h"
#include "metrics/window.h"

namespace raftperf::fault {
namespace {

using namespace std::chrono_literals;
using Clock = std::chrono::steady_clock;

// A node may act on its last error only after the removal of the fault. It gets this long to stop,
// unless it goes on applying writes. One that no longer responds may be shutting down.
constexpr auto kLateExit = 2s;
constexpr auto kSlowShutdown = 10s;
constexpr auto kExitLook = 5ms;

class FailingDisk : public Halt {
 public:
  using Halt::Halt;

 protected:
  Result<void> begin(const std::string& command) {
    begun_ = Clock::now();
    log(cluster::EventCode::kFaultInjected);
    TRY_ASSIGN(errors_, SupervisedFault::apply(controls_.nodes.keepers(), for_targets(command)));
    injection_.action = "injected";
    return {};
  }

  /// Ends the errors of the single target, and returns their number.
  Result<std::uint64_t> end() {
    log(cluster::EventCode::kFaultHealed);
    healed_ = Clock::now();
    auto count = errors_.undo();
    if (count && *count > 0) {
      goes_on_ = await_reaction();
      log(cluster::EventCode::kFaultMet);
      injection_.confirmed = true;
    }
    return count;
  }

  /// Adds the single target's reaction to the evidence, and restarts it if it has stopped.
  Result<void> restore_node() {
    const int node = targets_.front();
    const auto exit = exit_of(node);
    if (injection_.confirmed) {
      injection_.reaction =
          exit && exit->time < healed_ ? record::kStoppedOnDisk : record::kKeptRunning;
      injection_.evidence += exit ? fmt::format("; node{} {} after {:.2f} s", node,
                                                cluster::manner_of_exit(exit->detail),
                                                load::seconds(exit->time - begun_))
                                  : fmt::format("; node{} kept running", node);
    }
    healing_.action = exit ? "restarted" : "";
    return exit ? act(Action::kStart) : Result<void>();
  }

  /// Since the injection.
  [[nodiscard]] std::optional<cluster::Event> exit_of(int node) const {
    for (cluster::Event& event : controls_.log.events()) {
      if (event.code == cluster::EventCode::kNodeExited && event.node == node &&
          event.time >= begun_) {
        return std::move(event);
      }
    }
    return std::nullopt;
  }

  SupervisedFault errors_;
  bool goes_on_ = false;  ///< Set by `end`: the node has taken part in writes since.

 private:
  /// Returns whether the node goes on. One that reports no progress only has to keep running.
  [[nodiscard]] bool await_reaction() const {
    const int node = targets_.front();
    SignOfLife sign;
    for (; !exit_of(node) && !controls_.is_interrupted(); std::this_thread::sleep_for(kExitLook)) {
      const cluster::NodeView view =
          controls_.monitor == nullptr
              ? cluster::NodeView{.contact = cluster::NodeView::Contact::kAnswers, .last = {}}
              : controls_.monitor->nodes().at(static_cast<std::size_t>(node));
      const auto now = Clock::now();
      if (sign.is_shown(now, view.last ? view.last->applied_index : 0)) {
        return true;
      }
      if (now - healed_ >=
          (view.contact == cluster::NodeView::Contact::kAnswers ? kLateExit : kSlowShutdown)) {
        return controls_.monitor == nullptr;
      }
    }
    return false;
  }

  Clock::time_point begun_;
  Clock::time_point healed_;
};

std::string failed_syncs_text(std::uint64_t count) {
  return fmt::format("{} sync{} failed", count, count == 1 ? "" : "s");
}

class DiskFull final : public FailingDisk {
 public:
  using FailingDisk::FailingDisk;

  Result<void> inject() override { return begin("fill-disk"); }

  Result<void> heal() override {
    TRY_ASSIGN(const std::uint64_t needed, end());
    injection_.evidence =
        needed > 0
            ? "the disk was full"
            : "the node needed no new space, as with a preallocated log; write more, or for longer";
    return restore_node();
  }
};

template <bool Once>
class FailingSync final : public FailingDisk {
 public:
  using FailingDisk::FailingDisk;

  Result<void> inject() override {
    TRY_ASSIGN(retries_,
               SupervisedFault::apply(controls_.nodes.keepers(), for_targets("count-retries")));
    TRY(begin(Once ? "fail-one-sync" : "fail-syncs"));
    if (Once) {
      (void)await_sync(errors_);  // `heal` counts the failed sync.
    }
    return {};
  }

  Result<void> heal() override {
    TRY_ASSIGN(injection_.affected, end());
    injection_.evidence = failed_syncs_text(injection_.affected.value_or(0));
    TRY_ASSIGN(const std::uint64_t retries, retries_.undo());
    if (retries > 0 && goes_on_ && !exit_of(targets_.front())) {
      log(cluster::EventCode::kSyncRetried);
    }
    return restore_node();
  }

 private:
  SupervisedFault retries_;
};

/// Linux may drop the data of a failed sync. A power loss before the next good one has that effect.
class LostSync final : public FailingDisk {
 public:
  using FailingDisk::FailingDisk;

  Result<void> inject() override { return begin("fail-syncs"); }

  Result<void> heal() override {
    (void)act(Action::kKill);  // It fails for the nodes that have stopped.
    TRY_ASSIGN(const std::vector<int> with_errors, errors_.nodes_that_synced());
    TRY_ASSIGN(const std::uint64_t failed, errors_.undo());
    await_exits();
    log(cluster::EventCode::kFaultHealed);
    for (const int node : with_errors) {
      log(cluster::EventCode::kFaultMet, node, fault_.text);
    }
    injection_.confirmed = failed > 0;
    injection_.affected = failed;
    injection_.evidence = failed_syncs_text(failed);
    healing_.action = "restarted";
    TRY(discard_unsynced());
    return act(Action::kStart);
  }

 private:
  /// The supervisors' notices travel on other connections than their responses.
  void await_exits() const {
    const auto deadline = Clock::now() + kLateExit;
    while (Clock::now() < deadline &&
           !std::ranges::all_of(targets_, [this](int node) { return exit_of(node).has_value(); })) {
      std::this_thread::sleep_for(kExitLook);
    }
  }
};

Result<void> last_a_second(Fault& fault) {
  fault.length = fault.length.value_or(1s);
  return {};
}

/// A node that has stopped is restarted even if the fault has no length.
Result<void> last_until_the_end(Fault& fault) {
  constexpr std::chrono::hours kLongerThanAnyRun{8760};
  fault.length = fault.length.value_or(kLongerThanAnyRun);
  return {};
}

}  // namespace

extern const Kind kDiskFull{.needs = {.durable_log = true, .own_disk = true, .synced_path = true},
                            .nature = cluster::FaultNature::kFullDisk,
                            .halts = true,
                            .may_stop_node = true,
                            .tests = "full disks",
                            .parse = last_until_the_end,
                            .make = make_effect<DiskFull>};
extern const Kind kFailingSync{
    .needs = {.durable_log = true, .synced_path = true, .sync_delay = true},
    .nature = cluster::FaultNature::kFailedSyncs,
    .halts = true,
    .may_stop_node = true,
    .tests = "failed syncs",
    .parse = last_until_the_end,
    .make = make_effect<FailingSync<false>>};
extern const Kind kOneFailedSync{
    .needs = {.durable_log = true, .synced_path = true, .sync_delay = true},
    .nature = cluster::FaultNature::kFailedSyncs,
    .halts = true,
    .may_stop_node = true,
    .tests = "retried syncs",
    .parse = last_a_second,
    .make = make_effect<FailingSync<true>>};
extern const Kind kLostSync{
    .needs = {.durable_log = true, .volatile_disk = true, .synced_path = true, .sync_delay = true},
    .nature = cluster::FaultNature::kFailedSyncs,
    .halts = true,
    .tests = "ignored sync errors",
    .parse = last_a_second,
    .prepare = sync_disks,
    .make = make_effect<LostSync>};

}  // namespace raftperf::fault
