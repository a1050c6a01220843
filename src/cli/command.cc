// SPDX-License-Identifier: Apache-2.0
#include "cli/command.h"

#include <atomic>
#include <cstdlib>

#include "engine/worker_thread.h"

namespace raftperf::cli {
namespace {

constexpr std::array kSignals{SIGINT, SIGTERM, SIGHUP};
std::atomic<run::Signals*> current{nullptr};
std::atomic<bool> interrupted{false};
static_assert(std::atomic<run::Signals*>::is_always_lock_free);

// Only atomic stores: safe in a signal handler.
void on_signal(int) {
  interrupted = true;
  run::Signals* signals = current.load();
  if (signals == nullptr) {
    return;
  }
  if (signals->stopping()) {
    signals->abandon();
  } else {
    signals->stop();
  }
}

}  // namespace

int refused(std::string_view why, int status) {
  say(stderr, "raftperf: {}\n", why);
  return interrupted ? kInterrupted : status;
}

Interrupts::Interrupts(run::Signals& signals) {
  current = &signals;
  struct sigaction action {};
  action.sa_handler = on_signal;
  sigemptyset(&action.sa_mask);
  for (std::size_t i = 0; i < kSignals.size(); ++i) {
    ::sigaction(kSignals[i], nullptr, &before_[i]);
    if (kSignals[i] != SIGHUP || before_[i].sa_handler != SIG_IGN) {
      ::sigaction(kSignals[i], &action, nullptr);
    }
  }
}

Interrupts::~Interrupts() {
  for (std::size_t i = 0; i < kSignals.size(); ++i) {
    ::sigaction(kSignals[i], &before_[i], nullptr);
  }
  current = nullptr;
}

Place Place::find() {
  Place place;
  std::error_code ignored;
  // On a machine of a fleet a launcher starts us, maybe through a loader of its own.
  const char* program = std::getenv("RAFTPERF_PROGRAM");
  place.executable = program != nullptr ? std::filesystem::path(program)
                                        : std::filesystem::read_symlink("/proc/self/exe", ignored);
  place.build = place.executable.parent_path();
  place.root = std::filesystem::current_path(ignored);
  for (auto folder = place.build; folder.has_relative_path(); folder = folder.parent_path()) {
    // The file, since a build folder has a systems/ too.
    if (std::filesystem::is_regular_file(folder / "systems" / "README.md", ignored)) {
      place.root = folder;
      break;
    }
  }
  if (const char* root = std::getenv("RAFTPERF_ROOT"); root != nullptr) {
    place.root = root;
  }
  const char* env = std::getenv("RAFTPERF_ENV");
  place.env = env != nullptr              ? std::filesystem::path(env)
              : place.root == place.build ? std::filesystem::current_path(ignored) / ".env"
                                          : place.root / ".env";
  return place;
}

}  // namespace raftperf::cli
