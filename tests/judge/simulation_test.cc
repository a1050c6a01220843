// SPDX-License-Identifier: Apache-2.0
//
// Draws overlapping faults against a simulated cluster. The simulation alone knows whether the
// cluster has a defect, and the judge sees only the events that a run would have.
#include <gtest/gtest.h>

#include <algorithm>
#include <csignal>
#include <map>
#include <random>
#include <set>

#include "tests/judge/story.h"

namespace raftperf::judge {
namespace {

using cluster::EventCode;
using cluster::FaultNature;

constexpr int kTicksPerSecond = 10;
constexpr int kLoadTicks = 100 * kTicksPerSecond;

enum class Blow : std::uint8_t {
  kKill,
  kTerminate,
  kTear,  ///< A kill with a torn write.
  kPause,
  kIsolate,
  kProgram,
  kTransfer,
  kReplace,  ///< The node is removed, and its successor starts at the fault's end.
  kFailSyncs,
  kFillDisk
};
enum class Defect : std::uint8_t {
  kNone,
  kCrash,
  kQuit,
  kHangAtRestart,
  kFreeze,
  kCrashAtSigterm,
  kHoldDown,
  kNoLeader,
  kPanicAtRemoval,
  kIgnoreChange,
  kNeverJoin,
  kPanicOnTornWrite,
  kAllRefuse
};

struct DrawnFault {
  Blow blow = Blow::kKill;
  int node = 0;
  int from = 0;   ///< The tick at which it starts.
  int until = 0;  ///< The tick at which it ends.
  bool is_active = false;
  bool was_met = false;

  [[nodiscard]] bool is_of_disk() const { return blow >= Blow::kFailSyncs; }
};

struct SimulatedNode {
  bool is_alive = true;
  bool is_frozen = false;
  bool is_held = false;  ///< A kill, a SIGTERM or a pause keeps it down.
  bool is_to_restart = false;
  bool is_member = true;
  bool is_joining = false;
  bool is_torn = false;
  int ready_at = 0;
  int leaves_at = -1;  ///< When it exits over its removal or its torn write.
  bool was_answering = true;
};

class SimulatedCluster {
 public:
  SimulatedCluster(std::uint32_t seed, Defect defect) : random_(seed), defect_(defect) {
    nodes_.resize(draw(0, 1) == 0 ? 3 : 5);
    story_.layout.nodes = nodes_.size();
    story_.evidence.load = {.length_s = seconds(kLoadTicks), .had_faults = true};
    for (int count = draw(2, 12); count > 0; --count) {
      const int from = draw(0, 250);
      faults_.push_back({static_cast<Blow>(draw(0, 9)), any_node(), from, from + draw(1, 120)});
    }
    if (defect >= Defect::kPanicAtRemoval) {
      const Blow blow = defect >= Defect::kPanicOnTornWrite ? Blow::kTear : Blow::kReplace;
      for (int node = 0; node < std::ssize(nodes_); ++node) {
        if (node == victim_ || defect == Defect::kAllRefuse) {
          faults_.push_back({blow, node, 500, 550});
        }
      }
    }
    if (defect == Defect::kHoldDown) {  // Earlier faults and their backoff must not hide it.
      faults_.push_back({Blow::kFillDisk, victim_, 900, 980});
    }
  }

  Verdict run() {
    for (;; ++now_) {
      for (std::size_t i = 0; i < faults_.size(); ++i) {
        step(faults_[i], static_cast<int>(i) + 1);
      }
      for (int node = 0; node < std::ssize(nodes_); ++node) {
        leave(node);
        join(node);
      }
      show_defect();
      watch();
      if (now_ >= kLoadTicks) {
        story_.evidence.look = {.at_s = seconds(now_), .can_serve = serves()};
        if (Verdict verdict = story_.verdict(); !verdict.waits) {
          return verdict;
        }
        now_ += kTicksPerSecond;
      }
    }
  }

  /// Whether the defect has come into play.
  [[nodiscard]] bool has_failed() const { return has_failed_ || nodes_[index(victim_)].is_frozen; }
  [[nodiscard]] bool has(Blow blow) const {
    return std::ranges::count(faults_, blow, &DrawnFault::blow) > 0;
  }
  [[nodiscard]] int victim() const { return victim_; }

 private:
  static double seconds(int ticks) { return static_cast<double>(ticks) / kTicksPerSecond; }
  static std::size_t index(int node) { return static_cast<std::size_t>(node); }
  int draw(int least, int most) {
    return least + static_cast<int>(random_() % static_cast<unsigned>(most - least + 1));
  }
  int any_node() { return draw(0, static_cast<int>(nodes_.size()) - 1); }
  cluster::Event& log(EventCode code, int node) { return story_.add(seconds(now_), code, node); }

