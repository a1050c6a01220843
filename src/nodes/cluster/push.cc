// SPDX-License-Identifier: Apache-2.0
#include "cluster/push.h"

#include <fmt/format.h>
#include <sys/utsname.h>

#include <algorithm>
#include <array>
#include <cstring>
#include <fstream>
#include <functional>
#include <set>
#include <sstream>
#include <system_error>

#include "base/files.h"
#include "cluster/shared_libraries.h"
#include "config/placeholders.h"
#include "config/system_descriptor.h"
#include "host/shell_text.h"

namespace raftperf::cluster {
namespace {

namespace fs = std::filesystem;

constexpr std::chrono::milliseconds kPackTimeout{120'000};
constexpr std::string_view kElf = "\x7f\x45LF";

/// The parts of the GNU C library: they work only together and with its loader.
constexpr std::array kCLibrary{"ld-linux",    "libc.",   "libm.",  "libmvec.",
                               "libpthread.", "libdl.",  "librt.", "libresolv.",
                               "libutil.",    "libanl.", "libnsl."};

bool is_c_library(const std::string& name) {
  return std::ranges::any_of(kCLibrary, [&](const char* part) { return name.starts_with(part); });
}

/// Collects files without repeating one, and what they say of themselves.
class Collector {
 public:
  explicit Collector(Bundle& bundle) : bundle_(bundle) {}

  void add(const fs::path& source, const fs::path& target) {
    if (!targets_.insert(target.string()).second) {
      return;
    }
    const auto read = read_file(source);
    const std::string content = read ? *read : "";
    bundle_.files.push_back({.source = source, .target = target});
    bundle_.bytes += content.size();
    mix(target.string());
    mix(content);
    if (target.begin()->string() == "libc" || !content.starts_with(kElf)) {
      return;
    }
    raise(bundle_.c_library, highest_version(content, "GLIBC_"));
    if (!target.filename().string().starts_with("libstdc++")) {
      raise(bundle_.cxx_library, highest_version(content, "GLIBCXX_"));
    }
  }

  /// A program or library with every library that it needs.
  Result<void> add_program(const fs::path& source, const fs::path& target) {
    add(source, target);
    TRY_ASSIGN(const auto libraries, shared_libraries(source));
    for (const fs::path& library : libraries) {
      add_library(library);
    }
    return {};
  }

  void finish() { bundle_.id = fmt::format("{:016x}", hash_); }

 private:
  void add_library(const fs::path& library) {
    const std::string name = library.filename();
    if (name.starts_with("ld-linux")) {
      bundle_.loader = name;
    }
    add(library, fs::path(is_c_library(name) ? "libc" : "lib") / name);
  }

  static void raise(std::string& highest, const std::string& version) {
    if (is_older(highest, version)) {
      highest = version;
    }
  }

  void mix(const std::string& text) {  // To notice a change, not an attack.
    hash_ = (hash_ * 0x100000001b3U) ^ std::hash<std::string>()(text);
  }

  Bundle& bundle_;
  std::set<std::string> targets_;
  std::uint64_t hash_ = 0;
};

bool is_below(const fs::path& path, const fs::path& folder) {
  const std::string relative = path.lexically_relative(folder).string();
  return !relative.empty() && !relative.starts_with("..");
}

/// Programs come with a launcher in bin/; a script is one itself, and looks for its files
/// beside it.
fs::path place_of(const fs::path& program) {
  return (is_elf(program) ? "programs" : "bin") / program.filename();
}

/// Where the directory of a placeholder is in a bundle.
fs::path place_of_folder(const SystemDescriptor& system, const std::string& placeholder) {
  const fs::path own = fs::path("systems") / system.name;
  return placeholder == "build" ? "bin" : placeholder == "system" ? own : own / placeholder;
}

/// A user's build has a place of its own, because other systems may share the usual program.
fs::path place_of_own_build(const SystemDescriptor& system, const fs::path& program) {
  return is_elf(program) ? fs::path("programs") / (system.name + "-own-build")
                         : fs::path("systems") / system.name / "own-build" / program.filename();
}

/// Adds a file below `base`, or a folder with all that is in it.
Result<void> add_tree(const fs::path& base, const fs::path& path, const fs::path& target,
                      Collector& collector) {
  std::error_code code;
  std::vector<fs::path> found;
  if (fs::is_regular_file(path, code)) {
    found.push_back(path);
  } else {
    for (fs::recursive_directory_iterator entry(path, code), end; !code && entry != end;
         entry.increment(code)) {
      if (entry->is_regular_file()) {
        found.push_back(entry->path());
      }
    }
  }
  if (code) {
    return system_error(path, code.value());
  }
  std::ranges::sort(found);  // For an id that stays the same.
  for (const fs::path& file : found) {
    collector.add(file, target / file.lexically_relative(base));
  }
  return {};
}

/// What the descriptor names besides.
Result<void> add_files(const SystemDescriptor& system, const fs::path& build,
                       Collector& collector) {
  for (const std::string& name : system.files) {
    if (name.starts_with('/')) {
      continue;  // It is installed on the machines.
    }
    const std::string placeholder = leading_placeholder(name);
    const fs::path base = folder_placeholders(system, build).at(placeholder);
    TRY(add_tree(base, base / name.substr(name.find('/') + 1), place_of_folder(system, placeholder),
                 collector));
  }
  return {};
}

/// A script takes along its own copies of the files that the usual one has beside it.
Result<void> add_own_build(const SystemDescriptor& system, const fs::path& program,
                           Collector& collector) {
  const fs::path target = place_of_own_build(system, program);
  for (const std::string& name : system.files) {
    const fs::path beside = program.parent_path() / name.substr(name.find('/') + 1);
    if (std::error_code ignored;
        !is_elf(program) && !name.starts_with('/') && fs::exists(beside, ignored)) {
      TRY(add_tree(program.parent_path(), beside, target.parent_path(), collector));
    }
  }
  return collector.add_program(program, target);
}

}  // namespace

std::string remote_executable(const SystemDescriptor& system, const fs::path& build,
                              const std::string& folder) {
  const fs::path local = find_executable(system, build).executable;
  if (system.has_own_build) {
    const fs::path place = place_of_own_build(system, local);
    return fs::path(folder) / (is_elf(local) ? "bin" / place.filename() : place);
  }
  const std::string placeholder = leading_placeholder(system.executable);
  if (system.base_folders.contains(placeholder)) {
    return fs::path(folder) / place_of_folder(system, placeholder) /
           local.lexically_relative(system.base_folders.at(placeholder));
  }
  if (placeholder != "build" && is_below(local, system.folder)) {
    return fmt::format("{}/systems/{}/{}", folder, system.name,
                       local.lexically_relative(system.folder).string());
  }
  return is_below(local, build) ? fmt::format("{}/bin/{}", folder, local.filename().string())
                                : local.string();
}

bool is_installed_on_nodes(const SystemDescriptor& system, const fs::path& build) {
  return system.can_start() && system.build.empty() &&
         system.executable.find('/') == std::string::npos && !is_program(build / system.executable);
}

Availability find_for_fleet(SystemDescriptor system, const fs::path& build) {
  if (is_installed_on_nodes(system, build)) {
    system.executable = "/bin/sh";  // Always present, so only the system's other files are checked.
  }
  return find_executable(system, build);
}

Result<Bundle> make_bundle(const SystemDescriptor& system, const fs::path& build) {
  const auto found = find_for_fleet(system, build);
  if (!found.built) {
    return Error::not_found("{} is not built: {}", system.name, found.remedy);
  }
  Bundle bundle;
  utsname kernel{};
  ::uname(&kernel);
  bundle.architecture = kernel.machine;
  Collector collector(bundle);
  std::vector<fs::path> programs{build / "raftperf"};
  if (system.has_own_build) {
    TRY(add_own_build(system, found.executable, collector));
  } else if (is_below(found.executable, build)) {
    programs.push_back(found.executable);
  }
  std::error_code code;
  if (const fs::path stub = build / "raftperf-stub"; fs::exists(stub, code)) {
    programs.push_back(stub);
  }
  if (const fs::path checker = build / "raftperf-linearizability"; fs::exists(checker, code)) {
    programs.push_back(checker);
  }
  for (const fs::path& program : programs) {
    TRY(collector.add_program(program, place_of(program)));
  }
  const fs::path plugin = build / fmt::format("raftperf-driver-{}.so", system.protocol);
  if (fs::exists(plugin, code)) {
    TRY(collector.add_program(plugin, "bin" / plugin.filename()));
  }
  // Without its libraries: Open MPI has many more, and is installed on machines that need it.
  for (const char* name : {"raftperf-mpi.so", "raftperf-mpi-bind.so"}) {
    if (fs::exists(build / name, code)) {
      collector.add(build / name, fs::path("bin") / name);
    }
  }
  const fs::path folder = fs::path("systems") / system.name;
  collector.add(
      is_system_path(system.argument) ? fs::path(system.argument) : system.folder / "system.toml",
      folder / "system.toml");
  TRY(add_files(system, build, collector));
  collector.finish();
  return bundle;
}

Result<void> pack(const Bundle& bundle, const fs::path& archive, const Interrupted& interrupted) {
  const fs::path stage = fs::path(archive).replace_extension(".d");
  std::error_code code;
  fs::remove_all(stage, code);
  for (const Bundle::File& file : bundle.files) {
    const fs::path target = stage / file.target;
    fs::create_directories(target.parent_path(), code);
    fs::copy_file(file.source, target, code);
    if (code) {
      return system_error(target, code.value());
    }
  }
  const auto packed =
      output_of({"tar", "-C", stage.string(), "-I", "gzip -1", "-cf", archive.string(), "."},
                {.timeout = kPackTimeout, .interrupted = interrupted});
  fs::remove_all(stage, code);
  return packed ? Result<void>() : packed.failure().prefixed("tar: ");
}

Result<void> check_architecture(const Bundle& bundle, const Facts& facts) {
  if (facts.architecture == bundle.architecture) {
    return {};
  }
  return Error::unsupported("is {0}, but the programs are for {1}; build them on {0}",
                            facts.architecture, bundle.architecture);
}

bool is_older(const std::string& a, const std::string& b) {
  return ::strverscmp(a.c_str(), b.c_str()) < 0;
}

std::string highest_version(const std::string& content, std::string_view group) {
  // The names of the versions stand as text in the table of dynamic strings.
  std::string highest;
  for (std::size_t at = 0; (at = content.find(group, at)) != std::string::npos;) {
    at += group.size();
    const std::size_t end = content.find_first_not_of("0123456789.", at);
    const std::string version = content.substr(at, end - at);
    if (is_older(highest, version)) {
      highest = version;
    }
  }
  return highest;
}

namespace {

constexpr std::chrono::milliseconds kUploadTimeout{600'000};
constexpr std::uint64_t kMebi = 1ULL << 20U;

/// How every program is started: the launchers in bin/ all read this one file.
std::string launcher(const Bundle& bundle, const std::string& folder, bool own_c_library) {
  const std::string program = fmt::format("{}/programs/\"${{0##*/}}\" \"$@\"", shell_word(folder));
  const std::string start =
      own_c_library ? fmt::format("exec {0}/libc/{1} --library-path {0}/libc:{0}/lib {2}",
                                  shell_word(folder), bundle.loader, program)
                    : fmt::format("LD_LIBRARY_PATH={}/lib exec {}", shell_word(folder), program);
  // /proc/self/exe may be the loader, so the program is told what it is.
  return fmt::format("export RAFTPERF_PROGRAM=\"$0\" RAFTPERF_ROOT={}\n{}\n", shell_word(folder),
                     start);
}

/// Unpacks standard input. The build-id comes last: a push that broke off leaves none.
std::string unpack_command(const Bundle& bundle, const std::string& folder,
                           const std::string& system, const std::string& launch) {
  return fmt::format(
      "set -e; mkdir -p {0}/systems/{1}; cd {0}; rm -f systems/{1}/build-id; tar -xzf -; "
      "printf %s {2} >launch; for program in programs/*; do name=bin/${{program##*/}}; "
      "mkdir -p bin; printf '#!/bin/sh\\n. %s\\n' {3}/launch >$name.new; chmod 755 $name.new; "
      "mv $name.new $name; done; "
      "echo {4} >systems/{1}/build-id",
      shell_word(folder), system, shell_word(launch), shell_word(shell_word(folder)), bundle.id);
}

Result<void> push_to(Host& host, const Facts& facts, const Bundle& bundle,
                     const PushOptions& options) {
  if (const auto fits = check_architecture(bundle, facts); !fits) {
    return host.error(fits.error());
  }
  // The archive is unpacked beside what may be there already.
  const std::uint64_t needed = bundle.bytes / kMebi + 1;
  if (facts.home_free_mib < needed) {
    return host.error(fmt::format("its disk is full: {} MiB free in {}, {} MiB needed",
                                  facts.home_free_mib, facts.home, needed));
  }
  const bool own =
      options.c_library == CLibrary::kOurs || is_older(facts.c_library, bundle.c_library);
  const std::string folder = remote_folder(facts);
  TRY(host.output_of(unpack_command(bundle, folder, options.system, launcher(bundle, folder, own)),
                     {.input_file = options.archive,
                      .timeout = kUploadTimeout,
                      .interrupted = options.interrupted}));
  if (own) {
    options.notice(fmt::format("{}: its C library is {}, {} is needed: using the bundled one",
                               host.machine().name, facts.c_library, bundle.c_library));
  }
  return {};
}

}  // namespace

Result<void> push(const Hosts& hosts, const std::vector<Facts>& facts, const Bundle& bundle,
                  const PushOptions& options) {
  TRY(pack(bundle, options.archive, options.interrupted));
  const auto results = at_once(
      hosts.size(), [&](std::size_t i) { return push_to(*hosts[i], facts[i], bundle, options); });
  std::error_code code;
  fs::remove(options.archive, code);
  return first_error(results);
}

Result<void> check_pushed(const Hosts& hosts, const std::vector<Facts>& facts,
                          const SystemDescriptor& system, const Bundle& bundle) {
  for (std::size_t i = 0; i < hosts.size(); ++i) {
    const auto found = facts[i].builds.find(system.name);
    if (found == facts[i].builds.end() || found->second != bundle.id) {
      return hosts[i]->error(fmt::format("has {} {}; push it first: raftperf fleet push {}",
                                         found == facts[i].builds.end() ? "no" : "another build of",
                                         system.name, shell_word(system.argument)));
    }
  }
  return {};
}

std::vector<Difference> compare(const Inventory& inventory, const std::vector<Facts>& facts,
                                const SystemDescriptor& system, const Bundle& bundle, bool runs) {
  std::vector<Difference> differences = compare(inventory, facts);
  const std::vector<Machine> machines = inventory.machines();
  for (std::size_t i = 0; i < machines.size(); ++i) {
    const Facts& found = facts[i];
    if (!found.problem.empty()) {
      continue;
    }
    const auto note = notes_of(machines[i], differences);
    if (!check_architecture(bundle, found)) {
      note("architecture", bundle.architecture, found.architecture);
    }
    if (is_older(found.c_library, bundle.c_library)) {
      note("GLIBC", bundle.c_library, found.c_library + "; `push` sends ours",
           Difference::Weight::kNote);
    }
    const auto build = found.builds.find(system.name);
    if (build == found.builds.end() || build->second != bundle.id) {
      note(system.name, "this build", build == found.builds.end() ? "not pushed" : "another build");
    }
    const bool is_node = i < inventory.nodes.size();
    for (const auto& [name, port] : system.ports) {
      const bool taken = std::ranges::find(found.ports, port) != found.ports.end();
      if (is_node && !runs && taken) {
        note(fmt::format("port {} ({})", port, name), "free", "taken");
      }
    }
  }
  return differences;
}

}  // namespace raftperf::cluster
