// SPDX-License-Identifier: Apache-2.0
#include "measure/failure_evidence.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <random>
#include <set>
#include <sstream>

#include "base/collections.h"
#include "host/host.h"
#include "host/log_clock.h"
#include "host/private_evidence.h"
#include "measure/node_logs.h"
#include "record/roles.h"

namespace raftperf::run {
namespace {

struct DatedLine {
  double at_s = 0;
  std::size_t node = 0;
  std::string text;
};

class EvidenceKeeper {
 public:
  EvidenceKeeper(const SessionContext& context, const record::RunRecord& record,
                 SessionOutputs& outputs)
      : context_(context),
        keepers_(context.running.keepers),
        record_(record),
        failure_s_(record::failure_time_s(record)),
        outputs_(outputs) {}

  void write_roles() const {
    std::vector<record::RoleRow> rows;
    for (const auto& entry : context_.monitor ? context_.monitor->role_history()
                                              : std::vector<cluster::RoleHistory::Entry>()) {
      rows.push_back({.at_s = seconds_of(entry.time),
                      .node = entry.node,
                      .role = std::string(entry.role),
                      .term = entry.term,
                      .commit_index = entry.commit_index,
                      .applied_index = entry.applied_index});
    }
    std::ranges::stable_sort(rows, {}, &record::RoleRow::at_s);
    outputs_.write(record::kRolesFile, record::roles_text(rows));
  }

  /// Replaces the node's log by a longer one, and returns its lines around the failure.
  [[nodiscard]] std::vector<DatedLine> write_log(std::size_t node, std::uint64_t start) const {
    const bool failed_earlier = std::ranges::any_of(record_.failures, [node](const auto& failure) {
      return failure.node == static_cast<int>(node) && failure.at_s < 0;
    });
    start = failed_earlier ? 0 : start;
    const std::vector<cluster::LogMark> marks = cluster::read_log_marks(keepers_, node, start);
    std::uint64_t focus = start;
    for (const cluster::LogMark& mark : marks) {
      focus = seconds_of(mark.time) <= failure_s_ ? mark.size : focus;
    }
    const auto log =
        redacted_log(context_, node, start, {.bytes = observe::kFailedLogMax, .focus = focus});
    if (!log) {
      return {};
    }
    outputs_.write(fmt::format("logs/node{}.log", node), *log);
    return lines_around(node, start, focus, marks, *log);
  }

  /// Asks all supervisors at once.
  [[nodiscard]] std::vector<record::EvidenceRecord> keep_files(
      const std::vector<std::size_t>& nodes) const {
    std::string name = record_.window.start_utc;
    std::erase_if(name, [](unsigned char c) { return std::isalnum(c) == 0; });
    name += fmt::format("-{:08x}", std::random_device()());
    const auto kept = cluster::at_once(nodes.size(), [&](std::size_t i) {
      const auto before = cluster::read_node_log(keepers_, nodes[i], 0, 0);
      return std::pair(before ? std::optional(before->size) : std::nullopt,
                       cluster::request_evidence(keepers_, nodes[i], name, handling_of(nodes[i])));
    });
    std::vector<record::EvidenceRecord> all;
    for (std::size_t i = 0; i < nodes.size(); ++i) {
      const auto& [log_size, files] = kept[i];
      const bool has_stack = files.has_core || handling_of(nodes[i]) == cluster::Handling::kQuit;
      all.push_back({.node = static_cast<int>(nodes[i]),
                     .stack = has_stack && log_size ? write_stack(nodes[i], *log_size) : "",
                     .directory = files.directory,
                     .data_bytes = files.data_bytes,
                     .has_core = files.has_core,
                     .left_out = files.left_out});
      if (is_hung(nodes[i]) && !context_.is_fresh_cluster()) {
        all.back().left_out.emplace_back("its stack trace, because its cluster keeps running");
      }
    }
    return all;
  }

 private:
  [[nodiscard]] double seconds_of(std::chrono::steady_clock::time_point time) const {
    return context_.window_time(context_.clock.at(time));
  }

