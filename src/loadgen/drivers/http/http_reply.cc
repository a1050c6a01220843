// SPDX-License-Identifier: Apache-2.0
#include <strings.h>

#include <algorithm>
#include <cctype>
#include <charconv>
#include <cstring>

#include "drivers/http/http_message.h"
#include "drivers/key_value.h"

namespace raftperf::drivers {
namespace {

using load::Completion;
using load::Outcome;
using load::Reason;

constexpr std::string_view kLocation = "location";
constexpr std::size_t kLocationMax = 1024;
constexpr std::string_view kSchemeEnd = "://";

bool is_redirect(int status) noexcept { return status / 100 == 3; }

/// memmem, since string_view::find stops at each first letter, and JSON is full of quotes.
std::size_t find(std::string_view body, std::string_view text) noexcept {
  if (body.empty()) {
    return std::string_view::npos;
  }
  const void* found = ::memmem(body.data(), body.size(), text.data(), text.size());
  return found == nullptr ? std::string_view::npos
                          : static_cast<std::size_t>(static_cast<const char*>(found) - body.data());
}

inline bool shows(const HttpReply& reply, const Sign& sign) noexcept {
  return sign.text.empty() ? sign.status != 0 && sign.status == reply.status
                           : find(reply.body, sign.text) != std::string_view::npos;
}

/// What stands in `body` after `text`, and after blanks and an opening quote.
std::string_view after(std::string_view body, std::string_view text) noexcept {
  const std::size_t at = text.empty() ? std::string_view::npos : find(body, text);
  if (at == std::string_view::npos) {
    return {};
  }
  body.remove_prefix(at + text.size());
  body.remove_prefix(std::min(body.find_first_not_of(" \""), body.size()));
  return body;
}

/// What precedes `rest` was a whole id or address, not the beginning of a longer one.
bool ends_word(std::string_view rest) noexcept {
  return rest.empty() || (std::isalnum(static_cast<unsigned char>(rest[0])) == 0 &&
                          rest[0] != '.' && rest[0] != ':');
}

Completion rejected(Reason reason) noexcept {
  return {.outcome = Outcome::kRejected, .reason = reason};
}

}  // namespace

/// llhttp's side; `data` is the reader.
struct ReplyReader::Callbacks {
  static ReplyReader& of(llhttp_t* parser) { return *static_cast<ReplyReader*>(parser->data); }

  static int on_header_field(llhttp_t* parser, const char* at, std::size_t size) {
    ReplyReader& reader = of(parser);
    if (is_redirect(parser->status_code) && reader.field_.size() <= kLocation.size()) {
      reader.field_.append(at, size);
    }
    return 0;
  }
  static int on_header_field_complete(llhttp_t* parser) {
    ReplyReader& reader = of(parser);
    reader.in_location_ =
        !reader.head_over_ && ::strcasecmp(reader.field_.c_str(), kLocation.data()) == 0;
    reader.field_.clear();
    return 0;
  }
  static int on_header_value(llhttp_t* parser, const char* at, std::size_t size) {
    ReplyReader& reader = of(parser);
    if (reader.in_location_ && reader.location_.size() + size <= kLocationMax) {
      reader.location_.append(at, size);
    }
    return 0;
  }
  static int on_headers_complete(llhttp_t* parser) {
    ReplyReader& reader = of(parser);
    reader.head_over_ = true;
    // RFC 9112, 6.3: without a body, whatever the length field says.
    const int status = parser->status_code;
    return reader.to_head_ || status / 100 == 1 || status == 204 || status == 304 ? 1 : 0;
  }
  static int on_body(llhttp_t* parser, const char* at, std::size_t size) {
    of(parser).take_body({at, size});
    return 0;
  }
  static int on_message_complete(llhttp_t* parser) {
    ReplyReader& reader = of(parser);
    if (parser->status_code / 100 == 1) {
      reader.head_over_ = false;
      reader.head_size_ = 0;
      return 0;
    }
    reader.whole_ = true;
    return HPE_PAUSED;
  }

