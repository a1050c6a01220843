// SPDX-License-Identifier: Apache-2.0
#include "config/server_choice.h"

#include <fmt/format.h>
#include <zlib.h>

#include <fstream>
#include <map>
#include <set>
#include <utility>

#include "base/flag_words.h"
#include "base/say.h"
#include "config/placeholders.h"
#include "config/server_secrets.h"
#include "host/process.h"

namespace raftperf::cluster {
namespace {

void warn_of_knob(const SystemDescriptor& system, const std::string& argument) {
  static std::set<std::string> warned;  // A sweep plans thousands of runs.
  const auto name_of = [](const std::string& flag) { return flag.substr(0, flag.find('=')); };
  for (const auto& [name, knob] : system.knobs) {
    if (knob.flag.starts_with("--") && name_of(knob.flag) == name_of(argument) &&
        warned.insert(name).second) {
      say(stderr,
          "raftperf: warning: {} is the knob {}, whose default will be recorded; use --set "
          "{}=VALUE\n",
          name_of(argument), name, name);
    }
  }
}

}  // namespace

std::string checksum_of(std::string_view bytes) {
  return fmt::format("{:08x}",
                     ::crc32_z(0, reinterpret_cast<const Bytef*>(bytes.data()), bytes.size()));
}

Result<std::string> checksum_of_program(const std::filesystem::path& program) {
  // A sweep plans thousands of runs of one program.
  static std::map<std::string, std::string> known;
  std::error_code ignored;
  std::string& checksum = known[fmt::format(
      "{} {} {}", program.string(), std::filesystem::file_size(program, ignored),
      std::filesystem::last_write_time(program, ignored).time_since_epoch().count())];
  if (checksum.empty()) {
    std::ifstream file(program, std::ios::binary);
    std::string piece(std::size_t{1} << 20U, '\0');
    uLong crc = 0;
    while (file.read(piece.data(), std::ssize(piece)) || file.gcount() > 0) {
      crc = ::crc32_z(crc, reinterpret_cast<const Bytef*>(piece.data()),
                      static_cast<std::size_t>(file.gcount()));
    }
    if (!file.eof()) {
      return system_error(program);
    }
    checksum = fmt::format("{:08x}", crc);
  }
  return checksum;
}

Result<void> check_line_ends(const std::filesystem::path& program) {
  std::string head(256, '\0');
  std::ifstream(program, std::ios::binary).read(head.data(), std::ssize(head));
  if (head.starts_with("#!") && head.substr(0, head.find('\n')).ends_with('\r')) {
    return Error::invalid("{0} has CRLF line ends, so it cannot run; convert it with dos2unix {0}",
                          program.string());
  }
  return {};
}

Result<void> check_unchanged(const SystemDescriptor& system, const std::filesystem::path& build) {
  if (system.choice.checksum.empty()) {
    return {};
  }
  // Without --executable, the system definition itself has named the build.
  const std::filesystem::path program =
      system.choice.executable.empty()
          ? std::filesystem::path(find_executable(system, build).executable)
          : std::filesystem::path(system.choice.executable);
  TRY_ASSIGN(const std::string now, checksum_of_program(program));
  if (now != system.choice.checksum) {
    return Error::conflict("{} was rebuilt while it was being measured", program.string())
        .advise("start again with a new --out");
  }
  return {};
}

Result<std::filesystem::path> find_own_build(const std::string& path) {
  std::error_code ignored;
  std::filesystem::path program = path;
  if (!program.has_parent_path() && !std::filesystem::is_regular_file(program, ignored)) {
    const auto in_path = find_program(path);
    program = in_path ? *in_path : path;
  }
  if (!std::filesystem::is_regular_file(program, ignored)) {
    return Error::not_found(
               "{}: {}", path,
               std::filesystem::is_directory(program, ignored) ? "is a directory" : "no such file")
        .advise("give the path of the server's program");
  }
  if (!is_program(program)) {
    return Error::invalid("{}: is not executable", path).advise("allow it with chmod +x");
  }
  TRY(check_line_ends(program));
  // Not the target of a link: some programs act on the name that they are called by.
  return std::filesystem::canonical(std::filesystem::absolute(program, ignored).parent_path(),
                                    ignored) /
         program.filename();
}

void use_own_build(SystemDescriptor& system, std::string executable) {
  system.executable = std::move(executable);
  system.has_own_build = true;
  system.version.clear();
  system.build.clear();
  system.how_to_get.clear();
  // These check the copy that is installed on each machine of a fleet.
  std::erase_if(system.requirements, [](const SystemDescriptor::Requirement& each) {
    return each.command.find("EXECUTABLE") != std::string::npos;
  });
}

Result<void> choose_executable(SystemDescriptor& system, const std::string& path) {
  TRY_ASSIGN(const auto program, find_own_build(path));
  TRY_ASSIGN(system.choice.checksum, checksum_of_program(program));
  system.choice.executable = program;
  use_own_build(system, with_literal_braces(program.string()));
  return {};
}

Result<void> add_server_flags(SystemDescriptor& system, const std::string& flags) {
  TRY_ASSIGN(const auto arguments, split_flags(flags));
  system.server_flags.insert(system.server_flags.end(), arguments.begin(), arguments.end());
  system.choice.flags = flags;
  const Placeholders known = start_placeholders(system);
  for (const std::string& argument : arguments) {
    warn_of_knob(system, argument);
    if (const auto expanded = expand_placeholders(argument, known); !expanded) {
      return Error::invalid(record::without_server_credentials(expanded.error(), system, {}));
    }
  }
  return {};
}

}  // namespace raftperf::cluster
