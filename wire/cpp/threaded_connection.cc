// SPDX-License-Identifier: Apache-2.0
#include "wire/cpp/threaded_connection.h"

#include <fmt/format.h>

namespace raftperf::wire {

void ThreadedConnection::receive(std::span<const std::byte> bytes) {
  input_.insert(input_.end(), bytes.begin(), bytes.end());
  Bytes greeting;
  const auto greet = [&] {
    if (!greeting.empty()) {
      reply([&](Bytes& out) { out = std::exchange(greeting, {}); });  // The first reply.
    }
  };
  const auto consumed = session_.consume(input_, greeting, [&](const Frame& request) {
    greet();
    handle(request);
  });
  greet();
  input_.erase(input_.begin(), input_.begin() + static_cast<std::ptrdiff_t>(consumed.bytes));
  if (!consumed.malformed_reason.empty()) {
    fmt::print(stderr, "{{\"event\":\"malformed\",\"reason\":\"{}\"}}\n",
               consumed.malformed_reason);
  }
  if (consumed.close) {
    finish();
  }
}

void ThreadedConnection::flush() {
  std::unique_lock lock(mutex_);
  constexpr std::size_t kSendSize = 1U << 20U;
  // The values are copied without the lock, which the thread that applies entries needs.
  WaitingValues values;
  for (Bytes sending; !output_.empty() || !values.empty() || !values_.empty(); sending.clear()) {
    sending.swap(output_);
    if (values.empty()) {
      std::swap(values, values_);
    }
    lock.unlock();
    values.move_to(sending, kSendSize);
    send(sending);
    lock.lock();
  }
  is_flushing_ = false;
  if (is_finished_) {
    lock.unlock();
    close();
  }
}

}  // namespace raftperf::wire
