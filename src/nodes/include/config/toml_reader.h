// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <toml++/toml.h>

#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"

namespace raftperf {

/// Parses a file; `name` is what an error calls it: `name:line: what is wrong`.
Result<toml::table> read_toml(const std::filesystem::path& file, const std::string& name);
/// Parses a text.
Result<toml::table> parse_toml(std::string_view text, const std::string& name);

/// A string, number or boolean as text, as a flag would have it; nothing for a list or a table.
std::optional<std::string> toml_text(const toml::node& node, std::string_view yes = "on",
                                     std::string_view no = "off");

/// A mistake at a node of a file: `file:line: key: what is wrong`.
Error toml_mistake(const std::string& file, const toml::node& node, std::string_view key,
                   std::string_view what);

/// Reads the keys of one TOML table, and notices the keys that nobody asked for.
///
/// After a mistake every answer is a harmless default, so that the caller looks at the
/// mistakes once, at the end. A message has the form
/// `file:line: key: what is wrong; what is allowed`.
class TomlReader {
 public:
  /// Shared by all readers of a file.
  struct Mistakes {
    std::vector<std::string> unknown_keys;  ///< Often the reason of the others.
    std::vector<std::string> others;
    std::vector<std::string> failed_keys;  ///< Only a key's first mistake is kept.

    /// All of them, one per line.
    [[nodiscard]] Result<void> report() const;
  };

  struct Range {
    std::int64_t min = 0;
    std::int64_t max = 0;
  };

  /// Everything is borrowed. `prefix` is "" for the file's own table, else "start.".
  TomlReader(const toml::table& table, std::string file, std::string prefix, Mistakes& mistakes)
      : table_(table), file_(std::move(file)), prefix_(std::move(prefix)), mistakes_(mistakes) {}

  /// `allowed` finishes the sentence where the key is missing or of another type.
  std::string required_text(std::string_view key, std::string_view allowed);
  std::string text(std::string_view key, std::string_view fallback);
  std::string one_of(std::string_view key, const std::vector<std::string>& words,
                     std::string_view fallback = "");
  std::optional<std::int64_t> integer(std::string_view key, Range range);
  std::int64_t required_integer(std::string_view key, Range range);
  std::vector<std::string> texts(std::string_view key);
  /// Integer, float, boolean or string, as text.
  std::string scalar(std::string_view key);
  /// All keys of this table with their scalar values as text.
  std::map<std::string, std::string> all_scalars();

  /// The reader of a table below this one; nothing if there is no such key.
  std::optional<TomlReader> table(std::string_view key);
  /// The keys of this table whose values are tables, in alphabetical order.
  std::vector<std::string> table_keys();
  [[nodiscard]] bool has(std::string_view key) const { return table_.contains(key); }

  [[nodiscard]] const std::vector<std::string>& asked_keys() const { return known_; }

  /// Call last: a key that was never asked for is a mistake.
  void finish();

  /// Notes a mistake at a key of this table.
  void fail(std::string_view key, std::string_view what);

 private:
  const toml::node* find(std::string_view key);
  [[nodiscard]] Error describe(std::string_view key, std::string_view what) const;

  const toml::table& table_;
  std::string file_;
  std::string prefix_;
  Mistakes& mistakes_;
  std::vector<std::string> known_;
};

}  // namespace raftperf
