// SPDX-License-Identifier: Apache-2.0
#include "experiment/random/follow_up.h"

#include <algorithm>
#include <tuple>

#include "base/collections.h"
#include "experiment/random/shorter_rounds.h"

namespace raftperf::experiment {
namespace {

constexpr std::uint64_t kRepeats = 4;

auto size_of(const RandomRound& round) {
  return std::tuple(round.kinds().size() + round.variations.size(), round.faults().size(),
                    length_of(round));
}

}  // namespace

FollowUp::FollowUp(const RandomRound& failed, int episode, double failure_s,
                   const RoundConfig& config)
    : config_(&config),
      failed_(failed),
      near_(parts_near_failure(failed, episode, failure_s, config)),
      smallest_(failed) {
  // A membership change depends on the episodes before it.
  if (episode > 0 && failed.pairs.size() > 1 && failed.pairs[1].condition) {
    focused_ = failed.only_episode(episode);
  }
  // They take little time, and if one fails, so do all later tries.
  for (const RandomRound& part : near_) {
    enqueue(part, 2);
  }
  enqueue_repeats();
}

void FollowUp::enqueue(const RandomRound& round, std::uint64_t tries) {
  if (!round.episodes.empty()) {
    queue_.insert(queue_.end(), tries, round);
  }
}

void FollowUp::enqueue_repeats() {
  for (std::uint64_t i = 0; i < kRepeats; ++i) {
    enqueue(focused_ && i % 2 == 0 ? *focused_ : failed_, 1);
  }
}

std::optional<RandomRound> FollowUp::next() {
  while (queue_.empty() && under_way_ == 0 && phase_ != Phase::kDone) {
    advance();
  }
  if (queue_.empty()) {
    return std::nullopt;
  }
  ++under_way_;
  RandomRound round = std::move(queue_.front());
  queue_.pop_front();
  return round;
}

bool FollowUp::count(const RandomRound& round, bool is_hit) {
  auto known = std::ranges::find(rates_, round, &std::pair<RandomRound, HitRate>::first);
  HitRate& rate =
      known == rates_.end() ? rates_.emplace_back(round, HitRate()).second : known->second;
  ++rate.tries;
  rate.hits += is_hit ? 1 : 0;
  if (is_hit && (phase_ == Phase::kDropEach || phase_ == Phase::kDropAll) && round != base_) {
    std::erase(queue_, round);
  }
  if (!is_hit || size_of(round) >= size_of(smallest_)) {
    return false;
  }
  smallest_ = round;
  if (phase_ == Phase::kShorten) {
    queue_.clear();
  } else if (phase_ == Phase::kRepeat && contains(near_, round)) {
    queue_.assign(kRepeats - std::min(kRepeats, rate.tries), round);
  }
  return true;
}

HitRate FollowUp::rate_of(const RandomRound& round) const {
  const auto known = std::ranges::find(rates_, round, &std::pair<RandomRound, HitRate>::first);
  return known == rates_.end() ? HitRate() : known->second;
}

RandomRound FollowUp::without_variation(RandomRound round, const std::string& name) const {
  std::erase(round.variations, name);
  if (config_->variations.at(name).nodes > 0) {
    round.nodes = config_->sizes.back();
  }
  return round;
}

std::vector<std::string> FollowUp::needed() const {
  std::vector<std::string> names;
  for (const std::string& name : smallest_.variations) {
    if (const HitRate rate = base_ ? rate_of(without_variation(*base_, name)) : HitRate();
        rate.hits == 0 && rate.tries >= std::max<std::uint64_t>(1, tries_per_drop_)) {
      names.push_back(name);
    }
  }
  return names;
}

RandomRound FollowUp::without_spare_parts() const {
  RandomRound fewest = base_.value();
  for (const std::string& name : base_->variations) {
    fewest = rate_of(without_variation(*base_, name)).hits > 0 ? without_variation(fewest, name)
                                                               : fewest;
  }
  for (const std::string& kind : base_->kinds()) {
    if (rate_of(base_->without_kind(kind)).hits > 0 && fewest.kinds().size() > 1) {
      fewest = fewest.without_kind(kind);
    }
  }
  return fewest;
}

void FollowUp::advance() {
  const HitRate rate = rate_of(smallest_);
  if (phase_ == Phase::kRepeat && rate.hits == 0) {
    phase_ = Phase::kRepeatRare;
    enqueue_repeats();
  } else if (phase_ <= Phase::kRepeatRare && rate.hits > 0) {
    phase_ = Phase::kDropEach;
    base_ = smallest_;
    // So many tries show a failure that is as frequent as before with a chance of at least 86 %.
    tries_per_drop_ = (2 * rate.tries + rate.hits - 1) / rate.hits;
    for (const std::string& name : smallest_.variations) {
      enqueue(without_variation(smallest_, name), tries_per_drop_);
    }
    for (const std::string& kind : smallest_.kinds()) {
      enqueue(smallest_.without_kind(kind), tries_per_drop_);
    }
  } else if (phase_ == Phase::kDropEach) {
    phase_ = Phase::kDropAll;
    const RandomRound fewest = without_spare_parts();
    enqueue(fewest, size_of(fewest) < size_of(smallest_) ? tries_per_drop_ : 0);
  } else if (phase_ == Phase::kDropAll || (phase_ == Phase::kShorten && shortened_ != smallest_)) {
    phase_ = Phase::kShorten;
    shortened_ = smallest_;
    for (const RandomRound& shorter : shorter_rounds(smallest_, *config_)) {
      enqueue(shorter, tries_per_drop_);
    }
  } else if (phase_ == Phase::kShorten) {
    phase_ = Phase::kRateSmallest;
    enqueue(smallest_, kRepeats - std::min(kRepeats, rate.tries));
  } else {
    phase_ = Phase::kDone;
  }
}

}  // namespace raftperf::experiment
