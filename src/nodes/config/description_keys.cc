// SPDX-License-Identifier: Apache-2.0
#include "config/description_keys.h"

#include <algorithm>
#include <array>

#include "base/check.h"
#include "config/toml_reader.h"

namespace raftperf::cluster {
namespace {

constexpr auto kTopKeys = std::to_array<DescriptionKey>({
    {"protocol", "required", "the client protocol, which selects the driver and the status probe"},
    {"extends", "",
     "the [description that supplies](../systems/README.md#extending-a-description) the missing "
     "keys"},
    {"name", "the file's name, or the directory's for a `system.toml`", "the name in the results"},
    {"title", "`name`", "a one-line description"},
    {"upstream", "", "the project's URL"},
    {"version", "",
     "the version under test; the first line of a file `EXECUTABLE.version` replaces it"},
    {"licence", "", "an SPDX expression"},
    {"nodes", "", "the default of `--nodes`"},
    {"kind", "`\"consensus\"`",
     "a `\"library\"` must keep the [rules of a fair comparison](../systems/README.md#rules-of-a-"
     "fair-comparison); a `\"floor\"` is a no-op baseline, measured only where it is named"},
    {"executable", "required with `[start]`",
     "may use `{build}` and `{system}`. A relative path starts in the description's directory; a "
     "bare name is looked up in the build directory, then in PATH"},
    {"server_flags", "",
     "a list of arguments at the end of the start command, before those of `--server-flags`"},
    {"build", "", "the command that builds it, shown as a hint"},
    {"how_to_get", "", "what to install first, shown as a hint"},
    {"packages", "",
     "a list of Debian packages that a machine of a fleet needs to run it; `\"a \\| b\"` installs "
     "the first that the distribution has"},
    {"files", "",
     "the files or directories that a script or an interpreter runs, without which [no stored run "
     "is "
     "reused](COMPARING.md#checksums). A fleet gets those below `{build}/` or `{system}/`, and "
     "must "
     "already have those with an absolute path"},
    {"distant", "",
     "a table of knobs that may suit long round trips better than their defaults, which "
     "[`explain`](DEPLOYMENTS.md#what-an-operation-waits-for) tries: `{ pipeline = 64 }`"},
    {"in_flight_max", "0",
     "the default of `--max-inflight` in an open loop, up to 10,000,000; 0 means max(1000, "
     "rate/10). With a knob `connection_limit`, the faults of `chaos` and of a sweep raise it to "
     "half of that, up to 1,000, on nodes that raftperf starts"},
    {"requires", "", "[version checks](#requiresname)"},
    {"ports", "required with `[start]`", "[base ports](#ports)"},
    {"start", "", "[how a node is started](#start)"},
    {"durability", "required with `[start]`", "[where the log is kept](#durability)"},
    {"knobs", "", "[settings](#knobsname)"},
    {"profiles", "required without `[http]` or `[grpc]`", "[operations](#profilesname)"},
    {"leader", "", "[how the leader is found and moved](#leader)"},
    {"log_patterns", "", "[log lines that explain stalls](#log_patterns)"},
    {"components", "", "[which code a function belongs to](#components)"},
    {"snapshots", "", "[how to cause and recognise a snapshot](#snapshots)"},
    {"groups", "", "[whether it can run many Raft groups](#groups)"},
    {"payload_limits", "", "[the library's limits on a payload](#payload_limitsname)"},
    {"elections", "", "[how to speed up elections](#elections)"},
    {"vary", "", "[other settings that a search tries](#varyname)"},
    {"defects", "", "[known defects](#defectsname)"},
    {"join", "", "[how a new member is started](#join)"},
    {"limitations", "", "[what the system cannot do](#limitationsname)"},
    {"metrics", "", "[Prometheus metrics](#metrics)"},
    {"http", "", "[HTTP requests](#http)"},
    {"grpc", "", "[gRPC requests](#grpc)"},
});

constexpr auto kRequiresKeys = std::to_array<DescriptionKey>({
    {"command", "required",
     "a command for sh that prints the version, such as `\"java -version\"`; `$EXECUTABLE` is the "
     "server, if it comes from PATH"},
    {"minimum", "", "an older version is an error"},
    {"recommended", "", "an older version is a warning"},
    {"on", "`\"nodes\"`", "`\"all\"` also checks the client machines"},
});

constexpr auto kPortsKeys = std::to_array<DescriptionKey>({
    {"client", "required", "the port of the load"},
    {"status", "`client`", "the port on which nodes report their status"},
});

constexpr auto kStartKeys = std::to_array<DescriptionKey>({
    {"command", "required", "a list of arguments (no shell) that begins with `\"{executable}\"`"},
    {"env", "", "a table of environment variables"},
});

constexpr auto kDurabilityKeys = std::to_array<DescriptionKey>({
    {"default", "required", "the name of a class"},
});

constexpr auto kClassKeys = std::to_array<DescriptionKey>({
    {"data_dir", "required", "`\"tmpfs\"`, or `\"disk\"` for a directory in `RAFTPERF_STATE_DIR`"},
    {"args", "", "a list of arguments that are added to the command"},
    {"forgets_log", "`false`",
     "`true` if no log is written. Restart faults are then refused, and the results have the class "
     "`no-log`, whatever its name here"},
});

constexpr auto kKnobKeys = std::to_array<DescriptionKey>({
    {"flag", "required",
     "the server's option. If it ends with `=`, flag and value are one argument. `\"\"` marks a "
     "driver setting, which also works with `--nodes`"},
    {"default", "required", "also sets the type: integer, number, boolean or text"},
    {"unit", "",
     "`duration` (passed as `90s` or `500ms`), `size` (passed in bytes) or choices such as "
     "`on\\|off`; the default itself is a choice of one. With `list`, or a unit that ends in "
     "`...`, each `+` in a value becomes a comma"},
    {"min", "", "the server's lower limit"},
    {"max", "", "the server's upper limit"},
    {"less_than", "", "another knob as the upper bound: `\"other\"` or `\"other/2\"`"},
    {"fleet_default", "`default`", "replaces `default` with `--on fleet`"},
    {"tmpfs_default", "`default`",
     "replaces `default` in a class on tmpfs, where reserving space for a file takes long"},
    {"decides", "",
     "how the default decides a figure; results print this while the default is in force"},
    {"adds_at_most", "",
     "the longest time that this default adds to p50; `decides` is printed only if that is at "
     "least half of p50"},
    {"window", "`false`",
     "`true` if this size bounds the bytes per round trip, so that it can be named as the "
     "[bottleneck](DIAGNOSIS.md)"},
    {"driver", "`false`", "`true` also passes a server's knob to the client's driver"},
    {"description", "", "one line for the reader"},
});

constexpr auto kProfileKeys = std::to_array<DescriptionKey>({
    {"operation", "required",
     "`compare_and_set`, `append`, `set` or `echo`; `wire` supports the first three. `--reads` "
     "needs "
     "`compare_and_set` or `set`"},
    {"request_bytes", "",
     "the command's size, 1 to 1,048,576, for information only. `--value-size` sets the payload"},
    {"consistency", "`\"linearizable\"`",
     "what the profile promises and `chaos` checks; "
     "[`\"linearizable-writes\"`](SAFETY.md#stale-reads) if reads may be stale"},
    {"http", "", "keys that replace those of [`[http]`](#http) in this profile"},
    {"grpc", "", "keys that replace those of [`[grpc]`](#grpc) in this profile"},
    {"started", "", "[another protocol](#profilesnamestarted) for nodes that the run starts"},
});

constexpr auto kStartedKeys = std::to_array<DescriptionKey>({
    {"protocol", "required", "replaces the description's `protocol` and its `in_flight_max`"},
    {"args", "", "a list of arguments that make the server speak it"},
});

constexpr auto kLimitationKeys = std::to_array<DescriptionKey>({
    {"reason", "required", "one line for the reader of a result"},
    {"upstream", "required", "the URL of the code, documentation or issue that shows it"},
    {"outcome", "`\"passes\"`",
     "`\"undecided\"` or `\"fails\"`, if NAME is a conformance check that the system cannot pass"},
});

constexpr auto kLeaderKeys = std::to_array<DescriptionKey>({
    {"find", "`\"protocol\"`",
     "the client protocol's probe; another probe, such as `\"etcd\"` or `\"http\"`; or `\"none\"`"},
    {"move", "`\"protocol\"`; `\"none\"` with `status_path`", "one of these two"},
    {"status_path", "", "a page of each node"},
    {"is_leader", "",
     "text that only the leader's page contains; `{node}` stands for the index of the node that is "
     "asked"},
    {"term", "", "the text before the term on that page"},
    {"applied_index", "",
     "the text before the applied index; without it, catch-up after a fault is unknown"},
    {"unapplied", "",
     "the text before a count of what that index includes but the state machine has yet to apply"},
    {"version", "", "the text before the server's version"},
});

constexpr auto kLogPatternKeys = std::to_array<DescriptionKey>({
    {"snapshot", "", "the node takes a snapshot"},
    {"compaction", "", "a compaction"},
    {"defragmentation", "", "a defragmentation"},
    {"garbage_collection", "", "a pause for garbage collection"},
    {"election", "", "an election"},
    {"disk_sync", "", "a slow sync"},
    {"snapshot_installed", "",
     "one line per [snapshot received from a leader](FAULTS.md#snapshots); it needs no time"},
});

constexpr auto kJoinKeys = std::to_array<DescriptionKey>({
    {"port", "required", "the name of the port at which the other members reach it"},
    {"args", "",
     "arguments that follow all others of the start command; `{member}` is the new id, and "
     "`{members}` is etcd's member list"},
    {"spare_args", "",
     "arguments for every node of a run with `add-learner`. With them, `{nodes.PORT}` ends with "
     "the nodes that will be added, and `{founders}` counts the others"},
    {"learners", "`true`",
     "`false` if a new member is started first and then added as a voter, because the system lets "
     "it catch up by itself"},
    {"joint", "`false`", "whether one request can set all voters"},
});

constexpr auto kElectionKeys = std::to_array<DescriptionKey>({
    {"fast", "",
     "a table of knobs for the fastest elections that the system supports on a busy machine: `{ "
     "election_timeout = \"100ms\" }`"},
    {"timeout", "`\"1s\"`", "the election timeout that results, with which the faults scale"},
});

constexpr auto kVaryKeys = std::to_array<DescriptionKey>({
    {"set", "", "a table of knobs: `{ log_store = \"boltdb\" }`"},
    {"nodes", "3 or 5", "the size of the cluster, from 1 to 9"},
    {"unsafe_with", "",
     "a list of [kinds of fault](SAFETY.md#choose-what-is-searched) that its rounds leave out; "
     "`\"reads\"` leaves out the check of linearizability"},
    {"every_round", "`false`",
     "`true` for a setting without which the search would miss part of the system's code"},
});

constexpr auto kDefectKeys = std::to_array<DescriptionKey>({
    {"title", "NAME", "what the summary calls it: `\"raft-wal #31\"`"},
    {"findings", "required without `log`",
     "a list of [findings](FINDINGS.md), of which the failure is one. A read that alone violates "
     "linearizability is a `stale_read`, and any other violation is `safety_violated`"},
    {"log", "", "a POSIX extended regular expression for a line that the failure quotes"},
    {"faults", "", "a list of kinds of fault, of which the run had one"},
    {"set", "", "a table of knobs that the run had"},
    {"nodes", "", "the number of nodes with which the cluster began"},
});

constexpr auto kComponentKeys = std::to_array<DescriptionKey>({
    {"log", "", "the code that stores the Raft log"},
    {"transport", "", "the code that carries messages between the nodes"},
    {"adapter", "", "the server around the library, with its clients and its state machine"},
    {"library", "", "the rest of the library"},
});

constexpr auto kGroupKeys = std::to_array<DescriptionKey>({
    {"supported", "`true`", "`false` refuses `--groups`, as a missing table does"},
    {"reason", "", "a clause that explains the refusal"},
    {"set", "", "a table of knobs that replace their defaults in a run with several groups"},
    {"heap_each", "", "a size that is added to the default of the knob `heap` for each group"},
});

constexpr auto kSnapshotKeys = std::to_array<DescriptionKey>({
    {"file", "required",
     "a POSIX extended regular expression for the path of a finished snapshot, from a `/` for the "
     "data directory: `'\\.snap$'`"},
    {"frequent", "",
     "a table of knobs that cause a snapshot every 20 writes or so, or every second: "
     "`{ snapshot_threshold = 20 }`"},
    {"interval", "", "the knob that counts the entries between two snapshots; results state it"},
    {"trailing", "",
     "the knob that counts the entries kept behind a snapshot. For [large "
     "values](WORKLOADS.md#large-values), raftperf lowers both"},
    {"state_max", "",
     "the most bytes of values that a snapshot can hold, such as `\"1GiB\"`; a larger workload is "
     "refused"},
});

constexpr auto kPayloadLimitKeys = std::to_array<DescriptionKey>({
    {"knob", "", "the knob that has the limit, as a size"},
    {"size", "", "instead of `knob`, a limit that no setting raises, such as `\"16MiB\"`"},
    {"divisor", "`1`", "a payload may take the limit divided by this"},
    {"overhead", "`0`", "the bytes of that share which the library and the adapter use"},
});

constexpr auto kMetricsKeys = std::to_array<DescriptionKey>({
    {"path", "`\"/metrics\"`", "the page"},
    {"port", "`\"client\"`", "a name from `[ports]`"},
    {"on", "`\"all\"`", "`\"started\"` leaves nodes given by `--nodes` alone"},
    {"syncs", "", "a histogram or summary of the durations of log syncs"},
    {"compactions", "", "the same of compactions"},
    {"defragmentations", "", "the same of defragmentations"},
    {"commits", "", "a histogram of the durations of commits of the database"},
    {"database_bytes", "", "a gauge of the size of the database"},
    {"quota_bytes", "", "a gauge of the size at which it takes no more writes"},
    {"entries", "", "a counter of log entries"},
    {"snapshots_installed", "",
     "a counter of snapshots received from a leader; 0 while it is not on the page"},
    {"defragmenting", "", "a gauge that is above 0 during a defragmentation"},
    {"cpu_seconds", "", "CPU time, for nodes that raftperf did not start"},
    {"resident_bytes", "", "resident memory, for such nodes"},
    {"network_bytes", "", "a list of counters of network traffic, for such nodes"},
});

constexpr auto kHttpKeys = std::to_array<DescriptionKey>({
    {"path", "required", "the path of a write, with placeholders"},
    {"method", "`\"POST\"`", "the method of a write"},
    {"body", "", "its body, with placeholders"},
    {"read_path", "", "the path of a read; `--reads` needs it"},
    {"read_body", "", "its body; without one the method is GET, else POST"},
    {"read_ok", "as `ok`", "a successful read"},
    {"read_missing", "404", "the key does not exist; checked first"},
    {"read_value", "as `value`", "the value read follows this text; `\"\"`: it starts the body"},
    {"prefix", "", "reserved: raftperf sets it to the value of `{prefix}`"},
    {"delete_path", "", "a DELETE request that removes the run's keys; must contain `{prefix}`"},
    {"list_path", "",
     "for the check of every write: a GET request that returns the keys below `{prefix}` in the "
     "node's own "
     "copy, with or without that prefix, as a JSON array of strings"},
    {"local_read_path", "",
     "in place of `read_path`, a read that each node answers from its own copy, so that the values "
     "of followers are checked"},
    {"encodes_values", "`false`",
     "`true` if reads return values in another form, such as base64; contents are then not "
     "checked"},
    {"ledger", "`false`",
     "`true` if the servers record the identity with which each `{value}` begins ([how]"
     "(ADDING_A_SYSTEM.md#the-status-document))"},
    {"content_type", "`\"application/json\"`", "of the body, if there is one"},
    {"headers", "",
     "additional headers, one per line: `\"Authorization: Bearer x\"`. Records keep header names, "
     "never values"},
    {"headers_file", "",
     "a file of further headers, one per line; use it for tokens (also `--set headers_file=FILE`)"},
    {"ok", "any 2xx status", "a successful write"},
    {"mismatch", "", "a compare-and-set was committed, but its comparison failed"},
    {"not_leader", "", "certainly not applied: this node is not the leader"},
    {"busy", "", "certainly not applied: the server is overloaded"},
    {"rejected", "", "certainly not applied, for any other reason"},
    {"value", "", "the key's value follows this text, as a decimal; a compare-and-set needs it"},
    {"leader", "", "the leader follows this text: its id, or the `host:port` of its clients"},
    {"leader_first_id", "0", "the id of node 0; the others follow it"},
});

constexpr auto kGrpcKeys = std::to_array<DescriptionKey>({
    {"method", "required", "`package.Service/Method`"},
    {"request", "", "the request message, by field numbers"},
    {"read_method", "",
     "the method of a read, which `--reads` needs; `NOT_FOUND` means that the key is missing"},
    {"read_request", "", "its request message"},
    {"read_value", "", "field of the value read; if the response lacks it, the key is missing"},
    {"compares", "`\"value\"`",
     "`\"version\"` if `{expected}` is a revision; such a profile has no `--check linearizable`"},
    {"swapped", "", "field that is non-zero if the comparison of a compare-and-set succeeded"},
    {"value", "", "field with the key's value after a successful comparison"},
    {"mismatch", "", "field with the key's value after a failed comparison"},
    {"not_leader", "", "certainly not applied: this node is not the leader"},
    {"busy", "", "certainly not applied: the server is overloaded"},
    {"rejected", "", "certainly not applied, for any other reason"},
    {"login", "", "the method that gives a user a token"},
    {"login_request", "", "its request, with `{user}` and `{password}`"},
    {"login_token", "", "field of the token in its response"},
    {"login_expired", "", "text of an error that calls for a new login, as `UNAUTHENTICATED` does"},
    {"login_disabled", "", "text of a login error which means that no login is needed"},
    {"leader", "",
     "in the message of `not_leader` the `host:port` of the leader's clients follows this text"},
});

constexpr auto kDescriptionTables = std::to_array<DescriptionTable>({
    {.path = "", .introduction = "", .keys = kTopKeys, .remarks = R"md(
Names of ports, classes, knobs and profiles are lowercase letters, digits, `-` and `_`.
)md"},
    {.path = "requires.NAME",
     .introduction = R"md(
A [version check](FLEET.md#packages-and-versions) on a fleet's machines.
)md",
     .keys = kRequiresKeys,
     .remarks = ""},
    {.path = "ports",
     .introduction = R"md(
Base ports, 1 to 65000, under any name. Node i listens on base + i.
)md",
     .keys = kPortsKeys,
     .remarks = R"md(
`--port-base` moves the lowest base port and the others with it. Without it, all ports move up
in steps of 100 until they are free and no other raftperf has reserved them.
)md"},
    {.path = "start",
     .introduction = R"md(
How a node is started. [Adding a system](ADDING_A_SYSTEM.md#let-raftperf-start-it) says what the
process must do.
)md",
     .keys = kStartKeys,
     .remarks = R"md(
Both may use placeholders; `{{` and `}}` are literal braces.

| placeholder | value |
| --- | --- |
| `{executable}`, `{build}`, `{system}` | the resolved executable, the build directory, the description's directory |
| `{node}`, `{host}` | index of the node from 0, its host |
| `{data_dir}` | an empty directory of this node, on the medium of its durability class |
| `{run_token}` | decimal; to be repeated in the ready line and, in `wire`, in hello and status |
| `{port.P}`, `{address.P}`, `{nodes.P}` | for each port name P: this node's port, its `host:port`, all nodes' `host:port,host:port,...` |
)md"},
    {.path = "durability",
     .introduction = R"md(
It has a table for each [class](WORKLOADS.md#durability). `--durability` accepts `no-log`,
`memory`, `page-cache` and `fsync`.
)md",
     .keys = kDurabilityKeys,
     .remarks = ""},
    {.path = "durability.CLASS", .introduction = "", .keys = kClassKeys, .remarks = ""},
    {.path = "knobs.NAME",
     .introduction = R"md(
A setting for `--set NAME=VALUE`. It is validated before anything starts, and always passed to
the server, so that the record shows the value in effect.
)md",
     .keys = kKnobKeys,
     .remarks = R"md(
The default of a knob named `heap` grows by four times `--state-size`. A knob named `max_pause` says how long all nodes may be frozen without an election. `bench` and `ab`
set it, and freeze such a cluster between [its turns](COMPARING.md#throughput).
)md"},
    {.path = "profiles.NAME",
     .introduction = R"md(
An operation for `--profile NAME`. `native` is the default of `run`; `uniform` writes a payload
of any size, and is comparable between systems. If one of the two is missing, the other is used
where possible. Without `[profiles]`, `[http]` or `[grpc]` describes a `set`.
)md",
     .keys = kProfileKeys,
     .remarks = ""},
    {.path = "profiles.NAME.started",
     .introduction = R"md(
For a server that has a cheaper client protocol than the description's. A cluster that runs already
keeps the description's.
)md",
     .keys = kStartedKeys,
     .remarks = R"md(
A description that extends this one does not inherit the table if it has its own protocol, start
command, requests, or keys in that profile.
)md"},
    {.path = "limitations.NAME",
     .introduction = R"md(
Something that the system cannot do. It is printed in the details of its figures, and by
`verify` beside the [conformance check](ADDING_A_SYSTEM.md#conformance-checks) of that name, whose outcome it does not change.
)md",
     .keys = kLimitationKeys,
     .remarks = ""},
    {.path = "leader",
     .introduction = R"md(
How the leader is found and moved. The last five keys describe a status page, and need the HTTP
probe.
)md",
     .keys = kLeaderKeys,
     .remarks = R"md(
With `find = "none"` a node only has to accept connections. The load goes to the first node and
follows redirects. `--leader` and faults on the leader are unavailable, and writes are checked only
through an `http.list_path` or a history. This is the default for an HTTP or gRPC description with
neither `[leader]` nor `[start]`. With `[start]`, the HTTP probe expects the
[status document](ADDING_A_SYSTEM.md#the-status-document), unless there is a `status_path`.
)md"},
    {.path = "log_patterns",
     .introduction = R"md(
POSIX extended regular expressions for [log lines](DIAGNOSIS.md#log-patterns). Each matches the
line that reports its event.
)md",
     .keys = kLogPatternKeys,
     .remarks = ""},
    {.path = "components",
     .introduction = R"md(
POSIX extended regular expressions for function names, by which `--flamegraph`
[divides the CPU time](DIAGNOSIS.md#cpu-time-by-component). The first of these that matches a function applies.
)md",
     .keys = kComponentKeys,
     .remarks = ""},
    {.path = "snapshots",
     .introduction = R"md(
The [conformance check](ADDING_A_SYSTEM.md#conformance-checks) `power-loss` passes only if every node had
written a snapshot. Without this table it can fail, but is otherwise undecided.
)md",
     .keys = kSnapshotKeys,
     .remarks = ""},
    {.path = "groups",
     .introduction = R"md(
This table allows [`--groups`](GROUPS.md). The server must speak [version 5 of the wire protocol](../wire/SPEC.md#12-many-groups).
)md",
     .keys = kGroupKeys,
     .remarks = ""},
    {.path = "payload_limits.NAME",
     .introduction = R"md(
A `--value-size` above one of these limits is refused before the nodes start, with the knob that raises it.
)md",
     .keys = kPayloadLimitKeys,
     .remarks = ""},
    {.path = "elections",
     .introduction = R"md(
[`chaos --random`](SAFETY.md#search-for-bugs) uses this table and `snapshots.frequent` to fit more faults into its time.
)md",
     .keys = kElectionKeys,
     .remarks = ""},
    {.path = "vary.NAME",
     .introduction = R"md(
Settings that [`chaos --random`](SAFETY.md#search-for-bugs) gives to some rounds, alone or with others. List the library's own default wherever the server
departs from it, its other log stores, small files and buffers, more threads, and a single voter. A knob that you set with `--set`, or change in an extending description, is not varied.
)md",
     .keys = kVaryKeys,
     .remarks = ""},
    {.path = "defects.NAME",
     .introduction = R"md(
`chaos --random` labels a failure as known if it matches every key. The label changes no verdict and no exit status.
)md",
     .keys = kDefectKeys,
     .remarks = ""},
    {.path = "join",
     .introduction = R"md(
For [changing the members](FAULTS.md#changing-the-members). A node that joins is started with an empty
data directory. The server must speak etcd's protocol, or [version 3](../wire/SPEC.md#8-members) of the wire protocol.
)md",
     .keys = kJoinKeys,
     .remarks = ""},
    {.path = "metrics",
     .introduction = R"md(
Prometheus metrics for the [cost per operation](DIAGNOSIS.md#cost-per-operation). The series of a
metric are summed, whatever their labels. The name of a metric of durations ends in `_seconds`,
`_milliseconds` or `_microseconds`.
)md",
     .keys = kMetricsKeys,
     .remarks = ""},
    {.path = "http",
     .introduction = R"md(
With `protocol = "http"`, this table describes the requests and responses of any service over
HTTP/1.1. [Consul](../systems/consul/system.toml) is a complete example. A connection carries
one request at a time, so a run opens one per node and operation in flight.
)md",
     .keys = kHttpKeys,
     .remarks = R"md(
