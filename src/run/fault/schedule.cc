// SPDX-License-Identifier: Apache-2.0
#include "fault/schedule.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <sstream>

#include "base/enum_name.h"
#include "base/nearest.h"
#include "base/units.h"
#include "fault/kind.h"
#include "fault/repeat.h"
#include "metrics/window.h"

namespace raftperf::fault {
namespace {

constexpr std::chrono::seconds kRecoversWithin{10};
constexpr std::chrono::hours kYear{8760};

Error invalid(const Name& name, std::string_view problem) {
  return Error::invalid("{} (example: {}{}{}@5s{})", problem, name.name,
                        name.example.empty() ? "" : ":", name.example,
                        name.kind->heals ? "+1s" : "");
}

Result<Name> find_name(std::string_view text) {
  std::vector<std::string_view> known;
  for (const Name& name : names()) {
    if (name.name == text) {
      return name;
    }
    known.push_back(name.name);
  }
  known.push_back(kRecover);
  const std::string hint = did_you_mean(text, known);
  return invalid(
      names().front(),
      fmt::format("unknown fault {}{}", in_quotes(text),
                  hint.empty() ? fmt::format("; use one of {}", fmt::join(known, ", ")) : hint));
}

Result<void> read_start(std::string_view when, Fault& fault) {
  const std::size_t colon = when.find(':');
  for (const Trigger trigger : {Trigger::kNewLeader, Trigger::kRestart, Trigger::kSnapshot}) {
    fault.trigger = when.substr(0, colon) == to_string(trigger) ? trigger : fault.trigger;
  }
  if (fault.trigger == Trigger::kNone) {
    const auto at = parse_duration(when);
    fault.at = at ? *at : fault.at;
    return at ? Result<void>()
              : Error::invalid(
                    "expected a start time after '@', or new-leader, restart or snapshot");
  }
  const auto delay =
      parse_duration(colon == std::string_view::npos ? "0s" : when.substr(colon + 1));
  if (!delay) {
    return Error::invalid("expected a delay after '{}:'", to_string(fault.trigger));
  }
  fault.after_trigger = std::min<std::chrono::nanoseconds>(*delay, kYear);
  return interval_of(fault) ? Error::invalid("a fault that awaits an event takes no interval")
                            : Result<void>();
}

Result<void> read_times(std::string_view times, Fault& fault) {
  times = times.substr(0, times.find('/'));
  const std::size_t plus = times.find('+');
  TRY(read_start(times.substr(0, plus), fault));
  if (plus == std::string_view::npos) {
    return {};
  }
  if (!fault.kind().heals) {
    return Error::invalid("this fault takes no duration");
  }
  const auto length = parse_duration(times.substr(plus + 1));
  if (!length) {
    return Error::invalid("expected a duration after '+'");
  }
  fault.length = std::min<std::chrono::nanoseconds>(*length, kYear);  // Keeps sums in range.
  return {};
}

Result<Fault> parse_fault(std::string_view text) {
  const std::string_view head = text.substr(0, text.rfind('@'));  // A path may contain '@'.
  TRY_ASSIGN(const Name name, find_name(head.substr(0, head.find(':'))));
  if (name.example.empty() && head != name.name) {
    return invalid(name, "this fault takes no amount");
  }
  if (name.kind->needs.program && head.size() == name.name.size() + 1) {
    return invalid(name, "expected a program after ':'");
  }
  Fault fault{.text = std::string(text),
              .name = std::string(name.name),
              .argument = std::string(head.substr(std::min(head.size(), name.name.size() + 1)))};
  if (name.target == Target::kNode && fault.node() < 0) {
    return invalid(name, "expected the number of a node after ':'");
  }
  auto read = read_times(text.substr(std::min(text.size(), head.size() + 1)), fault);
  if (read && name.kind->parse != nullptr) {
    read = name.kind->parse(fault);
  }
  if (read) {
    read = check_interval(fault);
  }
  if (!read) {
    return invalid(name, read.error());
  }
  return fault;
}

/// Makes the faults since the previous `recover` an episode.
Result<void> end_episode(std::string_view entry, int episode, Schedule& schedule) {
  const auto refusal = [](std::string_view problem) {
    return Error::invalid("{} (example: kill-leader@1s+1s,recover:5s)", problem);
  };
  const auto limit = entry == kRecover ? Result<std::chrono::nanoseconds>(kRecoversWithin)
                     : entry[kRecover.size()] == ':'
                         ? parse_duration(entry.substr(kRecover.size() + 1))
                         : Error{};
  if (!limit || *limit < std::chrono::milliseconds{100} || *limit > std::chrono::hours{24}) {
    return refusal("recover takes no start time, and a limit from 100ms to 24h");
  }
  if (schedule.empty() || schedule.back().episode != episode) {
    return refusal("recover must follow a fault");
  }
  for (Fault& fault : schedule) {
    if (fault.episode != episode) {
      continue;
    }
    if (interval_of(fault) || (fault.kind().heals && fault.length.value_or(kYear) >= kYear)) {
      return refusal(fmt::format(
          "{} must end before recover, so give it a duration and no interval", fault.name));
    }
    fault.recovers_within = *limit;
  }
  return {};
}

/// Whether both would kill or pause the same node. `first` does not start later than `second`.
bool conflict(const Fault& first, const Fault& second) {
  return first.trigger == Trigger::kNone && second.trigger == Trigger::kNone &&
         first.episode == second.episode && first.kind().halts && second.kind().halts &&
         (first.target() == Target::kAll || second.target() == Target::kAll) &&
         (!first.length || first.at + *first.length >= second.at);
}

}  // namespace

std::string_view to_string(Trigger trigger) {
  return enum_name(trigger, {"", "new-leader", "restart", "snapshot"});
}

const Kind& Fault::kind() const { return *name_of(*this).kind; }

Target Fault::target() const { return name_of(*this).target; }

int Fault::node() const {
  const auto number = parse_digits<std::uint16_t>(
      std::string_view(argument).substr(argument.starts_with("node") ? 4 : 0));
  return number ? *number : -1;
}

Result<Schedule> parse_schedule(std::string_view text) {
  Schedule schedule;
  std::istringstream entries(text.empty() ? "" : std::string(text) + ",");
  int episode = 0;
  for (std::string entry; std::getline(entries, entry, ',');) {
    if (entry.substr(0, entry.find_first_of(":@")) == kRecover) {
      TRY(end_episode(entry, episode++, schedule));
      continue;
    }
    TRY_ASSIGN(Fault fault, parse_fault(entry));
    if (episode > 0 && interval_of(fault)) {
      return Error::invalid("a fault after recover takes no interval")
          .advise("write its episode several times");
    }
    fault.episode = episode;
    schedule.push_back(std::move(fault));
  }
  if (schedule.size() > kFaultsMax) {
    return Error::invalid("a run takes at most {} faults", kFaultsMax);
  }
  std::ranges::stable_sort(schedule, {}, start_of);
  return schedule;
}

bool lasts_throughout(const Schedule& schedule, std::chrono::nanoseconds window) {
  return !schedule.empty() && std::ranges::all_of(schedule, [window](const Fault& fault) {
    return fault.kind().heals && fault.episode == 0 && fault.at.count() == 0 &&
           fault.trigger == Trigger::kNone && fault.length.value_or(window) >= window;
  });
}

Result<void> check_schedule(const Schedule& schedule, std::chrono::nanoseconds window, int nodes) {
  for (auto fault = schedule.begin(); fault != schedule.end(); ++fault) {
    if (fault->at >= window) {
      return Error::invalid("the run measures for {} s only", load::seconds(window))
          .advise("start the fault earlier or raise --measure");
    }
    if (nodes == 1 && (fault->target() == Target::kFollower || fault->kind().needs.network())) {
      return Error::invalid("a cluster of one node has no follower");
    }
    if (fault->target() == Target::kNode && fault->node() >= nodes) {
      return Error::invalid("there is no node {}", fault->node()).advise("use 0 to {}", nodes - 1);
    }
    if (fault->kind().check != nullptr) {
      TRY(fault->kind().check(*fault, nodes));
    }
    nodes += fault->kind().needs.spare_node ? 1 : 0;
    for (auto earlier = schedule.begin(); earlier != fault; ++earlier) {
      if (conflict(*earlier, *fault)) {
        return Error::invalid("{} overlaps {}", earlier->text, fault->text)
            .advise("let the first end before the second starts");
      }
    }
  }
  return {};
}

}  // namespace raftperf::fault
