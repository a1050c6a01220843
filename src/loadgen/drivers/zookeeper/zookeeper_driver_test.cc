// SPDX-License-Identifier: Apache-2.0
//
// The official client against a server that does what it is told, and what ZooKeeper has beside the
// contract that the conformance suite holds.
#include <gtest/gtest.h>
#include <netinet/in.h>
#include <zookeeper/zookeeper.h>

#include <charconv>
#include <cstring>
#include <map>
#include <utility>

#include "tests/conformance/probe.h"
#include "tests/conformance/scripted_server.h"

namespace raftperf::drivers {
namespace {

using namespace conformance;
using load::OperationKind;
using load::Outcome;
using load::Reason;

constexpr std::size_t kLength = 4;

std::int32_t number_at(std::span<const std::byte> bytes, std::size_t at) {
  std::uint32_t value = 0;
  std::memcpy(&value, bytes.data() + at, sizeof value);
  return static_cast<std::int32_t>(ntohl(value));
}

void put(Bytes& out, std::int32_t number) {
  const std::uint32_t value = htonl(static_cast<std::uint32_t>(number));
  const auto* bytes = reinterpret_cast<const std::byte*>(&value);
  out.insert(out.end(), bytes, bytes + sizeof value);
}

/// A server's side of ZooKeeper's protocol. Sets are what a test sees. Answers come in the order of
/// the requests, so a creation is answered with what follows it, and all else but sets at once.
class ZookeeperCodec final : public Codec {
 public:
  Parsed parse(std::span<const std::byte> input, Bytes& out) override {
    const std::size_t size =
        input.size() < kLength ? 0 : kLength + static_cast<std::size_t>(number_at(input, 0));
    if (size == 0 || input.size() < size) {
      return {};
    }
    if (!std::exchange(greeted_, true)) {
      greet(out);
      return {.size = size, .request = {}};
    }
    const Request request{.tag = static_cast<std::uint64_t>(number_at(input, kLength))};
    const std::int32_t operation = number_at(input, kLength + 4);
    const bool synced = std::exchange(last_operation_, operation) == ZOO_SYNC_OP;
    if (operation == ZOO_CREATE_OP) {
      created_.push_back(request.tag);
      return {.size = size, .request = {}};
    }
    before_[request.tag].swap(created_);
    if (operation == ZOO_SETDATA_OP) {
      return {.size = size, .request = read_set(request, input.subspan(kLength + 8))};
    }
    const bool is_stale = operation == ZOO_GETDATA_OP && !synced;
    // A longer answer than some of them have.
    encode(request, {.kind = is_stale ? Answering::kError : Answering::kOk, .value = version_},
           out);
    return {.size = size, .request = {}};
  }

  void encode(const Request& request, const Answer& answer, Bytes& out) override {
    const int error = answer.kind == Answering::kOk         ? ZOK
                      : answer.kind == Answering::kMismatch ? ZBADVERSION
                      : answer.kind == Answering::kBusy     ? ZTHROTTLEDOP
                                                            : ZNOAUTH;
    version_ = answer.value;
    for (const std::uint64_t create : std::exchange(before_[request.tag], {})) {
      put_header(out, 0, create, ZNODEEXISTS);
    }
    put_header(out, error == ZOK ? 68 : 0, request.tag, error);
    if (error == ZOK) {
      out.resize(out.size() + 32);
      put(out, static_cast<std::int32_t>(answer.value));
      out.resize(out.size() + 32);
    }
  }

  Bytes malformed(const Request& request) override {
    Bytes bytes;
    encode({.tag = request.tag + 1000}, Answer{}, bytes);  // another's answer
    return bytes;
  }

 private:
  static void put_header(Bytes& out, std::int32_t rest, std::uint64_t tag, std::int32_t error) {
    put(out, 16 + rest);
    put(out, static_cast<std::int32_t>(tag));
    out.resize(out.size() + 8);  // the transaction
    put(out, error);
  }

  static void greet(Bytes& out) {
    constexpr std::int32_t kTimeoutMs = 40'000;
    constexpr std::int32_t kPassword = 16;
    put(out, 4 + 4 + 8 + 4 + kPassword + 1);
    put(out, 0);
    put(out, kTimeoutMs);
    put(out, 0);
    put(out, 1);  // the session
    put(out, kPassword);
    out.resize(out.size() + kPassword + 1);
  }

