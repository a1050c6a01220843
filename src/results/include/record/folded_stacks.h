// SPDX-License-Identifier: Apache-2.0
//
// The text format of flame graph tools: "main;serve;write 12", one call stack a line.
#pragma once

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"

namespace raftperf::record {

/// Samples by stack. The frames of a stack are joined by semicolons, the outermost first.
using FoldedStacks = std::map<std::string, std::uint64_t>;

inline constexpr std::string_view kKernelSuffix = "_[k]";
/// The outermost frames of a wall-clock profile. A waiting stack ends with the call that waits.
inline constexpr std::string_view kRunningFrame = "[running]";
inline constexpr std::string_view kWaitingFrame = "[waiting]";
inline constexpr std::string_view kIdleFrame = "[idle]";
inline constexpr std::size_t kFoldedBytesMax = 2U << 20U;

/// Views into `stack`, the outermost first.
std::vector<std::string_view> frames_of(std::string_view stack);
/// False for code without a symbol, which is named for its file: "[libc.so.6]".
bool is_named(std::string_view frame);

std::uint64_t total_samples(const FoldedStacks& stacks);

/// To fit the limit, the rarest stacks lose their callers and then their own name; no sample is
/// lost. REQUIRES: `bytes_max` is at least 100.
std::string folded_text(FoldedStacks stacks, std::size_t bytes_max = kFoldedBytesMax);

/// An error names the file, and the line that is not a stack with a count.
Result<FoldedStacks> read_folded_stacks(const std::filesystem::path& path);

}  // namespace raftperf::record
