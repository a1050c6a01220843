// SPDX-License-Identifier: Apache-2.0
//
// The instructions that the load generator executes for one operation, as valgrind's callgrind
// counts them. Unlike time they are the same in each run, and on each machine with this compiler
// and C library: valgrind shows programs a processor of its own, by which memcpy is chosen. (Where
// the machine lacks AVX2 it shows another one, and the counts differ by 1 %.) What the kernel
// executes is not in them.
#include <fmt/format.h>
#include <poll.h>
#include <spawn.h>
#include <sys/wait.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <map>
#include <sstream>
#include <string>
#include <vector>

#include "base/fork.h"
#include "drivers/driver.h"
#include "engine/clock.h"
#include "engine/turn.h"
#include "stub/stub_process.h"
#include "validation/bench.h"
#include "wire/cpp/ledger.h"

namespace raftperf::bench {
namespace {

namespace fs = std::filesystem;

constexpr const char* kExpected = RAFTPERF_SOURCE_DIR "/validation/instructions.txt";
constexpr double kMoreMax = 0.05;
constexpr std::uint64_t kZipfianPercentMax = 110;  // Of the null path.
constexpr std::uint64_t kPutPercentMax = 120;      // Of an append.
constexpr int kBatches = 21;
constexpr int kBatch = 200;
constexpr std::chrono::milliseconds kRunMax = std::chrono::minutes{10};
constexpr int kResponseWaitMs = 60'000;

/// Real time, by two clocks whose distance stays the same to the ns. Under valgrind a read can take
/// longer than the clock step that KernelStamps looks for, and it would then calibrate again for
/// every response. So time is frozen until `run`, which makes the first calibration exact.
class SteadyClocks final : public load::TimeSource {
 public:
  SteadyClocks() {
    for (int i = 0; i < kReadings; ++i) {
      const load::TimePoint before = clock_.now();
      const load::Duration real = clock_.wall();
      last_ = clock_.now();
      if (last_ - before < error_) {
        error_ = last_ - before;
        distance_ = real - last_.time_since_epoch();
      }
    }
  }

  load::TimePoint now() noexcept override { return running_ ? last_ = clock_.now() : last_; }
  load::Duration wall() noexcept override { return last_.time_since_epoch() + distance_; }
  void run() noexcept { running_ = true; }

  /// Waits until no existing kernel timestamp can appear to be in the future.
  void wait_out_error() noexcept {
    for (const load::TimePoint end = clock_.now() + error_; clock_.now() < end;) {
    }
  }

 private:
  static constexpr int kReadings = 100;

