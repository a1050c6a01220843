// SPDX-License-Identifier: Apache-2.0
//
// A server gets a defect at a seeded moment of `ab` or `bench`. Only its first cluster has it, so a
// command that forgets a replaced cluster would end well.
#include <fmt/format.h>

#include <array>
#include <fstream>

#include "base/random.h"
#include "tests/e2e/fixture.h"

namespace raftperf::e2e {
namespace {

struct PlantedDefect {
  const char* flags;   ///< The stub's flags.
  const char* effect;  ///< The finding's effect.
  int status;
  int status_of_gate;
};

constexpr std::array kPlantedDefects{
    PlantedDefect{"--exit-after 1", "failure", 4, 4},
    PlantedDefect{"--drop-every 1", "failure", 4, 5},
    PlantedDefect{"--error-every 1", "failure", 4, 5},
    PlantedDefect{"--ack-without-apply-every 1", "violation", 1, 1}};

/// The parameter is the seed.
class KeptFailure : public ToolTest, public ::testing::WithParamInterface<std::uint64_t> {
 protected:
  /// Writes the programs `good` and `bad` and their system definitions. The defect begins after the
  /// preflight's write, and within `operations`.
  void plant(std::uint64_t operations) {
    healthy_for_ = 1 + scramble(GetParam() + 1) % operations;
    write_server("good", "");
    write_server(
        "bad",
        fmt::format("$(mkdir {0}/once && echo --counters-file {0}/counters --healthy-for {1} {2})",
                    here().string(), healthy_for_, defect_.flags));
  }

  /// A busy machine may not get that far. A stub that exits abruptly leaves its counters at 0.
  [[nodiscard]] bool was_reached() const {
    const std::uint64_t received =
        counter(nlohmann::json::parse(read_file(here() / "counters")), "received");
    return received == 0 || received > healthy_for_;
  }

  [[nodiscard]] Words place() const {
    return {"--cluster-size", "1", "--port-base", port(), "--out", out()};
  }

  const PlantedDefect defect_ = kPlantedDefects.at(GetParam() % kPlantedDefects.size());

 private:
  void write_server(const std::string& name, const std::string& flags) const {
    std::ofstream(here() / name) << fmt::format(
        "#!/bin/sh\nexec '{}-stub' \"$@\" --capacity 10000/s {}\n", RAFTPERF_PROGRAM, flags);
    std::filesystem::permissions(here() / name, std::filesystem::perms::owner_all);
    std::ofstream(here() / (name + ".toml"))
        << fmt::format("name = '{0}'\nexecutable = './{0}'\n", name) << R"(
protocol = "wire"
ports.client = 9300
start.command = ["{executable}", "--listen", "{address.client}", "--run-token", "{run_token}"]
durability.default = "memory"
durability.memory.data_dir = "tmpfs"
profiles.native.operation = "append"
profiles.uniform = { operation = "append", request_bytes = 64 }
)";
  }

  std::uint64_t healthy_for_ = 0;
};

TEST_P(KeptFailure, FailsAbAlsoWhenItIsResumed) {
  plant(20'000);
  // The runs of a script are reused only if it is the definition's own, with `files`.
  std::ofstream(here() / "either")
      << "#!/bin/bash\nexec \"$(dirname \"$0\")/${*: -1}\" \"${@:1:$#-1}\"\n";
  std::filesystem::permissions(here() / "either", std::filesystem::perms::owner_all);
  std::ofstream(here() / "either.toml") << "extends = './good.toml'\nexecutable = './either'\n"
                                           "files = ['{system}/good', '{system}/bad']\n";
  const Words command = Words{"ab",
                              "./either.toml",
                              "--between",
                              "server_flags=good",
                              "server_flags=bad",
                              "--margin",
                              "50%",
                              "--repeats",
                              "3",
                              "--warmup",
                              "200ms",
                              "--measure",
                              "600ms",
                              "--json"} +
                        place();
  for (const char* attempt : {"first", "resumed"}) {
    const Ended ended = start(command).wait(2 * kLong);
    SCOPED_TRACE(attempt + ended.err);
    if (!was_reached()) {
      GTEST_SKIP() << "the machine was too busy to reach the defect";
    }
    const auto result = nlohmann::json::parse(ended.out);
    EXPECT_EQ(ended.status, defect_.status_of_gate);
    EXPECT_EQ(result["margin"]["outcome"], "worse");
    EXPECT_EQ(result["answer"]["findings"][0]["effect"], defect_.effect);
    EXPECT_FALSE(has(ended.err, "No regression"));
  }
}

TEST_P(KeptFailure, FailsBench) {
  plant(200'000);
  const Ended ended =
      start(Words{"bench", "./bad.toml", "./good.toml", "--quick", "--within", "28s"} + place())
          .wait(3 * kLong);
  SCOPED_TRACE(ended.out + ended.err);
  if (!was_reached()) {
    GTEST_SKIP() << "the machine was too busy to reach the defect";
  }
  EXPECT_EQ(ended.status, defect_.status);
  EXPECT_TRUE(has(ended.out, defect_.status == 1 ? "SAFETY VIOLATED: bad" : ") FAILED:"));
  EXPECT_FALSE(has(ended.out, "completes the most"));
  const auto stored = nlohmann::json::parse(run({"analyze", out(), "--json"}).out);
  EXPECT_EQ(stored["answer"]["findings"][0]["effect"], defect_.effect);
}

INSTANTIATE_TEST_SUITE_P(EachDefect, KeptFailure, ::testing::Range<std::uint64_t>(0, 4));
INSTANTIATE_TEST_SUITE_P(MoreSeeds, KeptFailure, ::testing::Range<std::uint64_t>(4, 16));

}  // namespace
}  // namespace raftperf::e2e