Placeholders: `{prefix}`, the run's key prefix (`--key-root` and a slash, and with a
`delete_path` or a `list_path` also a random name and a slash);
`{key}`, a decimal, padded with zeros so that the two have `--key-size` bytes; `{value}`,
`--value-size` letters, or the new decimal value of a compare-and-set; `{expected}`, the value
that a compare-and-set expects, as a decimal. Other braces are literal, so JSON needs no
escaping.

`read_ok`, `read_missing` and `ok` to `rejected` each match a substring of the body, or a
status: `busy = 503`. They are checked in this order: `mismatch`, `not_leader`, `busy`,
`rejected`, `ok`. If none matches, 301, 302, 307 and 308 are *not leader*, with the leader in
`Location`; 429 is *busy*; any other 4xx is *rejected*; everything else may have been applied
and is *unknown*, an `ambiguous_reply`.

```toml
[profiles.uniform]
operation = "set"
[profiles.uniform.http]
path = "/write"
body = '{"Set":{"key":"{prefix}{key}","value":"{value}"}}'
ok = '{"Ok":'
not_leader = '"ForwardToLeader"'
leader = '"leader_id":'
leader_first_id = 1
```
)md"},
    {.path = "grpc",
     .introduction = R"md(
With `protocol = "grpc"`, this table describes any unary method over gRPC.
[etcd](../systems/etcd/system.toml) is a complete example. Concurrent calls share a connection.
)md",
     .keys = kGrpcKeys,
     .remarks = R"md(
