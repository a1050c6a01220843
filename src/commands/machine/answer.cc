// SPDX-License-Identifier: Apache-2.0
#include "machine/answer.h"

#include <nlohmann/json.hpp>

#include "report/printed.h"

namespace raftperf::machine {

std::string answer_text(const Answer& answer) {
  return report::printed(report::concluding(answer.conclusion())) + "\n" + answer.details;
}

nlohmann::ordered_json answer_json(const Answer& answer, const nlohmann::ordered_json& figures) {
  const conclude::Conclusion conclusion = answer.conclusion();
  nlohmann::ordered_json json{{"headline", conclusion.headline},
                              {"advice", conclusion.advice},
                              {"findings", nlohmann::ordered_json::array()},
                              {"exit_status", static_cast<int>(conclusion.status)}};
  for (const conclude::Statement& finding : answer.findings) {
    json["findings"].push_back(finding.code);
  }
  json.update(figures);
  return json;
}

}  // namespace raftperf::machine
