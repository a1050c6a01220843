// SPDX-License-Identifier: Apache-2.0
#include "kubernetes/plan/plan_objects.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <sstream>

#include "base/nearest.h"
#include "base/prefixed.h"
#include "base/units.h"
#include "drivers/protocol.h"
#include "kubernetes/plan/plan_model.h"
#include "plan/run_keys.h"
#include "record/part_latencies.h"

namespace raftperf::run {
namespace {

using load::Verb;

constexpr std::uint32_t kDefaultPageKeys = 500;  // As kubectl and informers ask for.
/// The knob of a server's own compaction, which Kubernetes leaves off.
constexpr const char* kRetentionKnob = "history_retention";

Result<load::Mix> parse_mix(const std::string& text, const load::WorkloadOptions& workload) {
  constexpr std::uint64_t kDefaultObjects = 1000;
  load::Mix mix{.groups = {{.name = "objects",
                            .objects = workload.keys > 0 ? workload.keys : kDefaultObjects,
                            .value_size = workload.value_size}},
                .shares = {},
                .page_size = kDefaultPageKeys};
  const std::span verbs = std::span(record::kParts).first(record::kWatchPart);
  std::istringstream entries(text + ",");
  for (std::string entry; std::getline(entries, entry, ',');) {
    const std::string name = entry.substr(0, entry.find('='));
    const auto known = std::ranges::find(verbs, name);
    if (known == verbs.end()) {
      return Error::invalid("{} is not one of {}", in_quotes(name), fmt::join(verbs, ", "));
    }
    const auto verb = static_cast<Verb>(known - verbs.begin());
    const double weight =
        name == entry ? 1 : parse_digits<double>(entry.substr(name.size() + 1)).value_or(0);
    if (!(weight > 0 && weight <= 1e9) || mix.weight_of(verb) > 0) {
      return Error::invalid("{} needs one weight above 0", name)
          .advise("example: update=90,get=10");
    }
    mix.shares.push_back({.verb = verb, .weight = weight});
  }
  if (mix.weight_of(Verb::kDelete) > mix.weight_of(Verb::kCreate) + mix.weight_of(Verb::kLease)) {
    return Error::invalid("it would run out of objects")
        .advise("give create at least the weight of delete");
  }
  return mix;
}

Result<void> plan_pages(const Options& options, load::Mix& mix) {
  constexpr std::uint64_t kResponseBytesMax = 256U << 20U;  // What the gRPC driver accepts.
  if (!options.has_value("page-size")) {
    mix.page_bytes_max = kResponseBytesMax / 2;
    return {};
  }
  mix.page_size = static_cast<std::uint32_t>(options.count("page-size"));
  for (const load::Group& group : mix.groups) {
    const std::uint64_t fitting = kResponseBytesMax / load::listed_bytes(group.value_size);
    if (group.objects > fitting && (mix.page_size == 0 || mix.page_size > fitting)) {
      return Error::invalid("a response may have 256 MiB")
          .advise("use a --page-size from 1 to {}", fitting);
    }
  }
  return {};
}

Result<void> plan_leases(const Options& options, load::Mix& mix) {
  if (options.has_value("lease-ttl")) {
    mix.lease_ttl = std::chrono::floor<std::chrono::seconds>(options.duration("lease-ttl"));
    if (mix.lease_ttl != options.duration("lease-ttl")) {
      return Error::invalid("etcd counts --lease-ttl in whole seconds").advise("example: 5s");
    }
  }
  if (options.has_value("keys-per-lease")) {
    mix.keys_per_lease = options.count("keys-per-lease");
  }
  return {};
}

/// Refuses an option for a kind of operation that the load does not have.
Result<void> check_kinds(const Options& options, const load::Mix& mix) {
  for (const auto& [name, verb] : {std::pair("page-size", Verb::kList),
                                   {"lease-ttl", Verb::kLease},
                                   {"keys-per-lease", Verb::kLease}}) {
    if (options.has_value(name) && !is_kubernetes(options) && mix.weight_of(verb) == 0) {
      return Error::invalid("--{}: needs `{}` in --mix", name, to_string(verb));
    }
  }
  return {};
}

Result<void> plan_mix_of_objects(const Options& options, Plan& plan) {
  const bool is_model = is_kubernetes(options);
  if (!is_model && !options.has_value("mix")) {
    return {};
  }
  for (const char* name : {is_model ? "mix" : "workload", is_model ? "keys" : "reads", "reads",
                           "key-size", "key-distribution", "check"}) {
    if (options.given(name) && options.text(name) != "off") {
      return Error::invalid("it chooses its own operations and keys").advise("omit --{}", name);
    }
  }
  if (is_model) {
    TRY(plan_kubernetes_mix(options, plan));
  } else {
    TRY_ASSIGN(plan.load.workload.mix, parse_mix(options.text("mix"), plan.load.workload));
  }
  TRY(plan_pages(options, plan.load.workload.mix));
  TRY(plan_leases(options, plan.load.workload.mix));
  return check_object_count(plan.load.workload.mix);
}

Result<void> plan_watchers(const Options& options, Plan& plan) {
  const RunPlan& load = plan.load;
  ObjectsPlan& objects = plan.objects;
  if (options.has_value("watchers")) {
    objects.watchers = static_cast<std::uint32_t>(options.count("watchers"));
  }
  for (const WatchFrom from : {WatchFrom::kOldest, WatchFrom::kFuture}) {
    objects.watch_from = to_string(from) == options.text("watch-from") ? from : objects.watch_from;
  }
  if (!objects.has_watchers(load.workload.mix)) {
    return objects.watch_from == WatchFrom::kNow ? Result<void>()
                                                 : Error::invalid("--watch-from: needs --watchers");
  }
  const std::vector<Verb> verbs = load.workload.mix.verbs();
  const bool only_reads =
      verbs.empty() ? load.workload.read_percent == 100 : std::ranges::all_of(verbs, load::is_read);
  return only_reads
             ? Error::invalid("--watchers: this load only reads, so they would receive nothing")
             : Result<void>();
}

Result<void> plan_compaction(const Options& options, Plan& plan) {
  ObjectsPlan& objects = plan.objects;
  if (options.has_value("compact-every")) {
    objects.compact_every = options.duration("compact-every");
  }
  // A preloaded history gives the first one its full work at once.
  objects.first_compaction =
      objects.history > load::Duration{0}
          ? std::min(objects.compact_every / 10, plan.load.schedule.measure / 3)
          : objects.compact_every;
  if (objects.compact_every == load::Duration{0}) {
    return {};
  }
  if (plan.is_external) {
    return Error::invalid("--compact-every: raftperf compacts only a cluster that it started")
        .advise("omit --nodes");
  }
  if (plan.starts_nodes && plan.servers->knobs.contains(kRetentionKnob)) {
    plan.start.knobs.emplace(kRetentionKnob, "0");
  }
  return {};
}

/// The first option in use that needs an ObjectStore; empty if there is none.
std::string_view object_option(const Options& options) {
  for (const std::string_view name : {"mix", "watchers", "watch-from", "compact-every"}) {
    if (options.has_value(name) && (name != "watchers" || options.count(name) > 0)) {
      return name;
    }
  }
  return is_kubernetes(options) ? "workload" : "";
}

}  // namespace

Result<void> plan_objects(const Options& options, Plan& plan) {
  for (const char* name :
       {"pods-per-node", "pod-lifetime", "api-servers", "list-every", "preload-history"}) {
    if (options.has_value(name) && !is_kubernetes(options)) {
      return Error::invalid("--{}: needs --workload kubernetes", name);
    }
  }
  const std::string_view option = object_option(options);
  if (option.empty()) {
    TRY(check_kinds(options, {}));
    return check_timed_parts(options, plan);
  }
  const std::string prefix = fmt::format("--{} {}: ", option, in_quotes(options.text(option)));
  drivers::DriverConfig driver = plan.load.driver;
  const std::string& protocol = plan.status_protocol.protocol;
  if (drivers::protocol_named(protocol).make_store == nullptr || plan.protocol != "grpc" ||
      assign_key_prefix(protocol, plan.key_root, driver).empty()) {
    return Error::invalid("{}needs etcd's API and keys below raftperf/, which {} does not have",
                          prefix, plan.system);
  }
  if (options.has_value("client-hosts")) {
    return Error::invalid(prefix + "needs one client process")
        .advise("use --workers instead of --client-hosts");
  }
  TRY(prefixed(prefix, plan_mix_of_objects(options, plan)));
  TRY(check_kinds(options, plan.load.workload.mix));
  TRY(plan_watchers(options, plan));
  TRY(plan_compaction(options, plan));
  return check_timed_parts(options, plan);
}

Result<void> check_timed_parts(const Options& options, const Plan& plan) {
  const RunPlan& load = plan.load;
  const ObjectsPlan& objects = plan.objects;
  TRY_ASSIGN(const auto limits,
             prefixed("--p99-of: ", record::parse_part_latencies(options.text("p99-of"))));
  for (std::size_t part = 0; part < limits.size(); ++part) {
    const bool is_watch = part == record::kWatchPart;
    const bool is_timed =
        is_watch ? objects.has_watchers(load.workload.mix) && objects.watch_from == WatchFrom::kNow
                 : std::ranges::count(load.workload.mix.verbs(), static_cast<Verb>(part)) > 0;
    if (limits.at(part) && !is_timed) {
      return Error::invalid("--p99-of {}: this load has none", record::kParts.at(part))
          .advise("add {}", is_watch ? "--watchers, without --watch-from" : "it to --mix");
    }
  }
  return {};
}

}  // namespace raftperf::run
