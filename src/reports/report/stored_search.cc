// SPDX-License-Identifier: Apache-2.0
#include "report/stored_search.h"

#include <fmt/format.h>

#include <algorithm>
#include <sstream>

#include "base/escape.h"
#include "base/json_input.h"
#include "base/text_input.h"

namespace raftperf::report {
namespace {

namespace fs = std::filesystem;

/// The summary begins with the headline, wrapped into lines.
std::vector<std::string> lines_below(std::string_view headline, const std::string& summary) {
  std::vector<std::string> lines;
  std::istringstream text(summary);
  for (std::string line; std::getline(text, line);) {
    if (lines.empty() && headline.starts_with(line)) {
      headline.remove_prefix(std::min(headline.size(), line.empty() ? 0 : line.size() + 1));
    } else {
      lines.push_back(printable_text(line));
    }
  }
  return lines;
}

bool has_only_their_rounds(const Inputs& inputs) {
  return !inputs.searches.empty() && inputs.rows.size() == inputs.runs.size() &&
         std::ranges::all_of(inputs.runs, [&inputs](const RunInput& run) {
           return std::ranges::any_of(inputs.searches, [&run](const StoredSearch& search) {
             std::error_code ignored;
             return fs::equivalent(run.folder / "..", search.folder, ignored);
           });
         });
}

}  // namespace

Result<StoredSearch> read_search(const fs::path& file) {
  TRY_ASSIGN(auto json, read_json_file(file));
  StoredSearch search{.folder = fs::absolute(file).lexically_normal().parent_path()};
  try {
    search.headline = json.at("conclusion").at("headline");
    const int status = json.at("conclusion").at("exit_status");
    // The others say why the search itself did not finish, which is not true of its reader.
    search.status = status == kDone ? kDone : status == kOverloaded ? kOverloaded : kInvalid;
  } catch (const record::Json::exception& error) {
    return Error::invalid("{}: not a result of chaos --random: {}", file.string(), error.what());
  }
  if (const auto summary = read_text_file(search.folder / "summary.txt")) {
    search.summary = lines_below(search.headline, *summary);
  }
  search.json = std::make_shared<const record::Json>(std::move(json));
  return search;
}

ExitStatus status_with_searches(const Inputs& inputs, ExitStatus of_runs) {
  ExitStatus status = has_only_their_rounds(inputs) ? kDone : of_runs;
  for (const StoredSearch& search : inputs.searches) {
    status = status == kDone || search.status == kInvalid ? search.status : status;
  }
  return status;
}

Document with_searches(const Inputs& inputs, Document of_runs) {
  if (inputs.searches.empty()) {
    return of_runs;
  }
  Document document = std::move(of_runs);
  document.status = status_with_searches(inputs, document.status);
  if (has_only_their_rounds(inputs)) {
    document.title = "Randomized fault testing";
    document.facts = fmt::format("{} search{} for bugs", inputs.searches.size(),
                                 inputs.searches.size() == 1 ? "" : "es");
    document.standfirst.clear();
    document.evidence.clear();
  }
  std::string failed;
  std::string passed;
  std::vector<Section> sections;
  for (const StoredSearch& search : inputs.searches) {
    (search.status == kDone ? passed : failed) += " " + search.headline;
    if (!search.summary.empty()) {
      sections.push_back({.title = "Search for bugs in " + search.folder.filename().string(),
                          .id = fmt::format("{}{}", kSearchSection, sections.size() + 1),
                          .blocks = {{Excerpt{.lines = search.summary}}}});
    }
  }
  const std::string all =
      failed + (document.standfirst.empty() ? "" : " " + document.standfirst) + passed;
  document.standfirst = all.substr(1);
  document.sections.insert(document.sections.begin(), sections.begin(), sections.end());
  return document;
}

}  // namespace raftperf::report
