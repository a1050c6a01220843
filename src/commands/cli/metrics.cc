// SPDX-License-Identifier: Apache-2.0
#include "cli/metrics.h"

#include <fmt/format.h>
#include <hdr/hdr_histogram.h>
#include <httplib.h>

#include <algorithm>
#include <array>
#include <csignal>
#include <map>
#include <mutex>
#include <system_error>
#include <thread>

#include "cli/failures.h"

namespace raftperf::cli {
namespace {

constexpr const char* kPath = "/metrics";
constexpr const char* kTextFormat = "text/plain; version=0.0.4; charset=utf-8";
constexpr double kNsPerSecond = 1e9;

/// Upper ends of the histograms' buckets in ns: six for each power of ten from 1 us to 10 s. The
/// usual targets, such as 5 ms and 10 ms, are among them.
constexpr auto kBounds = [] {
  constexpr std::array<std::int64_t, 6> kSteps{10, 15, 20, 30, 50, 70};
  std::array<std::int64_t, kSteps.size() * 7 + 1> bounds{};
  std::size_t i = 0;
  std::int64_t unit = 100;
  for (; i + 1 < bounds.size(); unit *= 10) {
    for (const std::int64_t step : kSteps) {
      bounds[i++] = step * unit;
    }
  }
  bounds[i] = 10 * unit;
  return bounds;
}();

/// A histogram in Prometheus's sense.
struct Buckets {
  std::array<std::uint64_t, kBounds.size()> counts{};  ///< Each without those below it.
  std::uint64_t count = 0;                             ///< Also what is above the last bound.
  double sum_s = 0;

  void add(const load::Histogram& histogram) {
    hdr_iter cell{};
    hdr_iter_recorded_init(&cell, histogram.hdr());
    while (hdr_iter_next(&cell)) {
      // As for percentiles: the upper end of what the cell stands for, unless the maximum is below.
      const std::int64_t ns = std::min(cell.highest_equivalent_value, histogram.hdr()->max_value);
      const auto* bound = std::lower_bound(kBounds.begin(), kBounds.end(), ns);
      if (bound != kBounds.end()) {
        counts[static_cast<std::size_t>(bound - kBounds.begin())] +=
            static_cast<std::uint64_t>(cell.count);
      }
    }
    count += histogram.count() + histogram.overflow();
    sum_s += (histogram.mean_ns().value_or(0) * static_cast<double>(histogram.count()) +
              static_cast<double>(histogram.range_max().count()) *
                  static_cast<double>(histogram.overflow())) /
             kNsPerSecond;
  }
};

/// Builds the text format: families of samples.
class Text {
 public:
  void family(std::string_view name, std::string_view type, std::string_view help) {
    name_ = name;
    text_ += fmt::format("# HELP raftperf_{0} {2}\n# TYPE raftperf_{0} {1}\n", name, type, help);
  }

  /// `labels` are written as they are: phase="drain".
  template <typename Number>
  void sample(Number value, const std::string& labels = "", std::string_view suffix = "") {
    text_ += fmt::format("raftperf_{}{}{} {}\n", name_, suffix,
                         labels.empty() ? "" : "{" + labels + "}", value);
  }

  template <typename Number>
  void gauge(std::string_view name, std::string_view help, Number value) {
    family(name, "gauge", help);
    sample(value);
  }

  void histogram(std::string_view name, std::string_view help, const Buckets& buckets) {
    family(name, "histogram", help);
    series(buckets, "");
  }

  /// Of the current family, which is a histogram.
  void series(const Buckets& buckets, const std::string& labels) {
    const std::string lead = labels.empty() ? "" : labels + ",";
    std::uint64_t below = 0;
    for (std::size_t i = 0; i < kBounds.size(); ++i) {
      below += buckets.counts[i];
      sample(below,
             fmt::format("{}le=\"{}\"", lead, static_cast<double>(kBounds[i]) / kNsPerSecond),
             "_bucket");
    }
    sample(buckets.count, lead + "le=\"+Inf\"", "_bucket");
    sample(buckets.sum_s, labels, "_sum");
    sample(buckets.count, labels, "_count");
  }

