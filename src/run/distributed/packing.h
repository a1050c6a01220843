// SPDX-License-Identifier: Apache-2.0
//
// Values as bytes for another raftperf process, written and read by cereal.
#pragma once

#include <cereal/archives/portable_binary.hpp>
#include <cereal/types/array.hpp>
#include <cereal/types/chrono.hpp>
#include <cereal/types/map.hpp>
#include <cereal/types/optional.hpp>
#include <cereal/types/string.hpp>
#include <cereal/types/vector.hpp>
#include <exception>
#include <sstream>
#include <string>
#include <string_view>

#include "base/check.h"
#include "base/result.h"

namespace raftperf::run {

template <typename... T>
std::string pack(const T&... values) {
  std::ostringstream bytes;
  cereal::PortableBinaryOutputArchive archive(bytes);
  archive(values...);
  return bytes.str();
}

/// Reads the first values that `pack` wrote.
template <typename... T>
Result<void> try_unpack(std::string_view bytes, T&... values) {
  try {
    std::istringstream stream{std::string(bytes)};
    cereal::PortableBinaryInputArchive archive(stream);
    archive(values...);
    return {};
  } catch (const std::exception& error) {
    return Error::bad_response(error.what());
  }
}

/// Unpacks bytes from this same build, where a mismatch is a bug.
template <typename... T>
void unpack(std::string_view bytes, T&... values) {
  CHECK(try_unpack(bytes, values...).ok());
}

}  // namespace raftperf::run

/// Serialises a struct. The list names all its members in order, so a new member is a compile error
/// here instead of a value that a client silently lacks. Use it in namespace cereal.
#define RAFTPERF_FIELDS(Type, ...)                                             \
  template <typename Archive>                                                  \
  void serialize(Archive& archive, std::add_lvalue_reference_t<Type> object) { \
    auto& [__VA_ARGS__] = object;                                              \
    archive(__VA_ARGS__);                                                      \
  }
