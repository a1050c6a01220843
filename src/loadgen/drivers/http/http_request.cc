// SPDX-License-Identifier: Apache-2.0
#include <fmt/format.h>
#include <strings.h>

#include <algorithm>
#include <charconv>
#include <cstring>
#include <span>
#include <string_view>
#include <vector>

#include "base/nearest.h"
#include "base/text_input.h"
#include "base/units.h"
#include "drivers/http/http_message.h"

namespace raftperf::drivers {
namespace {

using load::Operation;
using load::OperationKind;

constexpr std::string_view kControls("\0\r\n", 3);
constexpr std::string_view kMarks = "!#$%&'*+-.^_`|~";  // of a token: RFC 9110, 5.6.2
constexpr std::size_t kDigitsMax = 20;                  // of 64 bits
constexpr std::array<std::string_view, 3> kPlaceholders{"key", "value", "expected"};
constexpr std::uint64_t kLow = 0x0F0F0F0F0F0F0F0F;
constexpr std::uint64_t kLetterA = 0x6161616161616161;

bool is_token(std::string_view text) {
  return !text.empty() && std::all_of(text.begin(), text.end(), [](char c) {
    return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') ||
           kMarks.find(c) != std::string_view::npos;
  });
}

/// "A: 1\nB: 2" as the lines of a request. An error never quotes a value.
Result<std::string> header_lines(std::string_view setting, std::string_view text) {
  std::string lines;
  for (int number = 1; !text.empty(); ++number) {
    std::string_view line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(text.size(), line.size() + 1));
    line = strip_blanks(line);
    if (line.empty()) {
      continue;
    }
    const std::string_view name = line.substr(0, line.find(':'));
    if (name.size() == line.size() || !is_token(name) ||
        line.find_first_of(kControls) != std::string_view::npos) {
      return Error::invalid("http: {}: line {} is not a header", setting, number)
          .advise("example: \"Authorization: Bearer x\"");
    }
    for (const std::string_view own :
         {"host", "content-length", "content-type", "transfer-encoding", "connection"}) {
      if (name.size() == own.size() && ::strncasecmp(name.data(), own.data(), own.size()) == 0) {
        return Error::invalid("http: {}: '{}' is set by the driver", setting, name)
            .advise("remove it");
      }
    }
    lines.append(line).append("\r\n");
  }
  return lines;
}

Result<void> check_path(std::string_view key, const std::string& path) {
  if (!path.starts_with('/') ||
      path.find_first_of(std::string(kControls) + ' ') != std::string::npos) {
    return Error::invalid("http: {} '{}': must start with / and contain no spaces", key,
                          path.substr(0, path.find('?')))
        .advise("example: \"/write\"");
  }
  return {};
}

Result<void> check(const HttpProfile& profile, load::OperationKind operation) {
  if (!is_token(profile.method)) {
    return Error::invalid("http: method '{}' is not valid", profile.method)
        .advise("example: \"POST\"");
  }
  TRY(check_path("path", profile.path));
  if (!profile.read_path.empty()) {
    TRY(check_path("read_path", profile.read_path));
  }
  if (profile.content_type.find_first_of(kControls) != std::string::npos) {
    return Error::invalid("http: content_type: one line").advise("example: \"application/json\"");
  }
  if (operation == load::OperationKind::kCompareAndSet && profile.value.empty()) {
    return Error::invalid(
               "http: value is missing: a compare-and-set needs the text that stands before the "
               "key's value")
        .advise("example: '\"value\":'");
  }
  return {};
}

/// For an optional path whose request concerns all keys of the run.
Result<void> check_prefixed_path(const char* key, const std::string& path, std::string_view done) {
  if (path.empty()) {
    return {};
  }
  TRY(check_path(key, path));
  if (path.find(kPrefixPlaceholder) == std::string::npos) {
    return Error::invalid("http: {}: must contain {{prefix}}, so that only the run's keys are {}",
                          key, done);
  }
  return {};
}

Result<void> check_switch(std::string_view key, const std::string& value) {
  return value == "true" || value == "false"
             ? Result<void>()
             : Error::invalid("http: {} '{}': true or false", key, value);
}

/// Three digits are a status, anything else is a text.
void read_statuses(HttpProfile& profile) {
  for (Sign* sign : {&profile.ok, &profile.mismatch, &profile.not_leader, &profile.busy,
                     &profile.rejected, &profile.read_ok, &profile.read_missing}) {
    if (const auto status = parse_digits<int>(sign->text); status && sign->text.size() == 3) {
      *sign = {.status = *status, .text = {}};
    }
  }
}

void apply_prefix(HttpProfile& profile, const std::string& prefix) {
  for (std::string* text : {&profile.path, &profile.body, &profile.read_path, &profile.read_body}) {
    if (text->find(kPrefixPlaceholder) != std::string::npos) {
      profile.prefix_bytes = prefix.size();
      *text = with_prefix(*text, prefix);
    }
  }
}

std::size_t index(auto field) noexcept { return static_cast<std::size_t>(field); }

/// The word of a placeholder at the start of `text`, which begins with a brace; "" if it is
/// a brace like any other.
std::string_view placeholder(std::string_view text) {
  std::size_t end = 1;
  while (end < text.size() && ((text[end] >= 'a' && text[end] <= 'z') || text[end] == '_')) {
    ++end;
  }
  return end > 1 && end < text.size() && text[end] == '}' ? text.substr(1, end - 1)
                                                          : std::string_view();
}

Result<std::string> header_lines_of(const std::string& file) {
  const auto text = read_text_file(file);
  if (!text) {
    const bool is_header = file.find(": ") != std::string::npos;  // Not to be quoted.
    return Error::invalid("http: headers_file: " +
                          (is_header ? "takes the name of a file, not a header" : text.error()));
  }
  return header_lines("headers_file", *text);
}

}  // namespace

