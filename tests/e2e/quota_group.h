// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <unistd.h>

#include <chrono>
#include <filesystem>
#include <fstream>
#include <string>

#include "tests/e2e/fixture.h"

namespace raftperf::e2e {

/// A control group of the test's own, with a CPU quota.
class QuotaGroup {
 public:
  static constexpr const char* kNeeds = "needs root and a control group with a CPU quota";

  QuotaGroup() {
    std::error_code refused;
    is_created_ = std::filesystem::create_directory(folder_, refused);
  }
  ~QuotaGroup() {
    std::error_code busy;
    EXPECT_TRUE(!is_created_ || eventually([&] { return std::filesystem::remove(folder_, busy); },
                                           std::chrono::seconds{60}));
  }
  QuotaGroup(const QuotaGroup&) = delete;
  QuotaGroup& operator=(const QuotaGroup&) = delete;

  [[nodiscard]] bool exists() const { return is_created_ && std::filesystem::exists(limit_); }
  /// The command that enters the group, for `Extras::shell`.
  [[nodiscard]] std::string enter() const { return "echo $$ >" + folder_ + "/cgroup.procs"; }
  /// Sets the CPU time that the group may use in every 100 ms.
  void limit_to(std::chrono::microseconds quota) const { std::ofstream(limit_) << quota.count(); }

 private:
  const bool is_version_1_ = std::filesystem::exists("/sys/fs/cgroup/cpu/cpu.cfs_quota_us");
  const std::string folder_ = std::string("/sys/fs/cgroup/") + (is_version_1_ ? "cpu/" : "") +
                              "raftperf-test-" + std::to_string(::getpid());
  const std::string limit_ = folder_ + (is_version_1_ ? "/cpu.cfs_quota_us" : "/cpu.max");
  bool is_created_ = false;
};

}  // namespace raftperf::e2e
