// SPDX-License-Identifier: Apache-2.0
#include "measure/hooks/preflight.h"

#include <fmt/format.h>

#include <algorithm>
#include <thread>

#include "base/text_input.h"
#include "drivers/protocol.h"
#include "measure/connection_limit.h"
#include "measure/hooks/sync_time_hook.h"
#include "measure/inquiry.h"
#include "measure/node_logs.h"
#include "measure/single_requests.h"
#include "record/secrets.h"

namespace raftperf::run {
namespace {

using namespace std::chrono_literals;
using Clock = std::chrono::steady_clock;
using load::Outcome;
using load::Reason;

constexpr load::Duration kPatience = 30s;
constexpr load::Duration kRequestTimeout = 10s;
constexpr load::Duration kPause = 200ms;
constexpr load::Duration kRefusalPause = 750ms;  // All attempts together outlast an election.
constexpr int kRefusalsMax = 5;                  // A single failure can be bad luck.
/// Outside every run's keys, and exact as a JSON number.
constexpr std::uint64_t kSpareKey = (std::uint64_t{1} << 53U) - 1;
constexpr std::uint32_t kSpareKeySize = 256;  // It fits into this with any prefix.
constexpr std::uint64_t kValue = 0x1234'5678'9ABC;

struct Failure {
  std::string reply;
  std::string_view fix;
  bool is_refusal = false;  ///< Waiting is unlikely to help.
  bool is_certain = false;  ///< The server itself blames the request.
  bool log_may_explain = false;
};

class Preflight final : public SessionHook {
 public:
  explicit Preflight(SessionState& state)
      : state_(state), protocol_(drivers::protocol_named(state.plan.protocol)) {}

  Result<void> cluster_ready() override {
    if (!state_.has_cluster || !state_.plan.preflight) {
      return {};
    }
    prepare();
    auto done = insist(config_.operation);
    if (done && config_.reads) {
      done = insist(OperationKind::kGet);
    }
    state_.is_unserving = !done;
    if (done) {
      done = confirm_sync_time(state_, [this] { return insist(config_.operation); });
    }
    requests_.reset();
    TRY(done);
    state_.has_served = true;
    return fit_connections(state_, operation_.node);
  }

  /// Failed operations are the expected result of a fault or an overload, so they do not show that
  /// it has passed.
  void after_verification(const RunResult& result, load::Surroundings& surroundings) override {
    const bool has_failed =
        is_impaired(state_.record) ||
        std::ranges::count(surroundings.observed, "port_taken", &load::Finding::code) > 0;
    const load::Books& books = result.summary.books;
    const bool is_in_doubt = state_.plan.preflight && !surroundings.access_denied &&
                             state_.has_served && books.rejected + books.unknown_total() > 0;
    if (!(surroundings.fault_planned || is_in_doubt) || has_failed || result.summary.interrupted ||
        !is_meant_to_serve()) {
      return;
    }
    prepare();
    if (const int leader = state_.monitor ? state_.monitor->current_leader().leader : -1;
        leader >= 0 && leader < std::ssize(config_.nodes)) {
      operation_.node = static_cast<std::uint32_t>(leader);
    }
    is_final_ = true;
    const auto done = insist(config_.operation);
    requests_.reset();
    if (!done && !state_.signals.stopping()) {
      state_.evidence.final_write_error = done.error();
    }
  }

  void describe(const RunResult& /*result*/) override { record_connection_limit(state_); }

 private:
  /// False if the plan has killed half of the nodes for good, or if the run does not write.
  [[nodiscard]] bool is_meant_to_serve() const {
    return state_.has_cluster && state_.load.workload.read_percent < 100 &&
           account_of(state_).is_meant_to_serve();
  }

  void prepare() {
    config_ = driver_config(state_.load);
    config_.connections = config_.in_flight_max = 1;
    operation_ = {.node = static_cast<std::uint32_t>(std::max(0, state_.load.leader)),
                  .value_size = config_.value_size,
                  .key = state_.load.workload.key_first,
                  .value = kValue};
    // Histories and compare-and-set chains must find their keys untouched.
    if (config_.read_values || config_.operation == OperationKind::kCompareAndSet) {
      operation_.key = config_.key_max =
          state_.factory->key_value ? kSpareKey : config_.key_max + 1;
      config_.key_size = config_.key_size < kSpareKeySize ? 0 : config_.key_size;
    }
  }