Result<void> read_keys(std::string_view protocol,
                       const std::map<std::string, std::string>& settings,
                       const std::map<std::string, std::string*>& keys) {
  for (const auto& [name, value] : settings) {
    const auto key = keys.find(name);
    if (key == keys.end()) {
      return Error::invalid("{}: unknown key '{}'{}", protocol, name,
                            did_you_mean(name, keys_of(keys)));
    }
    *key->second = value;
  }
  return {};
}

Result<Field> find_field(std::string_view name, OperationKind operation) {
  const auto* known = std::find(kPlaceholders.begin(), kPlaceholders.end(), name);
  if (known == kPlaceholders.end()) {
    return Error::invalid("unknown placeholder '{{{}}}'{}", name,
                          did_you_mean(name, kPlaceholders));
  }
  const auto field = static_cast<Field>(known - kPlaceholders.begin());
  if (field == Field::kExpected && operation != OperationKind::kCompareAndSet) {
    return Error::invalid("'{{expected}}' requires compare_and_set, not {}", to_string(operation));
  }
  if (field == Field::kValue && operation == OperationKind::kGet) {
    return Error::invalid("'{value}' is not available in a read");
  }
  return field;
}

std::string with_prefix(std::string text, std::string_view prefix) {
  for (std::size_t at = text.find(kPrefixPlaceholder); at != std::string::npos;
       at = text.find(kPrefixPlaceholder, at + prefix.size())) {
    text.replace(at, kPrefixPlaceholder.size(), prefix);
  }
  return text;
}

