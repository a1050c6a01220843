// SPDX-License-Identifier: Apache-2.0
#include "record/target.h"

#include <algorithm>
#include <tuple>

namespace raftperf::analysis {
namespace {

static_assert(kTargetPercentiles.size() == Target::kFirstPart);

template <typename MaybeConstTarget>
auto& limit_at(MaybeConstTarget& target, std::size_t i) {
  return i < Target::kFirstPart ? target.*kTargetPercentiles.at(i).second
                                : target.p99_of_max_ns.at(i - Target::kFirstPart);
}

std::string_view limit_name(std::size_t i) {
  return i < Target::kFirstPart ? kTargetPercentiles.at(i).first
                                : record::kParts.at(i - Target::kFirstPart);
}

}  // namespace

bool Target::is_default() const {
  Target latencies = *this;
  latencies.p99_over_p50_max.reset();
  return given.none() && latencies == kDefaultTarget;
}

Target Target::with(const Target& other) const {
  Target joined = *this;
  if (is_default() && other.given.any()) {
    joined.p99_max_ns.reset();
  }
  for (std::size_t i = 0; i < kLimits; ++i) {
    if (other.given[i]) {
      limit_at(joined, i) = limit_at(other, i);
    }
  }
  joined.given |= other.given;
  return joined;
}

std::string Target::given_names() const {
  std::string names;
  for (std::size_t i = 0; i < kLimits; ++i) {
    if (given[i]) {
      names.append(names.empty() ? "" : " ").append(limit_name(i));
    }
  }
  return names;
}

void Target::mark_given(std::string_view names) {
  given.reset();
  while (!names.empty()) {
    const std::string_view name = names.substr(0, names.find(' '));
    for (std::size_t i = 0; i < kLimits; ++i) {
      given[i] = given[i] || (name == limit_name(i) && limit_at(*this, i));
    }
    names.remove_prefix(std::min(names.size(), name.size() + 1));
  }
}

void Target::mark_all_given() {
  for (std::size_t i = 0; i < kLimits; ++i) {
    given[i] = limit_at(*this, i).has_value();
  }
}

bool operator==(const Target& a, const Target& b) {
  const auto limits = [](const Target& each) {
    return std::tie(each.p95_max_ns, each.p99_max_ns, each.p99_9_max_ns, each.p99_over_p50_max,
                    each.p99_of_max_ns);
  };
  return limits(a) == limits(b);
}

}  // namespace raftperf::analysis
