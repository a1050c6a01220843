// SPDX-License-Identifier: Apache-2.0
#include "plan/trace_refusal.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <optional>

#include "base/numbers.h"

namespace raftperf::run {
namespace {

/// Follows the options of one refusal after another, until the file is read.
class OptionSearch {
 public:
  OptionSearch(const TraceTrial& trial, const TraceForm& refused)
      : trial_(trial), tried_{refused} {}

  /// The refusal that no further option settles; none if the file can be read.
  std::optional<TraceRefusal> dead_end(TraceForm form, const TraceOption& option) {
    constexpr std::size_t kTrialsMax = 100;
    CHECK(form.set(option).ok());
    if (std::ranges::count(tried_, form) > 0) {
      return TraceRefusal{};
    }
    if (tried_.size() > kTrialsMax) {
      return std::nullopt;
    }
    tried_.push_back(form);
    const auto outcome = trial_.read(form);
    const auto* refusal = std::get_if<TraceRefusal>(&outcome);
    if (refusal == nullptr) {
      arrivals_ = std::get<std::uint64_t>(outcome);
      return std::nullopt;
    }
    if (refusal->needs_all_rows && !trial_.has_all_rows) {
      return std::nullopt;
    }
    std::optional<TraceRefusal> first;
    for (const TraceOption& next : refusal->options) {
      if (form.meaning && next.name == "arrival-as") {
        continue;  // That would override the option that is being tried.
      }
      auto end = dead_end(form, next);
      if (!end) {
        return std::nullopt;
      }
      if (!first && !end->problem.empty()) {
        first = std::move(end);
      }
    }
    return first && refusal->edit.empty() ? *first : *refusal;
  }

  /// " (200 arrivals)" if the first option was enough to read the whole file.
  [[nodiscard]] std::string result_text() const {
    return tried_.size() == 2 && trial_.has_all_rows && arrivals_ > 0
               ? fmt::format(" ({} arrival{})", report::count_text(arrivals_),
                             arrivals_ == 1 ? "" : "s")
               : "";
  }

 private:
  const TraceTrial& trial_;
  std::vector<TraceForm> tried_;
  std::uint64_t arrivals_ = 0;
};

/// As a shell takes it. REQUIRES: the value has no single quote.
std::string option_text(const TraceOption& option) {
  const bool is_plain = std::ranges::all_of(option.value, [](unsigned char c) {
    return std::isalnum(c) != 0 ||
           std::string_view("_-.,:=/").find(static_cast<char>(c)) != std::string_view::npos;
  });
  return fmt::format("--{0} {2}{1}{2}", option.name, option.value, is_plain ? "" : "'");
}

std::string problem_and_edit(const TraceRefusal& refusal) {
  return refusal.problem + (refusal.edit.empty() ? "" : "; " + refusal.edit);
}

std::string located(const std::string& file, const TraceRefusal& refusal) {
  return fmt::format("{}{}: {}", file, refusal.line == 0 ? "" : fmt::format(":{}", refusal.line),
                     problem_and_edit(refusal));
}

}  // namespace

TraceOptions one_of(const char* option, std::initializer_list<std::string> values) {
  TraceOptions options;
  for (const std::string& value : values) {
    options.push_back({option, value});
  }
  return options;
}

Error refusal_error(const std::string& file, const TraceRefusal& refusal, const TraceForm& form,
                    const TraceTrial& trial) {
  std::vector<std::string> working;
  std::optional<std::pair<TraceOption, TraceRefusal>> failing;
  for (const TraceOption& option : refusal.options) {
    OptionSearch search(trial, form);
    if (const auto end = search.dead_end(form, option); !end) {
      working.push_back(option_text(option) + search.result_text());
    } else if (!failing && !end->problem.empty()) {
      failing.emplace(option, *end);
    }
  }
  if (working.empty()) {
    return Error::invalid(
        located(file, failing && refusal.edit.empty() ? failing->second : refusal));
  }
  std::string text = located(file, refusal) + (refusal.edit.empty() ? "; pass " : ", or pass ");
  for (std::size_t i = 0; i < working.size(); ++i) {
    text += (i == 0 ? "" : i + 1 < working.size() ? ", " : " or ") + working[i];
  }
  // Otherwise one bad cell would steer the user to a meaning that the file does not have.
  if (failing && failing->first.name == "arrival-as" && failing->second.line != 0) {
    text += fmt::format(". For '{}', line {}: {}", failing->first.value, failing->second.line,
                        problem_and_edit(failing->second));
  }
  return Error::invalid(text);
}

}  // namespace raftperf::run