  static std::optional<Request> read_set(Request request, std::span<const std::byte> body) {
    const auto path_size = static_cast<std::size_t>(number_at(body, 0));
    const std::string path(reinterpret_cast<const char*>(body.data()) + 4, path_size);
    const std::string key = path.substr(path.rfind('/') + 1);
    std::from_chars(key.data(), key.data() + key.size(), request.key);
    const auto value = body.subspan(4 + path_size);
    std::memcpy(&request.value, value.data() + 4,
                std::min(sizeof request.value, static_cast<std::size_t>(number_at(value, 0))));
    return request;
  }

  bool greeted_ = false;
  std::int32_t last_operation_ = 0;
  std::vector<std::uint64_t> created_;                          ///< Not answered yet.
  std::map<std::uint64_t, std::vector<std::uint64_t>> before_;  ///< By what follows them.
  std::uint64_t version_ = 0;
};

class ZookeeperHarness final : public ScriptedHarness {
 public:
  // Not kStream: the library sends each request by itself. Not kReorders nor kRepeats: answers come
  // in order, each once. Not kRejects: any server passes on what is for the leader. Not
  // kCompareAndSet: the suite's values are no versions, which have 32 bits. What else is refused,
  // and what does not compare equal, has a test below.
  ZookeeperHarness() : ScriptedHarness(*raftperf_driver(), kScripted | kMultiplexes | kGreets) {}

  Result<DriverPtr> make_driver(const DriverConfig& config) override {
    DriverConfig changed = config;
    if (config.operation == OperationKind::kAppend) {
      changed.operation = OperationKind::kSet;
    }
    return ScriptedHarness::make_driver(changed);
  }

 private:
  std::unique_ptr<Codec> make_codec(std::uint32_t /*node*/) const override {
    return std::make_unique<ZookeeperCodec>();
  }
};

[[maybe_unused]] const bool kRegistered =
    register_cases("zookeeper_conformance", [] { return std::make_unique<ZookeeperHarness>(); });

/// What becomes of one operation that is answered so.
load::Completion completed(const Answer& answer, OperationKind operation = OperationKind::kSet) {
  ZookeeperHarness harness;
  const auto server = harness.start_server(answer, "127.0.0.1", 0);
  Probe probe(harness);
  const auto operations = probe.connect_to(*server, {.operation = operation})
                              ? probe.operations(1)
                              : std::vector<load::Operation>();
  EXPECT_TRUE(probe.submit_all(operations));
  EXPECT_TRUE(probe.until_completed(1));
  probe.expect_each_once(operations);
  return probe.completions.empty() ? load::Completion{} : probe.completions.front();
}

TEST(ZookeeperDriver, SaysWhatWasNotApplied) {
  const load::Completion busy = completed({.kind = Answering::kBusy});
  EXPECT_EQ(busy.outcome, Outcome::kRejected);
  EXPECT_EQ(busy.reason, Reason::kBusy);
  const load::Completion refused = completed({.kind = Answering::kError});
  EXPECT_EQ(refused.outcome, Outcome::kRejected);
  EXPECT_EQ(refused.reason, Reason::kError);
}

TEST(ZookeeperDriver, AsksForTheVersionAfterAMismatch) {
  const load::Completion completion =
      completed({.kind = Answering::kMismatch, .value = 7}, OperationKind::kCompareAndSet);
  EXPECT_EQ(completion.outcome, Outcome::kOk);
  EXPECT_EQ(completion.reason, Reason::kMismatch);
  EXPECT_EQ(completion.value, 7U);
}

TEST(ZookeeperDriver, ReadsWhatTheLeaderHas) {
  ZookeeperHarness harness;
  const auto server = harness.start_server(Answer{}, "127.0.0.1", 0);
  Probe probe(harness);
  ASSERT_TRUE(probe.connect_to(*server, {.operation = OperationKind::kSet, .reads = true}));
  auto operations = probe.operations(3);
  operations[0].kind = operations[2].kind = OperationKind::kGet;
  ASSERT_TRUE(probe.submit_all(operations));
  ASSERT_TRUE(probe.until_completed(3));
  probe.expect_each_once(operations);
  for (const load::Completion& completion : probe.completions) {
    EXPECT_EQ(completion.reason, Reason::kOk);
  }
}

TEST(ZookeeperDriver, RefusesWhatItCannotDo) {
  expect_refused(raftperf_driver()->create({.operation = OperationKind::kEcho}), "echo");
  expect_refused(raftperf_driver()->create({.operation = OperationKind::kSet, .value_size = 0}),
                 "--value-size 0");
  expect_refused(
      raftperf_driver()->create({.operation = OperationKind::kSet, .value_size = 1U << 25U}),
      "16777216");
  expect_refused(
      raftperf_driver()->create({.operation = OperationKind::kSet, .settings = {{"color", "red"}}}),
      "'color'");
}

}  // namespace
}  // namespace raftperf::drivers
