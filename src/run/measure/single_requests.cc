// SPDX-License-Identifier: Apache-2.0
#include "measure/single_requests.h"

#include <poll.h>

namespace raftperf::run {

SingleRequests::SingleRequests(drivers::DriverConfig config, const Signals& signals)
    : config_(std::move(config)),
      signals_(signals),
      worker_({.mode = load::LoadMode::kClosed,
               .window = {.end = std::chrono::seconds{1}},
               .nodes = static_cast<std::uint32_t>(config_.nodes.size())},
              nullptr, clock_),
      sink_(worker_, this),
      down_(config_.nodes.size()) {}

Result<void> SingleRequests::connect(const drivers::DriverFactory& factory) {
  TRY_ASSIGN(driver_, factory.create(config_));
  return driver_->connect(sink_);
}

load::Completion SingleRequests::send(load::Operation operation, load::Duration timeout) {
  operation.id = load::OperationId(0, ++generation_);
  completion_.reset();
  const load::TimePoint deadline = clock_.now() + timeout;
  bool sent = false;
  while (!completion_ && clock_.now() < deadline && !signals_.stopping() &&
         (sent || !down_[operation.node])) {
    sent = sent || driver_->submit({&operation, 1}) == 1;
    poll();
    if (completion_ && completion_->outcome == load::Outcome::kRejected &&
        completion_->reason == load::Reason::kUnprocessed) {
      operation.id = load::OperationId(0, ++generation_);
      completion_.reset();
      sent = false;
    }
  }
  return completion_.value_or(
      load::Completion{.outcome = sent ? load::Outcome::kUnknown : load::Outcome::kRejected,
                       .reason = sent ? load::Reason::kTimeout : load::Reason::kNotLeader});
}

std::uint32_t SingleRequests::settled_connections(load::Duration quiet) {
  std::uint32_t live = 0;
  for (auto since = clock_.now(); clock_.now() - since < quiet;) {
    poll();
    if (const std::uint32_t now = driver_->transport().connections_live; now != live) {
      live = now;
      since = clock_.now();
    }
  }
  return live;
}

void SingleRequests::completed(const load::Completion& completion,
                               const load::Arrival& /*arrival*/) {
  if (completion.id == load::OperationId(0, generation_)) {
    completion_ = completion;
  }
}

void SingleRequests::poll() {
  pollfd waiting{.fd = driver_->wait_descriptor(), .events = POLLIN, .revents = 0};
  (void)::poll(&waiting, 1, 1);
  driver_->poll();
}

}  // namespace raftperf::run
