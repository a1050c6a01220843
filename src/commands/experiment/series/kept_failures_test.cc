// SPDX-License-Identifier: Apache-2.0
//
// Plants each failure once, in each phase of each command. A new strategy needs one row of
// `commands`. tests/e2e checks that sessions find such failures in real servers.
#include <fstream>
#include <numeric>

#include "base/random.h"
#include "experiment/ab/strategy.h"
#include "experiment/ab/two_builds.h"
#include "experiment/bench/bench.h"
#include "experiment/chaos/chaos.h"
#include "experiment/explain/explain.h"
#include "experiment/random/random_report.h"
#include "experiment/search/strategy.h"
#include "experiment/simulation_for_test.h"
#include "experiment/sweep/plan_sweep.h"
#include "experiment/verify/verify.h"
#include "measure/failed_start.h"
#include "record/histogram_log.h"

namespace raftperf::experiment {
namespace {

enum class Planted : std::uint8_t { kCrash, kPanic, kHang, kRefusal, kLostWrite };
enum class Moment : std::uint8_t { kStart, kWarmUp, kLoad, kRest, kStop };

class EveryCommand : public ExperimentTest, public ::testing::WithParamInterface<std::string> {
 public:
  using Command = ExitStatus (*)(EveryCommand& test, const std::filesystem::path& out);

  /// Each returns the status from its own statements alone, without those of its stored rows.
  static std::map<std::string, Command> commands() {
    return {
        {"sweep",
         [](EveryCommand& test, const std::filesystem::path& out) {
           return test.sweep(
               {.runs = plan_sweep(
                            test.write("plan.toml", "systems = ['libraft']\nrate = [100, 200]\n"),
                            {}, test.options_, test.place_)
                            .value()},
               out);
         }},
        {"chaos",
         [](EveryCommand& test, const std::filesystem::path& out) {
           return test.sweep(
               plan_chaos({"libraft"}, test.with("fault", "kill-leader@1s"), test.place_).value(),
               out);
         }},
        {"ab",
         [](EveryCommand& test, const std::filesystem::path& out) {
           return test.sweep(plan_two_builds(test.builds_, test.options_, test.place_).value(),
                             out);
         }},
        {"ab_by_latency",
         [](EveryCommand& test, const std::filesystem::path& out) {
           return test.sweep(
               plan_two_builds(test.builds_, test.with("rate", "1000"), test.place_).value(), out);
         }},
        {"explain",
         [](EveryCommand& test, const std::filesystem::path& out) {
           return conclusion_of(run_explain({{"libraft"}, test.with("rate", "1000"), "no network"},
                                            out, test.context_, cluster::kNobody)
                                    .statements)
               .status;
         }},
        {"search",
         [](EveryCommand& test, const std::filesystem::path& out) { return test.search(out); }},
        {"bench",
         [](EveryCommand& test, const std::filesystem::path& out) { return test.bench(out); }},
        {"random",
         [](EveryCommand& test, const std::filesystem::path& out) {
           return random_document(test.random_, run_random_chaos(test.random_, 40s, out,
                                                                 test.context_, cluster::kNobody))
               .status;
         }},
        {"verify",
         [](EveryCommand& test, const std::filesystem::path& out) {
           return run_verify({"libraft", test.options_, {"snapshot-interval", "overload"}, out},
                             test.context_)
               .status;
         }},
    };
  }

  static std::vector<std::string> names() {
    std::vector<std::string> all;
    for (const auto& [name, command] : commands()) {
      all.push_back(name);
    }
    return all;
  }

 protected:
  /// Runs the command on servers that `defect` changes.
  ExitStatus status_with(const std::function<void(const run::Plan&, run::SessionResult&)>& defect) {
    measurer_.plans.clear();
    measurer_.change = [&](const run::Plan& plan, run::SessionResult& result) {
      make_complete(result);
      defect(plan, result);
    };
    const ExitStatus status =
        commands().at(GetParam())(*this, folder() / std::to_string(++folders_));
    EXPECT_FALSE(measurer_.is_running());
    return status;
  }

