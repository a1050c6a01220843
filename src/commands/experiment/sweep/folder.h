// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <filesystem>
#include <set>
#include <string>
#include <vector>

#include "base/files.h"
#include "base/result.h"
#include "record/sweep_row.h"

namespace raftperf::sweep {

/// The rows of `folder`/sweep.csv, plus those of the whole runs that the table lacks; none if
/// there is no table. An error if a record is from a newer release. Changes nothing.
Result<std::vector<analysis::SweepRow>> read_rows_of(const std::filesystem::path& folder);

/// Whether a sweep could begin or go on there now. Changes nothing.
bool is_available(const std::filesystem::path& folder);

/// The names of the points of every command that came to its end there.
std::set<std::string> finished_in(const std::filesystem::path& folder);

/// Where a sweep's results go: sweep.csv with a row for each finished point, and a folder
/// with the record of each. It belongs to one process at a time.
class SweepFolder {
 public:
  /// Makes the folder if need be and takes hold of it until destruction. An error if it
  /// cannot be written, another sweep has it, or it holds something else than a sweep.
  /// An existing table is not changed.
  static Result<SweepFolder> open(const std::filesystem::path& path);

  [[nodiscard]] const std::filesystem::path& path() const noexcept { return path_; }
  [[nodiscard]] const std::vector<analysis::SweepRow>& rows() const noexcept { return table_.rows; }

  /// Where the run of a point may write. An earlier attempt moves to `superseded/`; an error
  /// if it found a safety violation or a failure of the system.
  Result<std::filesystem::path> make_room(const std::string& name) const;

  /// Replaces the row of the same folder, or adds one. On return it is on disk: a reader
  /// sees the old table or the new one, and a full disk leaves the old. Alarming rows and the
  /// user's columns stay, and an edited table is first copied to `superseded/`.
  Result<void> add(const analysis::SweepRow& row);

  /// Writes the rows that only their records had, and returns how many those were. A record does
  /// not say whether its run is the check of drift, which has the name `drift_check`.
  Result<std::size_t> restore(const std::string& drift_check);

  /// Adds to `finished_in`.
  [[nodiscard]] Result<void> finish(std::set<std::string> points) const;

  /// Sets the column `baseline` of all rows, present and future.
  Result<void> set_baseline(const std::string& executable);

 private:
  SweepFolder(std::filesystem::path path, FileDescriptor lock, analysis::SweepTable table,
              std::set<std::string> rebuilt)
      : path_(std::move(path)),
        lock_(std::move(lock)),
        table_(std::move(table)),
        rebuilt_(std::move(rebuilt)) {}

  Result<void> store(analysis::SweepTable table);

  std::filesystem::path path_;
  FileDescriptor lock_;
  analysis::SweepTable table_;
  std::set<std::string> rebuilt_;  ///< The folders of the rows that are not in the file yet.
  std::string baseline_;
  std::string written_;  ///< The table as `add` last wrote it.
};

}  // namespace raftperf::sweep
