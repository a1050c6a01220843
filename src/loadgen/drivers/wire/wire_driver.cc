// SPDX-License-Identifier: Apache-2.0
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <vector>

#include "drivers/driver.h"
#include "drivers/key_value.h"
#include "drivers/tcp/multiplexed_driver.h"
#include "wire/cpp/frame.h"

namespace raftperf::drivers {
namespace {

using load::Operation;
using load::OperationKind;
using State = TcpLinks::State;
using wire::kHeaderSize;

constexpr std::size_t kOkReplySize = kHeaderSize + 8;

/// The request for an operation of a load whose writes are of kind `writes`.
wire::Kind kind_of(OperationKind kind, OperationKind writes) noexcept {
  switch (kind) {
    case OperationKind::kCompareAndSet:
      return wire::Kind::kCompareAndSet;
    case OperationKind::kSet:
      return wire::Kind::kPut;
    case OperationKind::kGet:
      return writes == OperationKind::kSet ? wire::Kind::kGetValue : wire::Kind::kGet;
    default:
      return wire::Kind::kAppend;
  }
}

std::uint32_t body_size(const Operation& operation) noexcept {
  switch (operation.kind) {
    case OperationKind::kCompareAndSet:
      return wire::kCompareAndSetSize;
    case OperationKind::kSet:
      return wire::kKeySize + operation.value_size;
    case OperationKind::kGet:
      return wire::kKeySize;
    default:
      return operation.value_size;
  }
}

std::uint32_t write_body_size(const DriverConfig& config) noexcept {
  return body_size({.kind = config.operation, .value_size = config.value_size});
}

/// The longest reply is an error with the longest text (wire/SPEC.md section 4), or a value.
FrameStream::Sizes sizes_of(const DriverConfig& config) noexcept {
  const bool reads_values = config.reads && config.operation == OperationKind::kSet;
  return {.request_max = kHeaderSize + write_body_size(config),
          .answer_max = kHeaderSize + std::max<std::size_t>(wire::kErrorTextMax,
                                                            reads_values ? config.value_size : 0)};
}

/// The first half of the header of an ok reply whose body is one word.
std::uint64_t ok_header(wire::Kind kind) noexcept {
  std::array<std::byte, wire::kHeaderSize> header;
  wire::put_reply_header(header.data(), kind, wire::Status::kOk, 0, 8);
  return wire::load<std::uint64_t>(header.data());
}

std::string_view text_of(std::span<const std::byte> body) noexcept {
  return {reinterpret_cast<const char*>(body.data()), body.size()};
}

/// What a reply means to the load generator. SPEC.md section 4. REQUIRES: the reply to a read or a
/// write.
load::Completion completion_of(const wire::Frame& frame, const DriverConfig& config) noexcept {
  using load::Outcome;
  using load::Reason;
  load::Completion completion{.id = load::OperationId(frame.correlation_id)};
  switch (frame.status) {
    case wire::Status::kOk:
      if (frame.kind == wire::Kind::kGetValue) {
        completion.missing = frame.body.empty();
        completion.value =
            config.read_values ? load::seed_of_payload(frame.body, config.value_size) : 0;
      } else {
        completion.value = wire::load<std::uint64_t>(frame.body.data());
        completion.missing = completion.value == 0;
      }
      break;
    case wire::Status::kMismatch:
      completion.reason = Reason::kMismatch;
      completion.value = wire::load<std::uint64_t>(frame.body.data());
      break;
    case wire::Status::kNotLeader:
      completion.outcome = Outcome::kRejected;
      completion.reason = Reason::kNotLeader;
      completion.leader_hint = wire::load<std::int32_t>(frame.body.data());
      break;
    case wire::Status::kBusy:
      completion.outcome = Outcome::kRejected;
      completion.reason = Reason::kBusy;
      break;
    case wire::Status::kError:
      completion.outcome = Outcome::kRejected;
      completion.reason = Reason::kError;
      break;
  }
  return completion;
}

/// Speaks wire/SPEC.md: a few connections per node, any number of operations
/// outstanding on each.
class WireDriver final : public MultiplexedDriver {
 public:
  /// Refuses operations that the protocol does not have.
  static Result<DriverPtr> create(const DriverConfig& config) {
    TRY(check(config, "wire",
              {OperationKind::kAppend, OperationKind::kCompareAndSet, OperationKind::kSet},
              wire::kValueSizeMax));
    TRY(check_identifiable(config, sizeof(Operation::value)));
    return DriverPtr(new WireDriver(config));
  }