  /// What the real measurer returns.
  void plant(Planted planted, Moment moment, const run::Plan& plan, run::SessionResult& result) {
    const char* code = planted == Planted::kHang      ? "stopped_serving"
                       : planted == Planted::kRefusal ? "refused_requests"
                                                      : "node_exited";
    if (planted == Planted::kLostWrite) {  // Only the check at the end of a run can see it.
      result.record.safety.status = SafetyStatus::kViolated;
    } else if (moment == Moment::kStart) {
      fail_start(planted, plan, result);
    } else if (moment >= Moment::kRest && plan.reuses_nodes) {
      measurer_.fail_afterwards(code);
    } else {
      SimulatedMeasurer::fail(result.record, code);
      result.record.rig.status = RigStatus::kInvalid;
      result.record.cluster.leader_changes = 1;
      result.record.books.scheduled *= moment == Moment::kWarmUp ? 0 : 1;
    }
  }

  static void fail_start(Planted planted, const run::Plan& plan, run::SessionResult& result) {
    std::filesystem::remove_all(result.folder);
    cluster::FailedStart start{.logs = {"why\n"}};
    if (planted != Planted::kHang) {
      start.exits.push_back({.exit = planted == Planted::kCrash ? cluster::NodeExit{.signal = 11}
                                                                : cluster::NodeExit{.status = 2}});
    }
    const run::SessionError error{run::SessionFailure::kRefused, "planted"};
    result = planted == Planted::kRefusal ? run::SessionResult{.error = error}
                                          : after_failed_start(plan, error, start);
  }

 private:
  /// Adds all that any command needs to pass.
  static void make_complete(run::SessionResult& result) {
    std::filesystem::create_directories(result.folder / "logs");
    std::ofstream(result.folder / "timeline.csv") << "second,phase\n";
    std::ofstream(result.folder / "logs/node1.log") << R"({"event":"snapshot"})" << '\n';
    EXPECT_TRUE(record::HistogramLog::create(result.folder / "run.hlog", {}));
    result.record.faults.emplace_back().confirmed = true;
    result.record.cluster.nodes.resize(2);
    result.record.books.ok = GetParam() == "verify" ? 100'000 : result.record.books.ok;
  }

  Options with(const char* name, const std::string& value) {
    Options options = options_;
    EXPECT_TRUE(options.give(name, value));
    return options;
  }

  std::string program(const std::string& name) {
    std::string path = write(name, name);
    std::filesystem::permissions(path, std::filesystem::perms::owner_all);
    return path;
  }

  ExitStatus sweep(const SweepSchedule& schedule, const std::filesystem::path& out) {
    auto table = sweep::SweepFolder::open(out).value();
    std::vector<std::size_t> all(schedule.runs.size());
    std::iota(all.begin(), all.end(), 0);
    return conclusion_of(
               (schedule.pairs ? run_ab : run_sweep)(schedule, all, context_, table).statements)
        .status;
  }

  ExitStatus search(const std::filesystem::path& out) {
    auto table = sweep::SweepFolder::open(out).value();
    const SearchPlan plan = plan_search("libraft", with("warmup", "0"), goal_, place_).value();
    return conclusion_of(run_search(plan, context_, table).statements).status;
  }

  ExitStatus bench(const std::filesystem::path& out) {
    auto table = sweep::SweepFolder::open(out).value();
    const auto plans =
        plan_bench({"libraft", describe("mine")}, with("warmup", "0"), goal_, place_).value();
    Problems problems;
    return conclusion_of(run_bench(plans, context_, table, problems)).status;
  }

