// SPDX-License-Identifier: Apache-2.0
#include "observe/perf_profiler.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <linux/perf_event.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <fstream>
#include <optional>

#include "base/files.h"
#include "base/text_input.h"
#include "host/process.h"
#include "observe/blocked_time.h"
#include "observe/perf_script.h"

namespace raftperf::observe {
namespace {

constexpr std::chrono::milliseconds kPerfPatience{120'000};
constexpr std::size_t kMessageBytesMax = 200;
constexpr std::uintmax_t kSwitchBytesMax = 128U << 20U;

enum class Sampled : std::uint8_t { kUserSpace, kKernelToo };

/// 0 if this process may sample itself so; otherwise the error's number.
int try_sampling(Sampled sampled) {
  perf_event_attr event{};
  event.size = sizeof event;
  event.type = PERF_TYPE_SOFTWARE;
  event.config = PERF_COUNT_SW_CPU_CLOCK;
  event.sample_type = PERF_SAMPLE_CALLCHAIN;
  event.disabled = 1;
  if (sampled == Sampled::kUserSpace) {
    event.exclude_kernel = 1;
    event.exclude_callchain_kernel = 1;
  }
  const FileDescriptor opened(
      static_cast<int>(::syscall(SYS_perf_event_open, &event, 0, -1, -1, PERF_FLAG_FD_CLOEXEC)));
  return opened.valid() ? 0 : errno;
}

class PerfProfiler final : public Profiler {
 public:
  explicit PerfProfiler(const ProfilerOptions& options)
      : data_(options.scratch / "perf.data"),
        log_(options.scratch / "perf.log"),
        script_(options.scratch / "perf.txt"),
        interval_(options.interval),
        follows_switches_(options.is_wall_clock) {}

  ~PerfProfiler() override {
    if (perf_) {
      perf_->kill();
    }
  }

  Result<void> attach(const ProfilerOptions& options) {
    std::array<int, 2> ends{};
    if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) != 0) {
      return Error::io("cannot start perf: {}", std::strerror(errno));
    }
    control_.reset(ends[0]);
    FileDescriptor theirs(ends[1]);
    TRY_ASSIGN(perf_, cluster::Process::start({.arguments = record_command(options),
                                               .log = log_,
                                               .streams = {theirs.get(), -1, -1},
                                               .ends_with_us = true}));
    theirs.reset();
    tell("disable\n");  // Acknowledged once the events are open.
    pollfd waiting{.fd = control_.get(), .events = POLLIN, .revents = 0};
    while (::poll(&waiting, 1, static_cast<int>(kPerfPatience.count())) < 0 && errno == EINTR) {
    }
    char ack = 0;
    return ::recv(control_.get(), &ack, 1, MSG_DONTWAIT) == 1 ? Result<void>() : failure();
  }

  void start() override {
    tell("enable\n");
    started_ = std::chrono::steady_clock::now();
  }
  void stop() override {
    tell("disable\n");
    window_ = std::chrono::steady_clock::now() - started_;
  }

  Result<record::FoldedStacks> finish() override {
    if (!perf_ || (perf_->signal(SIGINT) && !perf_->ended(kPerfPatience))) {
      return failure();
    }
    std::vector<std::string> command{"perf", "script", "--input=" + data_.string(), "--no-inline",
                                     "--fields=ip,sym,dso"};
    if (follows_switches_) {
      command.back() += ",tid,time,period";
      command.emplace_back("--show-switch-events");
    }
    TRY(cluster::output_of(command, {.output_file = script_,
                                     .environment = {{"DEBUGINFOD_URLS", ""}},
                                     .timeout = kPerfPatience}));
    std::ifstream script(script_);
    if (!follows_switches_) {
      return demangled(fold_perf_script(script));
    }
    std::error_code ignored;
    const bool is_cut_short = std::filesystem::file_size(data_, ignored) >= kSwitchBytesMax;
    return as_samples(
        demangled(fold_blocked_time(script, is_cut_short ? window_ : std::chrono::nanoseconds{0})),
        interval_);
  }

