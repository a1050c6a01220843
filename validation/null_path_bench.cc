// SPDX-License-Identifier: Apache-2.0
//
// What the load generator itself costs an operation: worker, schedule, table, books and all
// histograms, against a driver that does nothing. And what the kernel costs whoever sends
// operations one by one, which is most of it (`--benchmark_filter=kernel`).
#include <benchmark/benchmark.h>

#include <thread>

#include "base/check.h"
#include "engine/clock.h"
#include "engine/pacer.h"
#include "engine/turn.h"
#include "net/socket.h"
#include "validation/bench.h"

namespace raftperf::bench {
namespace {

constexpr std::uint64_t kOperations = 2'000'000;

/// An open loop whose schedule is always behind: as many operations as a turn can take.
void open_loop(benchmark::State& state) {
  const auto stamp = static_cast<load::SendStamp>(state.range(0));
  run::MonotonicClock clock;
  for (auto _ : state) {
    state.PauseTiming();
    const auto schedule = *load::ArrivalSchedule::create(
        {.rate = {.count = 1'000'000'000ULL * load::MicroHertz::kPerHertz},
         .burst = static_cast<std::uint64_t>(state.range(1)),
         .measure = std::chrono::nanoseconds{kOperations}});
    load::Worker worker({.mode = load::LoadMode::kOpen,
                         .slots = 1024,
                         .window = schedule.window(),
                         .send_stamp = stamp,
                         .leader = 0},
                        &schedule, clock);
    load::CompletionSink sink(worker);
    NullDriver driver;
    (void)driver.connect(sink);
    state.ResumeTiming();
    worker.start(clock.now());
    while (!worker.finished()) {
      run::turn(worker, driver, load::Duration{0});
    }
  }
  state.SetItemsProcessed(state.iterations() * static_cast<std::int64_t>(kOperations));
}
BENCHMARK(open_loop)
    ->ArgNames({"stamp_per_batch", "burst"})
    ->Args({0, 1})
    ->Args({1, 1})
    ->Args({0, 256})
    ->Args({1, 256})
    ->Unit(benchmark::kMillisecond);

/// What the histograms alone cost: three records an operation.
void histogram_record(benchmark::State& state) {
  load::Histogram histogram(std::chrono::seconds{60});
  std::int64_t value = 1;
  for (auto _ : state) {
    histogram.record(load::Duration{value});
    value = (value * 7 + 13) & 0xFFFFF;
  }
  state.SetItemsProcessed(state.iterations());
}
BENCHMARK(histogram_record);

void histogram_record_by_library(benchmark::State& state) {
  load::Histogram histogram(std::chrono::seconds{60});
  std::int64_t value = 1;
  for (auto _ : state) {
    hdr_record_value(histogram.hdr(), value);
    value = (value * 7 + 13) & 0xFFFFF;
  }
  state.SetItemsProcessed(state.iterations());
}
BENCHMARK(histogram_record_by_library);

/// CPU time of the thread that sends 40 bytes every 33 us over loopback and sleeps in between, as a
/// client of 30,000/s does: for sleeping alone, with the send, and with receiving the answer of a
/// server that the send wakes up.
void kernel(benchmark::State& state) {
  const bool sends = state.range(0) > 0;
  const bool receives = state.range(0) > 1;
  const FileDescriptor listener = *net::listen_on("127.0.0.1", 0);
  const FileDescriptor client = *net::connect_to(
      {.host = "127.0.0.1", .port = net::bound_port(listener.get())}, std::chrono::seconds{5});
  net::stamp_arrivals(client.get());
  const FileDescriptor server(::accept(listener.get(), nullptr, nullptr));
  CHECK(server.valid());
  std::thread echo([&] {
    std::array<char, 4096> buffer;
    for (ssize_t got = 1; got > 0;) {
      got = ::recv(server.get(), buffer.data(), buffer.size(), 0);
      if (got > 0 && receives) {
        (void)::send(server.get(), buffer.data(), 24, MSG_NOSIGNAL);
      }
    }
  });
  run::Pacer::prepare_thread();
  run::MonotonicClock clock;
  load::TimePoint next = clock.now();
  std::array<char, 4096> buffer{};
  for (auto _ : state) {
    next = std::max(next + std::chrono::microseconds{33}, clock.now());
    std::this_thread::sleep_until(next);
    if (receives) {
      benchmark::DoNotOptimize(net::receive(client.get(), buffer.data(), buffer.size()));
    }
    if (sends) {
      (void)::send(client.get(), buffer.data(), 40, MSG_NOSIGNAL | MSG_DONTWAIT);
    }
  }
  (void)::shutdown(client.get(), SHUT_RDWR);
  echo.join();
}
BENCHMARK(kernel)->ArgName("sleep_send_receive")->DenseRange(0, 2)->Unit(benchmark::kMicrosecond);

}  // namespace
}  // namespace raftperf::bench