  run::MonotonicClock clock_;
  load::TimePoint last_;
  load::Duration distance_{0};  ///< Too small by at most `error_`, and never too large.
  load::Duration error_ = load::Duration::max();
  bool running_ = false;
};

struct Path {
  std::string name;
  std::string protocol;             ///< Empty: the driver that does nothing.
  std::vector<std::string> stub{};  ///< Its arguments.
  load::OperationKind operation;
  std::map<std::string, std::string> settings{};
  std::uint64_t keys = 0;
  load::KeyDistribution distribution = load::KeyDistribution::kUniform;
  bool is_checked = false;  ///< Each write gets an identity, as in a run of a library.
};

const std::vector<Path>& paths() {
  static const std::vector<Path> all{
      {"null", "", {}, load::OperationKind::kCompareAndSet, {}},
      {"zipfian",
       "",
       {},
       load::OperationKind::kSet,
       {},
       load::KeySpace::kKeysMax,
       load::KeyDistribution::kZipfian},
      {"wire", "wire", {}, load::OperationKind::kCompareAndSet, {}},
      {.name = "append",
       .protocol = "wire",
       .operation = load::OperationKind::kAppend,
       .is_checked = true},
      {.name = "put",
       .protocol = "wire",
       .operation = load::OperationKind::kSet,
       .keys = 1000,
       .is_checked = true},
      {"http",
       "http",
       {"--protocol", "http"},
       load::OperationKind::kEcho,
       {{"method", "GET"}, {"path", "/"}}},
      {"grpc", "grpc", {}, load::OperationKind::kSet, grpc_put_settings()}};
  return all;
}

Result<drivers::DriverPtr> make_driver(const Path& path, const net::Endpoint& stub) {
  if (path.protocol.empty()) {
    return drivers::DriverPtr(std::make_unique<NullDriver>());
  }
  TRY_ASSIGN(const auto* factory, drivers::find_driver(path.protocol, {}));
  return factory->create({.nodes = {stub}, .operation = path.operation, .settings = path.settings});
}

/// The compiler and the C library, which both have a say in it.
std::string toolchain() {
  return fmt::format("GCC {}, glibc {}.{}", __VERSION__, __GLIBC__, __GLIBC_MINOR__);
}

/// The instructions of one batch from a file of callgrind's.
std::uint64_t total_of(const fs::path& file) {
  std::ifstream lines(file);
  for (std::string line; std::getline(lines, line);) {
    if (line.starts_with("totals: ")) {
      return std::strtoull(line.c_str() + 8, nullptr, 10);
    }
  }
  return 0;
}

/// Runs this program under callgrind; the stub beside it, which valgrind cannot start. The median
/// of the batches: once a second a batch has more to do, since an interval ends.
Result<std::uint64_t> count(const Path& path) {
  TRY_ASSIGN(const auto stub,
             stub::StubProcess::start(RAFTPERF_BUILD_DIR "/raftperf-stub", path.stub));
  std::string folder = fs::temp_directory_path() / "raftperf-instructions-XXXXXX";
  if (::mkdtemp(folder.data()) == nullptr) {
    return system_error(folder);
  }
  const std::vector<std::string> command{"valgrind",
                                         "-q",
                                         "--tool=callgrind",
                                         "--toggle-collect=raftperf::run::turn*",
                                         "--dump-before=raftperf_batch_ends",
                                         "--callgrind-out-file=" + folder + "/out",
                                         fs::read_symlink("/proc/self/exe"),
                                         "instructions-of",
                                         path.name,
                                         to_string(stub.endpoint())};
  const std::vector<char*> arguments = exec_vector(command);
  pid_t pid = -1;
  int status = ::posix_spawnp(&pid, "valgrind", nullptr, nullptr, arguments.data(), environ);
  if (status == 0) {
    (void)::waitpid(pid, &status, 0);
  }
  std::vector<std::uint64_t> totals;
  for (const fs::directory_entry& file : fs::directory_iterator(folder)) {
    if (const std::uint64_t total = total_of(file.path()); total > 0) {
      totals.push_back(total);
    }
  }
  fs::remove_all(folder);
  if (status != 0 || totals.size() < kBatches) {
    return Error{fmt::format("{}: valgrind ended with status {}", path.name, status)};
  }
  std::sort(totals.begin(), totals.end());
  return totals[totals.size() / 2] / kBatch;
}

/// Only the turn is counted. Returns whether there is input for the next one.
bool turn_and_wait(load::Worker& worker, drivers::Driver& driver, SteadyClocks& clock) {
  run::turn(worker, driver, load::Duration{0});
  pollfd input{.fd = driver.wait_descriptor(), .events = POLLIN};
  const bool ready = input.fd < 0 || ::poll(&input, 1, kResponseWaitMs) == 1;
  clock.wait_out_error();
  return ready;
}

}  // namespace

extern "C" [[gnu::noinline]] void raftperf_batch_ends() { asm volatile(""); }

bool run_counted(const std::string& name, const std::string& endpoint) {
  const auto path = std::find_if(paths().begin(), paths().end(),
                                 [&](const Path& each) { return each.name == name; });
  const auto stub = net::parse_endpoint(endpoint);
  if (path == paths().end() || !stub) {
    return false;
  }
  SteadyClocks clock;
  load::Worker worker({.mode = load::LoadMode::kClosed,
                       .window = {.start = {}, .end = kRunMax},
                       .workload = {.kind = path->operation,
                                    .keys = path->keys,
                                    .distribution = path->distribution},
                       .timeout = kRunMax,
                       .leader = 0,
                       .numbering = {.stream = path->is_checked ? wire::kStreamTag << 32U : 0,
                                     .keeps_keys = path->keys > 0}},
                      nullptr, clock);
  load::CompletionSink sink(worker);
  clock.run();
  const auto driver = make_driver(*path, *stub);
  if (!driver || !(*driver)->connect(sink)) {
    return false;
  }
  worker.start(clock.now());
  // Turns that only finish the protocol's handshake fall into the first batch.
  while (worker.facts().acknowledged == 0) {
    if (!turn_and_wait(worker, **driver, clock) || worker.finished()) {
      return false;
    }
  }
  for (int i = 0; i < kBatches * kBatch; ++i) {
    const std::uint64_t before = worker.facts().acknowledged;
    if (!turn_and_wait(worker, **driver, clock) || worker.facts().acknowledged != before + 1) {
      fmt::print(stderr, "{}: turn {} did not complete exactly one operation\n", name, i);
      return false;
    }
    if ((i + 1) % kBatch == 0) {
      raftperf_batch_ends();
    }
  }
  return worker.facts().bad_stamps == 0;
}

int check_instructions(bool rewrite) {
  std::ifstream file(kExpected);
  std::string toolchain_then;
  std::getline(file, toolchain_then);
  std::map<std::string, std::uint64_t> expected;
  for (std::string name; file >> name;) {
    file >> expected[name];
  }
  std::string text = toolchain() + "\n";
  int status = 0;
  std::map<std::string, std::uint64_t> counts;
  for (const Path& path : paths()) {
    const auto counted = count(path);
    if (!counted) {
      fmt::print(stderr, "raftperf-microbench: {}\n", counted.error());
      return 1;
    }
    counts[path.name] = *counted;
    const std::uint64_t before = expected[path.name];
    const double more = static_cast<double>(*counted) / static_cast<double>(before) - 1;
    fmt::print("{:<8}{:>8} instructions an operation, {} expected ({:+.1f} %)\n", path.name,
               *counted, before, 100 * more);
    text += fmt::format("{} {}\n", path.name, *counted);
    status = more > kMoreMax ? 1 : status;
  }
  if (100 * counts["zipfian"] > kZipfianPercentMax * counts["null"]) {
    fmt::print("Zipfian keys add more than 10 % to the null path.\n");
    return 1;
  }
  if (100 * counts["put"] > kPutPercentMax * counts["append"]) {
    fmt::print("A put costs over 20 % more than an append.\n");
    return 1;
  }
  if (rewrite) {
    std::ofstream(kExpected) << text;
    return 0;
  }
  if (toolchain_then != toolchain()) {
    fmt::print("not compared: these were counted with {}, and this is {}\n", toolchain_then,
               toolchain());
    return 0;
  }
  if (status != 0) {
    fmt::print(
        "More than 5 % above what is expected. If it has to be, write the new counts with\n"
        "  raftperf-microbench instructions --rewrite\n");
  }
  return status;
}

}  // namespace raftperf::bench
