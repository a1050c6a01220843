// SPDX-License-Identifier: Apache-2.0
#include "observe/go_symbols.h"

#include <elf.h>

#include <algorithm>
#include <cstring>
#include <iterator>

#include "base/files.h"

namespace raftperf::observe {
namespace {

/// Zero beyond the end.
template <typename T>
T value_at(std::string_view bytes, std::uint64_t offset) {
  T value{};
  if (offset <= bytes.size() && sizeof value <= bytes.size() - offset) {
    std::memcpy(&value, bytes.data() + offset, sizeof value);
  }
  return value;
}

std::string_view bytes_from(std::string_view bytes, std::uint64_t offset) {
  return bytes.substr(std::min<std::uint64_t>(offset, bytes.size()));
}

std::string_view name_at(std::string_view bytes, std::uint64_t offset) {
  const std::string_view rest = bytes_from(bytes, offset);
  return rest.substr(0, rest.find('\0'));
}

/// pcHeader of Go's runtime/symtab.go. The offsets count from its start.
struct GoTableHeader {
  std::uint32_t magic;
  std::uint16_t padding;
  std::uint8_t instruction_bytes;
  std::uint8_t pointer_bytes;
  std::uint64_t functions;
  std::uint64_t files;
  std::uint64_t text;
  std::uint64_t names_offset;
  std::uint64_t units_offset;
  std::uint64_t files_offset;
  std::uint64_t values_offset;
  std::uint64_t functions_offset;
};

}  // namespace

GoSymbols parse_go_symbols(std::string_view table, std::uint64_t text) {
  constexpr std::uint32_t kGo118 = 0xfffffff0;
  constexpr std::uint32_t kGo120 = 0xfffffff1;
  constexpr std::uint64_t kEntryBytes = 8;  // The offsets of a function's code and metadata.
  const auto header = value_at<GoTableHeader>(table, 0);
  const std::string_view functions = bytes_from(table, header.functions_offset);
  if ((header.magic != kGo118 && header.magic != kGo120) || header.pointer_bytes != 8 ||
      header.functions >= functions.size() / kEntryBytes) {
    return {};
  }
  const std::uint64_t start = header.text != 0 ? header.text : text;
  const std::string_view names = bytes_from(table, header.names_offset);
  GoSymbols symbols;
  for (std::uint64_t i = 0; i <= header.functions; ++i) {
    const std::uint64_t description = value_at<std::uint32_t>(functions, i * kEntryBytes + 4);
    const auto name = value_at<std::uint32_t>(functions, description + 4);
    symbols[start + value_at<std::uint32_t>(functions, i * kEntryBytes)] =
        i < header.functions ? name_at(names, name) : "";
  }
  return symbols;
}

GoSymbols read_go_symbols(const std::filesystem::path& program) {
  std::error_code ignored;
  const auto file =
      std::filesystem::is_regular_file(program, ignored) ? read_file(program) : Error{};
  if (!file || !file->starts_with(ELFMAG)) {
    return {};
  }
  const auto elf = value_at<Elf64_Ehdr>(*file, 0);
  const auto section = [&](std::uint64_t i) {
    return value_at<Elf64_Shdr>(*file, elf.e_shoff + i * sizeof(Elf64_Shdr));
  };
  std::string_view table;
  std::uint64_t text = 0;
  for (std::uint64_t i = 0; i < elf.e_shnum; ++i) {
    const Elf64_Shdr each = section(i);
    const std::string_view name = name_at(*file, section(elf.e_shstrndx).sh_offset + each.sh_name);
    if (name.ends_with(".gopclntab")) {
      table = bytes_from(*file, each.sh_offset).substr(0, each.sh_size);
    } else if (name == ".text") {
      text = each.sh_addr;
    }
  }
  return parse_go_symbols(table, text);
}

GoSymbols aligned(const GoSymbols& symbols,
                  const std::map<std::uint64_t, std::uint64_t>& outermost) {
  constexpr std::uint64_t kPageBytes = 4096;
  constexpr std::uint64_t kInstructionBytesMax = 4;
  const auto goexit = std::ranges::find(symbols, "runtime.goexit", &GoSymbols::value_type::second);
  if (goexit == symbols.end()) {
    return {};
  }
  // Programs are mapped by pages, and goroutines return to the second instruction of goexit.
  std::uint64_t shift = 0;
  std::uint64_t most = 0;
  for (const auto& [address, samples] : outermost) {
    // Both this and `shift` are modulo 2^64.
    const std::uint64_t distance = address - goexit->first;
    if (distance % kPageBytes <= kInstructionBytesMax && samples > most) {
      shift = distance - distance % kPageBytes;
      most = samples;
    }
  }
  if (most == 0) {
    return {};
  }
  GoSymbols moved;
  for (const auto& [address, name] : symbols) {
    moved.emplace(address + shift, name);
  }
  return moved;
}

std::string_view function_at(const GoSymbols& symbols, std::uint64_t address) {
  const auto next = symbols.upper_bound(address);
  return next == symbols.begin() ? std::string_view() : std::prev(next)->second;
}

}  // namespace raftperf::observe
