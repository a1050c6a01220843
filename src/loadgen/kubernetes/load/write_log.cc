// SPDX-License-Identifier: Apache-2.0
#include "kubernetes/load/write_log.h"

#include <algorithm>
#include <optional>
#include <utility>

namespace raftperf::load {
namespace {

KeyChange change_of(const Operation& operation) {
  switch (operation.verb) {
    case Verb::kCreate:
    case Verb::kLease:
      return KeyChange::kCreation;
    case Verb::kUpdate:
      return operation.expected == 0 ? KeyChange::kCreation : KeyChange::kUpdate;
    case Verb::kDelete:
      return KeyChange::kDeletion;
    default:
      return KeyChange::kPut;
  }
}

}  // namespace

class WriteLog::Hook final : public OperationHook {
 public:
  Hook(std::shared_ptr<WriteLog> log, std::uint32_t slots, std::shared_ptr<OperationHook> inner)
      : log_(std::move(log)), inner_(std::move(inner)), slots_(slots) {}

  void scheduled(std::uint32_t slot, TimePoint due, std::int64_t second,
                 TimePoint now) noexcept override {
    slots_[slot].write.due = due;
    slots_[slot].write.second = second;
    if (inner_) {
      inner_->scheduled(slot, due, second, now);
    }
  }

  void prepare(Operation& operation) noexcept override {
    if (inner_) {
      inner_->prepare(operation);
    }
    Pending& pending = slots_[operation.id.slot()];
    pending.write.key = operation.key;
    pending.write.group = operation.group;
    pending.write.change = change_of(operation);
    if (operation.kind != OperationKind::kGet && !pending.sent_after) {
      const std::scoped_lock lock(log_->mutex_);
      pending.sent_after = log_->latest_;
      ++log_->in_flight_[log_->latest_];
    }
  }

  void ended(const Completion& completion, TimePoint sent, TimePoint now) noexcept override {
    if (inner_) {
      inner_->ended(completion, sent, now);
    }
    Pending& pending = slots_[completion.id.slot()];
    const auto sent_after = std::exchange(pending.sent_after, std::nullopt);
    if (!sent_after) {
      return;
    }
    const std::scoped_lock lock(log_->mutex_);
    if (--log_->in_flight_[*sent_after] == 0) {
      log_->in_flight_.erase(*sent_after);
    }
    // A revision that went back is a lost write, which the write check reports.
    if (completion.reason == Reason::kOk && completion.value > *sent_after) {
      pending.write.revision = completion.value;
      log_->acknowledged_.push_back(pending.write);
      log_->latest_ = std::max(log_->latest_, completion.value);
    } else if (completion.reason == Reason::kOk || completion.outcome == Outcome::kUnknown) {
      log_->is_complete_ = false;
    }
  }

 private:
  struct Pending {
    LoggedWrite write;
    std::optional<std::uint64_t> sent_after;
  };

  std::shared_ptr<WriteLog> log_;
  std::shared_ptr<OperationHook> inner_;
  std::vector<Pending> slots_;
};

std::shared_ptr<OperationHook> WriteLog::hook(std::shared_ptr<WriteLog> log, std::uint32_t slots,
                                              std::shared_ptr<OperationHook> inner) {
  return std::make_shared<Hook>(std::move(log), slots, std::move(inner));
}

WriteLog::Settled WriteLog::take() {
  Settled settled;
  {
    const std::scoped_lock lock(mutex_);
    settled.revision = in_flight_.empty() ? latest_ : in_flight_.begin()->first;
    settled.is_complete = is_complete_;
    const auto ready = std::partition(
        acknowledged_.begin(), acknowledged_.end(),
        [&settled](const LoggedWrite& write) { return write.revision > settled.revision; });
    settled.writes.assign(ready, acknowledged_.end());
    acknowledged_.erase(ready, acknowledged_.end());
  }
  std::ranges::sort(settled.writes, {}, &LoggedWrite::revision);
  return settled;
}

std::uint64_t WriteLog::latest() const {
  const std::scoped_lock lock(mutex_);
  return latest_;
}

}  // namespace raftperf::load
