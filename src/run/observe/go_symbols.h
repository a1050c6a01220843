// SPDX-License-Identifier: Apache-2.0
//
// The function names of a Go program. Stripping leaves them in the table that the runtime needs for
// stack traces (.gopclntab), which perf does not read.
#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <string>
#include <string_view>

namespace raftperf::observe {

/// Names by the address at which each function begins. The last entry ends the code and has no
/// name.
using GoSymbols = std::map<std::uint64_t, std::string>;

/// Empty unless this is a table of Go 1.18 or later for 64 bits. `text` is the address of the
/// program's code, for a table that does not state it.
GoSymbols parse_go_symbols(std::string_view table, std::uint64_t text);

/// Empty unless the file is such a program.
GoSymbols read_go_symbols(const std::filesystem::path& program);

/// Moves the symbols to the addresses of a profile, which are file offsets or virtual addresses,
/// depending on perf's version. `outermost` counts the samples by their outermost address, which in
/// a goroutine is in runtime.goexit. Empty if no address fits.
GoSymbols aligned(const GoSymbols& symbols,
                  const std::map<std::uint64_t, std::uint64_t>& outermost);

/// Empty outside the code.
std::string_view function_at(const GoSymbols& symbols, std::uint64_t address);

}  // namespace raftperf::observe