  /// A failure of no node in particular, such as a cluster that stopped serving, is that of all.
  [[nodiscard]] bool is_hung(std::size_t node) const {
    const auto is_exit = [](const auto& failure) { return failure.exit_status || failure.signal; };
    const bool has_exit = std::ranges::any_of(record_.failures, is_exit);
    return std::ranges::any_of(record_.failures, [&](const record::FailureRecord& failure) {
      return !is_exit(failure) &&
             (failure.node ? *failure.node == static_cast<int>(node) : !has_exit);
    });
  }

  [[nodiscard]] cluster::Handling handling_of(std::size_t node) const {
    if (!context_.is_fresh_cluster()) {
      return cluster::Handling::kUndisturbed;
    }
    return is_hung(node) ? cluster::Handling::kQuit : cluster::Handling::kPaused;
  }

  /// Returns the file's name, which is empty if the log has not grown beyond `offset`.
  [[nodiscard]] std::string write_stack(std::size_t node, std::uint64_t offset) const {
    const auto stack = redacted_log(context_, node, offset, {.bytes = observe::kFailedLogMax});
    if (!stack || stack->empty()) {
      return "";
    }
    std::string file = fmt::format("logs/node{}.stack", node);
    outputs_.write(file, *stack);
    return file;
  }

  [[nodiscard]] std::vector<DatedLine> lines_around(std::size_t node, std::uint64_t start,
                                                    std::uint64_t focus,
                                                    const std::vector<cluster::LogMark>& marks,
                                                    const std::string& kept) const {
    constexpr std::uint64_t kBytesAround = 128U << 10U;
    std::uint64_t offset = std::max(start, focus - std::min(focus, kBytesAround));
    const auto piece =
        cluster::read_node_log(keepers_, node, offset, focus - offset + kBytesAround);
    if (!piece || marks.empty()) {
      return {};
    }
    std::set<std::string> stored;
    std::istringstream kept_lines(kept);
    for (std::string line; std::getline(kept_lines, line);) {
      stored.insert(line + "\n");
    }
    std::vector<DatedLine> dated;
    std::istringstream lines(piece->text);
    for (std::string line; std::getline(lines, line);) {
      const auto mark = std::ranges::upper_bound(marks, offset, {}, &cluster::LogMark::size);
      offset += line.size() + 1;
      // A cut line, or a part of a secret of several lines, is not in the stored log.
      if (std::string text = without_secrets(context_, line); stored.contains(text)) {
        dated.push_back({.at_s = seconds_of((mark == marks.end() ? marks.back() : *mark).time),
                         .node = node,
                         .text = std::move(text)});
      }
    }
    return dated;
  }

  const SessionContext& context_;
  const cluster::Keepers& keepers_;
  const record::RunRecord& record_;
  const double failure_s_;
  SessionOutputs& outputs_;
};

}  // namespace

std::vector<record::EvidenceRecord> keep_evidence(const SessionContext& context,
                                                  const record::RunRecord& record,
                                                  const std::vector<std::uint64_t>& log_starts,
                                                  SessionOutputs& outputs) {
  const EvidenceKeeper keeper(context, record, outputs);
  keeper.write_roles();
  std::vector<std::size_t> nodes;
  std::vector<DatedLine> lines;
  for (std::size_t node = 0; node < context.running.keepers.nodes.size(); ++node) {
    if (context.running.keepers.nodes[node]) {
      nodes.push_back(node);
      append(lines, keeper.write_log(node, node < log_starts.size() ? log_starts[node] : 0));
    }
  }
  std::ranges::stable_sort(lines, {}, &DatedLine::at_s);
  std::string merged;
  for (const DatedLine& line : lines) {
    merged += fmt::format("{:.3f} node{} {}", line.at_s, line.node, line.text);
  }
  if (!merged.empty()) {
    outputs.write(record::kMergedLogFile, merged);
  }
  return nodes.empty() || context.signals.abandoning() ? std::vector<record::EvidenceRecord>()
                                                       : keeper.keep_files(nodes);
}

}  // namespace raftperf::run
