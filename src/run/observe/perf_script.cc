// SPDX-License-Identifier: Apache-2.0
#include "observe/perf_script.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <cctype>
#include <cstring>
#include <functional>
#include <map>
#include <optional>
#include <sstream>

#include "base/text_input.h"
#include "base/units.h"
#include "host/process.h"
#include "observe/go_symbols.h"

namespace raftperf::observe {
namespace {

constexpr std::size_t kFrameBytesMax = 200;

bool is_mangled(std::string_view name) { return name.starts_with("_R") || name.starts_with("_Z"); }

/// The symbol without its version, and without template arguments, which make up most of a C++
/// name. Rust's "<T as Trait>::f" and comparison operators keep their brackets.
std::string frame_name(std::string_view symbol) {
  std::string name;
  int depth = 0;
  for (const char c : symbol.substr(0, symbol.find("@@"))) {
    const bool follows_name = !name.empty() &&
                              (std::isalnum(static_cast<unsigned char>(name.back())) != 0) &&
                              !name.ends_with("operator");
    if (c == '<' && (depth > 0 || follows_name)) {
      ++depth;
    } else if (depth > 0) {
      depth -= c == '>' ? 1 : 0;
    } else {
      name += c == ';' ? ',' : c;
    }
  }
  return name.substr(0, kFrameBytesMax);
}

struct ScriptFrame {
  std::uint64_t address = 0;
  std::string symbol;  ///< Empty if perf found none.
  std::string path;
};

/// Parses a line "\t  4a51e6 SYMBOL (PATH)".
std::optional<ScriptFrame> script_frame(std::string_view line) {
  line = strip_blanks(line);
  if (line.ends_with(" (deleted))")) {
    line.remove_suffix(std::strlen(" (deleted)"));
  }
  const std::size_t symbol_at = line.find(' ');
  const std::size_t path_at = line.rfind(" (");
  const auto address = parse_digits<std::uint64_t>(line.substr(0, symbol_at), 16);
  if (!address || path_at == std::string_view::npos || path_at <= symbol_at) {
    return std::nullopt;
  }
  const std::string_view symbol = line.substr(symbol_at + 1, path_at - symbol_at - 1);
  return ScriptFrame{.address = *address,
                     .symbol = std::string(symbol == "[unknown]" ? "" : symbol),
                     .path = std::string(line.substr(path_at + 2, line.size() - path_at - 3))};
}

/// Hands out each line that is no frame with the frames that follow it, the innermost first, from
/// the start of the stream.
void read_samples(
    std::istream& script,
    const std::function<void(const std::string&, const std::vector<ScriptFrame>&)>& take) {
  script.clear();
  script.seekg(0);
  std::string heading;
  std::vector<ScriptFrame> frames;
  for (std::string line; std::getline(script, line);) {
    if (auto frame = script_frame(line)) {
      frames.push_back(*std::move(frame));
    } else {
      take(heading, frames);
      heading = line;
      frames.clear();
    }
  }
  take(heading, frames);
}

/// The symbols of each stripped program, by its path.
std::map<std::string, GoSymbols> find_go_symbols(std::istream& script) {
  std::map<std::string, std::map<std::uint64_t, std::uint64_t>> outermost;
  read_samples(script, [&](const std::string& /*line*/, const std::vector<ScriptFrame>& frames) {
    if (!frames.empty() && frames.back().symbol.empty()) {
      ++outermost[frames.back().path][frames.back().address];
    }
  });
  std::map<std::string, GoSymbols> symbols;
  for (const auto& [path, addresses] : outermost) {
    symbols[path] = aligned(read_go_symbols(path), addresses);
  }
  return symbols;
}

std::string folded_frame(const ScriptFrame& frame, const GoSymbols& go) {
  // A kernel frame is recognised by its address: without access to kallsyms, perf names no file.
  if (frame.address >> 63U != 0) {
    return fmt::format("{}{}", frame.symbol.empty() ? "[kernel]" : frame.symbol,
                       record::kKernelSuffix);
  }
  if (!frame.symbol.empty()) {
    return is_mangled(frame.symbol) ? frame.symbol : frame_name(frame.symbol);
  }
  if (const std::string_view function = function_at(go, frame.address); !function.empty()) {
    return frame_name(function);
  }
  const std::string file = frame_name(frame.path.substr(frame.path.rfind('/') + 1));
  return file.starts_with('[') ? file : "[" + file + "]";
}

}  // namespace

void read_perf_script(
    std::istream& script,
    const std::function<void(const std::string& line, const std::string& stack)>& take) {
  std::map<std::string, GoSymbols> go = find_go_symbols(script);
  read_samples(script, [&](const std::string& line, const std::vector<ScriptFrame>& frames) {
    std::vector<std::string> names;
    for (const ScriptFrame& frame : frames) {
      std::string name = folded_frame(frame, go[frame.path]);
      if (names.empty() || record::is_named(name) || name != names.back()) {
        names.push_back(std::move(name));
      }
    }
    take(line, fmt::format("{}", fmt::join(names.rbegin(), names.rend(), ";")));
  });
}

record::FoldedStacks fold_perf_script(std::istream& script) {
  record::FoldedStacks stacks;
  read_perf_script(script, [&stacks](const std::string& /*line*/, const std::string& stack) {
    if (!stack.empty()) {
      ++stacks[stack];
    }
  });
  return stacks;
}

record::FoldedStacks demangled(const record::FoldedStacks& stacks) {
  std::map<std::string_view, std::string> names;
  std::string mangled;
  for (const auto& [stack, samples] : stacks) {
    for (const std::string_view frame : record::frames_of(stack)) {
      if (is_mangled(frame)) {
        names.try_emplace(frame, frame);
      }
    }
  }
  for (const auto& [frame, name] : names) {
    mangled += name + "\n";
  }
  const auto output = names.empty() ? Result<std::string>(Error{})
                                    : cluster::output_of({"c++filt", "--no-params", "--no-verbose"},
                                                         {.input = mangled});
  if (!output) {
    return stacks;
  }
  std::istringstream lines(*output);
  for (auto& [frame, name] : names) {
    if (std::string line; std::getline(lines, line)) {
      name = frame_name(line);
    }
  }
  record::FoldedStacks renamed;
  for (const auto& [stack, samples] : stacks) {
    std::vector<std::string_view> frames = record::frames_of(stack);
    for (std::string_view& frame : frames) {
      if (const auto found = names.find(frame); found != names.end()) {
        frame = found->second;
      }
    }
    renamed[fmt::format("{}", fmt::join(frames, ";"))] += samples;
  }
  return renamed;
}

}  // namespace raftperf::observe
