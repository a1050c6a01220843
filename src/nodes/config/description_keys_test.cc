// SPDX-License-Identifier: Apache-2.0
#include "config/description_keys.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "config/system_descriptor.h"
#include "tests/cluster/fixture.h"

namespace raftperf::cluster {
namespace {

class DescriptionKeys : public ClusterTest {
 protected:
  /// Whether the parser calls the key unknown, whatever else it says about its value.
  bool is_unknown(std::string_view path, std::string_view key) {
    std::string text = path == "grpc" ? "protocol = 'grpc'\n" : "protocol = 'http'\n";
    if (!path.empty()) {
      text += fmt::format("[{}]\n", path);
    }
    if (!path.empty() || key != "protocol") {
      text += fmt::format("{} = 'x'\n", key);
    }
    if (path == "durability") {
      text += "[durability.memory]\n";
    }
    write_file(directory_ / "keys.toml", text);
    const auto loaded = load_system(directory_ / "keys.toml");
    const std::string error = loaded ? "" : loaded.error();
    return error.find(fmt::format("{}: is not known", key)) != std::string::npos ||
           error.find(fmt::format("unknown key '{}'", key)) != std::string::npos;
  }
};

TEST_F(DescriptionKeys, TheReferenceIsCurrent) {
  EXPECT_EQ(read_file("docs/DESCRIPTIONS.md"), description_reference())
      << "update it with: make reference";
}

TEST_F(DescriptionKeys, TheParserKnowsEveryListedKeyAndNoOther) {
  for (const DescriptionTable& table : description_tables()) {
    for (const DescriptionKey& key : table.keys) {
      EXPECT_FALSE(is_unknown(table.path, key.name)) << table.path << ": " << key.name;
    }
    EXPECT_EQ(is_unknown(table.path, "unlisted"), table.path != "ports") << table.path;
  }
}

}  // namespace
}  // namespace raftperf::cluster
