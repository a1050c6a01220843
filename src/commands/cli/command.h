// SPDX-License-Identifier: Apache-2.0
//
// What all subcommands have in common: where the tool lives, how they print and end, and how they
// are interrupted.
#pragma once

#include <fmt/format.h>

#include <array>
#include <csignal>
#include <cstdio>
#include <filesystem>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "base/arguments.h"
#include "base/exit_status.h"
#include "base/result.h"
#include "base/say.h"
#include "plan/place.h"

namespace raftperf::run {
class Signals;
}  // namespace raftperf::run

namespace raftperf::cli {

using run::Place;

struct ExitMeaning {
  ExitStatus status;
  std::string_view meaning;
};

/// The manual page and the command reference print this table.
inline constexpr std::array kExitMeanings{
    ExitMeaning{kDone, "the measurement is not INVALID, and the load was sustained"},
    ExitMeaning{kInvalid,
                "safety was violated, a check did not finish, the measurement is "
                "INVALID, or a result could not be written; `selftest`, `verify`: a check did not "
                "pass; `bench`, `search`: no usable figure"},
    ExitMeaning{kUsage, "invalid options; nothing was started"},
    ExitMeaning{kNoCluster,
                "the cluster could not be started or reached, or it refused the workload"},
    ExitMeaning{
        kOverloaded,
        "a result about the system: a node exited or did not restart, the cluster did not recover, "
        "or the load was not sustained (OVERLOADED); `search`: no rate met the target"},
    ExitMeaning{kSlow,
                "sustained, but slower than the target that you asked for, as with `--p99 5ms`; "
                "`ab`: worse by more than `--margin`; `machine --dir`: too slow for etcd"},
    ExitMeaning{kInterrupted, "interrupted; the record holds what was measured"},
};

/// How a command's result is printed: for a person, a program or a pull request.
enum class Output { kText, kJson, kMarkdown };

/// By the flags --json and --markdown.
inline Output output_of(bool json, bool markdown) {
  const Output for_people = markdown ? Output::kMarkdown : Output::kText;
  return json ? Output::kJson : for_people;
}

/// Where everything else goes: what is not for a person stands alone on standard output.
inline std::FILE* news_of(Output output) { return output == Output::kText ? stdout : stderr; }

/// Says why a command ends here; the exit status for that. After an interruption it is
/// kInterrupted, whatever came of it.
int refused(std::string_view why, int status = kUsage);

/// Turns SIGINT, SIGTERM and SIGHUP into word to a run while it lives: the first ends
/// the schedule and awaits what is outstanding, the second ends that as well. Neither
/// ends the program: the record is written and the cluster stopped in any case. A SIGHUP
/// that was ignored stays so: that is what `nohup` asks for.
class Interrupts {
 public:
  explicit Interrupts(run::Signals& signals);
  ~Interrupts();
  Interrupts(const Interrupts&) = delete;
  Interrupts& operator=(const Interrupts&) = delete;

 private:
  std::array<struct sigaction, 3> before_;
};

/// A subcommand of the tool: its options, and what it does with them. `main` lists them and
/// executes the one that was typed.
class Command {
 public:
  virtual ~Command() = default;
  Command(const Command&) = delete;
  Command& operator=(const Command&) = delete;

  /// Whether the command line names it. Valid after parsing.
  [[nodiscard]] bool chosen() const { return arguments_.given(); }

  /// Does it, once, and returns an ExitStatus. An Error is a mistake in the options: kUsage.
  /// REQUIRES: chosen().
  virtual Result<int> execute(const Place& place) = 0;

 protected:
  /// `description` is its line in the help.
  Command(const Arguments& root, const std::string& name, const std::string& description)
      : arguments_(root.add_command(name, description)) {}

  /// Where its options are added.
  [[nodiscard]] const Arguments& arguments() const noexcept { return arguments_; }

 private:
  Arguments arguments_;
};

// Each is in the file of its name.
std::unique_ptr<Command> make_ab_command(const Arguments& root);
std::unique_ptr<Command> make_analyze_command(const Arguments& root);
std::unique_ptr<Command> make_bench_command(const Arguments& root);
std::unique_ptr<Command> make_chaos_command(const Arguments& root);
std::unique_ptr<Command> make_cluster_command(const Arguments& root);
std::unique_ptr<Command> make_compare_command(const Arguments& root);
std::unique_ptr<Command> make_explain_command(const Arguments& root);
std::unique_ptr<Command> make_fleet_command(const Arguments& root);
std::unique_ptr<Command> make_machine_command(const Arguments& root);
std::unique_ptr<Command> make_report_command(const Arguments& root);
std::unique_ptr<Command> make_run_command(const Arguments& root);
std::unique_ptr<Command> make_search_command(const Arguments& root);
std::unique_ptr<Command> make_selftest_command(const Arguments& root);
std::unique_ptr<Command> make_sweep_command(const Arguments& root);
std::unique_ptr<Command> make_systems_command(const Arguments& root);
std::unique_ptr<Command> make_verify_command(const Arguments& root);

}  // namespace raftperf::cli
