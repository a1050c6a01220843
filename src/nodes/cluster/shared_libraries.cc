// SPDX-License-Identifier: Apache-2.0
#include "cluster/shared_libraries.h"

#include <fstream>
#include <sstream>

#include "host/process.h"

namespace raftperf::cluster {

bool is_elf(const std::filesystem::path& file) {
  constexpr std::string_view kMagic = "\x7f\x45LF";
  std::string beginning(kMagic.size(), '\0');
  std::ifstream(file, std::ios::binary).read(beginning.data(), std::ssize(beginning));
  return beginning == kMagic;
}

Result<std::vector<std::filesystem::path>> shared_libraries(
    const std::filesystem::path& program, const std::map<std::string, std::string>& environment) {
  std::vector<std::filesystem::path> libraries;
  if (!is_elf(program)) {
    return libraries;
  }
  CommandOptions options;
  options.environment = environment;
  options.environment["LC_ALL"] = "C";
  const auto listed = output_of({"ldd", program.string()}, options);
  if (!listed && listed.error().find("not a dynamic executable") == std::string::npos) {
    return listed.failure().prefixed("ldd: ");
  }
  // "libfmt.so.9 => /lib/libfmt.so.9 (0x...)", "/lib64/ld-linux-x86-64.so.2 (0x...)"
  std::istringstream lines(listed ? *listed : "");
  for (std::string line; std::getline(lines >> std::ws, line);) {
    const std::string entry = line.substr(0, line.rfind(" (0x"));
    const std::size_t arrow = entry.find(" => ");
    const std::string path = arrow == std::string::npos ? entry : entry.substr(arrow + 4);
    if (path == "not found") {
      return Error::not_found("{} needs {}, which is not on this machine",
                              program.filename().string(), entry.substr(0, arrow));
    }
    if (path.starts_with('/')) {
      libraries.emplace_back(path);
    }
  }
  return libraries;
}

}  // namespace raftperf::cluster