Result<HttpProfile> HttpProfile::read(const std::map<std::string, std::string>& settings,
                                      load::OperationKind operation) {
  HttpProfile profile;
  std::string headers;
  std::string headers_file;
  std::string first_id = "0";
  std::string prefix = "raftperf/";
  std::string delete_path;
  std::string list_path;
  std::string local_read_path;
  std::string ledger = "false";
  std::string encodes_values = "false";
  profile.write = operation;
  profile.read_missing.text = "404";
  TRY(read_keys("http", settings,
                {{"method", &profile.method},
                 {"path", &profile.path},
                 {"body", &profile.body},
                 {"read_path", &profile.read_path},
                 {"read_body", &profile.read_body},
                 {"read_ok", &profile.read_ok.text},
                 {"read_missing", &profile.read_missing.text},
                 {"read_value", &profile.read_value},
                 {"prefix", &prefix},
                 {"delete_path", &delete_path},
                 {"list_path", &list_path},
                 {"local_read_path", &local_read_path},
                 {"encodes_values", &encodes_values},
                 {"ledger", &ledger},
                 {"content_type", &profile.content_type},
                 {"headers", &headers},
                 {"headers_file", &headers_file},
                 {"ok", &profile.ok.text},
                 {"mismatch", &profile.mismatch.text},
                 {"not_leader", &profile.not_leader.text},
                 {"busy", &profile.busy.text},
                 {"rejected", &profile.rejected.text},
                 {"value", &profile.value},
                 {"leader", &profile.leader},
                 {"leader_first_id", &first_id}}));
  TRY(check_prefixed_path("delete_path", delete_path, "deleted"));
  TRY(check_prefixed_path("list_path", list_path, "listed"));
  TRY(check_switch("ledger", ledger));
  TRY(check_switch("encodes_values", encodes_values));
  if (!local_read_path.empty()) {
    TRY(check_path("local_read_path", local_read_path));
  }
  apply_prefix(profile, prefix);
  if (!settings.contains("read_ok")) {
    profile.read_ok = profile.ok;
  }
  if (!settings.contains("read_value")) {
    profile.read_value = profile.value;
  }
  read_statuses(profile);
  const auto first = parse_digits<std::int32_t>(first_id);
  if (!first) {
    return Error::invalid("http: leader_first_id '{}': a whole number", first_id)
        .advise("example: 1");
  }
  profile.leader_first_id = *first;
  TRY_ASSIGN(profile.headers, header_lines("headers", headers));
  if (!headers_file.empty()) {
    TRY_ASSIGN(const std::string lines, header_lines_of(headers_file));
    profile.headers += lines;
  }
  TRY(check(profile, operation));
  return profile;
}

HttpProfile HttpProfile::for_gets() const {
  HttpProfile gets = *this;
  gets.method = read_body.empty() ? "GET" : "POST";
  gets.path = read_path;
  gets.body = read_body;
  return gets;
}

struct RequestTemplate::Fields {
  struct Decimal {
    std::array<char, kDigitsMax> digits;
    std::size_t size = 0;

    void set(std::uint64_t value) noexcept {
      size = static_cast<std::size_t>(
          std::to_chars(digits.data(), digits.data() + digits.size(), value).ptr - digits.data());
    }
  };
  std::array<Decimal, kFieldCount> decimals;  ///< Only the size of a value that is a payload.
  std::size_t key_zeros = 0;                  ///< Included in the size of the key.
};

Result<RequestTemplate> RequestTemplate::create(const HttpProfile& profile,
                                                const net::Endpoint& node, OperationKind operation,
                                                KeyFormat keys) {
  RequestTemplate made;
  TRY_ASSIGN(made.key_digits_, keys.digits(profile.prefix_bytes));
  made.text_ = profile.method + ' ';
  if (auto added = made.add(profile.path, operation); !added) {
    return added.failure().prefixed("http: path: ");
  }
  made.text_ += fmt::format(" HTTP/1.1\r\nHost: {}\r\n{}", net::to_string(node), profile.headers);
  if (!profile.body.empty()) {
    made.text_ += fmt::format("Content-Type: {}\r\nContent-Length: ", profile.content_type);
    made.add_field(Field::kContentLength);
  } else if (profile.method != "GET" && profile.method != "HEAD") {
    made.text_ += "Content-Length: 0";
  } else {
    made.text_.resize(made.text_.size() - 2);
  }
  made.text_ += "\r\n\r\n";
  const std::size_t head_text = made.text_.size();
  const std::size_t head_parts = made.parts_.size();
  if (auto added = made.add(profile.body, operation); !added) {
    return added.failure().prefixed("http: body: ");
  }
  made.body_text_ = made.text_.size() - head_text;
  for (std::size_t i = 0; i < made.parts_.size(); ++i) {
    const std::size_t field = index(made.parts_[i].field);
    ++made.uses_[field];
    made.body_uses_[field] += i >= head_parts ? 1U : 0U;
  }
  return made;
}

Result<void> RequestTemplate::add(std::string_view text, OperationKind operation) {
  while (!text.empty()) {
    const std::size_t brace = std::min(text.find('{'), text.size());
    text_ += text.substr(0, brace);
    text.remove_prefix(brace);
    if (text.empty()) {
      break;
    }
    const std::string_view word = placeholder(text);
    if (word.empty()) {
      text_ += '{';
      text.remove_prefix(1);
      continue;
    }
    TRY_ASSIGN(const Field field, find_field(word, operation));
    add_field(field);
    text.remove_prefix(word.size() + 2);
  }
  return {};
}

