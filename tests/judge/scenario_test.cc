// SPDX-License-Identifier: Apache-2.0
//
// Runs the judge on every scenario file of this directory. README.md describes their lines.
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gtest/gtest.h>

#include <csignal>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <map>
#include <set>
#include <sstream>

#include "judge/rules.h"
#include "tests/judge/story.h"

namespace raftperf::judge {
namespace {

using Code = cluster::EventCode;
using Nature = cluster::FaultNature;

std::string word_of(std::istream& line) {
  std::string word;
  line >> word;
  return word;
}

int number_of(std::istream& line) { return std::stoi(word_of(line)); }
double seconds_of(std::istream& line) { return std::stod(word_of(line)); }

std::string rest_of(std::istream& line) {
  std::string rest;
  std::getline(line >> std::ws, rest);
  return rest;
}

cluster::NodeExit exit_of(std::istream& line) {
  const std::map<std::string, int> signals{{"SEGV", SIGSEGV}, {"BUS", SIGBUS},   {"ILL", SIGILL},
                                           {"ABRT", SIGABRT}, {"KILL", SIGKILL}, {"TERM", SIGTERM}};
  const std::string word = word_of(line);
  return signals.contains(word) ? cluster::NodeExit{.signal = signals.at(word)}
                                : cluster::NodeExit{.status = std::stoi(word)};
}

void tell_fault(double at_s, const std::string& verb, std::istream& line, Story& story) {
  const std::map<std::string, Nature> natures{{"partition", Nature::kCondition},
                                              {"failed-syncs", Nature::kFailedSyncs},
                                              {"full-disk", Nature::kFullDisk},
                                              {"program", Nature::kUnknown},
                                              {"transfer", Nature::kInstant}};
  cluster::FaultTag tag{.id = word_of(line).at(0)};
  if (verb == "inject") {
    tag.nature = natures.at(word_of(line));
    tag.nodes.assign(std::istream_iterator<int>(line), {});
    story.add(at_s, Code::kFaultInjected, std::nullopt).fault = tag;
  } else if (verb == "heal") {
    story.add(at_s, Code::kFaultHealed, std::nullopt).fault = tag;
  } else {
    story.add(at_s, Code::kFaultMet, number_of(line)).fault = tag;
  }
}

void tell_event(double at_s, std::istream& line, Story& story) {
  const std::map<std::string, Code> codes{{"kill", Code::kFaultKill},
                                          {"terminate", Code::kFaultTerminate},
                                          {"start", Code::kNodeStarted},
                                          {"pause", Code::kFaultStop},
                                          {"resume", Code::kFaultContinue},
                                          {"silent", Code::kNotReachable},
                                          {"answers", Code::kReachable},
                                          {"removed", Code::kMemberRemoved},
                                          {"added", Code::kMemberAdded},
                                          {"torn", Code::kWriteTorn},
                                          {"differs", Code::kMembersDiffer},
                                          {"retries-sync", Code::kSyncRetried},
                                          {"not-served", Code::kServiceAbandoned},
                                          {"not-healed", Code::kHealingAbandoned},
                                          {"not-rejoined", Code::kRejoinAbandoned},
                                          {"not-joined", Code::kChangeAbandoned}};
  const std::string verb = word_of(line);
  if (verb == "look") {
    story.evidence.look = {.at_s = at_s, .can_serve = word_of(line) == "serving"};
  } else if (verb == "exits" || verb == "obeys") {
    const int node = number_of(line);
    story.add_exit(at_s, node, exit_of(line), verb == "obeys");
  } else if (verb == "ignored") {
    cluster::Event& event = story.add(at_s, Code::kMembersDiffer, number_of(line));
    event.fault.id = 1;
    event.detail = rest_of(line);
  } else if (verb == "demoted") {
    cluster::Event& event = story.add(at_s, Code::kMemberDemoted, number_of(line));
    event.votes = static_cast<std::uint8_t>(number_of(line));
  } else if (codes.contains(verb)) {
    cluster::Event& event = story.add(
        at_s, codes.at(verb), verb == "not-served" ? std::nullopt : std::optional(number_of(line)));
    event.detail = rest_of(line);
  } else {
    tell_fault(at_s, verb, line, story);
  }
}

void tell_load(const std::string& key, std::istream& line, Evidence& evidence) {
  LoadEvidence& load = evidence.load;
  if (key == "load") {
    load.length_s = seconds_of(line);
    load.had_faults = word_of(line) == "with-faults";
  } else if (key == "outage") {
    const double from_s = seconds_of(line);
    load.outages.push_back({from_s, seconds_of(line)});
    if (load.outages.back().until_s >= load.length_s) {
      load.no_service_since_s = from_s;
    }
  } else if (key == "clients-move-after") {
    load.tries_another_node_s = seconds_of(line);
  } else {
    ASSERT_EQ(key, "requests");
    RequestEvidence requests{.has_served = true, .slots = 10, .timeout = std::chrono::seconds{5}};
    line >> requests.scheduled >> requests.refused >> requests.unanswered >> requests.ignored;
    evidence.requests = {requests};
  }
}

void tell_fact(const std::string& key, std::istream& line, Story& story) {
  Evidence& evidence = story.evidence;
  const std::map<std::string, std::string*> texts{{"final-write", &evidence.final_write_error},
                                                  {"before-load", &evidence.error_before_load},
                                                  {"hang-at-start", &evidence.hang_at_start}};
  if (texts.contains(key)) {
    *texts.at(key) = rest_of(line);
  } else if (key == "nodes") {
    story.layout.nodes = static_cast<std::size_t>(number_of(line));
    story.layout.were_started = word_of(line) != "external";
  } else if (key == "patience") {
    evidence.limits = {.restart_s = seconds_of(line)};
  } else if (key == "may-stop-slowly") {
    evidence.may_stop_slowly = true;
  } else if (key == "no-status-page") {
    evidence.restarts_end_at_port = true;
  } else if (key == "closed") {
    evidence.closed.insert(number_of(line));
  } else if (key == "leaderless") {
    const auto count = static_cast<std::uint64_t>(number_of(line));
    evidence.leaderless = {.count = count, .of = 100, .first = 57, .waited_s = 15};
  } else if (key == "stuck") {
    const int node = number_of(line);
    evidence.stuck.push_back({node, rest_of(line)});
  } else if (key == "at-start" || key == "at-stop") {
    const int node = number_of(line);
    const cluster::NodeExit exit = exit_of(line);
    (key == "at-start" ? evidence.exits_at_start : evidence.exits_at_stop)
        .push_back({node, Story::words_for(exit), exit});
  } else {
    tell_load(key, line, evidence);
  }
}

std::vector<std::string> lines_of(const Story& story) {
  const Verdict verdict = story.verdict();
  std::vector<std::string> lines;
  lines.reserve(verdict.failures.size());
  for (const record::FailureRecord& failure : verdict.failures) {
    lines.push_back(failure.code + ": " + failure.detail);
  }
  if (!verdict.caveat.empty() && lines.empty()) {
    lines.push_back("undecided: " + verdict.caveat);
  }
  if (verdict.waits) {
    lines.emplace_back("wait");
  }
  if (lines.empty()) {
    lines.emplace_back("passed");
  }
  if (const auto survivors = account_of(story.events, story.layout).survivors();
      !survivors.empty()) {
    lines.push_back(fmt::format("to restart: node{}", fmt::join(survivors, ", node")));
  }
  return lines;
}

TEST(JudgeScenarios, HaveTheirVerdictsAndCoverEveryRule) {
  std::set<const Rule*> applied;
  for (const auto& entry : std::filesystem::directory_iterator(RAFTPERF_JUDGE_SCENARIOS)) {
    std::ifstream file(entry.path());
    Story story;
    std::vector<std::string> expected;
    int number = 0;
    for (std::string text; entry.path().extension() == ".scenario" && file; ++number) {
      text = std::getline(file, text) ? text : "";
      if (text.starts_with("> ")) {
        expected.push_back(text.substr(2));
        continue;
      }
      if (!expected.empty()) {
        EXPECT_EQ(lines_of(story), std::exchange(expected, {})) << entry.path() << ":" << number;
        for (const Rule& rule : rules()) {
          if (!rule.apply({account_of(story.events, story.layout), story.evidence}).empty()) {
            applied.insert(&rule);
          }
        }
      }
      std::istringstream line(text);
      if (const std::string first = word_of(line); first.empty()) {
        story = {};
      } else if (first.find_first_not_of("-.0123456789") == std::string::npos) {
        tell_event(std::stod(first), line, story);
      } else if (first != "#") {
        tell_fact(first, line, story);
      }
    }
  }
  EXPECT_EQ(applied.size(), rules().size()) << "each rule needs a scenario";
}

}  // namespace
}  // namespace raftperf::judge
