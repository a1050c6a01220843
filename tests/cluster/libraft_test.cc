// SPDX-License-Identifier: Apache-2.0
//
// The local default for real: three libraft nodes brought up, disturbed, and stopped.
#include <gtest/gtest.h>

#include "base/reply_text.h"
#include "cluster/cluster.h"
#include "cluster/monitor.h"
#include "config/system_descriptor.h"
#include "tests/cluster/fixture.h"

namespace raftperf::cluster {
namespace {

namespace fs = std::filesystem;
using Action = NodeControl::Action;
using std::chrono::milliseconds;

constexpr milliseconds kPatience{100'000};

class LibraftTest : public ClusterTest {
 protected:
  void SetUp() override {
    auto found = find_system(fs::current_path(), "libraft");
    ASSERT_TRUE(found.ok()) << found.error();
    system_ = *std::move(found);
    const Availability availability = find_executable(system_, test_programs().parent_path());
    if (!availability.built) {
      GTEST_SKIP() << "skipped: libraft: " << availability.remedy;
    }
  }

  void bring_up(const std::string& durability) {
    ClusterPlace place = this->place();
    place.build = test_programs().parent_path();
    auto opened = Cluster::open(system_, place, Cluster::Purpose::kStart, nullptr);
    ASSERT_TRUE(opened.ok()) << opened.error();
    cluster_.emplace(*std::move(opened));
    StartOptions options = this->options();
    options.port_base = free_ports(103);  // Its two port names are 100 apart.
    options.durability = durability;
    const auto running = cluster_->start(options);
    ASSERT_TRUE(running.ok()) << running.error();
    nodes_.emplace(running->keepers, log_);
    auto monitor = Monitor::start(system_.protocol, running->clients, log_, {});
    ASSERT_TRUE(monitor.ok()) << monitor.error();
    monitor_ = *std::move(monitor);
    ASSERT_TRUE(monitor_->wait_for_leader(kPatience));
    auto probe = ClusterProbe::create(system_.protocol, running->clients);
    probe_.emplace(*std::move(probe));
  }

  /// Waits for another leader than `old`; -1 if there is none in time.
  int leader_after(int old) const {
    int leader = -1;
    const bool found = eventually([&] {
      leader = monitor_->current_leader().leader;
      return leader >= 0 && leader != old;
    });
    return found ? leader : -1;
  }

  bool replicas_agree() {
    return eventually([&] {
      const auto views = probe_->look(milliseconds(2000));
      for (const NodeView& view : views) {
        if (!view.last || view.last->checksum != views[0].last->checksum ||
            view.last->operation_count != views[0].last->operation_count) {
          return false;
        }
      }
      return true;
    });
  }

  std::optional<Cluster> cluster_;
  std::optional<NodeControl> nodes_;
  std::unique_ptr<Monitor> monitor_;
  std::optional<ClusterProbe> probe_;
};

TEST_F(LibraftTest, SurvivesTransferFreezeAndKillOfItsLeader) {
  bring_up("memory");
  if (!probe_) {
    return;
  }
  ASSERT_TRUE(probe_->write(milliseconds(5000)).ok());
  const int first = monitor_->current_leader().leader;
  const int second = (first + 1) % 3;
  auto moved = probe_->transfer_leader(second, kPatience);
  ASSERT_TRUE(moved.ok()) << moved.error();
  EXPECT_EQ(leader_after(first), second);

  const EventLog::PlannedScope planned(log_);
  ASSERT_TRUE(nodes_->act(second, Action::kStop).ok());
  const int third = leader_after(second);
  ASSERT_GE(third, 0);
  ASSERT_TRUE(nodes_->act(second, Action::kContinue).ok());

  ASSERT_TRUE(nodes_->act(third, Action::kKill).ok());
  ASSERT_GE(leader_after(third), 0);
  auto started = nodes_->act(third, Action::kStart);
  ASSERT_TRUE(started.ok()) << started.error();
  ASSERT_TRUE(eventually([&] { return probe_->write(milliseconds(2000)).ok(); }));
  EXPECT_TRUE(replicas_agree());
  EXPECT_GT(read_usage(nodes_->keepers()).get()[0]->cpu.count(), 0);
  EXPECT_GE(monitor_->leader_changes(), 3U);

  monitor_.reset();
  for (const auto& line : cluster_->stop()) {
    ASSERT_TRUE(line.ok()) << line.error();
    EXPECT_TRUE(line->ends_with("stopped")) << "SIGTERM drains";
  }
  for (const Event& event : log_.events()) {
    EXPECT_FALSE(event.code == EventCode::kNodeExited && event.origin == EventOrigin::kUnplanned)
        << event.detail;
  }
}

TEST_F(LibraftTest, RunsOnDiskToo) {
  bring_up("fsync");
  if (!probe_) {
    return;
  }
  EXPECT_TRUE(probe_->write(milliseconds(5000)).ok());
  EXPECT_TRUE(replicas_agree());
}

}  // namespace
}  // namespace raftperf::cluster
