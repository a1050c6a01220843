// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <span>
#include <string>
#include <string_view>

namespace raftperf {
class TomlReader;
}

namespace raftperf::cluster {

/// A key of a system definition. The texts are Markdown.
struct DescriptionKey {
  std::string_view name;
  std::string_view fallback;  ///< What holds without it; empty: nothing.
  std::string_view meaning;
};

struct DescriptionTable {
  std::string_view path;  ///< "" for the top level. Capitals stand for any name: "knobs.NAME".
  std::string_view introduction;
  std::span<const DescriptionKey> keys;
  std::string_view remarks;
};

/// Every key that the parser may accept, in the order of the reference.
std::span<const DescriptionTable> description_tables();
/// REQUIRES: one of `description_tables` has that path.
std::span<const DescriptionKey> description_keys(std::string_view path);

/// Aborts unless the table lists the key: the parser must not know a key that the reference lacks.
void require_listed(std::string_view path, std::string_view key);
/// `TomlReader::finish`, after `require_listed` for each key that the reader was asked for.
void finish_table(TomlReader& reader, std::string_view path);

/// The content of docs/DESCRIPTIONS.md.
std::string description_reference();

}  // namespace raftperf::cluster
