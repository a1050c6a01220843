// SPDX-License-Identifier: Apache-2.0
#include <fmt/format.h>

#include <string_view>

#include "drivers/baidu/braft_peer.h"
#include "drivers/driver.h"
#include "drivers/key_value.h"
#include "drivers/tcp/multiplexed_driver.h"
#include "net/baidu_std.h"

namespace raftperf::drivers {
namespace {

using load::Operation;
using load::OperationKind;
using load::Outcome;
using load::Reason;

/// More than any answer to the operations that are measured, the text of an error included.
constexpr std::size_t kAnswerSizeMax = std::size_t{64} * 1024;

/// Writes an operation's frame into `to` and returns its size. `command` has room for a value.
std::size_t put_operation(const Operation& operation, std::span<std::byte> command,
                          std::byte* to) noexcept {
  net::baidu::Request request{.correlation_id = operation.id.bits(),
                              .is_get = operation.kind == OperationKind::kGet,
                              .key = operation.key,
                              .expected = operation.expected,
                              .desired = operation.value};
  if (operation.kind == OperationKind::kAppend) {
    load::write_payload(operation, command.first(operation.value_size));
    request.command = command.first(operation.value_size);
  }
  return net::baidu::put(to, request);
}

/// What an answer means, without a hint at the leader.
load::Completion completion_of(const net::baidu::Answer& answer) noexcept {
  load::Completion completion{.id = load::OperationId(answer.correlation_id)};
  if (answer.error == 0 && answer.success) {
    completion.value = answer.new_value.value_or(0);
    completion.missing = completion.value == 0;
    return completion;
  }
  if (answer.error == 0 && answer.old_value) {
    completion.reason = Reason::kMismatch;
    completion.value = *answer.old_value;
    return completion;
  }
  completion.outcome = Outcome::kRejected;
  switch (answer.error) {
    case 0:
      completion.reason = answer.apply_failed ? Reason::kApplyFailed : Reason::kNotLeader;
      break;
    case net::baidu::kNoService:
    case net::baidu::kNoMethod:
    case net::baidu::kBadRequest:
      completion.reason = Reason::kError;
      break;
    case net::baidu::kOvercrowded:
    case net::baidu::kLimit:
      completion.reason = Reason::kBusy;
      break;
    case net::baidu::kStopping:
      completion.reason = Reason::kNotLeader;
      break;
    default:
      // The call failed somewhere on its way, so the operation may have been applied.
      completion.outcome = Outcome::kUnknown;
      completion.reason = Reason::kAmbiguous;
  }
  return completion;
}

/// Speaks baidu_std, the protocol of brpc servers: any number of calls of braft's example
/// service outstanding on each connection, answered in any order.
class BaiduDriver final : public MultiplexedDriver {
 public:
  /// Refuses operations that the service does not have.
  static Result<DriverPtr> create(const DriverConfig& config) {
    TRY(check(config, "baidu", {load::OperationKind::kAppend, load::OperationKind::kCompareAndSet},
              kValueSizeLimit));
    return DriverPtr(new BaiduDriver(config));
  }

  std::size_t submit(std::span<const Operation> operations) noexcept override {
    return submit_each(operations, [this](std::size_t index, const Operation& operation) {
      const std::size_t size_max = net::baidu::kOverheadMax + command_.size();
      std::byte* frame = reserve(index, size_max);
      if (frame != nullptr) {
        give_back(index, size_max - put_operation(operation, command_, frame));
      }
      return frame != nullptr;
    });
  }

  [[nodiscard]] std::uint32_t request_bytes(const Operation& operation) const noexcept override {
    std::vector<std::byte> command(operation.value_size);
    std::vector<std::byte> frame(net::baidu::kOverheadMax + operation.value_size);
    return static_cast<std::uint32_t>(put_operation(operation, command, frame.data()));
  }

  [[nodiscard]] std::string_view name() const noexcept override { return "baidu"; }

 private:
  explicit BaiduDriver(const DriverConfig& config)
      : MultiplexedDriver(config, {.request_max = net::baidu::kOverheadMax + config.value_size,
                                   .answer_max = kAnswerSizeMax}),
        command_(config.value_size) {}

  void greet(std::size_t connection) noexcept override { links_.mark_ready(connection); }
  std::size_t parse(std::size_t index, std::span<const std::byte> input,
                    load::Arrival arrival) noexcept override {
    std::size_t used = 0;
    net::baidu::Frame frame;
    net::baidu::Answer answer;
    while (used < input.size()) {
      const auto result = net::baidu::parse_frame(input.subspan(used), kAnswerSizeMax, frame);
      if (result == net::baidu::FrameResult::kNeedMore) {
        return used;
      }
      if (result == net::baidu::FrameResult::kMalformed) {
        break_protocol(index, "no frame of baidu_std, or one that is too long");
        return used;
      }
      if (const char* wrong = net::baidu::read(frame, answer); wrong != nullptr) {
        break_protocol(index, wrong);
        return used;
      }
      used += frame.size();
      load::Completion completion = completion_of(answer);
      if (completion.reason == Reason::kNotLeader && !answer.redirect.empty()) {
        completion.leader_hint = links_.node_at(address_of_peer(answer.redirect));
      }
      complete(completion, arrival, answer.error_text);
    }
    return used;
  }

  std::vector<std::byte> command_;  ///< Of the append that is being written.
};

}  // namespace

const DriverFactory kBaiduDriver{
    .protocol = "baidu", .create = BaiduDriver::create, .key_value = true};

}  // namespace raftperf::drivers
