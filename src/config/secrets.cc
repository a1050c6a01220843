// SPDX-License-Identifier: Apache-2.0
#include "config/secrets.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <nlohmann/json.hpp>
#include <vector>

#include "base/text_input.h"

namespace raftperf::record {
namespace {

using Json = nlohmann::ordered_json;
using Parts = std::vector<std::string_view>;  ///< Disjoint views into one text, in order.

constexpr std::string_view kRedacted = "[redacted]";
constexpr std::size_t kNone = std::string_view::npos;
constexpr std::size_t kEchoMin = 7;  // Shorter words, such as "Bearer", occur in ordinary text.

bool is_alphanumeric(char c) { return std::isalnum(static_cast<unsigned char>(c)) != 0; }
bool is_name_character(char c) { return is_alphanumeric(c) || c == '_' || c == '-'; }

/// By its ending, so that `password_file` and `token_ttl` stay readable.
bool is_secret_name(std::string_view name) {
  constexpr std::array kEndings{"password",   "passwd",    "passphrase",   "secret",
                                "token",      "apikey",    "accesskey",    "secretkey",
                                "privatekey", "signature", "credential",   "credentials",
                                "cookie",     "jwt",       "authorization"};
  std::string plain;
  for (const char c : name) {
    if (is_alphanumeric(c)) {
      plain += static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
    }
  }
  return std::ranges::any_of(kEndings, [&](const char* end) { return plain.ends_with(end); });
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

/// Credentials in URLs, query strings, forms and JSON.
Parts embedded_secrets(std::string_view text) {
  Parts found;
  while (!text.empty()) {
    const auto length =
        static_cast<std::size_t>(std::ranges::find_if_not(text, is_name_character) - text.begin());
    std::string_view secret;
    if (text.starts_with("://")) {
      const std::string_view authority = text.substr(3, text.find_first_of("/ \"", 3) - 3);
      const std::size_t at = authority.rfind('@');
      secret = authority.substr(0, at == kNone ? 0 : at);
    } else if (is_secret_name(text.substr(0, length))) {
      secret = assigned_value(text.substr(length));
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

Parts secrets_in(std::string_view name, std::string_view value) {
  if (name == "headers") {
    return header_values(value);
  }
  // A gRPC profile's `login_token` is a field number, and its `login_request` a template.
  const bool is_secret = name == "login_request" ? value.find("{password}") == kNone
                                                 : name != "login_token" && is_secret_name(name);
  return is_secret ? Parts{value} : embedded_secrets(value);
}

std::string without(std::string_view text, const Parts& secrets) {
  std::string result;
  for (const std::string_view secret : secrets) {
    if (!secret.empty()) {
      const auto start = static_cast<std::size_t>(secret.data() - text.data());
      result.append(text.substr(0, start)).append(kRedacted);
      text.remove_prefix(start + secret.size());
    }
  }
  return result.append(text);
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

void redact_events(Json& events, const Json& settings) {
  for (Json& event : events) {
    Json* detail = find(event, "detail", Json::value_t::string);
    for (const auto& setting : settings.items()) {
      if (detail != nullptr && setting.value().is_string()) {
        *detail = redact_echo(detail->get<std::string>(), setting.key(),
                              setting.value().get_ref<const std::string&>());
      }
    }
  }
}

}  // namespace

std::string redact_setting(std::string_view name, std::string_view value) {
  return without(value, secrets_in(name, value));
}

std::string redact_settings(std::string_view list) {
  Parts secrets;
  for (const std::string_view setting : split(list, ",")) {
    if (const std::size_t equals = setting.find('='); equals != kNone) {
      const Parts found = secrets_in(setting.substr(0, equals), setting.substr(equals + 1));
      secrets.insert(secrets.end(), found.begin(), found.end());
    }
  }
  return without(list, secrets);
}

std::string redact_option(std::string_view name, std::string_view value) {
  if (const std::size_t colon = value.find(':'); name == "user" && colon != kNone) {
    return without(value, {value.substr(colon + 1)});
  }
  return name == "set" ? redact_settings(value) : std::string(value);
}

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
      std::size_t at = word.size() < kEchoMin ? kNone : text.find(word);
      for (; at != kNone; at = text.find(word, at + kRedacted.size())) {
        text.replace(at, word.size(), kRedacted);
      }
    }
  }
  return text;
}

void redact_knobs(Json& knobs) {
  for (auto knob = knobs.begin(); knobs.is_object() && knob != knobs.end(); ++knob) {
    if (knob->is_string()) {
      *knob = redact_setting(knob.key(), knob->get_ref<const std::string&>());
    }
  }
}

void redact_record(Json& record) {
  if (Json* list = find(record, "options/set/value", Json::value_t::string)) {
    *list = redact_settings(list->get_ref<const std::string&>());
  }
  if (Json* user = find(record, "options/user/value", Json::value_t::string)) {
    *user = redact_option("user", user->get_ref<const std::string&>());
  }
  Json* events = find(record, "cluster/events", Json::value_t::array);
  for (const char* path : {"environment/settings/driver", "environment/settings/cluster",
                           "environment/fleet/started/knobs"}) {
    if (Json* settings = find(record, path, Json::value_t::object)) {
      if (events != nullptr) {
        redact_events(*events, *settings);
      }
      redact_knobs(*settings);
    }
  }
}

}  // namespace raftperf::record
