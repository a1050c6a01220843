// SPDX-License-Identifier: Apache-2.0
#include <dlfcn.h>
#include <fcntl.h>
#include <poll.h>
#include <sys/prctl.h>

#include <algorithm>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <future>
#include <mutex>
#include <nlohmann/json.hpp>
#include <thread>

#include "base/cpu_quota.h"
#include "base/files.h"
#include "base/machine_cpu.h"
#include "check/validity.h"
#include "distributed/client_messages.h"
#include "distributed/listen_address.h"
#include "distributed/ranks.h"
#include "engine/clock.h"

namespace raftperf::run {
namespace {

using load::Duration;
using load::TimePoint;
using Kind = ClientMessage;

// So often is each clock read from afar; the fastest round trip counts.
constexpr int kPings = 200;
constexpr Duration kStartLead = std::chrono::milliseconds{100};
constexpr Duration kLook = std::chrono::milliseconds{2};  ///< For messages, while a run lasts.

/// The processes of this run that share this machine, this one among them.
std::uint32_t clients_here() {
  const char* count = std::getenv("OMPI_COMM_WORLD_LOCAL_SIZE");
  return count == nullptr
             ? 1U
             : std::max(1U, static_cast<std::uint32_t>(std::strtoul(count, nullptr, 10)));
}

/// One of the clients. The first one also speaks for all of them with the session, over its
/// standard streams. MPI is called by this thread alone; the run has its own.
class ClientProcess {
 public:
  ClientProcess(Ranks& ranks, std::filesystem::path program)
      : ranks_(ranks), program_(std::move(program)) {}

  void run() {
    const std::string order = take_order();
    std::future<void> ended = std::async(std::launch::async, [&] { execute_share(order); });
    while (ended.wait_for(Duration{0}) != std::future_status::ready) {
      exchange();
      if (begun_) {
        std::this_thread::sleep_for(kLook);
      } else {
        std::this_thread::yield();  // A ping is to find this process awake.
      }
    }
    ended.get();
    exchange();
    while (is_first() && ends_ < ranks_.size()) {
      exchange();
      std::this_thread::sleep_for(kLook);
    }
  }

 private:
  [[nodiscard]] bool is_first() const { return ranks_.rank() == 0; }

  /// What the session wants; from the first client to all others.
  std::string take_order() {
    std::string order;
    if (!is_first()) {
      while (order.empty()) {
        if (auto message = ranks_.receive()) {
          order = std::move(message->bytes);
        }
        std::this_thread::sleep_for(kLook);
      }
      return order;
    }
    while (order.empty()) {
      read_input(-1);
      if (!input_frames_.empty()) {
        order = std::move(input_frames_.front());
        input_frames_.clear();
      }
    }
    for (int to = 1; to < ranks_.size(); ++to) {
      ranks_.send(to, order);
    }
    return order;
  }

  // ---- the run, on its own thread ----

  void execute_share(const std::string& bytes) {
    const std::string_view body = std::string_view(bytes).substr(1);
    ClientOrder order;
    unpack(body, order.fingerprint);
    if (order.fingerprint != fingerprint(program_)) {
      fail("another version of raftperf is at " + program_.string());
      return;
    }
    unpack(body, order);
    RunPlan& plan = order.plan;
    plan.client = static_cast<std::uint32_t>(ranks_.rank());
    const auto quota = cpu_quota();
    const std::uint32_t beside = (clients_here() - 1) * plan.workers;
    const auto servers = std::ranges::count_if(plan.driver.nodes, net::is_this_machine);
    share_cores(plan, static_cast<std::uint64_t>(servers) + beside,
                quota ? std::optional(quota->cores) : std::nullopt);
    if (beside > 0) {
      plan.cpus.clear();  // The others would choose the same.
    }
    const auto factory = drivers::find_driver(order.protocol, program_.parent_path());
    if (!factory) {
      fail(factory.error());
      return;
    }
    const auto result = execute(plan, **factory, signals_, callbacks());
    if (!result) {
      fail(result.error());
      return;
    }
    report(plan, *result);
  }