  const SearchGoal goal_{.target = analysis::kDefaultTarget, .within = 30s, .finds_limit = false};
  const TwoBuilds builds_{
      .system = "libraft", .baseline = program("old"), .candidate = program("new"), .repeats = 3};
  const RandomPlan random_{
      .system = "libraft",
      .flags = options_,
      .name = "libraft",
      .config = {
          .faults = {{3, {"kill-leader"}}}, .checks = {"writes"}, .election_timeout = 100ms}};
  int folders_ = 0;
};

TEST_P(EveryCommand, KeepsAFailureOfAnyKindInAnyPhase) {
  std::vector<std::size_t> starts;
  const auto note_start = [&](auto&, auto&) {
    if (measurer_.starts()) {
      starts.push_back(measurer_.plans.size());
    }
  };
  ASSERT_EQ(status_with(note_start), kDone) << notices_;
  const std::size_t runs = measurer_.plans.size();
  std::uint64_t seed = GetParam().size() * 100;
  for (const Planted planted :
       {Planted::kCrash, Planted::kPanic, Planted::kHang, Planted::kRefusal, Planted::kLostWrite}) {
    for (const Moment moment :
         {Moment::kStart, Moment::kWarmUp, Moment::kLoad, Moment::kRest, Moment::kStop}) {
      const std::size_t number = moment <= Moment::kWarmUp
                                     ? starts[scramble(++seed) % starts.size()]
                                 : moment == Moment::kStop ? runs
                                                           : 1 + scramble(++seed) % runs;
      const ExitStatus status = status_with([&](const run::Plan& plan, run::SessionResult& result) {
        if (measurer_.plans.size() == number) {
          plant(planted, moment, plan, result);
        }
      });
      const bool is_refused = planted == Planted::kRefusal && moment == Moment::kStart;
      const ExitStatus expected = planted == Planted::kLostWrite ? kInvalid
                                  : is_refused                   ? kNoCluster
                                                                 : kOverloaded;
      // `verify` has status 1 for the checks that a missing cluster leaves undecided.
      EXPECT_TRUE(status == expected || (is_refused && status == kInvalid))
          << "status " << status << " for failure " << static_cast<int>(planted) << " in phase "
          << static_cast<int>(moment) << " of run " << number;
    }
  }
}

TEST_P(EveryCommand, KeepsTwoFailedStartsInARowOfAnyCluster) {
  for (const int spared : {0, 1}) {
    int starts = 0;
    const ExitStatus status = status_with([&](auto& plan, auto& result) {
      if (measurer_.starts() && ++starts > spared && starts <= spared + 2) {
        fail_start(Planted::kPanic, plan, result);
      }
    });
    EXPECT_TRUE(status != kDone || starts <= spared) << spared << notices_;
  }
}

TEST_P(EveryCommand, KeepsACrashAtTheStopOfAClusterThatItReused) {
  bool was_planted = false;
  const ExitStatus status = status_with([&](const run::Plan& plan, auto& /*result*/) {
    if (plan.reuses_nodes && !std::exchange(was_planted, true)) {
      measurer_.next_stop = {.exits = {{1, "exited with status 2", {.status = 2}}},
                             .logs = {{1, "panic\n"}}};
    }
  });
  EXPECT_EQ(status, was_planted ? kOverloaded : kDone) << notices_;
}

TEST_P(EveryCommand, TellsOfAViolationThatItCannotStore) {
  const ExitStatus status = status_with([](auto& /*plan*/, run::SessionResult& result) {
    result.record.safety = {SafetyStatus::kViolated, "a write is missing"};
    result.trouble = "No space left on device";
  });
  EXPECT_EQ(status, kInvalid);
  EXPECT_NE(notices_.find("SAFETY VIOLATED"), std::string::npos) << notices_;
}

TEST_P(EveryCommand, TakesAServerThatNeverStartsForAMistakeInTheSetUp) {
  EXPECT_EQ(
      status_with([](auto& plan, auto& result) { fail_start(Planted::kPanic, plan, result); }),
      kNoCluster)
      << notices_;
}

INSTANTIATE_TEST_SUITE_P(Simulated, EveryCommand, ::testing::ValuesIn(EveryCommand::names()),
                         [](const auto& each) { return each.param; });

}  // namespace
}  // namespace raftperf::experiment
