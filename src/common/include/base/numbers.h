// SPDX-License-Identifier: Apache-2.0
//
// The one place where numbers become text for people. A label with another unit or
// another precision elsewhere would be another number.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace raftperf::report {

/// A count with separators: "1,234,567".
std::string count_text(std::uint64_t count);

/// ns as us without the unit: one decimal below 1,000 us, none from there on; "-" if absent.
std::string micros_text(std::optional<std::int64_t> ns);

/// The same with the three digits that a histogram holds: "473", "47.3", "10,719".
std::string micros_brief_text(std::optional<std::int64_t> ns);

/// ns as ms without the unit, three digits: "0.144", "35.7", "1,020"; "-" if absent.
std::string millis_text(std::optional<std::int64_t> ns);

/// The same with the unit that a person would choose: "0.14 ms", "35.7 ms", "1.02 s".
std::string latency_text(std::optional<std::int64_t> ns);
/// "0.5 s", "10 s", "3600 s".
std::string seconds_text(double seconds);

/// A rate that somebody chose, exactly: "10,000/s", "0.5/s".
std::string offered_text(double per_second);

/// Per second: "19,998.7/s", no decimals from 100,000/s on.
std::string rate_text(double per_second);

/// A share as per cent: "0.15 %", two decimals below 10 %.
std::string percent_text(double share);

/// A plain number with about four significant digits.
std::string number_text(double value);

/// A finding's value: `unit` is "%", "us", "/s" or "" (docs/RECORD_FORMAT.md).
std::string value_text(double value, std::string_view unit);

/// What a finding has measured, and its limit: "1.31 %, limit 1.00 %".
std::string finding_text(double measured, double limit, std::string_view unit);

}  // namespace raftperf::report