  ObserverCallbacks callbacks() {
    return {.second =
                [this](const SecondReport& second) {
                  say(message(Kind::kSecond, pack(second.ok_by_completion, second.in_flight_mean,
                                                  second.leader, second.term, second.interval)));
                },
            .progress =
                [this](const Progress& progress) { say(message(Kind::kProgress, pack(progress))); },
            .window_started = [this] { cpu_[0] = machine_cpu(); },
            .window_ended = [this] { cpu_[1] = machine_cpu(); },
            .agree_on_start =
                [this] {
                  say(message(Kind::kReady));
                  return start_.get_future().get();
                }};
  }

  void report(const RunPlan& plan, const RunResult& result) {
    load::Surroundings surroundings;
    surroundings.steal_share = steal_share(cpu_[0], cpu_[1]);
    surroundings.core_of_its_own = plan.core_of_its_own;
    const load::RigJudgement judgement = judge_rig(result.summary, surroundings);
    ClientEnd end{.report = {.machine = ranks_.machine(),
                             .start_error = start_error_,
                             .status = judgement.status},
                  .in_flight = result.summary.in_flight};
    for (const load::Finding& reason : judgement.reasons) {
      end.report.reasons.emplace_back(load::words_of(reason.code));
    }
    end.workers = std::move(const_cast<RunResult&>(result).workers);
    say(message(Kind::kReport, pack(end)));
  }

  void fail(const std::string& reason) {
    say(message(Kind::kFailed, ranks_.machine() + ": " + reason));
  }

  /// For the session. Any thread.
  void say(std::string text) {
    const std::lock_guard lock(mutex_);
    outbox_.push_back(std::move(text));
  }

  // ---- messages, on the main thread ----

  void exchange() {
    std::vector<std::string> own;
    {
      const std::lock_guard lock(mutex_);
      own.swap(outbox_);
    }
    for (const std::string& each : own) {
      if (is_first()) {
        take_for_session(0, each);
      } else {
        ranks_.send(0, each);
      }
    }
    while (auto message = ranks_.receive()) {
      take(message->from, message->bytes);
    }
    if (is_first()) {
      read_input(0);
      for (const std::string& frame : std::exchange(input_frames_, {})) {
        for (int to = 1; to < ranks_.size(); ++to) {
          ranks_.send(to, frame);
        }
        take(0, frame);
      }
    }
  }

  void take(int from, const std::string& bytes) {
    const std::string_view body = std::string_view(bytes).substr(1);
    switch (static_cast<Kind>(bytes.front())) {
      case Kind::kPing: {
        TimePoint now = clock_.now();
        ranks_.send(0, message(Kind::kPong, pack(now)));
        return;
      }
      case Kind::kStart: {
        TimePoint start;
        unpack(body, start, start_error_);
        begun_ = true;
        start_.set_value(start);
        return;
      }
      case Kind::kSignals: {
        SignalsState state;
        unpack(body, state);
        signals_.tell_leader(Signals::leader_node(state.leader_word),
                             Signals::leader_term(state.leader_word));
        if (state.abandoning) {
          signals_.abandon();
        } else if (state.stopping) {
          signals_.stop();
        }
        return;
      }
      default:
        take_for_session(from, bytes);
    }
  }

  void take_for_session(int from, const std::string& bytes) {
    const auto kind = static_cast<Kind>(bytes.front());
    if (kind == Kind::kReady) {
      if (++ready_ == ranks_.size()) {
        start_all();
      }
      return;
    }
    write_frame(from, bytes);
    ends_ += kind == Kind::kReport ? 1 : 0;
  }

