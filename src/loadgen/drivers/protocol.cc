// SPDX-License-Identifier: Apache-2.0
#include "drivers/protocol.h"

#include <array>

namespace raftperf::drivers {

#define RAFTPERF_PROTOCOL(name) extern const Protocol name;
#include "drivers/protocols.inc"
#undef RAFTPERF_PROTOCOL

std::span<const Protocol* const> all_protocols() {
  static constexpr std::array kAll{
#define RAFTPERF_PROTOCOL(name) &(name),
#include "drivers/protocols.inc"
#undef RAFTPERF_PROTOCOL
  };
  return kAll;
}

const Protocol& protocol_named(std::string_view name) {
  static constexpr Protocol kUnregistered{};
  for (const Protocol* protocol : all_protocols()) {
    if (protocol->name == name) {
      return *protocol;
    }
  }
  return kUnregistered;
}

std::vector<std::string> status_protocols() {
  std::vector<std::string> names;
  for (const Protocol* protocol : all_protocols()) {
    if (protocol->make_probes != nullptr) {
      names.emplace_back(protocol->name);
    }
  }
  return names;
}

}  // namespace raftperf::drivers
