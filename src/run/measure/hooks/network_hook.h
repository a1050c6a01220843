// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <utility>

#include "fault/emulated_network.h"
#include "measure/hooks/hook.h"

namespace raftperf::run {

/// Adds the relay's statistics of the window to the measurement of an emulated network.
class NetworkHook final : public Hook {
 public:
  /// `relay` may be null.
  NetworkHook(record::NetworkRecord measured, fault::Relay* relay)
      : measured_(std::move(measured)), relay_(relay) {}

  void window_started() override {
    if (relay_ != nullptr) {
      (void)relay_->take_statistics();
    }
  }
  void window_ended() override {
    if (relay_ != nullptr) {
      measured_.relay = relay_->take_statistics();
    }
  }
  [[nodiscard]] const record::NetworkRecord& measured() const { return measured_; }

 private:
  record::NetworkRecord measured_;
  fault::Relay* relay_;
};

}  // namespace raftperf::run
