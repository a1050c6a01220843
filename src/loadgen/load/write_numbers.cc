// SPDX-License-Identifier: Apache-2.0
#include "load/write_numbers.h"

#include <algorithm>

#include "wire/cpp/frame.h"

namespace raftperf::load {
namespace {

constexpr std::size_t kMarksMax = 65536;

}  // namespace

Duration SentWrites::time_of(std::uint64_t number) const {
  return std::prev(std::ranges::upper_bound(marks, number, {}, &Mark::number))->at;
}

WriteNumberer::WriteNumberer(WriteNumbering numbering, std::uint32_t worker, std::uint32_t slots)
    : stream_(numbering.stream), keeps_keys_(numbering.keeps_keys), slots_(slots) {
  numbers_.first = numbers_.end = numbering.first + worker * kNumbersPerWorker;
  marks_.reserve(kMarksMax);
}

void WriteNumberer::add_key(Numbered& held, std::uint64_t key) noexcept {
  held.key_mix = wire::mix_put_key(key, stream_, held.number);
  key_mixes_ += held.key_mix;
}

void WriteNumberer::mark(std::uint64_t number, Duration now) {
  if (marks_.size() == kMarksMax) {
    for (std::size_t i = 0; i < kMarksMax / 2; ++i) {
      marks_[i] = marks_[2 * i];
    }
    marks_.resize(kMarksMax / 2);
    mark_interval_ *= 2;
  }
  marks_.push_back({number, now});
  next_mark_ = now + mark_interval_;
}

void WriteNumberer::failed(std::uint32_t slot, std::uint64_t k, Outcome outcome, Reason reason) {
  const Numbered& held = slots_[slot];
  if (held.k != k) {
    return;
  }
  // A write that the state machine refused was in the log, and may have left a trace.
  const bool is_open = outcome == Outcome::kUnknown || reason == Reason::kApplyFailed;
  (is_open ? unknown_ : refused_).add(held.number);
  key_mixes_ -= held.key_mix;
  if (is_open && keeps_keys_) {
    unknown_key_mixes_.push_back({held.number, held.key_mix});
  }
}

SentWrites WriteNumberer::sent() const {
  return {numbers_, unknown_.distinct(), refused_.distinct(),
          marks_,   key_mixes_,          unknown_key_mixes_};
}

}  // namespace raftperf::load