`request` is written as `protoc --decode_raw` prints a message: `1: "raftperf/{key}" 2 { 1: 7 }`
is a text in field 1 and a message in field 2, whose field 1 is the number 7. `{key}`, `{value}`
and `{expected}` mean what they do over HTTP. In quotes, numbers are strings of 20 digits, and
`--key-size` is the size of the string that contains `{key}`; without quotes they are numbers
(`int64`, `uint64` and the like). A field of a response is named by a path: `"1.3"` is field 3
of the message in field 1; a repeated field gives its first element. With `[leader] find =
"etcd"` or `"none"`, `raftperf/` at the start of a quoted string is replaced by the run's key prefix.

`not_leader`, `busy` and `rejected` each match a substring of `grpc-message`, or a numeric
`grpc-status`, and are checked in this order. If none matches, client errors
(`INVALID_ARGUMENT`, `NOT_FOUND`, `ALREADY_EXISTS`, `PERMISSION_DENIED`, `FAILED_PRECONDITION`,
`OUT_OF_RANGE`, `UNIMPLEMENTED`, `UNAUTHENTICATED`) are *rejected*; everything else may have
been applied and is *unknown*, an `ambiguous_reply`.
)md"},
});

}  // namespace

std::span<const DescriptionTable> description_tables() { return kDescriptionTables; }

std::span<const DescriptionKey> description_keys(std::string_view path) {
  const auto* table = std::ranges::find(kDescriptionTables, path, &DescriptionTable::path);
  CHECK(table != kDescriptionTables.end());
  return table->keys;
}

void require_listed(std::string_view path, std::string_view key) {
  const auto keys = description_keys(path);
  if (std::ranges::find(keys, key, &DescriptionKey::name) == keys.end()) {
    check_failed(__FILE__, __LINE__, "a row in the table of keys for ", std::string(key));
  }
}

void finish_table(TomlReader& reader, std::string_view path) {
  for (const std::string& key : reader.asked_keys()) {
    require_listed(path, key);
  }
  reader.finish();
}

}  // namespace raftperf::cluster
