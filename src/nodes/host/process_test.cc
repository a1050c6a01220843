// SPDX-License-Identifier: Apache-2.0
#include "host/process.h"

#include <fmt/format.h>
#include <gtest/gtest.h>
#include <signal.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <thread>

#include "host/ports.h"
#include "host/usage.h"
#include "net/socket.h"
#include "tests/cluster/fixture.h"

namespace raftperf::cluster {
namespace {

using std::chrono::milliseconds;
using std::chrono::nanoseconds;

class ProcessTest : public ClusterTest {
 protected:
  ProcessOptions shell(const std::string& script) const {
    ProcessOptions options;
    options.arguments = {"/bin/sh", "-c", script};
    options.working_directory = directory_;
    options.log = directory_ / "log";
    options.run_token = 77;
    return options;
  }

  StopOutcome stop(Process& process, milliseconds grace) const {
    const StopOutcome outcome = stop_group(process, grace);
    process.reap();
    return outcome;
  }
};

TEST_F(ProcessTest, LeadsItsOwnSessionAndCarriesTheRunToken) {
  // The shell stays: during an exec, /proc shows no environment.
  auto started = Process::start(shell("sleep 100 & echo hello; echo trouble >&2; wait"));
  ASSERT_TRUE(started.ok()) << started.error();
  EXPECT_TRUE(eventually([&] { return read_file(directory_ / "log") == "hello\ntrouble\n"; }));
  Process process = *std::move(started);
  const ProcessIdentity identity = process.identity();
  EXPECT_EQ(::getsid(identity.pid), identity.pid);
  EXPECT_EQ(::getpgid(identity.pid), identity.pid);
  EXPECT_EQ(read_run_token(identity.pid), 77U);
  EXPECT_TRUE(is_running(identity));
  EXPECT_FALSE(process.exit_status());
  EXPECT_EQ(stop(process, milliseconds(5000)), StopOutcome::kTerminated);
  EXPECT_FALSE(is_running(identity));
}

TEST_F(ProcessTest, ACtrlCForOurGroupEndsNoCommandThatIsStarting) {
  const pid_t tool = ::fork();
  if (tool == 0) {
    ::setsid();
    sigset_t interrupt;
    ::sigemptyset(&interrupt);
    ::sigaddset(&interrupt, SIGINT);
    ::sigprocmask(SIG_BLOCK, &interrupt, nullptr);
    ::pthread_atfork(nullptr, nullptr, [] { ::kill(0, SIGINT); });  // Still in the tool's group.
    ::_exit(output_of({"true"}) ? 0 : 1);
  }
  int status = -1;
  ASSERT_EQ(::waitpid(tool, &status, 0), tool);
  EXPECT_EQ(status, 0);
}

TEST_F(ProcessTest, HoldsNoDescriptorOfOurs) {
  int leaky[2];
  ASSERT_EQ(::pipe(leaky), 0);  // Without O_CLOEXEC, as a shell's or make's would be.
  auto process = Process::start(shell("ls /proc/self/fd | wc -l; exec sleep 100"));
  ASSERT_TRUE(process.ok());
  // 0, 1, 2 and the one by which ls reads the directory; of the pipe to wc one end is 1.
  EXPECT_TRUE(eventually([&] { return read_file(directory_ / "log") == "4\n"; }))
      << read_file(directory_ / "log");
  EXPECT_EQ(stop(*process, milliseconds(5000)), StopOutcome::kTerminated);
  ::close(leaky[0]);
  ::close(leaky[1]);
}

TEST_F(ProcessTest, SaysWhyAProgramCannotBeStarted) {
  while (::waitpid(-1, nullptr, WNOHANG) > 0) {
    // Keepers of other tests of this process.
  }
  ProcessOptions options = shell("");
  options.arguments = {"/no/such/program"};
  auto missing = Process::start(options);
  ASSERT_FALSE(missing.ok());
  EXPECT_EQ(missing.error(), "/no/such/program: No such file or directory");
  options = shell("true");
  options.log = directory_ / "no" / "such" / "log";
  EXPECT_EQ(Process::start(options).code(), ErrorCode::kIo);
  options = shell("true");
  options.before_exec = [](const ProcessIdentity&) -> Result<void> { return Error{"no room"}; };
  auto refused = Process::start(options);
  ASSERT_FALSE(refused.ok());
  EXPECT_EQ(refused.error(), "no room");
  EXPECT_EQ(::waitpid(-1, nullptr, WNOHANG), -1) << "a child was left behind";
}

TEST_F(ProcessTest, TellsHowItEnded) {
  auto exited = Process::start(shell("exit 3"));
  ASSERT_TRUE(exited.ok());
  ASSERT_TRUE(eventually([&] { return exited->ended(); }));
  EXPECT_EQ(to_string(*exited->exit_status()), "exited with status 3");
  exited->reap();
  auto killed = Process::start(shell("kill -SEGV $$"));
  ASSERT_TRUE(killed.ok());
  ASSERT_TRUE(eventually([&] { return killed->ended(); }));
  EXPECT_EQ(killed->exit_status()->signal_number, SIGSEGV);
  EXPECT_FALSE(is_running(killed->identity())) << "a zombie does not run";
  killed->reap();
}

TEST_F(ProcessTest, IsKnownToBeKilledFromTheSignalUntilItIsReaped) {
  auto process = Process::start(shell("exec sleep 100"));
  ASSERT_TRUE(process.ok());
  const pid_t pid = process->identity().pid;
  process->signal(SIGSTOP);
  EXPECT_FALSE(is_being_killed(pid));
  process->signal(SIGKILL);
  EXPECT_TRUE(is_being_killed(pid));
  ASSERT_TRUE(eventually([&] { return process->ended(); }));
  EXPECT_TRUE(is_being_killed(pid));
  process->reap();
}

// A server with many threads was taken for gone while it still ended, and never reaped.
TEST_F(ProcessTest, IsAliveUntilItsLastThreadHasEnded) {
  int end[2];
  ASSERT_EQ(::pipe(end), 0);
  const pid_t pid = ::fork();
  if (pid == 0) {
    std::thread([&] {
      char byte = 0;
      (void)!::read(end[0], &byte, 1);
      ::_exit(0);
    }).detach();
    ::syscall(SYS_exit, 0);  // The first thread alone.
  }
  ASSERT_TRUE(eventually([&] { return read_process_stat(pid)->state == 'Z'; }));
  EXPECT_TRUE(read_process_stat(pid)->alive());
  ASSERT_EQ(::write(end[1], "e", 1), 1);
  EXPECT_TRUE(eventually([&] { return !read_process_stat(pid)->alive(); }));
  EXPECT_EQ(::waitpid(pid, nullptr, 0), pid);
  ::close(end[0]);
  ::close(end[1]);
}

TEST_F(ProcessTest, StopsGrandchildrenWithTheGroup) {
  auto process = Process::start(shell("sleep 100 & echo $!; sleep 100 & echo $!; wait"));
  ASSERT_TRUE(process.ok());
  ASSERT_TRUE(eventually([&] {
    const std::string log = read_file(directory_ / "log");
    return std::count(log.begin(), log.end(), '\n') == 2;
  }));
  const pid_t grandchild = std::stoi(read_file(directory_ / "log"));
  ASSERT_TRUE(is_alive(grandchild));
  EXPECT_EQ(stop(*process, milliseconds(5000)), StopOutcome::kTerminated);
  EXPECT_FALSE(is_alive(grandchild));
}

TEST_F(ProcessTest, StopsWhatADeadLeaderLeftBehind) {
  auto process =
      Process::start(shell("trap '' TERM; (while :; do sleep 1; done) & echo $!; exit 0"));
  ASSERT_TRUE(process.ok());
  ASSERT_TRUE(eventually([&] { return process->ended(); }));
  const pid_t orphan = std::stoi(read_file(directory_ / "log"));
  ASSERT_TRUE(is_alive(orphan));
  const ProcessIdentity identity = process->identity();
  process->reap();
  const Process group = Process::leaderless(identity);
  EXPECT_EQ(stop_group(group, milliseconds(100)), StopOutcome::kKilled);
  EXPECT_FALSE(is_alive(orphan));
}

TEST_F(ProcessTest, KillsWhatIgnoresSigtermAndWakesWhatIsStopped) {
  auto deaf = Process::start(shell("trap '' TERM; echo on; while :; do sleep 1; done"));
  ASSERT_TRUE(deaf.ok());
  ASSERT_TRUE(eventually([&] { return read_file(directory_ / "log") == "on\n"; }));
  EXPECT_EQ(stop(*deaf, milliseconds(200)), StopOutcome::kKilled);

  auto frozen = Process::start(shell("exec sleep 100"));
  ASSERT_TRUE(frozen.ok());
  ASSERT_TRUE(frozen->signal(SIGSTOP));
  EXPECT_EQ(stop(*frozen, milliseconds(5000)), StopOutcome::kTerminated);
}

TEST_F(ProcessTest, ARecycledPidIsNeverTouched) {
  // No exec, during which a process has no environment and looks as if it were ending.
  auto other = Process::start(shell("sleep 100; true"));
  ASSERT_TRUE(other.ok());
  ProcessIdentity wrong = other->identity();
  wrong.start_time += 1;
  EXPECT_EQ(Process::open(wrong).code(), ErrorCode::kConflict);
  EXPECT_EQ(liveness(wrong), Liveness::kNotOurs);
  // The run token of its environment is the one thing that still fits.
  wrong.run_token = 78;
  EXPECT_EQ(liveness(wrong), Liveness::kNotOurs);
  const Process stranger = Process::leaderless(wrong);
  EXPECT_FALSE(stranger.signal(SIGKILL));
  EXPECT_EQ(stop_group(stranger, milliseconds(100)), StopOutcome::kAlreadyGone);
  EXPECT_TRUE(is_alive(wrong.pid));
  EXPECT_EQ(stop(*other, milliseconds(5000)), StopOutcome::kTerminated);
}

TEST_F(ProcessTest, AnotherBootsProcessWithTheSamePidAndTicksIsNotOurs) {
  auto process = Process::start(shell("sleep 100; true"));
  ASSERT_TRUE(process.ok());
  ProcessIdentity identity = process->identity();
  identity.run_token = 78;
  EXPECT_EQ(liveness(identity), Liveness::kNotOurs);
  (void)stop(*process, milliseconds(5000));
  EXPECT_EQ(liveness(identity), Liveness::kGone);
}

TEST_F(ProcessTest, AnExitingProcessIsNeverMistakenForAnother) {
  // Freeing its memory prolongs the exit.
  auto process =
      Process::start(shell("x=$(head -c 30000000 /dev/zero | tr '\\0' x); echo up; kill -STOP $$"));
  ASSERT_TRUE(process.ok());
  EXPECT_TRUE(eventually([&] { return read_file(directory_ / "log") == "up\n"; }));
  ASSERT_TRUE(process->signal(SIGKILL));
  while (!process->ended()) {
    ASSERT_NE(liveness(process->identity()), Liveness::kNotOurs);
  }
  process->reap();
}

TEST_F(ProcessTest, EndsWithUsWhereThatIsWanted) {
  const pid_t parent = ::fork();
  if (parent == 0) {
    ProcessOptions options = shell("exec sleep 100");
    options.ends_with_us = true;
    const auto child = Process::start(options);
    write_file(directory_ / "pid", std::to_string(child ? child->identity().pid : -1));
    ::_exit(0);
  }
  EXPECT_EQ(::waitpid(parent, nullptr, 0), parent);
  const pid_t child = std::stoi(read_file(directory_ / "pid"));
  ASSERT_GT(child, 1);
  EXPECT_TRUE(eventually([&] { return !is_alive(child); }));
}

TEST(PortOwner, NamesThePidAndCommandOfAListener) {
  auto listener = net::listen_on("127.0.0.1", 0);
  ASSERT_TRUE(listener.ok());
  const std::uint16_t port = net::bound_port(listener->get());
  EXPECT_FALSE(port_is_free("127.0.0.1", port));
  const auto owner = find_port_owner(port);
  ASSERT_TRUE(owner);
  EXPECT_EQ(owner->pid, ::getpid());
  EXPECT_NE(owner->command.find(program_invocation_short_name), std::string::npos)
      << owner->command;
  listener->reset();
  EXPECT_TRUE(port_is_free("127.0.0.1", port));
  EXPECT_FALSE(find_port_owner(port));
}

TEST(PortOwner, SeesAListenerOnIpv6) {
  auto listener = net::listen_on("::1", 0);
  if (!listener) {
    GTEST_SKIP() << "no IPv6 here: " << listener.error();
  }
  const auto owner = find_port_owner(net::bound_port(listener->get()));
  ASSERT_TRUE(owner);
  EXPECT_EQ(owner->pid, ::getpid());
}

/// Reads this process, whose other figures are those of files that the test writes.
class NodeUsageTest : public ClusterTest {
 protected:
  void write(const std::string& file, const std::string& content) const {
    const auto path = directory_ / "proc" / file;
    std::filesystem::create_directories(path.parent_path());
    write_file(path, content);
  }
  void write_own(const std::string& file, const std::string& content) const {
    write(std::to_string(::getpid()) + "/" + file, content);
  }
  [[nodiscard]] std::optional<NodeUsage> read() const {
    return read_usage({::getpid()}, directory_);
  }
};

TEST_F(NodeUsageTest, IsReadFromTheFilesOfTheKernel) {
  write_own("task/11/schedstat", "2000000000 30000000 12\n");
  write_own("task/11/comm", "GC Thread#0\n");
  write_own("task/12/schedstat", "999999 5 1\n");  // has hardly run
  write_own("task/12/comm", "idle\n");
  write_own("task/13/comm", "gone\n");  // ended between two reads
  write_own("io",
            "rchar: 1\nwchar: 2\nsyscr: 3\nsyscw: 4\nread_bytes: 5\nwrite_bytes: 4096\n"
            "cancelled_write_bytes: 7\n");
  write_own("net/dev",
            "Inter-|   Receive                            |  Transmit\n"
            " face |bytes packets errs drop fifo frame compressed multicast|bytes packets\n"
            "    lo: 900 1 0 0 0 0 0 0 900 1 0 0 0 0 0 0\n"
            "  eth0: 100 1 0 0 0 0 0 0 200 1 0 0 0 0 0 0\n"
            "eth1:30 1 0 0 0 0 0 0 40 1 0 0 0 0 0 0\n");
  write_own("statm", "9000 250 100 1 0 300 0\n");
  write("stat", "cpu  10 20 30 400 50 1 2 7\ncpu0 10 20 30 400 50 1 2 7\n");
  write("pressure/io",
        "some avg10=5.70 avg60=3.90 avg300=1.89 total=9933229\n"
        "full avg10=4.25 avg60=2.27 avg300=1.12 total=6483230\n");
  const auto usage = read();
  ASSERT_TRUE(usage);
  EXPECT_GT(usage->cpu.count(), 0);
  EXPECT_GT(usage->at.count(), 0);
  ASSERT_EQ(usage->threads.size(), 1U);
  EXPECT_EQ(usage->threads[0].id, 11);
  EXPECT_EQ(usage->threads[0].name, "GC Thread#0");
  EXPECT_EQ(usage->threads[0].ran, nanoseconds(2'000'000'000));
  EXPECT_EQ(usage->threads[0].waited, nanoseconds(30'000'000));
  EXPECT_EQ(usage->disk_written, 4096U);
  EXPECT_EQ(usage->machine->total - usage->machine->busy, 457U);
  EXPECT_EQ(usage->machine->stolen, 7U);
  EXPECT_EQ(usage->disk_waited, nanoseconds(9'933'229'000));
  EXPECT_EQ(usage->network->sent, 240U);
  EXPECT_EQ(usage->network->received, 130U);
  EXPECT_EQ(usage->network->packets, 4U);
  EXPECT_EQ(usage->resident, 250U * static_cast<unsigned>(::getpagesize()));
  EXPECT_TRUE(usage->counts_disk);

  const std::string text = to_text(*usage);
  EXPECT_EQ(text.find('\n'), std::string::npos);
  const auto read_back = parse_usage(text);
  ASSERT_TRUE(read_back);
  EXPECT_EQ(to_text(*read_back), text);
}

TEST_F(NodeUsageTest, IsAbsentWhereTheKernelDoesNotTell) {
  const auto usage = read();
  ASSERT_TRUE(usage);
  EXPECT_TRUE(usage->threads.empty());
  EXPECT_FALSE(usage->machine || usage->disk_waited || usage->network);
  EXPECT_FALSE(usage->resident || usage->counts_disk);
  const auto read_back = parse_usage(to_text(*usage));
  ASSERT_TRUE(read_back);
  EXPECT_FALSE(read_back->machine || read_back->disk_waited || read_back->network);
}

TEST_F(NodeUsageTest, KeepsTheThreadsThatRanMost) {
  for (int i = 1; i <= 300; ++i) {
    write_own(fmt::format("task/{}/schedstat", i), fmt::format("{}000000 0 1\n", i));
    write_own(fmt::format("task/{}/comm", i), "a name of 15 ch\n");
  }
  const auto usage = read();
  ASSERT_TRUE(usage);
  ASSERT_EQ(usage->threads.size(), 256U);
  for (const ThreadUsage& thread : usage->threads) {
    EXPECT_GT(thread.id, 44);
  }
}

TEST(NodeUsage, IsNothingWithoutAProcess) {
  EXPECT_FALSE(read_usage(std::vector<pid_t>{}));
  for (const char* text : {"", "not running", "1 2", "{}", "[]", "{\"at\": \"x\"}"}) {
    EXPECT_FALSE(parse_usage(text)) << text;
  }
}

}  // namespace
}  // namespace raftperf::cluster