  std::size_t submit(std::span<const Operation> operations) noexcept override {
    return submit_each(operations, [this](std::size_t index, const Operation& operation) {
      return put(index, operation);
    });
  }

  [[nodiscard]] std::uint32_t request_bytes(const Operation& operation) const noexcept override {
    return static_cast<std::uint32_t>(kHeaderSize) + body_size(operation);
  }

  [[nodiscard]] std::string_view name() const noexcept override { return "wire"; }

 private:
  explicit WireDriver(const DriverConfig& config)
      : MultiplexedDriver(config, sizes_of(config)),
        announced_(config.nodes.size(), wire::kNoNode),
        write_kind_(kind_of(config.operation, config.operation)),
        read_kind_(config.reads ? kind_of(OperationKind::kGet, config.operation) : write_kind_),
        version_(wire::version_of(write_kind_)),
        ok_header_(ok_header(write_kind_)),
        get_header_(read_kind_ == wire::Kind::kGet ? ok_header(read_kind_) : ok_header_) {}

  void greet(std::size_t index) noexcept override {
    std::byte* frame = reserve(index, kHeaderSize + wire::kHelloRequestSize);
    wire::put_request_header(frame, wire::Kind::kHello, 0, wire::kHelloRequestSize);
    wire::put(frame + kHeaderSize, wire::HelloRequest{.version_max = version_});
    flush(index);
  }

  std::size_t parse(std::size_t index, std::span<const std::byte> input,
                    load::Arrival arrival) noexcept override {
    std::size_t used = 0;
    while (used < input.size()) {
      const std::byte* at = input.data() + used;
      const std::size_t left = input.size() - used;
      // Nearly every reply. What it skips is what parse_frame would find right.
      if (left >= kOkReplySize && is_ok(wire::load<std::uint64_t>(at)) &&
          links_.state(index) == State::kReady) [[likely]] {
        used += kOkReplySize;
        const auto value = wire::load<std::uint64_t>(at + wire::kHeaderSize);
        complete({.id = load::OperationId(wire::load<std::uint64_t>(at + 8)),
                  .value = value,
                  .missing = value == 0},
                 arrival);
        continue;
      }
      const wire::Parsed parsed = wire::parse_frame(input.subspan(used));
      if (parsed.result == wire::ParseResult::kNeedMore) {
        return used;
      }
      if (parsed.result == wire::ParseResult::kMalformed) {
        break_protocol(index, parsed.reason);
        return used;
      }
      used += parsed.frame_size;
      if (!handle(index, parsed.frame, arrival)) {
        return used;
      }
    }
    return used;
  }

  [[nodiscard]] bool put(std::size_t index, const Operation& operation) noexcept {
    const std::uint32_t body = body_size(operation);
    std::byte* frame = reserve(index, kHeaderSize + body);
    if (frame == nullptr) {
      return false;
    }
    wire::put_request_header(frame, kind_of(operation.kind, config_.operation), operation.id.bits(),
                             body);
    if (operation.kind == OperationKind::kCompareAndSet) {
      wire::put(frame + wire::kHeaderSize, wire::CompareAndSet{.key = operation.key,
                                                               .expected = operation.expected,
                                                               .desired = operation.value});
    } else if (operation.kind == OperationKind::kGet) {
      wire::store(frame + wire::kHeaderSize, operation.key);
    } else if (operation.kind == OperationKind::kSet) {
      wire::store(frame + wire::kHeaderSize, operation.key);
      load::write_payload(operation,
                          {frame + wire::kHeaderSize + wire::kKeySize, operation.value_size});
    } else {
      load::write_payload(operation, {frame + wire::kHeaderSize, body});
    }
    return true;
  }

