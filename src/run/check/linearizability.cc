// SPDX-License-Identifier: Apache-2.0
#include "check/linearizability.h"

#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "base/json_input.h"
#include "base/units.h"
#include "check/history_file.h"

namespace raftperf::run {
namespace {

constexpr const char* kHistoryFile = "history.bin";
constexpr const char* kPageFile = "linearizability.html";
// Beyond the checker's own limit: reading the file and explaining a violation.
constexpr std::chrono::seconds kOvertime{90};

Result<HistoryVerdict> run_checker(const load::History& history, const CheckRequest& request) {
  const std::filesystem::path results = std::filesystem::absolute(request.results);
  TRY(write_history(results / kHistoryFile, history, request.origin));
  TRY_ASSIGN(const auto checker, find_checker(request.build));
  const auto timeout = std::chrono::ceil<std::chrono::milliseconds>(request.timeout);
  TRY_ASSIGN(
      const std::string output,
      cluster::output_of({checker, "-timeout", fmt::format("{}ms", timeout.count()), "-model",
                          request.allows_stale_reads ? "linearizable-writes" : "linearizable",
                          "-html", results / kPageFile, results / kHistoryFile},
                         {.timeout = timeout + kOvertime, .interrupted = request.interrupted}));
  TRY_ASSIGN(const auto report, parse_json_input(output));
  const auto status =
      parse_verdict<SafetyStatus>(report.is_object() ? report.value("status", "?") : "?");
  if (!status) {
    return Error::io("{} printed no result", checker.string()).advise("rebuild it");
  }
  HistoryVerdict verdict{
      .result = {.status = *status,
                 .operations = report.value("operations", std::uint64_t{0}),
                 .keys = report.value("keys", std::uint64_t{0}),
                 .witness = report.value("witness", std::vector<std::string>()),
                 .visualization = report.value("visualized", false) ? kPageFile : "",
                 .stale_read = report.value("stale_read", ""),
                 .stale_read_at_s = report.value("stale_read_at_s", 0.0)}};
  for (const auto& span : report.value("spans", decltype(report)::array())) {
    verdict.result.spans.push_back({.from_s = span.value("from_s", 0.0),
                                    .to_s = span.value("to_s", 0.0),
                                    .node = span.value("node", 0),
                                    .text = span.value("text", "")});
  }
  if (*status == SafetyStatus::kOk) {
    const std::string reads = report.value("reads", "ok");
    verdict.has_stale_read = reads == "violated";
    verdict.detail = fmt::format("{}: {} operations on {} keys",
                                 reads == "ok" ? "linearizable"
                                 : verdict.has_stale_read
                                     ? "linearizable writes, and a stale read, which is allowed"
                                     : "linearizable writes; the search for stale reads timed out",
                                 verdict.result.operations, verdict.result.keys);
  } else if (!verdict.result.stale_read.empty()) {
    verdict.detail = "not linearizable: a read was stale: " + verdict.result.stale_read;
  } else if (*status == SafetyStatus::kViolated) {
    verdict.detail = fmt::format("not linearizable: no order explains the operations on key {}",
                                 report.value("key", std::uint64_t{0}));
  } else {
    verdict.has_timed_out = true;
    verdict.detail =
        fmt::format("the linearizability check timed out after {}; raise --check-timeout",
                    format_duration(request.timeout));
  }
  return verdict;
}

}  // namespace

Result<std::filesystem::path> find_checker(const std::filesystem::path& build) {
  std::filesystem::path checker = std::filesystem::absolute(build / "raftperf-linearizability");
  if (!cluster::is_program(checker)) {
    return Error::not_found("the checker is not built")
        .advise("install Go (apt-get install golang-go) and run `make build`");
  }
  return checker;
}

HistoryVerdict check_history(const load::History& history, const CheckRequest& request) {
  const auto start = std::chrono::steady_clock::now();
  const auto checked = run_checker(history, request);
  HistoryVerdict verdict =
      checked ? *checked
              : HistoryVerdict{.detail = "linearizability not checked: " + checked.error()};
  verdict.result.check_s =
      std::chrono::duration<double>(std::chrono::steady_clock::now() - start).count();
  if (verdict.result.status != SafetyStatus::kOk) {
    return verdict;
  }
  if (!request.incomplete.empty()) {
    verdict.result.status = SafetyStatus::kUndecided;
    verdict.detail = fmt::format("no violation in {} operations, but {}", verdict.result.operations,
                                 request.incomplete);
  } else if (!verdict.has_stale_read) {
    std::error_code ignored;
    std::filesystem::remove(request.results / kHistoryFile, ignored);
  }
  return verdict;
}

}  // namespace raftperf::run
