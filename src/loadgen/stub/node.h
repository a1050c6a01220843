// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "base/periodic_pause.h"
#include "stub/logs.h"
#include "wire/cpp/frame.h"
#include "wire/cpp/server_session.h"
#include "wire/cpp/state.h"

namespace raftperf::stub {

enum class Service : std::uint8_t {
  kNone,         ///< Answered at once.
  kCapacity,     ///< One server in order of arrival, `capacity` operations a second.
  kFixed,        ///< One server in order of arrival, always `service_time`.
  kExponential,  ///< One server in order of arrival, `service_time` on average.
};

struct ServicePlan {
  Service service = Service::kNone;
  std::uint64_t capacity_micro_hertz = 0;
  std::chrono::nanoseconds service_time{0};
  std::uint64_t seed = 1;
  std::chrono::nanoseconds delay{0};       ///< Added to each answer, as by infinitely many servers.
  PausePlan pause{};                       ///< Its time counts from the first operation.
  std::chrono::nanoseconds apply_time{0};  ///< Of each write, before the service.
};

/// When the answer to each operation is due. Due times of served operations never
/// decrease, nor do those of refused ones. One thread.
class ServiceTimes {
 public:
  explicit ServiceTimes(const ServicePlan& plan) noexcept;

  /// True if every answer is due when its operation arrives.
  [[nodiscard]] bool immediate() const noexcept { return immediate_; }

  /// When the answer to an operation that arrived at `arrival` is due, and the server
  /// busy until then. REQUIRES: arrivals never decrease.
  TimePoint serve(TimePoint arrival) noexcept;

  /// The same for an operation that is refused: it waits for no server.
  [[nodiscard]] TimePoint refuse(TimePoint arrival) const noexcept { return arrival + plan_.delay; }

 private:
  std::chrono::nanoseconds next_service_time() noexcept;

  ServicePlan plan_;
  bool immediate_;
  PeriodicPause pause_;
  std::optional<TimePoint> first_arrival_;
  TimePoint free_at_{};
  std::uint64_t remainder_ = 0;  ///< Of 10^15 / capacity, so that the rate stays exact.
  std::uint64_t draws_ = 0;
};

/// A stretch of time, counted from the first operation.
struct Window {
  std::chrono::nanoseconds at{0};
  std::chrono::nanoseconds length{0};

  [[nodiscard]] bool contains(std::chrono::nanoseconds elapsed) const noexcept {
    return elapsed >= at && elapsed - at < length;
  }
};

/// What goes wrong with one operation.
enum class Fault : std::uint8_t {
  kNone,
  kNotLeader,        ///< Redirected, not applied.
  kDrop,             ///< Neither applied nor answered.
  kHold,             ///< Applied; answered only when the stub drains.
  kApplyThenClose,   ///< Applied; the connection is closed instead of an answer.
  kAckWithoutApply,  ///< Answered ok as if applied, which it is not. A read is not affected.
  kError,            ///< Refused with an error text, not applied.
  kFull,             ///< Refused for want of space, as every operation after it.
  kBusy,             ///< Refused, not applied.
  kMismatch,         ///< compare_and_set only: counted as applied, state unchanged.
  kApplyTwice,       ///< Applied twice, and answered once. A read is not affected.
  kChange,           ///< Applied with a bit of its last byte inverted. A read is not affected.
  kWrongKey,         ///< put only: stored under the next key.
};

/// What a node that does not lead does with a get or get_value.
enum class FollowerReads : std::uint8_t {
  kOff,    ///< Redirects it.
  kOn,     ///< Serves it.
  kStale,  ///< Returns the value before the last write.
};

/// Which operations go wrong. Operations (writes and reads) are numbered
/// from 1 in the order of receipt over all connections; "every N" hits N, 2N, 3N ...,
/// 0 means never. Where several faults meet, the first in the order of `Fault` wins.
struct FaultPlan {
  std::uint64_t drop_every = 0;
  std::uint64_t hold_every = 0;
  std::uint64_t apply_then_close_every = 0;
  std::uint64_t ack_without_apply_every = 0;
  std::uint64_t error_every = 0;
  std::uint64_t full_after = 0;   ///< The last operation before there is no space; 0: there is.
  std::uint64_t healthy_for = 0;  ///< So many operations come before any of these faults.
  std::uint64_t exit_after = 0;   ///< The last operation before the process exits; 0: it stays.
  std::uint64_t busy_every = 0;
  std::uint64_t mismatch_every = 0;    ///< Counts compare_and_sets, not operations.
  std::uint64_t stale_read_every = 0;  ///< Counts reads. Returns the value before the last write.
  std::uint64_t apply_twice_every = 0;
  std::uint64_t change_write_every = 0;
  std::uint64_t wrong_key_every = 0;  ///< Counts puts, not operations.
  FollowerReads follower_reads = FollowerReads::kOff;
  bool never_leader = false;  ///< Redirects every operation.
  std::vector<Window> not_leader_windows;
  std::int32_t not_leader_hint = wire::kNoNode;
};

/// Decides the fault of each operation. One thread.
class Faults {
 public:
  explicit Faults(FaultPlan plan);

  /// The fault of the next operation, received `elapsed` after the first one.
  Fault next(wire::Kind kind, std::chrono::nanoseconds elapsed) noexcept {
    ++operations_;
    return active_ ? next_of_plan(kind, elapsed) : Fault::kNone;
  }

