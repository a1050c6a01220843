// SPDX-License-Identifier: Apache-2.0
#include "cli/manual.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <sstream>

#include "config/system_descriptor.h"
#include "record/options.h"

namespace raftperf::cli {
namespace {

using Entry = Arguments::Entry;

/// Text as troff takes it: a dash that can be searched and copied, and no accidental request.
std::string troff(std::string_view text) {
  std::string escaped = text.starts_with('.') || text.starts_with('\'') ? "\\&" : "";
  for (const char c : text) {
    escaped += c == '\\' ? "\\e" : c == '-' ? "\\-" : std::string(1, c);
  }
  return escaped;
}

std::string paragraph(const Entry& entry) {
  return fmt::format(".TP\n\\fB{}\\fR{}\n{}\n", troff(entry.names),
                     entry.value.empty() ? "" : fmt::format(" \\fI{}\\fR", troff(entry.value)),
                     troff(entry.help));
}

/// A command and those below it. What `run` has too is only named.
std::string section(const Arguments& command, const std::vector<Entry>& of_run) {
  std::string text =
      fmt::format(".SS {}\n{}.\n", troff(command.name()), troff(command.description()));
  std::vector<std::string> shared;
  const bool is_run = command.entries() == of_run;
  for (const Entry& entry : command.entries()) {
    if (!is_run && entry.names.starts_with("--") &&
        std::find(of_run.begin(), of_run.end(), entry) != of_run.end()) {
      shared.push_back(fmt::format("\\fB{}\\fR", troff(entry.names)));
    } else {
      text += paragraph(entry);
    }
  }
  if (!shared.empty()) {
    text += fmt::format(".PP\nAs for \\fBrun\\fR: {}.\n", fmt::join(shared, ", "));
  }
  if (const std::string examples = command.examples(); !examples.empty()) {
    text += fmt::format(".PP\n.nf\n{}\n.fi\n", troff(examples));
  }
  for (const Arguments& below : command.commands()) {
    text += section(below, of_run);
  }
  return text;
}

}  // namespace

std::string manual_page(const Arguments& app, std::string_view version) {
  std::string text = fmt::format(
      ".TH RAFTPERF 1 \"\" \"raftperf {}\" \"User Commands\"\n.nh\n.ad l\n"
      ".SH NAME\nraftperf \\- measure how much load Raft clusters sustain\n"
      ".SH SYNOPSIS\n\\fBraftperf\\fR \\fICOMMAND\\fR [\\fIWORD\\fR...] [\\fB\\-\\-OPTION\\fR "
      "\\fIVALUE\\fR...]\n"
      ".SH DESCRIPTION\n{}.\n.PP\n"
      "Times are written 10 (seconds), 500ms, 1m30s or 1d; rates and counts take k and M. "
      "Defaults are in brackets.\n.SH COMMANDS\n",
      version, troff(app.description()));
  const std::vector<Entry> of_run = app.named_by({"run"}).entries();
  for (const Arguments& command : app.commands()) {
    text += section(command, of_run);
  }
  text += ".SH EXIT STATUS\n";
  for (const ExitMeaning& each : kExitMeanings) {
    text += fmt::format(".TP\n{}\n{}\n", static_cast<int>(each.status), troff(each.meaning));
  }
  text +=
      ".SH FILES\n.TP\n\\fIresults/\\fR\nin the current directory: one directory for each run, and "
      "the "
      "report\n"
      ".TP\n\\fI.env\\fR\nin the current directory: the machines of a fleet, and defaults of "
      "options\n"
      ".TP\n\\fI~/.local/state/raftperf/\\fR\nclusters that run on this machine\n";
  return text;
}

std::vector<std::string> completions(const Arguments& app, const Place& place,
                                     std::string_view line) {
  std::istringstream typed{std::string(line)};
  std::vector<std::string> words;
  for (std::string word; typed >> word;) {
    words.push_back(word);
  }
  std::string begun;
  if (!line.empty() && line.back() != ' ' && !words.empty()) {
    begun = words.back();
    words.pop_back();
  }
  const Arguments command = app.named_by(words);
  std::vector<std::string> candidates = command.known_words();
  // `--mode op` and `--mode=op`; with the second the shell replaces only what follows the sign.
  const std::size_t equals = begun.find('=');
  const std::string option = equals != std::string::npos ? begun.substr(0, equals)
                             : words.empty()             ? ""
                                                         : words.back();
  for (const Entry& entry : command.entries()) {
    const bool is_positional = !entry.names.starts_with("-");
    if (is_positional && entry.names.starts_with("system")) {
      if (const auto catalogue = cluster::SystemCatalogue::scan(place.root)) {
        candidates.insert(candidates.end(), catalogue->names.begin(), catalogue->names.end());
      }
    }
    const std::string names = "," + entry.names + ",";
    if (!entry.value.empty() && names.find("," + option + ",") != std::string::npos) {
      const record::OptionSpec* spec =
          option.starts_with("--") ? record::find_option(option.substr(2)) : nullptr;
      std::istringstream allowed{std::string(spec == nullptr ? "" : spec->type.words)};
      candidates.clear();
      for (std::string word; std::getline(allowed, word, '|');) {
        candidates.push_back(word);
      }
      begun = equals == std::string::npos ? begun : begun.substr(equals + 1);
      break;
    }
  }
  std::erase_if(candidates, [&](const std::string& each) { return !each.starts_with(begun); });
  return candidates;
}

}  // namespace raftperf::cli
