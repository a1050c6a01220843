// SPDX-License-Identifier: Apache-2.0
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "cli/manual.h"

namespace raftperf::cli {
namespace {

using Entry = Arguments::Entry;

constexpr const char* kIntroduction = R"(# Command reference

<!-- Generated from the option definitions by `make reference`. Do not edit. -->

`raftperf help COMMAND` shows the main options of a command, and `--help-all` all of them.

Times are written `10` (seconds), `500ms`, `1m30s` or `1d`; latency targets need a unit. Rates and counts
accept `k` and `M`. Defaults are in brackets. An option that would have no effect is rejected.
The default in-flight limit is the system's own, or else a tenth of the rate and at least 1,000.

Ctrl-C stops sending and waits for outstanding responses; a second Ctrl-C ends the wait. Either way
the record is written, and a cluster started for the run is stopped.

## Setting options

The first source in this table that sets an option wins. If a flag is repeated, its last value counts.

| source | example |
| --- | --- |
| flag | `--max-inflight 200` |
| Make variable, on the command line or in [`.env`](FLEET.md#env) | `make -C systems/libraft run MAX_INFLIGHT=200` |
| [sweep plan](WORKLOADS.md#sweeps) | `max_inflight = [200, 400]` |
| environment | `RAFTPERF_MAX_INFLIGHT=200` |
| TOML file named by `--config` | `max_inflight = 200` |

Make also takes a system's knobs, as in `PIPELINE=8`. A variable that a run cannot use, such as `RAFTPERF_THREADS` in an open loop, is ignored with a warning.

Three more variables name locations. An unknown `RAFTPERF_*` variable gets a warning.

| variable | location |
| --- | --- |
| `RAFTPERF_ENV` | the `.env` file |
| `RAFTPERF_ROOT` | the directory that contains `systems/` |
| `RAFTPERF_STATE_DIR` | state of local clusters [`~/.local/state/raftperf/HOSTNAME`] |
)";

std::string cell(std::string_view text) {
  std::string escaped;
  for (const char c : text) {
    if (c == '|') {
      escaped += '\\';
    }
    escaped += c;
  }
  return escaped;
}

/// A command and its subcommands. Options shared with `run` are only listed.
std::string section(const Arguments& command, const Arguments& run) {
  const auto common = command.name() == run.name() ? std::vector<Entry>() : run.entries();
  std::string rows;
  std::vector<std::string> shared;
  for (const Entry& entry : command.entries()) {
    if (entry.names.starts_with("--") &&
        std::find(common.begin(), common.end(), entry) != common.end()) {
      shared.push_back(entry.names);
    } else {
      rows += fmt::format("| `{}{}{}` | {} |\n", entry.names, entry.value.empty() ? "" : " ",
                          cell(entry.value), cell(entry.help));
    }
  }
  std::string text = fmt::format("\n## {}\n\n{}\n", command.name(), command.description());
  if (!rows.empty()) {
    text += "\n| argument | meaning |\n| --- | --- |\n" + rows;
  }
  if (shared.size() > common.size() / 2) {
    std::vector<std::string> lacking;
    for (const Entry& entry : common) {
      if (entry.names.starts_with("--") && !command.has_option(entry.names)) {
        lacking.push_back(entry.names);
      }
    }
    text += fmt::format("\nIt also has the options of [`run`](#raftperf-run), except `{}`.\n",
                        fmt::join(lacking, "`, `"));
  } else if (!shared.empty()) {
    text += fmt::format("\nAs for [`run`](#raftperf-run): `{}`.\n", fmt::join(shared, "`, `"));
  }
  if (const std::string examples = command.examples(); !examples.empty()) {
    text += fmt::format("\n```\n{}\n```\n", examples);
  }
  for (const Arguments& below : command.commands()) {
    text += section(below, run);
  }
  return text;
}

}  // namespace

std::string command_reference(const Arguments& app) {
  std::string text = kIntroduction;
  text += "\n## Exit status\n\n| status | meaning |\n| --- | --- |\n";
  for (const ExitMeaning& each : kExitMeanings) {
    text += fmt::format("| {} | {} |\n", static_cast<int>(each.status), each.meaning);
  }
  for (const Arguments& command : app.commands()) {
    text += section(command, app.named_by({"run"}));
  }
  return text;
}

}  // namespace raftperf::cli