  /// Whether the node denies being the leader `elapsed` after the first operation.
  [[nodiscard]] bool denies_leadership(std::chrono::nanoseconds elapsed) const noexcept;
  [[nodiscard]] std::int32_t hint() const noexcept { return plan_.not_leader_hint; }

 private:
  Fault next_of_plan(wire::Kind kind, std::chrono::nanoseconds elapsed) noexcept;

  FaultPlan plan_;
  bool active_;
  std::uint64_t operations_ = 0;
  std::uint64_t compare_and_sets_ = 0;
  std::uint64_t puts_ = 0;
};

/// Who the stub says it is.
struct Identity {
  std::int32_t node = 0;
  std::int32_t leader = 0;  ///< The node it believes to lead.
  std::uint64_t run_token = 0;
  bool has_status_page = false;  ///< Over HTTP.
};

constexpr bool is_read(wire::Kind kind) noexcept {
  return kind == wire::Kind::kGet || kind == wire::Kind::kGetValue;
}
constexpr bool is_operation(wire::Kind kind) noexcept {
  return kind == wire::Kind::kAppend || kind == wire::Kind::kCompareAndSet ||
         kind == wire::Kind::kPut || is_read(kind);
}

/// What a client speaks.
enum class Protocol : std::uint8_t { kWire, kBaidu, kGrpc, kHttp };

/// An answer to an operation, before it is written.
struct Answer {
  wire::ReplyTo to;
  wire::Status status = wire::Status::kOk;
  std::uint64_t value = 0;            ///< Of ok and mismatch.
  std::int32_t hint = wire::kNoNode;  ///< Of not_leader.
  std::string_view error;             ///< Of busy (over HTTP) and error: why. Static text.
  wire::SharedBytes stored{};         ///< Of ok to a get_value.
};

/// What becomes of an operation.
enum class Action : std::uint8_t {
  kServe,   ///< Answer once the service is done.
  kRefuse,  ///< Answer without service.
  kHold,    ///< Answer at the drain.
  kDrop,    ///< No answer.
  kClose,   ///< No answer; close its connection.
};

struct Decision {
  Action action = Action::kServe;
  Answer answer;  ///< Not for kDrop and kClose.
};

/// The stub without its sockets: state, faults and what each request is answered.
/// Operations are applied when they are received. One thread.
///
/// It can play several nodes that share its state. A request's `port` says which it was sent to:
/// 0 is the node of `Identity`, 1 the next one, and so on.
class Node {
 public:
  /// Counts into `counters`, which must outlive the node. `http_ok` is what every ok reply is
  /// over HTTP; empty: the node speaks the wire protocol.
  Node(const Identity& identity, FaultPlan faults, Counters& counters, std::string http_ok = {});

  /// REQUIRES: `is_operation`, received at `now`.
  Decision decide(const wire::Frame& operation, TimePoint now, std::int32_t port = 0);

  /// Answers any other request but hello and delay_apply.
  void answer_control(const wire::Frame& request, TimePoint now, std::vector<std::byte>& out,
                      std::int32_t port = 0);

  /// Writes an answer of `decide` and counts it.
  void write(const Answer& answer, Protocol protocol, std::vector<std::byte>& out);

  /// Time since the first operation; none before it.
  [[nodiscard]] std::optional<std::chrono::nanoseconds> elapsed(TimePoint now) const noexcept;

  [[nodiscard]] wire::HelloReply hello(std::int32_t port = 0) const noexcept;
  [[nodiscard]] wire::NodeStatus status(TimePoint now, std::int32_t port = 0) const noexcept;

 private:
  void count(wire::Kind kind) noexcept;
  [[nodiscard]] bool leads(TimePoint now, std::int32_t node) const noexcept;
  /// Whom operations are redirected to while `node` does not lead.
  [[nodiscard]] std::int32_t other_leader(std::int32_t node) const noexcept;
  /// `is_stale` makes a read return the value before the last write.
  Answer apply(const wire::Frame& operation, bool is_stale);
  Answer read(const wire::Frame& operation, bool is_stale);
  /// Applies a write with one of the faults from kApplyTwice on.
  Answer misapply(const wire::Frame& operation, Fault fault);
  Answer pretend(const wire::Frame& operation);

  Identity identity_;
  std::uint64_t stale_read_every_;
  FollowerReads follower_reads_;
  bool keeps_previous_;  ///< Only for stale reads.
  std::unordered_map<std::uint64_t, std::uint64_t> previous_values_;
  std::unordered_map<std::uint64_t, wire::SharedBytes> previous_stored_;
  Faults faults_;
  Counters* counters_;
  std::string http_ok_;
  wire::State state_;
  std::uint64_t term_ = 1;
  std::optional<TimePoint> first_operation_;
};

// HTTP/1.1 in place of the wire protocol: any request is an append of its body, and any reply says
// the same. There is no status page, as in most services. A client waits for its reply before the
// connection's next request: with --delay and faults, replies may overtake each other.

/// The whole reply that an operation is answered ok with. `body` is filled up to 64 bytes; three
/// digits are the reply's status as well.
std::string http_ok(std::string_view body);

/// Writes an answer. `ok` is what `http_ok` gave.
void append_http(std::vector<std::byte>& out, const Answer& answer, std::string_view ok);

/// The request at the start of `received`: an append, whose correlation id is 1 for HEAD and else
/// 0, or a status, which is not there.
wire::Parsed parse_http(std::span<const std::byte> received) noexcept;

}  // namespace raftperf::stub
