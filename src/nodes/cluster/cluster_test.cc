// SPDX-License-Identifier: Apache-2.0
#include "cluster/cluster.h"

#include <fmt/format.h>
#include <gtest/gtest.h>
#include <signal.h>
#include <unistd.h>

#include <algorithm>
#include <deque>
#include <fstream>
#include <future>
#include <utility>

#include "cluster/local_clusters.h"
#include "cluster/monitor.h"
#include "host/directories.h"
#include "host/job.h"
#include "host/keeper_client.h"
#include "tests/cluster/fixture.h"

namespace raftperf::cluster {
namespace {

namespace fs = std::filesystem;
using Action = NodeControl::Action;
using Purpose = Cluster::Purpose;
using std::chrono::milliseconds;

class LocalClusterTest : public ClusterTest {
 protected:
  /// A cluster of `options`, or the test fails.
  Cluster& start(const StartOptions& options) {
    auto cluster = open(Purpose::kStart);
    EXPECT_TRUE(cluster.ok()) << cluster.error();
    clusters_.push_back(*std::move(cluster));
    auto running = clusters_.back().start(options);
    EXPECT_TRUE(running.ok()) << running.error();
    running_ = running ? *std::move(running) : RunningNodes{};
    return clusters_.back();
  }

  /// One that stays, and that another process looks after.
  Cluster& keep(StartOptions options) {
    options.is_for_one_run = false;
    start(options);
    auto found = open(Purpose::kUse);
    EXPECT_TRUE(found.ok()) << found.error();
    if (found) {  // An abort would skip the fixture's clean-up, and these nodes outlive us.
      clusters_.push_back(*std::move(found));
    }
    return clusters_.back();
  }

  /// Returns once every supervisor has recorded the end of its node.
  void kill_all_nodes() {
    for (const pid_t pid : processes("raftperf-fake-server")) {
      ::kill(pid, SIGKILL);
    }
    EXPECT_TRUE(eventually([&] {
      return std::ranges::all_of(jobs().list(),
                                 [](const Json& job) { return job.at("state") == "ended"; });
    }));
  }

  static bool is_reserved(int port) {
    return PortReservation::for_cluster({static_cast<std::uint16_t>(port)})->conflict().has_value();
  }

  /// The error of an attempt that must fail, and must leave nothing.
  std::string failure(StartOptions options) {
    if (options.durability.empty()) {
      options.durability = "fsync";  // Its data are where only this test looks.
    }
    const std::size_t before = processes().size();
    const std::size_t jobs_before = jobs().list().size();
    auto cluster = open(Purpose::kStart);
    const auto running = cluster->start(options);
    EXPECT_FALSE(running.ok()) << "it came up";
    EXPECT_EQ(processes().size(), before);
    EXPECT_EQ(jobs().list().size(), jobs_before);
    EXPECT_TRUE(entries_of(directory_ / "state" / "data").empty());
    return running ? "" : running.error();
  }

  void expect_in(const std::string& text, const std::string& part) const {
    EXPECT_NE(text.find(part), std::string::npos) << text;
  }

