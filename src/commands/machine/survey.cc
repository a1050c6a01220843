// SPDX-License-Identifier: Apache-2.0
#include "machine/survey.h"

#include <algorithm>

#include "base/cpu_quota.h"
#include "base/machine_cpu.h"
#include "host/directories.h"
#include "machine/survey_answer.h"
#include "machine/synced_log.h"

namespace raftperf::machine {
namespace {

namespace fs = std::filesystem;

constexpr load::Duration kForecastIdle = std::chrono::milliseconds{400};
constexpr load::Duration kForecastStrained = std::chrono::milliseconds{1600};

/// Collects the phases of one survey.
class Surveyor {
 public:
  Surveyor(fs::path directory, cluster::Interrupted interrupted)
      : interrupted_(std::move(interrupted)) {
    survey_.cores = allowed_cores().size();
    survey_.directory = std::move(directory);
    if (const auto quota = cpu_quota()) {
      survey_.quota_cores = quota->cores;
    }
  }

  void add(Strain strain, load::Duration length) {
    if (survey_.is_interrupted) {
      return;
    }
    if (auto phase = measure(strain, length)) {
      survey_.phases.push_back(*std::move(phase));
    } else {
      survey_.sync_problem = phase.error();
    }
    survey_.is_interrupted = interrupted_ && interrupted_();
  }

  [[nodiscard]] const Survey& survey() const { return survey_; }

 private:
  Result<Phase> measure(Strain strain, load::Duration length) {
    if (has_syncs(strain)) {
      TRY(prepare_directory());
    }
    return run_phase({.strain = strain,
                      .length = length,
                      .directory = survey_.directory,
                      .interrupted = interrupted_});
  }

  Result<void> prepare_directory() {
    if (survey_.directory.empty()) {
      TRY_ASSIGN(survey_.directory, cluster::state_directory());
      if (std::error_code code; !fs::create_directories(survey_.directory, code) && code) {
        return Error::io(code.message()).advise("set RAFTPERF_STATE_DIR to a directory on a disk");
      }
    }
    TRY_ASSIGN(const Medium medium, inspect_directory(survey_.directory));
    if (medium == Medium::kMemory) {
      return Error::invalid("it is in memory")
          .advise("set RAFTPERF_STATE_DIR to a directory on a disk");
    }
    return {};
  }

  cluster::Interrupted interrupted_;
  Survey survey_;
};

}  // namespace

const Phase* Survey::phase(Strain strain) const {
  const auto found = std::ranges::find(phases, strain, &Phase::strain);
  return found == phases.end() ? nullptr : &*found;
}

Survey survey_machine(load::Duration length, const fs::path& directory,
                      const cluster::Interrupted& interrupted) {
  Surveyor surveyor(directory, interrupted);
  surveyor.add(Strain::kIdle, length / 10);
  surveyor.add(Strain::kCpu, length / 2);
  surveyor.add(Strain::kSyncs, length / 5);
  surveyor.add(Strain::kBoth, length / 5);
  return surveyor.survey();
}

std::optional<std::string> forecast(const Intent& intent, const cluster::Interrupted& interrupted) {
  Surveyor surveyor({}, interrupted);
  surveyor.add(Strain::kIdle, kForecastIdle);
  if (intent.syncs) {
    surveyor.add(Strain::kBoth, kForecastStrained);
  }
  // Only if it pauses under both does it matter whether the syncs are to blame.
  const Phase* both = surveyor.survey().phase(Strain::kBoth);
  if (both == nullptr || disturbs(*both, intent.p99_target)) {
    surveyor.add(Strain::kCpu, kForecastStrained);
  }
  return survey_warning(surveyor.survey(), intent.p99_target);
}

}  // namespace raftperf::machine
