// SPDX-License-Identifier: Apache-2.0
#include "cluster/server_checksum.h"

#include <algorithm>
#include <cstdlib>
#include <fstream>
#include <iterator>
#include <mutex>
#include <set>
#include <span>
#include <sstream>
#include <tuple>

#include "cluster/push.h"
#include "cluster/shared_libraries.h"
#include "config/placeholders.h"
#include "config/server_choice.h"

namespace raftperf::cluster {
namespace {

namespace fs = std::filesystem;

using Variables = std::map<std::string, std::string>;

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

/// A jar ends like this, also behind a launcher that runs the file itself.
bool ends_as_archive(const fs::path& file) {
  constexpr std::streamoff kEndRecordBytes = 22;
  std::string magic(4, '\0');
  std::ifstream stream(file, std::ios::binary);
  stream.seekg(-kEndRecordBytes, std::ios::end).read(magic.data(), std::ssize(magic));
  return magic == "PK\5\6";
}

/// The words after `#!`.
std::vector<std::string> interpreter_line(const fs::path& file) {
  std::string head(256, '\0');
  std::ifstream(file, std::ios::binary).read(head.data(), std::ssize(head));
  std::istringstream words(head.starts_with("#!") ? head.substr(2, head.find('\n') - 2) : "");
  return {std::istream_iterator<std::string>(words), {}};
}

/// The existing files in "/a", "--config=/a", "@/a" and "/a:/b".
std::vector<fs::path> files_named_by(const std::string& word) {
  constexpr const char* kSeparators = "=:,@ ";
  std::vector<fs::path> files;
  for (std::size_t from = 0; from < word.size(); ++from) {
    if (word[from] != '/' || (from > 0 && word.find_first_of(kSeparators, from - 1) != from - 1)) {
      continue;
    }
    // A path may contain a separator itself.
    for (std::size_t to = from; to != std::string::npos;) {
      to = word.find_first_of(kSeparators, to + 1);
      fs::path path = word.substr(from, to == std::string::npos ? to : to - from);
      if (std::error_code ignored; fs::is_regular_file(path, ignored)) {
        files.push_back(std::move(path));
      }
    }
  }
  return files;
}

/// Collects the checksums of one server's files.
class ServerFiles {
 public:
  ServerFiles(const SystemDescriptor& system, const fs::path& build, fs::path executable)
      : system_(system),
        executable_(std::move(executable)),
        folders_(folder_placeholders(system, fs::absolute(build))),
        values_(folders_) {
    values_["executable"] = executable_;
    for (const auto& [name, unused] : start_placeholders(system)) {
      values_.emplace(name, "{" + name + "}");
    }
    for (const char* name : {"LD_LIBRARY_PATH", "LD_PRELOAD"}) {
      if (system.environment.contains(name)) {
        loader_variables_[name] = expanded(system.environment.at(name));
      }
    }
  }

  void add_programs() {
    add_program(executable_);
    add_program(launcher());
    if (!system_.has_own_build && !is_ours()) {
      add_script();
    }
    for (const std::string& entry : system_.files) {
      const std::set<fs::path> files = files_in(expanded(entry));
      is_whole_ = is_whole_ && (!files.empty() || !entry.starts_with('/'));
      for (const fs::path& file : files) {
        add_program(file);
      }
      // Another build of a script has its own copies of these files beside it.
      if (system_.has_own_build && !is_elf(executable_) && !entry.starts_with('/')) {
        for (const fs::path& file :
             files_in(executable_.parent_path() / entry.substr(entry.find('/') + 1))) {
          add_program(file);
        }
      }
    }
  }

  void add_arguments(const Variables& knobs) {
    std::vector<std::string> words = system_.command;
    for (const auto* more : {&system_.server_flags, &system_.join.arguments}) {
      words.insert(words.end(), more->begin(), more->end());
    }
    for (const auto& [name, durability] : system_.durability) {
      words.insert(words.end(), durability.arguments.begin(), durability.arguments.end());
    }
    for (const auto& [name, value] : system_.environment) {
      words.push_back(value);
    }
    for (const auto& [name, value] : knobs) {
      if (const auto knob = system_.knobs.find(name);
          knob != system_.knobs.end() && !knob->second.flag.empty()) {
        words.push_back(with_literal_braces(value));
      }
    }
    constexpr int kNodesMax = 16;
    for (const std::string& word : words) {
      const int nodes = word.find("{node}") == std::string::npos ? 1 : kNodesMax;
      for (int node = 0; node < nodes; ++node) {
        values_["node"] = std::to_string(node);
        add_files_of(expanded(word));
      }
    }
  }

  /// `bin/java` is only a launcher, and the file `release` states the version of the JVM.
  void add_jvm() {
    const char* home = std::getenv("JAVA_HOME");
    const auto in_path = find_program("java");
    for (const std::string& java :
         {home == nullptr ? "" : std::string(home) + "/bin/java", in_path ? *in_path : ""}) {
      std::error_code ignored;
      const fs::path release = fs::canonical(java, ignored).parent_path().parent_path() / "release";
      if (release.is_absolute() && fs::is_regular_file(release, ignored)) {
        add_program(release);
      }
    }
  }

  /// Whether nothing can run but the collected files.
  [[nodiscard]] bool is_declared() const {
    const bool is_compiled = is_elf(executable_) || ends_as_archive(executable_);
    const bool has_launcher = launcher() != executable_;
    if (has_launcher && system_.files.empty()) {
      return false;
    }
    if (is_compiled) {  // One that is installed on the machine may be an interpreter.
      return system_.has_own_build || is_ours() || !system_.files.empty();
    }
    // The files of an extended definition, and a launcher, say nothing about this script.
    return system_.choice.executable.empty() &&
           std::ranges::any_of(system_.files, [&](const std::string& entry) {
             const bool is_own = entry.starts_with('/') || leading_placeholder(entry) == "system";
             return (is_own || !system_.has_own_build) &&
                    !(has_launcher && expanded(entry) == launcher());
           });
  }

