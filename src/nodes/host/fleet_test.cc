// SPDX-License-Identifier: Apache-2.0
#include "host/fleet.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <cstdlib>
#include <fstream>
#include <sstream>

#include "host/process.h"

namespace raftperf::cluster {
namespace {

namespace fs = std::filesystem;

/// Tests run in the source tree.
const fs::path kRoot = fs::current_path();

class InventoryTest : public ::testing::Test {
 protected:
  InventoryTest() {
    std::string name = fs::temp_directory_path() / "raftperf-inventory-XXXXXX";
    folder_ = ::mkdtemp(name.data());
  }
  ~InventoryTest() override { fs::remove_all(folder_); }

  [[nodiscard]] fs::path env() const { return folder_ / ".env"; }
  [[nodiscard]] Result<Inventory> read() const { return read_inventory(env(), kRoot); }
  [[nodiscard]] std::string error_of(const std::string& text) const {
    write(text);
    return read().error();
  }
  void write_fleet(const std::string& text) const {
    const auto written = write_fleet_part(env(), kRoot, text);
    EXPECT_TRUE(written.ok()) << written.error();
  }
  void write(const std::string& text) const { std::ofstream(env()) << text; }
  [[nodiscard]] std::string text() const {
    std::ostringstream content;
    content << std::ifstream(env()).rdbuf();
    return content.str();
  }

