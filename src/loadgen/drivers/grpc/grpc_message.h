// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "drivers/http/http_message.h"
#include "load/completion.h"
#include "workload/operation.h"

namespace raftperf::drivers {

/// Numbers of fields, from a message into the messages in it.
using FieldPath = std::vector<std::uint32_t>;

/// The first field at `path` in a message of protobuf: a number, or the decimal number that a text
/// is; 0 where there is none, as protobuf has it. Reads nothing outside of `message`.
std::uint64_t number_at(std::span<const std::byte> message, std::span<const std::uint32_t> path);
/// The first text or bytes at `path`; empty where there are none.
std::string_view text_at(std::span<const std::byte> message, std::span<const std::uint32_t> path);

/// A request as bytes of protobuf, encoded once: what changes with an operation has a fixed place
/// and length in it, so a request is written by a few copies.
///
/// It is described by numbers of fields, as `protoc --decode_raw` prints a message:
/// `1: "raftperf/{key}" 2 { 1: 7 }` (systems/README.md).
class MessageTemplate {
 public:
  /// The error is one line: what is wrong, and an example.
  static Result<MessageTemplate> create(std::string_view description, load::OperationKind operation,
                                        std::uint32_t value_size, KeyFormat keys = {});

  /// The message of an operation with a payload of `value_size` bytes; valid until the next call.
  std::span<const std::byte> fill(const load::Operation& operation) noexcept;
  [[nodiscard]] std::size_t size() const noexcept { return bytes_.size(); }

 private:
  friend class MessageParser;
  enum class Form : std::uint8_t { kVarint, kDecimal, kLetters };
  struct Place {
    std::size_t at;  ///< In `bytes_`.
    Field field;
    Form form;
    std::size_t size = 0;
  };

  std::vector<std::byte> bytes_;
  std::vector<Place> places_;
  std::uint32_t value_size_ = 0;
};

struct GrpcMethod {
  std::string path;     ///< "/package.Service/Method"; empty: there is none.
  std::string request;  ///< As MessageTemplate has it.
};

/// What a service said about one call.
struct GrpcReply {
  load::OperationId id;
  const GrpcMethod* method = nullptr;  ///< That was called.
  int status = 0;                      ///< Of gRPC: 0 is OK.
  bool processed = true;               ///< False: HTTP/2 says that the server has not looked at it.
  std::string_view message;            ///< Why the status is not OK, decoded.
  std::span<const std::byte> body;     ///< The answer's protobuf message.
};

/// Which methods of a service to call over gRPC, and what their answers mean: the table
/// `[profiles.NAME.grpc]` of a system.toml, which systems/README.md describes.
struct GrpcProfile {
  GrpcMethod write;
  GrpcMethod get;      ///< May be missing.
  FieldPath swapped;   ///< Of a compare-and-set: not 0 if it compared equal.
  FieldPath value;     ///< Where the key's value is after that, and
  FieldPath mismatch;  ///< where it is if it did not.
  std::string leader;  ///< In a refusal's message: what stands before the leader's address.
  Sign not_leader;     ///< By what a refusal is recognised, as the next.
  Sign busy;
  Sign rejected;
  GrpcMethod login;  ///< Gives {user} with {password} a token. May be missing.
  FieldPath login_token;
  std::string login_expired;   ///< In a refusal that a new login cures, besides UNAUTHENTICATED.
  std::string login_disabled;  ///< In a login's refusal: the server needs none.
  FieldPath read_value;  ///< The value in a read's response; absent there if the key is missing.
  bool compares_versions = false;  ///< `{expected}` is a version of the key, not its value.
  load::OperationKind write_kind = load::OperationKind::kSet;
  std::size_t digested = 0;  ///< Unless it is 0, a get reports the digest of so many bytes.

  /// Reads and checks the table's keys. The error is one line: key, what is allowed.
  static Result<GrpcProfile> read(const std::map<std::string, std::string>& settings,
                                  load::OperationKind operation);

  /// What a reply means for the load generator. REQUIRES: `reply.method` is one of these.
  [[nodiscard]] load::Completion completion(const GrpcReply& reply) const noexcept;
};

/// "RESOURCE_EXHAUSTED" of 8.
std::string_view grpc_status_name(int status) noexcept;

}  // namespace raftperf::drivers
