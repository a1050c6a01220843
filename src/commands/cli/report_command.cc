// SPDX-License-Identifier: Apache-2.0
#include <fmt/format.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>

#include "base/files.h"
#include "base/fork.h"
#include "base/say.h"
#include "base/temporary_directory.h"
#include "cli/options.h"
#include "cli/report_page.h"
#include "report/markdown_page.h"
#include "report/printed.h"

namespace raftperf::cli {
namespace {

namespace fs = std::filesystem;

/// Lets node draw the charts of a written page into files; it says itself what it wrote.
int write_charts(const Place& place, const std::string& page, const std::string& folder,
                 const char* formats) {
  std::fflush(stdout);
  const std::vector<std::string> words{"node", page_folder(place) / "write_charts.mjs", page,
                                       folder, formats};
  const std::vector<char*> arguments = exec_vector(words);
  pid_t pid = 0;
  if (const int failed = ::posix_spawnp(&pid, "node", nullptr, nullptr, arguments.data(), environ);
      failed != 0) {
    say(stderr, "raftperf: charts need node ({}): apt-get install nodejs\n", std::strerror(failed));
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
      : Command(root, "report", "Write a report on runs and sweeps, with charts") {
    arguments()
        .add_option("paths", paths_, "result directories, records, sweep tables (*.csv)")
        .required()
        .type_name("PATH");
    arguments()
        .add_option("-o,--out,--output", output_, "file for the report [report.html, report.md]")
        .type_name("FILE");
    arguments()
        .add_option("--charts", charts_, "directory for charts as SVG and PNG (needs node)")
        .type_name("DIR");
    arguments().add_flag("--markdown", markdown_, "write Markdown, with a section for each path");
    add_bound(arguments(), bound_);
    target_.add_to(arguments());
    arguments().add_examples(
        {"raftperf report results/              # one page for all runs",
         "raftperf report results/ --markdown   # for a wiki or a pull request"});
  }

  Result<int> execute(const Place& place) override {
    TRY_ASSIGN(const auto given, read_given_target(target_));
    TRY(check_bound(bound_));
    if (output_.empty()) {
      output_ = markdown_ ? "report.md" : "report.html";
    }
    if (holds_other_file(output_)) {
      return Error::conflict("-o {}: exists and is not a raftperf report", output_)
          .advise("remove it or name another file");
    }
    const TargetOf target_of = [&given](auto rows) { return target_for(given, rows); };
    const std::vector<fs::path> paths(paths_.begin(), paths_.end());
    if (markdown_ || fs::path(output_).extension() == ".md") {
      TRY_ASSIGN(const auto study, read_study(paths, target_of, bound_));
      return write_markdown(place, study);
    }
    TRY_ASSIGN(const auto written, write_report(place, paths, output_, target_of, bound_));
    // Where the page itself goes to standard output nothing else may stand in it.
    std::error_code ignored;
    say(fs::equivalent(output_, "/dev/stdout", ignored) ? stderr : stdout, "{}{}\n", written.text,
        output_);
    const int charts = charts_.empty() ? kDone : write_charts(place, output_, charts_, "png");
    return charts == kDone ? written.status : charts;
  }

 private:
  /// The charts are drawn from a page, which is not kept.
  Result<int> write_markdown(const Place& place, const report::Document& study) const {
    const fs::path output = output_;
    const fs::path charts = charts_.empty()
                                ? output.parent_path() / (output.stem().string() + "-charts")
                                : fs::path(charts_);
    TRY_ASSIGN(const auto scratch, TemporaryDirectory::create("raftperf-report"));
    TRY_ASSIGN(const auto page, report::html_page(study, page_folder(place)));
    TRY(write_file(scratch.path() / "page.html", page));
    const fs::path link = fs::absolute(charts).lexically_normal().lexically_relative(
        fs::absolute(output).parent_path().lexically_normal());
    TRY(write_file(output, report::markdown_page(study, link)));
    say(stdout, "{}{}\n", printed(report::concluding({.headline = study.standfirst})), output_);
    const int drawn =
        write_charts(place, scratch.path() / "page.html", charts, charts_.empty() ? "svg" : "png");
    return drawn == kDone ? study.status : drawn;
  }

  std::vector<std::string> paths_;
  std::string output_;
  bool markdown_ = false;
  double bound_ = analysis::kP99OverP50Max;
  std::string charts_;
  Options target_{is_target};
};

}  // namespace

std::unique_ptr<Command> make_report_command(const Arguments& root) {
  return std::make_unique<ReportCommand>(root);
}

}  // namespace raftperf::cli
