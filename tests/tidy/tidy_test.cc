// SPDX-License-Identifier: Apache-2.0
//
// The style of CONTRIBUTING.md as a test: what the compiler and clang-tidy do not say in time.
// Every finding is printed with file, line and what to do instead.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <fstream>
#include <regex>
#include <set>
#include <string>
#include <vector>

namespace raftperf::tests {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t kFunctionLinesMax = 70;
constexpr std::array kTypeWords{"class ", "struct ", "enum ", "union ", "namespace", "constexpr "};
constexpr std::array kFolders{"src", "wire", "systems", "tests", "validation", "docs", "tools"};

struct SourceFile {
  std::string name;  ///< Relative to the root, with slashes.
  std::vector<std::string> lines;

  [[nodiscard]] bool is_cpp() const { return name.ends_with(".cc") || name.ends_with(".h"); }
  [[nodiscard]] bool is_test() const {
    return name.starts_with("tests/") || name.find("_test") != std::string::npos ||
           name.find("conformance") != std::string::npos;
  }
};

const std::vector<SourceFile>& files() {
  static const std::vector<SourceFile> all = [] {
    std::vector<SourceFile> found;
    const fs::path root = RAFTPERF_ROOT;
    for (const char* folder : kFolders) {
      for (auto entry = fs::recursive_directory_iterator(root / folder);
           entry != fs::recursive_directory_iterator(); ++entry) {
        const std::string base = entry->path().filename();
        if (entry->is_directory() && (base == "target" || base == "node_modules")) {
          entry.disable_recursion_pending();
        }
        if (!entry->is_regular_file()) {
          continue;
        }
        SourceFile file{.name = fs::relative(entry->path(), root), .lines = {}};
        std::ifstream stream(entry->path());
        for (std::string line; std::getline(stream, line);) {
          file.lines.push_back(line);
        }
        found.push_back(std::move(file));
      }
    }
    return found;
  }();
  return all;
}

void report(const SourceFile& file, std::size_t line, const std::string& what) {
  ADD_FAILURE() << file.name << ":" << line + 1 << ": " << what;
}

struct Ban {
  std::string_view text;
  std::string_view where;  ///< Prefix of the names it is banned in.
  std::string_view instead;
  bool in_tests;
};

constexpr std::array kBans{
    Ban{"system_clock", "src/load/", "time comes in as an argument, and is monotonic", true},
    Ban{"system_clock", "src/workload/", "time comes in as an argument, and is monotonic", true},
    Ban{"steady_clock::now", "src/load/", "time comes in as an argument", true},
    Ban{"steady_clock::now", "src/workload/", "time comes in as an argument", true},
    Ban{"steady_clock::now", "src/drivers/", "the sink stamps arrivals", false},
    Ban{"sleep_for", "src/load/", "the core never waits", true},
    Ban{"sleep_for", "src/workload/", "the core never waits", true},
    Ban{"sleep_for", "src/drivers/", "a driver never waits: the rig paces", false},
    Ban{"system_clock", "src/drivers/", "the sink stamps arrivals", true},
    Ban{"std::cout", "src/", "fmt::print, in src/commands/cli", true},
    Ban{"std::cerr", "src/", "fmt::print(stderr, ...)", true},
    Ban{"std::endl", "", "a newline; flush where it is meant", true},
    Ban{" rand()", "", "a seeded generator", true},
    Ban{"std::random_device", "src/load/", "a seed that is in the record", true},
    Ban{"std::random_device", "src/workload/", "a seed that is in the record", true},
    Ban{"pkill", "", "stop by identity: pid, start time, run token", true},
    Ban{"killall", "", "stop by identity: pid, start time, run token", true},
    Ban{"::system(", "", "an argument vector, no shell", true},
    Ban{"popen(", "", "an argument vector, no shell", true},
    Ban{"#include <CLI/", "src/cli/", "base/arguments.h: CLI11 costs 15 s of compiling", true},
    Ban{"#include <CLI/", "src/stub/", "base/arguments.h: CLI11 costs 15 s of compiling", true},
    Ban{"#include <CLI/", "systems/", "base/arguments.h: CLI11 costs 15 s of compiling", true},
    Ban{"#include <iostream>", "src/load/", "no I/O in the core", true},
    Ban{"#include <iostream>", "src/workload/", "no I/O in the core", true},
    Ban{"#include \"load/", "src/cluster/", "cluster never touches a latency", true},
    Ban{"#include \"metrics/", "src/cluster/", "cluster never touches a latency", true},
};

/// Status probes and their blocking clients send no load, and need the clock for their deadlines.
bool is_probe_deadline(const SourceFile& file, const Ban& ban) {
  return ban.text == "steady_clock::now" && ban.where == "src/drivers/" &&
         (file.name.ends_with("_probe.cc") ||
          file.name == "src/loadgen/drivers/grpc/grpc_client.cc" ||
          file.name == "src/loadgen/drivers/tcp/blocking_stream.cc");
}

TEST(Tidy, NoBannedWords) {
  for (const SourceFile& file : files()) {
    if (!file.is_cpp() || file.name == "tests/tidy/tidy_test.cc") {
      continue;
    }
    // A ban names a directory without its library. The parts of kubernetes/ follow their layers'
    // rules.
    static const std::regex kLibrary("^src/\\w+/(include/)?(kubernetes/)?");
    const std::string place = std::regex_replace(file.name, kLibrary, "src/");
    for (const Ban& ban : kBans) {
      if (!place.starts_with(ban.where) || (file.is_test() && !ban.in_tests) ||
          is_probe_deadline(file, ban)) {
        continue;
      }
      for (std::size_t i = 0; i < file.lines.size(); ++i) {
        const std::string& line = file.lines[i];
        const std::size_t at = line.find(ban.text);
        if (at != std::string::npos && at < line.find("//")) {
          report(file, i, std::string(ban.text) + ": instead " + std::string(ban.instead));
        }
      }
    }
  }
}

/// A word that the code and its comments no longer use, and the term that replaces it.
using Replacement = std::pair<std::string_view, std::string_view>;

constexpr std::array kReplacedWords{Replacement{"bout", "trial"},
                                    Replacement{"contestant", "system"},
                                    Replacement{"contender", "side"},
                                    Replacement{"rival", "the other system"},
                                    Replacement{"tournament", "joint search"},
                                    Replacement{"repertoire", "supported faults"},
                                    Replacement{"deck", "candidates"},
                                    Replacement{"dealt", "sampled"},
                                    Replacement{"dice", "random"},
                                    Replacement{"gist", "summary"},
                                    Replacement{"inquiry", "final check, or request"},
                                    Replacement{"ruling", "verdict"},
                                    Replacement{"strike", "inject a fault"},
                                    Replacement{"rightly", "correctly"},
                                    Replacement{"plain run", "continuous run"},
                                    Replacement{"last words", "last log lines"},
                                    Replacement{"lone write", "write on an idle cluster"}};

/// The words of a line in lower case, between spaces, also those inside names. Strings are left
/// out.
std::string words_of(const std::string& line) {
  std::string words = " ";
  bool is_string = false;
  for (std::size_t i = 0; i < line.size(); ++i) {
    const auto c = static_cast<unsigned char>(line[i]);
    is_string = is_string != (c == '"');
    if (is_string || std::isalpha(c) == 0 || std::isupper(c) != 0) {
      words += words.ends_with(' ') ? "" : " ";
    }
    if (!is_string && std::isalpha(c) != 0) {
      words += static_cast<char>(std::tolower(c));
    }
  }
  return words + " ";
}

TEST(Tidy, LintedCodeUsesStandardTerms) {
  ASSERT_EQ(words_of("kPlainRuns = \"deck\";  // A bout_of."), " k plain runs a bout of  ");
  const auto list = std::ranges::find(files(), "tools/lint/exempt.txt", &SourceFile::name);
  std::set<std::string> exempt(list->lines.begin(), list->lines.end());
  exempt.insert("tests/tidy/tidy_test.cc");
  const std::regex riddle(R"((//[/<]*) (Of|Likewise|The same (for|in|as|with|where)|As above)\b)");
  for (const SourceFile& file : files()) {
    for (std::size_t i = 0; file.is_cpp() && !exempt.contains(file.name) && i < file.lines.size();
         ++i) {
      const std::string words = words_of(file.lines[i]);
      for (const auto& [word, term] : kReplacedWords) {
        if (words.find(fmt::format(" {} ", word)) != std::string::npos ||
            words.find(fmt::format(" {}s ", word)) != std::string::npos) {
          report(file, i, fmt::format("{}: write {}", word, term));
        }
      }
      if (file.lines[i].find("//") != std::string::npos &&
          std::regex_search(file.lines[i], riddle)) {
        report(file, i, "begin a comment with its subject");
      }
    }
  }
}

bool ends_statement(const std::string& line) {
  return line.empty() || line.ends_with(";") || line.ends_with("}") || line.ends_with("{") ||
         line.ends_with(":") || line.starts_with("#") || line.find("//") != std::string::npos;
}

bool declares_type(const std::string& line) {
  const std::string text = line.substr(std::min(line.find_first_not_of(' '), line.size()));
  return std::any_of(kTypeWords.begin(), kTypeWords.end(),
                     [&](const char* word) { return text.starts_with(word); });
}

/// Functions stand at the margin, or two spaces in where they are members of a class: a
/// lone `}` there ends what the last statement begun at that margin has opened.
void check_functions(const SourceFile& file, std::size_t indent) {
  const std::string margin(indent, ' ');
  std::size_t begin = 0;
  for (std::size_t i = 1; i < file.lines.size(); ++i) {
    const std::string& line = file.lines[i];
    if (line.find_first_not_of(' ') != indent) {
      continue;
    }
    if (line == margin + "}") {
      if (i - begin > kFunctionLinesMax && !declares_type(file.lines[begin])) {
        report(file, begin,
               "a function of " + std::to_string(i - begin) + " lines; at most " +
                   std::to_string(kFunctionLinesMax));
      }
    } else if (ends_statement(file.lines[i - 1])) {
      begin = i;
    }
  }
}

TEST(Tidy, FunctionsFitAScreen) {
  for (const SourceFile& file : files()) {
    if (file.is_cpp()) {
      check_functions(file, 0);
      check_functions(file, 2);
    }
  }
}

TEST(Tidy, EverySourceNamesItsLicence) {
  for (const SourceFile& file : files()) {
    if (file.is_cpp() &&
        (file.lines.empty() || file.lines[0] != "// SPDX-License-Identifier: Apache-2.0")) {
      report(file, 0, "the first line is // SPDX-License-Identifier: Apache-2.0");
    }
  }
}

TEST(Tidy, NothingIsLeftForLater) {
  const std::string todo = std::string("TO") + "DO";
  const std::string fixme = std::string("FIX") + "ME";
  for (const SourceFile& file : files()) {
    for (std::size_t i = 0; i < file.lines.size(); ++i) {
      if (file.lines[i].find(todo) != std::string::npos ||
          file.lines[i].find(fixme) != std::string::npos) {
        report(file, i, "do it, or write an issue and leave the code");
      }
    }
  }
}

TEST(Tidy, DocumentsHaveOneTitle) {
  for (const SourceFile& file : files()) {
    if (!file.name.ends_with(".md")) {
      continue;
    }
    bool fenced = false;
    std::size_t titles = 0;
    for (const std::string& line : file.lines) {
      fenced = line.starts_with("```") ? !fenced : fenced;
      titles += !fenced && line.starts_with("# ") ? 1U : 0U;
    }
    EXPECT_EQ(titles, 1U) << file.name;
  }
}

}  // namespace
}  // namespace raftperf::tests
