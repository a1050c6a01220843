// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/operation_kind.h"
#include "base/result.h"
#include "base/units.h"
#include "config/metrics_source.h"
#include "drivers/status_source.h"
#include "host/directories.h"
#include "net/socket.h"

namespace raftperf::cluster {

/// What systems/<name>/system.toml says about a system under test: how it is built,
/// started and spoken to. Immutable after loading; systems/README.md has the format.
struct SystemDescriptor {
  /// By whom something is done.
  enum class LeaderControl : std::uint8_t {
    kProtocol,  ///< By a request of the client protocol.
    kNone,      ///< Not at all.
  };

  struct Durability {
    DataMedium medium = DataMedium::kTmpfs;
    std::vector<std::string> arguments;  ///< Added to the start command; may use placeholders.
    bool forgets_log = false;  ///< A restarted node has lost its log, so it must not rejoin.

    friend bool operator==(const Durability&, const Durability&) = default;
  };

  /// A setting of the server that is part of what a run records. Always passed, with
  /// its default where nobody chose a value, so that the record says what ran.
  struct Knob {
    std::string flag;  ///< "--x" and the value follow as two arguments; "--x=" as one.
    std::string default_value;
    std::string unit;       ///< "duration", "size", "on|off", ...; "" if it has none.
    ValueType range{};      ///< Kind, least and most; `type()` completes it.
    std::string less_than;  ///< Another knob of the same kind, or "other/2": half of it.
    std::string description;
    bool is_access = false;       ///< Only for a cluster that runs already: how clients get in.
    bool for_driver = false;      ///< The client's driver gets it as well as the servers.
    std::string fleet_default{};  ///< Replaces the default with `--on fleet`; "" for none.
    std::string tmpfs_default{};  ///< Replaces it where the data are on tmpfs; "" for none.
    std::string decides{};        ///< How its default decides a figure; "" if it does not.
    std::optional<std::chrono::nanoseconds> adds_at_most{};  ///< To p50, by that default.
    bool is_window = false;  ///< Its size bounds the bytes that are sent in one round trip.

    /// What `--set` may say. Valid as long as this knob.
    [[nodiscard]] ValueType type() const;
  };

  struct Profile {
    OperationKind operation = OperationKind::kAppend;
    /// Of the command, as it enters the log. Nothing: the value size that the user asks for.
    std::optional<std::int64_t> request_bytes;
    /// [profiles.NAME.http] or .grpc as it stands, with what [http] or [grpc] has for all
    /// profiles: method, path, ... The driver reads it.
    std::map<std::string, std::string> request;
    bool has_reads = false;  ///< It writes keys, and says how to read them where that is needed.
    std::string consistency = "linearizable";  ///< What it promises, as a model of `--check`.
    /// Replaces the description's protocol where the nodes are started for the run; may be empty.
    std::string started_protocol{};
    std::vector<std::string> started_arguments{};  ///< They make the server speak it.
  };

  /// Software that must be installed on the machines of a fleet.
  struct Requirement {
    std::string name;
    std::string command;        ///< For a shell: prints the version, or fails if it is missing.
    std::string minimum{};      ///< An older version is an error.
    std::string recommended{};  ///< An older version is a warning.
    bool on_clients = false;    ///< The driver needs it too.
  };

  /// How a power loss is made to follow a snapshot.
  struct Snapshots {
    std::string file;  ///< An expression for the path of a finished one; empty: not known.
    std::map<std::string, std::string> frequent;  ///< Knobs for one every few operations.
    std::string interval{};  ///< The knob that counts the entries between two; empty: none.
    std::string trailing{};  ///< The knob that counts the entries kept behind one; empty: none.
    std::optional<std::uint64_t> state_max{};  ///< The most bytes of values that one can hold.
  };

  /// A limit of the library on one payload: a size, over `divisor`, minus `overhead`.
  struct PayloadLimit {
    std::string knob{};  ///< The knob that has the size; empty if that is `size`.
    std::uint64_t size = 0;
    std::uint64_t divisor = 1;
    std::uint64_t overhead = 0;
  };

  /// Whether its nodes can run many Raft groups (wire/SPEC.md section 12).
  struct Groups {
    bool is_supported = false;
    std::string reason{};                        ///< Why they cannot; may be empty.
    std::map<std::string, std::string> knobs{};  ///< Defaults for a run with several.
    std::uint64_t heap_each = 0;                 ///< Added to the knob `heap` for each group.
  };

  /// Knobs that may suit long round trips better than their defaults. `explain` tries them.
  std::map<std::string, std::string> distant{};

  /// How `chaos --random` speeds up elections.
  struct Elections {
    std::map<std::string, std::string> fast;                     ///< Knobs.
    std::chrono::nanoseconds timeout = std::chrono::seconds{1};  ///< With those knobs.
  };

