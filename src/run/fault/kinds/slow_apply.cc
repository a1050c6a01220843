// SPDX-License-Identifier: Apache-2.0
//
// A node whose state machine takes longer for each write (wire/SPEC.md section 11).
#include <fmt/format.h>

#include <algorithm>

#include "base/units.h"
#include "fault/effect.h"

namespace raftperf::fault {
namespace {

using namespace std::chrono_literals;

class SlowApply final : public Effect {
 public:
  using Effect::Effect;

  Result<void> inject() override {
    TRY_ASSIGN(probes_, cluster::make_probes(controls_.status, controls_.status_nodes));
    log(cluster::EventCode::kFaultInjected);
    TRY_ASSIGN(delayed_before_, set_delay(parse_duration(fault_.argument).value()));
    return {};
  }

  Result<void> heal() override {
    log(cluster::EventCode::kFaultHealed);
    const auto asked = std::chrono::steady_clock::now();
    const auto delayed = set_delay(0ns);
    if (!delayed) {
      injection_.evidence = controls_.redact(delayed.error());
      // An early error means that the process has ended, and the delay with it.
      return std::chrono::steady_clock::now() - asked < timeout() ? Result<void>()
                                                                  : delayed.failure();
    }
    // A node that was restarted meanwhile counts from 0.
    const std::uint64_t affected = *delayed - std::min(*delayed, delayed_before_);
    injection_.confirmed = affected > 0;
    injection_.affected = affected;
    injection_.evidence = fmt::format("{} writes delayed", affected);
    return {};
  }

 private:
  /// A library that applies on its only thread responds once it has finished a batch.
  [[nodiscard]] std::chrono::milliseconds timeout() const {
    return std::chrono::ceil<std::chrono::milliseconds>(3 * controls_.patience);
  }

  Result<std::uint64_t> set_delay(std::chrono::nanoseconds delay) {
    return probes_.at(static_cast<std::size_t>(targets_.front()))->delay_apply(delay, timeout());
  }

  cluster::Probes probes_;
  std::uint64_t delayed_before_ = 0;
};

Result<void> parse_apply_delay(Fault& fault) {
  const auto delay = parse_duration(fault.argument);
  return delay && *delay >= 10us && *delay <= 1s
             ? Result<void>()
             : Error::invalid("expected a time per write from 10us to 1s");
}

}  // namespace

extern const Kind kSlowApply{
    .needs = {.apply_delay = true}, .parse = parse_apply_delay, .make = make_effect<SlowApply>};

}  // namespace raftperf::fault