  bool handle(std::size_t index, const wire::Frame& frame, load::Arrival arrival) noexcept {
    if (!frame.is_reply) {
      break_protocol(index, "a request sent by a server");
      return false;
    }
    if (links_.state(index) == State::kGreeting) {
      return welcome(index, frame);
    }
    if (frame.kind != write_kind_ && frame.kind != read_kind_) {
      break_protocol(index,
                     fmt::format("a reply to {}, which was not asked", to_string(frame.kind)));
      return false;
    }
    load::Completion completion = completion_of(frame, config_);
    if (completion.reason == load::Reason::kNotLeader) {
      completion.leader_hint = index_of(completion.leader_hint);
    }
    complete(completion, arrival,
             frame.status == wire::Status::kError ? text_of(frame.body) : std::string_view());
    return true;
  }

  bool welcome(std::size_t index, const wire::Frame& frame) {
    if (frame.kind != wire::Kind::kHello) {
      break_protocol(index, "the first reply is not to hello");
      return false;
    }
    if (frame.status != wire::Status::kOk) {
      std::string text = fmt::format("hello returned {}", to_string(frame.status));
      if (frame.status == wire::Status::kError) {
        text += fmt::format(": {}", text_of(frame.body));
      }
      break_protocol(index, text);
      return false;
    }
    const wire::HelloReply hello = wire::get_hello_reply(frame.body);
    if (hello.version < wire::kVersion || hello.version > version_) {
      break_protocol(index, fmt::format("version {} of the wire protocol", hello.version));
      return false;
    }
    if (hello.version < version_) {
      fail(index, fmt::format("it speaks version {} of the wire protocol, but puts need version "
                              "{}; choose another --profile",
                              hello.version, version_));
      return false;
    }
    if (const std::uint32_t body = write_body_size(config_);
        write_kind_ != wire::Kind::kCompareAndSet && body > hello.body_length_max) {
      const std::uint32_t key = std::min(body - config_.value_size, hello.body_length_max);
      fail(index, fmt::format("it takes values of at most {} bytes, not of {}",
                              hello.body_length_max - key, config_.value_size));
      return false;
    }
    announced_[links_.node(index)] = hello.node;
    links_.mark_ready(index);
    return true;
  }

  /// The index in the configuration of the node that the cluster calls `node`.
  // The load generator may have been given some of the cluster's nodes only, or in another order.
  [[nodiscard]] int index_of(std::int32_t node) const noexcept {
    const auto same = static_cast<std::size_t>(node);
    if (node < 0 || (same < announced_.size() && announced_[same] == node)) {
      return node;
    }
    const auto found = std::find(announced_.begin(), announced_.end(), node);
    return found != announced_.end() ? static_cast<int>(found - announced_.begin()) : node;
  }

  [[nodiscard]] bool is_ok(std::uint64_t header) const noexcept {
    return header == ok_header_ || header == get_header_;
  }

  std::vector<std::int32_t> announced_;  ///< Each node's index in the cluster, by its hello.
  wire::Kind write_kind_;
  wire::Kind read_kind_;      ///< `write_kind_` if the load has no reads.
  std::uint16_t version_;     ///< The oldest that has these requests.
  std::uint64_t ok_header_;   ///< First 8 bytes of an expected reply,
  std::uint64_t get_header_;  ///< and to a get, if there are any.
};

}  // namespace

const DriverFactory kWireDriver{
    .protocol = "wire", .create = WireDriver::create, .key_value = true, .follows_members = true};

}  // namespace raftperf::drivers
