// SPDX-License-Identifier: Apache-2.0
#include "cli/command.h"

#include <atomic>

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

}  // namespace raftperf::cli
