// SPDX-License-Identifier: Apache-2.0
#include "measure/read_back.h"

#include <algorithm>
#include <thread>

#include "base/collections.h"
#include "check/value_audit.h"
#include "drivers/http/http_message.h"
#include "drivers/key_value.h"
#include "drivers/protocol.h"
#include "measure/node_logs.h"
#include "measure/replica_access.h"
#include "measure/single_requests.h"
#include "plan/plan_workload.h"
#include "record/secrets.h"

namespace raftperf::run {
namespace {

using ReadClock = std::chrono::steady_clock;

constexpr std::chrono::seconds kReadTimeWhenInterrupted{3};
/// The wait for a follower whose reads the system definition does not promise.
constexpr std::chrono::seconds kFollowerPatience{1};
constexpr std::chrono::milliseconds kMarkerPollInterval{20};
constexpr const char* kNoMarker = "a write that was made after the load did not appear";

class ValueReader {
 public:
  ValueReader(const SessionContext& context, Patience patience, RunPlan plan,
              const ExpectedKeys& expected, std::vector<int> caught_up)
      : context_(context),
        plan_(at_leader(context, std::move(plan))),
        expected_(expected),
        caught_up_(std::move(caught_up)),
        patience_(std::move(patience)) {
    plan_.driver.digests_values = true;
  }

  record::CheckRecord check(record::VerificationRecord& record) {
    const std::vector<int> members = members_to_read();
    const auto deadline = ReadClock::now() + (context_.signals.stopping() ? kReadTimeWhenInterrupted
                                                                          : plan_.check_timeout);
    // Each pass may use its share of the time that remains.
    const auto until = [deadline](std::size_t passes) {
      const auto now = ReadClock::now();
      return now + (deadline - now) / static_cast<int>(passes);
    };
    std::vector passes{read_as_client(until(members.size() + 1))};
    for (std::size_t i = 0; i < members.size() && passes.front().has_passed(); ++i) {
      if (auto pass = read_member(members[i], until(members.size() - i))) {
        passes.push_back(*std::move(pass));
      }
    }
    return judge_values(audit_, passes, record);
  }

 private:
  [[nodiscard]] int client_node() const { return std::max(0, plan_.leader); }
  [[nodiscard]] bool has_local_path() const {
    return plan_.driver.settings.contains("local_read_path");
  }
  [[nodiscard]] bool is_caught_up(int node) const { return contains(caught_up_, node); }

  [[nodiscard]] load::Duration read_patience() const {
    return std::max<load::Duration>(patience_.standstill / 2, 2 * plan_.timeout);
  }

  [[nodiscard]] std::vector<int> members_to_read() const {
    std::vector<int> members;
    const auto views =
        context_.monitor ? context_.monitor->nodes() : std::vector<cluster::NodeView>();
    for (int node = 0; node < std::ssize(plan_.driver.nodes); ++node) {
      const auto index = static_cast<std::size_t>(node);
      const bool runs = caught_up_.empty()
                            ? patience_.should_answer(index) &&
                                  (index >= views.size() ||
                                   views[index].contact != cluster::NodeView::Contact::kGone)
                            : is_caught_up(node);
      if (runs && plan_.send_to != load::SendTo::kGiven &&
          (node != client_node() || has_local_path())) {
        members.push_back(node);
      }
    }
    return members;
  }

  [[nodiscard]] bool is_intact(const ExpectedValue& expected, std::uint64_t digest) const {
    load::Operation write{.value_size = plan_.workload.value_size, .stream = expected.stream};
    std::string payload(write.value_size, '\0');
    return !audit_.compares_contents ||
           std::ranges::any_of(expected.values, [&](std::uint64_t value) {
             write.value = value;
             if (audit_.is_templated) {
               drivers::write_letters(write, payload.data(), payload.size());
             } else {
               load::write_payload(write, std::as_writable_bytes(std::span(payload)));
             }
             return drivers::digest_of(payload, payload.size()) == digest;
           });
  }

