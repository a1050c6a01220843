// SPDX-License-Identifier: Apache-2.0
#include "record/part_latencies.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>
#include <sstream>

#include "base/units.h"
#include "record/run_record.h"

namespace raftperf::record {

std::size_t part_named(std::string_view name) {
  return static_cast<std::size_t>(std::ranges::find(kParts, name) - kParts.begin());
}

std::string to_text(const PartLatencies& latencies) {
  std::string text;
  for (std::size_t part = 0; part < kParts.size(); ++part) {
    if (const auto ns = latencies.at(part)) {
      text += fmt::format("{}{}={}", text.empty() ? "" : ",", kParts.at(part),
                          format_duration(std::chrono::nanoseconds(*ns)));
    }
  }
  return text;
}

Result<PartLatencies> parse_part_latencies(std::string_view text) {
  PartLatencies latencies;
  std::istringstream entries{std::string(text)};
  for (std::string entry; std::getline(entries, entry, ',');) {
    const std::string name = entry.substr(0, entry.find('='));
    const std::size_t part = part_named(name);
    if (part == kParts.size()) {
      return Error::invalid("{} is not one of {}", in_quotes(name), fmt::join(kParts, ", "));
    }
    const auto time = parse_duration(entry.substr(std::min(entry.size(), name.size() + 1)));
    if (!time || std::isdigit(static_cast<unsigned char>(entry.back())) != 0 ||
        latencies.at(part)) {
      return Error::invalid("{0} needs one time with a unit; example: {0}=50ms", name);
    }
    latencies.at(part) = time->count();
  }
  return latencies;
}

PartLatencies stored_part_latencies(std::string_view text) {
  const auto parsed = parse_part_latencies(text);
  return parsed ? *parsed : PartLatencies();
}

PartLatencies p99_of_parts(const RunRecord& record) {
  PartLatencies latencies;
  for (const VerbRecord& each : record.verbs) {
    const load::Books& books = each.part.books;
    if (const std::size_t part = part_named(each.verb); part < kParts.size()) {
      latencies.at(part) = 100 * (books.scheduled - books.ok) > books.scheduled
                               ? kFailedPartNs
                               : each.part.response.at(load::kP99);
    }
  }
  latencies[kWatchPart] = record.watch_lag.at(load::kP99);
  return latencies;
}

}  // namespace raftperf::record
