// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <llhttp.h>

#include <array>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "drivers/key_value.h"
#include "load/completion.h"
#include "net/socket.h"
#include "workload/operation.h"
#include "workload/workload.h"

namespace raftperf::drivers {

// What profiles of HTTP and of gRPC have in common.

/// By what an answer is recognised: its status, or a text in it.
struct Sign {
  int status = 0;  ///< 0: none.
  std::string text;

  [[nodiscard]] bool given() const noexcept { return status != 0 || !text.empty(); }
};

/// Gives each key of a profile's table its value. The error names one that `keys` does not have.
Result<void> read_keys(std::string_view protocol,
                       const std::map<std::string, std::string>& settings,
                       const std::map<std::string, std::string*>& keys);

/// What stands in a request and changes from one to the next.
enum class Field : std::uint8_t { kKey, kValue, kExpected, kContentLength };

/// The field that is called so in a profile. The error names an unknown one, or one that
/// `operation` does not have.
Result<Field> find_field(std::string_view name, load::OperationKind operation);

/// Writes the operation's payload as `size` letters from a to p, which stand in JSON and in
/// a path as they are. They depend on nothing but `operation.value`: sixteen letters are the
/// digits of one word of `load::write_payload`.
void write_letters(const load::Operation& operation, char* out, std::size_t size) noexcept;

inline constexpr std::uint32_t kLettersPerValue = 16;
/// The `Operation::value` of the `write` whose `{value}` starts `text`; 0 if there is none.
std::uint64_t written_value(std::string_view text, load::OperationKind write) noexcept;

/// Stands for the run's key prefix in the paths and bodies of a description.
inline constexpr std::string_view kPrefixPlaceholder = "{prefix}";
std::string with_prefix(std::string text, std::string_view prefix);

/// What to ask a service over HTTP/1.1, and what its answers mean: the table
/// `[profiles.NAME.http]` of a system.toml, which systems/README.md describes.
struct HttpProfile {
  std::string method = "POST";
  std::string path;  ///< With placeholders, as `body`.
  std::string body;
  std::string read_path;  ///< Of a get, as the next; empty: this profile has no reads.
  std::string read_body;  ///< Without one the method is GET, else POST.
  std::string content_type = "application/json";
  std::string headers;  ///< Further ones, each ended with CR LF.
  Sign ok;
  Sign mismatch;
  Sign not_leader;
  Sign busy;
  Sign rejected;
  std::string value;   ///< What stands before the key's value.
  std::string leader;  ///< What stands before the leader's id or address.
  std::int32_t leader_first_id = 0;
  Sign read_ok;                  ///< `ok`, unless the description has its own for reads.
  Sign read_missing;             ///< The key does not exist.
  std::string read_value;        ///< What precedes the value in a read's response; empty: nothing.
  std::size_t prefix_bytes = 0;  ///< Of `{prefix}`, if the requests have it.
  load::OperationKind write = load::OperationKind::kSet;

  /// Reads and checks the table's keys. The error is one line: key, what is allowed.
  static Result<HttpProfile> read(const std::map<std::string, std::string>& settings,
                                  load::OperationKind operation);

  /// The same service with a get as its request.
  [[nodiscard]] HttpProfile for_gets() const;
};

/// A profile's request to one node, cut at its placeholders beforehand: writing one is a
/// few copies. Immutable.
class RequestTemplate {
 public:
  /// The error names an unknown placeholder, or one that `operation` does not have.
  static Result<RequestTemplate> create(const HttpProfile& profile, const net::Endpoint& node,
                                        load::OperationKind operation, KeyFormat keys = {});

  /// Bytes of the operation's request, head included.
  [[nodiscard]] std::size_t size(const load::Operation& operation) const noexcept;
  /// An upper bound of it for any operation with a payload of `value_size` bytes.
  [[nodiscard]] std::size_t size_max(std::uint32_t value_size) const noexcept;
  /// Writes it to `out` and returns its size. REQUIRES: room for `size(operation)` bytes.
  std::size_t write(const load::Operation& operation, char* out) const noexcept;

 private:
  static constexpr std::size_t kFieldCount = 4;

  struct Part {
    std::size_t end = 0;  ///< Of its literal text in `text_`; the field follows.
    Field field = Field::kKey;
  };
  /// The fields of one operation as text; a payload is only a size here.
  struct Fields;

  /// Takes over a text with placeholders.
  Result<void> add(std::string_view text, load::OperationKind operation);
  void add_field(Field field) { parts_.push_back({.end = text_.size(), .field = field}); }
  [[nodiscard]] Fields fields(const load::Operation& operation) const noexcept;

