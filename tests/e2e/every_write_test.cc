// SPDX-License-Identifier: Apache-2.0
//
// The check of every write, against replicas with planted defects.
#include "tests/e2e/fixture.h"
#include "tests/e2e/replica_set.h"

namespace raftperf::e2e {
namespace {

class EveryWrite : public ToolTest {
 protected:
  using Bytes = ReplicaSet::Bytes;
  using Replicas = ReplicaSet::Replicas;

  /// One connection carries 200 writes in order, so append 11 is write 100000000010.
  Ended load(ReplicaSet::Hooks hooks, const Words& more = {}) {
    const ReplicaSet replicas(std::move(hooks));
    std::filesystem::remove_all(out());
    return run(run_against(
        replicas.nodes(),
        Words{"--profile", "uniform", "--rate", "200", "--warmup", "0", "--measure", "1s",
              "--connections", "1", "--preflight", "off", "--max-inflight", "1000"} +
            more));
  }

  /// All replicas apply append `n` this many times.
  static ReplicaSet::Hooks applying(const std::map<std::uint64_t, int>& times) {
    return {.append = [times](std::uint64_t n, const Bytes& payload, Replicas& replicas) {
      for (int left = times.contains(n) ? times.at(n) : 1; left > 0; --left) {
        ReplicaSet::apply_to_all(payload, replicas);
      }
      return true;
    }};
  }

  /// Only node2 applies its appends in this way.
  static ReplicaSet::Hooks on_node2(
      const std::function<void(std::uint64_t, const Bytes&, wire::State&)>& apply) {
    return {.append = [apply](std::uint64_t n, const Bytes& payload, Replicas& replicas) {
      replicas[0].append(payload);
      replicas[1].append(payload);
      apply(n, payload, replicas[2]);
      return true;
    }};
  }

  /// A snapshot taken before append 11 is restored after it.
  static ReplicaSet::Hooks forgetful_snapshot() {
    return on_node2([](std::uint64_t n, const Bytes& payload, wire::State& state) {
      Bytes snapshot(state.snapshot_size());
      state.write_snapshot(snapshot);
      state.append(payload);
      EXPECT_TRUE(n != 11 || state.restore(snapshot));
    });
  }

  void expect_safety(SafetyStatus status, const std::string& words) const {
    const record::SafetyRecord safety = read_record().safety;
    EXPECT_EQ(safety.status, status) << safety.detail;
    EXPECT_TRUE(has(safety.detail, words)) << safety.detail;
  }

