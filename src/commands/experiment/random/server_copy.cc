// SPDX-License-Identifier: Apache-2.0
#include "experiment/random/server_copy.h"

#include <regex>
#include <set>

#include "base/files.h"
#include "config/server_secrets.h"
#include "config/toml_reader.h"
#include "record/secrets.h"

namespace raftperf::experiment {
namespace {

std::filesystem::path place_of_copy(const std::filesystem::path& file,
                                    const std::filesystem::path& directory) {
  std::error_code ignored;
  return directory / "files" /
         std::filesystem::absolute(file, ignored).lexically_normal().relative_path();
}

/// The definition's file, and those that it extends by their path.
Result<std::vector<std::filesystem::path>> own_definitions(const std::string& system) {
  std::vector<std::filesystem::path> files;
  for (std::string next = system; cluster::is_system_path(next);) {
    std::filesystem::path file =
        files.empty() ? std::filesystem::path(next) : files.back().parent_path() / next;
    if (std::error_code ignored; std::filesystem::is_directory(file, ignored)) {
      file /= "system.toml";
    }
    TRY_ASSIGN(const toml::table table, read_toml(file, file.string()));
    files.push_back(file);
    next = table["extends"].value_or("");
  }
  return files;
}

std::string redacted_definition(std::string text, const run::Plan& plan) {
  static const std::regex placeholder(R"(\{[a-z_.]+\})");  // "--token {run_token}" hides nothing.
  for (const auto& [name, value] : record::server_settings(plan.servers.value(), {})) {
    text = record::redact_echo(std::move(text), name, std::regex_replace(value, placeholder, ""));
  }
  return record::without_credentials(std::move(text), plan.load.driver.settings);
}

/// The executable if it is the user's, and what it needs from beside a definition of theirs.
std::set<std::filesystem::path> own_programs(const run::Plan& plan, bool has_own_definition) {
  const cluster::SystemDescriptor& system = plan.servers.value();
  std::set<std::filesystem::path> files;
  if (!system.choice.executable.empty()) {
    files.insert(system.choice.executable);
  }
  if (!has_own_definition) {
    return files;
  }
  if (const std::string& written = system.executable; written.find('/') != std::string::npos &&
                                                      !written.starts_with('/') &&
                                                      !written.starts_with("{build}")) {
    files.insert(cluster::find_executable(system, plan.plugin_dir).executable);
  }
  for (const std::string& file : system.files) {
    const auto path = cluster::expand_placeholders(file, {{"system", system.folder}});
    if (path && !file.starts_with('/')) {
      files.insert(system.folder / *path);
    }
  }
  return files;
}

}  // namespace

Result<void> copy_server(const run::Plan& plan, const std::string& system,
                         const std::filesystem::path& directory) {
  TRY_ASSIGN(const auto definitions, own_definitions(system));
  std::error_code error;
  for (const std::filesystem::path& file : definitions) {
    const std::filesystem::path copy = place_of_copy(file, directory);
    std::filesystem::create_directories(copy.parent_path(), error);
    TRY_ASSIGN(const std::string text, read_file(file));
    TRY(write_file(copy, redacted_definition(text, plan)));
  }
  for (const std::filesystem::path& file : own_programs(plan, !definitions.empty())) {
    const std::filesystem::path copy = place_of_copy(file, directory);
    std::filesystem::create_directories(copy.parent_path(), error);
    if (std::filesystem::is_regular_file(file, error) && !std::filesystem::exists(copy, error) &&
        !std::filesystem::copy_file(file, copy, error)) {
      return system_error(copy, error.value());
    }
  }
  return {};
}

std::string original_or_copy(const std::string& path, const std::filesystem::path& config_file) {
  std::error_code ignored;
  const std::filesystem::path copy =
      place_of_copy(path, std::filesystem::absolute(config_file, ignored).parent_path());
  return path.starts_with('/') && !std::filesystem::exists(path, ignored) &&
                 std::filesystem::exists(copy, ignored)
             ? copy.string()
             : path;
}

}  // namespace raftperf::experiment