  void end(int node, const cluster::NodeExit& exit, bool is_planned) {
    nodes_[index(node)].is_alive = nodes_[index(node)].is_frozen = false;
    nodes_[index(node)].leaves_at = -1;
    story_.add_exit(seconds(now_), node, exit, is_planned);
  }

  void start(int number) {
    log(EventCode::kNodeStarted, number);
    SimulatedNode& node = nodes_[index(number)];
    node.is_alive = true;
    node.is_to_restart = node.was_answering = false;
    node.ready_at = now_ + draw(1, 60);
    node.is_frozen = defect_ == Defect::kHangAtRestart && number == victim_;
    const bool panics = defect_ == Defect::kPanicOnTornWrite && number == victim_;
    // A correct cluster has one node that refuses a torn write, before or after it has answered.
    const bool refuses =
        defect_ == Defect::kAllRefuse || (defect_ == Defect::kNone && number == victim_);
    if (node.is_torn && (panics || refuses)) {
      node.leaves_at = now_ + draw(1, 60);
      node.is_held = true;
    }
    node.is_torn = false;
  }

  void leave(int number) {
    const SimulatedNode& node = nodes_[index(number)];
    if (node.leaves_at < 0 || now_ < node.leaves_at) {
      return;
    }
    if (node.is_member && now_ >= node.ready_at) {
      log(EventCode::kReachable, number);
    }
    // On a failing disk, a panic is a correct reaction.
    const bool has_healthy_disk = std::ranges::none_of(faults_, [number](const DrawnFault& fault) {
      return fault.is_active && fault.is_of_disk() && fault.node == number;
    });
    const bool panics =
        number == victim_ && has_healthy_disk &&
        defect_ == (node.is_member ? Defect::kPanicOnTornWrite : Defect::kPanicAtRemoval);
    has_failed_ = has_failed_ || panics || defect_ == Defect::kAllRefuse;
    end(number, {.status = panics ? 2 : 1}, false);
  }

  /// One change at a time, and only while the cluster serves.
  void remove(DrawnFault& fault, const cluster::FaultTag& tag) {
    SimulatedNode& node = nodes_[index(fault.node)];
    if (!serves() || !is_up(fault.node) || is_hit(fault.node) ||
        !std::ranges::all_of(nodes_, &SimulatedNode::is_member)) {
      return;
    }
    log(EventCode::kFaultInjected, fault.node).fault = tag;
    if (defect_ == Defect::kIgnoreChange) {
      log(EventCode::kMembersDiffer, victim_).fault = tag;
      has_failed_ = true;
      return;
    }
    log(EventCode::kMemberRemoved, fault.node);
    fault.is_active = node.is_held = true;
    node.is_member = false;
    node.leaves_at = draw(0, 1) == 0 ? now_ + draw(0, 40) : -1;
  }

  void start_successor(DrawnFault& fault) {
    SimulatedNode& node = nodes_[index(fault.node)];
    log(EventCode::kFaultKill, fault.node);
    if (node.is_alive) {
      end(fault.node, {.signal = SIGKILL}, true);
    }
    start(fault.node);
    fault.is_active = false;
    node.is_joining = true;
  }

  void join(int number) {
    SimulatedNode& node = nodes_[index(number)];
    if (!node.is_joining) {
      return;
    }
    if (serves() && now_ >= node.ready_at && !node.is_frozen && defect_ != Defect::kNeverJoin) {
      log(EventCode::kMemberAdded, number);
      node.is_member = true;
      node.is_joining = node.is_held = false;
    } else if (now_ >= kLoadTicks) {
      log(EventCode::kChangeAbandoned, number);
      node.is_joining = false;
      has_failed_ = has_failed_ || defect_ == Defect::kNeverJoin;
    }
  }

  void step(DrawnFault& fault, int id) {
    static const std::map<Blow, FaultNature> natures{{Blow::kProgram, FaultNature::kUnknown},
                                                     {Blow::kTransfer, FaultNature::kInstant},
                                                     {Blow::kReplace, FaultNature::kInstant},
                                                     {Blow::kFailSyncs, FaultNature::kFailedSyncs},
                                                     {Blow::kFillDisk, FaultNature::kFullDisk}};
    const cluster::FaultTag tag{
        id,
        natures.contains(fault.blow) ? natures.at(fault.blow) : FaultNature::kCondition,
        {fault.node}};
    if (now_ == fault.from && fault.blow == Blow::kReplace) {
      remove(fault, tag);
    } else if (now_ == fault.from) {
      inject(fault, tag);
    } else if (fault.is_active && now_ == fault.until && fault.blow == Blow::kReplace) {
      start_successor(fault);
    } else if (fault.is_active && now_ == fault.until) {
      heal(fault, tag);
    } else if (fault.is_active && fault.is_of_disk()) {
      use_disk(fault);
    }
  }