  std::deque<Cluster> clusters_;
  RunningNodes running_;
};

TEST_F(LocalClusterTest, ComesUpAndGoesDownWithoutATrace) {
  for (const char* durability : {"memory", "fsync"}) {
    StartOptions options = this->options();
    options.durability = durability;
    Cluster& cluster = start(options);
    EXPECT_EQ(running_.clients.size(), 3U);
    EXPECT_EQ(running_.started.at("durability"), durability);
    EXPECT_TRUE(running_.missing.empty());
    EXPECT_EQ(processes("raftperf-fake-server").size(), 3U);
    const auto status = cluster.status();
    for (const Json& node : status->nodes) {
      EXPECT_EQ(node.at("process"), "running");
    }
    const Json jobs = this->jobs().list();
    ASSERT_EQ(jobs.size(), 3U);
    const fs::path data = jobs[0].at("/spec/data"_json_pointer).get<std::string>();
    EXPECT_TRUE(fs::exists(data));
    for (const auto& line : cluster.stop()) {
      ASSERT_TRUE(line.ok()) << line.error();
      expect_in(*line, "stopped");
    }
    EXPECT_TRUE(processes().empty());
    EXPECT_FALSE(fs::exists(data));
    EXPECT_TRUE(this->jobs().list().empty());
    expect_in(*cluster.stop().front(), "already gone");
  }
  EXPECT_EQ(count_events(log_, EventCode::kNodeStarted), 6);
  EXPECT_EQ(count_events(log_, EventCode::kNodeExited), 0);
}

TEST_F(LocalClusterTest, NodesThatDoNotTellTheirStateAreReadyOnceTheyAcceptConnections) {
  system_.leader_find = SystemDescriptor::LeaderControl::kNone;
  Cluster& cluster = start(options());
  EXPECT_TRUE(cluster.status()->in_service);
  EXPECT_EQ(cluster.transfer_leader(1).code(), ErrorCode::kUnavailable);
  cluster.stop();
  EXPECT_FALSE(cluster.status()->in_service);
}

TEST_F(LocalClusterTest, ANodeThatFailsEndsTheWaitForTheOthersAndIsTheReason) {
  const StartOptions options = this->options("mute@0");
  const auto taken = static_cast<std::uint16_t>(*options.port_base + 1);
  const auto listener = net::listen_on("127.0.0.1", taken);
  ASSERT_TRUE(listener.ok());
  expect_in(failure(options), fmt::format("port {} is taken", taken));
}

TEST_F(LocalClusterTest, WhereNobodyChoseThePortsTakenOnesAreLeftAlone) {
  StartOptions options = this->options();
  const std::uint16_t base = *std::exchange(options.port_base, std::nullopt);
  system_.ports["client"] = base;
  const auto listener = net::listen_on("127.0.0.1", static_cast<std::uint16_t>(base + 1));
  ASSERT_TRUE(listener.ok());
  start(options);
  ASSERT_EQ(running_.clients.size(), 3U);
  EXPECT_GE(running_.clients[0].port, base + 100);
  start(options);  // Two runs have room side by side.
  ASSERT_EQ(running_.clients.size(), 3U);
  EXPECT_GE(running_.clients[0].port, base + 200);
}

TEST_F(LocalClusterTest, ATakenPortIsNamedWithItsHolder) {
  StartOptions options = this->options();
  auto listener = net::listen_on("127.0.0.1", static_cast<std::uint16_t>(*options.port_base + 1));
  ASSERT_TRUE(listener.ok());
  const std::string error = failure(options);
  expect_in(error, "port " + std::to_string(*options.port_base + 1));
  expect_in(error, "pid " + std::to_string(::getpid()));

  options = this->options();
  start(options);
  expect_in(failure(options), "reserved by another raftperf");
  options = this->options();
  keep(options);
  expect_in(failure(options), "`raftperf cluster stop fake` ends it");
  options = this->options();
  options.is_for_one_run = false;
  expect_in(failure(options), "fake is already running");
}

TEST_F(LocalClusterTest, AnEarlyExitIsAnErrorAtOnceWithTheLog) {
  const auto begin = std::chrono::steady_clock::now();
  const std::string error = failure(options("exit@1"));
  expect_in(error, "exited with status 3 at its start: cannot open the log: no such luck");
  expect_in(failure(options("crash@2")), "was killed by signal 9");
  expect_in(failure(options("exit-late@1")), "exited with status 4 while the cluster was starting");
  EXPECT_LT(std::chrono::steady_clock::now() - begin, options().ready_timeout);
}

TEST_F(LocalClusterTest, AProgramThatCannotRunIsToldOnce) {
  const std::filesystem::path program =
      std::filesystem::temp_directory_path() / fmt::format("raftperf-no-program-{}", ::getpid());
  std::ofstream(program) << "#!/no/such/shell\n";
  std::filesystem::permissions(program, std::filesystem::perms::owner_all);
  system_.executable = program;
  expect_in(failure(options()), "could not be started: ");
  std::filesystem::remove(program);
}

TEST_F(LocalClusterTest, ANodeThatIsNeverReadyEndsAtTheDeadline) {
  StartOptions options = this->options("mute@2");
  options.ready_timeout = milliseconds(1500);
  expect_in(failure(options), "printed no ready line in time");
  options = this->options("busy");
  options.ready_timeout = milliseconds(1500);
  expect_in(failure(options), "append returned busy");
}

TEST_F(LocalClusterTest, AnotherRunsServersAreNotMistakenForOurs) {
  expect_in(failure(options("wrong-token@1")), "printed a ready line without our run token");
  expect_in(failure(options("wrong-hello@1")), "another server is listening on the port of node1");
}

TEST_F(LocalClusterTest, MistakesInTheOptionsStopItBeforeAnythingStarts) {
  StartOptions options = this->options();
  options.nodes = 0;
  expect_in(failure(options), "1 to 99");
  options = this->options();
  options.durability = "fsinc";
  expect_in(failure(options), "did you mean 'fsync'?");
  options = this->options();
  options.knobs["bat"] = "x";
  expect_in(failure(options), "did you mean 'bad'?");
  options = this->options();
  options.port_base = 65534;
  expect_in(failure(options), "out of range");
  system_.executable = "{build}/none";
  expect_in(failure(this->options()), "build it with: make test");
  EXPECT_EQ(count_events(log_, EventCode::kNodeStarted), 0);
}

TEST_F(LocalClusterTest, AnInterruptionDuringStartUpLeavesNothing) {
  interrupted_ = [this] { return processes("raftperf-fake-server").size() == 3; };
  expect_in(failure(options("mute@0")), "interrupted");
}

TEST_F(LocalClusterTest, ServersThatIgnoreSigtermAreKilledWithTheirChildren) {
  for (const char* fault : {"ignore-term@1", "grandchild@1"}) {
    StartOptions options = this->options(fault);
    options.stop_grace = milliseconds(300);
    const auto lines = start(options).stop();
    expect_in(*lines[0], "stopped");
    expect_in(*lines[1], "killed");
    EXPECT_TRUE(processes().empty()) << fault;
  }
}

TEST_F(LocalClusterTest, AFaultIsPlannedAndAnyOtherExitIsNotAndBothAreEventsAtOnce) {
  start(options());
  NodeControl nodes(running_.keepers, log_);
  const auto exits = [&](int count) {
    return eventually([&] { return count_events(log_, EventCode::kNodeExited) == count; });
  };
  const auto pid_of = [&](int node) {
    return clusters_.back().status()->nodes.at(static_cast<std::size_t>(node)).at("pid");
  };
  ASSERT_TRUE(nodes.act(0, Action::kKill).ok());
  ASSERT_TRUE(exits(1));
  EXPECT_EQ(log_.events().back().node, 0);
  EXPECT_EQ(log_.events().back().origin, EventOrigin::kPlanned);

  ASSERT_EQ(::kill(pid_of(1), SIGABRT), 0);
  ASSERT_TRUE(exits(2));
  EXPECT_EQ(log_.events().back().node, 1);
  EXPECT_EQ(log_.events().back().origin, EventOrigin::kUnplanned);
  expect_in(log_.events().back().detail, "signal 6");
  EXPECT_EQ(nodes.act(1, Action::kStop).code(), ErrorCode::kUnavailable) << "not running";
  const pid_t running = pid_of(2);
  EXPECT_TRUE(nodes.act(2, Action::kStart).ok()) << "as when another fault has started it";
  EXPECT_EQ(pid_of(2), running);

  const pid_t before = pid_of(1);
  ASSERT_TRUE(nodes.act(1, Action::kStart).ok());
  EXPECT_NE(pid_of(1), before);
  const auto usage = read_usage(running_.keepers).get();
  ASSERT_EQ(usage.size(), 3U);
  EXPECT_GT(usage[1]->cpu.count(), 0);
  ASSERT_TRUE(nodes.act(2, Action::kKill).ok());
  EXPECT_FALSE(read_usage(running_.keepers).get()[2]);

  Keepers stranger = running_.keepers;
  stranger.word = "guess";
  expect_in(NodeControl(stranger, log_).act(0, Action::kKill).error(), "invalid token");
}

TEST_F(LocalClusterTest, OneThatStaysIsFoundStoppedAndForgotten) {
  EXPECT_EQ(open(Purpose::kUse).code(), ErrorCode::kNotFound);
  const StartOptions options = this->options();
  Cluster& cluster = keep(options);
  const auto running = cluster.running();
  ASSERT_TRUE(running.ok()) << running.error();
  EXPECT_EQ(running->clients[0].port, *options.port_base);
  EXPECT_EQ(find_cluster_here(running->clients).keepers, running->keepers);
  EXPECT_FALSE(find_cluster_here({{.host = "127.0.0.1", .port = 1}}).keepers.any());
  ASSERT_EQ(find_clusters_here().size(), 1U);

  expect_in(*cluster.stop_node(1), "stopped");
  EXPECT_EQ(cluster.status()->nodes[1].at("process"), "ended");
  EXPECT_EQ(cluster.running()->missing.size(), 1U);
  const auto started = cluster.start_node(1);
  ASSERT_TRUE(started.ok()) << started.error();
  expect_in(cluster.start_node(1).error(), "is already running; stop it first");
  expect_in(*cluster.logs(5)[2], "=== node2\n");
  cluster.stop();
  EXPECT_TRUE(processes().empty());
  expect_in(open(Purpose::kUse).error(), "no cluster of fake is up");
}

TEST_F(LocalClusterTest, OneWhoseNodesHaveAllEndedMakesRoom) {
  keep(options());
  kill_all_nodes();
  StartOptions options = this->options();
  options.nodes = 1;
  keep(options);
  EXPECT_EQ(jobs().list().size(), 1U);
  EXPECT_EQ(count_events(log_, EventCode::kNote), 3);
}

TEST_F(LocalClusterTest, ItsPortsAndThoseOfItsSparesAreItsOwnWhileAllNodesAreDown) {
  StartOptions first = options();
  first.port_base = free_ports(4);
  first.spares = 1;
  Cluster& cluster = start(first);
  for (int node = 0; node < 3; ++node) {
    ASSERT_TRUE(cluster.stop_node(node).ok());
  }
  StartOptions second = options();
  second.nodes = 1;
  for (const int port : {*first.port_base + 0, *first.port_base + 3}) {
    second.port_base = port;
    expect_in(failure(second), fmt::format("port {} is reserved by another raftperf", port));
  }
  cluster.stop();
  start(second);
}

TEST_F(LocalClusterTest, ARunLeavesOneThatStaysAloneHoweverManyOfItsNodesAreDown) {
  const StartOptions same = options();
  Cluster& cluster = keep(same);
  ASSERT_TRUE(cluster.stop_node(0).ok());
  expect_in(failure(options()), "fake is already running");
  kill_all_nodes();
  expect_in(failure(same), "is reserved for the cluster of fake");
  StartOptions movable = same;
  movable.may_move_ports = true;
  start(movable);
  EXPECT_GE(running_.clients.at(0).port, *same.port_base + 100);
  EXPECT_TRUE(cluster.start_node(0).ok());
}

TEST_F(LocalClusterTest, OneThatStaysHoldsItsPortsUntilItsLastSupervisorIsKilled) {
  const StartOptions options = this->options();
  keep(options);
  const auto kill_supervisor = [&](const std::string& name) {
    const pid_t pid = jobs().folder(name).process("keeper").value().pid;
    EXPECT_EQ(::kill(pid, SIGKILL), 0);
    EXPECT_TRUE(eventually([&] { return !is_alive(pid); }));
  };
  kill_supervisor("fake-node0");
  kill_supervisor("fake-node1");
  EXPECT_EQ(jobs().tidy().size(), 2U);
  EXPECT_TRUE(is_reserved(*options.port_base));
  EXPECT_TRUE(open(Purpose::kUse).ok()) << "it can still be stopped";
  kill_supervisor("fake-node2");
  EXPECT_FALSE(is_reserved(*options.port_base));
}

TEST_F(LocalClusterTest, OneThatHasAClientIsNeitherReplacedNorFollowedOnItsPorts) {
  StartOptions options = this->options();
  options.is_for_one_run = false;
  Cluster& cluster = keep(options);
  const auto client = PortReservation::for_client(running_.clients);
  kill_all_nodes();
  expect_in(failure(options), "fake is already running");
  cluster.stop();
  expect_in(failure(options), "reserved by another raftperf");
}

TEST_F(LocalClusterTest, ARefusedStartLeavesTheOneThatIsUnderWayAlone) {
  StartOptions first = options();
  StartOptions second = options();
  first.is_for_one_run = second.is_for_one_run = false;
  std::string refusal;
  first.step = [&](const std::string& /*text*/) { refusal = failure(second); };
  start(first);
  expect_in(refusal, "fake is already running");
  EXPECT_EQ(processes("raftperf-fake-server").size(), 3U);
}

TEST_F(LocalClusterTest, OfStartsThatBeginTogetherExactlyOneSucceeds) {
  std::vector<std::future<bool>> starts;
  for (int i = 0; i < 4; ++i) {
    StartOptions options = this->options();
    options.is_for_one_run = false;
    starts.push_back(std::async(std::launch::async, [this, options] {
      return open(Purpose::kStart)->start(options).ok();
    }));
  }
  int started = 0;
  for (std::future<bool>& each : starts) {
    started += each.get() ? 1 : 0;
  }
  EXPECT_EQ(started, 1);
  EXPECT_EQ(processes("raftperf-fake-server").size(), 3U);
  EXPECT_EQ(jobs().list().size(), 3U);
}

TEST(StateDirectory, TakesItsPlaceFromTheEnvironment) {
  const std::string home = std::getenv("HOME");
  std::string machine;
  std::ifstream("/proc/sys/kernel/hostname") >> machine;
  ::setenv("RAFTPERF_STATE_DIR", "/a/b", 1);
  ::setenv("XDG_STATE_HOME", "/x", 1);
  EXPECT_EQ(*state_directory(), "/a/b");
  ::unsetenv("RAFTPERF_STATE_DIR");
  EXPECT_EQ(*state_directory(), "/x/raftperf/" + machine);
  ::setenv("XDG_STATE_HOME", "relative", 1);
  ::setenv("HOME", "/home/u", 1);
  EXPECT_EQ(*state_directory(), "/home/u/.local/state/raftperf/" + machine);
  ::unsetenv("XDG_STATE_HOME");
  ::unsetenv("HOME");
  EXPECT_EQ(state_directory().code(), ErrorCode::kIo);
  ::setenv("RAFTPERF_STATE_DIR", "relative", 1);
  EXPECT_EQ(state_directory().code(), ErrorCode::kIo);
  ::unsetenv("RAFTPERF_STATE_DIR");
  ::setenv("HOME", home.c_str(), 1);  // for the tests that follow in this process
}

TEST_F(ClusterTest, ANodeIsStartedAgainBeforeItsSupervisorHasSeenItExit) {
  const auto running = open(Cluster::Purpose::kStart)->start(options());
  ASSERT_TRUE(running.ok()) << running.error();
  const net::Endpoint keeper = *running->keepers.nodes.at(1);
  const std::string& token = running->keepers.word;
  const auto node = find_program_here(keeper, token);
  ASSERT_TRUE(node);
  const auto state_and_parent = [](pid_t pid) {
    std::ifstream stat(fmt::format("/proc/{}/stat", pid));
    std::pair<char, pid_t> found{};
    stat.ignore(64, ')') >> found.first >> found.second;
    return found;
  };
  const pid_t supervisor = state_and_parent(node->identity().pid).second;
  ASSERT_GT(supervisor, 1);

  ASSERT_EQ(::kill(supervisor, SIGSTOP), 0);
  EXPECT_TRUE(eventually([&] { return state_and_parent(supervisor).first == 'T'; }));
  EXPECT_TRUE(node->signal(SIGKILL) && eventually([&] { return node->ended(); }));
  const auto connection = net::connect_to(keeper, std::chrono::seconds{20});
  EXPECT_TRUE(connection && !ask_keeper(keeper, *connection, token + " start", milliseconds{1}));
  ASSERT_EQ(::kill(supervisor, SIGCONT), 0);
  EXPECT_TRUE(eventually([&] {
    const auto next = find_program_here(keeper, token);
    return next && next->identity().pid != node->identity().pid;
  }));
}

TEST_F(ClusterTest, ANodeThatIsStillExitingIsRestartedWhenItsFaultIsReleased) {
  const auto running = open(Cluster::Purpose::kStart)->start(options());
  ASSERT_TRUE(running.ok()) << running.error();
  const net::Endpoint keeper = *running->keepers.nodes.at(1);
  const std::string& token = running->keepers.word;
  for (int round = 0; round < 20; ++round) {
    auto connection = net::connect_to(keeper, std::chrono::seconds{20});
    ASSERT_TRUE(connection.ok()) << connection.error();
    ASSERT_TRUE(ask_keeper(keeper, *connection, "fault " + token + " restart-later",
                           std::chrono::seconds{20})
                    .ok());
    const auto killed = find_program_here(keeper, token);
    ASSERT_TRUE(killed && killed->signal(SIGKILL));
    connection->reset();
    ASSERT_TRUE(eventually([&] {
      const auto next = find_program_here(keeper, token);
      return next && next->identity().pid != killed->identity().pid;
    })) << "round "
        << round;
  }
}

}  // namespace
}  // namespace raftperf::cluster