  [[nodiscard]] std::string take() && { return std::move(text_); }

 private:
  std::string_view name_;
  std::string text_;
};

/// One kind of operation of a mix.
struct KindNumbers {
  Buckets response;
  std::uint64_t failed = 0;
};

void write_kinds(const std::map<load::Verb, KindNumbers>& kinds, Text& text) {
  if (kinds.empty()) {
    return;
  }
  const auto label = [](load::Verb verb) { return fmt::format("kind=\"{}\"", to_string(verb)); };
  text.family("kind_response_seconds", "histogram", "Latency of each kind of operation of a mix.");
  for (const auto& [verb, numbers] : kinds) {
    text.series(numbers.response, label(verb));
  }
  text.family("kind_failures_total", "counter", "Operations of each kind that did not succeed.");
  for (const auto& [verb, numbers] : kinds) {
    text.sample(numbers.failed, label(verb));
  }
}

/// A label's value, in which anything may stand.
std::string label_value(std::string_view value) {
  std::string text = "\"";
  for (const char c : value) {
    text += c == '\n' ? "\\n" : c == '"' || c == '\\' ? std::string{'\\', c} : std::string(1, c);
  }
  return text + "\"";
}

/// One request after the other, on the thread that accepts them: whoever asks waits for at most
/// kPatience a client that does not.
class Inline final : public httplib::TaskQueue {
 public:
  /// void before cpp-httplib 0.15, then bool.
  using Accepted = decltype(std::declval<httplib::TaskQueue&>().enqueue({}));

  Accepted enqueue(std::function<void()> answer) override {
    answer();
    return static_cast<Accepted>(true);
  }
  void shutdown() override {}
};
constexpr time_t kPatience = 1;  // s

}  // namespace

struct Metrics::Numbers {
  struct Values {
    std::string run;  ///< Labels that say what is measured.
    load::Books books;
    load::Counts counts;
    Buckets response;
    Buckets lag;
    std::map<load::Verb, KindNumbers> kinds;
    std::optional<Buckets> watch_lag;  ///< None without watchers.
    std::optional<run::Progress> now;  ///< None between runs.
  };