  void inject(DrawnFault& fault, const cluster::FaultTag& tag) {
    SimulatedNode& node = nodes_[index(fault.node)];
    calm_at_ = std::max(calm_at_, now_ + draw(0, 20));  // An election.
    if (fault.blow > Blow::kPause) {
      log(EventCode::kFaultInjected, fault.node).fault = tag;
      fault.is_active = fault.blow != Blow::kTransfer;
      return;
    }
    if (!node.is_alive || node.is_held || (node.is_frozen && fault.blow != Blow::kKill)) {
      return;
    }
    fault.is_active = node.is_held = true;
    if (fault.blow == Blow::kPause) {
      log(EventCode::kFaultStop, fault.node);
    } else if (fault.blow != Blow::kTerminate) {
      log(EventCode::kFaultKill, fault.node);
      end(fault.node, {.signal = SIGKILL}, true);
      // An orderly exit after a torn write is a refusal, so it would hide that defect.
      if (fault.blow == Blow::kTear && (defect_ != Defect::kQuit || fault.node != victim_)) {
        log(EventCode::kWriteTorn, fault.node);
        node.is_torn = true;
      }
    } else {
      const bool crashes = defect_ == Defect::kCrashAtSigterm && fault.node == victim_;
      has_failed_ = has_failed_ || crashes;
      log(EventCode::kFaultTerminate, fault.node);
      end(fault.node, {.status = crashes ? 2 : draw(0, 1)}, true);
    }
  }

  /// If a disk has two faults, only the one that gives the error knows of it.
  void use_disk(DrawnFault& fault) {
    const bool holds = defect_ == Defect::kHoldDown && &fault == &faults_.back();
    const bool is_preallocated = defect_ == Defect::kQuit && fault.node == victim_;
    if (!is_up(fault.node) || is_preallocated || (!holds && draw(0, 9) > 0)) {
      return;
    }
    fault.was_met = true;
    if (holds) {
      has_failed_ = true;
      calm_at_ = fault.until + 1;
    } else if (fault.until % 2 == 0) {
      end(fault.node,
          draw(0, 1) == 0 ? cluster::NodeExit{.status = 1} : cluster::NodeExit{.signal = SIGABRT},
          false);
      nodes_[index(fault.node)].is_to_restart = true;
    }
  }

  void heal(DrawnFault& fault, const cluster::FaultTag& tag) {
    SimulatedNode& node = nodes_[index(fault.node)];
    if (!has_majority()) {  // The others may have backed off for as long as it was away.
      calm_at_ = std::max(calm_at_, now_ + draw(0, fault.until - fault.from));
    }
    fault.is_active = false;
    if (fault.blow == Blow::kPause) {
      log(EventCode::kFaultContinue, fault.node);
    } else if (fault.blow > Blow::kPause) {
      log(EventCode::kFaultHealed, fault.node).fault = tag;
    }
    if (fault.was_met) {
      log(EventCode::kFaultMet, fault.node).fault = tag;
    }
    node.is_held = node.is_held && fault.blow > Blow::kPause;
    if (fault.blow < Blow::kPause || (fault.is_of_disk() && node.is_to_restart)) {
      start(fault.node);
    }
  }

  void show_defect() {
    if (now_ != injects_at_ || !is_up(victim_)) {
      return;
    }
    if (defect_ == Defect::kCrash || defect_ == Defect::kQuit) {
      end(victim_,
          defect_ == Defect::kCrash ? cluster::NodeExit{.signal = SIGSEGV}
                                    : cluster::NodeExit{.status = 1},
          false);
      has_failed_ = true;
    }
    has_failed_ = has_failed_ || defect_ == Defect::kNoLeader;
    nodes_[index(victim_)].is_frozen = defect_ == Defect::kFreeze;
  }

  [[nodiscard]] bool is_up(int number) const {
    const SimulatedNode& node = nodes_[index(number)];
    return node.is_alive && !node.is_frozen && !node.is_held && now_ >= node.ready_at;
  }

  [[nodiscard]] bool is_hit(int node) const {
    return std::ranges::any_of(
        faults_, [node](const DrawnFault& fault) { return fault.is_active && fault.node == node; });
  }

  [[nodiscard]] bool has_majority() const {
    int working = 0;
    for (int node = 0; node < std::ssize(nodes_); ++node) {
      working += is_up(node) && !is_hit(node) ? 1 : 0;
    }
    return working > std::ranges::count(nodes_, true, &SimulatedNode::is_member) / 2;
  }

  [[nodiscard]] bool serves() const {
    return has_majority() && now_ >= calm_at_ && !(defect_ == Defect::kNoLeader && has_failed_);
  }

