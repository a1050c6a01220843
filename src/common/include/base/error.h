// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <fmt/core.h>

#include <cerrno>
#include <cstddef>
#include <cstdint>
#include <iosfwd>
#include <string>
#include <string_view>
#include <utility>

namespace raftperf {

/// The kind of an error. Decisions depend on this, and never on the text.
enum class ErrorCode : std::uint8_t {
  kOk,
  kInvalid,      ///< An option, a setting or a file of the user is wrong.
  kNotFound,     ///< A file, program, system or cluster does not exist.
  kUnsupported,  ///< The system, protocol or machine cannot do what was asked.
  kConflict,     ///< A port, directory or cluster is in use.
  kIo,           ///< The operating system or a helper program failed.
  kUnavailable,  ///< A node or a supervisor did not respond, or did not succeed in time.
  kBadResponse,  ///< A response is malformed or reports an error.
  kRefused,      ///< The cluster refuses the workload, and a new cluster would refuse it too.
  kNoLedger,     ///< The nodes cannot list their writes, which the requested check needs.
  kInterrupted,
  kUnspecified,  ///< It was made from a message alone, as a plug-in may do.
};

std::ostream& operator<<(std::ostream& stream, ErrorCode code);

struct Error;

/// Makes errors of one code, from a text or from the arguments of `fmt::format`.
struct ErrorFactory {
  ErrorCode code;

  Error operator()(std::string problem) const;
  template <typename First, typename... Rest>
  Error operator()(fmt::format_string<First, Rest...> format, First&& first, Rest&&... rest) const;
};

/// Why something could not be done, and how to correct it:
/// `Error::invalid("--burst {}: too large", burst).advise("use at most {}", limit)`.
struct Error {
  /// One line for a person, without a final dot: the problem, and then any advice after "; ".
  std::string message;
  ErrorCode code = ErrorCode::kUnspecified;
  std::size_t advice_size = 0;  ///< The number of bytes at the end of `message` that are advice.

  static constexpr ErrorFactory invalid{ErrorCode::kInvalid};
  static constexpr ErrorFactory not_found{ErrorCode::kNotFound};
  static constexpr ErrorFactory unsupported{ErrorCode::kUnsupported};
  static constexpr ErrorFactory conflict{ErrorCode::kConflict};
  static constexpr ErrorFactory io{ErrorCode::kIo};
  static constexpr ErrorFactory unavailable{ErrorCode::kUnavailable};
  static constexpr ErrorFactory bad_response{ErrorCode::kBadResponse};
  static constexpr ErrorFactory refused{ErrorCode::kRefused};
  static constexpr ErrorFactory interrupted{ErrorCode::kInterrupted};

  /// The message without the advice.
  [[nodiscard]] std::string problem() const;
  /// Empty if there is none.
  [[nodiscard]] std::string advice() const;

  /// This error with more advice. Empty advice changes nothing.
  [[nodiscard]] Error advise(std::string_view text) const;
  template <typename First, typename... Rest>
  [[nodiscard]] Error advise(fmt::format_string<First, Rest...> format, First&& first,
                             Rest&&... rest) const {
    return advise(fmt::vformat(format, fmt::make_format_args(first, rest...)));
  }

  /// This error after a text that says what it is about, such as "--nodes: ".
  [[nodiscard]] Error prefixed(std::string_view text) const;
  template <typename First, typename... Rest>
  [[nodiscard]] Error prefixed(fmt::format_string<First, Rest...> format, First&& first,
                               Rest&&... rest) const {
    return prefixed(fmt::vformat(format, fmt::make_format_args(first, rest...)));
  }

  /// This error with another code.
  [[nodiscard]] Error as(ErrorCode other) const { return {message, other, advice_size}; }
};

template <typename First, typename... Rest>
Error ErrorFactory::operator()(fmt::format_string<First, Rest...> format, First&& first,
                               Rest&&... rest) const {
  return (*this)(fmt::vformat(format, fmt::make_format_args(first, rest...)));
}

/// What the operating system has refused, and why: "results: Permission denied". `number` is an
/// errno.
Error system_error(const std::string& what, int number = errno);

}  // namespace raftperf
