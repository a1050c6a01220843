// SPDX-License-Identifier: Apache-2.0
//
// A driver plug-in for the headers of release b0910d5. The server echoes each operation's id.
#include <cstring>

#include "base/files.h"
#include "base/result.h"
#include "drivers/driver.h"
#include "drivers/tcp/multiplexed_driver.h"
#include "drivers/tcp/tcp_links.h"
#include "load/completion_sink.h"
#include "load/operation.h"
#include "net/socket.h"

namespace raftperf::drivers {
namespace {

constexpr std::uint32_t kIdSize = sizeof(std::uint64_t);

class EchoDriver final : public MultiplexedDriver {
 public:
  explicit EchoDriver(const DriverConfig& wanted)
      : MultiplexedDriver(wanted, FrameStream::Sizes{.request_max = kIdSize + wanted.value_size,
                                                     .answer_max = kIdSize}) {}

  static Result<DriverPtr> create(const DriverConfig& wanted) {
    if (auto checked = check(wanted, "b0910d5", 1024); !checked) {
      return Error{checked.error()};
    }
    return DriverPtr(std::make_unique<EchoDriver>(wanted));
  }

  std::size_t submit(std::span<const load::Operation> operations) noexcept override {
    return submit_each(operations, [this](std::size_t link, const load::Operation& operation) {
      std::byte* frame = reserve(link, request_bytes(operation));
      if (frame != nullptr) {
        const std::uint64_t id = operation.id.bits();
        std::memcpy(frame, &id, kIdSize);
        load::write_payload(operation, {frame + kIdSize, config_.value_size});
      }
      return frame != nullptr;
    });
  }

  [[nodiscard]] std::uint32_t request_bytes(const load::Operation&) const noexcept override {
    return kIdSize + config_.value_size;
  }
  [[nodiscard]] std::string_view name() const noexcept override { return "b0910d5"; }

 private:
  void greet(std::size_t link) noexcept override { links_.mark_ready(link); }

  std::size_t parse(std::size_t, std::span<const std::byte> input,
                    load::Arrival arrival) noexcept override {
    std::size_t used = 0;
    for (; used + kIdSize <= input.size(); used += kIdSize) {
      std::uint64_t id = 0;
      std::memcpy(&id, input.data() + used, kIdSize);
      complete({.id = load::OperationId(id), .outcome = load::Outcome::kOk}, arrival, "");
    }
    return used;
  }
};

}  // namespace
}  // namespace raftperf::drivers

extern "C" const raftperf::drivers::DriverFactory* raftperf_driver() {
  static constexpr raftperf::drivers::DriverFactory kFactory{
      .abi = raftperf::drivers::kPluginAbi,
      .protocol = "b0910d5",
      .create = raftperf::drivers::EchoDriver::create,
      .connections = raftperf::drivers::Connections::kAsAsked};
  return &kFactory;
}
