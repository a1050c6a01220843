// SPDX-License-Identifier: Apache-2.0
#include "record/secrets.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <nlohmann/json.hpp>
#include <vector>

#include "base/flag_words.h"
#include "base/printable.h"
#include "base/text_input.h"

namespace raftperf::record {
namespace {

using Json = nlohmann::ordered_json;
using Parts = std::vector<std::string_view>;  ///< Disjoint views into one text, in order.

constexpr std::string_view kRedacted = "[redacted]";
constexpr std::size_t kNone = std::string_view::npos;
constexpr std::string_view kNumbered = "[redacted-";
// A shorter word of a credential also occurs inside ordinary words, so it must stand alone.
constexpr std::size_t kEchoAnywhereMin = 7;
constexpr std::size_t kEchoMin = 3;

bool is_alphanumeric(char c) { return std::isalnum(static_cast<unsigned char>(c)) != 0; }
bool is_name_character(char c) { return is_alphanumeric(c) || c == '_' || c == '-'; }

/// Letters and digits only, in lower case.
std::string folded(std::string_view name) {
  std::string plain;
  for (const char c : name) {
    if (is_alphanumeric(c)) {
      plain += static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
    }
  }
  return plain;
}

bool is_one_of(std::string_view word, std::initializer_list<std::string_view> words) {
  return std::ranges::find(words, word) != words.end();
}

/// "pass" of "db_pass", "db-pass" and "dbPass".
std::string last_word(std::string_view name) {
  const auto is_lower = [](char c) { return c >= 'a' && c <= 'z'; };
  const auto is_upper = [](char c) { return c >= 'A' && c <= 'Z'; };
  std::size_t start = name.size();
  while (start > 0 && is_alphanumeric(name[start - 1]) &&
         !(start < name.size() && is_upper(name[start]) && is_lower(name[start - 1]))) {
    --start;
  }
  return folded(name.substr(start));
}

/// A switch is no credential, however it is named.
bool is_switch(std::string_view name, std::string_view value) {
  return name != "password" &&
         is_one_of(value, {"on", "off", "true", "false", "yes", "no", "0", "1", "none", "null",
                           "auto", "enabled", "disabled"});
}

Parts split(std::string_view text, std::string_view separators) {
  Parts parts;
  while (!text.empty()) {
    parts.push_back(text.substr(0, text.find_first_of(separators)));
    text.remove_prefix(std::min(text.size(), parts.back().size() + 1));
  }
  return parts;
}

/// A line without a well-formed name counts as a value.
Parts header_values(std::string_view headers) {
  Parts values = split(headers, "\n");
  for (std::string_view& line : values) {
    const std::size_t colon = line.find(':');
    if (colon != kNone && std::ranges::all_of(line.substr(0, colon), is_name_character)) {
      line.remove_prefix(std::min(line.size(), line.find_first_not_of(' ', colon + 1)));
    }
  }
  return values;
}

/// The value in `=x&...` or `": "x"...`; empty if `text` does not start with an assignment.
std::string_view assigned_value(std::string_view text) {
  const std::size_t sign = text.find_first_not_of("\"' ");
  if (sign == kNone || (text[sign] != '=' && text[sign] != ':')) {
    return {};
  }
  text.remove_prefix(std::min(text.size(), text.find_first_not_of(' ', sign + 1)));
  if (!text.starts_with('"') && !text.starts_with('\'')) {
    return text.substr(0, text.find_first_of("&\"\n"));
  }
  std::size_t end = 1;
  while (end < text.size() && text[end] != text.front()) {
    end += text[end] == '\\' ? 2U : 1U;
  }
  return text.substr(1, end - 1);
}

/// The credential, if any, that the name at the start of `text` introduces. `before` is the
/// character in front of the name.
std::string_view secret_after(std::string_view text, std::size_t length, char before) {
  const std::string_view name = text.substr(0, length);
  const std::string_view rest = text.substr(length);
  if (!is_secret_name(name)) {
    // Elsewhere these names are ordinary, and with a placeholder they address the data.
    const bool is_parameter = (before == '?' || before == '&') && rest.starts_with('=') &&
                              is_one_of(folded(name), {"key", "code"});
    const std::string_view value = is_parameter ? assigned_value(rest) : "";
    return value.find('{') == kNone ? value : "";
  }
  const std::string_view value = before == '<' && rest.starts_with('>')
                                     ? rest.substr(0, rest.find("</")).substr(1)
                                     : assigned_value(rest);
  return is_switch(name, value.substr(0, value.find_first_of(",}"))) ? "" : value;
}

/// The part of `assigned_value` that is the credential in a line of a log.
std::string_view logged_value(std::string_view name, std::string_view value) {
  if (name == "run_token") {  // raftperf's own, which only tells clusters apart.
    return {};
  }
  const char before = *(value.data() - 1);
  if (before == '"' || before == '\'' ||
      is_one_of(folded(name), {"authorization", "cookie", "setcookie"})) {
    return value;
  }
  const std::size_t scheme =
      value.starts_with("Bearer ") || value.starts_with("Basic ") ? value.find(' ') + 1 : 0;
  return value.starts_with('[') ? value.substr(0, value.find(']') + 1)
                                : value.substr(0, value.find_first_of(", {}\t\r", scheme));
}

/// Credentials in URLs, query strings, forms, JSON and XML.
Parts embedded_secrets(std::string_view whole, bool is_log = false) {
  Parts found;
  std::string_view text = whole;
  while (!text.empty()) {
    const auto length =
        static_cast<std::size_t>(std::ranges::find_if_not(text, is_name_character) - text.begin());
    std::string_view secret;
    if (text.starts_with("://")) {
      const std::string_view authority = text.substr(3, text.find_first_of("/ \"", 3) - 3);
      const std::size_t at = authority.rfind('@');
      secret = authority.substr(0, at == kNone ? 0 : at);
    } else if (length > 0) {
      const std::size_t at = whole.size() - text.size();
      secret = secret_after(text, length, at == 0 ? ' ' : whole[at - 1]);
      secret = is_log && !secret.empty() ? logged_value(text.substr(0, length), secret) : secret;
    }
    if (secret.empty()) {
      text.remove_prefix(std::max<std::size_t>(length, 1));
    } else {
      found.push_back(secret);
      text.remove_prefix(static_cast<std::size_t>(secret.data() - text.data()) + secret.size());
    }
  }
  return found;
}

Parts secrets_in(std::string_view name, std::string_view value, std::string_view exempt = {}) {
  if (std::ranges::count(split(exempt, ","), name) > 0) {
    return {};
  }
  if (name == "headers") {
    return header_values(value);
  }
  // A gRPC profile's `login_token` is a field number, and its `login_request` a template.
  const bool is_secret = name == "login_request" ? value.find("{password}") == kNone
                                                 : name != "login_token" && is_secret_name(name) &&
                                                       !is_switch(name, value);
  return is_secret ? Parts{value} : embedded_secrets(value);
}

/// Finds the secrets in "--name=value" and in "--name value".
Parts flag_secrets(std::string_view flags) {
  Parts secrets;
  std::string_view flag;
  for (const std::string_view word : cluster::flag_words(flags)) {
    const std::size_t equals = word.find('=');
    const std::string_view unquoted =
        word.substr(word.starts_with('"') || word.starts_with('\'') ? 1 : 0);
    const bool is_flag = unquoted.starts_with(is_secret_name(flag) ? "--" : "-");
    const Parts found = !is_flag ? secrets_in(flag, word)
                        : equals != kNone
                            ? secrets_in(word.substr(0, equals), word.substr(equals + 1))
                            : Parts();
    secrets.insert(secrets.end(), found.begin(), found.end());
    flag = is_flag && equals == kNone ? word : "";
  }
  return secrets;
}

bool is_numbered(std::string_view secret) {
  return secret.starts_with(kNumbered) &&
         secret.find_first_not_of("0123456789", kNumbered.size()) == secret.size() - 1 &&
         secret.ends_with(']');
}

std::string without(std::string_view text, const Parts& secrets) {
  std::string result;
  for (const std::string_view secret : secrets) {
    if (!secret.empty() && !is_numbered(secret)) {
      const auto start = static_cast<std::size_t>(secret.data() - text.data());
      result.append(text.substr(0, start)).append(kRedacted);
      text.remove_prefix(start + secret.size());
    }
  }
  return result.append(text);
}

/// Not part of a longer word, a number or an address.
bool stands_alone(std::string_view text, std::size_t start, std::size_t end) {
  const auto continues = [text](std::size_t next, std::size_t beyond) {
    return next < text.size() &&
           (is_name_character(text[next]) ||
            (text[next] == '.' && beyond < text.size() && is_alphanumeric(text[beyond])));
  };
  return !continues(start - 1, start - 2) && !continues(end, end + 1);
}

void replace_word(std::string& text, std::string_view word) {
  if (word.size() < kEchoMin || is_one_of(folded(word), {"bearer", "basic", "digest", "token"})) {
    return;
  }
  for (std::size_t at = text.find(word); at != kNone;) {
    const bool is_echo =
        word.size() >= kEchoAnywhereMin || stands_alone(text, at, at + word.size());
    if (is_echo) {
      text.replace(at, word.size(), kRedacted);
    }
    at = text.find(word, at + (is_echo ? kRedacted.size() : 1));
  }
}

/// Null unless a value of this type is at `path`.
Json* find(Json& root, std::string_view path, Json::value_t type) {
  Json* json = &root;
  for (const std::string_view name : split(path, "/")) {
    const auto member = json->find(std::string(name));
    if (member == json->end()) {
      return nullptr;
    }
    json = &*member;
  }
  return json->type() == type ? json : nullptr;
}

void redact_events(Json& events, const Json& settings, std::string_view exempt) {
  for (Json& event : events) {
    Json* detail = find(event, "detail", Json::value_t::string);
    for (const auto& setting : settings.items()) {
      if (detail != nullptr && setting.value().is_string() &&
          std::ranges::count(split(exempt, ","), setting.key()) == 0) {
        *detail = redact_echo(detail->get<std::string>(), setting.key(),
                              setting.value().get_ref<const std::string&>());
      }
    }
  }
}

}  // namespace

bool is_secret_name(std::string_view name) {
  constexpr std::array kEndings{"password",   "passwd",    "passphrase",     "secret",
                                "token",      "apikey",    "accesskey",      "secretkey",
                                "privatekey", "signature", "credential",     "credentials",
                                "cookie",     "jwt",       "authorization",  "authkey",
                                "sessionid",  "passcode",  "subscriptionkey"};
  const std::string plain = folded(name);
  return std::ranges::any_of(kEndings, [&](const char* end) { return plain.ends_with(end); }) ||
         is_one_of(last_word(name), {"auth", "oauth", "sig", "pwd", "pass", "bearer", "hmac"});
}

std::string redact_setting(std::string_view name, std::string_view value, std::string_view exempt) {
  return without(value, secrets_in(name, value, exempt));
}

std::string redact_log_line(std::string_view line) {
  std::string text = without(line, embedded_secrets(line, true));
  for (const std::string_view field : {"\":[redacted]", "\": [redacted]"}) {
    for (std::size_t at = text.find(field); at != kNone; at = text.find(field, at + 1)) {
      text.insert(at + field.size(), "\"").insert(at + field.size() - kRedacted.size(), "\"");
    }
  }
  return text;
}

std::string server_line(std::string_view line) { return cluster::printable(redact_log_line(line)); }

std::string server_text(std::string_view text) {
  std::string lines;
  for (const std::string_view line : split(text, "\n")) {
    lines.append(server_line(line)).append("\n");
  }
  if (!text.ends_with('\n') && !lines.empty()) {
    lines.pop_back();
  }
  return lines;
}

std::string redact_settings(std::string_view list, std::string_view exempt) {
  Parts secrets;
  for (const std::string_view setting : split(list, ",")) {
    const std::size_t equals = setting.find('=');
    const std::string_view name = setting.substr(0, equals);
    // A header where a setting belongs is a mistake, which its message must not quote.
    const Parts found = name.find(": ") != kNone ? header_values(setting)
                        : equals == kNone        ? embedded_secrets(setting)
                                          : secrets_in(name, setting.substr(equals + 1), exempt);
    secrets.insert(secrets.end(), found.begin(), found.end());
  }
  return without(list, secrets);
}

std::string redact_option(std::string_view name, std::string_view value, std::string_view exempt) {
  if (const std::size_t colon = value.find(':'); name == "user" && colon != kNone) {
    return without(value, {value.substr(colon + 1)});
  }
  if (name == "server-flags" || name == "server_flags") {
    return without(value, flag_secrets(value));
  }
  return name == "set" ? redact_settings(value, exempt) : std::string(value);
}

std::vector<std::string> redact_apart(const std::vector<std::string>& texts,
                                      const std::function<std::string(std::string_view)>& redact) {
  std::vector<std::string> results;
  results.reserve(texts.size());
  std::map<std::string, std::map<std::string_view, std::size_t>> numbers;  // by redacted text
  for (const std::string& text : texts) {
    auto& alike = numbers[results.emplace_back(redact(text))];
    alike.emplace(text, alike.size() + 1);
  }
  for (std::size_t i = 0; i < texts.size(); ++i) {
    const auto& alike = numbers.at(results[i]);
    if (const std::size_t at = results[i].find(kRedacted); at != kNone && alike.size() > 1) {
      results[i].replace(at, kRedacted.size() - 1,
                         std::string(kNumbered) + std::to_string(alike.at(texts[i])));
    }
  }
  return results;
}

bool has_numbered_secret(std::string_view text) { return text.find(kNumbered) != kNone; }

std::string without_credentials(std::string text,
                                const std::map<std::string, std::string>& settings) {
  for (const auto& [name, value] : settings) {
    text = redact_echo(std::move(text), name, value);
    if (name == "headers_file" || name == "password_file") {
      if (const auto contents = read_text_file(value)) {
        text = redact_echo(std::move(text), name.substr(0, name.find('_')), *contents);
      }
    }
  }
  return text;
}

std::string redact_variant(std::string_view variant) {
  // `set` is the last option of a variant, and its values may contain spaces.
  const std::size_t option = variant.starts_with("set=") ? 0 : variant.find(" set=");
  if (option == kNone) {
    return std::string(variant);
  }
  const std::size_t list = variant.find('=', option) + 1;
  return std::string(variant.substr(0, list)) + redact_settings(variant.substr(list));
}

std::string redact_echo(std::string text, std::string_view name, std::string_view value) {
  for (const std::string_view secret : secrets_in(name, value)) {
    for (const std::string_view word : split(secret, " \t\r\n;=")) {
      replace_word(text, word);
    }
  }
  return text;
}

void redact_knobs(Json& knobs, std::string_view exempt) {
  for (auto knob = knobs.begin(); knobs.is_object() && knob != knobs.end(); ++knob) {
    if (knob->is_string()) {
      *knob = redact_setting(knob.key(), knob->get_ref<const std::string&>(), exempt);
    }
  }
}

void redact_record(Json& record) {
  const Json* names =
      find(record, "options/" + std::string(kPublicKnobsOption) + "/value", Json::value_t::string);
  const std::string exempt = names == nullptr ? "" : names->get<std::string>();
  if (Json* list = find(record, "options/set/value", Json::value_t::string)) {
    *list = redact_settings(list->get_ref<const std::string&>(), exempt);
  }
  if (Json* user = find(record, "options/user/value", Json::value_t::string)) {
    *user = redact_option("user", user->get_ref<const std::string&>());
  }
  Json* events = find(record, "cluster/events", Json::value_t::array);
  for (const char* path : {"environment/settings/driver", "environment/settings/cluster",
                           "environment/fleet/started/knobs"}) {
    if (Json* settings = find(record, path, Json::value_t::object)) {
      if (events != nullptr) {
        redact_events(*events, *settings, exempt);
      }
      redact_knobs(*settings, exempt);
    }
  }
}

}  // namespace raftperf::record
