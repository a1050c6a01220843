// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <regex.h>

#include <map>
#include <memory>
#include <optional>
#include <string>

#include "base/result.h"

namespace raftperf {
class TomlReader;
}

namespace raftperf::cluster {

/// A POSIX extended regular expression for the log lines that report one kind of event.
class LogPattern {
 public:
  static Result<LogPattern> compile(const std::string& expression);

  /// Nothing if the line does not match; else the text of the first group, which may be empty.
  [[nodiscard]] std::optional<std::string> match(const std::string& line) const;

 private:
  std::shared_ptr<regex_t> compiled_;
};

/// A table of a system definition whose values are expressions, such as `log_patterns`.
std::map<std::string, std::string> read_patterns(TomlReader& top, const char* name);

}  // namespace raftperf::cluster