  [[nodiscard]] std::string redacted(const std::string& error) const {
    return record::server_line(without_known_credentials(context_, error));
  }

  /// With `pass.node`, replies of other nodes do not count.
  void read_keys(const RunPlan& plan, ReadClock::time_point until, ValuePass& pass) const {
    const auto done = [&](const load::Operation& read, const load::Completion& found,
                          load::TimePoint /*sent*/, load::TimePoint /*now*/) {
      const int node = static_cast<int>(read.node);
      pass.owner = node == pass.owner ? node : -1;
      if (pass.node >= 0 && node != pass.node) {
        pass.problem = "it stopped serving reads";
      } else if (found.missing) {
        pass.missing.push_back(read.key);
      } else if (is_intact(expected_.value_of(read.key), found.value)) {
        ++pass.intact;
      } else {
        pass.changed.push_back(read.key);
      }
    };
    const auto visited =
        visit_keys(plan, *context_.factory, context_.signals,
                   {.count = expected_.size(),
                    .key_at = [this](std::uint64_t position) { return expected_.key_at(position); },
                    .read = true,
                    .patience = read_patience(),
                    .outlasts_stop = true,
                    .until = until,
                    .done = done});
    if (!visited) {
      pass.problem = redacted(visited.error());
    }
  }

  /// Reads the marker once. None if no further attempt should be made.
  using MarkerRead = std::function<std::optional<load::Completion>()>;

  /// Whether `read` comes to return a key that was written after all others. The copy that it reads
  /// from has then caught up.
  bool returns_marker(const MarkerRead& read, load::Duration patience) {
    const std::uint64_t key = plan_.numbering.first;
    if (!is_marker_new_) {
      const auto earlier = read();
      if (!earlier) {
        return false;
      }
      is_marker_new_ = earlier->missing;
      // If this fails, no node returns the marker.
      (void)write_own_keys(context_, plan_, {key, key + 1}, expected_.sent().id);
    }
    const auto deadline =
        ReadClock::now() + (context_.signals.stopping() ? kFollowerPatience : patience);
    for (auto found = read(); found; found = read()) {
      if (found->outcome == load::Outcome::kOk && !found->missing) {
        const bool is_ours = is_intact({expected_.sent().id, {key, key}}, found->value);
        audit_.has_intact_marker = audit_.has_intact_marker || is_ours;
        if (is_ours || *is_marker_new_) {
          return true;
        }
      }
      if (ReadClock::now() >= deadline || context_.signals.abandoning()) {
        break;
      }
      std::this_thread::sleep_for(kMarkerPollInterval);
    }
    return false;
  }

  ValuePass read_as_client(ReadClock::time_point until) {
    ValuePass pass{.owner = reads_own_copy_ ? client_node() : -1};
    const MarkerRead read = [&] {
      std::optional<load::Completion> reply;
      const auto keep = [&reply](const load::Operation& /*read*/, const load::Completion& found,
                                 load::TimePoint /*sent*/,
                                 load::TimePoint /*now*/) { reply = found; };
      const auto visited = visit_keys(plan_, *context_.factory, context_.signals,
                                      {.first = plan_.numbering.first,
                                       .count = 1,
                                       .read = true,
                                       .patience = read_patience(),
                                       .outlasts_stop = true,
                                       .done = keep});
      pass.problem = visited ? "" : redacted(visited.error());
      return reply;
    };
    if (!returns_marker(read, read_patience()) && context_.plan.reads_may_be_stale &&
        pass.problem.empty()) {
      pass.problem = kNoMarker;
    }
    if (pass.problem.empty()) {
      read_keys(plan_, until, pass);
    }
    return pass;
  }