  static const llhttp_settings_t* settings() {
    static const llhttp_settings_t all = [] {
      llhttp_settings_t made;
      llhttp_settings_init(&made);
      made.on_header_field = on_header_field;
      made.on_header_field_complete = on_header_field_complete;
      made.on_header_value = on_header_value;
      made.on_headers_complete = on_headers_complete;
      made.on_body = on_body;
      made.on_message_complete = on_message_complete;
      return made;
    }();
    return &all;
  }
};

void ReplyReader::reset() noexcept {
  llhttp_init(&parser_, HTTP_RESPONSE, Callbacks::settings());
  begun_ = head_over_ = whole_ = in_location_ = false;
  head_size_ = 0;
  body_ = {};
  kept_body_.clear();
  field_.clear();
  location_.clear();
}

ReplyReader::Result ReplyReader::read(std::string_view received, KnownHead& known,
                                      HttpReply& reply) {
  if (!begun_ && known.begins(received)) [[likely]] {
    reply = known.reply(received);
    return Result::kReply;
  }
  const bool first = !begun_;
  if (first) {
    reset();
    begun_ = true;
  }
  parser_.data = this;  // the reader may have been moved
  head_size_ += head_over_ ? 0 : received.size();
  const llhttp_errno_t error = llhttp_execute(&parser_, received.data(), received.size());
  if (whole_) {
    if (llhttp_get_error_pos(&parser_) != received.data() + received.size()) {
      return malformed("more than the one reply that was asked for");
    }
    const Result result = complete(reply);
    if (first && reply.keep_alive && !is_redirect(reply.status) && !to_head_ &&
        (reply.body.empty() ||
         reply.body.data() + reply.body.size() == received.data() + received.size())) {
      known.learn(received, reply);
    }
    return result;
  }
  if (error != HPE_OK) {
    return malformed(error == HPE_PAUSED_UPGRADE ? "another protocol" : parser_.reason);
  }
  if (!head_over_ && head_size_ > kHeadMax) {
    return malformed("a head of more than 64 KiB");
  }
  if (body_.size() > kBodyMax) {
    return malformed("a body of more than 64 MiB");
  }
  keep_body();
  return Result::kNeedMore;
}

ReplyReader::Result ReplyReader::finish(HttpReply& reply) {
  if (!begun_ || !head_over_) {
    return malformed("it ended within a reply");
  }
  parser_.data = this;
  (void)llhttp_finish(&parser_);
  return whole_ ? complete(reply) : malformed("it ended within a reply");
}

ReplyReader::Result ReplyReader::malformed(std::string_view why) noexcept {
  begun_ = false;
  problem_ = why;
  return Result::kMalformed;
}

void ReplyReader::take_body(std::string_view piece) {
  if (body_.empty()) {
    body_ = piece;
    return;
  }
  keep_body();
  kept_body_.append(piece);
  body_ = kept_body_;
}

/// What is being read is about to go.
void ReplyReader::keep_body() {
  if (body_.data() != kept_body_.data()) {
    kept_body_.assign(body_);
    body_ = kept_body_;
  }
}

ReplyReader::Result ReplyReader::complete(HttpReply& reply) noexcept {
  begun_ = false;
  reply = {.status = parser_.status_code,
           .body = body_,
           .location = location_,
           .keep_alive = llhttp_should_keep_alive(&parser_) != 0};
  return Result::kReply;
}

ReplyMeaning::ReplyMeaning(const HttpProfile& profile, const std::vector<net::Endpoint>& nodes,
                           std::size_t digested)
    : profile_(profile), digested_(digested) {
  for (const net::Endpoint& node : nodes) {
    addresses_.push_back(net::to_string(node));
  }
}

Completion ReplyMeaning::completion(const HttpReply& reply) const noexcept {
  if (shows(reply, profile_.mismatch)) {
    return {.reason = Reason::kMismatch, .value = value_in(reply.body)};
  }
  Completion done = outcome(reply, profile_.ok);
  if (done.outcome == Outcome::kOk) {
    done.value = value_in(reply.body);
  }
  return done;
}

Completion ReplyMeaning::read_completion(const HttpReply& reply) const noexcept {
  if (shows(reply, profile_.read_missing)) {
    return {.missing = true};
  }
  Completion done = outcome(reply, profile_.read_ok);
  if (done.outcome == Outcome::kOk) {
    const std::string& label = profile_.read_value;
    const std::string_view value = label.empty() ? reply.body : after(reply.body, label);
    done.value = digested_ > 0 ? digest_of(value, digested_) : written_value(value, profile_.write);
  }
  return done;
}

[[gnu::always_inline]] inline Completion ReplyMeaning::outcome(const HttpReply& reply,
                                                               const Sign& ok) const noexcept {
  if (shows(reply, profile_.not_leader)) {
    Completion completion = rejected(Reason::kNotLeader);
    completion.leader_hint = node_at(after(reply.body, profile_.leader));
    return completion;
  }
  if (shows(reply, profile_.busy)) {
    return rejected(Reason::kBusy);
  }
  if (shows(reply, profile_.rejected)) {
    return rejected(Reason::kError);
  }
  if (ok.given() ? shows(reply, ok) : reply.status / 100 == 2) {
    return {};
  }
  return by_status(reply);
}

// Only what certainly was not applied is called rejected: a 500 or a 504 may come after
// the write.
Completion ReplyMeaning::by_status(const HttpReply& reply) const noexcept {
  switch (reply.status) {
    case 301:
    case 302:
    case 307:
    case 308: {
      Completion completion = rejected(Reason::kNotLeader);
      if (const std::size_t at = reply.location.find(kSchemeEnd); at != std::string_view::npos) {
        completion.leader_hint = node_at(reply.location.substr(at + kSchemeEnd.size()));
      }
      return completion;
    }
    case 429:
      return rejected(Reason::kBusy);
    default:
      return reply.status / 100 == 4
                 ? rejected(Reason::kError)
                 : Completion{.outcome = Outcome::kUnknown, .reason = Reason::kAmbiguous};
  }
}

std::uint64_t ReplyMeaning::value_in(std::string_view body) const noexcept {
  std::uint64_t value = 0;
  if (!profile_.value.empty()) {
    const std::string_view text = after(body, profile_.value);
    (void)std::from_chars(text.data(), text.data() + text.size(), value);
  }
  return value;
}

int ReplyMeaning::node_at(std::string_view text) const noexcept {
  for (std::size_t node = 0; node < addresses_.size(); ++node) {
    if (text.starts_with(addresses_[node]) && ends_word(text.substr(addresses_[node].size()))) {
      return static_cast<int>(node);
    }
  }
  std::int32_t id = 0;
  const char* end = text.data() + text.size();
  const auto parsed = std::from_chars(text.data(), end, id);
  // A node that we were not told of is the load generator's to ignore.
  return parsed.ec == std::errc{} && id >= profile_.leader_first_id &&
                 ends_word({parsed.ptr, static_cast<std::size_t>(end - parsed.ptr)})
             ? id - profile_.leader_first_id
             : load::kNoNode;
}

}  // namespace raftperf::drivers
