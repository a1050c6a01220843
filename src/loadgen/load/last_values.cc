// SPDX-License-Identifier: Apache-2.0
#include "load/last_values.h"

#include <utility>

namespace raftperf::load {
namespace {

class Tracker final : public OperationHook {
 public:
  Tracker(std::shared_ptr<LastValues> values, std::uint32_t slots)
      : values_(std::move(values)), writing_(slots) {}

  void prepare(Operation& operation) noexcept override {
    // A get returns the value, whereas some systems compare versions.
    if (operation.kind == OperationKind::kCompareAndSet && operation.key < values_->by_key.size()) {
      std::atomic<std::uint64_t>& value = values_->by_key[operation.key];
      operation.expected = value.load(std::memory_order_relaxed);
      writing_[operation.id.slot()] = &value;
    }
  }

  void ended(const Completion& completion, TimePoint, TimePoint) noexcept override {
    std::atomic<std::uint64_t>* value = std::exchange(writing_[completion.id.slot()], nullptr);
    if (value != nullptr && completion.outcome == Outcome::kOk) {
      value->store(completion.value, std::memory_order_relaxed);
    }
  }

 private:
  std::shared_ptr<LastValues> values_;
  std::vector<std::atomic<std::uint64_t>*> writing_;  ///< The key entry that each slot writes.
};

}  // namespace

std::shared_ptr<OperationHook> track_last_values(std::shared_ptr<LastValues> values,
                                                 std::uint32_t slots) {
  return std::make_shared<Tracker>(std::move(values), slots);
}

}  // namespace raftperf::load
