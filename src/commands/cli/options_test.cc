// SPDX-License-Identifier: Apache-2.0
#include "cli/options.h"

#include <fmt/format.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <iterator>

#include "config/system_descriptor.h"
#include "plan/settings.h"

namespace raftperf::cli {
namespace {

using record::all_options;
using run::parse_settings;
using run::Settings;

/// Options of `raftperf run` from flags and a file.
struct Resolved {
  explicit Resolved(const std::vector<std::string>& flags, const std::string& config = {}) {
    const Arguments arguments("test", "");
    options.add_to(arguments);
    if (const auto end = arguments.parse(flags)) {
      error = end->text;
    } else if (const auto resolved = options.resolve(config); !resolved) {
      error = resolved.error();
    }
  }

  Options options;
  std::string error;
};

/// A file with that text, which each test in each process writes anew.
std::string config(const std::string& text) {
  static const struct File {
    std::string path = fmt::format("{}raftperf-options-{}.toml", testing::TempDir(), ::getpid());
    ~File() { std::filesystem::remove(path); }
  } file;
  std::ofstream(file.path) << text;
  return file.path;
}

TEST(OptionSources, DefaultsComeFromTheTable) {
  const Resolved resolved({});
  EXPECT_EQ(resolved.error, "");
  EXPECT_EQ(resolved.options.duration("timeout"), std::chrono::seconds{5});
  EXPECT_EQ(resolved.options.count("threads"), 100U);
  EXPECT_EQ(resolved.options.source("timeout"), "default");
  EXPECT_FALSE(resolved.options.given("timeout"));
  EXPECT_FALSE(resolved.options.has_value("rate"));
  for (const OptionSpec& spec : all_options()) {
    EXPECT_TRUE(spec.standard.empty() || check_value(spec.type, std::string(spec.standard)))
        << spec.name;
    EXPECT_TRUE(check_value(spec.type, std::string(spec.type.example))) << spec.name;
  }
}

TEST(OptionSources, AFlagBeatsTheFile) {
  const std::string file = config("timeout = \"9s\"\nthreads = 7\nmax_inflight = 78\n");
  const Resolved from_file({}, file);
  EXPECT_EQ(from_file.options.text("timeout"), "9s");
  EXPECT_EQ(from_file.options.text("max-inflight"), "78");
  EXPECT_EQ(from_file.options.source("threads"), "file");
  // C69: given is given, although 5s is the default's.
  const Resolved from_flag({"--timeout", "5s"}, file);
  EXPECT_EQ(from_flag.options.text("timeout"), "5s");
  EXPECT_EQ(from_flag.options.source("timeout"), "flag");
  EXPECT_EQ(Resolved({"--timeout=7s", "--timeout=6s"}).options.text("timeout"), "6s")
      << "the last one counts";
}

TEST(OptionSources, AListThatReplacesAnotherGetsAWarning) {
  testing::internal::CaptureStderr();
  const Resolved resolved({"--set=a=1", "--set=b=2", "--timeout=7s", "--timeout=6s"});
  EXPECT_EQ(testing::internal::GetCapturedStderr(),
            "test: warning: only the last --set counts; to use all of them, join their values "
            "with commas\n");
  EXPECT_EQ(resolved.options.text("set"), "b=2");

  testing::internal::CaptureStderr();
  const Resolved faults({"--fault=kill-leader@1s", "--fault=stop-leader@2s", "--set=a=1,b=2"});
  EXPECT_EQ(testing::internal::GetCapturedStderr(),
            "test: warning: only the last --fault counts; to use all of them, join their values "
            "with commas\n");
}

TEST(OptionSources, ADefaultOfTheSystemYieldsToWhatWasGiven) {
  Resolved resolved({"--max-inflight", "5"});
  resolved.options.set_default("max-inflight", "9", "system");
  resolved.options.set_default("durability", "fsync", "system");
  EXPECT_EQ(resolved.options.text("max-inflight"), "5");
  EXPECT_EQ(resolved.options.text("durability"), "fsync");
  EXPECT_EQ(resolved.options.source("durability"), "system");
  EXPECT_FALSE(resolved.options.given("durability"));
}

TEST(OptionSources, ACommandOffersAPartOfTheTable) {
  Options options([](const OptionSpec& spec) { return spec.suits_many_loads(); });
  options.replace("measure", "10s");
  const Arguments arguments("test", "");
  options.add_to(arguments);
  EXPECT_FALSE(arguments.has_option("--rate"));
  EXPECT_NE(arguments.parse({"--help"})->text.find("measurement duration [10s]"),
            std::string::npos);
  ASSERT_FALSE(arguments.parse({"--threads", "5", "--warmup", "10s"}));
  ASSERT_TRUE(options.resolve().ok());
  std::vector<std::string> selected;
  for (const auto& option : options.select([](const OptionSpec&) { return true; }).records()) {
    if (option.source == "flag") {
      selected.push_back(option.name + "=" + option.value);
    }
  }
  EXPECT_EQ(selected, (std::vector<std::string>{"threads=5", "warmup=10s", "measure=10s"}));
  EXPECT_NE(options.resolve(config("rate = 5\n")).error().find("rate: unknown option"),
            std::string::npos);
}

TEST(OptionSources, AFileMayHoldNumbersTextsAndBooleans) {
  const Resolved resolved({}, config("rate = 0.5\nwarmup = 2\nverify = false\nmode = \"open\"\n"));
  EXPECT_EQ(resolved.error, "");
  EXPECT_EQ(resolved.options.text("rate"), "0.5");
  EXPECT_EQ(resolved.options.duration("warmup"), std::chrono::seconds{2});
  EXPECT_EQ(resolved.options.text("verify"), "off");
}

TEST(OptionSources, AMistakeInAFileIsFound) {
  const auto error = [&](const std::string& text) { return Resolved({}, config(text)).error; };
  EXPECT_NE(error("\ntimout = 3\n").find(":2: timout: unknown option; did you mean 'timeout'?"),
            std::string::npos);
  EXPECT_NE(error("[run]\nrate = 3\n").find("run: unknown option"), std::string::npos);
  EXPECT_NE(error("rate = [1]\n").find("rate: must be a string, a number or a boolean"),
            std::string::npos);
  EXPECT_NE(error("rate = -1\n").find("--rate '-1': not a rate"), std::string::npos);
  EXPECT_NE(error("rate = nan\n").find("--rate 'nan': not a rate"), std::string::npos);
  EXPECT_NE(error("rate = \n").find(":1: "), std::string::npos);
  EXPECT_NE(Resolved({}, "missing.toml").error.find("missing.toml"), std::string::npos);
}

/// Nonsense of groups C63, C67 and C71, for every option with a range, a word or a text.
TEST(OptionValues, NonsenseIsRefusedInOneLine) {
  using Kind = ValueType::Kind;
  const std::vector<std::string> numbers{"0",     "-1",    "nan",   "inf",
                                         "1e999", "",      "1Ki",   "1_000",
                                         "1,000", "10 00", "1.5.2", "1k5",
                                         "+3",    "0x10",  "ten",   " 3",
                                         "3 ",    "1e",    "1..",   "99999999999999999999999"};
  const std::vector<std::string> words{"", "Open", "opne", "none", "1", "open "};
  for (const OptionSpec& spec : all_options()) {
    const Kind kind = spec.type.kind;
    for (const std::string& text : kind == Kind::kText   ? std::vector<std::string>{""}
                                   : kind == Kind::kWord ? words
                                                         : numbers) {
      const auto checked = check_value(spec.type, text);
      const bool needs_a_unit = kind == Kind::kRate || kind == Kind::kPercent;
      if ((text == "0" && !needs_a_unit && spec.type.min == 0) ||
          (text == "1Ki" && kind == Kind::kSize) || (kind == Kind::kText && spec.type.min == 0)) {
        EXPECT_TRUE(checked) << spec.name << " " << text;
        continue;
      }
      ASSERT_FALSE(checked) << spec.name << " took '" << text << "'";
      EXPECT_NE(checked.error().find("'" + text + "'"), std::string::npos) << checked.error();
      EXPECT_NE(checked.error().find("example"), std::string::npos) << checked.error();
      EXPECT_EQ(checked.error().find('\n'), std::string::npos) << checked.error();
    }
  }
}

TEST(OptionValues, ARangeIsNamed) {
  EXPECT_EQ(Resolved({"--threads", "0"}).error,
            "--threads '0': a whole number from 1 to 1000000; example: 100");
  EXPECT_EQ(Resolved({"--mode", "opne"}).error,
            "--mode 'opne': one of open, closed; did you mean 'open'?; example: open");
  EXPECT_EQ(Resolved({"--measure", "0"}).error, "--measure '0': from 1ms to 86400s; example: 30s");
  EXPECT_EQ(Resolved({"--measure", "25h"}).error,
            "--measure '25h': from 1ms to 86400s; example: 30s");
  for (const char* text : {"120%", "101%", "0", "80", "0.8", "-1%", "%", "80%%", "80% "}) {
    EXPECT_EQ(Resolved({"--reads", text}).error,
              fmt::format("--reads '{}': from 0% to 100%; example: 80%", text));
  }
  EXPECT_EQ(Resolved({"--reads", "80%"}).options.text("reads"), "80%");
}

TEST(OptionValues, AListNamesTheCommandsThatTakeMany) {
  EXPECT_EQ(Resolved({"--rate", "500,1000,2000"}).error, "") << "a run in steps";
  const auto one = [](const char* option, const char* value) {
    const auto checked = record::check_one_load(*record::find_option(option), value);
    return checked ? "" : checked.error();
  };
  EXPECT_TRUE(one("rate", "500,1000").starts_with("'500,1000': one rate for each run"));
  EXPECT_NE(one("rate", "1k..2k").find("raftperf search"), std::string::npos);
  EXPECT_EQ(one("rate", "1k"), "");
  EXPECT_EQ(one("arrival", "poisson"), "");
  EXPECT_NE(one("arrival", "poison").find("did you mean 'poisson'"), std::string::npos);
  EXPECT_NE(Resolved({"--threads", "1,10"}).error.find("raftperf sweep"), std::string::npos);
}

TEST(OptionValues, SuffixesAreDecimalForRatesAndBinaryWithAnI) {  // C67
  for (const char* text : {"1k", "1K", "1e3", "1000", "1000/s"}) {
    EXPECT_EQ(Resolved({"--rate", text}).error, "") << text;
  }
  EXPECT_EQ(Resolved({"--value-size", "1Ki"}).options.count("value-size"), 1024U);
  EXPECT_EQ(Resolved({"--warmup", "1m30s"}).options.duration("warmup"), std::chrono::seconds{90});
  EXPECT_EQ(Resolved({"--warmup", "10"}).options.duration("warmup"), std::chrono::seconds{10});
}

TEST(OptionValues, OneSpellingForEachValue) {
  const auto plain = [](const char* option, const char* text) {
    return plain_value(record::find_option(option)->type, text);
  };
  EXPECT_EQ(plain("rate", "1k"), "1000");
  EXPECT_EQ(plain("threads", "1e3"), "1000");
  EXPECT_EQ(plain("value-size", "1Ki"), "1024");
  EXPECT_EQ(plain("timeout", "1m30s"), "90s");
  EXPECT_EQ(plain("set", "1k"), "1k");
}

TEST(Targets, TheDefaultHoldsOnlyWhereNothingElseWasAsked) {
  const auto target = [](const std::vector<std::string>& flags) {
    return target_of(Resolved(flags).options).value();
  };
  EXPECT_EQ(target({}).p99_max_ns, 10'000'000);
  EXPECT_EQ(target({"--p99", "2ms"}).p99_max_ns, 2'000'000);
  const analysis::Target others = target({"--p95=500us", "--p99.9", "1s"});
  EXPECT_EQ(others.p95_max_ns, 500'000);
  EXPECT_EQ(others.p99_max_ns, std::nullopt);
  EXPECT_EQ(others.p99_9_max_ns, 1'000'000'000);
  EXPECT_EQ(Resolved({}, config("p99_9 = \"7ms\"\n")).options.text("p99.9"), "7ms");
}

TEST(Targets, ABareNumberIsAsked) {  // everywhere else it is seconds, which nobody means here
  const auto target = target_of(Resolved({"--p99", "10"}).options);
  ASSERT_FALSE(target.ok());
  EXPECT_NE(target.error().find("--p99 10ms"), std::string::npos) << target.error();
}

TEST(OptionValues, AMissingValueIsAnError) {
  EXPECT_NE(Resolved({"--rate"}).error, "");
  EXPECT_NE(Resolved({"--rate="}).error, "");
  EXPECT_NE(Resolved({"--rate", "5", "--mode"}).error, "");
}

TEST(OptionValues, WhatWasTypedDoesNotReachTheTerminal) {
  const std::string error = Resolved({"--mode", "\x1b[2Jx"}).error;
  EXPECT_EQ(error.find('\x1b'), std::string::npos);
}

TEST(Settings, ValuesAreKeptAsTyped) {
  const Settings settings{{"label", "-XX:+UseZGC"}, {"password_file", "c++/p;w"}};
  EXPECT_EQ(run::to_text(settings), "label=-XX:+UseZGC,password_file=c++/p;w");
  EXPECT_EQ(*parse_settings(run::to_text(settings)), settings);
}

TEST(Settings, AnErrorDoesNotQuotePartOfASecret) {
  EXPECT_TRUE(parse_settings("token=abc,xyz").error().starts_with("--set '[redacted]': "));
  EXPECT_TRUE(parse_settings("label=abc,xyz").error().starts_with("--set 'xyz': "));
}

TEST(StartSettings, AreWhatWasGivenAndADefaultMayBeEmpty) {
  cluster::SystemDescriptor system;
  system.default_durability = "memory";
  system.durability["memory"] = {};
  system.knobs["flags"].flag = "--flags";
  system.knobs["pipeline"].flag = "--pipeline";
  Options options;
  const Arguments arguments("test", "");
  options.add_to(arguments);
  ASSERT_FALSE(arguments.parse({"--set", "pipeline=8"}));
  ASSERT_TRUE(options.resolve("").ok());
  const auto settings = start_settings(options, system);
  ASSERT_TRUE(settings.ok()) << settings.error();
  EXPECT_EQ(*settings, (Settings{{"pipeline", "8"}}));
}

TEST(Share, MayExceedTheWholeOnlyWhereItsRangeAllows) {
  EXPECT_EQ(read_share("300%", {.max = 1000}).value(), 3.0);
  EXPECT_EQ(read_share("101%").code(), ErrorCode::kInvalid);
}

}  // namespace
}  // namespace raftperf::cli
