// SPDX-License-Identifier: Apache-2.0
//
// A report: what it is made from, its sections, and the document that they make. `html_page` and
// `text_page` show the same tables, so that no number is printed by two programs.
#pragma once

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <map>
#include <nlohmann/json.hpp>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "analysis/findings.h"
#include "base/result.h"
#include "base/table.h"
#include "record/run_record.h"
#include "record/sweep_row.h"
#include "report/terminal.h"

namespace raftperf::report {

/// A chart: `kind` and `data` are what page/figures.js draws; latencies in it are us, rates
/// per second.
struct Figure {
  std::string title;    ///< What it shows, as a sentence where the data gives one.
  std::string caption;  ///< How to read it.
  std::string kind;
  record::Json data;
  Cell mark{""};  ///< A word behind the title: "SUSPECT".
};

/// Side by side where the page is wide enough.
using Figures = std::vector<Figure>;
using Paragraph = std::string;
struct Notes {
  std::vector<std::string> lines;
};

/// A file that the page carries in itself.
struct Download {
  std::string name;
  std::string label;
  std::string text;
};

struct Block {
  std::variant<Paragraph, Notes, Table, Figures, Download> content;
  std::string fold;  ///< If not empty, the page shows this title and opens on a click.
};

struct Section {
  std::string title;
  std::string id;  ///< Of the link to it; ours, never from the data.
  std::vector<Block> blocks{};

  void add(decltype(Block::content) content, std::string fold = "") {
    blocks.push_back({std::move(content), std::move(fold)});
  }
};

struct Document {
  std::string title;
  std::string standfirst;    ///< The answer in one sentence; the first section is about it.
  std::string facts;         ///< How much was measured, and when.
  std::string conditions{};  ///< What all of it has in common.
  std::vector<Section> sections;
  std::vector<Document> others{};  ///< Of other machines: nothing in them is comparable.
  std::string command{};           ///< Makes the page again.
};

/// Text as it may stand between tags and in quoted attributes.
std::string escape_html(std::string_view text);

/// JSON as it may stand in a <script>: no `<`, no U+2028 or U+2029, invalid UTF-8 replaced.
std::string script_json(const record::Json& json);

/// Replaces each `{{name}}` of a template in one pass: what is inserted is never looked
/// at again, so data may hold a placeholder. REQUIRES: every name of the template is given.
std::string fill(std::string_view page,
                 const std::vector<std::pair<std::string_view, std::string_view>>& parts);

/// Bytes for a data: URL.
std::string base64(std::string_view bytes);

/// One self-contained page: styles, fonts, chart library and data are in it, and it asks for
/// nothing from anywhere. `files` is the build's report-page folder, which holds what is the
/// same for every report; an error names the file that is missing there.
Result<std::string> html_page(const Document& document, const std::filesystem::path& files);

/// The standfirst and the sections that have tables, for a terminal: without charts, and wrapped at
/// 80 columns.
std::string text_page(const Document& document, Detail detail = Detail::kSummary);

struct RunInput {
  std::filesystem::path folder;  ///< Holds run.hlog and timeline.csv, unless they were lost.
  record::RunRecord record;
  analysis::SweepRow row;  ///< The record as a row.
};

/// Everything that a report is made from.
struct Inputs {
  std::vector<RunInput> runs;            ///< By start.
  std::vector<analysis::SweepRow> rows;  ///< Of the tables and of the runs, each run once.
  std::vector<std::string> left_out;     ///< What could not be read, and why; a line each.
  std::map<std::string, std::string> unmeasured{};  ///< System -> why it could not be measured.
};

/// In the folder of a sweep: `Inputs::unmeasured` as a JSON object.
inline constexpr const char* kUnmeasuredFile = "unmeasured.json";

/// Reads results folders, folders that hold such or sweep tables at any depth, records
/// (run.json) and sweep tables (*.csv). What is broken is left out and named; an error only
/// if a path does not exist or nothing remains.
Result<Inputs> read_inputs(const std::vector<std::filesystem::path>& paths);

/// Judgements first, then what they rest on. Reads the histograms and timelines of the runs.
/// Runs on another machine, or with the servers in another place, are a document of their own in
/// it: no chart and no table has both.
Document make_report(const Inputs& inputs,
                     const analysis::Target& target = analysis::kDefaultTarget);

/// What a report is about, looked at once. `inputs` must outlive it.
struct Subject {
  explicit Subject(const Inputs& all, const analysis::Target& target = analysis::kDefaultTarget,
                   double p99_over_p50_max = analysis::kP99OverP50Max,
                   const std::vector<std::string>& all_systems = {});

  const Inputs& inputs;
  analysis::Answer answer;
  analysis::Findings findings;
  /// By series of `findings`: its label, with the durability where classes are mixed.
  std::vector<std::string> names;
  /// By series, as CSS: each system has one colour, and more or less ink for its other series.
  std::vector<std::string> colours;
  std::vector<std::string> systems;  ///< In the order of their first rows.
  bool durability_mixed = false;