  /// Other settings, which `chaos --random` gives to some of its rounds.
  struct Variation {
    std::map<std::string, std::string> knobs{};
    int nodes = 0;                           ///< 0: any number.
    std::vector<std::string> unsafe_with{};  ///< Kinds of fault, or "reads".
    bool is_in_every_round = false;

    friend bool operator==(const Variation&, const Variation&) = default;
  };

  /// How `chaos --random` recognises a known defect. An empty member rules nothing out.
  struct Defect {
    std::string title;
    std::vector<std::string> findings{};
    std::string log{};                  ///< Matches a line that the failure quotes.
    std::vector<std::string> faults{};  ///< The run had one of these kinds.
    std::map<std::string, std::string> knobs{};
    int nodes = 0;  ///< That the cluster began with; 0: any number.
  };

  /// How a node without data is started as a new member.
  struct Join {
    std::string port;  ///< At which the other members reach it; empty: it cannot join.
    std::vector<std::string> arguments;  ///< They follow all others.
    std::vector<std::string>
        spare_arguments{};  ///< For every node, if it is told of the spare ones.
    bool has_learners = true;
    bool has_joint_changes = false;
  };
  /// What the system cannot do, by its own design or by a defect.
  struct Limitation {
    std::string reason;
    std::string upstream;  ///< Where its maintainers' code or documentation shows it.
    std::string outcome;   ///< Of the admission check of its name: undecided, fails or passes.

    [[nodiscard]] std::string text() const { return reason + " (" + upstream + ")"; }
  };

  /// What `--executable` and `--server-flags` have changed. Each is empty without its option.
  struct Choice {
    std::string executable;  ///< Absolute.
    std::string checksum;    ///< Also of the executable of a description that extends another.
    std::string flags;       ///< As typed.
  };

  std::filesystem::path folder;
  /// Those of the descriptions that it extends, by their placeholder: "system.etcd".
  std::map<std::string, std::filesystem::path> base_folders;
  std::string argument;  ///< How a command line names it: by name, or by the path of its file.
  std::string checksum;  ///< Of all its keys, including the inherited ones.
  std::string name;
  std::string title;
  std::string upstream;
  std::string version;
  std::string licence;
  std::string protocol;               ///< Which client protocol it speaks: "wire", "http", ...
  bool is_floor = false;              ///< No consensus: what others are held against.
  bool is_library = false;            ///< The rules of profile `uniform` apply to it.
  std::string build;                  ///< The command that builds it, for a person.
  std::string how_to_get;             ///< What to install first, for a person.
  std::vector<std::string> packages;  ///< Debian packages that a machine needs to run it.
  std::vector<std::string> files;     ///< What the executable runs; see `server_checksum`.
  std::string executable;             ///< As written; `find_executable` resolves it.
  std::optional<std::int64_t>
      in_flight_max;  ///< Nothing, or 0 in the file: the load generator's default.
  std::map<std::string, std::uint16_t> ports;  ///< Base ports; "client" is always there.
  std::vector<Requirement> requirements;
  std::vector<std::string> command;
  std::map<std::string, std::string> environment;
  std::string default_durability;
  std::map<std::string, Durability> durability;
  std::map<std::string, Knob> knobs;
  std::map<std::string, Profile> profiles;
  LeaderControl leader_find = LeaderControl::kProtocol;
  LeaderControl leader_move = LeaderControl::kProtocol;
  StatusSource leader_probe;  ///< From `[leader]`; without a protocol it is that of the clients.
  std::string nodes;          ///< The default of `--nodes`; empty: none.
  MetricsSource metrics;
  std::map<std::string, std::string> log_patterns;  ///< By cause of a stall: log_pattern.h.
  std::map<std::string, std::string> components;    ///< Expressions for the frames of a profile.
  Snapshots snapshots;
  std::vector<PayloadLimit> payload_limits{};
  Groups groups{};
  Elections elections{};
  std::map<std::string, Variation> variations{};
  std::map<std::string, Defect> defects{};
  Join join;
  std::map<std::string, Limitation> limitations;

  std::vector<std::string> server_flags;  ///< The last arguments of the start command.
  bool has_own_build = false;  ///< The executable is the user's, and a fleet gets a copy.
  Choice choice;

  /// False for the description of a service that only runs elsewhere.
  [[nodiscard]] bool can_start() const noexcept { return !command.empty(); }

  /// By which a node is asked for its state.
  [[nodiscard]] StatusSource status_protocol() const;