 private:
  fs::path folder_;
};

TEST_F(InventoryTest, WhatIsWrittenComesBack) {
  Inventory fleet;
  fleet.topology = "multi_az";
  fleet.nodes = {
      {.name = "node0",
       .address = "54.0.0.1",
       .inside = "10.0.1.5",
       .instance = "i-1",
       .zone = "a"},
      {.name = "node1", .address = "54.0.0.2", .inside = "10.0.2.5", .instance = "", .zone = ""}};
  fleet.client = {.name = "client",
                  .address = "c",
                  .inside = "c",
                  .instance = "i-9",
                  .zone = "a",
                  .type = "c6i.large"};
  fleet.ssh_user = "ubuntu";
  fleet.ssh_key = "/home/me/it's my key.pem";
  fleet.ssh_options = {"-o", "ProxyCommand='/a b/c' %h"};
  write_fleet(to_text(fleet));
  const auto read_back = read();
  ASSERT_TRUE(read_back.ok()) << read_back.error();
  EXPECT_EQ(to_text(*read_back), to_text(fleet));
  EXPECT_EQ(read_back->nodes[1].name, "node1");
  EXPECT_EQ(read_back->nodes[0].inside, "10.0.1.5");
  EXPECT_EQ(read_back->client.instance, "i-9");
  EXPECT_EQ(read_back->client.type, "c6i.large");
  EXPECT_EQ(read_back->ssh_key, fleet.ssh_key);
  EXPECT_EQ(read_back->ssh_options, fleet.ssh_options);
}

TEST_F(InventoryTest, ANodeHasAMachineOfItsOwn) {
  EXPECT_TRUE(error_of("NODE1=a\nNODE2=b\nNODE3=a\nCLIENT=a\n")
                  .ends_with("NODE1 and NODE3 are one machine, a; each node has its own"));
  write("NODE1=a\nNODE2=b\nCLIENT=a\n");
  EXPECT_TRUE(read().ok());
}

TEST_F(InventoryTest, ServersGetAPublicAddressOnlyByChoice) {
  // `addresses` are what the node's name means to it. Nothing is contacted.
  const auto refusal = [&](const std::string& node, const std::string& addresses) {
    write(node + "\nCLIENT=203.0.113.9\n");
    const Facts facts = read_facts("home_free_mib=100000\ninside=" + addresses + "\n");
    return first_error(compare(read().value(), {facts, facts})).value_or("");
  };
  EXPECT_EQ(refusal("NODE1=a.example", "203.0.113.1"),
            "node0: the servers' address is 203.0.113.1, not a private one; set NODE1_PRIVATE in "
            ".env to a private address, or to a.example if a firewall protects it");
  EXPECT_NE(refusal("NODE1=a.example", "10.0.0.1 2001:db8::1 10.0.0.1"), "");
  for (const std::string address : {"203.0.113.1", "172.32.0.1", "100.128.0.1", "2001:db8::1"}) {
    EXPECT_NE(refusal("NODE1=" + address, ""), "") << address;
    EXPECT_EQ(refusal("NODE1=a.example\nNODE1_PRIVATE=" + address, address), "") << address;
  }
  for (const std::string address :
       {"10.0.0.1", "172.31.0.1", "192.168.0.1", "100.64.0.1", "fd00::1"}) {
    EXPECT_EQ(refusal("NODE1=" + address, address), "") << address;
  }
}

TEST_F(InventoryTest, TheRestOfEnvStays) {
  write("WARMUP = 1s\n");
  write_fleet("NODE1=10.0.0.1\n");
  write_fleet("NODE1=10.0.0.2\n");
  EXPECT_NE(text().find("WARMUP = 1s"), std::string::npos);
  EXPECT_EQ(text().find("10.0.0.1"), std::string::npos);
  write_fleet("");
  EXPECT_EQ(text(), "WARMUP = 1s\n");
  // Somebody has removed the last line of the fleet's part, and written below it.
  write("# fleet: \nNODE1=10.0.0.1\nWARMUP=1s\n");
  write_fleet("NODE1=10.0.0.2\n");
  EXPECT_NE(text().find("WARMUP=1s"), std::string::npos);
}

TEST_F(InventoryTest, HalfAFleetIsAnErrorThatSaysWhatToDo) {
  EXPECT_NE(error_of("#NODE1 = 10.0.0.1\n").find("no fleet (NODE1): `make env`"),
            std::string::npos);
  EXPECT_NE(error_of("NODE1 = 10.0.0.1\n").find("no client (CLIENT)"), std::string::npos);
  EXPECT_NE(error_of("NODE1=a\nCLIENT=b\nSSH_OPTS=\"-o 'open\"\n").find("check the quotes"),
            std::string::npos);
}

std::string settings_for_make(const fs::path& file) {
  const std::string makefile = fmt::format(
      "include {}/common.mk\nall: ; @printf '%s\\n' '$(NODE1)' '$(NODE2)' '$(OUT)' '$(PLACE)'",
      kRoot.string());
  const auto output =
      output_of({"make", "-s", "-f", "-", "RAFTPERF_ENV=" + file.string()}, {.input = makefile});
  return output ? *output : output.error();
}

TEST_F(InventoryTest, EnvIsReadAsAShellReadsIt) {
  write(
      "\xEF\xBB\xBF"
      "export NODE1=10.0.0.1\r\n"
      "NODE2=\"10.0.0.2\"   # the slow one\r\n"
      "  NODE3 = 10.0.0.3 # and one more\r\n"
      "CLIENT='10.0.0.9'\r\n"
      "OUT='a $b#c'\r\n"
      "SSH_OPTS = -o ProxyJump=gate\r\n"
      "SSH_KEY=~/key");
  const auto fleet = read();
  ASSERT_TRUE(fleet.ok()) << fleet.error();
  ASSERT_EQ(fleet->nodes.size(), 3U);
  EXPECT_EQ(fleet->nodes[0].address, "10.0.0.1");
  EXPECT_EQ(fleet->nodes[1].address, "10.0.0.2");
  EXPECT_EQ(fleet->nodes[2].inside, "10.0.0.3");
  EXPECT_EQ(fleet->client.address, "10.0.0.9");
  EXPECT_EQ(fleet->ssh_options, (std::vector<std::string>{"-o", "ProxyJump=gate"}));
  EXPECT_EQ(fleet->ssh_key, std::string(std::getenv("HOME")) + "/key");
  EXPECT_EQ(settings_for_make(env()), "10.0.0.1\n10.0.0.2\na $b#c\n--on fleet\n");
}

TEST_F(InventoryTest, MakeSyntaxIsRead) {
  write(
      "NODE1 := a\nNODE1 ?= ignored\nNODE2 ?= $(NODE1)b\nCLIENT = c\nOUT = $$x\nOUT += ${CLIENT}\n"
      "SSH_KEY = $(HOME)/k.pem\nSSH_OPTS = -o \"A=b c\"\n");
  const auto fleet = read();
  ASSERT_TRUE(fleet.ok()) << fleet.error();
  EXPECT_EQ(fleet->ssh_key, std::string(std::getenv("HOME")) + "/k.pem");
  EXPECT_EQ(fleet->ssh_options, (std::vector<std::string>{"-o", "A=b c"}));
  EXPECT_EQ(settings_for_make(env()), "a\nab\n$x c\n--on fleet\n");
}

TEST_F(InventoryTest, LineEndsAndEncodingsDoNotMatter) {
  const std::string classic = "# mine\r\n\r\nNODE1=a\r\nOUT=b\r\n";
  std::string little = "\xFF\xFE";
  std::string big = "\xFE\xFF";
  for (const char c : classic) {
    little += {c, '\0'};
    big += {'\0', c};
  }
  for (const std::string& saved : {classic, little, big}) {
    write(saved);
    EXPECT_EQ(settings_for_make(env()), "a\n\nb\n--on fleet\n");
    write_fleet("NODE2=c\n");
    EXPECT_EQ(settings_for_make(env()), "a\nc\nb\n--on fleet\n");
  }
  EXPECT_NE(error_of(little.substr(2)).find("save it as UTF-8"), std::string::npos);
  EXPECT_NE(error_of(std::string(2'000'000, '#')).find("larger than 1 MiB"), std::string::npos);
}

TEST_F(InventoryTest, WhatCannotBeReadIsRefusedWithItsLine) {
  for (const char* line : {"NODE3=10.0.0.3", "NODE0=10.0.0.3", "export NODE10=10.0.0.3",
                           "NODE2 10.0.0.2", "NODE2=\"10.0.0.2", "NODE2='10.0.0.2' x",
                           "NODE2=10.0.0\\", "NODE2=$OTHER", "NODE2=\"`hostname`\"",
                           "NODE2=$(UNDEFINED_HERE)", "NODE2=$(shell hostname)", "ifdef NODE1"}) {
    const std::string expected = env().string() + ":3: ";
    EXPECT_TRUE(error_of(fmt::format("# mine\nNODE1=10.0.0.1\n{}\nCLIENT=10.0.0.9\n", line))
                    .starts_with(expected))
        << line << ": " << read().error();
    EXPECT_NE(settings_for_make(env()).find(expected), std::string::npos)
        << line << ": " << settings_for_make(env());
  }
}

}  // namespace
}  // namespace raftperf::cluster