  std::string text_;         ///< Literal text of all parts, one after the other.
  std::vector<Part> parts_;  ///< What follows the last one's field is the end of `text_`.
  std::array<std::uint32_t, kFieldCount> uses_{};       ///< Of each field in the request.
  std::array<std::uint32_t, kFieldCount> body_uses_{};  ///< In the body alone.
  std::size_t body_text_ = 0;                           ///< Literal bytes of the body.
  std::size_t key_digits_ = 0;                          ///< Shorter keys are padded with zeros.
};

/// A reply to one request. Its texts are valid until its reader is used again, or the
/// bytes that it was read from are gone.
struct HttpReply {
  int status = 0;
  std::string_view body;
  std::string_view location;  ///< The header of that name, of a redirect.
  bool keep_alive = true;     ///< The connection may carry another request.
};

/// The head of a reply that was read before. A server says the same again and again, but
/// for a date that changes once a second: the same bytes need no second parsing.
class KnownHead {
 public:
  /// Whether `received` is this head with a whole body after it.
  [[nodiscard]] bool begins(std::string_view received) const noexcept {
    return !head_.empty() && received.size() == head_.size() + body_size_ &&
           received.starts_with(head_);
  }
  [[nodiscard]] HttpReply reply(std::string_view received) const noexcept {
    return {.status = status_, .body = received.substr(head_.size()), .location = {}};
  }
  void learn(std::string_view received, const HttpReply& reply) {
    head_ = received.substr(0, received.size() - reply.body.size());
    body_size_ = reply.body.size();
    status_ = reply.status;
  }

 private:
  std::string head_;
  std::size_t body_size_ = 0;
  int status_ = 0;
};

/// Reads the replies of one HTTP/1.1 connection, one at a time, from whatever pieces they
/// come in: llhttp with the limits and the memory of a client. Interim replies (1xx) are
/// passed over.
class ReplyReader {
 public:
  enum class Result : std::uint8_t {
    kNeedMore,
    kReply,
    kMalformed,  ///< `problem` says why; the connection must be closed.
  };
  static constexpr std::size_t kHeadMax = std::size_t{64} * 1024;
  static constexpr std::size_t kBodyMax = std::size_t{64} * 1024 * 1024;

  /// `to_head`: replies have no body whatever they say, since HEAD asks for them.
  explicit ReplyReader(bool to_head) noexcept : to_head_(to_head) { reset(); }

  /// Forgets what was read of a reply, for another connection.
  void reset() noexcept;
  /// Takes what was received next; `known` is used and taught.
  Result read(std::string_view received, KnownHead& known, HttpReply& reply);
  /// The server has said all: the end of a reply whose length nothing else tells.
  Result finish(HttpReply& reply);
  [[nodiscard]] std::string_view problem() const noexcept { return problem_; }
  /// Whether a part of a reply has been read.
  [[nodiscard]] bool has_begun() const noexcept { return begun_; }

 private:
  struct Callbacks;

  Result malformed(std::string_view why) noexcept;
  void take_body(std::string_view piece);
  void keep_body();
  Result complete(HttpReply& reply) noexcept;

  llhttp_t parser_;
  bool to_head_;
  bool begun_ = false;      ///< Something of a reply was read.
  bool head_over_ = false;  ///< What is read now is its body.
  bool whole_ = false;
  bool in_location_ = false;
  std::size_t head_size_ = 0;  ///< Received before the head was over.
  std::string_view body_;      ///< Into what is being read, or into `kept_body_`.
  std::string kept_body_;      ///< Where the body came in pieces.
  std::string field_;          ///< Name of the header that is being read.
  std::string location_;
  std::string_view problem_;
};

/// Tells the load generator's outcomes from a service's replies, by the signs of its profile.
class ReplyMeaning {
 public:
  /// Unless `digested` is 0, a get reports the digest of so many bytes of its value.
  ReplyMeaning(const HttpProfile& profile, const std::vector<net::Endpoint>& nodes,
               std::size_t digested = 0);

  /// Everything but the operation's id.
  [[nodiscard]] load::Completion completion(const HttpReply& reply) const noexcept;
  /// The same for the response to a get.
  [[nodiscard]] load::Completion read_completion(const HttpReply& reply) const noexcept;

 private:
  [[nodiscard]] load::Completion outcome(const HttpReply& reply, const Sign& ok) const noexcept;
  [[nodiscard]] load::Completion by_status(const HttpReply& reply) const noexcept;
  [[nodiscard]] std::uint64_t value_in(std::string_view body) const noexcept;
  /// The node that a text begins with: an id, or an address of ours.
  [[nodiscard]] int node_at(std::string_view text) const noexcept;

  HttpProfile profile_;
  std::size_t digested_;
  std::vector<std::string> addresses_;  ///< By node, `host:port`.
};

}  // namespace raftperf::drivers
