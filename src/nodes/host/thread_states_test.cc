// SPDX-License-Identifier: Apache-2.0
#include "host/thread_states.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <csignal>
#include <thread>

#include "host/process.h"

namespace raftperf::cluster {
namespace {

using namespace std::chrono_literals;

/// Through its text, as a supervisor sends it.
bool comes_to(ThreadSampler& sampler, pid_t pid, ThreadActivity activity, const std::string& call) {
  const auto deadline = std::chrono::steady_clock::now() + 30s;
  while (std::chrono::steady_clock::now() < deadline) {
    const ThreadSample sample = parse_thread_sample(to_text(sampler.sample({pid}))).value();
    if (std::ranges::any_of(sample.threads, [&](const ThreadState& thread) {
          return thread.id == pid && thread.name.empty() && thread.activity == activity &&
                 thread.call.ends_with(call);
        })) {
      return true;
    }
    std::this_thread::sleep_for(5ms);
  }
  return false;
}

TEST(ThreadStates, ShowASystemCallAndAStopBySignal) {
  auto child = Process::start({.arguments = {find_program("sleep").value(), "100"},
                               .working_directory = "/",
                               .log = "/dev/null",
                               .run_token = new_run_token(),
                               .ends_with_us = true});
  ASSERT_TRUE(child) << child.error();
  const pid_t pid = child->identity().pid;
  ThreadSampler sampler;
  EXPECT_TRUE(comes_to(sampler, pid, ThreadActivity::kSleeping, "nanosleep"));
  child->signal(SIGSTOP);
  EXPECT_TRUE(comes_to(sampler, pid, ThreadActivity::kStopped, ""));
  child->signal(SIGKILL);
  ASSERT_TRUE(child->ended(30s));
  child->reap();
  EXPECT_TRUE(sampler.sample({pid}).threads.empty());
}

TEST(ThreadStates, ARefusalIsNoSample) {
  EXPECT_FALSE(parse_thread_sample("invalid token for this node's supervisor"));
  EXPECT_FALSE(parse_thread_sample("[1,2]"));
}

}  // namespace
}  // namespace raftperf::cluster
