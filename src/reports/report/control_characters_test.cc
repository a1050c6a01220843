// SPDX-License-Identifier: Apache-2.0
#include <gtest/gtest.h>

#include "report/printed.h"

namespace raftperf::report {
namespace {

TEST(ControlCharacters, ReachTheTerminalFromNoPartOfADocument) {
  const std::string text = "a\x1b[2J\u009Bb";
  Table table;
  table.columns = {{text}, {text}};
  table.rows = {{Cell(text)}, {Cell(text), Cell(text)}};
  Section section{.title = text, .id = "text"};
  section.add(Paragraph(text));
  section.add(Notes{{text}});
  section.add(Field{.label = text, .parts = {text}});
  section.add(Excerpt{.title = text, .lines = {text + "\n" + text}});
  section.add(table);
  const Document document =
      concluding({.headline = text, .evidence = {text}, .advice = text}, {section});
  for (const Format format : {Format::kText, Format::kMarkdown}) {
    const std::string shown = printed(document, format, Detail::kFull);
    EXPECT_EQ(shown.find_first_of("\x1b\x9b"), std::string::npos) << shown;
    EXPECT_NE(shown.find("a?[2J?b\na?[2J?b\n"), std::string::npos) << shown;
  }
}

}  // namespace
}  // namespace raftperf::report
