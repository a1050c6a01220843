// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <array>
#include <utility>

#include "load/judgement.h"

namespace raftperf::load {

std::string_view words_of(std::string_view code) noexcept {
  using Words = std::pair<std::string_view, std::string_view>;
  constexpr std::array kWords{
      Words{"books", "request counters do not reconcile"},
      Words{"driver_stamps", "responses have impossible timestamps"},
      Words{"few_scheduled", "there were too few operations"},
      Words{"fault_missed", "the planned fault did not happen"},
      Words{"histogram_overflow", "latencies are longer than the run"},
      Words{"rig_late", "operations were not sent in time"},
      Words{"rig_share_p50", "the load generator delayed p50"},
      Words{"rig_share_p99", "the load generator delayed p99"},
      Words{"lag_p99", "operations were sent late"},
      Words{"read_delay_p99", "responses were read late"},
      Words{"turn_gap_p99", "responses may have been read late"},
      Words{"shared_timestamps", "client pauses may count as service time"},
      Words{"client_paused", "the load generator was paused"},
      Words{"client_bound", "the load generator was too busy"},
      Words{"client", "one client's measurement is unreliable"},
      Words{"client_lost", "a client was lost"},
      Words{"unsent_at_start", "the warm-up left operations unsent"},
      Words{"backlog_at_start", "the warm-up left a backlog"},
      Words{"drift", "p50 changed during the run"},
      Words{"little", "latency is inconsistent with the requests in flight"},
      Words{"steal", "the hypervisor took CPU time"},
      Words{"throttled", "a CPU quota stopped the load generator"},
      Words{"quota", "the database came close to its quota"},
      Words{"neighbour", "other programs competed for the CPU"},
      Words{"jit", "the JVM was still compiling"},
      Words{"step", "some steps could not be measured"},
      Words{"cap_bound", "--max-inflight held operations back"},
      Words{"acknowledged_missing", "acknowledged writes are missing"},
      Words{"replicas_differ", "the nodes hold different data"},
      Words{"replies_unasked", "unsolicited responses arrived"},
      Words{"node_exited", "a node exited"},
      Words{"node_down", "a node was down"},
      Words{"leader_changed", "the leader changed"},
      Words{"leader_elsewhere", "the leader was not the requested node"},
      Words{"read_misses", "reads found no key"},
      Words{"relay_overloaded", "the packet relay was overloaded"},
      Words{"relay_late", "the packet relay delivered late"},
      Words{"rtt_off_target", "the emulated round trip missed its target"},
      Words{"access_denied", "the server denied access during the run"},
      Words{"failed", "operations failed"},
      Words{"dropped", "operations were never sent"},
      Words{"achieved", "the offered rate was not achieved"}};
  const auto found = std::find_if(kWords.begin(), kWords.end(),
                                  [code](const Words& each) { return each.first == code; });
  return found == kWords.end() ? code : found->second;
}

}  // namespace raftperf::load
