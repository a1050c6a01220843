// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>
#include <cstdio>
#include <map>
#include <memory>
#include <mutex>
#include <string>

#include "cli/command.h"
#include "cli/metrics.h"
#include "cli/options.h"
#include "measure/session.h"

namespace raftperf::cli {

/// For programs: one JSON object, whose fields docs/RECORD_FORMAT.md describes.
std::string json_line(const run::Progress& progress, const std::string& name = "");

/// One live line on a terminal; in a pipe one line a second. Goes where `news_of` says.
/// Thread-safe.
class ProgressLine {
 public:
  explicit ProgressLine(Output output);

  /// Takes --progress, and serves what --metrics asks for as long as this object lives. The error
  /// is a usage mistake.
  Result<void> set_up(const Options& options);

  void show(const run::Progress& progress, const std::string& name);
  /// What a command with many runs is doing. A terminal has it in the live line. A log gets the
  /// first text of each `stage`, and then one a minute.
  void status(const std::string& stage, const std::string& text);
  /// Lines that stay, above the live one.
  void print(std::FILE* stream, const std::string& lines);
  /// One line for a person, on standard error.
  void notice(const std::string& text);
  /// The session is over: takes the live line away, so that a result can be printed.
  void close();

  /// All of the above for a session that begins now. This object must outlive it. Where a command
  /// has many runs its rows say enough: a pipe gets no line a second, and nobody the steps of each.
  enum class Runs : std::uint8_t { kOne, kMany };
  run::SessionCallbacks callbacks(const run::Plan& session, Runs runs = Runs::kOne);

 private:
  /// What a second is told with.
  enum class Style : std::uint8_t { kLive, kPiped, kJson, kOff };

  void draw(const std::string& text);
  void close_line();

  std::mutex mutex_;
  std::FILE* stream_;
  Style style_;
  bool open_line_ = false;
  std::string status_;
  std::map<std::string, std::chrono::steady_clock::time_point> logged_;  ///< By stage.
  std::unique_ptr<Metrics> metrics_;
};

}  // namespace raftperf::cli
