// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "base/files.h"
#include "base/result.h"
#include "record/sweep_row.h"

namespace raftperf::sweep {

/// The rows of `folder`/sweep.csv, plus any recorded violation or failure that the table lacks;
/// none if there is no table. An error if a record is from a newer release. Changes nothing.
Result<std::vector<analysis::SweepRow>> read_rows_of(const std::filesystem::path& folder);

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

  /// Sets the column `baseline` of all rows, present and future.
  Result<void> set_baseline(const std::string& executable);

 private:
  SweepFolder(std::filesystem::path path, FileDescriptor lock, analysis::SweepTable table)
      : path_(std::move(path)), lock_(std::move(lock)), table_(std::move(table)) {}

  Result<void> store(analysis::SweepTable table);

  std::filesystem::path path_;
  FileDescriptor lock_;
  analysis::SweepTable table_;
  std::string baseline_;
  std::string written_;  ///< The table as `add` last wrote it.
};

}  // namespace raftperf::sweep
