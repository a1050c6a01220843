// SPDX-License-Identifier: Apache-2.0
#include "kubernetes/measure/watchers.h"

#include <gtest/gtest.h>

#include <utility>

namespace raftperf::run {
namespace {

using namespace std::chrono_literals;
using load::WatchNotice;

/// One watcher of a member that sends no event.
class SilentMember : public testing::Test {
 protected:
  struct Member {
    std::mutex mutex;  // Guards the others.
    std::vector<std::uint64_t> opened_from;
    std::optional<std::uint64_t> progress;  ///< The answer to a progress request.
    int answers = 0;
    bool refuses = false;
  };

  class Feed final : public drivers::WatchFeed {
   public:
    explicit Feed(Member& member) : member_(member) {}

    Result<void> watch(const Request& request, load::TimePoint /*deadline*/) override {
      const std::scoped_lock lock(member_.mutex);
      member_.opened_from.push_back(request.from);
      return {};
    }
    Result<void> ask_for_progress(std::uint32_t /*watcher*/,
                                  load::TimePoint /*deadline*/) override {
      is_asked_ = true;
      return {};
    }
    [[nodiscard]] bool is_established() const override { return true; }
    void wait(std::chrono::milliseconds /*timeout*/) override {
      std::this_thread::sleep_for(100us);
    }
    Result<load::Duration> receive(std::vector<WatchNotice>& notices,
                                   load::TimePoint /*deadline*/) override {
      const std::scoped_lock lock(member_.mutex);
      if (member_.refuses) {
        return Error{"no leader"};
      }
      if (std::exchange(is_asked_, false) && member_.progress) {
        notices.push_back({WatchNotice::Kind::kProgress, 0, *member_.progress});
        ++member_.answers;
      }
      return load::Duration{0};
    }

   private:
    Member& member_;
    bool is_asked_ = false;
  };

  void start(WatchFrom from) {
    RunPlan plan;
    plan.timeout = 100ms;
    const auto connect = [this](std::uint32_t) -> Result<std::unique_ptr<drivers::WatchFeed>> {
      return std::unique_ptr<drivers::WatchFeed>(std::make_unique<Feed>(member_));
    };
    watchers_ = std::make_unique<Watchers>(
        plan, ObjectsPlan{.watchers = 1, .watch_from = from},
        Watchers::Cluster{.members = [] { return std::vector<std::uint32_t>{0}; },
                          .connect = connect,
                          .compacted = [] { return std::uint64_t{0}; },
                          .is_stored = [](std::uint64_t) { return true; },
                          .revision = 10});
    ASSERT_TRUE(watchers_->start().ok());
  }

  void write(std::uint64_t revision) {
    const auto hook = load::WriteLog::hook(watchers_->log(), 1, nullptr);
    load::Operation operation{.id = load::OperationId(0, 1), .kind = OperationKind::kSet};
    hook->scheduled(0, std::chrono::steady_clock::now(), 0, {});
    hook->prepare(operation);
    hook->ended({.id = operation.id, .value = revision}, {}, {});
  }

  template <typename Holds>
  void await(const Holds& holds) {
    for (const auto end = std::chrono::steady_clock::now() + 60s;;
         std::this_thread::sleep_for(1ms)) {
      const std::scoped_lock lock(member_.mutex);
      if (holds()) {
        return;
      }
      ASSERT_LT(std::chrono::steady_clock::now(), end);
    }
  }

  const load::WatchCheck::Totals& finish() {
    watchers_->finish(50ms, Signals());
    return watchers_->check().totals();
  }

  Member member_;
  std::unique_ptr<Watchers> watchers_;
};

TEST_F(SilentMember, IsNotDialledInATightLoop) {
  member_.refuses = true;
  const auto began = std::chrono::steady_clock::now();
  start(WatchFrom::kNow);
  await([this] { return member_.opened_from.size() >= 5; });
  EXPECT_GE(std::chrono::steady_clock::now() - began, 4 * 50ms);
}

TEST_F(SilentMember, IsLeftAtTheRevisionOfItsProgress) {
  member_.progress = 500;
  start(WatchFrom::kNow);
  await([this] { return member_.refuses = member_.answers > 0; });
  await([this] { return member_.opened_from.size() >= 2; });
  finish();
  EXPECT_EQ(member_.opened_from[0], 11U);
  EXPECT_EQ(member_.opened_from[1], 501U);
}

TEST_F(SilentMember, ProvesItsLossByItsProgress) {
  member_.progress = 11;
  start(WatchFrom::kNow);
  // One answer, which has no receive timestamp, must wait through several checks for the write.
  await([this] { return member_.refuses = member_.answers > 0; });
  await([this] { return member_.opened_from.size() >= 3; });
  write(11);
  EXPECT_TRUE(finish().violations.contains(load::WatchCheck::Defect::kProgressAhead));
}

TEST_F(SilentMember, OwesItsEventsToStreamsThatAreReopened) {
  start(WatchFrom::kOldest);
  write(11);
  write(12);
  await([this] { return member_.opened_from.size() >= 5; });
  EXPECT_EQ(finish().undelivered, 2U);
}

}  // namespace
}  // namespace raftperf::run
