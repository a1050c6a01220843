// SPDX-License-Identifier: Apache-2.0
//
// Faults that drop all or some of the packets between nodes.
#include <cmath>

#include "base/units.h"
#include "fault/effect.h"
#include "fault/link_set.h"

namespace raftperf::fault {
namespace {

constexpr int kAllPackets = 1000;

/// Parses a text such as "2.5%"; 0 if it is no percentage from 0.1 to 100.
int per_mille_of(std::string_view text) {
  const double percent =
      text.ends_with('%') ? parse_digits<double>(text.substr(0, text.size() - 1)).value_or(0) : 0;
  return percent >= 0.1 && percent <= 100 ? static_cast<int>(std::lround(percent * 10)) : 0;
}

class PacketDrop final : public Effect {
 public:
  using Effect::Effect;

  Result<void> inject() override {
    log(cluster::EventCode::kFaultInjected);
    LinkSet directed;
    for (const Link& link : links()) {
      directed.merge(links_among({link.first, link.second}));
    }
    return supervise(drop_commands(directed, per_mille(), controls_.nodes.keepers()));
  }

  Result<void> heal() override {
    log(cluster::EventCode::kFaultHealed);
    return undo_and_confirm("packets dropped");
  }

  [[nodiscard]] bool removes_node() const override {
    return per_mille() == kAllPackets && fault_.target() != Target::kLink;
  }

 private:
  [[nodiscard]] int per_mille() const {
    return fault_.argument.empty() ? kAllPackets : per_mille_of(fault_.argument);
  }
};

Result<void> parse_loss(Fault& fault) {
  const bool takes_none = name_of(fault).example.empty();
  return takes_none || per_mille_of(fault.argument) > 0
             ? Result<void>()
             : Error::invalid("expected a loss from 0.1% to 100%");
}

Result<void> check_filters(const Fault& /*fault*/, const Controls& controls) {
  TRY(SupervisedFault::apply_to_all(controls.nodes.keepers(), "check-filter"));
  return {};
}

}  // namespace

extern const Kind kPacketDrop{.needs = {.packet_filter = true},
                              .tests = "partitions",
                              .parse = parse_loss,
                              .prepare = check_filters,
                              .make = make_effect<PacketDrop>};

}  // namespace raftperf::fault