  /// From a node's client port to the port on which it tells its state: 0 where that is
  /// the same one, as it is without a port named "status".
  [[nodiscard]] int status_port_offset() const;
};

/// `clients` with each port moved by `offset`.
/// REQUIRES: every port stays between 1 and 65535.
std::vector<net::Endpoint> status_endpoints(std::vector<net::Endpoint> clients, int offset);

/// Reads `file`. The error has one line for each mistake: file, line, key, what is allowed.
/// `root` has the shipped systems, which it may extend.
Result<SystemDescriptor> load_system(const std::filesystem::path& file,
                                     const std::filesystem::path& root = {});

/// The systems of a source tree: every folder of `<root>/systems` with a system.toml.
struct SystemCatalogue {
  std::vector<std::string> names;         ///< Of all, in alphabetical order.
  std::vector<SystemDescriptor> systems;  ///< Those whose file has no mistake.
  std::vector<Error> broken;              ///< The mistakes of the others.

  /// An error if the folder itself cannot be read.
  static Result<SystemCatalogue> scan(const std::filesystem::path& root);
};

/// Whether a command's argument is the path of a description, and not the name of a shipped system.
bool is_system_path(std::string_view argument);

/// Loads one system by path or name; an unknown one is named with the nearest that is known.
Result<SystemDescriptor> find_system(const std::filesystem::path& root, std::string_view name);

/// Whether a system can be started here.
struct Availability {
  bool built = false;
  std::filesystem::path executable;  ///< Absolute; where it is, or was looked for.
  std::string remedy;                ///< One line: how to get and build it; "" if built.
};

/// Looks for the executable: `{build}` and `{system}` are replaced; a relative path is
/// meant from the system's folder; a bare name is looked for in `build` and then in PATH.
Availability find_executable(const SystemDescriptor& system, const std::filesystem::path& build);

/// What stands for each `{name}` in a text of system.toml.
using Placeholders = std::map<std::string, std::string, std::less<>>;

/// Replaces every placeholder of `text`; `{{` and `}}` stand for the braces themselves.
Result<std::string> expand_placeholders(std::string_view text, const Placeholders& values);

/// Which node listens where: for each port name one endpoint per node, node 0 first.
class ClusterLayout {
 public:
  /// All nodes on 127.0.0.1, so that node i's port is the base port + i. `port_base`
  /// moves the lowest base port there, and the others with it. An error if two ports
  /// would fall together or leave the range.
  static Result<ClusterLayout> on_loopback(const SystemDescriptor& system, int nodes,
                                           std::optional<std::uint16_t> port_base);

  /// Each node on a machine of its own, so that all of them listen on the base ports.
  static ClusterLayout on_hosts(const SystemDescriptor& system,
                                const std::vector<std::string>& addresses);

  /// With one more node, which shares the last one's machine and takes the next ports.
  void add_spare();
  /// That of the first nodes only.
  [[nodiscard]] ClusterLayout first(int nodes) const;

  /// For the name of each port.
  [[nodiscard]] const std::map<std::string, std::vector<net::Endpoint>>& ports() const noexcept {
    return ports_;
  }
  /// Where clients connect.
  [[nodiscard]] const std::vector<net::Endpoint>& clients() const { return ports_.at("client"); }
  [[nodiscard]] int nodes() const { return static_cast<int>(clients().size()); }
  /// Node 0's lowest: the port base that gives this layout.
  [[nodiscard]] std::uint16_t lowest_port() const;

 private:
  std::map<std::string, std::vector<net::Endpoint>> ports_;
};

/// Makes the description that of nodes which are started for a run of `profile`, if it has one.
void use_started_protocol(SystemDescriptor& system, const std::string& profile);

/// Whether the executable, a package or a requirement of the description is Java.
bool runs_on_jvm(const SystemDescriptor& system);

/// Everything the placeholders of a start command stand for, but for the node.
struct StartContext {
  const SystemDescriptor& system;
  const ClusterLayout& layout;
  std::filesystem::path executable;
  std::filesystem::path build;
  std::string durability;                    ///< A class of the system.
  std::map<std::string, std::string> knobs;  ///< Resolved: every knob with its value.
  std::uint64_t run_token = 0;               ///< Written as a decimal number.
  int founders = 0;  ///< The first of the layout's nodes, if the others are spare; otherwise 0.
};

/// How one node is started.
struct StartCommand {
  std::vector<std::string> arguments;
  std::map<std::string, std::string> environment;
  std::vector<std::string> to_join{};  ///< As `JobSpec::join_command`.
};

/// The command, then the arguments of the durability class, then every knob, then the extra flags.
Result<StartCommand> start_command(const StartContext& context, int node,
                                   const std::filesystem::path& data_directory);

/// All knobs of the system, with the chosen values in place of the defaults. An unknown
/// knob, or a value of another kind than the default's, is an error.
Result<std::map<std::string, std::string>> resolve_knobs(
    const SystemDescriptor& system, const std::map<std::string, std::string>& chosen);

/// The durability class to use: `chosen`, or the system's default if that is "".
Result<std::string> resolve_durability(const SystemDescriptor& system, const std::string& chosen);

}  // namespace raftperf::cluster
