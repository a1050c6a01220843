// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <cstring>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

#include "base/check.h"
#include "base/files.h"
#include "engine/distributed/clients.h"
#include "load/histogram.h"
#include "load/judgement.h"

namespace raftperf::run {

/// Values as bytes for another process of this very program on a machine of the same kind.
///
/// One list of a structure's fields serves both directions: a function `list(Archive&, T&)`. What
/// holds no pointer needs none and goes as it lies in memory.
class Archive {
 public:
  /// Writes.
  Archive() = default;
  /// Reads. What does not fit is a bug, and ends the program.
  explicit Archive(std::string_view bytes) : bytes_(bytes), reads_(true) {}

  [[nodiscard]] const std::string& bytes() const noexcept { return bytes_; }
  [[nodiscard]] bool reads() const noexcept { return reads_; }

  template <typename... T>
  void operator()(T&... values) {
    (value(values), ...);
  }

 private:
  void raw(void* data, std::size_t size) {
    if (!reads_) {
      bytes_.append(static_cast<const char*>(data), size);
      return;
    }
    CHECK(size <= bytes_.size() - at_);
    std::memcpy(data, bytes_.data() + at_, size);
    at_ += size;
  }

  template <typename T>
  void value(T& value) {
    if constexpr (std::is_trivially_copyable_v<T>) {
      raw(&value, sizeof value);
    } else {
      list(*this, value);
    }
  }
  void value(std::string& text) {
    std::size_t size = text.size();
    value(size);
    CHECK(!reads_ || size <= bytes_.size() - at_);
    text.resize(size);
    raw(text.data(), size);
  }
  void value(load::Histogram& histogram) {
    std::string counts = reads_ ? "" : histogram.to_bytes();
    value(counts);
    if (reads_) {
      histogram.add_bytes(counts);
    }
  }
  template <typename T>
  void value(std::vector<T>& values) {
    std::size_t size = values.size();
    value(size);
    if constexpr (std::is_default_constructible_v<T>) {
      values.resize(size);
    }
    for (T& each : values) {
      value(each);
    }
  }
  template <typename Key, typename T>
  void value(std::map<Key, T>& values) {
    std::vector<std::pair<Key, T>> pairs(values.begin(), values.end());
    std::size_t size = pairs.size();
    value(size);
    pairs.resize(size);
    for (auto& [key, each] : pairs) {
      (*this)(key, each);
    }
    values = {pairs.begin(), pairs.end()};
  }

  std::string bytes_;
  std::size_t at_ = 0;
  bool reads_ = false;
};

/// The first byte of each message between clients, and between the first of them and the session.
enum class ClientMessage : char {
  kPlan,      ///< To all: the program's fingerprint and what to execute.
  kReady,     ///< To the first: connected.
  kPing,      ///< From the first: what is your time?
  kPong,      ///< The time.
  kStart,     ///< To all: when to begin, by their own clocks.
  kStarted,   ///< To the session: how soon that is.
  kSignals,   ///< To all: stop, abandon, who leads.
  kSecond,    ///< To the session, as what follows: see SecondReport.
  kProgress,  ///< See Progress.
  kReport,    ///< A client's last word.
  kFailed,    ///< A client could not begin; with the reason.
};

inline std::string message(ClientMessage kind, const std::string& body = "") {
  return static_cast<char>(kind) + body;
}

/// What a session tells all clients while they run.
struct SignalsState {
  bool stopping = false;
  bool abandoning = false;
  std::uint64_t leader_word = 0;

