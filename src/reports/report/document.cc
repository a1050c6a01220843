// SPDX-License-Identifier: Apache-2.0
#include "report/document.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <openssl/evp.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <climits>
#include <nlohmann/json.hpp>
#include <span>
#include <variant>

#include "base/check.h"
#include "base/enum_name.h"
#include "base/escape.h"
#include "base/files.h"
#include "base/json_text.h"

namespace raftperf::report {
namespace {

void replace_all(std::string& text, std::string_view from, std::string_view to) {
  std::string replaced;
  std::size_t done = 0;
  for (std::size_t at = text.find(from); at != std::string::npos; at = text.find(from, done)) {
    replaced.append(text, done, at - done).append(to);
    done = at + from.size();
  }
  text.replace(0, done, replaced);
}

}  // namespace

std::string escape_html(std::string_view text) {
  std::string escaped(text);
  replace_all(escaped, "&", "&amp;");  // first: the others bring more of them
  replace_all(escaped, "<", "&lt;");
  replace_all(escaped, ">", "&gt;");
  replace_all(escaped, "\"", "&quot;");
  replace_all(escaped, "'", "&#39;");
  return escaped;
}

std::string script_json(const record::Json& json) {
  std::string text = json_text(json, -1);
  // `<` stands only within strings, where JSON has an escape for it: neither `</script>`
  // nor `<!--` can end the block.
  replace_all(text, "<", "\\u003c");
  replace_all(text, "\u2028", "\\u2028");
  replace_all(text, "\u2029", "\\u2029");
  return text;
}

std::string fill(std::string_view page,
                 const std::vector<std::pair<std::string_view, std::string_view>>& parts) {
  std::string filled;
  while (true) {
    const std::size_t begin = page.find("{{");
    filled += page.substr(0, begin);
    if (begin == std::string_view::npos) {
      return filled;
    }
    const std::size_t end = page.find("}}", begin);
    CHECK(end != std::string_view::npos);
    const std::string_view name = page.substr(begin + 2, end - begin - 2);
    const auto part =
        std::find_if(parts.begin(), parts.end(), [&](const auto& p) { return p.first == name; });
    CHECK(part != parts.end());
    filled += part->second;
    page.remove_prefix(end + 2);
  }
}

std::string url_path(const std::filesystem::path& path) {
  std::string url;
  for (const char c : path.native()) {
    const auto byte = static_cast<unsigned char>(c);
    url += std::isalnum(byte) != 0 || c == '/' || c == '.' || c == '-'
               ? std::string(1, c)
               : fmt::format("%{:02X}", byte);
  }
  return url;
}

std::string base64(std::string_view bytes) {
  CHECK(bytes.size() <= INT_MAX / 2);
  std::string text((bytes.size() + 2) / 3 * 4, '\0');
  EVP_EncodeBlock(reinterpret_cast<unsigned char*>(text.data()),
                  reinterpret_cast<const unsigned char*>(bytes.data()),
                  static_cast<int>(bytes.size()));
  return text;
}

namespace {

namespace fs = std::filesystem;

struct Font {
  std::string_view family;
  int weight;
  const char* file;
};
constexpr std::array kFonts{Font{"Source Sans 3", 400, "source-sans-3-latin-400-normal.woff"},
                            Font{"Source Sans 3", 600, "source-sans-3-latin-600-normal.woff"},
                            Font{"Source Serif 4", 400, "source-serif-4-latin-400-normal.woff"},
                            Font{"Source Serif 4", 600, "source-serif-4-latin-600-normal.woff"}};
constexpr std::array kLibraries{"vega.min.js", "vega-lite.min.js"};
// They ask to go wherever the libraries go.
constexpr std::array kLicences{"vega.licence", "vega-lite.licence"};
constexpr std::array kCharts{"chart_parts.js",  "rate_charts.js", "timeline_panels.js",
                             "run_charts.js",   "flame_graph.js", "wait_charts.js",
                             "group_charts.js", "node_lanes.js",  "figures.js"};

/// These files of the page, one after the other, each with `end` behind it.
Result<std::string> read_parts(const fs::path& folder, std::span<const char* const> names,
                               std::string_view end = "") {
  std::string text;
  for (const char* name : names) {
    const auto part = read_file(folder / name);
    if (!part) {
      return Error::not_found("{}: missing", (folder / name).string())
          .advise("`make build` puts it there");
    }
    text.append(*part).append(end);
  }
  return text;
}

std::string_view class_of(Tone tone) {
  return enum_name(tone, {"", "strong", "good", "doubt", "bad", "quiet"});
}

std::string cell_html(const Cell& cell) {
  std::string html;
  if (!cell.colour.empty()) {
    html += fmt::format("<i class=\"{}\" style=\"--own:{};--share:{:.3f}\"></i>",
                        cell.share > 0 ? "bar" : "dot", cell.colour, cell.share);
  }
  return html + escape_html(cell.text);
}

std::string navigation(const Document& document, const std::string& suffix) {
  std::string html = "<nav>";
  std::string group;
  for (const Section& section : document.sections) {
    if (section.group != group) {
      group = section.group;
      html +=
          fmt::format("<a href=\"#group-{}{}\">{}</a> ", section.id, suffix, escape_html(group));
    }
  }
  return html + "</nav>\n";
}

/// The document's elements as HTML; figures become places that page.js draws into.
class Writer {
 public:
  explicit Writer(const fs::path& directory) : directory_(directory.empty() ? "." : directory) {}

