// SPDX-License-Identifier: Apache-2.0
#include "conclude/conclusion.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace raftperf::conclude {
namespace {

ExitStatus status_of(Effect effect) {
  switch (effect) {
    case Effect::kViolation:
    case Effect::kUnfinished:
    case Effect::kInvalid:
    case Effect::kNotWritten:
      return kInvalid;
    case Effect::kFailure:
    case Effect::kOverloaded:
      return kOverloaded;
    case Effect::kInterrupted:
      return kInterrupted;
    case Effect::kUsage:
      return kUsage;
    case Effect::kNoCluster:
      return kNoCluster;
    case Effect::kSlow:
      return kSlow;
    default:
      return kDone;
  }
}

/// REQUIRES: the statements are sorted by effect.
ExitStatus exit_status_of(const Statements& statements) {
  // To `ab --margin`, a build that refuses or ignores requests is a regression.
  const auto other = std::ranges::find_if(statements, [](const Statement& each) {
    return each.code != "stopped_serving" && each.code != "refused_requests" &&
           each.code != "runs_invalid";
  });
  if (other != statements.end() && other->code == "worse_than_margin" &&
      statements.front().effect == Effect::kFailure) {
    return kSlow;
  }
  return statements.empty() ? kDone : status_of(statements.front().effect);
}

/// Below INVALID the table's order alone decides, so that a cause precedes its symptoms.
std::pair<Effect, std::ptrdiff_t> advice_rank(const Statement& statement) {
  const Definition* known = find_definition(statement.code);
  // An interruption explains what is missing from its run.
  const Effect effect =
      statement.effect == Effect::kCutShort ? Effect::kInterrupted : statement.effect;
  return {std::min(effect, Effect::kOverloaded),
          known == nullptr ? std::ssize(definitions()) : known - definitions().data()};
}

std::string advice_of(Statements statements) {
  std::ranges::stable_sort(statements, {}, advice_rank);
  for (const Statement& each : statements) {
    // Where the system or a check failed, advice on a lesser finding would mislead.
    if (!each.advice.empty() || each.effect == Effect::kUnfinished) {
      return each.advice;
    }
  }
  return "";
}

}  // namespace

Statement statement(std::string_view code, std::string text) {
  const Definition definition = definition_of(code);
  return {.code = std::string(code),
          .effect = definition.effect,
          .text = std::move(text),
          .advice = std::string(advice_for(definition, kAlways))};
}

Conclusion conclusion_of(Statements statements, std::string_view result) {
  std::ranges::stable_sort(statements, {}, &Statement::effect);
  Conclusion conclusion{.advice = advice_of(statements)};
  conclusion.status = exit_status_of(statements);
  conclusion.has_only_caveats =
      !statements.empty() &&
      (statements.front().effect == Effect::kInvalid ||
       statements.front().effect == Effect::kOverloaded) &&
      std::ranges::count(statements, Effect::kNotWritten, &Statement::effect) == 0;
  std::erase_if(statements, [](const Statement& each) { return each.text.empty(); });
  for (auto first = statements.begin(); first != statements.end();) {
    const auto end = std::find_if(first, statements.end(), [&first](const Statement& each) {
      // Failures of one rank stand for each other, but each kind of result needs its own sentence.
      return each.effect != first->effect ||
             (each.effect == Effect::kResult && each.code != first->code);
    });
    conclusion.headline +=
        fmt::format("{}{}. ", first->text,
                    end - first > 1 ? fmt::format(" ({} runs in all)", end - first) : "");
    if (conclusion.lead_size == 0) {
      conclusion.lead_size = conclusion.headline.size() - 1;
    }
    if (conclusion.evidence.empty()) {
      conclusion.evidence = first->evidence;
    }
    first = end;
  }
  conclusion.headline += result;
  if (conclusion.headline.ends_with(' ')) {
    conclusion.headline.pop_back();
  }
  return conclusion;
}

}  // namespace raftperf::conclude
