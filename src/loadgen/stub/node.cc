// SPDX-License-Identifier: Apache-2.0
#include "stub/node.h"

#include <fmt/format.h>
#include <strings.h>

#include <algorithm>
#include <charconv>
#include <cmath>
#include <cstdlib>
#include <utility>

#include "base/check.h"
#include "base/random.h"
#include "net/baidu_std.h"
#include "net/http2.h"

namespace raftperf::stub {

ServiceTimes::ServiceTimes(const ServicePlan& plan) noexcept
    : plan_(plan),
      immediate_(plan.service == Service::kNone && plan.delay.count() == 0 &&
                 plan.pause.length.count() == 0),
      pause_(plan.pause) {}

TimePoint ServiceTimes::serve(TimePoint arrival) noexcept {
  const TimePoint start = first_arrival_.value_or(arrival);
  first_arrival_ = start;
  free_at_ = start + pause_.after_work(std::max(free_at_, arrival) - start, next_service_time());
  return free_at_ + plan_.delay;
}

std::chrono::nanoseconds ServiceTimes::next_service_time() noexcept {
  constexpr std::uint64_t kNanosTimesMicros = 1'000'000'000'000'000;
  switch (plan_.service) {
    case Service::kCapacity: {
      const std::uint64_t rate = plan_.capacity_micro_hertz;
      std::uint64_t ns = kNanosTimesMicros / rate;
      remainder_ += kNanosTimesMicros % rate;
      if (remainder_ >= rate) {
        remainder_ -= rate;
        ++ns;
      }
      return std::chrono::nanoseconds{static_cast<std::int64_t>(ns)};
    }
    case Service::kExponential: {
      const double factor = random_exponential(plan_.seed, ++draws_);
      return std::chrono::nanoseconds{
          std::llround(factor * static_cast<double>(plan_.service_time.count()))};
    }
    case Service::kFixed:
      return plan_.service_time;
    case Service::kNone:
      break;
  }
  return std::chrono::nanoseconds{0};
}

namespace {

bool is_active(const FaultPlan& plan) noexcept {
  return plan.drop_every != 0 || plan.hold_every != 0 || plan.apply_then_close_every != 0 ||
         plan.ack_without_apply_every != 0 || plan.error_every != 0 || plan.full_after != 0 ||
         plan.busy_every != 0 || plan.mismatch_every != 0 || plan.never_leader ||
         plan.apply_twice_every != 0 || plan.change_write_every != 0 || plan.wrong_key_every != 0 ||
         plan.exit_after != 0 || !plan.not_leader_windows.empty();
}

bool hits(std::uint64_t number, std::uint64_t every) noexcept {
  return every != 0 && number % every == 0;
}

}  // namespace

Faults::Faults(FaultPlan plan) : plan_(std::move(plan)), active_(is_active(plan_)) {}

bool Faults::denies_leadership(std::chrono::nanoseconds elapsed) const noexcept {
  return plan_.never_leader ||
         std::any_of(plan_.not_leader_windows.begin(), plan_.not_leader_windows.end(),
                     [elapsed](const Window& window) { return window.contains(elapsed); });
}

Fault Faults::next_of_plan(wire::Kind kind, std::chrono::nanoseconds elapsed) noexcept {
  const bool compares = kind == wire::Kind::kCompareAndSet;
  compare_and_sets_ += compares ? 1 : 0;
  const bool puts = kind == wire::Kind::kPut;
  puts_ += puts ? 1 : 0;
  if (operations_ <= plan_.healthy_for) {
    return Fault::kNone;
  }
  if (plan_.exit_after != 0 && operations_ > plan_.exit_after) {
    std::_Exit(EXIT_FAILURE);
  }
  if (denies_leadership(elapsed)) {
    return Fault::kNotLeader;
  }
  if (hits(operations_, plan_.drop_every)) {
    return Fault::kDrop;
  }
  if (hits(operations_, plan_.hold_every)) {
    return Fault::kHold;
  }
  if (hits(operations_, plan_.apply_then_close_every)) {
    return Fault::kApplyThenClose;
  }
  if (hits(operations_, plan_.ack_without_apply_every)) {
    return Fault::kAckWithoutApply;
  }
  if (hits(operations_, plan_.error_every)) {
    return Fault::kError;
  }
  if (plan_.full_after != 0 && operations_ > plan_.full_after) {
    return Fault::kFull;
  }
  if (hits(operations_, plan_.busy_every)) {
    return Fault::kBusy;
  }
  if (compares && hits(compare_and_sets_, plan_.mismatch_every)) {
    return Fault::kMismatch;
  }
  if (!is_read(kind) && hits(operations_, plan_.apply_twice_every)) {
    return Fault::kApplyTwice;
  }
  if (!is_read(kind) && hits(operations_, plan_.change_write_every)) {
    return Fault::kChange;
  }
  return puts && hits(puts_, plan_.wrong_key_every) ? Fault::kWrongKey : Fault::kNone;
}

namespace {

constexpr std::size_t kHeadMax = std::size_t{64} << 10U;
constexpr std::size_t kBodyMax = std::size_t{32} << 20U;
constexpr std::string_view kEndOfHead = "\r\n\r\n";
constexpr std::string_view kLength = "content-length:";

std::string reply(std::string_view status, std::string_view body) {
  return fmt::format(
      "HTTP/1.1 {}\r\nContent-Type: application/json\r\nContent-Length: {}\r\n\r\n{}", status,
      body.size(), body);
}

void append(std::vector<std::byte>& out, std::string_view text) {
  const auto* bytes = reinterpret_cast<const std::byte*>(text.data());
  out.insert(out.end(), bytes, bytes + text.size());
}

/// The value of Content-Length in a head; 0 without one.
std::size_t body_size(std::string_view head) noexcept {
  for (std::size_t line = head.find("\r\n"); line < head.size(); line = head.find("\r\n", line)) {
    line += 2;
    const std::string_view rest = head.substr(line);
    if (rest.size() > kLength.size() &&
        ::strncasecmp(rest.data(), kLength.data(), kLength.size()) == 0) {
      const std::size_t digits = std::min(rest.find_first_not_of(' ', kLength.size()), rest.size());
      std::size_t size = 0;
      (void)std::from_chars(rest.data() + digits, rest.data() + rest.size(), size);
      return size;
    }
  }
  return 0;
}

}  // namespace

std::string http_ok(std::string_view body) {
  const bool is_status = body.size() == 3 && body.find_first_not_of("0123456789") == body.npos;
  return reply(is_status ? fmt::format("{} OK", body) : "200 OK", fmt::format("{:.<64}", body));
}

void append_http(std::vector<std::byte>& out, const Answer& answer, std::string_view ok) {
  std::string refusal;
  std::string_view text = ok;
  switch (answer.status) {
    case wire::Status::kOk:
    case wire::Status::kMismatch:
      break;
    case wire::Status::kNotLeader:
      text = refusal = reply("307 Temporary Redirect", "");
      break;
    case wire::Status::kBusy:
      text = refusal =
          reply("429 Too Many Requests", fmt::format(R"({{"error":"{}"}})", answer.error));
      break;
    case wire::Status::kError:
      text = refusal = reply("400 Bad Request", fmt::format(R"({{"error":"{}"}})", answer.error));
      break;
  }
  const bool is_head = answer.to.correlation_id != 0;
  append(out, is_head ? text.substr(0, text.find(kEndOfHead) + kEndOfHead.size()) : text);
}

wire::Parsed parse_http(std::span<const std::byte> received) noexcept {
  const auto malformed = [](std::string_view reason) {
    return wire::Parsed{.result = wire::ParseResult::kMalformed, .reason = reason};
  };
  const std::string_view text(reinterpret_cast<const char*>(received.data()), received.size());
  const std::size_t end = text.substr(0, kHeadMax).find(kEndOfHead);
  if (end == std::string_view::npos) {
    return text.size() < kHeadMax ? wire::Parsed{} : malformed("a head above 64 KiB");
  }
  const std::string_view head = text.substr(0, end);
  const std::size_t start = end + kEndOfHead.size();
  const std::size_t body = body_size(head);
  if (body > kBodyMax) {
    return malformed("a body above 32 MiB");
  }
  if (start + body > text.size()) {
    return {};
  }
  const bool is_status = head.substr(0, head.find("\r\n")).find(" /raftperf/status") != head.npos;
  return {.result = wire::ParseResult::kFrame,
          .frame_size = start + body,
          .frame = {.kind = is_status ? wire::Kind::kStatus : wire::Kind::kAppend,
                    .correlation_id = head.starts_with("HEAD ") ? 1U : 0U,
                    .body = received.subspan(start, body)}};
}

namespace {

std::string status_document(const wire::NodeStatus& status) {
  return fmt::format(R"({{"node":{},"role":"{}","leader":{},"term":{},"commit_index":{},)"
                     R"("applied_index":{},"operation_count":{},"run_token":"{}"}})",
                     status.node, status.role == wire::Role::kLeader ? "leader" : "follower",
                     status.leader < 0 ? "null" : std::to_string(status.leader), status.term,
                     status.commit_index, status.applied_index, status.operation_count,
                     status.run_token);
}

Answer compared(wire::ReplyTo to, const wire::State::Compared& result) noexcept {
  return {.to = to,
          .status = result.matched ? wire::Status::kOk : wire::Status::kMismatch,
          .value = result.value};
}

Decision refused(wire::ReplyTo to, wire::Status status, std::string_view error = {}) noexcept {
  return {.action = Action::kRefuse, .answer = {.to = to, .status = status, .error = error}};
}

/// As braft's example service answers; a hint is left out, since it names an address there.
void write_baidu(const Answer& answer, std::vector<std::byte>& out) {
  net::baidu::Answer message{.correlation_id = answer.to.correlation_id};
  switch (answer.status) {
    case wire::Status::kOk:
      message.success = true;
      message.new_value = answer.value;
      break;
    case wire::Status::kMismatch:
      message.old_value = answer.value;
      break;
    case wire::Status::kNotLeader:
      break;
    case wire::Status::kBusy:
      message.error = net::baidu::kLimit;
      break;
    case wire::Status::kError:
      message.error = net::baidu::kBadRequest;
      message.error_text = answer.error;
      break;
  }
  const std::size_t size = out.size();
  out.resize(size + net::baidu::kOverheadMax);
  out.resize(size + net::baidu::put(out.data() + size, message));
}

/// As any service over gRPC: a message as long as etcd's, or a status and why.
void write_grpc(const Answer& answer, std::vector<std::byte>& out) {
  static const std::vector<std::byte> done = [] {
    std::vector<std::byte> message(32);  // field 1, 28 bytes; field 2, the number 1
    message[0] = std::byte{1 << 3 | 2};
    message[1] = std::byte{28};
    message[30] = std::byte{2 << 3};
    message[31] = std::byte{1};
    return message;
  }();
  const auto put = [&](int status, std::string_view why) {
    net::http2::put_answer(out, static_cast<std::uint32_t>(answer.to.correlation_id), status, why,
                           done);
  };
  switch (answer.status) {
    case wire::Status::kOk:
    case wire::Status::kMismatch:
      return put(0, "");
    case wire::Status::kNotLeader:
      return put(9, "not leader");  // FAILED_PRECONDITION
    case wire::Status::kBusy:
      return put(8, "too many requests");  // RESOURCE_EXHAUSTED
    case wire::Status::kError:
      return put(3, answer.error);  // INVALID_ARGUMENT
  }
}

}  // namespace

Node::Node(const Identity& identity, FaultPlan faults, Counters& counters, std::string http_ok)
    : identity_(identity),
      stale_read_every_(faults.stale_read_every),
      follower_reads_(faults.follower_reads),
      keeps_previous_(stale_read_every_ != 0 || follower_reads_ == FollowerReads::kStale),
      faults_(std::move(faults)),
      counters_(&counters),
      http_ok_(std::move(http_ok)) {}

Decision Node::decide(const wire::Frame& operation, TimePoint now, std::int32_t port) {
  if (!first_operation_) [[unlikely]] {
    first_operation_ = now;
  }
  count(operation.kind);
  const wire::ReplyTo to = wire::reply_to(operation);
  const Fault fault = faults_.next(operation.kind, now - *first_operation_);
  const std::int32_t node = identity_.node + port;
  bool is_stale = false;
  if (fault == Fault::kNotLeader || identity_.leader != node) [[unlikely]] {
    if (fault == Fault::kNotLeader || !is_read(operation.kind) ||
        follower_reads_ == FollowerReads::kOff) {
      Decision redirected = refused(to, wire::Status::kNotLeader);
      redirected.answer.hint = other_leader(node);
      return redirected;
    }
    ++counters_->follower_reads;
    is_stale = follower_reads_ == FollowerReads::kStale;
  }
  switch (fault) {
    case Fault::kNone:
    case Fault::kNotLeader:
      break;
    case Fault::kDrop:
      ++counters_->dropped;
      return {.action = Action::kDrop, .answer = {}};
    case Fault::kHold:
      ++counters_->held;
      return {.action = Action::kHold, .answer = apply(operation, is_stale)};
    case Fault::kApplyThenClose:
      ++counters_->closed_without_answer;
      apply(operation, is_stale);
      return {.action = Action::kClose, .answer = {}};
    case Fault::kAckWithoutApply:
      return {.action = Action::kServe,
              .answer = is_read(operation.kind) ? read(operation, is_stale) : pretend(operation)};
    case Fault::kError:
      return refused(to, wire::Status::kError, "refused by --error-every");
    case Fault::kFull:
      // Over HTTP etcd says so with 429, which any client takes for "busy".
      return refused(to, http_ok_.empty() ? wire::Status::kError : wire::Status::kBusy,
                     "database space exceeded");
    case Fault::kBusy:
      return refused(to, wire::Status::kBusy, "refused by --busy-every");
    case Fault::kMismatch:
      ++counters_->applied;
      return {.action = Action::kServe,
              .answer = compared(to, state_.mismatch(wire::get_compare_and_set(operation.body)))};
    case Fault::kApplyTwice:
    case Fault::kChange:
    case Fault::kWrongKey:
      return {.action = Action::kServe, .answer = misapply(operation, fault)};
  }
  return {.action = Action::kServe, .answer = apply(operation, is_stale)};
}

void Node::count(wire::Kind kind) noexcept {
  ++counters_->received;
  if (kind == wire::Kind::kAppend) {
    ++counters_->received_appends;
  } else if (kind == wire::Kind::kCompareAndSet) {
    ++counters_->received_compare_and_sets;
  } else if (kind == wire::Kind::kPut) {
    ++counters_->received_puts;
  } else if (kind == wire::Kind::kGetValue) {
    ++counters_->received_get_values;
  } else {
    ++counters_->received_gets;
  }
}

Answer Node::read(const wire::Frame& operation, bool is_stale) {
  const wire::ReplyTo to = wire::reply_to(operation);
  const auto key = wire::load<std::uint64_t>(operation.body.data());
  is_stale = is_stale ||
             hits(counters_->received_gets + counters_->received_get_values, stale_read_every_);
  if (operation.kind == wire::Kind::kGet) {
    return {.to = to, .value = is_stale ? previous_values_[key] : state_.get(key)};
  }
  return {.to = to, .stored = is_stale ? previous_stored_[key] : state_.get_value(key)};
}

Answer Node::apply(const wire::Frame& operation, bool is_stale) {
  if (is_read(operation.kind)) {
    return read(operation, is_stale);
  }
  const wire::ReplyTo to = wire::reply_to(operation);
  ++counters_->applied;
  if (operation.kind == wire::Kind::kAppend) {
    return {.to = to, .value = state_.append(operation.body)};
  }
  if (operation.kind == wire::Kind::kPut) {
    if (keeps_previous_) {
      const auto key = wire::load<std::uint64_t>(operation.body.data());
      previous_stored_[key] = state_.get_value(key);
    }
    return {.to = to, .value = state_.put(operation.body)};
  }
  const wire::CompareAndSet request = wire::get_compare_and_set(operation.body);
  const wire::State::Compared result = state_.compare_and_set(request);
  if (keeps_previous_ && result.matched) {
    previous_values_[request.key] = request.expected;
  }
  return compared(to, result);
}

Answer Node::misapply(const wire::Frame& operation, Fault fault) {
  if (fault == Fault::kApplyTwice) {
    Answer first = apply(operation, false);
    apply(operation, false);
    return first;
  }
  std::vector<std::byte> body(operation.body.begin(), operation.body.end());
  if (fault == Fault::kWrongKey) {
    wire::store(body.data(), wire::load<std::uint64_t>(body.data()) + 1);
  } else if (!body.empty()) {  // A request over HTTP may have none.
    body.back() ^= std::byte{1};
  }
  wire::Frame changed = operation;
  changed.body = body;
  if (operation.kind != wire::Kind::kCompareAndSet) {
    return apply(changed, false);
  }
  const wire::State::Compared asked = state_.peek(wire::get_compare_and_set(operation.body));
  apply(changed, false);
  return compared(wire::reply_to(operation), asked);
}

Answer Node::pretend(const wire::Frame& operation) {
  ++counters_->acknowledged_without_apply;
  const wire::ReplyTo to = wire::reply_to(operation);
  if (operation.kind != wire::Kind::kCompareAndSet) {
    return {.to = to, .value = state_.operation_count() + 1};
  }
  return compared(to, state_.peek(wire::get_compare_and_set(operation.body)));
}

void Node::write(const Answer& answer, Protocol protocol, std::vector<std::byte>& out) {
  ++counters_->answered[static_cast<std::size_t>(answer.status)];
  ++counters_->frames_sent;
  switch (protocol) {
    case Protocol::kHttp:
      return append_http(out, answer, http_ok_);
    case Protocol::kBaidu:
      return write_baidu(answer, out);
    case Protocol::kGrpc:
      return write_grpc(answer, out);
    case Protocol::kWire:
      break;
  }
  switch (answer.status) {
    case wire::Status::kOk:
      return answer.to.kind == wire::Kind::kGetValue
                 ? wire::append_stored_value(out, answer.to.correlation_id, answer.stored.view())
                 : wire::append_value(out, answer.to, answer.value);
    case wire::Status::kMismatch:
      return wire::append_mismatch(out, answer.to, answer.value);
    case wire::Status::kNotLeader:
      return wire::append_not_leader(out, answer.to, answer.hint);
    case wire::Status::kBusy:
      return wire::append_busy(out, answer.to);
    case wire::Status::kError:
      return wire::append_error(out, answer.to, answer.error);
  }
}

void Node::answer_control(const wire::Frame& request, TimePoint now, std::vector<std::byte>& out,
                          std::int32_t port) {
  ++counters_->frames_sent;
  if (request.kind == wire::Kind::kStatus) {
    ++counters_->status_requests;
    if (!http_ok_.empty() && identity_.has_status_page) {
      return append(out, reply("200 OK", status_document(status(now, port))));
    }
    if (!http_ok_.empty()) {
      return append(out, reply("404 Not Found", R"({"error":"not found"})"));
    }
    wire::append_node_status(out, request.correlation_id, status(now, port));
    return;
  }
  if (request.kind == wire::Kind::kAppliedWrites) {
    wire::append_applied_writes(out, request.correlation_id, state_.ledger().page(request.body));
    return;
  }
  if (request.kind == wire::Kind::kMembers) {
    return wire::append_members(out, request.correlation_id, {});
  }
  if (request.kind == wire::Kind::kChangeMembers) {
    return wire::append_error(out, wire::reply_to(request), "the stub's membership is fixed");
  }
  CHECK(request.kind == wire::Kind::kTransferLeader);
  ++counters_->transfers;
  const auto node = wire::load<std::int32_t>(request.body.data());
  if (node < wire::kNoNode) {
    wire::append_error(out, wire::reply_to(request), "no such node");
    return;
  }
  if (node != identity_.leader) {
    identity_.leader = node;
    ++term_;
  }
  wire::append_done(out, wire::reply_to(request));
}

std::optional<std::chrono::nanoseconds> Node::elapsed(TimePoint now) const noexcept {
  return first_operation_ ? std::optional(now - *first_operation_) : std::nullopt;
}

wire::HelloReply Node::hello(std::int32_t port) const noexcept {
  return {.version = wire::kStoreVersion,
          .node = identity_.node + port,
          .run_token = identity_.run_token,
          .body_length_max = wire::kBodyLengthMax};
}

bool Node::leads(TimePoint now, std::int32_t node) const noexcept {
  constexpr std::chrono::nanoseconds kBeforeEveryWindow{-1};
  return identity_.leader == node &&
         !faults_.denies_leadership(elapsed(now).value_or(kBeforeEveryWindow));
}

std::int32_t Node::other_leader(std::int32_t node) const noexcept {
  return identity_.leader != node ? identity_.leader : faults_.hint();
}

wire::NodeStatus Node::status(TimePoint now, std::int32_t port) const noexcept {
  const std::int32_t node = identity_.node + port;
  const bool leads_now = leads(now, node);
  return {.node = node,
          .role = leads_now ? wire::Role::kLeader : wire::Role::kFollower,
          .leader = leads_now ? node : other_leader(node),
          .term = term_,
          .commit_index = state_.operation_count(),
          .applied_index = state_.operation_count(),
          .operation_count = state_.operation_count(),
          .checksum = state_.checksum(),
          .run_token = identity_.run_token};
}

}  // namespace raftperf::stub
