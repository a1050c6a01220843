// SPDX-License-Identifier: Apache-2.0
#include "experiment/verify/checks.h"

#include <fmt/format.h>
#include <hdr/hdr_histogram.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <sstream>

#include "analysis/comparison.h"
#include "base/files.h"
#include "base/numbers.h"
#include "base/units.h"
#include "findings/table.h"
#include "host/process.h"
#include "metrics/judgement.h"
#include "record/csv_lines.h"
#include "record/histogram_log.h"
#include "record/results_folder.h"

namespace raftperf::verify {

namespace fs = std::filesystem;
using namespace std::chrono_literals;

Result<std::vector<Second>> read_seconds(const fs::path& folder) {
  TRY_ASSIGN(const std::string text, read_file(folder / "timeline.csv"));
  std::vector<std::uint64_t> slow;  // Answers of each second that took at least `kSlow`.
  TRY(record::read_histogram_log(folder / "run.hlog",
                                 [&slow](std::string_view tag, const hdr_histogram& values) {
                                   if (tag == "response") {
                                     slow.push_back(record::count_from(values, kSlow));
                                   }
                                 }));
  analysis::CsvLines lines(text);
  const auto header = lines.next();
  std::vector<Second> seconds;
  while (const auto line = header ? lines.next() : std::nullopt) {
    std::map<std::string_view, std::string> row;
    for (std::size_t i = 0; i < std::min(line->cells.size(), header->cells.size()); ++i) {
      row[header->cells[i]] = line->cells[i];
    }
    if (row["phase"] == "measurement") {
      const auto count = [&](const char* column) {
        return parse_digits<std::uint64_t>(row[column]).value_or(0);
      };
      seconds.push_back({.scheduled = count("scheduled"),
                         .sent = count("sent"),
                         .ok_by_completion = count("ok_by_completion"),
                         .slow = seconds.size() < slow.size() ? slow[seconds.size()] : 0,
                         .ok = count("ok"),
                         .p50_ns = parse_digits<std::int64_t>(row["p50_ns"])});
    }
  }
  if (seconds.size() != slow.size()) {
    return Error::bad_response("{}: timeline.csv has {} seconds, run.hlog {}", folder.string(),
                               seconds.size(), slow.size());
  }
  return seconds;
}

std::string Published::figure(const std::string& table, const std::string& column,
                              const std::string& system) const {
  const auto text = read_file(folder_ / table);
  analysis::CsvLines lines(text ? std::string_view(*text) : "");
  const auto header = lines.next();
  if (!header) {
    return "";
  }
  const auto found = std::ranges::find(header->cells, column);
  const auto index = static_cast<std::size_t>(found - header->cells.begin());
  std::vector<std::string> figures;
  while (const auto line = lines.next()) {
    if (index >= line->cells.size() || line->cells[index].empty()) {
      continue;
    }
    if (line->cells.front() == system) {
      return line->cells[index];
    }
    figures.push_back(line->cells[index]);
  }
  if (figures.empty()) {
    return "";
  }
  const auto [least, most] = std::ranges::minmax(figures, {}, [](const std::string& figure) {
    return parse_digits<double>(figure).value_or(0);
  });
  return least == most ? least : least + " to " + most;
}

namespace {

// Low enough that half a second of it fits under every transport's in-flight cap.
constexpr std::uint64_t kRate = 500;
constexpr std::uint64_t kChains = 10;
constexpr std::size_t kStalledSecond = 2;
constexpr load::Duration kStallMin = 500ms;
// A little longer, so that also who is due just after the stop waits for half a second.
constexpr load::Duration kStop = kStallMin + 10ms;
// Due so early in the stop that they wait for kSlow; a fifth is left to chance.
constexpr std::uint64_t kSlowMin =
    kRate * 4 / 5 * static_cast<std::uint64_t>((kStop - kSlow) / 1ms) / 1000;
constexpr double kStalledShareMax = 0.75;

/// Why a run with a stopped leader says nothing; empty if it does.
std::string unusable(const Measured& measured) {
  const record::RunRecord& record = measured.record;
  if (record.load.status != LoadStatus::kFaulted) {
    return "no leader could be stopped";
  }
  for (const record::FindingRecord& reason : record.rig.reasons) {
    // Microseconds of the client's own lateness say nothing about half a second.
    if (record.rig.status == RigStatus::kInvalid && !reason.code.starts_with("rig_share") &&
        reason.effect != to_string(conclude::Effect::kSuspect)) {
      return fmt::format("measurement INVALID: {}", load::words_of(reason.code));
    }
  }
  return measured.seconds.size() > kStalledSecond ? "" : "the run was cut short";
}

std::uint64_t slow_answers(const Measured& measured) {
  std::uint64_t total = 0;
  for (const Second& second : measured.seconds) {
    total += second.slow;
  }
  return total;
}

std::vector<Check> judge_open_stall(const std::string& system, const Published& published,
                                    const Measured& measured) {
  const std::string problem = unusable(measured);
  std::uint64_t least = measured.seconds.empty() ? 0 : UINT64_MAX;
  std::uint64_t most = 0;
  for (const Second& second : measured.seconds) {
    least = std::min(least, second.sent);
    most = std::max(most, second.sent);
  }
  const std::int64_t max_ns = measured.record.response.max.value_or(0);
  const std::uint64_t slow = slow_answers(measured);
  const std::string rate = published.figure("stall.csv", "open_per_s_during_stall", system);
  const std::string max = published.figure("stall.csv", "max_ms", system);
  return {decided({.name = "stall, open: sent a second",
                   .expected = std::to_string(kRate),
                   .measured =
                       least == most ? std::to_string(most) : fmt::format("{} to {}", least, most),
                   .published = rate},
                  least == kRate && most == kRate, problem),
          decided({.name = "stall, open: slowest answer",
                   .expected = "from 500 ms",
                   .measured = fmt::format("{} ms", max_ns / 1'000'000),
                   .published = max.empty() ? "" : max + " ms"},
                  max_ns >= kStallMin.count(), problem),
          decided({.name = "stall, open: over 250 ms",
                   .expected = fmt::format("from {}", kSlowMin),
                   .measured = std::to_string(slow)},
                  slow >= kSlowMin, problem)};
}

std::vector<Check> judge_closed_stall(const Measured& measured) {
  const std::string problem = unusable(measured);
  std::vector<double> others;
  for (std::size_t i = 0; i < measured.seconds.size(); ++i) {
    if (i != kStalledSecond) {
      others.push_back(static_cast<double>(measured.seconds[i].ok_by_completion));
    }
  }
  double share = 0;
  if (problem.empty()) {
    share = static_cast<double>(measured.seconds[kStalledSecond].ok_by_completion) /
            std::max(1.0, analysis::median(std::move(others)));
  }
  const std::uint64_t slow = slow_answers(measured);
  return {decided({.name = "stall, closed: rate left",
                   .expected = fmt::format("to {}", report::percent_text(kStalledShareMax)),
                   .measured = report::percent_text(share)},
                  share <= kStalledShareMax, problem),
          decided({.name = "stall, closed: over 250 ms",
                   .expected = fmt::format("1 to {}", kChains),
                   .measured = std::to_string(slow)},
                  slow >= 1 && slow <= kChains, problem)};
}

}  // namespace

Steps check_stall(std::string system, Published published, const Measured& last,
                  std::vector<Check>& checks) {
  const std::string fault = fmt::format(
      "stop-leader@{}+{}", format_duration(kStalledSecond * 1s + 200ms), format_duration(kStop));
  const Step open{
      .name = "stall-open",
      .request = {
          .rate_per_s = static_cast<double>(kRate), .warmup = 1s, .measure = 5s, .fault = fault}};
  const Step closed{.name = "stall-closed",
                    .request = {.clients = kChains, .warmup = 1s, .measure = 5s, .fault = fault}};
  co_yield open;
  std::vector<Check> both = judge_open_stall(system, published, last);
  co_yield closed;
  std::ranges::move(judge_closed_stall(last), std::back_inserter(both));
  checks = std::move(both);
}

namespace {

constexpr std::uint64_t kChainsMax = 28;  // as in the published comparison
constexpr std::uint64_t kChainsOfMaximum = 100;
constexpr double kApartMax = 0.15;
constexpr double kLittleOffMax = 0.1;

Step closed_step(std::uint64_t chains, load::Duration warmup, load::Duration measure) {
  return {.name = fmt::format("closed-{}", chains),
          .request = {.clients = chains, .warmup = warmup, .measure = measure}};
}

/// The largest number of chains up to 28 that carries less than half of `maximum`, by
/// bisection over short runs; 0 if one chain carries more.
Steps chains_below_half(double maximum, const Measured& last, std::uint64_t& below) {
  below = 0;
  std::uint64_t above = kChainsMax + 1;
  for (std::uint64_t chains = kChainsMax; above - below > 1; chains = (below + above) / 2) {
    Step step = closed_step(chains, 500ms, 1s);
    step.name = "search-" + step.name;
    co_yield step;
    (last.record.window.achieved_per_s < maximum / 2 ? below : above) = chains;
  }
}

/// By how much the median of an open loop is above that of a closed one, as a share.
std::optional<double> apart(const std::optional<std::int64_t>& open,
                            const std::optional<std::int64_t>& closed) {
  return open && closed
             ? std::optional(static_cast<double>(*open) / static_cast<double>(*closed) - 1)
             : std::nullopt;
}

/// Why medians that differ say nothing about the load generator on this machine; empty if they do.
std::string excuse(const Measured& closed, const Measured& open) {
  const auto by_service =
      apart(open.record.service.quantiles[0], closed.record.service.quantiles[0]);
  if (by_service && std::abs(*by_service) <= kApartMax) {
    return fmt::format("the client was late: lag p50 {} us",
                       report::micros_text(open.record.lag.quantiles[0]));
  }
  return open.core_of_its_own
             ? ""
             : "client and servers share the cores, so p50 includes wake-up latency";
}

Check judge_agreement(const std::string& system, const Published& published, const Measured& closed,
                      const Measured& open) {
  const auto difference =
      apart(open.record.response.quantiles[0], closed.record.response.quantiles[0]);
  const bool agree = difference && std::abs(*difference) <= kApartMax;
  std::string undecided = difference ? "" : "no operation succeeded";
  for (const Measured* measured : {&closed, &open}) {
    if (measured->record.rig.status == RigStatus::kInvalid) {
      undecided = fmt::format("{} loop: measurement INVALID: {}", measured->record.mode,
                              load::words_of(measured->record.rig.reasons.front().code));
    }
  }
  if (open.record.load.status == LoadStatus::kOverloaded && undecided.empty()) {
    undecided = "the open loop was OVERLOADED at the rate of the closed one; use fewer --threads";
  }
  if (!agree && undecided.empty()) {
    undecided = excuse(closed, open);
  }
  const std::string delta = published.figure("crossmode.csv", "delta_percent", system);
  return decided({.name = "p50, open against closed loop",
                  .expected = fmt::format("within {:.0f} %", 100 * kApartMax),
                  .measured = difference ? fmt::format("{:+.1f} %", 100 * *difference) : "-",
                  .published = delta.empty() ? "" : delta + " %"},
                 agree, undecided);
}

Check judge_little(const Measured& measured) {
  const auto ratio = measured.record.little_ratio;
  const bool fits = ratio && std::abs(*ratio - 1) <= kLittleOffMax;
  std::string undecided = ratio ? "" : "not measured";
  if (!fits && ratio < 1 && measured.record.mode == "closed" && !measured.core_of_its_own) {
    undecided = "client and servers share the cores: closed-loop clients wait for the CPU";
  }
  return decided({.name = fmt::format("Little's ratio, {} loop", measured.record.mode),
                  .expected = "0.9 to 1.1",
                  .measured = ratio ? fmt::format("{:.3f}", *ratio) : "-"},
                 fits, undecided);
}

/// Against a server that does nothing the driver must be faster than against the system, in
/// both ways, or it is the driver that was measured.
std::vector<Check> judge_floor(const Measured& maximum, const Measured& closed) {
  const record::FloorRecord& floor = maximum.record.floor;
  const double highest = maximum.record.window.achieved_per_s;
  const auto p50 = closed.record.service.quantiles[0];
  const std::string none =
      fmt::format("there is no no-op baseline server for {}", maximum.record.driver);
  return {
      decided({.name = "driver alone: highest rate",
               .expected = "over " + report::rate_text(highest),
               .measured = floor.rate_max_per_s ? report::rate_text(*floor.rate_max_per_s) : "-"},
              floor.rate_max_per_s > highest, floor.rate_max_per_s ? "" : none),
      decided({.name = "driver alone: p50",
               .expected = fmt::format("under {} us", report::micros_text(p50)),
               .measured = fmt::format("{} us", report::micros_text(floor.service_p50_ns))},
              p50 && floor.service_p50_ns < p50, floor.service_p50_ns ? "" : none)};
}

}  // namespace

Steps check_modes(std::string system, Published published, std::uint64_t chains,
                  const Measured& last, Result<ModesChecked>& checked) {
  Step highest = closed_step(kChainsOfMaximum, 1s, 2s);
  highest.name += chains == kChainsOfMaximum ? "-highest" : "";
  co_yield highest;
  const Measured maximum = last;
  if (chains == 0) {
    co_yield chains_below_half(maximum.record.window.achieved_per_s, last, chains);
  }
  // Where one chain alone is above half, it is the lightest load that there is.
  co_yield closed_step(std::max<std::uint64_t>(1, chains), 1s, 5s);
  const Measured closed = last;
  if (closed.record.window.achieved_per_s <= 0) {
    checked = Error::bad_response(system + " completed no operation in a closed loop");
    co_return;
  }
  const double rate = std::round(closed.record.window.achieved_per_s * 1000) / 1000;
  const Step open{.name = "open-at-the-same-rate",
                  .request = {.rate_per_s = rate, .warmup = 1s, .measure = 5s}};
  co_yield open;
  std::vector<Check> checks = judge_floor(maximum, closed);
  checks.insert(checks.begin(), {judge_agreement(system, published, closed, last),
                                 judge_little(closed), judge_little(last)});
  checked = ModesChecked{.checks = std::move(checks), .open = last};
}

namespace {

constexpr const char* kLibraryVersion = "2.2.2";
constexpr auto kJavaTime = 60s;
constexpr auto kMavenTime = 180s;

/// Runs a program of the PATH to its end. What it prints is in `log`.
Result<void> run_program(const std::vector<std::string>& arguments, const fs::path& log,
                         std::chrono::seconds limit) {
  TRY(cluster::output_of(arguments,
                         {.output_file = log, .environment = {{"LC_ALL", "C"}}, .timeout = limit}));
  return {};
}

/// The library, fetched if it is not there.
Result<fs::path> library(const fs::path& cache) {
  const fs::path jar = cache / fmt::format("HdrHistogram-{}.jar", kLibraryVersion);
  std::error_code error;
  if (fs::exists(jar, error)) {
    return jar;
  }
  fs::create_directories(cache, error);
  TRY(run_program({"mvn", "-B", "-q", "dependency:copy",
                   fmt::format("-Dartifact=org.hdrhistogram:HdrHistogram:{}", kLibraryVersion),
                   "-DoutputDirectory=" + fs::absolute(cache).string()},
                  cache / "maven.log", kMavenTime));
  return fs::exists(jar, error) ? Result<fs::path>(jar)
                                : Result<fs::path>(Error::io("Maven did not fetch HdrHistogram"));
}

Result<std::vector<std::int64_t>> recompute(const Measured& measured, const fs::path& cache) {
  const fs::path log = measured.folder / "percentiles.log";
  // Before Maven, which would say less clearly that there is no Java.
  TRY(run_program({"java", "-version"}, log, kJavaTime));
  TRY_ASSIGN(const auto jar, library(cache));
  std::error_code ignored;
  fs::remove(log, ignored);
  TRY(run_program({"java", "-cp", jar.string(), "org.HdrHistogram.HistogramLogProcessor", "-i",
                   fs::absolute(measured.folder / "run.hlog").string(), "-tag", "response",
                   "-outputValueUnitRatio", "1", "-o", fs::absolute(log).string()},
                  measured.folder / "java.log", kJavaTime));
  TRY_ASSIGN(const auto text, read_file(log));
  if (auto percentiles = total_percentiles(text)) {
    return *std::move(percentiles);
  }
  return Error::bad_response("its tool wrote no percentiles");
}

}  // namespace

std::optional<std::vector<std::int64_t>> total_percentiles(const std::string& output) {
  // "8.000: I:4125 ( ... ) T:33000 ( 740351.000 4759551.000 ... )"
  constexpr std::size_t kCount = 5;
  const std::size_t total = output.rfind(" T:");
  const std::size_t open = output.find('(', total == std::string::npos ? output.size() : total);
  if (open == std::string::npos) {
    return std::nullopt;
  }
  std::istringstream numbers(output.substr(open + 1));
  std::vector<std::int64_t> percentiles;
  for (double value = 0; percentiles.size() < kCount && numbers >> value;) {
    percentiles.push_back(std::llround(value));
  }
  return percentiles.size() == kCount ? std::optional(percentiles) : std::nullopt;
}

bool is_same(std::int64_t tools_ns, std::int64_t records_ns, std::int64_t records_max_ns) {
  constexpr std::int64_t kBucketsPerValue = 1000;  // three significant digits
  const std::int64_t above = tools_ns - records_ns;
  return above == 0 ||
         (records_ns == records_max_ns && above > 0 && above <= records_ns / kBucketsPerValue);
}

std::size_t count_same(const std::vector<std::int64_t>& tools_ns,
                       const record::LatencyRecord& ours) {
  std::size_t same = 0;
  auto tools = tools_ns.begin();
  for (const load::Quantile& quantile : load::kQuantiles) {
    if (quantile.field != "p95" && tools != tools_ns.end()) {  // the tool does not have that one
      const auto& value = ours.at(quantile);
      same += value && is_same(*tools, *value, ours.max.value_or(0)) ? 1U : 0U;
      ++tools;
    }
  }
  return same;
}

Check check_percentiles(const Measured& measured, const fs::path& cache) {
  Check check{.name = "HdrHistogram's percentiles", .expected = "5 of 5 equal", .measured = "-"};
  const auto recomputed = recompute(measured, cache);
  if (!recomputed) {
    return decided(std::move(check), false, recomputed.error());
  }
  const std::size_t equal = count_same(*recomputed, measured.record.response);
  check.measured = fmt::format("{} of {}", equal, recomputed->size());
  return decided(std::move(check), equal == recomputed->size(), "");
}

}  // namespace raftperf::verify
