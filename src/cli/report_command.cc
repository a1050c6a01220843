// SPDX-License-Identifier: Apache-2.0
#include <fmt/format.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>

#include "base/fork.h"
#include "base/say.h"
#include "cli/options.h"
#include "cli/report_page.h"

namespace raftperf::cli {
namespace {

namespace fs = std::filesystem;

/// Lets node draw the charts of a written page into files; it says itself what it wrote.
int write_charts(const Place& place, const std::string& page, const std::string& folder) {
  std::fflush(stdout);
  const std::vector<std::string> words{"node", page_folder(place) / "write_charts.mjs", page,
                                       folder};
  const std::vector<char*> arguments = exec_vector(words);
  pid_t pid = 0;
  if (const int failed = ::posix_spawnp(&pid, "node", nullptr, nullptr, arguments.data(), environ);
      failed != 0) {
    say(stderr, "raftperf: --charts needs node ({}): apt-get install nodejs\n",
        std::strerror(failed));
    return kInvalid;
  }
  int status = 0;
  while (::waitpid(pid, &status, 0) < 0 && errno == EINTR) {
  }
  return WIFEXITED(status) && WEXITSTATUS(status) == 0 ? kDone : kInvalid;
}

/// `raftperf report PATH... -o report.html`: one page on runs and sweeps, and its tables here.
class ReportCommand final : public Command {
 public:
  explicit ReportCommand(const Arguments& root)
      : Command(root, "report", "Write an HTML report on runs and sweeps, with charts") {
    arguments()
        .add_option("paths", paths_, "result directories, records, sweep tables (*.csv)")
        .required()
        .type_name("PATH");
    arguments()
        .add_option("-o,--out,--output", output_, "file for the HTML report [report.html]")
        .type_name("FILE");
    arguments()
        .add_option("--charts", charts_, "directory for charts as SVG and PNG (needs node)")
        .type_name("DIR");
    target_.add_to(arguments());
  }

  Result<int> execute(const Place& place) override {
    TRY_ASSIGN(const auto given, read_given_target(target_));
    if (holds_other_file(output_)) {
      return Error{fmt::format(
          "-o {}: exists and is not a raftperf report; remove it or name another file", output_)};
    }
    TRY_ASSIGN(const auto written,
               write_report(place, {paths_.begin(), paths_.end()}, output_,
                            [&given](auto rows) { return target_for(given, rows); }));
    // Where the page itself goes to standard output nothing else may stand in it.
    std::error_code ignored;
    say(fs::equivalent(output_, "/dev/stdout", ignored) ? stderr : stdout, "{}{}\n", written.text,
        output_);
    const int charts = charts_.empty() ? kDone : write_charts(place, output_, charts_);
    return charts == kDone ? written.status : charts;
  }

 private:
  std::vector<std::string> paths_;
  std::string output_ = "report.html";
  std::string charts_;
  Options target_{is_target};
};

}  // namespace

std::unique_ptr<Command> make_report_command(const Arguments& root) {
  return std::make_unique<ReportCommand>(root);
}

}  // namespace raftperf::cli
