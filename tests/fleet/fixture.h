// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>

#include "host/host.h"
#include "tests/e2e/fixture.h"

namespace raftperf::e2e {

/// Drives `raftperf` against a fleet of its own on this machine, which ends with the
/// test, and after five minutes in any case. Skipped where namespaces cannot be made.
class FleetTest : public ToolTest {
 protected:
  void SetUp() override;
  void TearDown() override;

  /// The tool with this fleet in .env.
  Process start_tool(const Words& arguments);
  /// `fleet ARGUMENTS`, or `cluster ARGUMENTS --on fleet` where the word is one of `cluster`; the
  /// test goes on whatever its exit status.
  Ended fleet(const Words& arguments);
  /// The same, and the test fails here if the exit status is another.
  Ended expect(int status, const Words& arguments);
  Process start_fleet(const Words& arguments);
  /// Another program than the tool, in `here()`.
  Process start_program(const Words& command);
  /// `make ARGUMENTS` in systems/libraft, with this fleet in .env.
  Ended make(const Words& arguments);
  /// tools/node-rtt, as `make node-rtt` calls it.
  Process start_node_rtt(const std::string& count);

  /// Makes the fleet; with `push` and `start` of libraft.
  void up(const Words& more = {});
  void up_with_libraft();

  [[nodiscard]] std::filesystem::path env() const { return here() / ".env"; }
  /// Where the process of a machine, or of the network, is written down.
  [[nodiscard]] std::filesystem::path file_of_machine(const std::string& name) const {
    return here() / ".fleet" / "machines" / name / "program.json";
  }
  [[nodiscard]] pid_t pid_of_machine(const std::string& name) const {
    return nlohmann::json::parse(read_file(file_of_machine(name))).at("pid");
  }
  /// A command on one of its machines, by the machine's shell; what it printed.
  std::string on(const std::string& machine, const std::string& line);
  /// The states of all jobs on a machine, by name.
  std::map<std::string, std::string> jobs_on(const std::string& machine);

 private:
  cluster::Hosts hosts_;
};

/// Whether a message is one line for a person: no more, no less.
bool is_one_line(const std::string& text);

}  // namespace raftperf::e2e
