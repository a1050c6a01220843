// SPDX-License-Identifier: Apache-2.0
#include "plan/place.h"

#include <cstdlib>

namespace raftperf::run {

Place Place::find() {
  Place place;
  std::error_code ignored;
  // On a machine of a fleet a launcher starts us, maybe through a loader of its own.
  const char* program = std::getenv("RAFTPERF_PROGRAM");
  place.executable = program != nullptr ? std::filesystem::path(program)
                                        : std::filesystem::read_symlink("/proc/self/exe", ignored);
  place.build = place.executable.parent_path();
  place.root = std::filesystem::current_path(ignored);
  for (auto folder = place.build; folder.has_relative_path(); folder = folder.parent_path()) {
    // The file, since a build folder has a systems/ too.
    if (std::filesystem::is_regular_file(folder / "systems" / "README.md", ignored)) {
      place.root = folder;
      break;
    }
  }
  if (const char* root = std::getenv("RAFTPERF_ROOT"); root != nullptr) {
    place.root = root;
  }
  const char* env = std::getenv("RAFTPERF_ENV");
  place.env = env != nullptr              ? std::filesystem::path(env)
              : place.root == place.build ? std::filesystem::current_path(ignored) / ".env"
                                          : place.root / ".env";
  return place;
}

}  // namespace raftperf::run
