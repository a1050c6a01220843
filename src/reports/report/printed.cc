// SPDX-License-Identifier: Apache-2.0
#include "report/printed.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <sstream>

#include "base/escape.h"
#include "report/stored_search.h"
#include "report/wrapping.h"

namespace raftperf::report {
namespace {

/// Each call returns the whole lines of one element.
class Printer {
 public:
  explicit Printer(Format format) : is_markdown_(format == Format::kMarkdown) {}

  std::string operator()(const Paragraph& paragraph) const { return text(paragraph, 0); }
  std::string operator()(const Table& table) const {
    return is_markdown_ ? to_markdown(table) : to_text(table);
  }
  std::string operator()(const Notes& notes) const {
    std::string lines;
    for (const std::string& note : notes.lines) {
      lines += is_markdown_ ? "- " + text(note, 0) : text("- " + note, 2);
    }
    return lines;
  }
  std::string operator()(const Field& each) const {
    return is_markdown_
               ? "- " + text(fmt::format("{}{}{}", each.label, each.label.empty() ? "" : ": ",
                                         fmt::join(each.parts, "; ")),
                             0)
               : line(each.label, each.parts);
  }
  std::string operator()(const Excerpt& excerpt) const {
    std::istringstream stored(fmt::format("{}\n", fmt::join(excerpt.lines, "\n")));
    std::string lines;
    for (std::string each; std::getline(stored, each);) {
      lines += printable_text(each) + "\n";
    }
    return is_markdown_ ? markdown_code_block(lines) : lines;
  }
  /// Only the page has charts and files.
  template <typename Other>
  std::string operator()(const Other& /*other*/) const {
    return "";
  }

  [[nodiscard]] std::string opening(const Document& document) const {
    if (document.standfirst.empty()) {
      return "";
    }
    std::string lines = text(document.standfirst, 0);
    if (is_markdown_) {
      lines += document.evidence.empty() ? "" : "\n" + (*this)(Excerpt{.lines = document.evidence});
      return lines + (document.advice.empty() ? "" : "\nAdvice: " + text(document.advice, 0));
    }
    for (const std::string& entry : document.evidence) {
      lines += line(&entry == &document.evidence.front() ? "log" : "", {entry});
    }
    return lines + (document.advice.empty() ? "" : line("advice", {document.advice}));
  }

 private:
  [[nodiscard]] std::string text(const std::string& words, std::size_t indent) const {
    return (is_markdown_ ? markdown_text(words) : wrapped(words, indent)) + "\n";
  }

  bool is_markdown_;
};

void add_after_blank_line(std::string& text, const std::string& part) {
  text += (text.empty() || part.empty() ? "" : "\n") + part;
}

bool is_shown(const Block& block, Detail detail) {
  const auto* table = std::get_if<Table>(&block.content);
  if (table != nullptr || std::holds_alternative<Paragraph>(block.content)) {
    return detail == Detail::kFull ||
           (table != nullptr && table->place == Table::Place::kEverywhere);
  }
  return std::holds_alternative<Notes>(block.content) ||
         std::holds_alternative<Field>(block.content);
}

}  // namespace

Document concluding(const conclude::Conclusion& conclusion, std::vector<Section> sections) {
  return {.standfirst = conclusion.headline,
          .lead_size = conclusion.lead_size,
          .evidence = conclusion.evidence,
          .advice = conclusion.advice,
          .sections = std::move(sections)};
}

std::string printed(const Blocks& blocks, Format format, Detail detail) {
  const Printer printer(format);
  std::string text;
  std::string fold;
  bool follows_field = false;
  for (const Block& block : blocks) {
    const std::string part = std::visit(printer, block.content);
    if (block.level > detail || part.empty()) {
      continue;
    }
    if (std::exchange(fold, block.fold) != block.fold && !fold.empty()) {
      add_after_blank_line(text, printer(fold));
      follows_field = false;
    }
    const auto* line = std::get_if<Field>(&block.content);
    const bool is_footnote = line != nullptr && line->label.empty() && format == Format::kText;
    if (line != nullptr && (follows_field || is_footnote)) {
      text += part;
    } else {
      add_after_blank_line(text, part);
    }
    follows_field = line != nullptr;
  }
  return text;
}

std::string printed(const Document& document, Format format, Detail detail) {
  const Printer printer(format);
  std::string text = printer.opening(document);
  add_after_blank_line(text, document.conditions.empty() ? "" : printer(document.conditions));
  for (const Section& section : document.sections) {
    const std::string blocks = printed(section.blocks, format, detail);
    if (!section.title.empty() && !blocks.empty() && format == Format::kText) {
      add_after_blank_line(text, printable_text(section.title) + "\n");
    }
    add_after_blank_line(text, blocks);
  }
  return text;
}

std::string text_page(const Document& document, Detail detail) {
  Document shown = concluding({document.standfirst, document.evidence, document.advice});
  shown.conditions = document.conditions;
  for (const Section& section : document.sections) {
    if (section.id.starts_with(kSearchSection)) {
      shown.sections.push_back(section);
      continue;
    }
    Section part{.title = section.title};
    std::ranges::copy_if(section.blocks, std::back_inserter(part.blocks),
                         [detail](const Block& block) { return is_shown(block, detail); });
    if (std::ranges::any_of(part.blocks, [](const Block& block) {
          return std::holds_alternative<Table>(block.content) ||
                 std::holds_alternative<Field>(block.content);
        })) {
      shown.sections.push_back(std::move(part));
    }
  }
  std::string text = printed(shown, Format::kText, detail);
  text += text.empty() ? "" : "\n";
  for (const Document& other : document.others) {
    text += text_page(other, detail);
  }
  return text;
}

}  // namespace raftperf::report
