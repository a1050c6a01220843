// SPDX-License-Identifier: Apache-2.0
#include "cluster/server_checksum.h"

#include <algorithm>
#include <set>

#include "cluster/push.h"
#include "config/placeholders.h"
#include "config/server_choice.h"

namespace raftperf::cluster {
namespace {

namespace fs = std::filesystem;

/// `text` may begin with the placeholder of a folder.
fs::path path_of(const std::string& text, const Placeholders& folders) {
  const auto folder = folders.find(leading_placeholder(text));
  return folder == folders.end() ? fs::path(text)
                                 : fs::path(folder->second) / text.substr(text.find('/') + 1);
}

std::set<fs::path> files_in(const fs::path& path) {
  std::error_code code;
  if (fs::is_regular_file(path, code)) {
    return {path};
  }
  std::set<fs::path> files;
  for (fs::recursive_directory_iterator entry(path, code), end; !code && entry != end;
       entry.increment(code)) {
    if (std::error_code ignored; entry->is_regular_file(ignored)) {
      files.insert(entry->path());
    }
  }
  return files;
}

}  // namespace

std::string server_checksum(const SystemDescriptor& system, const fs::path& build,
                            bool is_on_fleet) {
  const Availability found = find_executable(system, build);
  if (!found.built || (is_on_fleet && is_installed_on_nodes(system, build))) {
    return "";
  }
  const Placeholders folders = folder_placeholders(system, fs::absolute(build));
  std::vector<fs::path> files{found.executable};
  for (const std::string& entry : system.files) {
    std::ranges::copy(files_in(path_of(entry, folders)), std::back_inserter(files));
  }
  // Other arguments may name files that the server writes.
  const auto operand = std::find_if(system.command.begin() + 1, system.command.end(),
                                    [](const std::string& word) { return !word.starts_with('-'); });
  if (std::error_code ignored; operand != system.command.end() &&
                               (operand == system.command.begin() + 1 || operand[-1] == "-jar") &&
                               fs::is_regular_file(path_of(*operand, folders), ignored)) {
    files.push_back(path_of(*operand, folders));
  }
  std::string checksums;
  for (const fs::path& file : files) {
    const auto checksum = checksum_of_program(file);
    if (!checksum) {
      return "";
    }
    checksums += *checksum;
  }
  return files.size() == 1 ? checksums : checksum_of(checksums);
}

}  // namespace raftperf::cluster