RequestTemplate::Fields RequestTemplate::fields(const Operation& operation) const noexcept {
  Fields fields;
  auto& decimals = fields.decimals;
  decimals[index(Field::kKey)].set(operation.key);
  if (std::size_t& digits = decimals[index(Field::kKey)].size; digits < key_digits_) {
    fields.key_zeros = key_digits_ - digits;
    digits = key_digits_;
  }
  if (operation.kind == OperationKind::kCompareAndSet) {
    decimals[index(Field::kValue)].set(operation.value);
    decimals[index(Field::kExpected)].set(operation.expected);
  } else {
    decimals[index(Field::kValue)].size = operation.value_size;
  }
  std::size_t body = body_text_;
  for (std::size_t i = 0; i < kFieldCount; ++i) {
    body += body_uses_[i] * decimals[i].size;
  }
  decimals[index(Field::kContentLength)].set(body);
  return fields;
}

std::size_t RequestTemplate::size(const Operation& operation) const noexcept {
  const Fields all = fields(operation);
  std::size_t size = text_.size();
  for (std::size_t i = 0; i < kFieldCount; ++i) {
    size += uses_[i] * all.decimals[i].size;
  }
  return size;
}

std::size_t RequestTemplate::size_max(std::uint32_t value_size) const noexcept {
  return text_.size() +
         parts_.size() * std::max<std::size_t>({value_size, kDigitsMax, key_digits_});
}

std::size_t RequestTemplate::write(const Operation& operation, char* out) const noexcept {
  if (parts_.empty()) {
    return text_.copy(out, text_.size());
  }
  const Fields all = fields(operation);
  const bool has_payload = operation.kind != OperationKind::kCompareAndSet;
  char* at = out;
  std::size_t copied = 0;
  for (const Part& part : parts_) {
    at += text_.copy(at, part.end - copied, copied);
    copied = part.end;
    const Fields::Decimal& decimal = all.decimals[index(part.field)];
    if (part.field == Field::kValue && has_payload) {
      write_letters(operation, at, decimal.size);
    } else if (part.field == Field::kKey && all.key_zeros > 0) {
      std::memset(at, '0', all.key_zeros);
      std::memcpy(at + all.key_zeros, decimal.digits.data(), decimal.size - all.key_zeros);
    } else {
      std::memcpy(at, decimal.digits.data(), decimal.size);
    }
    at += decimal.size;
  }
  at += text_.copy(at, std::string::npos, copied);
  return static_cast<std::size_t>(at - out);
}

void write_letters(const Operation& operation, char* out, std::size_t size) noexcept {
  // The payload lies in the last half and is read before its place is written.
  const std::size_t half = (size + 1) / 2;
  char* payload = out + (size - half);
  load::write_payload(operation, std::as_writable_bytes(std::span(payload, half)));
  std::size_t at = 0;
  while (at < size) {
    std::uint64_t word = 0;
    std::memcpy(&word, payload + at / 2, std::min(sizeof word, half - at / 2));
    const std::array<std::uint64_t, 2> letters{(word & kLow) + kLetterA,
                                               ((word >> 4U) & kLow) + kLetterA};
    const std::size_t count = std::min(sizeof letters, size - at);
    std::memcpy(out + at, letters.data(), count);
    at += count;
  }
}

std::uint64_t written_value(std::string_view text, OperationKind write) noexcept {
  if (write == OperationKind::kCompareAndSet) {
    std::uint64_t value = 0;
    (void)std::from_chars(text.data(), text.data() + text.size(), value);
    return value;
  }
  std::array<std::uint64_t, 2> letters{};
  if (text.size() < sizeof letters) {
    return 0;
  }
  std::memcpy(letters.data(), text.data(), sizeof letters);
  const std::uint64_t low = letters[0] - kLetterA;
  const std::uint64_t high = letters[1] - kLetterA;
  return ((low | high) & ~kLow) == 0 ? low | (high << 4U) : 0;
}

}  // namespace raftperf::drivers
