// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <map>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <vector>

#include "base/result.h"
#include "host/directories.h"
#include "host/process.h"
#include "net/socket.h"

namespace raftperf::cluster {

using Json = nlohmann::json;

/// The faults (node_faults.h) that a node must be prepared for when it starts.
struct FaultSupport {
  bool packet_filter = false;
  bool sync_delay = false;
  bool volatile_disk = false;
  /// The data have a file system of their own, which is a tmpfs unless the disk is volatile.
  bool own_disk = false;
  int nodes_here = 1;  ///< They share the room of the file system below their own.

  /// Where the server keeps its data, given the job's directory for them.
  [[nodiscard]] std::filesystem::path server_directory(const std::filesystem::path& data) const;
};

/// A program that a machine is to run apart from whoever asked for it: a node, or a measurement.
struct JobSpec {
  std::string name;  ///< Of its folder; one job at a time has it.
  std::uint64_t run_token = 0;
  std::vector<std::string> command;
  std::map<std::string, std::string> environment;
  std::chrono::seconds limit{0};            ///< It is ended after that; 0: never.
  std::chrono::milliseconds grace{10'000};  ///< From SIGTERM to SIGKILL.
  std::chrono::milliseconds patience{0};    ///< For its ready line with the run token; 0: has none.
  std::vector<std::string> listens;         ///< host:port that must be free before it is started.
  std::filesystem::path data;               ///< Made for it on `medium`; "": it needs none.
  DataMedium medium = DataMedium::kDisk;
  std::string address;  ///< Of a server: where its keeper takes requests (keeper.h).
  std::string word;     ///< Who tells the keeper this may stop, kill and start it; "": nobody may.
  std::string owner;    ///< `this_owner` of the raftperf without which nobody wants it; or "".
  Json about;           ///< For whoever asks later: system, node, client's port, settings.
  std::string network{};  ///< Path of its network namespace; "": the machine's own network.
  FaultSupport faults{};
  std::string executable{};  ///< Of a server, as its command and environment name it.
  /// Starts the server as a new member; `{members}` is still to be filled in. Empty: it cannot.
  std::vector<std::string> join_command{};

  /// What stops with its owner and leaves nothing. Else it is a measurement, whose results are
  /// fetched from its folder.
  [[nodiscard]] bool is_server() const noexcept { return !address.empty(); }
};

Json to_json(const JobSpec& spec);
/// Nothing if a field is missing or of another type.
std::optional<JobSpec> job_from_json(const Json& json);

/// A job's folder on its machine: what it is, which processes, its log and its end. The truth about
/// a cluster is there, so that any later process can ask for it.
class JobFolder {
 public:
  explicit JobFolder(std::filesystem::path path) : path_(std::move(path)) {}

  [[nodiscard]] const std::filesystem::path& path() const noexcept { return path_; }
  [[nodiscard]] std::filesystem::path log() const { return path_ / "log"; }

  /// `part` is "job" (a JobSpec), "program" (its process, and where its keeper takes requests),
  /// "keeper" (the process that answers for the job: at first the one that starts it), or "end".
  [[nodiscard]] Result<void> write(const std::string& part, const Json& json) const;
  /// Null if it is not there.
  [[nodiscard]] Json read(const std::string& part) const;

  [[nodiscard]] std::optional<JobSpec> spec() const { return job_from_json(read("job")); }
  [[nodiscard]] std::optional<ProcessIdentity> process(const std::string& part) const;

 private:
  std::filesystem::path path_;
};

Json to_json(const ProcessIdentity& identity);

/// The jobs of this machine, in one folder each. Nothing is remembered here, so that each call may
/// be made by another process. Thread-safe. Blocks.
class Jobs {
 public:
  /// `program` is this program, as it is to be started again.
  Jobs(std::filesystem::path folder, std::filesystem::path program)
      : folder_(std::move(folder)), program_(std::move(program)) {}

  /// Those of this user's local clusters.
  static Result<Jobs> here(const std::filesystem::path& program);

  /// Starts a job and returns its state once it runs and, where it has a ready line, has printed
  /// that. On an error nothing of it is left.
  [[nodiscard]] Result<Json> start(const JobSpec& spec, const Interrupted& interrupted) const;

  /// The two steps of `start`. If the second fails, the caller stops the job. Of those who launch
  /// the same name at once, one succeeds. The supervisor keeps `held` open for as long as it lives.
  [[nodiscard]] Result<Json> launch(const JobSpec& spec, const std::vector<int>& held = {}) const;
  [[nodiscard]] Result<Json> await_ready(const JobSpec& spec, std::uint64_t log_offset,
                                         const Interrupted& interrupted) const;

  /// Of every job: name, state ("running", "ended", "gone", "not ours"), pid, how and by what cause
  /// it ended, its log, where its keeper takes requests, and its spec.
  [[nodiscard]] Json list() const;

  /// Removes what is left of servers whose keeper has ended. Returns a line for each that was
  /// killed.
  [[nodiscard]] std::vector<std::string> tidy() const;

  /// Stops whatever is left of a job; of a server also removes data and folder. Done if it does not
  /// run. With a `run_token`, another run's job of that name is left alone.
  [[nodiscard]] Result<Json> stop(const std::string& name,
                                  std::optional<std::uint64_t> run_token = {}) const;

  /// Gives the keeper of a job an order (keeper.h); with "start" returns like `start`.
  [[nodiscard]] Result<Json> order(const std::string& name, const std::string& order,
                                   const Interrupted& interrupted) const;

  [[nodiscard]] Result<Json> signal(const std::string& name, int number) const;

  /// The last lines of a job's log.
  [[nodiscard]] Result<Json> tail(const std::string& name, int lines) const;

  /// The log from `offset` on, as soon as there is more of it, the job has ended, or a second is
  /// over; at most 256 KiB.
  [[nodiscard]] Result<Json> follow(const std::string& name, std::uint64_t offset) const;

  [[nodiscard]] JobFolder folder(const std::string& name) const {
    return JobFolder(folder_ / name);
  }

 private:
  [[nodiscard]] Json state(const std::string& name) const;
  /// Makes the folder of a job that is to be started.
  [[nodiscard]] Result<void> make_folder(const JobSpec& spec) const;
  /// An Error if the job runs, or if a supervisor or a starting raftperf answers for it.
  [[nodiscard]] Result<void> check_unclaimed(const std::string& name) const;

  std::filesystem::path folder_;
  std::filesystem::path program_;
};

/// The program of a local cluster's node whose keeper takes requests there; nothing if there is
/// none.
std::optional<Process> find_program_here(const net::Endpoint& keeper, const std::string& word);

}  // namespace raftperf::cluster
