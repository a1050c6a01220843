// SPDX-License-Identifier: Apache-2.0
#include "observe/stack_classes.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <span>
#include <utility>

#include "config/log_pattern.h"

namespace raftperf::observe {
namespace {

// The ends of function names.
constexpr auto kWaitingCalls = std::to_array<std::string_view>(
    {// Sleeps
     "nanosleep", "Nanosleep", "usleep", "time.Sleep", "Thread.sleep", "thread::sleep", "sleep_for",
     // Locks
     "pthread_mutex_lock", "lll_lock_wait", "lock_contended", "Mutex).Lock", "Mutex).RLock",
     "ObjectMonitor::enter", "ObjectMonitor::enter_with_contention_mark", "ReentrantLock.lock",
     "ReadLock.lock", "WriteLock.lock",
     // Disks
     "fsync", "Fsync", "fdatasync", "Fdatasync", "msync", "FileChannelImpl.force",
     "io_schedule_[k]"});
constexpr auto kIdleCalls =
    std::to_array<std::string_view>({"runtime.gopark",
                                     "runtime.notetsleepg",
                                     "epoll_wait",
                                     "epoll_pwait",
                                     "__poll",
                                     "cond_wait",
                                     "cond_timedwait",
                                     "sem_wait",
                                     "sigwait",
                                     "Net.accept",
                                     "Unsafe.park",
                                     "Object.wait",
                                     "Object.wait0",
                                     "EPoll.wait",
                                     "epollWait",
                                     "epollWait0",
                                     "PlatformMonitor::wait",
                                     "PlatformEvent::park",
                                     "PosixSemaphore::wait",
                                     "waitForReferencePendingList",
                                     "HashedWheelTimer$Worker.waitForNextTick"});

// The garbage collectors, compilers and schedulers of Go, a JVM, Tokio and brpc.
constexpr const char* kRuntimeFrames =
    R"(^runtime\.(gc|bg|malloc|mcall|schedule|findRunnable|sysmon|mstart|morestack|newstack|wakep))"
    R"(|^(thread_native_entry|OptoRuntime::|SharedRuntime::|InterpreterRuntime::|Runtime1::))"
    R"(|^<?tokio::runtime::|^bthread::)";

auto first_call_of(std::span<const std::string_view> calls,
                   const std::vector<std::string_view>& frames) {
  return std::ranges::find_if(frames, [calls](std::string_view frame) {
    // The sleeps of Go's scheduler are how it idles.
    return frame != "runtime.usleep" && std::ranges::any_of(calls, [frame](std::string_view end) {
             return frame.ends_with(end);
           });
  });
}

}  // namespace

record::FoldedStacks by_thread_state(const record::FoldedStacks& stacks, bool are_blocked) {
  record::FoldedStacks sorted;
  for (const auto& [stack, samples] : stacks) {
    std::vector<std::string_view> frames = record::frames_of(stack);
    std::string_view state = record::kRunningFrame;
    // The outer call decides, since a timer may await its work in a sleep.
    const auto idle_call = first_call_of(kIdleCalls, frames);
    if (const auto call = first_call_of(kWaitingCalls, frames); call < idle_call) {
      state = record::kWaitingFrame;
      frames.erase(call + 1, frames.end());
    } else if (are_blocked || idle_call != frames.end()) {
      state = record::kIdleFrame;
      std::erase_if(frames,
                    [](std::string_view frame) { return frame.ends_with(record::kKernelSuffix); });
    }
    frames.insert(frames.begin(), state);
    sorted[fmt::to_string(fmt::join(frames, ";"))] += samples;
  }
  return sorted;
}

std::vector<record::ComponentRecord> by_component(
    const record::FoldedStacks& stacks, const std::map<std::string, std::string>& patterns) {
  if (patterns.empty()) {
    return {};
  }
  // A library's pattern may well match its log and its transport too, so it comes after theirs.
  std::vector<std::pair<std::string_view, cluster::LogPattern>> rules;
  for (const char* name : {"log", "transport", "adapter", "library"}) {
    if (auto pattern =
            patterns.contains(name) ? cluster::LogPattern::compile(patterns.at(name)) : Error{}) {
      rules.emplace_back(name, *std::move(pattern));
    }
  }
  rules.emplace_back("runtime", cluster::LogPattern::compile(kRuntimeFrames).value());
  std::map<std::string_view, std::string_view> owners;
  const auto owner_of = [&](std::string_view frame) {
    const auto [known, is_new] = owners.try_emplace(frame);
    for (auto rule = rules.begin(); is_new && known->second.empty() && rule != rules.end();
         ++rule) {
      known->second = rule->second.match(std::string(frame)) ? rule->first : "";
    }
    return known->second;
  };
  std::map<std::string_view, std::uint64_t> totals;
  for (const auto& [stack, samples] : stacks) {
    const std::vector<std::string_view> frames = record::frames_of(stack);
    std::string_view owner = stack.ends_with(record::kKernelSuffix) ? "kernel" : "";
    for (auto frame = frames.rbegin(); owner.empty() && frame != frames.rend(); ++frame) {
      owner = owner_of(*frame);
    }
    totals[owner.empty() ? "other" : owner] += samples;
  }
  std::vector<record::ComponentRecord> components;
  for (const char* name :
       {"library", "log", "transport", "adapter", "runtime", "kernel", "other"}) {
    if (totals[name] > 0 || patterns.contains(name)) {
      components.push_back({.name = name, .samples = totals[name]});
    }
  }
  return components;
}

}  // namespace raftperf::observe
