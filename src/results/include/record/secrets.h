// SPDX-License-Identifier: Apache-2.0
//
// Removes credentials from what is stored or shown. docs/RECORD_FORMAT.md has the rules. Every
// function is idempotent, so it can be applied both when writing and when reading.
#pragma once

#include <functional>
#include <map>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <string_view>
#include <vector>

namespace raftperf::record {

/// The entry of a record's `options` that holds `public_knobs`; absent if there are none. The
/// parameters `exempt` below take its value.
inline constexpr std::string_view kPublicKnobsOption = "public_knobs";

/// Decides by the name's ending, so that `password_file` and `token_ttl` stay readable.
bool is_secret_name(std::string_view name);

/// The value of one driver setting or server knob.
std::string redact_setting(std::string_view name, std::string_view value,
                           std::string_view exempt = {});

/// A line of a log, valid JSON if it was so before. A value without quotes ends with its word, so
/// that the rest of a message stays.
std::string redact_log_line(std::string_view line);

/// The filter for every line that a server or a user's program wrote, before it is shown or
/// recorded: without credentials, and without what a terminal would act on.
std::string server_line(std::string_view line);
/// Applies `server_line` to each line of a text.
std::string server_text(std::string_view text);

/// The value of `--set`: "a=1,token=x" becomes "a=1,token=[redacted]".
std::string redact_settings(std::string_view list, std::string_view exempt = {});

/// The value of any command-line option.
std::string redact_option(std::string_view name, std::string_view value,
                          std::string_view exempt = {});

/// Redacts each text. Different texts that would become equal get "[redacted-1]", "[redacted-2]"
/// and so on, in the order of their first appearance.
std::vector<std::string> redact_apart(const std::vector<std::string>& texts,
                                      const std::function<std::string(std::string_view)>& redact);

/// Whether `redact_apart` has numbered a credential in this text.
bool has_numbered_secret(std::string_view text);

/// Removes the credentials in a driver's settings, and in the files that they name, from `text`.
std::string without_credentials(std::string text,
                                const std::map<std::string, std::string>& settings);

/// The `variant` cell of a sweep table: "workers=2 set=a=1,token=x".
std::string redact_variant(std::string_view variant);

/// Removes the credentials in one setting from `text`, such as a response that quotes them.
std::string redact_echo(std::string text, std::string_view name, std::string_view value);

/// Applies `redact_setting` to each string member of an object. Other values stay as they are.
void redact_knobs(nlohmann::ordered_json& knobs, std::string_view exempt = {});

/// A whole run.json of any version; parts that are missing or malformed are skipped.
void redact_record(nlohmann::ordered_json& record);

}  // namespace raftperf::record