  [[nodiscard]] std::string_view tool() const override { return "perf"; }
  [[nodiscard]] bool samples_kernel() const override { return kernel_; }
  [[nodiscard]] bool has_only_waits() const override { return follows_switches_; }

 private:
  /// Starts disabled, and takes commands at its standard input, a socket.
  [[nodiscard]] std::vector<std::string> record_command(const ProfilerOptions& options) const {
    std::vector<std::string> words{"perf",
                                   "record",
                                   "--no-buildid",
                                   "--no-buildid-cache",
                                   "--no-bpf-event",
                                   "--delay=-1",
                                   "--control=fd:0,0",
                                   fmt::format("--pid={}", fmt::join(options.processes, ",")),
                                   "--output=" + data_.string()};
    if (follows_switches_) {
      // Threads block in the C library, which has no frame pointers. The period is a prime, since
      // a thread's waits come in cycles, and one that perf adapts falls into step with them.
      words.insert(words.end(), {"--event=context-switches", "--count=17", "--switch-events",
                                 "--call-graph=dwarf,4096", "--mmap-pages=64",
                                 fmt::format("--max-size={}B", kSwitchBytesMax)});
    } else {
      words.insert(words.end(), {"--event=cpu-clock", "--call-graph=fp", "--mmap-pages=32",
                                 fmt::format("--count={}", options.interval.count())});
    }
    if (!kernel_) {  // Recent kernels check the permission for call chains separately.
      words.insert(words.end(), {"--all-user", "--user-callchains"});
    }
    return words;
  }

  void tell(std::string_view command) const {
    (void)::send(control_.get(), command.data(), command.size(), MSG_NOSIGNAL | MSG_DONTWAIT);
  }

  [[nodiscard]] Error failure() const {
    const auto log = read_file(log_);
    std::string said = log ? log->substr(0, kMessageBytesMax) : "";
    std::ranges::replace(said, '\n', ' ');
    std::error_code ignored;
    if (said.empty() && std::filesystem::space(log_.parent_path(), ignored).available == 0) {
      said =
          fmt::format("no space left in {}; set TMPDIR", log_.parent_path().parent_path().string());
    }
    return Error::io("perf record failed: {}", strip_blanks(said));
  }

  std::filesystem::path data_;
  std::filesystem::path log_;
  std::filesystem::path script_;
  std::chrono::nanoseconds interval_;
  bool follows_switches_;
  std::chrono::steady_clock::time_point started_;
  std::chrono::nanoseconds window_{0};
  bool kernel_ = try_sampling(Sampled::kKernelToo) == 0;
  FileDescriptor control_;
  std::optional<cluster::Process> perf_;
};

}  // namespace

Result<void> check_perf() {
  if (!cluster::find_program("perf")) {
    return Error::not_found("perf is missing").advise("run: apt-get install linux-perf");
  }
  const int error = try_sampling(Sampled::kUserSpace);
  if (error == 0) {
    return {};
  }
  int paranoid = 0;
  std::ifstream("/proc/sys/kernel/perf_event_paranoid") >> paranoid;
  if (paranoid > 2) {
    return Error::unsupported("kernel.perf_event_paranoid is {}", paranoid)
        .advise("run: sudo sysctl kernel.perf_event_paranoid=1");
  }
  return Error::io("perf_event_open failed ({})", std::strerror(error))
      .advise("in a container, add --cap-add PERFMON");
}

Result<std::unique_ptr<Profiler>> attach_perf(const ProfilerOptions& options) {
  TRY(check_perf());
  if (options.is_wall_clock && try_sampling(Sampled::kKernelToo) != 0) {
    return Error::unsupported("context switches need kernel.perf_event_paranoid=1");
  }
  auto profiler = std::make_unique<PerfProfiler>(options);
  TRY(profiler->attach(options));
  return std::unique_ptr<Profiler>(std::move(profiler));
}

}  // namespace raftperf::observe
