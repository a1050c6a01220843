// SPDX-License-Identifier: Apache-2.0
#include "measure/hooks/log_hook.h"

#include <fmt/format.h>

#include <fstream>

#include "host/node_log.h"
#include "measure/node_logs.h"

namespace raftperf::run {
namespace {

class LogHook final : public SessionHook {
 public:
  explicit LogHook(SessionState& state) : state_(state) {}

  Result<void> nodes_known() override {
    const cluster::Keepers& keepers = state_.running.keepers;
    starts_.resize(keepers.nodes.size());
    for (std::size_t node = 0; node < starts_.size() && !state_.nodes_are_new; ++node) {
      const auto extent = cluster::read_node_log(keepers, node, 0, 0);
      starts_[node] = extent ? extent->size : 0;
    }
    return {};
  }

  void describe(const RunResult& /*result*/) override { keep_all(); }

  void aborted(const std::string& /*error*/) override {
    if (!state_.record.failures.empty()) {
      starts_.assign(state_.running.keepers.nodes.size(), 0);  // The cause may precede this run.
      keep_all();
    }
  }

 private:
  void keep_all() {
    for (std::size_t node = 0; node < starts_.size(); ++node) {
      if (state_.running.keepers.nodes[node]) {
        keep(node);
      }
    }
  }

  void keep(std::size_t node) {
    std::uint64_t from = starts_[node];
    for (record::FailureRecord& failure : state_.record.failures) {
      if (failure.node == static_cast<int>(node)) {
        from = failure.at_s < 0
                   ? 0
                   : from;  // A node that exited before this run has left its reason there too.
        failure.log = lines_explaining(failure, state_, from);
      }
    }
    const auto log = redacted_log(state_, node, from);
    const std::filesystem::path file = state_.folder / "logs" / fmt::format("node{}.log", node);
    std::error_code ignored;
    std::filesystem::create_directory(file.parent_path(), ignored);
    if (!(std::ofstream(file) << (log ? *log : "[raftperf: " + log.error() + "]\n")
                              << std::flush)) {
      state_.callbacks.notice(fmt::format("{} cannot be written", file.string()));
    }
  }

  SessionState& state_;
  std::vector<std::uint64_t> starts_;  ///< Where this run's part of each log begins.
};

}  // namespace

std::unique_ptr<SessionHook> make_log_hook(SessionState& state) {
  return std::make_unique<LogHook>(state);
}

}  // namespace raftperf::run
