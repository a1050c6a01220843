// SPDX-License-Identifier: Apache-2.0
#include "observe/goroutine_profiler.h"

#include <fmt/format.h>
#include <sys/socket.h>
#include <sys/un.h>

#include <cerrno>
#include <utility>

#include "base/files.h"

namespace raftperf::observe {
namespace {

class GoroutineProfiler final : public Profiler {
 public:
  GoroutineProfiler(std::string path, ProfilerOptions options)
      : path_(std::move(path)), options_(std::move(options)) {}

  void start() override {
    sockaddr_un address{.sun_family = AF_UNIX, .sun_path = {}};
    path_.copy(address.sun_path, sizeof address.sun_path - 1);
    const timeval patience{.tv_sec = 10, .tv_usec = 0};
    (void)::setsockopt(socket_.get(), SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof patience);
    if (::connect(socket_.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address) !=
        0) {
      error_ = errno;
    }
  }

  void stop() override { (void)::shutdown(socket_.get(), SHUT_WR); }

  Result<record::FoldedStacks> finish() override {
    if (error_ != 0) {
      return system_error(path_, error_);
    }
    TRY_ASSIGN(const std::string text, read_all(socket_.get(), "the node's profile"));
    if (text.empty()) {
      return Error::unavailable("the node ended before it sent its profile");
    }
    const std::filesystem::path file = options_.scratch / "goroutines.folded";
    TRY(write_file(file, text));
    TRY_ASSIGN(record::FoldedStacks stacks, record::read_folded_stacks(file));
    return as_samples(std::move(stacks), options_.interval);
  }

  [[nodiscard]] std::string_view tool() const override { return "the Go runtime"; }
  [[nodiscard]] bool samples_kernel() const override { return true; }

 private:
  const std::string path_;
  const ProfilerOptions options_;
  const FileDescriptor socket_{::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0)};
  int error_ = 0;
};

}  // namespace

std::unique_ptr<Profiler> attach_to_goroutines(const ProfilerOptions& options) {
  for (const pid_t process : options.processes) {
    std::string path = fmt::format("/proc/{}/cwd/wall-clock.sock", process);
    if (std::error_code ignored; std::filesystem::is_socket(path, ignored)) {
      return std::make_unique<GoroutineProfiler>(std::move(path), options);
    }
  }
  return nullptr;
}

}  // namespace raftperf::observe