  std::mutex mutex;
  Values values;  // GUARDED_BY mutex
};

class Metrics::Server {
 public:
  explicit Server(const Metrics& metrics) {
    server_.Get(kPath, [&metrics](const httplib::Request&, httplib::Response& response) {
      response.set_content(metrics.text(), kTextFormat);
    });
    server_.new_task_queue = [] { return new Inline; };
    server_.set_keep_alive_max_count(1);
    server_.set_keep_alive_timeout(kPatience);
    server_.set_read_timeout(kPatience);
    server_.set_write_timeout(kPatience);
    // The library's own options would share a port that another server listens on.
    server_.set_socket_options([](socket_t socket) {
      const int on = 1;
      (void)::setsockopt(socket, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
    });
  }

  ~Server() {
    if (thread_.joinable()) {
      server_.stop();
      thread_.join();
    }
  }
  Server(const Server&) = delete;
  Server& operator=(const Server&) = delete;

  Result<net::Endpoint> start(net::Endpoint endpoint) {
    if (endpoint.port == 0) {
      endpoint.port =
          static_cast<std::uint16_t>(std::max(0, server_.bind_to_any_port(endpoint.host)));
    } else if (!server_.bind_to_port(endpoint.host, endpoint.port)) {
      endpoint.port = 0;
    }
    if (endpoint.port == 0) {
      return Error::io("cannot listen on that address");
    }
    thread_ = std::thread([this] {
      // Ctrl-C is for the main thread; here it would end the library's wait for requests.
      sigset_t all;
      sigfillset(&all);
      ::pthread_sigmask(SIG_BLOCK, &all, nullptr);
      server_.listen_after_bind();
    });
    while (!server_.is_running()) {  // or `stop` would do nothing
      std::this_thread::yield();
    }
    return endpoint;
  }

 private:
  httplib::Server server_;
  std::thread thread_;
};

Metrics::Metrics() : numbers_(std::make_unique<Numbers>()) {}
Metrics::~Metrics() = default;

Result<net::Endpoint> Metrics::serve(const std::string& address) {
  TRY_ASSIGN(const net::Endpoint endpoint, net::parse_listen_endpoint(address));
  // The library does not say why it cannot listen.
  TRY(net::listen_on(endpoint.host, endpoint.port));
  server_ = std::make_unique<Server>(*this);
  try {
    return server_->start(endpoint);
  } catch (const std::system_error& error) {
    return Error::io("no thread can be started: {}", error.what());
  }
}

void Metrics::begin(const run::Plan& run) {
  const std::lock_guard lock(numbers_->mutex);
  numbers_->values.run = fmt::format("system={},system_version={},durability={},version={}",
                                     label_value(run.system), label_value(run.version),
                                     label_value(run.durability), label_value(RAFTPERF_VERSION));
}

void Metrics::add(const run::SecondReport& second) {
  const std::lock_guard lock(numbers_->mutex);
  Numbers::Values& values = numbers_->values;
  values.books.add(second.interval.books);
  values.counts.add(second.interval.counts);
  values.response.add(second.interval.histograms.response);
  values.lag.add(second.interval.histograms.lag);
  for (const auto& [verb, tally] : second.interval.by_verb) {
    values.kinds[verb].response.add(tally.histograms.response);
    values.kinds[verb].failed += tally.books.scheduled - tally.books.ok;
  }
}

void Metrics::add_watch_lag(const load::Histogram& lags) {
  const std::lock_guard lock(numbers_->mutex);
  std::optional<Buckets>& all = numbers_->values.watch_lag;
  (all ? *all : all.emplace()).add(lags);
}

void Metrics::update(const run::Progress& now) {
  const std::lock_guard lock(numbers_->mutex);
  numbers_->values.now = now;
}

void Metrics::end() {
  const std::lock_guard lock(numbers_->mutex);
  numbers_->values.now.reset();
}

std::string Metrics::text() const {
  const Numbers::Values values = [this] {
    const std::lock_guard lock(numbers_->mutex);
    return numbers_->values;
  }();
  const run::Progress now = values.now.value_or(run::Progress{});
  Text text;
  if (!values.run.empty()) {
    text.family("run_info", "gauge", "What is measured, and the version of raftperf.");
    text.sample(1, values.run);
  }
  text.family("run_phase", "gauge", "1 for the phase of the run; between runs all are 0.");
  for (const load::Phase phase :
       {load::Phase::kWarmup, load::Phase::kMeasurement, load::Phase::kDrain}) {
    text.sample(values.now && now.phase == phase ? 1 : 0,
                fmt::format("phase=\"{}\"", to_string(phase)));
  }
  text.family("operations_total", "counter", "Scheduled operations by outcome, including warm-up.");
  text.sample(values.books.ok, R"(outcome="ok")");
  each_failure(values.books, values.counts,
               [&](std::string_view outcome, std::string_view reason, std::uint64_t count) {
                 text.sample(count, fmt::format(R"(outcome="{}",reason="{}")", outcome, reason));
               });
  text.histogram("response_seconds",
                 "Latency of successful operations, from their scheduled start.", values.response);
  text.histogram("lag_seconds", "Delay from scheduled start to send; open loop only.", values.lag);
  write_kinds(values.kinds, text);
  if (values.watch_lag) {
    text.histogram("watch_lag_seconds",
                   "From a write's scheduled start until a watcher has its event.",
                   *values.watch_lag);
  }
  text.gauge("offered_rate", "Scheduled operations per second.", now.offered_per_s);
  text.gauge("in_flight_operations", "Operations in flight.", now.in_flight);
  text.gauge("leader_node", "Number of the node that leads, from 0; -1 if none is known.",
             now.leader);
  text.gauge("leader_term", "The leader's term; 0 if none is known.", now.term);
  return std::move(text).take();
}

}  // namespace raftperf::cli
