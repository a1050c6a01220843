// SPDX-License-Identifier: Apache-2.0
#include "machine/survey_answer.h"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "base/enum_name.h"
#include "base/json_text.h"
#include "base/numbers.h"
#include "diagnose/stalls.h"
#include "machine/disk_check.h"
#include "record/stall_wording.h"
#include "report/wrapping.h"

namespace raftperf::machine {
namespace {

using conclude::statement;
using diagnose::MachinePauses;
using Json = nlohmann::ordered_json;

// A run is SUSPECT if a problem can change a latency by a quarter, or if other programs take a
// tenth of a saturated machine.
constexpr int kTargetsPerMargin = 4;
constexpr double kOtherProgramsShareMax = 0.1;
// One or two pauses predict nothing.
constexpr std::size_t kRecurringPausesMin = 3;
// Ten periods of a CPU quota.
constexpr load::Duration kLoadedPhaseMin = std::chrono::seconds{1};

std::string time_text(load::Duration time) { return report::latency_text(time.count()); }

std::string_view strain_words(Strain strain) {
  return enum_name(strain, {"Even when idle", "Under CPU load", "Under synced writes",
                            "Under synced writes with CPU load"});
}

std::string_view strain_label(Strain strain) {
  return enum_name(strain, {"idle", "CPU load", "syncs", "both"});
}

load::Duration mean_length(const MachinePauses& pauses) {
  return pauses.total / std::max<std::int64_t>(1, static_cast<std::int64_t>(pauses.count));
}

/// The range of the speeds under CPU load, relative to their median.
struct SpeedRange {
  double slowest = 0;
  double fastest = 0;
};

std::optional<SpeedRange> speed_range(const Survey& survey) {
  const Phase* phase = survey.phase(Strain::kCpu);
  if (phase == nullptr || phase->speeds.size() < 3) {
    return std::nullopt;
  }
  std::vector<double> speeds = phase->speeds;
  std::ranges::sort(speeds);
  const double median = speeds[speeds.size() / 2];
  return median > 0 ? std::optional(SpeedRange{speeds.front() / median, speeds.back() / median})
                    : std::nullopt;
}

/// Only an idle machine shows other programs: under load the kernel's work for us counts among
/// them.
std::optional<double> cores_of_others(const Survey& survey) {
  const Phase* idle = survey.phase(Strain::kIdle);
  return idle == nullptr ? std::nullopt : idle->other_cores;
}

conclude::Statement pause_finding(const Survey& survey, const Phase& phase) {
  const MachinePauses& pauses = phase.pauses;
  const bool is_own_quota = survey.quota_cores && 2 * phase.throttled_periods >= pauses.count;
  std::string text = fmt::format("{}, this machine stops for about {} {}",
                                 strain_words(phase.strain), time_text(mean_length(pauses)),
                                 pauses.period ? "every " + time_text(*pauses.period)
                                               : fmt::format("{} times in {:.1f} s", pauses.count,
                                                             diagnose::seconds_of(phase.length)));
  text += diagnose::quota_words(is_own_quota ? survey.quota_cores : std::nullopt,
                                pauses.period.has_value());
  text += fmt::format(". That alone gives a p99 of {}", time_text(pauses.imposed_p99));
  auto finding = statement(is_own_quota              ? "quota_pauses"
                           : has_syncs(phase.strain) ? "sync_pauses"
                                                     : "machine_pauses",
                           text);
  load::Duration worst{0};
  for (const Phase& each : survey.phases) {
    worst = std::max(worst, each.pauses.imposed_p99);
  }
  finding.advice +=
      fmt::format(", or raise the target to --p99 {}ms",
                  std::chrono::ceil<std::chrono::milliseconds>(kTargetsPerMargin * worst).count());
  return finding;
}

/// Returns at most one finding, since other programs also cause pauses, and syncs are blamed only
/// if nothing else is.
conclude::Statements survey_findings(const Survey& survey, load::Duration p99_target) {
  if (survey.is_interrupted) {
    return {statement("command_interrupted", "No answer: the check was interrupted")};
  }
  for (const Phase& phase : survey.phases) {
    if (phase.pauses.longest >= kEtcdElectionTimeout) {
      return {statement(
          "machine_pauses",
          fmt::format("{}, this machine stopped for {}, which can cost a cluster its leader",
                      strain_words(phase.strain), time_text(phase.pauses.longest)))};
    }
  }
  const double others = cores_of_others(survey).value_or(0);
  if (others > kOtherProgramsShareMax * static_cast<double>(survey.cores)) {
    return {statement("neighbour", fmt::format("Other programs use {:.1f} of the {} cores here",
                                               others, survey.cores))};
  }
  for (const Strain strain : {Strain::kIdle, Strain::kCpu, Strain::kBoth, Strain::kSyncs}) {
    if (const Phase* phase = survey.phase(strain); phase && disturbs(*phase, p99_target)) {
      return {pause_finding(survey, *phase)};
    }
  }
  return {};
}

std::string cores_line(const Survey& survey) {
  std::vector<std::string> parts{fmt::format("{} allowed", survey.cores)};
  if (const Phase* loaded = survey.phase(Strain::kCpu)) {
    parts.push_back(fmt::format("{:.2f} obtained under load", loaded->own_cores));
  }
  if (const auto others = cores_of_others(survey)) {
    parts.push_back(fmt::format("{:.2f} used by other programs", *others));
  }
  return report::line("cores", parts);
}

std::string phase_table(const Survey& survey) {
  constexpr std::string_view kRow = "{:<10}{:>8}{:>10}{:>10}{:>10}{:>10}{:>9}{:>9}\n";
  std::string table =
      fmt::format(kRow, "", "pauses", "mean", "longest", "every", "adds p99", "steal", "syncs/s");
  for (const Phase& phase : survey.phases) {
    const MachinePauses& pauses = phase.pauses;
    const auto cell = [](load::Duration time) { return time.count() > 0 ? time_text(time) : "-"; };
    table += fmt::format(
        kRow, strain_label(phase.strain), pauses.count, cell(mean_length(pauses)),
        cell(pauses.longest), cell(pauses.period.value_or(load::Duration{0})),
        cell(pauses.imposed_p99),
        phase.steal_share ? fmt::format("{:.0f} %", 100 * *phase.steal_share) : "unknown",
        phase.syncs_per_s > 0 ? report::count_text(static_cast<std::uint64_t>(phase.syncs_per_s))
                              : "-");
  }
  return table;
}

std::string survey_details(const Survey& survey) {
  std::string text = cores_line(survey);
  text +=
      report::line("quota", {survey.quota_cores ? fmt::format("{:.2f} cores", *survey.quota_cores)
                                                : "none that this machine can see"});
  if (const auto range = speed_range(survey)) {
    text += report::line(
        "speed", {fmt::format("{:.0f} to {:.0f} % of its median, in slices of 0.2 s under CPU load",
                              100 * range->slowest, 100 * range->fastest)});
  }
  if (!survey.sync_problem.empty()) {
    text += report::line("syncs", {fmt::format("not measured in '{}': {}",
                                               survey.directory.string(), survey.sync_problem)});
  } else if (survey.phase(Strain::kSyncs) != nullptr) {
    text += report::line("syncs", {"in " + survey.directory.string()});
  }
  return text + "\n" + phase_table(survey);
}

Json phase_json(const Phase& phase) {
  const MachinePauses& pauses = phase.pauses;
  return {{"load", enum_name(phase.strain, {"idle", "cpu", "syncs", "both"})},
          {"elapsed_s", diagnose::seconds_of(phase.length)},
          {"pauses", pauses.count},
          {"paused_us", micros_json(pauses.total.count())},
          {"longest_us", micros_json(pauses.longest.count())},
          {"period_us", pauses.period ? micros_json(pauses.period->count()) : Json()},
          {"added_p99_us", micros_json(pauses.imposed_p99.count())},
          {"steal_share", optional_json(phase.steal_share)},
          {"syncs_per_s", phase.syncs_per_s}};
}

}  // namespace

bool disturbs(const Phase& phase, load::Duration p99_target) {
  return phase.pauses.count >= kRecurringPausesMin &&
         kTargetsPerMargin * phase.pauses.imposed_p99 > p99_target;
}

Answer survey_answer(const Survey& survey, load::Duration p99_target) {
  Answer answer{.findings = survey_findings(survey, p99_target), .details = survey_details(survey)};
  const std::string can_measure = "can measure a p99 of " + time_text(p99_target);
  if (const Phase* loaded = survey.phase(Strain::kCpu);
      answer.findings.empty() && (loaded == nullptr || loaded->length < kLoadedPhaseMin)) {
    answer.findings = {
        statement("check_unfinished", "No answer: the check was too short to meet pauses")};
    answer.findings.back().advice = "use --measure 2s or more";
  } else if (answer.findings.empty()) {
    answer.result = fmt::format(
        "This machine {}{}.", can_measure,
        survey.sync_problem.empty() ? ", also with synced writes" : " with logs in memory");
  } else if (answer.findings.front().code == "sync_pauses") {
    answer.result = fmt::format("With logs in memory it {}.", can_measure);
  }
  return answer;
}

std::optional<std::string> survey_warning(const Survey& survey, load::Duration p99_target) {
  const conclude::Statements findings = survey_findings(survey, p99_target);
  if (findings.empty() || survey.is_interrupted) {
    return std::nullopt;
  }
  return fmt::format("{}, so results at high load will not be valid; {}", findings.front().text,
                     findings.front().advice);
}

Json survey_json(const Survey& survey) {
  const Phase* loaded = survey.phase(Strain::kCpu);
  const auto range = speed_range(survey);
  Json json{{"cores", survey.cores},
            {"obtained_cores", loaded != nullptr ? Json(loaded->own_cores) : Json()},
            {"other_programs_cores", optional_json(cores_of_others(survey))},
            {"quota_cores", optional_json(survey.quota_cores)},
            {"slowest_speed", range ? Json(range->slowest) : Json()},
            {"fastest_speed", range ? Json(range->fastest) : Json()},
            {"directory", survey.directory.string()},
            {"sync_problem", survey.sync_problem.empty() ? Json() : Json(survey.sync_problem)},
            {"phases", Json::array()}};
  for (const Phase& phase : survey.phases) {
    json["phases"].push_back(phase_json(phase));
  }
  return json;
}

}  // namespace raftperf::machine
