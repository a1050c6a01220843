// SPDX-License-Identifier: Apache-2.0
#include "base/text_encoding.h"

#include <gtest/gtest.h>

#include "base/text_input.h"
#include "base/units.h"

namespace raftperf {
namespace {

TEST(TextEncoding, ConvertsUpToTheFirstInvalidByte) {
  const std::string text = std::string(10'000, 'a') + "\u00E9";
  const Converted converted = convert_text(text + "\xE9 b", "UTF-8", "UTF-16LE");
  EXPECT_EQ(converted.used, text.size());
  EXPECT_EQ(convert_text(converted.text, "UTF-16LE", "UTF-8").text, text);
}

TEST(TextEncoding, OnlyValidUtf8IsACharacter) {
  EXPECT_EQ(multibyte_character("\U0001F600a").value().code, U'\U0001F600');
  EXPECT_EQ(multibyte_character("\u00E9\u00E9").value().size, 2U);
  for (const char* bytes : {"a", "\xC0\x80", "\xED\xA0\x80", "\xF4\x90\x80\x80", "\xE2\x82"}) {
    EXPECT_FALSE(multibyte_character(bytes)) << bytes;
  }
}

TEST(TextEncoding, AFileMayHaveOnlyTheCodesOfUnicode) {
  EXPECT_TRUE(check_utf8("a\n\xF4\x8F\xBF\xBF").ok());
  for (const std::string bytes : {"\xF8\x88\x80\x80\x80", "\xF4\x90\x80\x80", "\xF5\x80\x80\x80",
                                  "\xED\xA0\x80", "\xC0\x80", "\xFF"}) {
    const auto checked = check_utf8("a\n" + bytes);
    ASSERT_FALSE(checked.ok()) << bytes;
    EXPECT_TRUE(checked.error().starts_with("line 2: unknown text encoding")) << checked.error();
  }
}

TEST(TextEncoding, AMessageNamesACharacterThatIsNotAscii) {
  EXPECT_EQ(in_quotes("10\u202F00\n\xFF"),
            "'10<U+202F>00?"
            "?'");
}

}  // namespace
}  // namespace raftperf
