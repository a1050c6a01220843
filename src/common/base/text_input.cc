// SPDX-License-Identifier: Apache-2.0
#include "base/text_input.h"

#include <fcntl.h>
#include <sys/stat.h>

#include <algorithm>
#include <array>

#include "base/files.h"
#include "base/text_encoding.h"

namespace raftperf {
namespace {

using namespace std::string_view_literals;

std::string too_large(const TextLimits& limits) {
  return "larger than the limit of " + std::to_string(limits.bytes / kMebibyte) +
         " MiB; check that it is the right file";
}

Result<void> check_lines(std::string_view text, const TextLimits& limits) {
  // An editor may have added a final LF.
  const std::string_view lines = text.substr(0, text.find_last_not_of("\r\n") + 1);
  if (lines.find('\n') == std::string_view::npos && lines.find('\r') != std::string_view::npos) {
    return Error::invalid("its lines end with CR").advise("save the file with LF or CRLF");
  }
  for (std::size_t at = 0, number = 1; at < text.size(); ++number) {
    const std::size_t end = std::min(text.find('\n', at), text.size());
    if (end - at > limits.line_bytes) {
      return Error::invalid("line " + std::to_string(number) + ": longer than the limit of " +
                            std::to_string(limits.line_bytes / kMebibyte) + " MiB")
          .advise("check that it is the right file");
    }
    if (number > limits.lines) {
      return Error::invalid("more than the limit of " + std::to_string(limits.lines) + " lines")
          .advise("shorten the file");
    }
    at = end + 1;
  }
  return {};
}

}  // namespace

Result<std::string> decode_text(std::string bytes, const TextLimits& limits) {
  if (bytes.size() > limits.bytes) {
    return Error::invalid(too_large(limits));
  }
  if (bytes.starts_with("\xFF\xFE") || bytes.starts_with("\xFE\xFF")) {
    Converted converted = convert_text(bytes, "UTF-16", "UTF-8");
    if (converted.used < bytes.size()) {
      return Error::invalid("unknown text encoding").advise("save the file as UTF-8");
    }
    bytes = std::move(converted.text);
  } else if (bytes.starts_with("\xEF\xBB\xBF")) {
    bytes.erase(0, 3);
  }
  TRY(check_lines(bytes, limits));
  return bytes;
}

Result<std::string> read_text_file(const std::filesystem::path& path, const TextLimits& limits) {
  const FileDescriptor fd(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  struct stat status {};
  if (!fd.valid() || ::fstat(fd.get(), &status) != 0) {
    return system_error(path);
  }
  const auto size = static_cast<std::size_t>(status.st_size);  // 0 for a pipe
  std::string bytes;
  std::array<char, 1 << 16> buffer;
  for (ssize_t count = -1; count != 0;) {
    count = ::read(fd.get(), buffer.data(), buffer.size());
    if (count < 0 && errno != EINTR) {
      return system_error(path);
    }
    const std::size_t added = count > 0 ? static_cast<std::size_t>(count) : 0;
    if (std::max(size, bytes.size() + added) > limits.bytes) {
      return Error::invalid(path.string() + ": " + too_large(limits));
    }
    bytes.append(buffer.data(), added);
  }
  auto text = decode_text(std::move(bytes), limits);
  if (!text) {
    return text.failure().prefixed(path.string() + ": ");
  }
  return text;
}

Result<void> check_utf8(std::string_view text) {
  // glibc also accepts codes above U+10FFFF, which Unicode has since excluded.
  const auto beyond = std::ranges::adjacent_find(text, [](unsigned char first, unsigned char next) {
    return first > 0xF4 || (first == 0xF4 && next >= 0x90);
  });
  const std::size_t at = convert_text({text.begin(), beyond}, "UTF-8", "UTF-8").used;
  if (at == text.size()) {
    return {};
  }
  return Error::invalid("line " + std::to_string(line_number_at(text, at)) +
                        ": unknown text encoding")
      .advise("save the file as UTF-8");
}

std::size_t line_number_at(std::string_view text, std::size_t offset) {
  const std::string_view before = text.substr(0, offset);
  return 1 + static_cast<std::size_t>(std::count(before.begin(), before.end(), '\n'));
}

std::string_view strip_blanks(std::string_view text) {
  const auto is_visible = [](char c) { return c > ' ' && c <= '~'; };
  std::size_t before = 0;
  while (!text.empty() && before != text.size() &&
         !(is_visible(text.front()) && is_visible(text.back()))) {
    before = text.size();
    for (const std::string_view blank : {" "sv, "\t"sv, "\r"sv, "\u00A0"sv, "\uFEFF"sv}) {
      text.remove_prefix(text.starts_with(blank) ? blank.size() : 0);
      text.remove_suffix(text.ends_with(blank) ? blank.size() : 0);
    }
  }
  return text;
}

}  // namespace raftperf