  /// Observes the cluster as the monitor and the clients do.
  void watch() {
    for (int node = 0; node < std::ssize(nodes_); ++node) {
      if (std::exchange(nodes_[index(node)].was_answering, is_up(node)) != is_up(node)) {
        log(is_up(node) ? EventCode::kReachable : EventCode::kNotReachable, node);
      }
    }
    LoadEvidence& load = story_.evidence.load;
    if (now_ < kLoadTicks && serves()) {
      load.no_service_since_s.reset();
    } else if (now_ < kLoadTicks) {
      if (!load.no_service_since_s) {
        load.no_service_since_s = load.outages.emplace_back(Span{seconds(now_)}).from_s;
      }
      load.outages.back().until_s = seconds(now_ + 1);
    }
  }

  std::mt19937 random_;
  const Defect defect_;
  const int victim_ = draw(0, 2);
  const int injects_at_ = draw(0, 400);
  Story story_;
  std::vector<SimulatedNode> nodes_;
  std::vector<DrawnFault> faults_;
  int now_ = 0;
  int calm_at_ = 0;
  bool has_failed_ = false;
};

constexpr std::uint32_t kSeeds = 300;

TEST(JudgeOfASimulation, NeverAccusesACorrectCluster) {
  for (std::uint32_t seed = 0; seed < 4 * kSeeds; ++seed) {
    SimulatedCluster cluster(seed, Defect::kNone);
    const Verdict verdict = cluster.run();
    ASSERT_TRUE(verdict.failures.empty()) << seed << ": " << verdict.failures.front().detail;
    ASSERT_TRUE(verdict.caveat.empty() || cluster.has(Blow::kProgram)) << seed << verdict.caveat;
  }
}

TEST(JudgeOfASimulation, FindsEachDefectThatCameIntoPlay) {
  const std::map<Defect, std::set<std::string>> codes{
      {Defect::kPanicAtRemoval, {"node_exited"}},
      {Defect::kIgnoreChange, {"change_ignored"}},
      {Defect::kNeverJoin, {"join_failed"}},
      {Defect::kPanicOnTornWrite, {"node_exited", "restart_failed"}},
      {Defect::kCrash, {"node_exited", "restart_failed"}},
      {Defect::kQuit, {"node_exited", "restart_failed"}},
      {Defect::kHangAtRestart, {"restart_failed"}},
      {Defect::kFreeze, {"replica_stuck", "restart_failed"}},
      {Defect::kCrashAtSigterm, {"node_exited"}},
      {Defect::kHoldDown, {"stayed_down"}},
      {Defect::kNoLeader, {"not_recovered"}}};
  for (const auto& [defect, expected] : codes) {
    int shown = 0;
    for (std::uint32_t seed = 0; seed < kSeeds; ++seed) {
      SCOPED_TRACE(testing::Message()
                   << "defect " << static_cast<int>(defect) << ", seed " << seed);
      SimulatedCluster cluster(seed, defect);
      const Verdict verdict = cluster.run();
      // An orderly exit on a full disk cannot be told from a reaction to it.
      if (cluster.has_failed() && verdict.failures.empty() && defect == Defect::kQuit) {
        ASSERT_TRUE(cluster.has(Blow::kFillDisk) && !verdict.caveat.empty());
        continue;
      }
      ASSERT_EQ(!verdict.failures.empty(), cluster.has_failed());
      bool is_named = false;
      for (const record::FailureRecord& failure : verdict.failures) {
        // During a replacement, the loss of one node can cost the majority.
        if (cluster.has(Blow::kReplace) && !expected.contains(failure.code) &&
            (failure.code == "join_failed" || failure.code == "not_recovered")) {
          continue;
        }
        is_named = is_named || expected.contains(failure.code);
        if (defect == Defect::kNoLeader && &failure != &verdict.failures.back()) {
          ASSERT_EQ(failure.code, "stayed_down");  // That is true too, if a disk failed meanwhile.
          continue;
        }
        ASSERT_TRUE(expected.contains(failure.code)) << failure.detail;
        ASSERT_TRUE(defect == Defect::kNeverJoin ||  // That is a defect of every node.
                    failure.node.value_or(cluster.victim()) == cluster.victim())
            << failure.detail;
      }
      shown += is_named ? 1 : 0;
    }
    EXPECT_GT(shown, 30) << static_cast<int>(defect);
  }
}

TEST(JudgeOfASimulation, FailsAClusterWhoseNodesAllRefuseATornWrite) {
  for (std::uint32_t seed = 0; seed < kSeeds; ++seed) {
    const Verdict verdict = SimulatedCluster(seed, Defect::kAllRefuse).run();
    EXPECT_GT(std::ranges::count(verdict.failures, "restart_failed", &record::FailureRecord::code),
              0)
        << seed;
  }
}

}  // namespace
}  // namespace raftperf::judge
