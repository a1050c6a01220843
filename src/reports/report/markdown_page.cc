// SPDX-License-Identifier: Apache-2.0
#include "report/markdown_page.h"

#include <fmt/format.h>

#include "base/escape.h"
#include "report/printed.h"

namespace raftperf::report {
namespace {

class Writer {
 public:
  explicit Writer(const std::filesystem::path& charts) : charts_(url_path(charts)) {}

  void add(const std::string& part) { text_ += part.empty() ? "" : part + "\n"; }

  void add_heading(int level, const std::string& title) {
    add(fmt::format("{} {}\n", std::string(static_cast<std::size_t>(level), '#'),
                    markdown_text(title)));
  }

  void add_experiment(const Document& document) {
    add_heading(2, document.title);
    Document opening = concluding({document.standfirst, document.evidence, document.advice});
    opening.conditions = document.conditions;
    add(printed(opening, Format::kMarkdown));
    for (const bool is_collapsed : {false, true}) {
      for (const Section& section : document.sections) {
        if (section.collapsed == is_collapsed) {
          add_section(section, 3);
        }
      }
    }
    for (const Document& other : document.others) {
      add_experiment(other);
    }
  }

  void add_section(const Section& section, int level) {
    if (section.collapsed) {
      add(fmt::format("<details><summary>{}</summary>\n", escape_html(section.title)));
    } else if (!section.title.empty()) {
      add_heading(level, section.title);
    }
    Blocks text;
    for (const Block& block : section.blocks) {
      if (const auto* figures = std::get_if<Figures>(&block.content)) {
        add(printed(std::exchange(text, {}), Format::kMarkdown));
        add_metrics(*figures);
      } else {
        text.push_back(block);
      }
    }
    add(printed(text, Format::kMarkdown));
    add(section.collapsed ? "</details>\n" : "");
  }

  [[nodiscard]] std::string text() const { return text_.substr(0, text_.size() - 1); }

 private:
  void add_metrics(const Figures& figures) {
    for (const Figure& figure : figures) {
      add(fmt::format("![{}]({}/{}.svg)\n", markdown_text(figure.title), charts_, figure.file));
    }
  }

  std::string charts_;
  std::string text_{kMarkdownMark};
};

}  // namespace

std::string markdown_page(const Document& document, const std::filesystem::path& charts) {
  Writer writer(charts);
  writer.add_heading(1, document.title);
  const std::string facts =
      document.facts.empty() ? "" : document.facts + (document.standfirst.empty() ? "." : ". ");
  writer.add(markdown_text(facts + document.standfirst) + "\n");
  for (const Document& experiment : document.others) {
    writer.add_experiment(experiment);
  }
  for (const Section& section : document.sections) {
    writer.add_section(section, 2);
  }
  return writer.text();
}

}  // namespace raftperf::report
