// SPDX-License-Identifier: Apache-2.0
//
// A fault that the user's program injects and removes.
#include <fmt/format.h>
#include <unistd.h>

#include <sstream>

#include "base/printable.h"
#include "config/server_choice.h"
#include "fault/effect.h"
#include "host/event_program.h"
#include "host/log_text.h"
#include "record/secrets.h"

namespace raftperf::fault {
namespace {

constexpr std::size_t kOutputMax = 4096;
constexpr std::size_t kQuoteMax = 200;

/// The program inherits our environment, and a traced script prints it.
std::string without_environment_credentials(std::string text) {
  for (char** entry = environ; *entry != nullptr; ++entry) {
    const std::string_view variable(*entry);
    const std::size_t equals = variable.find('=');
    if (equals != std::string_view::npos && !variable.starts_with("PWD=")) {
      text = record::redact_echo(std::move(text), variable.substr(0, equals),
                                 variable.substr(equals + 1));
    }
  }
  return text;
}

/// The last lines that fit into a record, each printable and without credentials in URLs or
/// assignments.
std::string recorded_lines(const std::string& output) {
  std::string text;
  std::istringstream lines(output);
  for (std::string line; std::getline(lines, line);) {
    text += cluster::printable(record::server_line(line).substr(0, kOutputMax - 4));
    text += '\n';
  }
  if (text.size() > kOutputMax) {
    text.erase(0, text.find('\n', text.size() - kOutputMax - 1) + 1);
  }
  return text;
}

class UserProgram final : public Effect {
 public:
  using Effect::Effect;

  Result<void> inject() override {
    program_ = {.path = fault_.argument, .environment = environment()};
    TRY_ASSIGN(standby_, cluster::HealingStandby::start(program_));
    program_.standby = standby_->descriptor();
    log(cluster::EventCode::kFaultInjected);
    injection_.action = "started";
    // Even a start that fails is healed: it may have done half of its work.
    injection_.confirmed =
        take(cluster::call_event_program(program_, "start", controls_.is_overdue),
             "was killed because the run ended first", injection_);
    return {};
  }

  Result<void> heal() override {
    log(cluster::EventCode::kFaultHealed);
    healing_.action = "healed";
    const bool healed =
        take(cluster::heal_event(program_),
             fmt::format("was killed after {} s", cluster::kHealTimeout.count()), healing_);
    if (standby_) {
      standby_->dismiss();
    }
    return healed ? Result<void>() : Error::unavailable(healing_.evidence);
  }

 private:
  [[nodiscard]] std::map<std::string, std::string> environment() const {
    const int leader =
        controls_.monitor == nullptr ? -1 : controls_.monitor->current_leader().leader;
    const bool is_known = leader >= 0 && leader < std::ssize(controls_.clients);
    std::map<std::string, std::string> variables{
        {"RAFTPERF_FAULT_NODES", net::to_string(controls_.clients)},
        {"RAFTPERF_FAULT_LEADER", is_known ? std::to_string(leader) : ""},
        {"RAFTPERF_FAULT_LEADER_ADDRESS",
         is_known ? net::to_string(controls_.clients[static_cast<std::size_t>(leader)]) : ""}};
    for (std::size_t node = 0; node < controls_.clients.size(); ++node) {
      variables[fmt::format("RAFTPERF_FAULT_DATA_{}", node)] =
          data_directory_of(controls_.nodes.keepers(), node);
    }
    return variables;
  }

  /// Records the call in `step`, and returns whether it succeeded.
  bool take(const Result<cluster::EventCall>& call, const std::string& if_overdue,
            record::FaultRecord& step) const {
    if (!call) {
      step.evidence = "the program could not be started: " + call.error();
      return false;
    }
    const std::optional<cluster::ExitStatus>& status = call->status;
    step.exit_status = status ? status->code : std::nullopt;
    step.output = recorded_lines(without_environment_credentials(controls_.redact(call->output)));
    step.evidence = "the program " + (status ? to_string(*status) : if_overdue);
    if (const std::string said = cluster::last_line(step.output);
        step.exit_status != 0 && !said.empty()) {
      step.evidence += ": " + cluster::printable(said.substr(0, kQuoteMax));
    }
    return step.exit_status == 0;
  }

  cluster::EventProgram program_;
  std::optional<cluster::HealingStandby> standby_;
};

Result<void> parse_program(Fault& fault) {
  return fault.argument.empty() ? Error::invalid("expected a program after ':'") : Result<void>();
}

/// On a fleet, the plan was made on another machine.
Result<void> find_user_program(const Fault& fault, const Controls& /*controls*/) {
  const auto found = cluster::find_program(fault.argument);
  if (!found || !cluster::is_program(*found)) {
    return Error::invalid(fault.argument + " is not an executable file on the client machine");
  }
  return cluster::check_line_ends(*found);
}

}  // namespace

extern const Kind kUserProgram{.needs = {.leader = false, .supervisors = false, .program = true},
                               .nature = cluster::FaultNature::kUnknown,
                               .parse = parse_program,
                               .prepare = find_user_program,
                               .make = make_effect<UserProgram>};

}  // namespace raftperf::fault
