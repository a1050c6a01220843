// SPDX-License-Identifier: Apache-2.0
//
// Runs that must not exit with status 0, and those beside them that must.
#include <fmt/format.h>

#include <csignal>
#include <fstream>
#include <random>
#include <sstream>

#include "tests/e2e/event_script.h"
#include "tests/e2e/server_test_base.h"

namespace raftperf::e2e {
namespace {

class Evidence : public ServerTest {
 protected:
  /// A closed loop, which a busy machine cannot make late.
  Words one_node(const std::string& system, const Words& more) {
    std::filesystem::remove_all(out());
    return Words{"run",       system, "--cluster-size", "1", "--port-base", port(),
                 "--threads", "50",   "--warmup",       "0", "--out",       out()} +
           more;
  }
  Words stub(const Words& more) {
    return one_node("static-http", Words{"--measure", "1200ms"} + more);
  }

  [[nodiscard]] std::string failure_codes() const {
    std::string codes;
    for (const record::FailureRecord& failure : read_record().failures) {
      codes += failure.code + " ";
    }
    return codes;
  }

  /// libraft behind a script that ignores SIGTERM or runs `on_term`, until the node's restart step
  /// is over.
  Ended restart_with(const std::string& on_term) {
    const std::string server = write_script(
        here() / "server",
        fmt::format("'{}-libraft-server' \"$@\" &\ntrap '{}' TERM\nwhile :; do wait; sleep 1; done",
                    RAFTPERF_PROGRAM, on_term));
    return run(one_node("libraft", {"--executable", server, "--measure", "1500ms", "--fault",
                                    "rolling-restart@200ms"}));
  }
};

TEST_F(Evidence, AStepThatFailsNeverGivesStatus0) {
  const std::string good = write_script(here() / "good", "exit 0");
  std::mt19937 random(54);
  for (int round = 0; round < 6; ++round) {
    const bool fails_to_heal = round % 2 == 0;
    const std::string bad = write_script(
        here() / "bad", fmt::format("[ $1 != {} ] || {}", fails_to_heal ? "heal" : "start",
                                    random() % 2 == 0 ? "exit 7" : "kill -KILL $$"));
    const auto count = 1 + random() % 3;
    const auto failing = random() % count;
    std::string schedule;
    for (std::size_t i = 0; i < count; ++i) {
      schedule += fmt::format("{}exec:{}@{}ms{}", i == 0 ? "" : ",", i == failing ? bad : good,
                              100 + 200 * i, random() % 2 == 0 ? "+50ms" : "");
    }
    const Ended ended = run(stub({"--fault", schedule}));
    SCOPED_TRACE(schedule + ended.out + ended.err);
    EXPECT_EQ(ended.status, 1);
    EXPECT_EQ(failure_codes(), fails_to_heal ? "heal_failed " : "");
    EXPECT_EQ(has(ended.out, "WAS NOT RESTORED"), fails_to_heal);
  }
}

TEST_F(Evidence, TheClusterMustAcceptAWriteAfterAFault) {
  const Words fault{"--fault", "exec:/bin/true@300ms+100ms", "--patience", "12s"};
  const Ended full = run(stub(fault + Words{"--server-flags", "--full-after 200"}));
  EXPECT_EQ(full.status, 4) << full.out;
  EXPECT_EQ(failure_codes(), "not_recovered ");
  const Ended healthy = run(stub(fault));
  EXPECT_EQ(failure_codes(), "") << healthy.out;
}

TEST_F(Evidence, AFaultDoesNotMeetTheTarget) {
  for (const bool is_met : {false, true}) {
    const Ended ended = run(
        stub({"--json", "--p99", is_met ? "60s" : "1us", "--fault", "exec:/bin/true@300ms+100ms"}));
    const auto json = nlohmann::json::parse(ended.out);
    EXPECT_EQ(json["target"]["met"], is_met);
    EXPECT_EQ(ended.status, json["rig"]["status"] == "INVALID" ? 1 : is_met ? 0 : 5) << ended.err;
  }
}

TEST_F(Evidence, ACrashOnSigtermIsAFailure) {
  const Ended ended = restart_with("kill -KILL $!; wait; kill -SEGV $$");
  EXPECT_EQ(ended.status, 4) << ended.out << ended.err;
  EXPECT_EQ(failure_codes(), "node_exited node_exited ") << "in the restart, and at the final stop";
}

TEST_F(Evidence, AServerThatHasToBeKilledIsAFailure) {
  const Ended ended = restart_with(":");
  EXPECT_EQ(ended.status, 4) << ended.out << ended.err;
  EXPECT_EQ(failure_codes(), "stop_failed ");
}

TEST_F(Evidence, ANodeLeftOnTheOldBuildFailsTheUpgrade) {
  const std::string next = write_script(here() / "next", "exit 1");
  const std::string remove = write_script(here() / "remove", fmt::format("rm -f '{}'", next));
  const Ended ended = run(
      one_node("libraft", {"--measure", "3s", "--fault",
                           fmt::format("exec:{}@0+10ms,rolling-restart:{}@1s+1s", remove, next)}));
  EXPECT_EQ(ended.status, 1) << ended.out << ended.err;
  EXPECT_EQ(failure_codes(), "heal_failed ");
}

TEST_F(Evidence, ANodeThatNeverRejoinsFailsTheUpgrade) {
  // It responds to clients, but listens where its peers do not look for it.
  const std::string next = write_script(here() / "next", fmt::format(R"(for word; do
      [ "$last" = --nodes ] && word=$(echo "$word" | sed s/127.0.0.1/127.0.0.2/g)
      [ "$last" = --dir ] && word=$word/empty && mkdir "$word"
      shift; set -- "$@" "$word"; last=$word
    done
    exec '{}-libraft-server' "$@")",
                                                                     RAFTPERF_PROGRAM));
  const Ended ended = start({"run", "libraft", "--port-base", port(), "--threads", "2", "--warmup",
                             "0", "--measure", "3s", "--out", out(), "--fault",
                             "rolling-restart:" + next + "@500ms", "--patience", "12s"})
                          .wait(2 * kLong);
  EXPECT_EQ(ended.status, 4) << ended.out << ended.err;
  EXPECT_TRUE(has(failure_codes(), "restart_failed ")) << ended.out;
  EXPECT_TRUE(has(ended.out, "did not rejoin")) << ended.out;
}

TEST_F(Evidence, NoFaultArrivesAfterItsHealing) {
  const std::string event = write_script(
      here() / "event",
      "if [ $1 = heal ]; then touch healed; else sleep 600 & echo $! >child; wait; fi");
  Process tool =
      start(one_node("static-http", {"--measure", "60s", "--fault", "exec:" + event + "@0"}));
  ASSERT_TRUE(eventually([&] { return read_file(here() / "child").ends_with('\n'); }, kLong));
  tool.send_signal(SIGKILL);
  ASSERT_TRUE(eventually([&] { return std::filesystem::exists(here() / "healed"); }, kLong));
  EXPECT_TRUE(eventually([&] { return !is_alive(std::stoi(read_file(here() / "child"))); }, 30s));
}

TEST_F(Evidence, ABuildThatChangesDuringAbIsRefused) {
  const std::string body = fmt::format("exec '{}-stub' \"$@\"", RAFTPERF_PROGRAM);
  write_script(here() / "new", body);
  write_script(here() / "old",
               fmt::format("echo '# rebuilt' >>'{}'\n{}", (here() / "new").string(), body));
  const Ended ended = run({"ab", "static-http", "./old", "./new", "--cluster-size", "1",
                           "--port-base", port(), "--repeats", "2", "--warmup", "0", "--measure",
                           "1100ms", "--progress", "json", "--out", out()});
  EXPECT_EQ(ended.status, 3);
  EXPECT_TRUE(has(ended.err, "new was rebuilt while")) << ended.err;
  std::istringstream lines(ended.out);
  int objects = 0;
  for (std::string line; std::getline(lines, line);) {
    objects += nlohmann::json::parse(line).is_object() ? 1 : 0;
  }
  EXPECT_GE(objects, 2) << "a second of progress, and the outcome";
}

TEST_F(Evidence, TheLogOfAFailedStartIsFiltered) {
  const std::string server =
      write_script(here() / "server",
                   R"(printf '\033[31mtoken=FAKE-1 %s\nno disk\n' "$LC_NUMERIC$LC_ALL"; exit 1)");
  const Ended ended =
      run(one_node("libraft", {"--executable", server}), {.environment = {{"LC_ALL", "C.UTF-8"}}});
  EXPECT_EQ(ended.status, 3);
  EXPECT_TRUE(has(ended.err, "token=[redacted] C\n")) << ended.err;
  EXPECT_FALSE(has(ended.err, "\033"));
}

TEST_F(Evidence, AScriptWithCrlfIsRefusedBeforeTheLoad) {
  std::ofstream(write_script(here() / "event", "")) << "#!/bin/sh\r\nexit 0\r\n";
  const Ended ended = run(stub({"--fault", "exec:./event@0"}));
  EXPECT_NE(ended.status, 0);
  EXPECT_TRUE(has(ended.err, "CRLF line ends")) << ended.err;
}

TEST_F(Evidence, AFullShmIsNotTheSystemsFailure) {
  if (!succeeds("unshare -rm mount -t tmpfs tmpfs /dev/shm")) {
    GTEST_SKIP() << "no mount namespace on this machine";
  }
  const std::string server = write_script(
      here() / "server", fmt::format("echo $$ >'{}/pid'\nexec '{}-libraft-server' \"$@\"",
                                     here().string(), RAFTPERF_PROGRAM));
  write_script(here() / "fill",
               "[ $1 = heal ] || { kill -STOP $(cat pid); cat /dev/zero >/dev/shm/full; kill -KILL "
               "$(cat pid); }");
  const Ended ended = run(
      one_node("libraft", {"--executable", server, "--measure", "1s", "--timeout", "1s", "--fault",
                           "exec:./fill@0"}),
      {.shell =
           R"(exec unshare -rm sh -c 'mount -t tmpfs -o size=530m tmpfs /dev/shm && exec "$0" "$@"' "$0" "$@")"});
  EXPECT_EQ(ended.status, 4) << ended.out << ended.err;
  EXPECT_TRUE(read_record().failures.at(0).detail.ends_with("while /dev/shm was full"));
  const auto reasons = read_record().rig.reasons;
  EXPECT_EQ(std::ranges::count(reasons, "shm_full", &record::FindingRecord::code), 1);
}

}  // namespace
}  // namespace raftperf::e2e
