// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "base/result.h"
#include "config/system_descriptor.h"
#include "host/fleet.h"
#include "host/host.h"
#include "host/process.h"

namespace raftperf::cluster {

/// What a machine of a fleet needs to run a system: programs, the shared libraries that they
/// need, and the system's folder. A bundle brings a C library of its own, for machines whose
/// own is older than the one that the programs were linked with.
///
///   bin/       a launcher for each program; driver plug-ins
///   programs/  the programs themselves
///   lib/       shared libraries, without the C library's
///   libc/      the C library and its loader
///   systems/   the system's folder, with its build-id
struct Bundle {
  struct File {
    std::filesystem::path source;
    std::filesystem::path target;  ///< Relative to the bundle's folder.
  };

  std::vector<File> files;
  std::string id;            ///< Changes with the content of any file.
  std::string c_library;     ///< Lowest version that runs it, e.g. "2.36".
  std::string cxx_library;   ///< The same for libstdc++, which is always in lib/.
  std::string loader;        ///< Name of the loader in libc/.
  std::string architecture;  ///< As of `uname -m`.
  std::uint64_t bytes = 0;
};

/// Whether each node of a fleet has its own copy of the executable, such as a packaged etcd.
bool is_installed_on_nodes(const SystemDescriptor& system, const std::filesystem::path& build);

/// Whether this machine has everything that it must send to a fleet.
Availability find_for_fleet(SystemDescriptor system, const std::filesystem::path& build);

/// Finds what a system needs. An Error names what is not built, or which library is missing.
Result<Bundle> make_bundle(const SystemDescriptor& system, const std::filesystem::path& build);

/// Packs a bundle as a compressed tar archive.
Result<void> pack(const Bundle& bundle, const std::filesystem::path& archive,
                  const Interrupted& interrupted);

/// Whether version `a` ("2.36") is older than `b`; "" is older than all.
bool is_older(const std::string& a, const std::string& b);

/// The highest version of a symbol group ("GLIBC_") that a program or library asks for; "" if
/// it asks for none.
std::string highest_version(const std::string& content, std::string_view group);

/// Where the system's executable lies on a machine whose bundle is in `folder`. A program that
/// is neither in the build folder nor in the system's (java) is expected at the same place.
std::string remote_executable(const SystemDescriptor& system, const std::filesystem::path& build,
                              const std::string& folder);

/// An Error, to follow a machine's name, where that machine cannot execute the bundle's programs.
Result<void> check_architecture(const Bundle& bundle, const Facts& facts);

/// Which C library the programs of a machine run with.
enum class CLibrary : std::uint8_t {
  kAuto,  ///< The machine's, unless that is too old.
  kOurs,  ///< The one of the machine that they were built on.
};

struct PushOptions {
  std::string system;
  std::filesystem::path archive;  ///< Where the packed bundle goes.
  CLibrary c_library = CLibrary::kAuto;
  Notice notice = kNobody;
  Interrupted interrupted;
};

/// Brings a bundle to every machine that does not have it. What runs there goes on with the
/// files it has open.
Result<void> push(const Hosts& hosts, const std::vector<Facts>& facts, const Bundle& bundle,
                  const PushOptions& options);

/// An Error where a machine has another build of the system than `bundle`, or none: numbers
/// would be taken for those of a program that did not run.
Result<void> check_pushed(const Hosts& hosts, const std::vector<Facts>& facts,
                          const SystemDescriptor& system, const Bundle& bundle);

/// Compares .env with the machines, and also the ports and libraries of a system. `runs` says that
/// the system runs there now, so that its ports are taken by itself.
std::vector<Difference> compare(const Inventory& inventory, const std::vector<Facts>& facts,
                                const SystemDescriptor& system, const Bundle& bundle, bool runs);

}  // namespace raftperf::cluster
