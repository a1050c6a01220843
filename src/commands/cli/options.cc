// SPDX-License-Identifier: Apache-2.0
#include "cli/options.h"

#include <fmt/chrono.h>
#include <fmt/format.h>
#include <poll.h>
#include <unistd.h>

#include <ctime>

#include "base/files.h"
#include "base/say.h"
#include "base/units.h"
#include "cli/default_directory.h"

namespace raftperf::cli {

Result<std::chrono::seconds> read_limit(const std::string& text, std::chrono::seconds otherwise) {
  if (text.empty()) {
    return otherwise;
  }
  const auto limit = parse_duration(text);
  if (!limit || *limit < std::chrono::seconds(1)) {
    return Error::invalid("--limit '{}': must be a duration of at least 1s", text)
        .advise("example: 2h");
  }
  return std::chrono::duration_cast<std::chrono::seconds>(*limit);
}

Result<std::optional<double>> read_share(const std::string& text, PercentRange range) {
  if (text.empty()) {
    return std::optional<double>();
  }
  TRY(check_value(
      {.kind = ValueType::Kind::kPercent, .min = range.min, .max = range.max, .example = "10%"},
      text));
  return std::optional(static_cast<double>(*number_of(ValueType::Kind::kPercent, text)) / 100);
}

bool is_target(const OptionSpec& spec) { return spec.scope == OptionSpec::Scope::kTarget; }

void add_bound(const Arguments& arguments, double& p99_over_p50_max) {
  arguments.add_option("--bound", p99_over_p50_max, "highest allowed ratio p99 / p50")
      .type_name("RATIO")
      .capture_default_str();
}

Result<void> check_bound(double p99_over_p50_max) {
  // Written so that a NaN is refused.
  return p99_over_p50_max >= 1 && p99_over_p50_max <= 1000
             ? Result<void>()
             : Error::invalid("--bound {}: from 1 to 1000", p99_over_p50_max).advise("example: 3");
}

bool is_output_lost() {
  pollfd output{.fd = STDOUT_FILENO, .events = 0, .revents = 0};
  return (std::fflush(stdout) != 0 || std::ferror(stdout) != 0) && ::poll(&output, 1, 0) == 0;
}

std::string dated_name(const std::string& what) {
  return fmt::format("{:%Y%m%dT%H%M%SZ}-{}", fmt::gmtime(std::time(nullptr)), what);
}

std::string out_of(const Options& options, const std::string& what) {
  return options.has_value("out") ? options.text("out")
                                  : claim_default_directory("results/" + dated_name(what));
}

Result<analysis::Target> read_given_target(Options& options) {
  TRY(options.resolve());
  return run::given_target(options);
}

analysis::Target target_for(const analysis::Target& given,
                            std::span<const analysis::SweepRow> rows) {
  if (const auto target = analysis::common_target(rows, given)) {
    return *target;
  }
  say(stderr, "raftperf: warning: the runs had different targets, so the strictest limits apply\n");
  return analysis::strictest_target(rows, given);
}

Result<void> make_empty_directory(const std::filesystem::path& path) {
  std::error_code error;
  std::filesystem::create_directories(path, error);
  if (error || !entries_of(path).empty()) {
    return Error::invalid("--out {}: {}", path.string(), error ? error.message() : "not empty")
        .advise("use a new directory");
  }
  return {};
}

}  // namespace raftperf::cli
