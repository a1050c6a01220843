// SPDX-License-Identifier: Apache-2.0
//
// Whoever is killed, nothing of a cluster stays behind.
#include "host/keeper.h"

#include <gtest/gtest.h>
#include <signal.h>
#include <unistd.h>

#include <fstream>
#include <limits>

#include "cluster/local_clusters.h"
#include "host/directories.h"
#include "host/node_log.h"
#include "tests/cluster/fixture.h"

namespace raftperf::cluster {
namespace {

namespace fs = std::filesystem;
using std::chrono::milliseconds;

class KeeperTest : public ClusterTest {
 protected:
  /// The helper that stands for the tool, in a process of its own.
  Process start_tool(const std::string& lifetime, const std::string& fault) {
    ProcessOptions options;
    options.arguments = {test_programs() / "raftperf-cluster-tool",
                         directory_ / "systems/fake/system.toml", std::to_string(free_ports(3)),
                         lifetime, fault};
    options.working_directory = directory_;
    options.log = directory_ / "tool.log";
    auto tool = Process::start(options);
    EXPECT_TRUE(tool.ok()) << tool.error();
    return *std::move(tool);
  }

  void expect_up() const {
    EXPECT_TRUE(eventually([&] { return read_file(directory_ / "tool.log") == "up\n"; }))
        << read_file(directory_ / "tool.log");
  }
  bool has_servers(std::size_t count) const {
    return eventually([&] { return processes("raftperf-fake-server").size() == count; });
  }
  std::vector<fs::path> data() const {
    std::vector<fs::path> data;
    for (const auto& job : jobs().list()) {
      data.emplace_back(job.at("/spec/data"_json_pointer).get<std::string>());
    }
    return data;
  }

  void expect_nothing_left(const std::vector<fs::path>& data) const {
    EXPECT_TRUE(eventually([&] { return processes().empty(); }));
    EXPECT_TRUE(jobs().list().empty());
    for (const fs::path& each : data) {
      EXPECT_FALSE(fs::exists(each)) << each;
    }
  }