  friend bool operator==(const SignalsState&, const SignalsState&) = default;
};

/// What a client is to do.
struct ClientOrder {
  std::string fingerprint;  ///< First of all: what follows may differ in another program.
  std::string protocol;
  RunPlan plan;
};

/// A client's last word.
struct ClientEnd {
  ClientReport report;
  load::InFlightSamples in_flight;
  std::vector<WorkerReport> workers;
};

inline void list(Archive& fields, net::Endpoint& node) { fields(node.host, node.port); }

inline void list(Archive& fields, drivers::DriverConfig& driver) {
  fields(driver.nodes, driver.connections, driver.in_flight_max, driver.operation, driver.reads,
         driver.value_size, driver.connect_timeout, driver.settings);
}

inline void list(Archive& fields, load::ScheduleOptions& schedule) {
  bool is_recorded = schedule.recorded != nullptr;
  std::vector<load::Duration> recorded;
  if (is_recorded) {
    recorded = *schedule.recorded;
  }
  fields(schedule.rate, schedule.burst, schedule.arrival, schedule.seed, schedule.warmup,
         schedule.measure, schedule.changes, is_recorded, recorded);
  if (is_recorded) {
    schedule.recorded = std::make_shared<const std::vector<load::Duration>>(std::move(recorded));
  }
}

inline void list(Archive& fields, RunPlan& plan) {
  fields(plan.mode, plan.schedule, plan.outstanding, plan.workers, plan.clients, plan.workload,
         plan.timeout, plan.drain, plan.no_leader, plan.send_stamp, plan.leader, plan.nodes_down,
         plan.pace, plan.driver);
}

inline void list(Archive& fields, load::Tally& tally) {
  load::Histograms& all = tally.histograms;
  fields(tally.books, tally.counts, all.response, all.service, all.lag, all.burst_lag, all.held,
         all.read_delay);
}

/// REQUIRES: both sides have parts, or none.
inline void list(Archive& fields, load::Interval& interval) {
  fields(interval.index, interval.phase);
  fields(static_cast<load::Tally&>(interval));
  if (interval.parts) {
    fields(interval.parts->reads, interval.parts->writes);
  }
}

inline void list(Archive& fields, ClientReport& report) {
  fields(report.machine, report.start_error, report.status, report.reasons);
}

inline void list(Archive& fields, drivers::TransportStats& transport) {
  fields(transport.connections_asked, transport.connections_live, transport.frames_sent,
         transport.sends, transport.frames_received, transport.receives, transport.protocol_errors,
         transport.runtime, transport.trouble);
}

inline void list(Archive& fields, load::Refusal& refusal) {
  fields(refusal.words, refusal.since, refusal.lasts);
}

inline void list(Archive& fields, WorkerReport& worker) {
  load::Duration range = worker.totals ? worker.totals->turn_gap.range_max() : load::Duration{};
  fields(worker.transport, worker.connections_at_start, worker.request_bytes, worker.pace,
         worker.refusal, worker.cpu_time, range);
  load::WorkerTotals& totals = worker.totals ? *worker.totals : worker.totals.emplace(range);
  fields(totals.facts, totals.window, totals.slots, totals.completed_in_window,
         totals.completed_in_second_half, totals.pauses, totals.completions,
         totals.completions_first, totals.turn_gap);
}

inline void list(Archive& fields, ClientEnd& end) {
  fields(end.report, end.in_flight, end.workers);
}

template <typename T>
std::string pack(T& value) {
  Archive archive;
  archive(value);
  return archive.bytes();
}

/// A message on the way between the session and the first client, who passes on those of others.
struct ClientFrame {
  int from = 0;
  std::string bytes;
};

inline std::string to_frame(int from, const std::string& bytes) {
  Archive head;
  std::uint64_t size = bytes.size();
  head(from, size);
  return head.bytes() + bytes;
}

/// Takes the first whole frame from what was read.
inline std::optional<ClientFrame> take_frame(std::string& read) {
  ClientFrame frame;
  std::uint64_t size = 0;
  constexpr std::size_t kHead = sizeof frame.from + sizeof size;
  if (read.size() < kHead) {
    return std::nullopt;
  }
  Archive(std::string_view(read).substr(0, kHead))(frame.from, size);
  if (read.size() - kHead < size) {
    return std::nullopt;
  }
  frame.bytes = read.substr(kHead, size);
  read.erase(0, kHead + size);
  return frame;
}

/// Tells this program from any other, also from another build of the same version. "" where it
/// cannot be read.
inline std::string fingerprint(const std::filesystem::path& program) {
  const auto contents = read_file(program);
  return contents ? std::to_string(std::hash<std::string_view>{}(*contents)) : "";
}

}  // namespace raftperf::run
