// SPDX-License-Identifier: Apache-2.0
#include "base/error.h"

#include <cstring>
#include <ostream>

#include "base/enum_name.h"

namespace raftperf {
namespace {

constexpr std::string_view kBeforeAdvice = "; ";

}  // namespace

std::ostream& operator<<(std::ostream& stream, ErrorCode code) {
  return stream << enum_name(
             code, {"ok", "invalid", "not_found", "unsupported", "conflict", "io", "unavailable",
                    "bad_response", "refused", "no_ledger", "interrupted", "unspecified"});
}

Error ErrorFactory::operator()(std::string problem) const { return {std::move(problem), code}; }

std::string Error::problem() const {
  return message.substr(
      0, message.size() - (advice_size > 0 ? advice_size + kBeforeAdvice.size() : 0));
}

std::string Error::advice() const { return message.substr(message.size() - advice_size); }

Error Error::advise(std::string_view text) const {
  Error error = *this;
  if (!text.empty()) {
    error.message.append(kBeforeAdvice).append(text);
    error.advice_size += text.size() + (advice_size > 0 ? kBeforeAdvice.size() : 0);
  }
  return error;
}

Error Error::prefixed(std::string_view text) const {
  return {std::string(text) + message, code, advice_size};
}

Error system_error(const std::string& what, int number) {
  return Error::io(what + ": " + std::strerror(number));
}

}  // namespace raftperf