  Result<void> insist(OperationKind kind) {
    operation_.kind = kind;
    const load::Duration patience = is_final_ ? state_.plan.faults.patience / 2 : kPatience;
    const auto deadline = Clock::now() + patience;
    // A server may lose or hold back a lone request, so a long --timeout applies only to retries.
    load::Duration timeout = std::min(kRequestTimeout, patience);
    for (int refusals = 0; !state_.signals.stopping();) {
      const std::uint32_t node = operation_.node;
      const std::optional<Failure> failure = attempt(timeout);
      if (!failure) {
        return {};
      }
      requests_.reset();
      timeout = std::max(state_.load.timeout, timeout);
      refusals += failure->is_refusal ? 1 : 0;
      if (refusals == kRefusalsMax || Clock::now() >= deadline) {
        // A cluster of ours that earlier load has worn out can be replaced.
        state_.refuse(failure->is_refusal && (!state_.plan.starts_nodes || state_.nodes_are_new));
        state_.log_may_explain = failure->log_may_explain;
        const std::string reply =
            record::server_line(without_known_credentials(state_, failure->reply));
        if (is_final_) {
          return Error{std::string(strip_blanks(reply))};
        }
        return Error{fmt::format("{} (preflight {} at {}); {}", strip_blanks(reply),
                                 kind == OperationKind::kGet ? "read" : "write",
                                 net::to_string(config_.nodes[node]), failure->fix)};
      }
      std::this_thread::sleep_for(failure->is_refusal && !failure->is_certain ? kRefusalPause
                                                                              : kPause);
    }
    return Error{"interrupted before the run began"};
  }

  std::optional<Failure> attempt(load::Duration timeout) {
    if (!requests_) {
      requests_.emplace(config_, state_.signals);
      if (const auto connected = requests_->connect(*state_.factory); !connected) {
        return Failure{connected.error(), "check the addresses and access options", is_settled()};
      }
    }
    const load::Completion done = requests_->send(operation_, timeout);
    const bool is_read = operation_.kind == OperationKind::kGet;
    if (done.outcome == Outcome::kOk) {
      return is_read && protocol_.is_templated() ? check_read(done) : std::nullopt;
    }
    state_.wrote_before = state_.wrote_before || (!is_read && done.outcome == Outcome::kUnknown);
    const auto nodes = static_cast<std::uint32_t>(config_.nodes.size());
    const auto hint = static_cast<std::uint32_t>(done.leader_hint);
    if (done.reason != Reason::kError) {
      operation_.node = hint < nodes ? hint : (operation_.node + 1) % nodes;
    }
    return explain(done);
  }

  /// Finds mistakes in a description's read request.
  [[nodiscard]] std::optional<Failure> check_read(const load::Completion& done) const {
    if (state_.plan.reads_may_be_stale && state_.load.send_to == load::SendTo::kGiven) {
      return std::nullopt;  // A cache may keep the first answer for ever.
    }
    if (done.missing) {
      return Failure{"key not found, although it was just written",
                     "check the read request in the description", true};
    }
    if (config_.read_values && done.value != kValue) {
      return Failure{"the value read is not the one just written",
                     "check read_value in the description", true};
    }
    return std::nullopt;
  }

  [[nodiscard]] Failure explain(const load::Completion& done) const {
    const std::string words = requests_->refusal();
    const std::string reply = words.empty() ? std::string(to_string(done.reason)) : words;
    const auto unhealthy = [](const std::string& what) {
      return Failure{
          .reply = what, .fix = "check the cluster's health and logs", .log_may_explain = true};
    };
    switch (done.reason) {
      case Reason::kTimeout:
        return unhealthy("no response");
      case Reason::kNotLeader:
        return unhealthy("no reachable node is the leader");
      case Reason::kBusy:
        return unhealthy(reply);
      case Reason::kLost:
      case Reason::kUnprocessed:
        return {.reply = requests_->trouble(),
                .fix =
                    "the server's log may say why; some close the connection if --value-size "
                    "exceeds their limit",
                .is_refusal = is_settled(),
                .log_may_explain = true};
      default:
        return {reply, fix_for(words, done), done.outcome == Outcome::kRejected || is_settled(),
                done.outcome == Outcome::kRejected};
    }
  }

  [[nodiscard]] std::string_view fix_for(const std::string& words,
                                         const load::Completion& done) const {
    if (protocol_.denies_access != nullptr && protocol_.denies_access(words)) {
      const bool has_login = std::ranges::any_of(
          protocol_.access,
          [](const drivers::AccessSetting& each) { return std::string_view(each.name) == "user"; });
      return has_login ? "check the credentials (--user or --cert), and that they cover --key-root"
                       : "check the credentials (--cert or --set headers_file=FILE), and that they "
                         "cover the run's keys";
    }
    if (words.find("large") != std::string::npos || words.find("exceeds") != std::string::npos) {
      return "lower --value-size or --key-size, or raise the server's limit";
    }
    if (config_.settings.contains("ok") && done.outcome == Outcome::kUnknown) {
      return "if this reply means success, say so with ok or read_ok in the description";
    }
    return "no load was sent";
  }

  /// False for new nodes whose first election cannot be observed, and after earlier load or faults.
  [[nodiscard]] bool is_settled() const {
    return !is_final_ && (state_.plan.is_external || (state_.monitor && state_.nodes_are_new));
  }

  SessionState& state_;
  const drivers::Protocol& protocol_;
  drivers::DriverConfig config_;
  load::Operation operation_;
  std::optional<SingleRequests> requests_;
  bool is_final_ = false;  ///< The load is over.
};

}  // namespace

std::unique_ptr<SessionHook> make_preflight_hook(SessionState& state) {
  return std::make_unique<Preflight>(state);
}

}  // namespace raftperf::run
