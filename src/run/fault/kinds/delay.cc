// SPDX-License-Identifier: Apache-2.0
//
// Faults that delay the packets of a link or the syncs of a disk.
#include <fmt/format.h>

#include "base/units.h"
#include "fault/effect.h"
#include "fault/emulated_network.h"

namespace raftperf::fault {
namespace {

using namespace std::chrono_literals;

/// 0 if the argument is no duration.
std::chrono::nanoseconds delay_of(const Fault& fault) {
  const auto delay = parse_duration(fault.argument);
  return delay ? *delay : 0ns;
}

class SlowLink final : public Effect {
 public:
  using Effect::Effect;

  Result<void> inject() override {
    log(cluster::EventCode::kFaultInjected);
    TRY(add(delay_of(fault_)));
    const auto measured = controls_.network->measure(links().front(), 1);
    injection_.confirmed = measured && *measured >= delay_of(fault_);
    injection_.evidence =
        measured ? fmt::format("round trip {:.1f} ms",
                               std::chrono::duration<double, std::milli>(*measured).count())
                 : measured.error();
    return {};
  }

  Result<void> heal() override {
    log(cluster::EventCode::kFaultHealed);
    return add(-delay_of(fault_));
  }

 private:
  Result<void> add(std::chrono::nanoseconds delay) {
    for (const Link& link : links()) {
      TRY(controls_.network->add_delay(link, delay));
    }
    return {};
  }
};

class SlowDisk final : public Effect {
 public:
  using Effect::Effect;

  Result<void> inject() override {
    log(cluster::EventCode::kFaultInjected);
    return supervise(for_targets(fmt::format("delay-syncs {}", delay_of(fault_).count())));
  }

  Result<void> heal() override {
    log(cluster::EventCode::kFaultHealed);
    return undo_and_confirm("syncs delayed");
  }
};

Result<void> parse_delay(Fault& fault) {
  return delay_of(fault) >= 100us && delay_of(fault) <= 2s
             ? Result<void>()
             : Error::invalid("expected a delay from 100us to 2s");
}

}  // namespace

extern const Kind kSlowLink{
    .needs = {.link_delay = true}, .parse = parse_delay, .make = make_effect<SlowLink>};
extern const Kind kSlowDisk{
    .needs = {.sync_delay = true}, .parse = parse_delay, .make = make_effect<SlowDisk>};

}  // namespace raftperf::fault
