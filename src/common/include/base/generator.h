// SPDX-License-Identifier: Apache-2.0
//
// A coroutine that yields values on demand, as C++23's std::generator does.
#pragma once

#include <coroutine>
#include <memory>
#include <optional>
#include <utility>

namespace raftperf {

/// `co_yield` takes a value, or another generator and then yields all of its values. Nothing runs
/// before the first `next`, and a generator may be destroyed before its end.
///
/// gcc before 13 destroys a braced temporary or a lambda twice if it stands in the operand of
/// `co_yield`, so give it a name first.
template <typename T>
class [[nodiscard]] Generator {
 public:
  struct promise_type {
    Generator get_return_object() { return Generator(Handle::from_promise(*this)); }
    std::suspend_always initial_suspend() noexcept { return {}; }
    std::suspend_always final_suspend() noexcept { return {}; }
    void return_void() noexcept {}
    void unhandled_exception() { throw; }

    std::suspend_always yield_value(T yielded) {
      value.emplace(std::move(yielded));
      return {};
    }
    std::suspend_always yield_value(Generator&& nested) {
      inner = std::make_unique<Generator>(std::move(nested));
      return {};
    }

    std::optional<T> value{};
    std::unique_ptr<Generator> inner{};
  };

  Generator(Generator&& other) noexcept : handle_(std::exchange(other.handle_, nullptr)) {}
  Generator& operator=(Generator&&) = delete;
  ~Generator() {
    if (handle_) {
      handle_.destroy();
    }
  }

  /// Runs the coroutine up to its next value. None once it has ended.
  std::optional<T> next() {
    promise_type& promise = handle_.promise();
    while (!promise.value) {
      if (std::optional<T> nested = promise.inner ? promise.inner->next() : std::nullopt) {
        return nested;
      }
      promise.inner.reset();
      if (handle_.done()) {
        return std::nullopt;
      }
      handle_.resume();
    }
    return std::exchange(promise.value, std::nullopt);
  }

 private:
  using Handle = std::coroutine_handle<promise_type>;

  explicit Generator(Handle handle) : handle_(handle) {}

  Handle handle_;
};

}  // namespace raftperf
