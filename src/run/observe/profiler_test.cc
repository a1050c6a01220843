// SPDX-License-Identifier: Apache-2.0
#include "observe/profiler.h"

#include <gtest/gtest.h>

#include <sstream>

#include "host/process.h"
#include "observe/perf_script.h"

namespace raftperf::observe {
namespace {

TEST(Profiler, FoldsWhatPerfPrints) {
  const std::string write =
      "\n\tffffffff8100013e vfs_write ([kernel.kallsyms])\n"
      "\t           f8350 [unknown] (/usr/lib/libuv.so.1)\n"
      "\t           f8100 [unknown] (/usr/lib/libuv.so.1)\n"
      "\t          a98fb1 app::(anonymous namespace)::serve (/opt/my app/server (deleted))\n\n";
  std::istringstream script(
      write + write +
      "\tffffffff8100013e [unknown] ([unknown])\n\tffffffff81000200 [unknown] ([unknown])\n"
      "\t          c131b2 std::map<int, std::pair<int, int> >::operator< (/opt/server)\n"
      "\t          c131c0 <[u8; 4] as core::Hash>::hash (/opt/server)\n"
      "\t    7f14122f3217 [unknown] ([unknown])");
  const record::FoldedStacks expected{
      {"app::(anonymous namespace)::serve;[libuv.so.1];vfs_write_[k]", 2},
      {"[unknown];<[u8, 4] as core::Hash>::hash;std::map::operator<;[kernel]_[k]", 1}};
  EXPECT_EQ(fold_perf_script(script), expected);
}

TEST(Profiler, DemanglesRustNames) {
  if (!cluster::find_program("c++filt")) {
    GTEST_SKIP() << "c++filt is missing";
  }
  const record::FoldedStacks expected{{"main;mycrate::example", 3}};
  EXPECT_EQ(demangled({{"main;_RNvCs15kBYyAo9fc_7mycrate7example", 1},
                       {"main;_ZN7mycrate7example17h0123456789abcdefE", 2}}),
            expected);
}

TEST(Profiler, NamesAProgramWithoutSymbols) {
  EXPECT_EQ(missing_symbols({{"[etcd]", 5}, {"[etcd];read_[k]", 4}, {"[etcd];memmove", 1}}),
            "90 % of the samples are in etcd, which has no symbols; use an unstripped build");
  EXPECT_EQ(missing_symbols({{"[libc.so.6];main", 9}, {"main;[vdso]", 1}}), "");
  EXPECT_EQ(missing_symbols({}), "");
}

TEST(Profiler, SamplesALongWindowLessOften) {
  EXPECT_LT(sampling_interval(std::chrono::seconds(30)), std::chrono::milliseconds(3));
  EXPECT_EQ(std::chrono::hours(24) / sampling_interval(std::chrono::hours(24)), 20'000);
}

}  // namespace
}  // namespace raftperf::observe
