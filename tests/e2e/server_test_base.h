// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <fmt/format.h>

#include <csignal>
#include <cstdlib>

#include "tests/e2e/fixture.h"

namespace raftperf::e2e {

/// Measures third-party servers that the test starts on loopback, as their operator would.
class ServerTest : public ToolTest {
 protected:
  void TearDown() override {
    for (const Process& server : started_servers) {
      if (server.running()) {
        server.send_signal(SIGKILL);  // A leader would wait for a successor.
      }
    }
  }

  /// Puts $RAFTPERF_TEST_SERVERS/bin first in the scripts' PATH; false if it lacks `program`.
  bool use_test_servers(const std::string& program) {
    const char* root = std::getenv("RAFTPERF_TEST_SERVERS");
    if (root == nullptr || !std::filesystem::exists(fmt::format("{}/bin/{}", root, program))) {
      return false;
    }
    path_setup = fmt::format("PATH='{}/bin':$PATH", root);
    return true;
  }

  /// Runs in `here()`.
  Process spawn(const std::string& script) {
    std::filesystem::create_directories(here());
    const std::string log = fmt::format("script{}", ++scripts_);
    return Process({.command = {"/bin/sh", "-ec", path_setup + '\n' + script},
                    .name = "sh",
                    .directory = here(),
                    .out = here() / (log + ".out"),
                    .err = here() / (log + ".err")});
  }
  bool succeeds(const std::string& script) { return spawn(script).wait(kLong).status == 0; }
  /// The output of a script that must succeed.
  std::string shell(const std::string& script) {
    const Ended ended = spawn(script).wait(kLong);
    EXPECT_EQ(ended.status, 0) << script << '\n' << ended.err;
    return ended.out;
  }

  [[nodiscard]] std::string address(int offset) const {
    return fmt::format("127.0.0.1:{}", ports().base() + offset);
  }

  /// `run` with a short closed loop.
  Ended measure(const Words& arguments) {
    std::filesystem::remove_all(out());
    return run(Words{"run"} + arguments +
                   Words{"--threads", "2", "--warmup", "0", "--measure", "300ms", "--timeout",
                         "30s", "--out", out()},
               {.shell = path_setup});
  }

  record::RunRecord expect_measured(const Words& arguments) {
    const Ended ended = measure(arguments);
    SCOPED_TRACE(ended.out + ended.err);
    record::RunRecord record = read_record();
    EXPECT_GT(record.books.ok, 0U);
    EXPECT_EQ(record.books.ok, record.books.sent);
    return record;
  }

  /// Exit 3 with an error that starts with `reply`, names `fix` and gives no false advice.
  void expect_refused(const Words& arguments, const std::string& reply, const std::string& fix) {
    const Ended ended = measure(arguments);
    SCOPED_TRACE(ended.out + ended.err);
    EXPECT_EQ(ended.status, 3);
    EXPECT_TRUE(has(ended.err, "raftperf: " + reply));
    EXPECT_TRUE(has(ended.err, fix));
    for (const char* wrong : {"OVERLOADED", "no leader", "could not be deleted"}) {
      EXPECT_FALSE(has(ended.out + ended.err, wrong)) << wrong;
    }
    EXPECT_TRUE(!has(ended.err, "TLS") || has(fix, "cert"));
  }

  /// The contents of the first code block in `page` that starts with `start`.
  static std::string documented(const std::string& page, const std::string& start) {
    const std::string text = read_file(page);
    const std::size_t begin = text.find('\n' + start) + 1;
    EXPECT_NE(begin, 0U) << start;
    return text.substr(begin, text.find("```", begin) - begin);
  }

  std::string path_setup = ":";
  std::vector<Process> started_servers;

 private:
  int scripts_ = 0;
};

}  // namespace raftperf::e2e
