// SPDX-License-Identifier: Apache-2.0
#include "machine/survey_request.h"

#include <fmt/format.h>

#include "base/json_text.h"
#include "base/prefixed.h"
#include "base/say.h"
#include "base/units.h"
#include "host/host.h"
#include "machine/disk_check.h"
#include "machine/survey_answer.h"
#include "report/wrapping.h"

namespace raftperf::machine {
namespace {

constexpr std::chrono::seconds kReplyGrace{60};

Reply reply_of(const Answer& answer, const nlohmann::ordered_json& figures) {
  return {.status = answer.conclusion().status,
          .text = answer_text(answer),
          .json = answer_json(answer, figures)};
}

Result<cluster::Json> ask_machine(cluster::Host& host, SurveyRequest request,
                                  const cluster::Interrupted& interrupted) {
  if (!request.is_about_disk) {  // The syncs go to the disk that a node would use.
    TRY_ASSIGN(const cluster::Facts facts, cluster::ask_facts(host, interrupted));
    request.directory = facts.has_data_disk ? "/data" : cluster::remote_folder(facts);
  }
  return cluster::ask(host, "survey",
                      {{"is_about_disk", request.is_about_disk},
                       {"directory", request.directory},
                       {"length_ns", request.length.count()},
                       {"p99_target_ns", request.p99_target.count()}},
                      interrupted,
                      std::chrono::ceil<std::chrono::milliseconds>(request.length) + kReplyGrace);
}

Result<Reply> reply_to(const std::string& text) {
  SurveyRequest request;
  try {
    const auto json = cluster::Json::parse(text);
    request = {.is_about_disk = json.at("is_about_disk"),
               .directory = json.at("directory"),
               .length = load::Duration(json.at("length_ns").get<std::int64_t>()),
               .p99_target = load::Duration(json.at("p99_target_ns").get<std::int64_t>())};
  } catch (const cluster::Json::exception&) {
    return Error::unsupported("the request was sent by another version")
        .advise("push a system again");
  }
  return survey_here(request, nullptr);
}

/// The findings of all machines make one conclusion.
Reply fleet_reply(const cluster::Hosts& hosts, const std::vector<Result<cluster::Json>>& replies) {
  Answer answer;
  auto machines = nlohmann::ordered_json::array();
  for (std::size_t i = 0; i < hosts.size(); ++i) {
    const cluster::Json& reply = *replies[i];
    machines.push_back({{"name", hosts[i]->machine().name}});
    machines.back().update(nlohmann::ordered_json(reply));
    answer.details += report::line(hosts[i]->machine().name, {reply.value("headline", "")});
    for (const std::string& code : reply.value("findings", std::vector<std::string>())) {
      answer.findings.push_back(conclude::statement(code));
      answer.findings.back().advice = reply.value("advice", "");
    }
  }
  answer.result = answer.findings.empty()
                      ? fmt::format("All {} machines passed the check.", hosts.size())
                      : fmt::format("The check found a problem on {} of {} machines.",
                                    answer.findings.size(), hosts.size());
  return reply_of(answer, {{"machines", machines}});
}

}  // namespace

Result<Reply> survey_here(const SurveyRequest& request, const cluster::Interrupted& interrupted) {
  if (request.is_about_disk) {
    TRY_ASSIGN(const DiskResults disk,
               prefixed(fmt::format("--dir {}: ", in_quotes(request.directory)),
                        check_disk(request.directory, request.length, interrupted)));
    return reply_of(disk_answer(disk), disk_json(disk));
  }
  const Survey survey = survey_machine(request.length, request.directory, interrupted);
  return reply_of(survey_answer(survey, request.p99_target), survey_json(survey));
}

Result<Reply> survey_fleet(const cluster::Inventory& fleet, const SurveyRequest& request,
                           const cluster::Interrupted& interrupted) {
  TRY_ASSIGN(
      const cluster::Hosts hosts,
      cluster::connect(fleet, request.is_about_disk ? fleet.nodes : fleet.machines(), interrupted));
  const auto ask = [&](std::size_t i) { return ask_machine(*hosts[i], request, interrupted); };
  std::vector<Result<cluster::Json>> replies;
  if (fleet.topology == "local") {  // They share cores and disk, and would disturb each other.
    for (std::size_t i = 0; i < hosts.size() && cluster::first_error(replies); ++i) {
      replies.push_back(ask(i));
    }
  } else {
    replies = cluster::at_once(hosts.size(), ask);
  }
  TRY(cluster::first_error(replies));
  return fleet_reply(hosts, replies);
}

int survey_main() {
  const auto request = read_all(STDIN_FILENO, "standard input");
  const auto reply = request ? reply_to(*request) : request.failure();
  say(stdout, "{}\n",
      json_text(reply ? reply->json : nlohmann::ordered_json{{"error", reply.error()}}, -1));
  return kDone;
}

}  // namespace raftperf::machine
