// SPDX-License-Identifier: Apache-2.0
//
// The content of a report. The page, the terminal and Markdown (printed.h) show the same tables, so
// that no number is printed by two programs.
#pragma once

#include <filesystem>
#include <nlohmann/json.hpp>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "base/exit_status.h"
#include "base/result.h"
#include "base/table.h"
#include "record/run_record.h"
#include "report/terminal.h"

namespace raftperf::report {

/// A chart: `kind` and `data` are what page/figures.js draws; latencies in it are us, rates
/// per second.
struct Figure {
  std::string title;    ///< What it shows, as a sentence where the data gives one.
  std::string caption;  ///< How to read it.
  std::string kind;
  record::Json data;
  Cell mark{""};        ///< A word behind the title: "SUSPECT".
  std::string about{};  ///< What tells it from the others of its kind, such as a system.
  std::string file{};   ///< From `name_figures`, without an extension.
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

/// A link to a file beside the results.
struct Link {
  std::string label;
  std::filesystem::path file;
};

/// Lines of a log, below what they explain.
struct Excerpt {
  std::string title;
  std::vector<std::string> lines;
};

/// The logs of several nodes in time order. Only the page has them, and opens them at `focus_s`.
struct MergedLog {
  struct Line {
    double at_s = 0;
    int node = 0;
    std::string text;
  };
  std::vector<Line> lines;
  double focus_s = 0;
  std::string focus_label;
};

/// A labelled line of a summary. An empty label continues the one before.
struct Field {
  std::string label;
  std::vector<std::string> parts;
};

struct Block {
  std::variant<Paragraph, Notes, Table, Figures, Download, Link, Excerpt, Field, MergedLog> content;
  std::string fold{};  ///< If not empty, the page shows this title and opens on a click.
  Detail level = Detail::kSummary;  ///< From which it is printed.
};

using Blocks = std::vector<Block>;

inline Blocks& operator+=(Blocks& blocks, Blocks more) {
  std::move(more.begin(), more.end(), std::back_inserter(blocks));
  return blocks;
}
inline Blocks operator+(Blocks blocks, Blocks more) {
  blocks += std::move(more);
  return blocks;
}
inline Blocks field(std::string_view label, std::vector<std::string> parts) {
  return {{Field{.label = std::string(label), .parts = std::move(parts)}}};
}
/// A line for each text that is not empty, the first with the label.
inline Blocks fields(std::string_view label, const std::vector<std::string>& texts) {
  Blocks blocks;
  for (const std::string& text : texts) {
    blocks += text.empty() ? Blocks() : field(blocks.empty() ? label : "", {text});
  }
  return blocks;
}
/// Empty for a table without rows.
inline Blocks table_block(Table table) {
  return table.rows.empty() ? Blocks() : Blocks{{std::move(table)}};
}
/// Leaves them to `--verbose` and the page, which folds them if they have a `title`.
inline Blocks details(Blocks blocks, const std::string& title = "") {
  for (Block& block : blocks) {
    block.level = Detail::kFull;
    block.fold = block.fold.empty() ? title : block.fold;
  }
  return blocks;
}
inline Blocks details_unless(bool matters, Blocks blocks) {
  return matters ? std::move(blocks) : details(std::move(blocks));
}

struct Section {
  std::string title;
  std::string id;  ///< Of the link to it; ours, never from the data.
  std::vector<Block> blocks{};
  std::string group{};  ///< The page's heading above it; empty for the opening section.
  bool collapsed = false;

  void add(decltype(Block::content) content, std::string fold = "") {
    blocks.push_back({std::move(content), std::move(fold)});
  }
};

struct Document {
  std::string title;
  std::string standfirst;     ///< The answer in one sentence; the first section is about it.
  std::size_t lead_size = 0;  ///< As `Conclusion::lead_size`.
  std::vector<std::string> evidence{};  ///< Log lines; the page has them in a section of its own.
  std::string advice{};
  std::string facts;         ///< How much was measured, and when.
  std::string conditions{};  ///< What all of it has in common.
  std::vector<Section> sections;
  std::vector<Document> others{};     ///< Of other machines: nothing in them is comparable.
  std::string command{};              ///< Makes the page again.
  std::filesystem::path directory{};  ///< Where the page is written; links are relative to it.
  std::string experiment{};           ///< Its name as a part of a study.
  ExitStatus status = kDone;          ///< Of the command that reads the stored results.
};

/// Text as it may stand between tags and in quoted attributes.
std::string escape_html(std::string_view text);

/// JSON as it may stand in a <script>: no `<`, no U+2028 or U+2029, invalid UTF-8 replaced.
std::string script_json(const record::Json& json);

/// Replaces each `{{name}}` of a template in one pass: what is inserted is never looked
/// at again, so data may hold a placeholder. REQUIRES: every name of the template is given.
std::string fill(std::string_view page,
                 const std::vector<std::pair<std::string_view, std::string_view>>& parts);

/// A relative path as the target of a link.
std::string url_path(const std::filesystem::path& path);

/// Bytes for a data: URL.
std::string base64(std::string_view bytes);

/// One self-contained page: styles, fonts, chart library and data are in it, and it asks for
/// nothing from anywhere. `files` is the build's report-page folder, which holds what is the
/// same for every report; an error names the file that is missing there.
Result<std::string> html_page(const Document& document, const std::filesystem::path& files);

}  // namespace raftperf::report
