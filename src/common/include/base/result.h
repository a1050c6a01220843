// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>
#include <string>
#include <utility>

#include "base/check.h"
#include "base/error.h"

namespace raftperf {

/// A value, or the reason why there is none.
template <typename T>
class [[nodiscard]] Result {
 public:
  Result(T value) : value_(std::move(value)) {}      // NOLINT: implicit on purpose
  Result(Error error) : error_(std::move(error)) {}  // NOLINT: implicit on purpose

  [[nodiscard]] bool ok() const noexcept { return value_.has_value(); }
  explicit operator bool() const noexcept { return ok(); }

  /// REQUIRES: ok().
  T& value() & {
    CHECK(ok());
    return *value_;
  }
  const T& value() const& {
    CHECK(ok());
    return *value_;
  }
  T&& value() && {
    CHECK(ok());
    return *std::move(value_);
  }
  T& operator*() & { return value(); }
  const T& operator*() const& { return value(); }
  T&& operator*() && { return std::move(*this).value(); }
  T* operator->() { return &value(); }
  const T* operator->() const { return &value(); }

  [[nodiscard]] ErrorCode code() const noexcept { return ok() ? ErrorCode::kOk : error_.code; }
  /// REQUIRES: !ok().
  [[nodiscard]] const Error& failure() const {
    CHECK(!ok());
    return error_;
  }
  /// The message of the failure. REQUIRES: !ok().
  [[nodiscard]] const std::string& error() const { return failure().message; }

 private:
  std::optional<T> value_;
  Error error_;
};

/// Done, or the reason why not.
template <>
class [[nodiscard]] Result<void> {
 public:
  Result() = default;
  Result(Error error) : error_(std::move(error)) {}  // NOLINT: implicit on purpose

  [[nodiscard]] bool ok() const noexcept { return !error_.has_value(); }
  explicit operator bool() const noexcept { return ok(); }
  [[nodiscard]] ErrorCode code() const noexcept { return ok() ? ErrorCode::kOk : error_->code; }
  [[nodiscard]] const Error& failure() const {
    CHECK(!ok());
    return *error_;
  }
  [[nodiscard]] const std::string& error() const { return failure().message; }

 private:
  std::optional<Error> error_;
};

}  // namespace raftperf

/// Passes an error on. `TRY(expression);` evaluates a `Result`; if that has an error, the enclosing
/// function returns the error, as it is. A value is not used.
#define TRY(...)                                              \
  do {                                                        \
    if (auto&& tried_result = (__VA_ARGS__); !tried_result) { \
      return tried_result.failure();                          \
    }                                                         \
  } while (false)

/// Passes an error on, or takes the value: `TRY_ASSIGN(auto x, expression);` returns like `TRY`, or
/// declares `x` with the value, which is moved. `x` may also be a variable that exists.
#define TRY_ASSIGN(declaration, ...) TRY_ASSIGN_AT(__LINE__, declaration, __VA_ARGS__)
// Two steps, because ## takes its operands as they are: the first turns __LINE__ into a number.
#define TRY_ASSIGN_AT(line, declaration, ...) TRY_ASSIGN_NAMED(line, declaration, __VA_ARGS__)
#define TRY_ASSIGN_NAMED(line, declaration, ...) \
  auto tried_result_##line = (__VA_ARGS__);      \
  if (!tried_result_##line) {                    \
    return tried_result_##line.failure();        \
  }                                              \
  declaration = *std::move(tried_result_##line)
