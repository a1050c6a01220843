// SPDX-License-Identifier: Apache-2.0
#include "record/results_folder.h"

#include <fcntl.h>
#include <fmt/chrono.h>
#include <fmt/format.h>
#include <unistd.h>

#include <nlohmann/json.hpp>
#include <string>

#include "base/files.h"
#include "base/json_input.h"
#include "base/json_text.h"

namespace raftperf::record {
namespace {

namespace fs = std::filesystem;

Result<void> try_writing(const fs::path& folder) {
  const fs::path probe = folder / ".writable";
  const FileDescriptor fd(::open(probe.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0644));
  if (!fd.valid()) {
    return system_error(folder);
  }
  ::unlink(probe.c_str());
  return {};
}

/// The folder itself and what is above it, as far as it is not there; innermost first.
std::vector<fs::path> missing(fs::path folder) {
  std::vector<fs::path> folders;
  std::error_code ignored;
  for (; !folder.empty() && !fs::exists(folder, ignored); folder = folder.parent_path()) {
    folders.push_back(folder);
  }
  return folders;
}

void remove_if_empty(const std::vector<fs::path>& folders) noexcept {
  std::error_code ignored;
  for (const fs::path& folder : folders) {
    fs::remove(folder, ignored);  // not if anyone else has put a file there
  }
}

/// Makes the folder and what is missing above it, and tells what it made: without the
/// folder itself where that was there.
Result<std::vector<fs::path>> make(const fs::path& folder) {
  std::vector<fs::path> made = missing(folder);
  std::error_code code;
  if (folder.has_parent_path()) {
    fs::create_directories(folder.parent_path(), code);
  }
  const bool is_new = !code && fs::create_directory(folder, code);
  if (!is_new && !made.empty() && made.front() == folder) {
    made.erase(made.begin());  // somebody else was faster
  }
  Result<void> writable = code ? system_error(folder, code.value()) : try_writing(folder);
  if (!writable) {
    remove_if_empty(made);
    return writable.failure();
  }
  return made;
}

}  // namespace

Result<ResultsFolder> ResultsFolder::create(const std::optional<fs::path>& named,
                                            const std::string& system, const std::string& what,
                                            std::chrono::system_clock::time_point now) {
  if (named) {
    std::error_code ignored;
    if (fs::exists(*named, ignored) &&
        (!fs::is_directory(*named, ignored) || !fs::is_empty(*named, ignored))) {
      return Error::conflict("{}: exists and is not an empty directory", named->string())
          .advise("choose a new one");
    }
    TRY_ASSIGN(auto made, make(*named));
    return ResultsFolder(*named, Naming::kUsers, std::move(made));
  }
  const auto seconds = std::chrono::system_clock::to_time_t(now);
  const std::string name =
      fmt::format("{:%Y%m%dT%H%M%SZ}-{}-{}", fmt::gmtime(seconds), system, what);
  // Two runs within a second do not share a folder: whoever makes it has it.
  for (int i = 1;; ++i) {
    const fs::path path = fs::path("results") / (i == 1 ? name : fmt::format("{}-{}", name, i));
    std::error_code ignored;
    if (fs::exists(path.string() + ".INVALID", ignored)) {
      continue;
    }
    TRY_ASSIGN(auto made, make(path));
    if (!made.empty() && made.front() == path) {
      return ResultsFolder(path, Naming::kOurs, std::move(made));
    }
  }
}

Result<void> write_record(const fs::path& folder, const RunRecord& record) {
  return write_file(folder / "run.json", json_text(to_json(record)) + "\n");
}

Result<void> ResultsFolder::write(const RunRecord& record) const {
  return write_record(path_, record);
}

Result<void> ResultsFolder::mark_invalid() {
  if (naming_ == Naming::kUsers) {
    return write_file(file("INVALID"), "This measurement is INVALID: run.json says why.\n");
  }
  const fs::path marked = path_.string() + ".INVALID";
  if (::rename(path_.c_str(), marked.c_str()) != 0) {
    return system_error(marked);
  }
  path_ = marked;
  return {};
}

void ResultsFolder::discard() noexcept {
  std::error_code ignored;
  for (const char* name :
       {"run.json", "run.hlog", "timeline.csv", "nodes.csv", "watch.csv", "INVALID"}) {
    fs::remove(path_ / name, ignored);
  }
  remove_if_empty(made_);
}

Result<RunRecord> read_record(const fs::path& path) {
  TRY_ASSIGN(const Json json, read_json_file(path));
  auto record = from_json(json);
  if (!record) {
    return record.failure().prefixed("{}: ", path.string());
  }
  return record;
}

}  // namespace raftperf::record
