// SPDX-License-Identifier: Apache-2.0
#include "host/log_text.h"

#include <algorithm>
#include <fstream>
#include <nlohmann/json.hpp>
#include <vector>

#include "base/reply_text.h"

namespace raftperf::cluster {
namespace {

constexpr std::uint64_t kTailBytes = 8192;

}  // namespace

std::string last_line(std::string_view text) {
  while (!text.empty() && static_cast<unsigned char>(text.back()) <= ' ') {
    text.remove_suffix(1);
  }
  const std::size_t end = text.rfind('\n');
  return std::string(end == std::string_view::npos ? text : text.substr(end + 1));
}

std::string log_tail(const std::filesystem::path& log, int lines) {
  std::ifstream input(log, std::ios::binary | std::ios::ate);
  if (!input) {
    return "    (no log)";
  }
  const auto size = static_cast<std::uint64_t>(std::max<std::streamoff>(0, input.tellg()));
  input.seekg(static_cast<std::streamoff>(size - std::min(size, kTailBytes)));
  std::vector<std::string> all;
  std::string line;
  while (std::getline(input, line)) {
    all.push_back("    " + line);
  }
  if (all.empty()) {
    return "    (the log is empty)";
  }
  std::string text;
  const auto count = std::min(all.size(), static_cast<std::size_t>(lines));
  for (auto i = all.end() - static_cast<std::ptrdiff_t>(count); i != all.end(); ++i) {
    text += (text.empty() ? "" : "\n") + *i;
  }
  return text;
}

std::string log_head_and_tail(const std::filesystem::path& log, int first, int last) {
  std::ifstream input(log, std::ios::binary);
  std::string head;
  int count = 0;
  for (std::string line; count <= first + last && std::getline(input, line);) {
    head += ++count <= first ? "    " + line.substr(0, kTailBytes) + "\n" : "";
  }
  return count <= first + last ? log_tail(log, first + last)
                               : head + "    ...\n" + log_tail(log, last);
}

std::optional<ReadyLine> find_ready_line(const std::filesystem::path& log, std::uint64_t offset) {
  std::ifstream input(log, std::ios::binary);
  input.seekg(static_cast<std::streamoff>(offset));
  // A line whose end has yet to be written is the last one.
  for (std::string line; std::getline(input, line) && !input.eof();) {
    if (line.find("ready") == std::string::npos) {
      continue;  // Some servers log in JSON, and much.
    }
    const auto json = nlohmann::json::parse(line, nullptr, false);
    if (json.is_object() && json.value("event", nlohmann::json()) == "ready") {
      const auto notice = json.value("notice", nlohmann::json());
      return ReadyLine{.run_token = whole_number(json, "run_token"),
                       .notice = notice.is_string() ? notice.get<std::string>() : ""};
    }
  }
  return std::nullopt;
}

}  // namespace raftperf::cluster
