// SPDX-License-Identifier: Apache-2.0
#include "drivers/grpc/grpc_message.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <cstring>
#include <optional>

#include "base/units.h"
#include "drivers/key_value.h"
#include "net/protobuf.h"

namespace raftperf::drivers {
namespace {

using load::Completion;
using load::OperationKind;
using load::Outcome;
using load::Reason;
using net::protobuf::kVarintSizeMax;
namespace protobuf = net::protobuf;

constexpr std::size_t kDecimalSize = 20;  // of any 64 bits, with zeros in front
constexpr std::uint32_t kFieldMax = (1U << 29U) - 1;
constexpr int kDepthMax = 100;  // of messages in messages, as protobuf's own parsers have it

// https://github.com/grpc/grpc/blob/master/doc/statuscodes.md
constexpr std::array<std::string_view, 17> kStatusNames{
    "OK",        "CANCELLED",      "UNKNOWN",           "INVALID_ARGUMENT",   "DEADLINE_EXCEEDED",
    "NOT_FOUND", "ALREADY_EXISTS", "PERMISSION_DENIED", "RESOURCE_EXHAUSTED", "FAILED_PRECONDITION",
    "ABORTED",   "OUT_OF_RANGE",   "UNIMPLEMENTED",     "INTERNAL",           "UNAVAILABLE",
    "DATA_LOSS", "UNAUTHENTICATED"};
enum Status : int {
  kInvalidArgument = 3,
  kNotFound = 5,
  kAlreadyExists = 6,
  kPermissionDenied = 7,
  kFailedPrecondition = 9,
  kOutOfRange = 11,
  kUnimplemented = 12,
  kUnavailable = 14,
  kUnauthenticated = 16,
};

std::optional<protobuf::Field> find(std::span<const std::byte> message,
                                    std::span<const std::uint32_t> path) noexcept {
  protobuf::Field field;
  while (!path.empty() && take_field(message, field)) {
    if (field.number() != path.front()) {
      continue;
    }
    path = path.subspan(1);
    if (path.empty()) {
      return field;
    }
    message = field.type() == protobuf::kBytes ? field.bytes : std::span<const std::byte>();
  }
  return std::nullopt;
}

void put_varint(std::vector<std::byte>& out, std::uint64_t value) {
  const std::size_t at = out.size();
  out.resize(at + kVarintSizeMax);
  const int size = protozero::write_varint(reinterpret_cast<char*>(out.data() + at), value);
  out.resize(at + static_cast<std::size_t>(size));
}

/// Always of kVarintSizeMax bytes: protobuf allows bits that say nothing.
void write_wide_varint(std::uint64_t value, std::byte* out) noexcept {
  for (std::size_t i = 0; i + 1 < kVarintSizeMax; ++i, value >>= 7U) {
    out[i] = static_cast<std::byte>(value | 0x80U);
  }
  out[kVarintSizeMax - 1] = static_cast<std::byte>(value);
}

/// Always of `size` digits. REQUIRES: those before the last kDecimalSize are zeros already.
void write_decimal(std::uint64_t value, std::byte* out, std::size_t size) noexcept {
  const std::size_t first = size - std::min(size, kDecimalSize);
  for (std::size_t i = size; i-- > first; value /= 10) {
    out[i] = static_cast<std::byte>('0' + value % 10);
  }
}

bool is_digit(char c) noexcept { return c >= '0' && c <= '9'; }

Result<FieldPath> read_path(std::string_view key, std::string_view text) {
  FieldPath path;
  while (!text.empty()) {
    const std::string_view word = text.substr(0, text.find('.'));
    const auto number = parse_digits<std::uint32_t>(word);
    if (!number || *number == 0 || *number > kFieldMax || word.size() + 1 == text.size()) {
      return Error::invalid("grpc: {}: numbers of fields with dots between them", key)
          .advise("example: \"1.3\"");
    }
    path.push_back(*number);
    text.remove_prefix(std::min(text.size(), word.size() + 1));
  }
  return path;
}

/// "package.Service/Method" as a path.
Result<std::string> path_of(std::string_view key, const std::string& method) {
  const std::size_t slash = method.find('/');
  if (slash == 0 || slash == std::string::npos || slash + 1 == method.size() ||
      method.find_first_of(" \t\r\n") != std::string::npos) {
    return Error::invalid("grpc: {} '{}': package.Service/Method", key, method)
        .advise("example: \"etcdserverpb.KV/Put\"");
  }
  return '/' + method;
}

Completion of(Outcome outcome, Reason reason) noexcept {
  return {.outcome = outcome, .reason = reason};
}

}  // namespace

std::uint64_t number_at(std::span<const std::byte> message, std::span<const std::uint32_t> path) {
  const auto field = find(message, path);
  if (!field || field->type() != protobuf::kBytes) {
    return field ? field->value : 0;
  }
  std::uint64_t number = 0;
  const std::string_view text = field->text();
  (void)std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

std::string_view text_at(std::span<const std::byte> message, std::span<const std::uint32_t> path) {
  const auto field = find(message, path);
  return field && field->type() == protobuf::kBytes ? field->text() : std::string_view();
}

/// Reads a description; a mistake ends it.
class MessageParser {
 public:
  MessageParser(std::string_view text, OperationKind operation, std::uint32_t value_size,
                KeyFormat keys)
      : text_(text), operation_(operation), keys_(keys) {
    whole_.value_size_ = value_size;
  }

  Result<MessageTemplate> parse() {
    TRY(fields(whole_, 0));
    if (!text_.empty()) {
      return expected("a field's number");
    }
    return std::move(whole_);
  }

 private:
  using Form = MessageTemplate::Form;

  Error expected(std::string_view what) const {
    const std::string_view rest = text_.substr(0, text_.find('\n'));
    return Error::invalid(
        R"(request: expected {} before '{}'; example: 1: "a/{{key}}" 2 {{ 1: 7 }})", what,
        rest.substr(0, 20));
  }

  bool take(char wanted) {
    skip_blanks();
    const bool there = text_.starts_with(wanted);
    text_.remove_prefix(there ? 1 : 0);
    return there;
  }

  void skip_blanks() {
    text_.remove_prefix(std::min(text_.find_first_not_of(" \t\r\n"), text_.size()));
  }

  std::optional<std::uint64_t> number() {
    skip_blanks();
    std::uint64_t value = 0;
    const auto read = std::from_chars(text_.data(), text_.data() + text_.size(), value);
    if (read.ec != std::errc{}) {
      return std::nullopt;
    }
    text_.remove_prefix(static_cast<std::size_t>(read.ptr - text_.data()));
    return value;
  }

  Result<void> fields(MessageTemplate& out, int depth) {
    for (skip_blanks(); !text_.empty() && is_digit(text_.front()); skip_blanks()) {
      const auto tag = number();
      if (!tag || *tag == 0 || *tag > kFieldMax) {
        return expected("a field's number, from 1");
      }
      if (take(':')) {
        TRY(scalar(out, *tag));
        continue;
      }
      if (!take('{') || depth == kDepthMax) {
        return expected("':' and a value, or '{' and fields");
      }
      MessageTemplate inner;
      TRY(fields(inner, depth + 1));
      if (!take('}')) {
        return expected("a field's number or '}'");
      }
      append(out, *tag, inner);
    }
    return {};
  }

  static void append(MessageTemplate& out, std::uint64_t tag, const MessageTemplate& inner) {
    put_varint(out.bytes_, (tag << 3U) | protobuf::kBytes);
    put_varint(out.bytes_, inner.bytes_.size());
    for (MessageTemplate::Place place : inner.places_) {
      place.at += out.bytes_.size();
      out.places_.push_back(place);
    }
    out.bytes_.insert(out.bytes_.end(), inner.bytes_.begin(), inner.bytes_.end());
  }

  Result<void> scalar(MessageTemplate& out, std::uint64_t tag) {
    if (take('"')) {
      MessageTemplate inner;
      TRY(text(inner));
      TRY(pad_key(inner));
      append(out, tag, inner);
      return {};
    }
    put_varint(out.bytes_, (tag << 3U) | protobuf::kVarint);
    if (text_.starts_with('{')) {
      TRY_ASSIGN(const Field field, placeholder());
      if (field == Field::kValue && operation_ != OperationKind::kCompareAndSet) {
        return Error::invalid("request: {value} is a payload here and stands in quotes")
            .advise("example: 2: \"{value}\"");
      }
      if (field == Field::kKey && keys_.size != 0) {
        return Error::invalid("--key-size: the keys of this profile are integers")
            .advise("omit the option");
      }
      put(out, {.at = 0, .field = field, .form = Form::kVarint}, kVarintSizeMax);
      return {};
    }
    const auto value = number();
    if (!value) {
      return expected("a whole number, a text in quotes or a placeholder");
    }
    put_varint(out.bytes_, *value);
    return {};
  }

  Result<void> text(MessageTemplate& out) {
    while (!text_.empty() && text_.front() != '"') {
      if (text_.front() == '{') {
        TRY_ASSIGN(const Field field, placeholder());
        const bool is_payload =
            field == Field::kValue && operation_ != OperationKind::kCompareAndSet;
        put(out, {.at = 0, .field = field, .form = is_payload ? Form::kLetters : Form::kDecimal},
            is_payload ? whole_.value_size_ : kDecimalSize);
        continue;
      }
      if (text_.front() == '\\') {  // as --decode_raw prints them: \" and three octal digits
        text_.remove_prefix(1);
        if (const auto octal = octal_digits()) {
          out.bytes_.push_back(std::byte{*octal});
          text_.remove_prefix(3);
          continue;
        }
        if (text_.empty()) {
          break;
        }
      }
      out.bytes_.push_back(static_cast<std::byte>(text_.front()));
      text_.remove_prefix(1);
    }
    return take('"') ? Result<void>() : expected("'\"'");
  }

  /// Gives a string that contains `{key}` the requested size, not counting other placeholders.
  Result<void> pad_key(MessageTemplate& string) const {
    auto& places = string.places_;
    std::size_t literal = string.bytes_.size();
    for (const MessageTemplate::Place& place : places) {
      literal -= place.size;
    }
    const auto key = std::ranges::find(places, Field::kKey, &MessageTemplate::Place::field);
    if (keys_.size == 0 || key == places.end()) {
      return {};
    }
    TRY_ASSIGN(key->size, keys_.digits(literal));
    const auto at = string.bytes_.begin() + static_cast<std::ptrdiff_t>(key->at);
    string.bytes_.insert(string.bytes_.erase(at, at + kDecimalSize), key->size, std::byte{'0'});
    for (auto later = key + 1; later != places.end(); ++later) {
      later->at = later->at + key->size - kDecimalSize;
    }
    return {};
  }

  [[nodiscard]] std::optional<std::uint8_t> octal_digits() const {
    return text_.size() < 3 ? std::nullopt : parse_digits<std::uint8_t>(text_.substr(0, 3), 8);
  }

  Result<Field> placeholder() {
    const std::string_view word = text_.substr(1, text_.find('}') - 1);
    auto field = find_field(word.substr(0, 20), operation_);
    if (!field) {
      return field.failure().prefixed("request: ");
    }
    text_.remove_prefix(word.size() + 2);
    return field;
  }

  static void put(MessageTemplate& out, MessageTemplate::Place place, std::size_t size) {
    place.at = out.bytes_.size();
    place.size = size;
    out.places_.push_back(place);
    out.bytes_.resize(out.bytes_.size() + size);
  }

  std::string_view text_;
  OperationKind operation_;
  KeyFormat keys_;
  MessageTemplate whole_;
};

Result<MessageTemplate> MessageTemplate::create(std::string_view description,
                                                OperationKind operation, std::uint32_t value_size,
                                                KeyFormat keys) {
  return MessageParser(description, operation, value_size, keys).parse();
}

std::span<const std::byte> MessageTemplate::fill(const load::Operation& operation) noexcept {
  for (const Place& place : places_) {
    std::byte* at = bytes_.data() + place.at;
    const std::uint64_t number = place.field == Field::kKey     ? operation.key
                                 : place.field == Field::kValue ? operation.value
                                                                : operation.expected;
    switch (place.form) {
      case Form::kVarint:
        write_wide_varint(number, at);
        break;
      case Form::kDecimal:
        write_decimal(number, at, place.size);
        break;
      case Form::kLetters:
        write_letters(operation, reinterpret_cast<char*>(at), value_size_);
        break;
    }
  }
  return bytes_;
}

Result<GrpcProfile> GrpcProfile::read(const std::map<std::string, std::string>& settings,
                                      OperationKind operation) {
  GrpcProfile profile;
  std::map<std::string, std::string> paths;
  std::string compares = "value";
  TRY(read_keys("grpc", settings,
                {{"method", &profile.write.path},
                 {"request", &profile.write.request},
                 {"read_method", &profile.get.path},
                 {"read_request", &profile.get.request},
                 {"read_value", &paths["read_value"]},
                 {"compares", &compares},
                 {"swapped", &paths["swapped"]},
                 {"value", &paths["value"]},
                 {"mismatch", &paths["mismatch"]},
                 {"not_leader", &profile.not_leader.text},
                 {"busy", &profile.busy.text},
                 {"rejected", &profile.rejected.text},
                 {"leader", &profile.leader},
                 {"login", &profile.login.path},
                 {"login_request", &profile.login.request},
                 {"login_expired", &profile.login_expired},
                 {"login_disabled", &profile.login_disabled},
                 {"login_token", &paths["login_token"]}}));
  if (compares != "value" && compares != "version") {
    return Error::invalid("grpc: compares: '{}' is not known", compares)
        .advise("allowed: value, version");
  }
  profile.compares_versions = compares == "version";
  profile.write_kind = operation;
  TRY_ASSIGN(profile.read_value, read_path("read_value", paths["read_value"]));
  for (Sign* sign : {&profile.not_leader, &profile.busy, &profile.rejected}) {
    if (const auto status = parse_digits<int>(sign->text)) {
      *sign = {.status = *status, .text = {}};
    }
  }
  TRY_ASSIGN(profile.write.path, path_of("method", profile.write.path));
  for (const auto& [name, method] :
       {std::pair("read_method", &profile.get), std::pair("login", &profile.login)}) {
    if (!method->path.empty()) {
      TRY_ASSIGN(method->path, path_of(name, method->path));
    }
  }
  TRY_ASSIGN(profile.login_token, read_path("login_token", paths["login_token"]));
  for (const auto& [name, path] :
       {std::pair("swapped", &profile.swapped), std::pair("value", &profile.value),
        std::pair("mismatch", &profile.mismatch)}) {
    TRY_ASSIGN(*path, read_path(name, paths[name]));
    if (path->empty() && operation == OperationKind::kCompareAndSet) {
      return Error::invalid(
                 "grpc: {} is missing: a compare-and-set needs the numbers of the response fields "
                 "that hold its result",
                 name)
          .advise("example: \"1.3\"");
    }
  }
  return profile;
}

/// Statuses that blame the request.
constexpr std::array<int, 8> kRequestsFault{kInvalidArgument,  kNotFound,           kAlreadyExists,
                                            kPermissionDenied, kFailedPrecondition, kOutOfRange,
                                            kUnimplemented,    kUnauthenticated};

Completion GrpcProfile::completion(const GrpcReply& reply) const noexcept {
  Completion completion{.id = reply.id};
  const bool is_get = reply.method == &get;
  if (reply.status == 0 || (is_get && reply.status == kNotFound)) {
    if (is_get) {
      const auto field = find(reply.body, read_value);
      completion.missing = reply.status == kNotFound || (!field && !read_value.empty());
      if (field) {
        completion.value = field->type() != protobuf::kBytes ? field->value
                           : digested > 0                    ? digest_of(field->text(), digested)
                                          : written_value(field->text(), write_kind);
      }
    } else if (!swapped.empty()) {
      const bool is_equal = number_at(reply.body, swapped) != 0;
      completion.reason = is_equal ? Reason::kOk : Reason::kMismatch;
      completion.value = number_at(reply.body, is_equal ? value : mismatch);
    }
    return completion;
  }
  const auto shows = [&](const Sign& sign) {
    return sign.text.empty() ? sign.status == reply.status
                             : reply.message.find(sign.text) != std::string_view::npos;
  };
  Completion meaning = of(Outcome::kUnknown, Reason::kAmbiguous);
  if (!reply.processed) {  // by a server that leaves, or that has too much to do
    meaning = of(Outcome::kRejected, Reason::kUnprocessed);
  } else if (shows(not_leader)) {
    meaning = of(Outcome::kRejected, Reason::kNotLeader);
  } else if (shows(busy)) {
    meaning = of(Outcome::kRejected, Reason::kBusy);
  } else if (shows(rejected) || std::find(kRequestsFault.begin(), kRequestsFault.end(),
                                          reply.status) != kRequestsFault.end()) {
    meaning = of(Outcome::kRejected, Reason::kError);
  }  // else the call failed on its way, took too long, or had more than its share
  meaning.id = reply.id;
  return meaning;
}

std::string_view grpc_status_name(int status) noexcept {
  return status >= 0 && static_cast<std::size_t>(status) < kStatusNames.size()
             ? kStatusNames[static_cast<std::size_t>(status)]
             : "a status unknown to gRPC";
}

}  // namespace raftperf::drivers
