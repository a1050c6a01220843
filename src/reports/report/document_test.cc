// SPDX-License-Identifier: Apache-2.0
#include "report/document.h"

#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

namespace raftperf::report {
namespace {

TEST(Html, TextStaysText) {
  EXPECT_EQ(escape_html("a < b & \"c\" > 'd'"), "a &lt; b &amp; &quot;c&quot; &gt; &#39;d&#39;");
  EXPECT_EQ(escape_html("Größe 測試"), "Größe 測試");
}

// C131: nothing in the data can end the script that holds it.
TEST(Html, JsonStaysWithinItsScript) {
  const record::Json json{{"name", "</script><!-- \u2028\u2029"}};
  const std::string text = script_json(json);
  EXPECT_EQ(text, R"({"name":"\u003c/script>\u003c!-- \u2028\u2029"})");
  EXPECT_EQ(record::Json::parse(text), json);
  EXPECT_EQ(script_json("\xff"), "\"\uFFFD\"");
}

// C135: a placeholder within what is inserted is text.
TEST(Html, DataIsInsertedOnce) {
  EXPECT_EQ(fill("<{{a}}|{{b}}|{{a}}>", {{"a", "{{b}}"}, {"b", "2"}}), "<{{b}}|2|{{b}}>");
  EXPECT_EQ(fill("nothing", {}), "nothing");
}

// RFC 4648, section 10.
TEST(Html, Base64) {
  EXPECT_EQ(base64(""), "");
  EXPECT_EQ(base64("f"), "Zg==");
  EXPECT_EQ(base64("fo"), "Zm8=");
  EXPECT_EQ(base64("foo"), "Zm9v");
  EXPECT_EQ(base64("foobar"), "Zm9vYmFy");
  EXPECT_EQ(base64("\xff\xfe"), "//4=");
}

}  // namespace
}  // namespace raftperf::report
