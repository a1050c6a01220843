// SPDX-License-Identifier: Apache-2.0
#include "drivers/grpc/grpc_login.h"

#include <fmt/format.h>

namespace raftperf::drivers {
namespace {

constexpr int kUnauthenticated = 16;

/// `text`, escaped for a quoted string in a request template.
std::string escaped(const std::string& text) {
  std::string safe;
  for (const char c : text) {
    safe += c == '"' || c == '\\' || c == '{' ? fmt::format("\\{:03o}", c) : std::string(1, c);
  }
  return safe;
}

void fill_in(std::string& text, std::string_view what, const std::string& with) {
  if (const std::size_t at = text.find(what); at != std::string::npos) {
    text.replace(at, what.size(), with);
  }
}

bool says(const GrpcReply& reply, const std::string& part) {
  return !part.empty() && reply.message.find(part) != std::string_view::npos;
}

}  // namespace

Result<std::optional<GrpcLogin>> GrpcLogin::create(const Credentials& credentials,
                                                   const GrpcProfile& profile) {
  if (credentials.user.empty()) {
    return std::optional<GrpcLogin>();
  }
  if (profile.login.path.empty()) {
    return Error::invalid("user: this system's profile has no login (docs/DESCRIPTIONS.md)");
  }
  std::string text = profile.login.request;
  fill_in(text, "{user}", escaped(credentials.user));
  fill_in(text, "{password}", escaped(credentials.password));
  auto message = MessageTemplate::create(text, load::OperationKind::kSet, 0);
  if (!message) {  // The parser's error would quote the password.
    return Error::invalid(
        R"(login_request: not a valid message; example: '1: "{user}" 2: "{password}"')");
  }
  GrpcLogin login;
  login.user_ = credentials.user;
  login.profile_ = profile;
  login.message_ = *std::move(message);
  return std::optional(std::move(login));
}

Result<std::string> GrpcLogin::token(const GrpcReply& reply) const {
  std::string text(text_at(reply.body, profile_.login_token));
  if (text.empty() && !says(reply, profile_.login_disabled)) {
    return Error::bad_response("{}: {} (login as '{}')", grpc_status_name(reply.status),
                               reply.message, user_);
  }
  return text;
}

bool GrpcLogin::has_expired(const GrpcReply& reply) const noexcept {
  return reply.status == kUnauthenticated || says(reply, profile_.login_expired);
}

}  // namespace raftperf::drivers