  void expect_violation(const Ended& ended, const std::string& words) const {
    EXPECT_EQ(ended.status, 1) << ended.err;
    EXPECT_TRUE(has(ended.out, "SAFETY VIOLATED")) << ended.out;
    expect_safety(SafetyStatus::kViolated, words);
  }
};

TEST_F(EveryWrite, OfSeveralWorkersIsOnAllNodes) {
  load({}, {"--workers", "3"});
  expect_safety(
      SafetyStatus::kOk,
      "all 200 acknowledged writes are on 3 nodes, once and in the same order, as they were sent");
  EXPECT_EQ(read_record().verification.applied, 200U);
}

TEST_F(EveryWrite, NamesALostWrite) {
  expect_violation(load(applying({{11, 0}})),
                   "node0, node1, node2 lost 1 acknowledged write (no. 100000000010, sent at ");
  EXPECT_EQ(read_record().verification.missing, 1U);
}

TEST_F(EveryWrite, NamesADuplicate) {
  expect_violation(load(applying({{11, 2}})), "applied 1 write twice (no. 100000000010, ");
}

TEST_F(EveryWrite, NamesALossAndADuplicateThatCancelInTheTotals) {
  expect_violation(load(applying({{11, 0}, {21, 2}})),
                   "lost 1 acknowledged write (no. 100000000010");
  expect_safety(SafetyStatus::kViolated, "applied 1 write twice (no. 100000000020");
  EXPECT_EQ(read_record().verification.applied, 200U);
}

TEST_F(EveryWrite, NamesAnAppliedRefusal) {
  const auto append = [](std::uint64_t n, const Bytes& payload, Replicas& replicas) {
    return n != 5 && ReplicaSet::apply_to_all(payload, replicas) && n != 11;
  };
  expect_violation(load({.append = append}), "applied 1 refused write (no. 100000000010, ");
}

TEST_F(EveryWrite, NamesAFollowerThatSwappedTwoEntries) {
  Bytes held;
  const auto swap = [&held](std::uint64_t n, const Bytes& payload, wire::State& state) {
    if (n == 11) {
      held = payload;
      return;
    }
    state.append(payload);
    if (n == 12) {
      state.append(held);
    }
  };
  expect_violation(load(on_node2(swap)),
                   "node2 applied the same writes as node0, but in another order");
}

TEST_F(EveryWrite, FindsContentsThatAllReplicasGotDamaged) {
  const auto append = [](std::uint64_t n, Bytes payload, Replicas& replicas) {
    payload.back() ^= std::byte{n == 11};
    return ReplicaSet::apply_to_all(payload, replicas);
  };
  expect_violation(load({.append = append}), "applied other contents than were sent");
  EXPECT_EQ(read_record().verification.violations.at(0).kind, "corrupted");
}

TEST_F(EveryWrite, NamesAnEntryThatASnapshotForgot) {
  expect_violation(load(forgetful_snapshot()), "node2 lost 1 acknowledged write (no. 100000000010");
}

TEST_F(EveryWrite, FindsTheLossOfAnEarlierRunsWrites) {
  const auto forget = [](wire::NodeStatus& status) {
    status.operation_count += status.applied_index == 0 ? 5 : 0;
  };
  expect_violation(load({.status = forget}), "5 missing of the writes that were applied before");
}

TEST_F(EveryWrite, OfTheDefaultProfileIsCheckedAtAFaultDespiteUnknownOutcomes) {
  const auto with_fault = [this](const Words& defects) {
    const auto stub = start_stub(Words{"--hold-every", "11", "--drop-every", "37"} + defects);
    std::filesystem::remove_all(out());
    return run(run_against(to_string(stub.endpoint()),
                           {"--rate", "3000", "--warmup", "0", "--measure", "1s", "--timeout", "1s",
                            "--max-inflight", "3000", "--fault", "exec:true@100ms"}));
  };
  with_fault({});
  expect_safety(SafetyStatus::kOk, "acknowledged writes was lost");
  EXPECT_GT(read_record().verification.unknown, 10U);
  expect_violation(with_fault({"--ack-without-apply-every", "97"}),
                   "no longer had its acknowledged value");
}

TEST_F(EveryWrite, AnOlderServerHasTheCheckOfTotals) {
  load({.version = 1});
  expect_safety(SafetyStatus::kOk, "200 acknowledged, 0 unknown, 200 applied; 3/3 nodes agree");
  ReplicaSet::Hooks diverging = forgetful_snapshot();
  diverging.version = 1;
  expect_violation(load(diverging),
                   "at log index 200, node2 has applied 199 writes, and its leader 200");
}

TEST_F(EveryWrite, IsRefusedBeforeTheLoadWhereItCannotBeChecked) {
  const auto none = [](std::uint64_t, const Bytes&, Replicas&) {
    ADD_FAILURE() << "a write was sent";
    return false;
  };
  const Ended old = load({.append = none, .version = 1}, {"--check", "writes"});
  EXPECT_EQ(old.status, 3);
  EXPECT_TRUE(has(old.err, "--check writes: not every node of libraft lists its writes"))
      << old.err;
  for (const Words& unfit : {Words{"--value-size", "15"}, Words{"--verify", "off"}}) {
    const Ended ended = load({.append = none}, unfit + Words{"--check", "writes"});
    EXPECT_EQ(ended.status, 2);
    EXPECT_TRUE(has(ended.err, "--check writes: ")) << ended.err;
    EXPECT_EQ(std::ranges::count(ended.err, '\n'), 1) << ended.err;
  }
}

TEST_F(EveryWrite, AStuckReplicaIsAFailureAndLeavesTheOthersDecided) {
  ReplicaSet::Hooks hooks = on_node2([](std::uint64_t n, const Bytes& payload, wire::State& state) {
    if (n <= 10) {
      state.append(payload);
    }
  });
  hooks.status = [](wire::NodeStatus& status) { status.applied_index = status.operation_count; };
  EXPECT_EQ(load(hooks, {"--patience", "12s"}).status, 4);
  expect_safety(SafetyStatus::kOk,
                "on 2 nodes, once and in the same order, as they were sent; node2 is stuck");
  EXPECT_EQ(read_record().failures.at(0).detail,
            "node2 made no progress for 4 s without load or fault: it has applied 10 writes, and "
            "its leader 200");
}

TEST_F(EveryWrite, AnUnusableListIsNeverOk) {
  const std::map<std::string, std::function<void(Bytes&)>> defects{
      {"is invalid", [](Bytes& frame) { frame.back() = std::byte{0xff}; }},
      {"body length above the maximum", [](Bytes& frame) { frame[3] = std::byte{1}; }},
      {"no answer in time", [](Bytes& frame) { frame.clear(); }}};
  for (const auto& [words, defect] : defects) {
    EXPECT_EQ(load({.page = defect}, {"--check", "writes"}).status, 1);
    expect_safety(SafetyStatus::kUndecided, "node2 did not list its writes: ");
    expect_safety(SafetyStatus::kUndecided, words);
  }
}

}  // namespace
}  // namespace raftperf::e2e