  void operator()(const Link& link) {
    std::error_code ignored;
    html_ += fmt::format("<p class=\"save link\"><a href=\"./{}\">{}</a></p>\n",
                         url_path(fs::relative(link.file, directory_, ignored)),
                         escape_html(link.label));
  }

  void operator()(const Excerpt& excerpt) {
    html_ += fmt::format("<div class=\"excerpt\"><h4>{}</h4>", escape_html(excerpt.title));
    if (!excerpt.lines.empty()) {
      html_ += fmt::format("<pre>{}</pre>",
                           escape_html(fmt::format("{}", fmt::join(excerpt.lines, "\n"))));
    }
    html_ += "</div>\n";
  }

  void operator()(const MergedLog& log) {
    const auto focus = std::ranges::lower_bound(log.lines, log.focus_s, {}, &MergedLog::Line::at_s);
    const auto write_lines = [this](std::span<const MergedLog::Line> lines) {
      for (const MergedLog::Line& line : lines) {
        html_ += fmt::format(
            "<p><time>{:.3f}</time><b "
            "style=\"color:var(--series-{})\">node{}</b><span>{}</span></p>\n",
            line.at_s, line.node % 8 + 1, line.node, escape_html(printable_text(line.text)));
      }
    };
    html_ += "<div class=\"log\" tabindex=\"0\">\n";
    write_lines({log.lines.begin(), focus});
    html_ += fmt::format("<p class=\"focus\"><time>{:.3f}</time><b></b><span>{}</span></p>\n",
                         log.focus_s, escape_html(log.focus_label));
    write_lines({focus, log.lines.end()});
    html_ += "</div>\n";
  }

  void operator()(const Paragraph& paragraph) {
    html_ += fmt::format("<p>{}</p>\n", escape_html(paragraph));
  }

  void operator()(const Field& line) {
    html_ += fmt::format("<dl><dt>{}</dt><dd>{}</dd></dl>\n", escape_html(line.label),
                         escape_html(fmt::format("{}", fmt::join(line.parts, "; "))));
  }

  void operator()(const Notes& notes) {
    if (notes.lines.empty()) {
      return;
    }
    html_ += "<ul class=\"notes\">\n";
    for (const std::string& line : notes.lines) {
      html_ += fmt::format("<li>{}</li>\n", escape_html(line));
    }
    html_ += "</ul>\n";
  }

  void operator()(const Download& file) {
    html_ += fmt::format(
        "<p class=\"save\"><a download=\"{}\" href=\"data:text/csv;base64,{}\">{}</a></p>\n",
        escape_html(file.name), base64(file.text), escape_html(file.label));
  }

  void operator()(const Table& table) {
    html_ += table.columns.size() > 2 ? "<div class=\"table\"><table>\n<thead><tr>"
                                      : "<div class=\"table list\"><table>\n<thead><tr>";
    for (const Column& column : table.columns) {
      html_ +=
          fmt::format("<th{}>{}</th>", column.align == Align::kNumber ? " class=\"number\"" : "",
                      escape_html(column.title));
    }
    html_ += "</tr></thead>\n<tbody>\n";
    for (const auto& row : table.rows) {
      if (row.size() == 1 && table.columns.size() > 1) {
        html_ += fmt::format("<tr><td colspan=\"{}\">{}</td></tr>\n", table.columns.size(),
                             escape_html(row.front().text));
        continue;
      }
      html_ += "<tr>";
      for (std::size_t i = 0; i < row.size(); ++i) {
        html_ += fmt::format("<td class=\"{}{}\">{}</td>",
                             table.columns[i].align == Align::kNumber ? "number " : "",
                             class_of(row[i].tone), cell_html(row[i]));
      }
      html_ += "</tr>\n";
    }
    html_ += "</tbody></table></div>\n";
  }

