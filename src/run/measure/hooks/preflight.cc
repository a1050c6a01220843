// SPDX-License-Identifier: Apache-2.0
#include "measure/hooks/preflight.h"

#include <algorithm>
#include <thread>

#include "base/text_input.h"
#include "measure/node_logs.h"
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

}  // namespace

Result<void> Preflight::before_load() {
  prepare();
  TRY(write());
  return config_.reads ? insist(OperationKind::kGet) : Result<void>();
}

Result<void> Preflight::after_load() {
  prepare();
  if (const int leader = context_.monitor ? context_.monitor->current_leader().leader : -1;
      leader >= 0 && leader < std::ssize(config_.nodes)) {
    operation_.node = static_cast<std::uint32_t>(leader);
  }
  is_final_ = true;
  return write();
}

void Preflight::prepare() {
  config_ = driver_config(context_.load);
  config_.connections = config_.in_flight_max = 1;
  operation_ = {.node = static_cast<std::uint32_t>(std::max(0, context_.load.leader)),
                .value_size = config_.value_size,
                .key = context_.load.workload.key_first,
                .value = kValue};
  // Histories and compare-and-set chains must find their keys untouched.
  if (config_.read_values || config_.operation == OperationKind::kCompareAndSet) {
    operation_.key = config_.key_max =
        context_.factory->key_value ? kSpareKey : config_.key_max + 1;
    config_.key_size = config_.key_size < kSpareKeySize ? 0 : config_.key_size;
  }
}

Result<void> Preflight::insist(OperationKind kind) {
  operation_.kind = kind;
  const load::Duration patience = is_final_ ? context_.plan.faults.patience / 2 : kPatience;
  const auto deadline = Clock::now() + patience;
  // A server may lose or hold back a single request, so a long --timeout applies only to retries.
  load::Duration timeout = std::min(kRequestTimeout, patience);
  for (int refusals = 0; !context_.signals.stopping();) {
    const std::uint32_t node = operation_.node;
    const std::optional<Failure> failure = attempt(timeout);
    if (!failure) {
      return {};
    }
    requests_.reset();
    timeout = std::max(context_.load.timeout, timeout);
    refusals += failure->is_refusal ? 1 : 0;
    if (refusals == kRefusalsMax || Clock::now() >= deadline) {
      log_may_explain_ = failure->log_may_explain;
      const std::string reply =
          record::server_line(without_known_credentials(context_, failure->reply));
      if (is_final_) {
        return Error::bad_response(std::string(strip_blanks(reply)));
      }
      // A cluster of ours that earlier load has worn out can be replaced.
      const bool is_hopeless =
          failure->is_refusal && (!context_.starts_nodes || context_.nodes_are_new);
      return (is_hopeless ? Error::refused : Error::unavailable)(
                 "{} (preflight {} at {})", strip_blanks(reply),
                 kind == OperationKind::kGet ? "read" : "write",
                 net::to_string(config_.nodes[node]))
          .advise(failure->fix);
    }
    std::this_thread::sleep_for(failure->is_refusal && !failure->is_certain ? kRefusalPause
                                                                            : kPause);
  }
  return Error::interrupted("interrupted before the run began");
}

std::optional<Preflight::Failure> Preflight::attempt(load::Duration timeout) {
  if (!requests_) {
    requests_.emplace(config_, context_.signals);
    if (const auto connected = requests_->connect(*context_.factory); !connected) {
      return Failure{connected.error(), "check the addresses and access options", is_settled()};
    }
  }
  const load::Completion done = requests_->send(operation_, timeout);
  const bool is_read = operation_.kind == OperationKind::kGet;
  if (done.outcome == Outcome::kOk) {
    return is_read && protocol_.is_templated() ? check_read(done) : std::nullopt;
  }
  has_unknown_write_ = has_unknown_write_ || (!is_read && done.outcome == Outcome::kUnknown);
  const auto nodes = static_cast<std::uint32_t>(config_.nodes.size());
  const auto hint = static_cast<std::uint32_t>(done.leader_hint);
  if (done.reason != Reason::kError) {
    operation_.node = hint < nodes ? hint : (operation_.node + 1) % nodes;
  }
  return explain(done);
}

std::optional<Preflight::Failure> Preflight::check_read(const load::Completion& done) const {
  if (context_.plan.reads_may_be_stale && context_.load.send_to == load::SendTo::kGiven) {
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

Preflight::Failure Preflight::explain(const load::Completion& done) const {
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

std::string_view Preflight::fix_for(const std::string& words, const load::Completion& done) const {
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

bool Preflight::is_settled() const {
  return !is_final_ && (context_.plan.is_external || (context_.monitor && context_.nodes_are_new));
}

}  // namespace raftperf::run
