// SPDX-License-Identifier: Apache-2.0
#include "host/thread_states.h"

#include <dirent.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <memory>
#include <nlohmann/json.hpp>
#include <utility>

#include "base/json_text.h"
#include "base/printable.h"
#include "base/units.h"
#include "host/system_calls.h"

namespace raftperf::cluster {
namespace {

using std::chrono::nanoseconds;

constexpr std::size_t kOpenThreadsMax = 256;
constexpr std::size_t kSampledThreadsMax = 24;

using ProcBuffer = std::array<char, 256>;

std::string_view read_start(const FileDescriptor& file, ProcBuffer& buffer) {
  const ssize_t got = ::pread(file.get(), buffer.data(), buffer.size(), 0);
  return {buffer.data(), static_cast<std::size_t>(std::max<ssize_t>(got, 0))};
}

/// Removes the next number from the text; nothing if another word comes first.
std::optional<std::int64_t> take_number(std::string_view& text) {
  text.remove_prefix(std::min(text.size(), text.find_first_not_of(' ')));
  std::int64_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  text.remove_prefix(static_cast<std::size_t>(end - text.data()));
  return error == std::errc() ? std::optional(number) : std::nullopt;
}

/// `call` is negative outside of a system call, and where the kernel does not tell.
ThreadActivity activity_of(char state, long call) {
  switch (state) {
    case 'R':
      return ThreadActivity::kRunnable;
    case 'D':
      return ThreadActivity::kUninterruptible;
    case 'T':
    case 't':
      return ThreadActivity::kStopped;
    default:
      return call < 0 || waits_for_work(call) ? ThreadActivity::kIdle : ThreadActivity::kSleeping;
  }
}

bool is_more_telling(const ThreadState& a, const ThreadState& b) {
  const auto rank = [](const ThreadState& thread) {
    return std::pair(thread.activity >= ThreadActivity::kRunnable, thread.ran + thread.waited);
  };
  return rank(a) > rank(b);
}

}  // namespace

void ThreadSampler::open_new_threads(pid_t process) {
  const auto close = [](DIR* open) { ::closedir(open); };
  const std::unique_ptr<DIR, decltype(close)> tasks(
      ::opendir(fmt::format("/proc/{}/task", process).c_str()), close);
  while (const dirent* entry = tasks ? ::readdir(tasks.get()) : nullptr) {
    const auto id = parse_digits<pid_t>(entry->d_name);
    if (!id || threads_.contains(*id) || threads_.size() >= kOpenThreadsMax) {
      continue;
    }
    const auto open = [&](const char* file) {
      const std::string path = fmt::format("{}/{}", *id, file);
      // NOLINTNEXTLINE(clang-analyzer-unix.StdCLibraryFunctions): dirfd cannot fail on Linux
      return FileDescriptor(::openat(::dirfd(tasks.get()), path.c_str(), O_RDONLY | O_CLOEXEC));
    };
    threads_[*id] = {.stat = open("stat"),
                     .syscall = open("syscall"),
                     .schedstat = open("schedstat"),
                     .is_main = *id == process};
  }
}

std::optional<ThreadState> ThreadSampler::read(pid_t id, Files& files) {
  ProcBuffer buffer;
  const std::string_view stat = read_start(files.stat, buffer);  // "7 (a name) S 1 ..."
  const std::size_t open = stat.find('(');
  const std::size_t close = stat.rfind(')');
  if (close == std::string_view::npos || open > close || close + 2 >= stat.size()) {
    return std::nullopt;
  }
  const char state = stat[close + 2];
  ThreadState thread{
      .id = id,
      .name = files.is_main ? "" : printable(std::string(stat.substr(open + 1, close - open - 1)))};
  std::string_view times = read_start(files.schedstat, buffer);
  const std::int64_t ran = take_number(times).value_or(files.ran_ns);
  const std::int64_t waited = take_number(times).value_or(files.waited_ns);
  thread.ran = nanoseconds(ran - std::exchange(files.ran_ns, ran));
  thread.waited = nanoseconds(waited - std::exchange(files.waited_ns, waited));
  std::string_view line = state == 'S' || state == 'D' ? read_start(files.syscall, buffer) : "";
  const long call = take_number(line).value_or(-1);
  thread.activity = activity_of(state, call);
  if (thread.activity == ThreadActivity::kStopped && !files.is_main) {
    thread.activity = ThreadActivity::kIdle;  // One entry says it for the whole process.
  }
  if (thread.activity != ThreadActivity::kIdle && call >= 0) {
    thread.call = system_call_name(call);
  }
  return thread;
}

nanoseconds ThreadSampler::read_stolen() {
  if (!machine_.valid()) {
    machine_.reset(::open("/proc/stat", O_RDONLY | O_CLOEXEC));
  }
  ProcBuffer buffer;
  std::string_view line = read_start(machine_, buffer);
  line.remove_prefix(std::min(line.size(), line.find(' ')));
  std::int64_t ticks = 0;
  for (int column = 0; column < 8; ++column) {  // The eighth is steal time.
    ticks = take_number(line).value_or(0);
  }
  return ticks * (nanoseconds(std::chrono::seconds{1}) / ::sysconf(_SC_CLK_TCK));
}

ThreadSample ThreadSampler::sample(const std::vector<pid_t>& processes) {
  for (const pid_t process : processes) {
    open_new_threads(process);
  }
  ThreadSample sample{.at = std::chrono::steady_clock::now().time_since_epoch(),
                      .wall = std::chrono::system_clock::now().time_since_epoch()};
  for (auto each = threads_.begin(); each != threads_.end();) {
    auto thread = read(each->first, each->second);
    each = thread ? std::next(each) : threads_.erase(each);
    if (thread && (thread->activity != ThreadActivity::kIdle || thread->ran.count() > 0)) {
      sample.threads.push_back(*std::move(thread));
    }
  }
  std::ranges::sort(sample.threads, is_more_telling);
  sample.threads.resize(std::min(sample.threads.size(), kSampledThreadsMax));
  const nanoseconds stolen = read_stolen();
  if (at_.count() > 0) {
    sample.span = sample.at - at_;
    sample.stolen = stolen - stolen_;
  }
  at_ = sample.at;
  stolen_ = stolen;
  return sample;
}

std::string to_text(const ThreadSample& sample) {
  nlohmann::json threads = nlohmann::json::array();
  for (const ThreadState& thread : sample.threads) {
    threads.push_back({thread.id, thread.name, thread.activity, thread.call, thread.ran.count(),
                       thread.waited.count()});
  }
  return json_text(nlohmann::json{sample.at.count(), sample.wall.count(), sample.span.count(),
                                  sample.stolen.count(), std::move(threads)},
                   -1);
}

std::optional<ThreadSample> parse_thread_sample(const std::string& text) {
  const auto time = [](const nlohmann::json& ns) { return nanoseconds(ns.get<std::int64_t>()); };
  try {
    const auto json = nlohmann::json::parse(text);
    ThreadSample sample{.at = time(json.at(0)),
                        .wall = time(json.at(1)),
                        .span = time(json.at(2)),
                        .stolen = time(json.at(3))};
    sample.threads.reserve(json.at(4).size());
    for (const nlohmann::json& thread : json.at(4)) {
      sample.threads.push_back({.id = thread.at(0),
                                .name = thread.at(1),
                                .activity = thread.at(2),
                                .call = thread.at(3),
                                .ran = time(thread.at(4)),
                                .waited = time(thread.at(5))});
    }
    return sample;
  } catch (const nlohmann::json::exception&) {
    return std::nullopt;
  }
}

}  // namespace raftperf::cluster
