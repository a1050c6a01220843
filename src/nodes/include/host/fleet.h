// SPDX-License-Identifier: Apache-2.0
//
// The machines of a fleet: as .env describes them, and as they are.
#pragma once

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/result.h"
#include "host/process.h"
#include "host/usage.h"

namespace raftperf::cluster {

class Host;
using Hosts = std::vector<std::unique_ptr<Host>>;

/// One machine as .env describes it. What is "" was not told, and is not checked.
struct Machine {
  std::string name;     ///< "node0", ... or "client".
  std::string address;  ///< Where ssh reaches it from here.
  std::string inside;   ///< Its address among the fleet's machines.
  std::string instance;
  std::string zone;
  std::string type{};             ///< The EC2 instance type, such as c6i.2xlarge.
  bool is_inside_chosen = false;  ///< By _PRIVATE. Otherwise `inside` is the SSH address.
};

/// The machines of a fleet and how to reach them: the part of .env between two marks,
/// which is written by `make env` or `fleet local up`. docs/FLEET.md has the variables.
struct Inventory {
  std::string topology;  ///< "multi_az", "single_az" or "local".
  std::vector<Machine> nodes;
  Machine client;
  std::vector<Machine> more_clients;  ///< Share the load with it: "client2", ...
  std::string ssh_user;
  std::string ssh_key;                   ///< "": ssh's own choice.
  std::vector<std::string> ssh_options;  ///< More arguments for ssh.
  std::filesystem::path directory;       ///< Of what is kept about this fleet: .fleet/.
  /// FLEET_MANAGED=1: the machines exist only for raftperf, which may install packages on them.
  bool is_managed = false;
  /// Until then, a machine that refuses SSH may still be booting.
  std::chrono::steady_clock::time_point boot_deadline{};

  /// Nodes first, then the clients; the one that runs the measurement is the last.
  [[nodiscard]] std::vector<Machine> machines() const;

  /// Whether `make deploy` or `fleet local up` created the machine.
  [[nodiscard]] bool created(const Machine& machine) const;
};

/// Reads .env by tools/dotenv of the source tree `root`. An error names the line that cannot be
/// read, or says that there is no fleet in it, or half of one.
Result<Inventory> read_inventory(const std::filesystem::path& env_file,
                                 const std::filesystem::path& root);

/// For a dry run. If .env names no machines yet, returns placeholders for the default fleet of
/// `make deploy`, with the topology `kPlannedTopology`.
Result<Inventory> read_or_plan_inventory(const std::filesystem::path& env_file,
                                         const std::filesystem::path& root);
inline constexpr const char* kPlannedTopology = "not deployed";

/// The lines that `read_inventory` reads.
std::string to_text(const Inventory& inventory);

/// Replaces the fleet's part of .env, or adds it; with "" removes it. Everything else in the
/// file stays. Forgets the host keys and round trips of the fleet that was there.
Result<void> write_fleet_part(const std::filesystem::path& env_file,
                              const std::filesystem::path& root, const std::string& text);

/// Where things about the fleet of an .env are kept: the folder .fleet beside it.
std::filesystem::path fleet_directory(const std::filesystem::path& env_file);

/// What a machine says of itself before anything of ours is on it. "" or 0: it cannot say.
struct Facts {
  std::string problem;       ///< Why it cannot be asked: all else is unknown then.
  std::string home;          ///< Of the user that we log in as.
  std::string architecture;  ///< As of `uname -m`.
  std::string kernel;
  std::string c_library;  ///< "2.36"
  std::string clock_source;
  std::string instance;
  std::string zone;
  std::string inside;           ///< What its address among the machines means to itself.
  std::string public_inside{};  ///< A public address that it means, first or not.
  std::string processor;
  std::map<std::string, std::string> builds;  ///< System -> id of the bundle that it has.
  bool has_data_disk = false;                 ///< A disk is mounted at /data, and can be written.
  bool lacks_data_disk = false;  ///< None is, though there is a folder /data or an instance store.
  std::string disk;              ///< Model of the disk that the data of a node would be on.
  std::uint64_t home_free_mib = 0;                  ///< Of the home's file system.
  std::map<std::string, std::uint64_t> free_bytes;  ///< Of "memory", "shm" and "disk" for data.
  std::uint64_t files_max = 0;                      ///< The hard limit of open files.
  std::uint64_t processors = 0;
  bool ends_sessions = false;        ///< logind kills what a session leaves behind.
  std::vector<std::uint16_t> ports;  ///< TCP and UDP, that somebody listens on.
  bool is_booting = false;           ///< cloud-init is running, so the other facts may change.
  std::string boot_problem;          ///< Why cloud-init did not succeed.
  bool has_shutdown_timer = false;   ///< logind has scheduled a power-off.
};

/// What a machine is asked, in plain shell, and how its answers are read. Without a home they are
/// those of something else.
std::string questions(const Machine& machine);
Facts read_facts(const std::string& answers);

/// Asks with one command. Blocks; one thread per host.
Result<Facts> ask_facts(Host& host, const Interrupted& interrupted);

/// Of several machines at once; the first error, if there is one. Of one that was left out
/// there is its problem. Waits for cloud-init, and says so on standard error.
Result<std::vector<Facts>> ask_facts(const Hosts& hosts, const Interrupted& interrupted);

/// The folder of everything that we put on a machine.
std::string remote_folder(const Facts& facts);

/// One thing in which a machine is not as it was described, or not as a measurement wants it.
struct Difference {
  enum class Weight : std::uint8_t {
    kNote,   ///< Taken care of, or worth knowing.
    kError,  ///< Nothing should be measured like that.
  };

  std::string machine;
  std::string what;
  std::string expected;
  std::string found;
  Weight weight = Weight::kError;
  std::string remedy{};
};

/// A function that notes what is not as it should be for one machine. Both must outlive it.
inline auto notes_of(const Machine& machine, std::vector<Difference>& differences) {
  return [&](const std::string& what, const std::string& expected, const std::string& found,
             Difference::Weight weight = Difference::Weight::kError) {
    differences.push_back({.machine = machine.name,
                           .what = what,
                           .expected = expected,
                           .found = found.empty() ? "unknown" : found,
                           .weight = weight});
  };
}

/// Compares .env with the machines.
std::vector<Difference> compare(const Inventory& inventory, const std::vector<Facts>& facts);

/// Whether a machine of `make deploy` would run, and be billed, beyond its `hours_max`.
bool lacks_shutdown_timer(const Inventory& inventory, const Machine& machine, const Facts& facts);

/// Why a class that keeps its data on a disk cannot be measured on a machine; nothing if it can.
std::optional<std::string> disk_problem(const Facts& facts);

/// The first that is an error, as a line; nothing if none is.
std::optional<std::string> first_error(const std::vector<Difference>& differences);

/// A table, one line for each.
std::string to_text(const std::vector<Difference>& differences);

}  // namespace raftperf::cluster