  /// The conditions, beside its load, that tell a run from the system's others; empty if none does.
  [[nodiscard]] std::string cluster_text(const analysis::SweepRow& row) const;
  /// As CSS. REQUIRES: a system of the rows.
  [[nodiscard]] std::string colour_of(const std::string& system) const;
  /// The i-th series for a chart: {label, colour, points}.
  [[nodiscard]] record::Json series_json(std::size_t i, record::Json points) const;
  /// The row of the answer for the i-th series; null if it has none.
  [[nodiscard]] const analysis::SystemAnswer* answer_to(std::size_t i) const;
  /// The target for a chart: [{name, us}, ...].
  [[nodiscard]] record::Json target_json() const;

 private:
  std::map<std::string, std::size_t> all_systems_;       ///< Also of the report's other documents.
  std::map<analysis::Conditions, std::size_t> answers_;  ///< Index into `answer.systems`.
  /// By system: what its runs were done on. Sets, since a report has thousands of runs.
  std::map<std::string, std::set<analysis::Conditions>> clusters_;
};

/// The sections of a report that say how much load is carried, within the target and in comfort;
/// without any if no rate was measured that can be analysed.
Document make_analysis(const Subject& subject);

// The sections of a report, each from the same subject to its text, tables and figures. An
// empty section (no blocks) has nothing to say about these inputs and is left out.
Section answer_section(const Subject& subject);
Section measured_section(const Subject& subject);
Section comfort_section(const Subject& subject);
Section knee_section(const Subject& subject);
Section cost_section(const Subject& subject);
/// Latency over the offered rate, of all systems.
Figures answer_chart(const Subject& subject);
Section latency_section(const Subject& subject);
Section carried_section(const Subject& subject);
Section percentiles_section(const Subject& subject);
Section seconds_section(const Subject& subject);
Section steps_section(const Subject& subject);
Section reads_section(const Subject& subject);
Section errors_section(const Subject& subject);
Section cpu_section(const Subject& subject);
Section faults_section(const Subject& subject);
Section comparisons_section(const Subject& subject);
Section closed_section(const Subject& subject);
Section sensitivity_section(const Subject& subject);
Section generator_section(const Subject& subject);
Section rates_section(const Subject& subject);
Section environment_section(const Subject& subject);
Section rows_section(const Subject& subject);

// What is known of each system, for whoever draws it.

/// "a", "a and b", "a, b and c".
std::string listed(const std::vector<std::string>& parts);
/// "p99 up to 10 ms"
std::string target_text(const analysis::Target& target);
/// "With p99 up to 10 ms openraft carries 60,000/s and libraft 20,000/s or more."
std::string answer_sentence(const analysis::Answer& answer);
/// The whole answer for a terminal, at most 80 columns wide.
std::string answer_text(const analysis::Answer& answer);
/// The same for a pull request or an issue.
std::string answer_markdown(const analysis::Answer& answer);
/// The command of raftperf that says more about it; `folder` holds the runs. Empty: none.
std::string next_command(const analysis::Answer& answer, const std::string& folder);

/// "p99 / p50", "p99.9", "dropped".
std::string criterion_text(analysis::Criterion criterion);
/// "p99 is 3.04 times p50", "3.68 % never sent".
std::string failure_text(const analysis::Failure& failure);
/// How many operations failed, by the reason in words.
using FailureCounts = std::map<std::string, std::uint64_t>;
/// Adds those of a run. Its record knows more than its row; null where there is none.
void add_failures(const analysis::SweepRow& row, const record::RunRecord* record,
                  FailureCounts& counts);
/// The most frequent first: "1,000 not sent, no leader; 8 no answer in time".
std::string failures_text(const FailureCounts& counts);

struct CurvePoint {
  double one_in = 1;    ///< 1 / (1 - p): 100 for p99, so that a log axis shows the tail.
  std::int64_t ns = 0;  ///< That share was answered within this time.
};

/// The intervals of one tag ("response", "service", "lag") of a run.hlog, joined. Reads
/// line by line; a line that cannot be decoded costs only itself. An error if the file cannot be
/// read or holds none of the tag.
Result<std::vector<CurvePoint>> percentile_curve(const std::filesystem::path& path,
                                                 std::string_view tag);

/// One or more seconds of a run, or a part of one at its ends. Rates are means over them; each
/// latency is that of the worst second, so that a single spike is seen however long the run was.
struct SecondRow {
  double from_s = 0;  ///< Since the start of the window; negative in the warm-up.
  double to_s = 0;
  double due_per_s = 0;
  double ok_per_s = 0;      ///< By completion.
  double failed_per_s = 0;  ///< Dropped, rejected or of unknown outcome.
  std::optional<std::int64_t> p50_ns;
  std::optional<std::int64_t> p99_ns;
  std::optional<std::int64_t> max_ns;
  std::optional<std::int64_t> lag_p99_ns;
};

struct SecondRows {
  std::int64_t step_s = 1;  ///< Seconds in each row: a power of two.
  std::vector<SecondRow> rows;
};

/// The stretch of a run in which operations were due, in seconds since the window's start.
struct DueSpan {
  double from_s = 0;  ///< Negative: the warm-up.
  double to_s = 0;
};

/// The part of a timeline.csv within `span`, in at most `rows_max` rows. Columns are found by name;
/// a last line without newline is left out. An error names the line that is not what it should be.
Result<SecondRows> read_second_rows(const std::filesystem::path& path, DueSpan span,
                                    std::size_t rows_max = 600);

}  // namespace raftperf::report