  /// Everybody begins at the same instant, which each is told by its own clock.
  void start_all() {
    std::vector<Duration> ahead(static_cast<std::size_t>(ranks_.size()));
    std::vector<Duration> errors(ahead.size());
    for (int other = 1; other < ranks_.size(); ++other) {
      const auto i = static_cast<std::size_t>(other);
      errors[i] = Duration::max();
      for (int ping = 0; ping < kPings; ++ping) {
        const TimePoint sent = clock_.now();
        ranks_.send(other, message(Kind::kPing));
        std::optional<Ranks::Message> answer;
        while (!(answer = ranks_.receive())) {
        }
        const Duration half = (clock_.now() - sent) / 2;
        CHECK(answer->bytes.front() == static_cast<char>(Kind::kPong));
        TimePoint theirs;
        unpack(std::string_view(answer->bytes).substr(1), theirs);
        if (half < errors[i]) {
          errors[i] = half;
          ahead[i] = theirs - (sent + half);
        }
      }
    }
    const TimePoint start = clock_.now() + kStartLead;
    for (int to = ranks_.size() - 1; to >= 0; --to) {
      const auto i = static_cast<std::size_t>(to);
      const TimePoint theirs = start + ahead[i];
      const std::string text = message(Kind::kStart, pack(theirs, errors[i]));
      if (to == 0) {
        take(0, text);
      } else {
        ranks_.send(to, text);
      }
    }
    Duration left = start - clock_.now();
    write_frame(0, message(Kind::kStarted, pack(left)));
  }

  static void write_frame(int from, const std::string& bytes) {
    if (write_all(STDOUT_FILENO, to_frame(from, bytes)) != 0) {
      std::_Exit(EXIT_FAILURE);  // The session is gone: mpirun ends the others.
    }
  }

  /// Whole frames of the session; waits `timeout` ms for some.
  void read_input(int timeout) {
    pollfd input{.fd = STDIN_FILENO, .events = POLLIN, .revents = 0};
    while (::poll(&input, 1, timeout) > 0) {
      std::array<char, 65536> buffer;
      const ssize_t size = ::read(STDIN_FILENO, buffer.data(), buffer.size());
      if (size <= 0) {
        std::_Exit(EXIT_FAILURE);
      }
      input_.append(buffer.data(), static_cast<std::size_t>(size));
      timeout = 0;
    }
    while (auto frame = take_frame(input_)) {
      input_frames_.push_back(std::move(frame->bytes));
    }
  }

  Ranks& ranks_;
  const std::filesystem::path program_;
  MonotonicClock clock_;
  Signals signals_;
  std::promise<TimePoint> start_;
  Duration start_error_{0};
  std::array<std::optional<MachineCpu>, 2> cpu_;
  bool begun_ = false;
  int ready_ = 0;
  int ends_ = 0;
  std::string input_;
  std::vector<std::string> input_frames_;
  std::mutex mutex_;
  std::vector<std::string> outbox_;  // GUARDED_BY(mutex_)
};

}  // namespace

int client_main(const std::filesystem::path& program) {
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);  // Nobody who is killed leaves a client behind.
  const auto address = reinterpret_cast<decltype(&raftperf_listen_address)>(
      ::dlsym(RTLD_DEFAULT, "raftperf_listen_address"));
  if (address == nullptr) {
    std::fprintf(stderr, "raftperf: %s is not loaded; copy the whole build to each client\n",
                 kBindPlugin);
    return EXIT_FAILURE;
  }
  // The other clients must not be told an address on which this one does not listen. Open MPI 4
  // takes a /32 for a /0.
  ::setenv("OMPI_MCA_btl_tcp_if_include", (std::string(address()) + "/31").c_str(), 1);
  ::setenv("OMPI_MCA_btl_tcp_disable_family", "6", 1);
  const auto plugin = program.parent_path() / kRanksPlugin;
  void* library = ::dlopen(plugin.c_str(), RTLD_NOW | RTLD_GLOBAL);
  const auto join =
      library == nullptr ? nullptr : reinterpret_cast<RanksFactory>(::dlsym(library, kRanksSymbol));
  if (join == nullptr) {
    std::fprintf(stderr, "raftperf: %s\n", ::dlerror());
    return EXIT_FAILURE;
  }
  const std::unique_ptr<Ranks> ranks = join();
  ClientProcess(*ranks, program).run();
  return EXIT_SUCCESS;
}

}  // namespace raftperf::run
