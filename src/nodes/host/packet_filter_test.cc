// SPDX-License-Identifier: Apache-2.0
#include "host/packet_filter.h"

#include <fmt/format.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <csignal>

#include "host/namespaces.h"
#include "tests/cluster/fixture.h"

namespace raftperf::cluster {
namespace {

class PacketFilterTest : public ClusterTest {
 protected:
  /// Installs a filter in a new namespace, kills its helper and calls `check`. `edit` is a sed
  /// script for the commands that nft gets.
  void kill_helper(const std::string& edit, const std::function<void(PacketFilter&)>& check) {
    const auto nft = find_program("nft");
    const auto space = nft && ::geteuid() == 0 ? NetworkNamespace::create() : Error{};
    if (!space || !output_of({"unshare", "-n", *nft, "list tables"})) {
      GTEST_SKIP() << "needs root, network namespaces and nft";
    }
    nft_ = *nft;
    const std::filesystem::path pid = directory_ / "helper";
    const std::string script =
        fmt::format(R"([ "$1" = -i ] || exec {0} "$@"; echo $PPID >{1}; sed -u '{2}' | {0} -i)",
                    nft_, pid.string(), edit);
    const auto ran = space->run([&]() -> Result<void> {
      TRY_ASSIGN(const auto filter,
                 PacketFilter::install({"sh", "-c", script, "sh"}, {"127.0.0.9"}, 1000));
      TRY_ASSIGN(ruleset_, output_of({nft_, "list ruleset"}));
      EXPECT_NE(ruleset_.find("saddr 127.0.0.9"), std::string::npos) << ruleset_;
      EXPECT_EQ(::kill(-std::stoi(read_file(pid)), SIGKILL), 0);
      check(*filter);
      return {};
    });
    EXPECT_TRUE(ran.ok()) << ran.error();
  }

  [[nodiscard]] bool has_table() const {
    return output_of({nft_, "list tables"})->find("raftperf_") != std::string::npos;
  }

  std::string nft_;
  std::string ruleset_;
};

TEST_F(PacketFilterTest, AnOwnedTableGoesWithItsKilledHelper) {
  kill_helper("", [&](PacketFilter& filter) {
    if (!output_of({nft_, "add table inet probe { flags owner; }"})) {
      GTEST_SKIP() << "this kernel or nft has no owned tables";
    }
    EXPECT_TRUE(eventually([&] { return !has_table(); }));
    EXPECT_EQ(filter.remove().code(), ErrorCode::kIo) << "the fault ended early";
  });
}

TEST_F(PacketFilterTest, WithoutOwnedTablesTheCallerDeletesIt) {
  kill_helper("s/owner/unsupported/", [&](PacketFilter& filter) {
    EXPECT_TRUE(has_table());
    EXPECT_TRUE(filter.remove().ok());
    EXPECT_FALSE(has_table());
  });
}

}  // namespace
}  // namespace raftperf::cluster