  void operator()(const Figures& all) {
    html_ += all.size() > 1 ? "<div class=\"pair\">\n" : "";
    for (const Figure& figure : all) {
      const std::string mark =
          figure.mark.text.empty()
              ? ""
              : fmt::format(" <span class=\"mark {}\">{}</span>", class_of(figure.mark.tone),
                            escape_html(figure.mark.text));
      html_ += fmt::format(
          "<figure><figcaption><h4>{}{}</h4><p>{}</p></figcaption>"
          "<div class=\"chart\" role=\"img\" aria-label=\"{}\" "
          "data-figure=\"{}\"></div></figure>\n",
          escape_html(figure.title), mark, escape_html(figure.caption), escape_html(figure.title),
          figures_.size());
      figures_.push_back({{"kind", figure.kind},
                          {"file", figure.file},
                          {"title", figure.title},
                          {"caption", figure.caption},
                          {"data", figure.data}});
    }
    html_ += all.size() > 1 ? "</div>\n" : "";
  }

  /// `suffix` tells the sections of several documents apart.
  void write(const Document& document, const std::string& suffix = "") {
    // The heading is the conclusion's first sentence.
    const std::string& lead = document.standfirst.empty() ? document.title : document.standfirst;
    const std::size_t stop = document.lead_size > 0 ? document.lead_size - 1 : lead.find(". ");
    const bool has_more = stop < lead.size() - 1;
    html_ += fmt::format(
        "<header>\n<p class=\"kicker\">{}</p>\n<h1>{}</h1>\n{}{}<p class=\"conditions\">{}</p>\n"
        "</header>\n",
        escape_html(document.facts), escape_html(has_more ? lead.substr(0, stop + 1) : lead),
        has_more ? "<p>" + escape_html(lead.substr(stop + 2)) + "</p>\n" : "",
        document.advice.empty() ? "" : "<p>Advice: " + escape_html(document.advice) + ".</p>\n",
        escape_html(document.conditions));
    std::string group;
    for (const Section& section : document.sections) {
      if (section.group != group) {
        html_ += group.empty() ? navigation(document, suffix) : "";
        group = section.group;
        html_ +=
            fmt::format("<h2 id=\"group-{}{}\">{}</h2>\n", section.id, suffix, escape_html(group));
      }
      write(section, suffix);
    }
    for (std::size_t i = 0; i < document.others.size(); ++i) {
      write(document.others[i], fmt::format("-{}", i + 2));
    }
    if (!document.command.empty()) {
      html_ += fmt::format("<footer>Generated by <code>{}</code></footer>\n",
                           escape_html(document.command));
    }
  }

  [[nodiscard]] const std::string& html() const { return html_; }
  [[nodiscard]] const record::Json& figures() const { return figures_; }

 private:
  void write(const Section& section, const std::string& suffix) {
    std::string title = fmt::format("<h3>{}</h3>", escape_html(section.title));
    html_ += fmt::format("<section id=\"{}{}\">\n", section.id, suffix);
    html_ +=
        section.collapsed ? "<details><summary>" + std::exchange(title, "") + "</summary>" : "";
    std::string fold;
    for (const Block& block : section.blocks) {
      // The opening section begins with its charts, which have their own titles.
      if (!section.group.empty() || std::holds_alternative<Table>(block.content)) {
        html_ += std::exchange(title, "");
      }
      if (block.fold != fold) {
        html_ += std::exchange(fold, block.fold).empty() ? "" : "</details>\n";
        html_ += fold.empty() ? "" : "<details><summary>" + escape_html(fold) + "</summary>\n";
      }
      std::visit(*this, block.content);
    }
    html_ += fold.empty() ? "" : "</details>\n";
    html_ += section.collapsed ? "</details></section>\n" : "</section>\n";
  }

  fs::path directory_;
  std::string html_;
  record::Json figures_ = record::Json::array();
};

}  // namespace

Result<std::string> html_page(const Document& document, const fs::path& files) {
  std::string fonts;
  for (const Font& font : kFonts) {
    TRY_ASSIGN(const auto file, read_parts(files, std::array{font.file}));
    fonts += fmt::format(
        "@font-face{{font-family:\"{}\";font-weight:{};src:url(data:font/woff;base64,{})}}\n",
        font.family, font.weight, base64(file));
  }
  TRY_ASSIGN(const auto libraries, read_parts(files, kLibraries, "\n"));
  TRY_ASSIGN(const auto licences, read_parts(files, kLicences, "\n"));
  TRY_ASSIGN(const auto charts, read_parts(files, kCharts));
  TRY_ASSIGN(const auto page, read_parts(files, std::array{"page.html"}));
  TRY_ASSIGN(const auto style, read_parts(files, std::array{"page.css"}));
  TRY_ASSIGN(const auto behaviour, read_parts(files, std::array{"page.js"}));
  Writer writer(document.directory);
  writer.write(document);
  return fill(page, {{"title", escape_html(document.title)},
                     {"fonts", fonts},
                     {"style", style},
                     {"body", writer.html()},
                     {"figures", script_json(writer.figures())},
                     {"licences", licences},
                     {"libraries", libraries},
                     {"charts", charts},
                     {"behaviour", behaviour}});
}

}  // namespace raftperf::report
