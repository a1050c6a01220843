// SPDX-License-Identifier: Apache-2.0
#include "host/private_evidence.h"

#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <cctype>
#include <csignal>
#include <fstream>
#include <nlohmann/json.hpp>
#include <sstream>
#include <utility>

#include "base/files.h"
#include "base/json_text.h"
#include "host/core_dump.h"
#include "host/directories.h"

namespace raftperf::cluster {
namespace {

constexpr std::uint64_t kEvidenceDataMax = 256U << 20U;   // For each node.
constexpr std::uint64_t kEvidenceTotalMax = 4ULL << 30U;  // For all runs on a machine.
constexpr const char* kEvidenceDirectory = "evidence";

/// The regular files below a directory with the bytes that they take, the smallest first.
std::vector<std::pair<std::uint64_t, std::filesystem::path>> files_by_size(
    const std::filesystem::path& directory, bool counts_holes) {
  constexpr std::uint64_t kBlockBytes = 512;
  std::vector<std::pair<std::uint64_t, std::filesystem::path>> files;
  std::error_code error;
  for (std::filesystem::recursive_directory_iterator entry(directory, error), end;
       !error && entry != end; entry.increment(error)) {
    if (struct stat status{};
        ::lstat(entry->path().c_str(), &status) == 0 && S_ISREG(status.st_mode)) {
      files.emplace_back(counts_holes ? static_cast<std::uint64_t>(status.st_size)
                                      : kBlockBytes * static_cast<std::uint64_t>(status.st_blocks),
                         entry->path());
    }
  }
  std::ranges::sort(files);
  return files;
}

/// Removes the oldest runs beyond the limit. Their names begin with their time.
void evict_evidence(const std::filesystem::path& root, const std::filesystem::path& current) {
  std::vector<std::filesystem::path> runs = entries_of(root);
  std::ranges::reverse(runs);
  std::uint64_t total = 0;
  for (const std::filesystem::path& run : runs) {
    for (const auto& [bytes, file] : files_by_size(run, false)) {
      total += bytes;
    }
    if (total > kEvidenceTotalMax && run != current) {
      (void)remove_tree(run);
    }
  }
}

void copy_data(const std::filesystem::path& data, KeptEvidence& kept) {
  const std::filesystem::path target = std::filesystem::path(kept.directory) / "data";
  std::error_code error;
  // The next cluster needs that much to start.
  const std::uint64_t free = std::filesystem::space(kept.directory, error).available;
  const std::uint64_t budget = std::min(kEvidenceDataMax, free - std::min(free, 2 * kFreeBytesMin));
  std::uint64_t too_large = 0;
  std::uint64_t unreadable = 0;
  for (const auto& [bytes, file] : files_by_size(data, true)) {
    const std::filesystem::path copy = target / file.lexically_relative(data);
    if (kept.data_bytes + bytes > budget) {
      ++too_large;
      continue;
    }
    std::filesystem::create_directories(copy.parent_path(), error);
    if (std::filesystem::copy_file(file, copy, error)) {
      kept.data_bytes += bytes;
    } else {
      ++unreadable;
    }
  }
  if (too_large > 0) {
    kept.left_out.push_back(
        fmt::format("{} of its data files, which exceed {} MiB in all", too_large, budget >> 20U));
  }
  if (unreadable > 0) {
    kept.left_out.push_back(
        fmt::format("{} of its data files, which could not be copied", unreadable));
  }
}

/// Also keeps what else the node has left in its working directory for a crash: a JVM's report.
void keep_core(const EvidenceSource& source, bool expects_core, KeptEvidence& kept) {
  const std::filesystem::path directory(kept.directory);
  std::error_code error;
  for (const std::filesystem::path& file : entries_of(source.job)) {
    if (file.filename().string().starts_with("hs_err_pid")) {
      std::filesystem::rename(file, directory / file.filename(), error);
    }
  }
  const std::filesystem::path core = collect_core(source.job);
  if (core.empty()) {
    if (const auto allowed = allow_cores(); expects_core) {
      kept.left_out.push_back("its core, because " +
                              (allowed ? "the kernel wrote none" : allowed.error()));
    }
    return;
  }
  if (const auto stacks = stacks_in_core(core)) {
    std::ofstream(source.log, std::ios::app) << *stacks;
  } else {
    kept.left_out.push_back("its stack trace, because " + stacks.error());
  }
  std::filesystem::rename(core, directory / "core", error);
  kept.has_core = !error;
}

KeptEvidence keep_files(const EvidenceSource& source, const std::string& name, Handling handling) {
  const std::filesystem::path root = source.job.parent_path().parent_path() / kEvidenceDirectory;
  KeptEvidence kept{.directory = root / name / source.job.filename()};
  std::error_code error;
  (void)::mkdir(root.c_str(), S_IRWXU);
  std::filesystem::create_directories(kept.directory, error);
  if (error) {
    return {.directory = "",
            .left_out = {fmt::format("its files: {}: {}", kept.directory, error.message())}};
  }
  const Process* paused = handling == Handling::kUndisturbed ? nullptr : source.process;
  if (paused != nullptr) {
    paused->signal(SIGSTOP);
  }
  if (!source.data.empty()) {
    copy_data(source.data, kept);
  }
  const bool quits = paused != nullptr && handling == Handling::kQuit;
  if (quits) {
    provoke_stacks(*paused, source.log);
  } else if (paused != nullptr) {
    paused->signal(SIGCONT);
  }
  const bool has_quit = quits && paused->exit_status().value_or(ExitStatus()).signal_number;
  keep_core(source, source.has_crashed || has_quit, kept);
  if (std::filesystem::remove(kept.directory, error)) {  // It was empty.
    kept.directory.clear();
    std::filesystem::remove(root / name, error);
  }
  evict_evidence(root, root / name);
  return kept;
}

}  // namespace

std::string serve_evidence(const EvidenceSource& source, std::string_view request) {
  std::string name;
  int handling = 0;
  std::istringstream(std::string(request)) >> name >> handling;
  if (name.empty() || handling < 0 || handling > static_cast<int>(Handling::kQuit) ||
      !std::ranges::all_of(name,
                           [](unsigned char c) { return std::isalnum(c) != 0 || c == '-'; })) {
    return "invalid request for evidence";
  }
  const KeptEvidence kept = keep_files(source, name, static_cast<Handling>(handling));
  return json_text(nlohmann::json{{"directory", kept.directory},
                                  {"data_bytes", kept.data_bytes},
                                  {"has_core", kept.has_core},
                                  {"left_out", kept.left_out}},
                   -1);
}

KeptEvidence request_evidence(const Keepers& keepers, std::size_t node, const std::string& name,
                              Handling handling) {
  const auto& keeper = keepers.nodes.at(node);
  const auto response =
      keeper
          ? ask_keeper(*keeper,
                       fmt::format("{} keep {} {}", keepers.word, name, static_cast<int>(handling)),
                       std::chrono::minutes{2})
          : Error::unsupported("it has no supervisor");
  const auto json = nlohmann::json::parse(response ? *response : "", nullptr, false);
  if (!json.is_object()) {
    return {.directory = "",
            .left_out = {"its files: " + (response ? *response : response.error())}};
  }
  return {.directory = json.value("directory", ""),
          .data_bytes = json.value("data_bytes", std::uint64_t{0}),
          .has_core = json.value("has_core", false),
          .left_out = json.value("left_out", std::vector<std::string>())};
}

void discard_evidence(const std::filesystem::path& directory) {
  const auto state = state_directory();
  if (state && directory.parent_path().parent_path() == *state / kEvidenceDirectory) {
    (void)remove_tree(directory);
    std::error_code not_empty;
    std::filesystem::remove(directory.parent_path(), not_empty);
  }
}

}  // namespace raftperf::cluster
