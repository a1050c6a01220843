// SPDX-License-Identifier: Apache-2.0
#include <fmt/format.h>

#include <functional>
#include <limits>
#include <string_view>

#include "base/arguments.h"
#include "base/units.h"
#include "stub/server.h"

namespace raftperf::stub {
namespace {

/// What was given, before options that depend on each other are looked at together.
struct Draft {
  Options options;
  std::optional<std::int32_t> leader;
  std::optional<std::int32_t> not_leader_hint;
  bool http = false;
  std::string reply = R"({"Ok":"done"})";
};

using Apply = std::function<Result<void>(std::string_view text, Draft& draft)>;

struct Row {
  std::string name;
  std::string value;
  std::string help;
  Apply apply;
};

/// Parses by `parse` and hands the value to `store`.
template <typename Parse, typename Store>
Apply parsed(Parse parse, Store store) {
  return [parse, store](std::string_view text, Draft& draft) -> Result<void> {
    TRY_ASSIGN(auto value, parse(text));
    store(draft, std::move(value));
    return {};
  };
}

Result<std::uint64_t> parse_every(std::string_view text) {
  const auto count = parse_count(text);
  if (!count || *count == 0) {
    return Error::invalid("'{}': not a whole number from 1", text).advise("example: 100");
  }
  return *count;
}

Apply every(std::uint64_t FaultPlan::*member) {
  return parsed(parse_every,
                [member](Draft& draft, std::uint64_t n) { draft.options.faults.*member = n; });
}

Result<std::int32_t> parse_node_or_none(std::string_view text) {
  const auto node = parse_digits<std::int32_t>(text);
  if (!node || *node < wire::kNoNode) {
    return Error::invalid("'{}': not a node's index from 0, or -1 for none", text)
        .advise("example: 1");
  }
  return *node;
}

Result<std::int32_t> parse_node(std::string_view text) {
  auto node = parse_node_or_none(text);
  if (!node || *node < 0) {
    return Error::invalid("'{}': not a node's index from 0", text).advise("example: 1");
  }
  return node;
}

Result<Window> parse_window(std::string_view text) {
  const std::size_t colon = text.find(':');
  if (colon == std::string_view::npos) {
    return Error::invalid("'{}': not AT:FOR, two durations", text).advise("example: 2s:500ms");
  }
  const auto at = parse_duration(text.substr(0, colon));
  const auto length = parse_duration(text.substr(colon + 1));
  if (!at || !length) {
    return at ? length.failure() : at.failure();
  }
  constexpr std::chrono::hours kWindowMax{24};
  if (*at > kWindowMax || *length > kWindowMax) {
    return Error::invalid("'{}': a duration is above 24h", text).advise("example: 2s:500ms");
  }
  return Window{.at = *at, .length = *length};
}

Result<std::chrono::nanoseconds> parse_service_time(std::string_view text) {
  auto time = parse_duration(text);
  if (time.ok() && (time->count() == 0 || *time > std::chrono::seconds{100})) {
    return Error::invalid("'{}': not a duration from 1ns to 100s", text).advise("example: 1ms");
  }
  return time;
}

/// Not slower than --service-time allows: the sum of queued service times must fit.
Result<std::uint64_t> parse_capacity(std::string_view text) {
  constexpr std::uint64_t kMicroHertzMin = 10'000;
  auto rate = parse_rate(text);
  if (rate.ok() && *rate < kMicroHertzMin) {
    return Error::invalid("'{}': not a rate from 0.01 a second", text).advise("example: 100/s");
  }
  return rate;
}

Result<std::chrono::nanoseconds> parse_delay(std::string_view text) {
  auto delay = parse_duration(text);
  if (delay.ok() && *delay > std::chrono::hours{1}) {
    return Error::invalid("'{}': not a duration from 0 to 1h", text).advise("example: 1ms");
  }
  return delay;
}

Result<Service> parse_service(std::string_view text) {
  if (text == "exp") {
    return Service::kExponential;
  }
  if (text == "fixed") {
    return Service::kFixed;
  }
  return Error::invalid("'{}': not exp or fixed", text).advise("example: exp");
}

/// Whether it is HTTP.
Result<bool> parse_protocol(std::string_view text) {
  return text == "http" || text == "wire"
             ? Result<bool>(text == "http")
             : Result<bool>(Error::invalid("'{}': not wire or http", text).advise("example: http"));
}

Result<bool> parse_switch(std::string_view text) {
  return text == "on" || text == "off"
             ? Result<bool>(text == "on")
             : Error::invalid("'{}': on or off", text).advise("example: on");
}

Result<FollowerReads> parse_follower_reads(std::string_view text) {
  if (text == "stale") {
    return FollowerReads::kStale;
  }
  if (const auto on = parse_switch(text)) {
    return *on ? FollowerReads::kOn : FollowerReads::kOff;
  }
  return Error::invalid("'{}': not off, on or stale", text).advise("example: on");
}

Result<std::uint16_t> parse_followers(std::string_view text) {
  const auto count = parse_digits<std::uint16_t>(text);
  if (!count || *count > 8) {
    return Error::invalid("'{}': not a whole number from 0 to 8", text).advise("example: 2");
  }
  return *count;
}

Result<std::string> parse_text(std::string_view text) { return std::string(text); }

Result<std::string> parse_path(std::string_view text) {
  return text.empty()
             ? Result<std::string>(Error::invalid("'': not a path").advise("example: stub.log"))
             : Result<std::string>(std::string(text));
}

std::vector<Row> fault_rows() {
  return {
      {"--freeze", "AT:FOR", "pause for FOR, AT after the first operation; repeatable",
       parsed(parse_window, [](Draft& d, Window w) { d.options.freezes.push_back(w); })},
      {"--pause", "EVERY:FOR", "serve nothing for FOR, EVERY time (2s) or count (50000ops)",
       parsed(parse_pause, [](Draft& d, PausePlan p) { d.options.service.pause = p; })},
      {"--drop-every", "N", "every N-th operation: not applied, no response",
       every(&FaultPlan::drop_every)},
      {"--hold-every", "N", "every N-th operation: applied, response held until SIGTERM",
       every(&FaultPlan::hold_every)},
      {"--apply-then-close-every", "N",
       "every N-th operation: applied, then its connection closed without a response",
       every(&FaultPlan::apply_then_close_every)},
      {"--ack-without-apply-every", "N", "every N-th operation: acknowledged, not applied",
       every(&FaultPlan::ack_without_apply_every)},
      {"--error-every", "N", "every N-th operation: status error", every(&FaultPlan::error_every)},
      {"--full-after", "N",
       "every operation after the N-th: refused with \"database space exceeded\"",
       every(&FaultPlan::full_after)},
      {"--exit-after", "N", "exit abruptly at the operation after the N-th",
       every(&FaultPlan::exit_after)},
      {"--healthy-for", "N", "spare the first N operations from refusals, drops and losses",
       every(&FaultPlan::healthy_for)},
      {"--busy-every", "N", "every N-th operation: status busy", every(&FaultPlan::busy_every)},
      {"--mismatch-every", "N", "every N-th compare_and_set: status mismatch, state unchanged",
       every(&FaultPlan::mismatch_every)},
      {"--stale-read-every", "N", "every N-th read: returns the value before the last write",
       every(&FaultPlan::stale_read_every)},
      {"--apply-twice-every", "N", "every N-th operation: a write is applied twice",
       every(&FaultPlan::apply_twice_every)},
      {"--change-write-every", "N",
       "every N-th operation: a write is applied with one bit inverted",
       every(&FaultPlan::change_write_every)},
      {"--wrong-key-every", "N", "every N-th put: stored under the next key",
       every(&FaultPlan::wrong_key_every)},
      {"--not-leader", "HINT",
       "redirect operations to node HINT, -1: unknown; always, or in the windows given",
       parsed(parse_node_or_none, [](Draft& d, std::int32_t n) { d.not_leader_hint = n; })},
      {"--not-leader-window", "AT:FOR",
       "redirect for FOR, AT after the first operation; repeatable",
       parsed(parse_window,
              [](Draft& d, Window w) { d.options.faults.not_leader_windows.push_back(w); })},
  };
}

std::vector<Row> rows() {
  std::vector<Row> all{
      {"--listen", "HOST:PORT", "where to listen (127.0.0.1:0; port 0: a free one)",
       parsed(net::parse_listen_endpoint,
              [](Draft& d, net::Endpoint e) { d.options.listen = std::move(e); })},
      {"--protocol", "wire|http", "protocol of the clients; http: any request is an append (wire)",
       parsed(parse_protocol, [](Draft& d, bool http) { d.http = http; })},
      {"--reply", "TEXT", "beginning of every ok reply over HTTP ({\"Ok\":\"done\"})",
       parsed(parse_text, [](Draft& d, std::string t) { d.reply = std::move(t); })},
      {"--status-page", "on|off", "serve /raftperf/status over HTTP (off)",
       parsed(parse_switch, [](Draft& d, bool on) { d.options.identity.has_status_page = on; })},
      {"--node", "N", "this node's index (0)",
       parsed(parse_node, [](Draft& d, std::int32_t n) { d.options.identity.node = n; })},
      {"--leader", "N", "the node that leads, -1: none (this one)",
       parsed(parse_node_or_none, [](Draft& d, std::int32_t n) { d.leader = n; })},
      {"--followers", "N",
       "also play the next N nodes, on the next or on free ports; all share one state (0)",
       parsed(parse_followers, [](Draft& d, std::uint16_t n) { d.options.followers = n; })},
      {"--follower-reads", "off|on|stale",
       "followers redirect reads, serve them, or return the value before the last write (off)",
       parsed(parse_follower_reads,
              [](Draft& d, FollowerReads r) { d.options.faults.follower_reads = r; })},
      {"--run-token", "N", "token of this run, reported by hello and status (0)",
       parsed(parse_count, [](Draft& d, std::uint64_t n) { d.options.identity.run_token = n; })},
      {"--delay", "DURATION", "fixed latency of every response (0)",
       parsed(parse_delay,
              [](Draft& d, std::chrono::nanoseconds t) { d.options.service.delay = t; })},
      {"--apply-time", "DURATION", "time that applying each write takes, one after the other (0)",
       parsed(parse_delay,
              [](Draft& d, std::chrono::nanoseconds t) { d.options.service.apply_time = t; })},
      {"--capacity", "RATE", "single FIFO server with this capacity, e.g. 100/s",
       parsed(parse_capacity,
              [](Draft& d, std::uint64_t r) { d.options.service.capacity_micro_hertz = r; })},
      {"--service", "exp|fixed", "single FIFO server with this service time distribution",
       parsed(parse_service, [](Draft& d, Service s) { d.options.service.service = s; })},
      {"--service-time", "DURATION", "the mean service time of --service",
       parsed(parse_service_time,
              [](Draft& d, std::chrono::nanoseconds t) { d.options.service.service_time = t; })},
      {"--seed", "N", "seed of --service exp (1)",
       parsed(parse_count, [](Draft& d, std::uint64_t n) { d.options.service.seed = n; })},
  };
  for (Row& row : fault_rows()) {
    all.push_back(std::move(row));
  }
  all.push_back(
      {"--arrival-log", "FILE", "binary log of every operation's arrival",
       parsed(parse_path, [](Draft& d, std::string p) { d.options.arrival_log = std::move(p); })});
  all.push_back({"--counters-file", "FILE", "JSON of all counters, at exit and at SIGUSR1",
                 parsed(parse_path,
                        [](Draft& d, std::string p) { d.options.counters_file = std::move(p); })});
  all.push_back({"--parent", "PID", "end as soon as this process, which started the stub, ends",
                 parsed(parse_count, [](Draft& d, std::uint64_t n) { d.options.parent = n; })});
  return all;
}

/// What only several options together can get wrong, and the defaults that follow others.
Result<Options> finish(Draft draft) {
  Options& options = draft.options;
  ServicePlan& service = options.service;
  const bool has_service = service.service != Service::kNone;
  if (service.capacity_micro_hertz != 0 && has_service) {
    return Error::invalid("--capacity and --service exclude each other: both are one server");
  }
  if (has_service != (service.service_time.count() != 0)) {
    return Error::invalid("--service and --service-time belong together")
        .advise("example: --service exp --service-time 1ms");
  }
  if (service.capacity_micro_hertz != 0) {
    service.service = Service::kCapacity;
  }
  if (options.listen.port + options.followers > std::numeric_limits<std::uint16_t>::max() ||
      options.identity.node > std::numeric_limits<std::int32_t>::max() - options.followers) {
    return Error::invalid("--followers: too few ports follow --listen, or too few indexes --node");
  }
  if (draft.http) {
    options.http = std::move(draft.reply);
  }
  options.identity.leader = draft.leader.value_or(options.identity.node);
  options.faults.not_leader_hint = draft.not_leader_hint.value_or(wire::kNoNode);
  options.faults.never_leader =
      draft.not_leader_hint.has_value() && options.faults.not_leader_windows.empty();
  return std::move(options);
}

}  // namespace

Result<std::optional<Options>> parse_options(int argc, const char* const* argv) {
  const Arguments arguments("raftperf-stub", "A test server with configurable delays and faults.");
  const std::vector<Row> table = rows();
  std::vector<std::vector<std::string>> typed(table.size());
  for (std::size_t i = 0; i < table.size(); ++i) {
    arguments.add_repeated(table[i].name, typed[i], table[i].help).type_name(table[i].value);
  }
  if (const auto end = arguments.parse({argv + 1, argv + argc})) {
    if (end->kind != EarlyEnd::Kind::kHelp) {
      return Error::invalid(end->text);
    }
    fmt::print("{}", end->text);
    return std::optional<Options>{};
  }
  Draft draft;
  for (std::size_t i = 0; i < table.size(); ++i) {
    for (const std::string& text : typed[i]) {
      if (auto applied = table[i].apply(text, draft); !applied) {
        return applied.failure().prefixed("{} ", table[i].name);
      }
    }
  }
  TRY_ASSIGN(Options options, finish(std::move(draft)));
  return std::optional(std::move(options));
}

}  // namespace raftperf::stub