  /// A server that does nothing, and its data.
  JobSpec sleeper() const {
    JobSpec spec;
    spec.name = "sleeper";
    spec.run_token = new_run_token();
    spec.command = {"/bin/sleep", "100"};
    spec.data = directory_ / "data";
    spec.address = "127.0.0.1";
    spec.word = "word";
    return spec;
  }
};

TEST_F(KeeperTest, EndsTheNodesOfAToolThatWasKilled) {
  for (const char* fault : {"no", "ignore-term", "grandchild"}) {
    SCOPED_TRACE(fault);
    fs::remove(directory_ / "tool.log");
    Process tool = start_tool("run", fault);
    expect_up();
    const auto data = this->data();
    EXPECT_EQ(data.size(), 3U);
    ASSERT_TRUE(tool.signal(SIGKILL));
    expect_nothing_left(data);
    tool.reap();
  }
}

TEST_F(KeeperTest, EndsWhatWasBeingStartedWhoeverItWasFor) {
  for (const char* lifetime : {"run", "keep"}) {
    for (const int number : {SIGKILL, SIGINT}) {
      Process tool = start_tool(lifetime, "mute@2");
      ASSERT_TRUE(has_servers(3));
      ASSERT_EQ(::kill(tool.identity().pid, number), 0);
      ASSERT_TRUE(eventually([&] { return tool.ended(); }));
      expect_nothing_left({});
      tool.reap();
    }
  }
}

TEST_F(KeeperTest, KeepsAClusterThatStaysWithoutTheTool) {
  Process tool = start_tool("keep", "no");
  expect_up();
  ASSERT_TRUE(eventually([&] { return tool.ended(); }));
  tool.reap();
  EXPECT_TRUE(has_servers(3));
  EXPECT_EQ(find_clusters_here().size(), 1U);
  const auto data = this->data();
  auto cluster = open(Cluster::Purpose::kUse);
  ASSERT_TRUE(cluster.ok()) << cluster.error();
  cluster->stop();
  expect_nothing_left(data);
}

TEST_F(KeeperTest, IsFollowedByItsNodeAndTheNextStartRemovesTheData) {
  Process tool = start_tool("keep", "no");
  expect_up();
  const auto data = this->data();
  for (const pid_t pid : processes("host keep")) {
    ASSERT_EQ(::kill(pid, SIGKILL), 0);
  }
  EXPECT_TRUE(has_servers(0));
  EXPECT_EQ(jobs().list().front().at("state"), "gone");
  EXPECT_EQ(jobs().tidy().size(), 3U);
  expect_nothing_left(data);
  tool.reap();
}

TEST_F(KeeperTest, ServesAnyPartOfTheLogOfANodeThatHasExited) {
  JobSpec spec = sleeper();
  spec.command = {"/bin/sh", "-c", "seq 100000 139999"};
  const auto job = jobs().start(spec, nullptr);
  ASSERT_TRUE(job.ok()) << job.error();
  ASSERT_TRUE(eventually([&] { return jobs().list().front().at("state") == "ended"; }));
  Keepers keepers{{net::parse_endpoint(job->value("keeper", "")).value()}, spec.word};
  const auto read = [&](std::uint64_t offset, std::uint64_t limit) {
    const auto piece = read_node_log(keepers, 0, offset, limit);
    EXPECT_TRUE(!piece || piece->size == 280'000U);
    return piece ? piece->text : piece.error();
  };
  EXPECT_EQ(read(0, 0), "");
  EXPECT_EQ(read(7, 14), "100001\n100002\n");
  EXPECT_EQ(read(279'993, 100), "139999\n");
  EXPECT_EQ(read(300'000, 100), "");
  EXPECT_TRUE(read(0, 1'000'000) == read_file(jobs().folder(spec.name).log()));
  keepers.word = "other";
  EXPECT_NE(read(0, 7).find("invalid token"), std::string::npos);
  EXPECT_TRUE(jobs().stop(spec.name).ok());
}

TEST_F(KeeperTest, AJobRunsUntilItsEndIsWrittenDown) {
  const JobSpec spec = sleeper();
  const JobFolder folder(directory_ / "jobs" / spec.name);
  fs::create_directories(folder.path());
  const ProcessIdentity keeper{
      .pid = ::getpid(), .start_time = read_process_stat(::getpid())->start_time, .run_token = 1};
  ProcessIdentity ended = keeper;
  ended.pid = std::numeric_limits<pid_t>::max();  // Higher than any that Linux gives.
  ASSERT_TRUE(folder.write("job", to_json(spec)).ok());
  ASSERT_TRUE(folder.write("keeper", to_json(keeper)).ok());
  ASSERT_TRUE(folder.write("program", to_json(ended)).ok());
  const Jobs jobs(directory_ / "jobs", "");
  EXPECT_EQ(jobs.list().at(0).at("state"), "running") << "how it ended is not known yet";
  ASSERT_TRUE(folder.write("keeper", to_json(ended)).ok());
  EXPECT_EQ(jobs.list().at(0).at("state"), "gone");
}

class SupervisorTest : public KeeperTest {
 protected:
  void SetUp() override {
    KeeperTest::SetUp();
    JobSpec spec = sleeper();
    spec.owner = this_owner();
    spec.join_command = {"/bin/sh", "-c", "echo {member} >$0; exec sleep 100",
                         directory_ / "joined"};
    const auto started = jobs().start(spec, nullptr);
    ASSERT_TRUE(started.ok()) << started.error();
    endpoint_ = net::parse_endpoint(jobs().list().at(0).value("keeper", "")).value();
  }
  void TearDown() override {
    EXPECT_TRUE(jobs().stop("sleeper").ok());
    KeeperTest::TearDown();
  }
  std::string ask(const std::string& request) const {
    const auto response = ask_keeper(endpoint_, request, kPatience);
    return response ? *response : response.error();
  }
  FileDescriptor connect(std::string_view text) const {
    auto connection = net::connect_to(endpoint_, kPatience);
    EXPECT_EQ(write_all(connection->get(), text), 0);
    return *std::move(connection);
  }

  static constexpr milliseconds kPatience{20'000};
  net::Endpoint endpoint_;
};

TEST_F(SupervisorTest, RejectsUnknownAndTruncatedCommands) {
  for (const char* request : {"word partition", "word", "word ", "word kil", "words end"}) {
    EXPECT_EQ(ask(request), "unknown supervisor command") << request;
  }
  connect("word kill").reset();  // Closed before the end of the line.
  EXPECT_NE(ask("usage"), "not running");
  EXPECT_EQ(ask("word end"), kKeeperDone);
  EXPECT_EQ(ask("usage"), "not running");
}

TEST_F(SupervisorTest, AJoinReplacesAProgramThatAnotherFaultHasRestarted) {
  for (const char* request : {"word kill", "word start", "word join 7 list", "word start"}) {
    EXPECT_EQ(ask(request), kKeeperDone) << request;
  }
  EXPECT_TRUE(eventually([&] { return read_file(directory_ / "joined") == "7\n"; }));
}

TEST_F(SupervisorTest, ServesOthersWhileConnectionsAreSilent) {
  std::vector<FileDescriptor> silent(100);
  for (FileDescriptor& connection : silent) {
    connection = connect("");
  }
  const FileDescriptor slow = connect("word ki");
  EXPECT_NE(ask("usage"), "not running");
  ASSERT_EQ(write_all(slow.get(), "ll\n"), 0);
  EXPECT_TRUE(eventually([&] { return ask("usage") == "not running"; }));
}

TEST_F(KeeperTest, EndsItsJobAtTheLimit) {
  JobSpec spec = sleeper();
  spec.limit = std::chrono::seconds(1);
  const auto started = jobs().start(spec, nullptr);
  ASSERT_TRUE(started.ok()) << started.error();
  EXPECT_TRUE(fs::exists(spec.data));
  EXPECT_EQ(jobs().start(spec, nullptr).code(), ErrorCode::kConflict) << "it runs";
  EXPECT_TRUE(eventually([&] { return processes().empty(); }));
  EXPECT_FALSE(fs::exists(spec.data));
  EXPECT_EQ(jobs().list().front().at("cause"), "limit");
}

TEST_F(KeeperTest, LeavesAloneWhoWasGivenThePidOfItsProgram) {
  const JobSpec spec = sleeper();
  const auto started = jobs().start(spec, nullptr);
  ASSERT_TRUE(started.ok()) << started.error();
  ASSERT_EQ(::kill(processes("host keep").front(), SIGKILL), 0);
  ASSERT_TRUE(eventually([&] { return !is_alive(started->at("pid").get<pid_t>()); }));
  ProcessOptions options;
  options.arguments = {"/bin/sleep", "100"};
  options.working_directory = directory_;
  options.log = directory_ / "decoy.log";
  auto decoy = Process::start(options);
  ASSERT_TRUE(decoy.ok());
  const JobFolder folder(directory_ / "state" / "jobs" / spec.name);
  ProcessIdentity identity = *folder.process("program");
  identity.pid = decoy->identity().pid;
  ASSERT_TRUE(folder.write("program", to_json(identity)).ok());
  EXPECT_EQ(jobs().list().front().at("state"), "not ours");
  EXPECT_EQ(jobs().signal(spec.name, SIGKILL).code(), ErrorCode::kNotFound);
  const auto stopped = jobs().stop(spec.name);
  EXPECT_NE(stopped->at("outcome").get<std::string>().find("left alone"), std::string::npos);
  EXPECT_FALSE(decoy->ended());
  (void)stop_group(*decoy, milliseconds(5000));
  decoy->reap();
}

TEST_F(KeeperTest, ADamagedFolderIsNoJob) {
  const JobFolder folder(directory_ / "state" / "jobs" / "damaged");
  fs::create_directories(folder.path());
  for (const char* content : {"", "{", "[]", "{\"pid\": 1}", "{\"pid\": \"x\"}", "\xff"}) {
    for (const char* part : {"job.json", "keeper.json", "program.json", "end.json"}) {
      write_file(folder.path() / part, content);
    }
    EXPECT_FALSE(folder.spec());
    EXPECT_FALSE(folder.process("program"));
    EXPECT_EQ(jobs().list().size(), 1U) << content;
    EXPECT_TRUE(jobs().stop("damaged").ok()) << content;
  }
}

TEST_F(KeeperTest, MemoryThatAKilledProcessLeftIsRemoved) {
  const auto make = [&](const std::string& name, const std::string& owner) {
    fs::create_directories(directory_ / name);
    if (!owner.empty()) {
      write_file(directory_ / name / "owner", owner);
    }
    return directory_ / name;
  };
  const std::string own = this_owner();
  const std::string space = own.substr(0, own.find(' '));
  const fs::path abandoned =
      make("0123456789abcdef", space + " 1 1\n");  // Pid 1 started otherwise.
  const fs::path unclaimed = make("0123456789abcdee", "");
  const fs::path unrelated = make("something-else", space + " 1 1\n");
  const fs::path ours = make("0123456789abcdea", own + "\n");
  const fs::path of_a_container = make("0123456789abcdeb", "elsewhere 1 1\n");
  EXPECT_EQ(remove_abandoned(directory_), std::vector<fs::path>{abandoned});
  EXPECT_TRUE(fs::exists(unclaimed) && fs::exists(unrelated) && fs::exists(ours) &&
              fs::exists(of_a_container));
}

}  // namespace
}  // namespace raftperf::cluster