  /// Whether the nodes of a fleet run their own copy of some file.
  [[nodiscard]] bool has_installed_files() const {
    return !(system_.has_own_build || is_ours()) ||
           std::ranges::any_of(system_.files, [](auto& entry) { return entry.starts_with('/'); });
  }

  [[nodiscard]] bool is_whole() const { return is_whole_; }
  [[nodiscard]] std::string checksum() const { return checksum_of(checksums_); }

 private:
  [[nodiscard]] std::string expanded(const std::string& text) const {
    const auto result = expand_placeholders(text, values_);
    return result ? *result : text;
  }

  [[nodiscard]] fs::path launcher() const {
    const std::string first = expanded(system_.command.front());
    const auto in_path = first.find('/') == std::string::npos ? find_program(first) : Error{};
    return in_path ? *in_path : first;
  }

  /// Whether the executable is in the directory of the build or of a definition.
  [[nodiscard]] bool is_ours() const {
    std::error_code ignored;
    const fs::path program = fs::weakly_canonical(executable_, ignored);
    return leading_placeholder(system_.executable) == "build" ||
           std::ranges::any_of(folders_, [&](const auto& folder) {
             const fs::path relative =
                 program.lexically_relative(fs::weakly_canonical(folder.second, ignored));
             return !relative.empty() && *relative.begin() != "..";
           });
  }

  /// False if it was added before.
  bool add_file(const fs::path& file) {
    if (!seen_.insert(file.lexically_normal()).second) {
      return false;
    }
    const auto checksum = checksum_of_program(file);
    is_whole_ = is_whole_ && checksum.ok();
    checksums_ += checksum ? *checksum : "";
    return true;
  }

  void add_program(const fs::path& file) {
    if (add_file(file)) {
      for (const fs::path& needed : loaded_with(file)) {
        add_file(needed);
      }
    }
  }

  /// Adds an interpreter's script, which is its first operand that is a file.
  void add_script() {
    for (const std::string& word : std::span(system_.command).subspan(1)) {
      const fs::path path = expanded(word);
      if (std::error_code ignored; path.is_absolute() && fs::is_regular_file(path, ignored)) {
        add_program(path);
        return;
      }
    }
  }

  /// The interpreter of a script, and the shared libraries of that or of a program.
  std::vector<fs::path> loaded_with(const fs::path& file) {
    std::vector<fs::path> files;
    for (const std::string& word : interpreter_line(file)) {
      const auto program = word.starts_with('/') ? Result(word) : find_program(word);
      if (program && is_program(*program)) {
        files.emplace_back(*program);
      }
    }
    for (const fs::path& program : files.empty() ? std::vector{file} : std::vector(files)) {
      const auto& libraries = libraries_of(program);
      is_whole_ = is_whole_ && libraries.ok();
      if (libraries) {
        files.insert(files.end(), libraries->begin(), libraries->end());
      }
    }
    return files;
  }

  /// A sweep plans thousands of runs of one program.
  [[nodiscard]] const Result<std::vector<fs::path>>& libraries_of(const fs::path& program) const {
    using Key = std::tuple<fs::path, fs::file_time_type, Variables>;
    static std::map<Key, Result<std::vector<fs::path>>> known;
    std::error_code ignored;
    const Key key(program, fs::last_write_time(program, ignored), loader_variables_);
    const auto found = known.find(key);
    return found != known.end()
               ? found->second
               : known.emplace(key, shared_libraries(program, loader_variables_)).first->second;
  }

  /// An argument may also name a file that the server creates or writes, such as its log. So that
  /// all runs of one command have one checksum, such files count as the command first saw them.
  void add_files_of(const std::string& argument) {
    static std::map<std::string, std::map<fs::path, std::string>> first_seen;
    const auto [named, is_new] = first_seen.try_emplace(argument);
    for (const fs::path& file : is_new ? files_named_by(argument) : std::vector<fs::path>()) {
      const auto checksum = checksum_of_program(file);
      named->second[file] = checksum ? *checksum : "";
    }
    for (const auto& [file, checksum] : named->second) {
      if (is_elf(file) || ends_as_archive(file) || !interpreter_line(file).empty()) {
        add_program(file);
      } else {
        checksums_ += checksum;
      }
    }
  }

  const SystemDescriptor& system_;
  const fs::path executable_;
  const Placeholders folders_;
  Placeholders values_;
  Variables loader_variables_;
  std::set<fs::path> seen_;
  std::string checksums_;
  bool is_whole_ = true;
};

}  // namespace

ServerChecksum server_checksum(const SystemDescriptor& system, const Variables& knobs,
                               const fs::path& build, bool is_on_fleet) {
  using Coverage = ServerChecksum::Coverage;
  const Availability found = find_executable(system, build);
  if (!found.built || (is_on_fleet && is_installed_on_nodes(system, build))) {
    return {};
  }
  static std::mutex caches;
  const std::scoped_lock lock(caches);
  ServerFiles files(system, build, found.executable);
  files.add_programs();
  files.add_arguments(knobs);
  if (runs_on_jvm(system) && !is_on_fleet) {
    files.add_jvm();
  }
  const bool is_in_reach = files.is_whole() && !(is_on_fleet && files.has_installed_files());
  return {.value = files.checksum(),
          .coverage = !files.is_declared() ? Coverage::kUndeclared
                      : is_in_reach        ? Coverage::kComplete
                                           : Coverage::kOutOfReach};
}

}  // namespace raftperf::cluster
