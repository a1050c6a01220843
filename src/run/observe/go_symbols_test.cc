// SPDX-License-Identifier: Apache-2.0
#include "observe/go_symbols.h"

#include <gtest/gtest.h>

#include <array>

namespace raftperf::observe {
namespace {

/// runtime.goexit at 0x20 of the code, and main.serve from 0x40 to 0x100.
std::string go_table(std::uint32_t text) {
  const std::array<std::uint32_t, 28> words{0xfffffff1, 0x08010000, 2,    0,  0,     0,
                                            text,       0,          112,  0,  0,     0,
                                            0,          0,          0,    0,  72,    0,  // header
                                            0x20,       24,         0x40, 32, 0x100, 0,  // index
                                            0x20,       0,          0x40, 15};  // functions
  return std::string(reinterpret_cast<const char*>(words.data()), sizeof words) + "runtime.goexit" +
         '\0' + "main.serve";
}

TEST(GoSymbols, NameTheAddressesOfAProfileWhereverItPutsTheProgram) {
  const GoSymbols symbols = parse_go_symbols(go_table(0x401000), 0x400800);
  EXPECT_EQ(symbols, parse_go_symbols(go_table(0), 0x401000));
  for (const std::uint64_t text : {0x1000ULL, 0x401000ULL, 0x55aa00001000ULL}) {
    const GoSymbols moved = aligned(symbols, {{text + 0x21, 5}, {text + 0x90, 70}});
    EXPECT_EQ(function_at(moved, text + 0x1f), "");
    EXPECT_EQ(function_at(moved, text + 0x21), "runtime.goexit");
    EXPECT_EQ(function_at(moved, text + 0xff), "main.serve");
    EXPECT_EQ(function_at(moved, text + 0x100), "");
  }
  EXPECT_TRUE(aligned(symbols, {{0x1090, 70}}).empty());
}

TEST(GoSymbols, AnythingElseHasNone) {
  EXPECT_TRUE(parse_go_symbols(go_table(0).substr(0, 90), 0).empty());
  EXPECT_TRUE(parse_go_symbols("x" + go_table(0), 0).empty());
  EXPECT_TRUE(read_go_symbols("/bin/sh").empty());
  EXPECT_TRUE(read_go_symbols("[unknown]").empty());
}

}  // namespace
}  // namespace raftperf::observe
