// SPDX-License-Identifier: Apache-2.0
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <csignal>
#include <cstdlib>
#include <initializer_list>
#include <memory>
#include <string_view>
#include <vector>

#include "base/exhaustion.h"
#include "base/files.h"
#include "base/nearest.h"
#include "cli/hint.h"
#include "cli/make_variables.h"
#include "cli/manual.h"
#include "cli/measure_plan_command.h"
#include "cli/options.h"
#include "cli/variables.h"
#include "cluster/host_main.h"
#include "distributed/clients.h"
#include "machine/survey_request.h"
#include "net/socket.h"

namespace raftperf::cli {
namespace {

using MakeCommand = std::unique_ptr<Command> (*)(const Arguments&);

/// In the order of the help.
std::vector<std::unique_ptr<Command>> make_commands(const Arguments& app) {
  std::vector<std::unique_ptr<Command>> commands;
  const auto add = [&](const char* heading, std::initializer_list<MakeCommand> makers) {
    for (const MakeCommand make : makers) {
      commands.push_back(make(app));
      app.commands().back().set_heading(heading);
    }
  };
  add("Start with these",
      {make_run_command, make_bench_command, make_chaos_command, make_report_command});
  add("How much load it carries", {make_search_command, make_sweep_command, make_analyze_command});
  add("Whether A is better than B", {make_ab_command, make_compare_command});
  add("Why it is slow, and whether it is sound", {make_explain_command, make_verify_command});
  add("What can be measured, and where",
      {make_systems_command, make_machine_command, make_selftest_command, make_cluster_command,
       make_fleet_command});
  return commands;
}

/// "--rate needs a value; example: --rate 5000".
std::string missing_value(const std::string& option) {
  const OptionSpec* spec = record::find_option(std::string_view(option).substr(2));
  return spec == nullptr
             ? option + " needs a value"
             : fmt::format("{0} needs a value; example: {0} {1}", option, spec->type.example);
}

int explain(const EarlyEnd& end, const Arguments& app) {
  using Kind = EarlyEnd::Kind;
  if (end.kind == Kind::kHelp) {
    say(stdout, "{}", end.text);
    return kDone;
  }
  std::string message = end.text;
  if (end.kind == Kind::kUnknownWord) {
    message = fmt::format("unknown {} '{}'{}", end.word.starts_with("-") ? "option" : "word",
                          end.word, hint(end.word, end.command, app));
  } else if (end.kind == Kind::kMissingValue) {
    message = missing_value(end.word);
  }
  say(stderr, "raftperf: {} (see: {} --help)\n", one_line(message), end.command.name());
  return kUsage;
}

/// `--endpoints` is etcdctl's name for `--nodes`.
void rename_endpoints(std::vector<std::string>& words) {
  constexpr std::string_view kEndpoints = "--endpoints";
  for (std::string& word : words) {
    if (word.substr(0, word.find('=')) == kEndpoints) {
      word.replace(0, kEndpoints.size(), "--nodes");
    }
  }
}

/// A result that could not be written is no success.
int with_output(int status) {
  if (!is_output_lost() || status != kDone) {
    return status;
  }
  say(stderr, "raftperf: standard output could not be written; check that its disk has room\n");
  return kInvalid;
}

int main(int argc, char** argv) {
  hold_standard_streams();
  exit_on_exhaustion();
  // What this program does for itself, and for a raftperf elsewhere, is no subcommand.
  if (argc > 2 && std::string_view(argv[1]) == "host") {
    return std::string_view(argv[2]) == "survey"
               ? machine::survey_main()
               : cluster::host_main(argc - 2, argv + 2, Place::find().executable);
  }
  if (argc == 2 && std::string_view(argv[1]) == "client") {
    return run::client_main(Place::find().executable);
  }
  // A reader that closes its end (head, less) must not end a run before its record.
  std::signal(SIGPIPE, SIG_IGN);
  net::raise_descriptor_limit();
  if (argc == 2 && std::string_view(argv[1]) == "measure-plan") {
    return measure_plan_main(Place::find());
  }
  const Arguments app("raftperf",
                      "raftperf benchmarks Raft clusters and validates each measurement");
  app.add_version(RAFTPERF_VERSION);
  // Both kinds of help fit 80 columns: the commands', and the list of commands with short names.
  app.set_help_column(24);
  const auto commands = make_commands(app);
  app.set_help_column(14);
  app.add_examples({"raftperf run libraft --rate 5000   # does it carry this load, and how fast?",
                    "raftperf help chaos                # the options of a command"});
  std::vector<std::string> words(argv + 1, argv + argc);
  // For `man` and the shell: `make package` and bash ask, nobody types them.
  if (words == std::vector<std::string>{"manual"}) {
    say(stdout, "{}", manual_page(app, RAFTPERF_VERSION));
    return with_output(kDone);
  }
  if (words == std::vector<std::string>{"manual", "--markdown"}) {
    say(stdout, "{}", command_reference(app));
    return with_output(kDone);
  }
  if (const char* line = std::getenv("COMP_LINE");
      line != nullptr && argc > 1 && words[0] == "complete") {
    const char* point = std::getenv("COMP_POINT");
    const auto typed = std::string_view(line).substr(
        0, point == nullptr ? std::string_view::npos : std::strtoul(point, nullptr, 10));
    say(stdout, "{}", fmt::join(completions(app, Place::find(), typed), "\n"));
    return kDone;
  }
  if (!words.empty() && words.front() == "help") {
    words.erase(words.begin());
    words.emplace_back("--help");
  }
  export_dotenv_variables(words);
  warn_of_unknown_variables();
  rename_endpoints(words);
  if (const auto taken = take_make_variables(app, words); !taken) {
    return refused(one_line(taken.error()));
  }
  if (const auto end = app.parse(std::move(words))) {
    return explain(*end, app);
  }
  // Exactly one: the parser requires it.
  const auto chosen = std::find_if(commands.begin(), commands.end(),
                                   [](const auto& each) { return each->chosen(); });
  const Result<int> status = (*chosen)->execute(Place::find());
  return with_output(status ? *status : refused(status.error()));
}

}  // namespace
}  // namespace raftperf::cli

int main(int argc, char** argv) { return raftperf::cli::main(argc, argv); }
