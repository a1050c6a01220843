// SPDX-License-Identifier: Apache-2.0
//
// Removes credentials from what is stored or shown. docs/RECORD_FORMAT.md has the rules. Every
// function is idempotent, so it can be applied both when writing and when reading.
#pragma once

#include <map>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <string_view>

namespace raftperf::record {

/// The value of one driver setting or server knob.
std::string redact_setting(std::string_view name, std::string_view value);

/// The value of `--set`: "a=1,token=x" becomes "a=1,token=[redacted]".
std::string redact_settings(std::string_view list);

/// The value of any command-line option.
std::string redact_option(std::string_view name, std::string_view value);

/// Removes the credentials in a driver's settings, and in the files that they name, from `text`.
std::string without_credentials(std::string text,
                                const std::map<std::string, std::string>& settings);

/// The `variant` cell of a sweep table: "workers=2 set=a=1,token=x".
std::string redact_variant(std::string_view variant);

/// Removes the credentials in one setting from `text`, such as a response that quotes them.
std::string redact_echo(std::string text, std::string_view name, std::string_view value);

/// Applies `redact_setting` to each string member of an object. Other values stay as they are.
void redact_knobs(nlohmann::ordered_json& knobs);

/// A whole run.json of any version; parts that are missing or malformed are skipped.
void redact_record(nlohmann::ordered_json& record);

}  // namespace raftperf::record
