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
#include "observe/perf_script.h"

namespace raftperf::observe {
namespace {

constexpr std::chrono::milliseconds kPerfPatience{120'000};
constexpr std::size_t kMessageBytesMax = 200;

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
  explicit PerfProfiler(const std::filesystem::path& scratch)
      : data_(scratch / "perf.data"), log_(scratch / "perf.log"), script_(scratch / "perf.txt") {}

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

  void start() override { tell("enable\n"); }
  void stop() override { tell("disable\n"); }

  Result<record::FoldedStacks> finish() override {
    if (!perf_ || (perf_->signal(SIGINT) && !perf_->ended(kPerfPatience))) {
      return failure();
    }
    TRY(cluster::output_of(
        {"perf", "script", "--input=" + data_.string(), "--fields=ip,sym,dso", "--no-inline"},
        {.output_file = script_,
         .environment = {{"DEBUGINFOD_URLS", ""}},
         .timeout = kPerfPatience}));
    std::ifstream script(script_);
    return demangled(fold_perf_script(script));
  }

  [[nodiscard]] std::string_view tool() const override { return "perf"; }
  [[nodiscard]] bool samples_kernel() const override { return kernel_; }

 private:
  /// Starts disabled, and takes commands at its standard input, a socket.
  [[nodiscard]] std::vector<std::string> record_command(const ProfilerOptions& options) const {
    std::vector<std::string> words{"perf",
                                   "record",
                                   "--no-buildid",
                                   "--no-buildid-cache",
                                   "--no-bpf-event",
                                   "--event=cpu-clock",
                                   "--call-graph=fp",
                                   "--delay=-1",
                                   "--control=fd:0,0",
                                   "--mmap-pages=32",
                                   fmt::format("--count={}", options.interval.count()),
                                   fmt::format("--pid={}", fmt::join(options.processes, ",")),
                                   "--output=" + data_.string()};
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
  auto profiler = std::make_unique<PerfProfiler>(options.scratch);
  TRY(profiler->attach(options));
  return std::unique_ptr<Profiler>(std::move(profiler));
}

}  // namespace raftperf::observe