  /// Unlike a pass over keys, this follows no redirect.
  [[nodiscard]] load::Completion read_marker_at(const RunPlan& plan) const {
    drivers::DriverConfig config = driver_config(plan);
    config.reads = true;
    config.connections = config.in_flight_max = 1;
    const Signals uninterrupted;
    SingleRequests requests(config, uninterrupted);
    return requests.connect(*context_.factory)
               ? requests.send({.kind = OperationKind::kGet,
                                .node = static_cast<std::uint32_t>(plan.leader),
                                .value_size = config.value_size,
                                .key = plan.numbering.first},
                               plan.timeout)
               : load::Completion{.outcome = load::Outcome::kRejected};
  }

  /// None if the node does not serve reads, and need not.
  std::optional<ValuePass> read_member(int node, ReadClock::time_point until) {
    RunPlan plan = plan_;
    plan.leader = node;
    if (has_local_path()) {
      plan.driver.settings["read_path"] = plan_.driver.settings.at("local_read_path");
    }
    const bool must_serve = reads_own_copy_ || has_local_path();
    const MarkerRead read = [&] {
      const load::Completion found = read_marker_at(plan);
      return must_serve || found.outcome == load::Outcome::kOk ? std::optional(found)
                                                               : std::nullopt;
    };
    ValuePass pass{.node = node, .owner = must_serve ? node : -1};
    if (returns_marker(read, must_serve ? patience_.standstill : kFollowerPatience)) {
      read_keys(plan, until, pass);
    } else if (must_serve) {
      pass.problem = kNoMarker;
    } else {
      return std::nullopt;
    }
    return pass;
  }

  const SessionContext& context_;
  RunPlan plan_;
  const ExpectedKeys& expected_;
  std::vector<int> caught_up_;
  const Patience patience_;
  ValueAudit audit_{.keys = expected_.size(),
                    .compares_contents = can_compare_contents(context_),
                    .is_templated = drivers::protocol_named(context_.plan.protocol).is_templated()};
  const bool reads_own_copy_ =
      drivers::protocol_named(context_.plan.status_protocol.protocol).reads_own_copy &&
      !context_.plan.status_protocol.via_proxy;
  /// False if an earlier run has left a marker under the same key. None until it is written.
  std::optional<bool> is_marker_new_;
};

}  // namespace

bool can_read_keys(const SessionContext& context) {
  const drivers::Protocol& protocol = drivers::protocol_named(context.plan.protocol);
  const bool has_read =
      protocol.is_templated()
          ? context.load.driver.settings.contains(std::string(protocol.requests->read_key))
          : protocol.reads_own_copy;
  // A cache may keep an old answer for ever.
  const bool may_be_cached =
      context.plan.reads_may_be_stale && context.load.send_to == load::SendTo::kGiven;
  return context.load.workload.kind == OperationKind::kSet && has_read && !may_be_cached;
}

bool can_compare_contents(const SessionContext& context) {
  const drivers::SettingMap& settings = context.load.driver.settings;
  const auto encodes = settings.find("encodes_values");
  const bool names_value = context.plan.protocol != "grpc" || settings.contains("read_value");
  return (encodes == settings.end() || encodes->second != "true") && names_value &&
         has_payload(context.load, *context.factory);
}

std::optional<std::uint64_t> overwrite_key(const SessionContext& context, const RunPlan& plan) {
  if (!can_read_keys(context)) {
    return std::nullopt;
  }
  const std::uint64_t stream = new_stream();
  for (const std::uint64_t tag : {stream ^ 1U, stream}) {
    const auto unknown = write_own_keys(context, plan, {kOverwrittenKey, kOverwrittenKey + 1}, tag);
    if (!unknown || *unknown > 0) {  // Such an attempt could be applied at any later time.
      return std::nullopt;
    }
  }
  return stream;
}

record::CheckRecord read_back(const SessionContext& context, const FailureCheck& failures,
                              RunPlan plan, const ExpectedKeys& expected,
                              const std::vector<int>& caught_up,
                              record::VerificationRecord& record) {
  return expected.size() == 0 ? record::CheckRecord{.name = "values"}
                              : ValueReader(context, patience_of(context, failures),
                                            std::move(plan), expected, caught_up)
                                    .check(record);
}

}  // namespace raftperf::run
