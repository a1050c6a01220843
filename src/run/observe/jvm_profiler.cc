// SPDX-License-Identifier: Apache-2.0
#include "observe/jvm_profiler.h"

#include <fmt/format.h>

#include <algorithm>
#include <fstream>
#include <future>

#include "base/files.h"
#include "host/process.h"

namespace raftperf::observe {
namespace {

Result<std::filesystem::path> find_async_profiler(const std::filesystem::path& build) {
  std::error_code ignored;
  std::filesystem::path library = build / "raftperf-async-profiler.so";
  if (const auto asprof = cluster::find_program("asprof");
      asprof && !std::filesystem::exists(library, ignored)) {
    library = std::filesystem::canonical(*asprof, ignored).parent_path().parent_path() /
              "lib/libasyncProfiler.so";
  }
  if (!std::filesystem::exists(library, ignored)) {
    return Error::not_found("async-profiler is missing")
        .advise("install Maven and build the system again, or put asprof in the PATH");
  }
  return std::filesystem::absolute(library, ignored);
}

constexpr int kWallPerCpuInterval = 5;  // A wall-clock sample interrupts every thread.

/// One instance of the library writes one kind of profile, and a JVM loads a copy as another one.
Result<std::filesystem::path> second_instance(const std::filesystem::path& library, pid_t jvm) {
  std::error_code error;
  const std::filesystem::path copy =
      std::filesystem::read_symlink(fmt::format("/proc/{}/cwd", jvm), error) /
      "wall-clock-profiler.so";
  if (!error) {
    std::filesystem::copy_file(library, copy, std::filesystem::copy_options::skip_existing, error);
  }
  return error ? system_error(copy, error.value()) : Result(copy);
}

class JvmProfiler final : public Profiler {
 public:
  JvmProfiler(pid_t jvm, std::filesystem::path library, const ProfilerOptions& options)
      : jvm_(jvm),
        library_(std::move(library)),
        output_(options.scratch / "jvm.folded"),
        interval_(options.interval),
        start_(options.is_wall_clock
                   ? fmt::format("start,event=wall,interval={}",
                                 kWallPerCpuInterval * interval_.count())
                   : fmt::format("start,event=cpu,interval={}", interval_.count())) {}

  /// The first start parses the JVM's symbols, which must not happen in the window.
  Result<void> attach() const {
    TRY(command(start_));
    return command(fmt::format("stop,collapsed,file={}", output_.string()));
  }

  void start() override {
    started_ = std::async(std::launch::async, [this] { return command(start_); });
  }

  void stop() override {
    stopped_ = std::async(std::launch::async, [this]() -> Result<void> {
      TRY(started_.get());
      return command(fmt::format("stop,collapsed,total,dot,norm,file={}", output_.string()));
    });
  }

  Result<record::FoldedStacks> finish() override {
    TRY(stopped_.get());
    // Without permission for perf events, async-profiler uses timers that fire only at the kernel's
    // ticks. Its count of samples is then too low, but its total time is right.
    TRY_ASSIGN(record::FoldedStacks stacks, record::read_folded_stacks(output_));
    return as_samples(std::move(stacks), interval_);
  }

  [[nodiscard]] std::string_view tool() const override { return "async-profiler"; }
  /// Even without kernel stacks, that time counts for the function that made the system call.
  [[nodiscard]] bool samples_kernel() const override { return true; }

 private:
  [[nodiscard]] Result<void> command(const std::string& words) const {
    TRY(cluster::output_of(
        {"jattach", std::to_string(jvm_), "load", library_.string(), "true", words}));
    return {};
  }

  pid_t jvm_;
  std::filesystem::path library_;
  std::filesystem::path output_;
  std::chrono::nanoseconds interval_;
  std::string start_;
  // Last, since their destructors wait for commands that use the members above.
  std::future<Result<void>> started_;
  std::future<Result<void>> stopped_;
};

}  // namespace

bool is_jvm(pid_t process) {
  std::ifstream maps(fmt::format("/proc/{}/maps", process));
  for (std::string line; std::getline(maps, line);) {
    if (line.ends_with("/libjvm.so")) {
      return true;
    }
  }
  return false;
}

Result<void> check_jvm_profiler(const std::filesystem::path& build) {
  if (!cluster::find_program("jattach")) {
    return Error::not_found("jattach is missing").advise("run: apt-get install jattach");
  }
  TRY(find_async_profiler(build));
  return {};
}

Result<std::unique_ptr<Profiler>> attach_to_jvm(pid_t jvm, const ProfilerOptions& options) {
  TRY(check_jvm_profiler(options.build));
  TRY_ASSIGN(auto library, find_async_profiler(options.build));
  if (options.is_wall_clock) {
    TRY_ASSIGN(library, second_instance(library, jvm));
  }
  auto profiler = std::make_unique<JvmProfiler>(jvm, std::move(library), options);
  TRY(profiler->attach());
  return std::unique_ptr<Profiler>(std::move(profiler));
}

}  // namespace raftperf::observe
