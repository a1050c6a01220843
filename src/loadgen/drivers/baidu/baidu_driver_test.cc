// SPDX-License-Identifier: Apache-2.0
//
// What the baidu driver has beside the contract that the conformance suite holds.
#include <fmt/format.h>
#include <gtest/gtest.h>
#include <poll.h>
#include <sys/socket.h>

#include <cstdlib>
#include <cstring>
#include <fstream>
#include <map>
#include <sstream>

#include "drivers/driver.h"
#include "net/baidu_std.h"
#include "net/socket.h"
#include "tests/conformance/probe.h"
#include "tests/conformance/scripted_server.h"

namespace raftperf::drivers {
namespace {

using namespace conformance;
using load::Operation;
using load::OperationKind;
using load::Outcome;
using load::Reason;

constexpr std::size_t kRequestSizeMax = 2U << 20U;

class BaiduCodec final : public Codec {
 public:
  explicit BaiduCodec(const ScriptedHarness& harness) : harness_(harness) {}

  Parsed parse(std::span<const std::byte> input, Bytes&) override {
    net::baidu::Frame frame;
    net::baidu::Request call;
    if (net::baidu::parse_frame(input, kRequestSizeMax, frame) != net::baidu::FrameResult::kWhole ||
        net::baidu::read(frame, call) != nullptr) {
      return {};
    }
    Request request{.tag = call.correlation_id, .key = call.key, .value = call.desired};
    if (call.command) {
      std::memcpy(&request.value, call.command->data(),
                  std::min(sizeof request.value, call.command->size()));
    }
    return {.size = frame.size(), .request = request};
  }

  void encode(const Request& request, const Answer& answer, Bytes& out) override {
    net::baidu::Answer message{.correlation_id = request.tag};
    std::string redirect;
    switch (answer.kind) {
      case Answering::kOk:
        message.success = true;
        message.new_value = answer.value;
        break;
      case Answering::kMismatch:
        message.old_value = answer.value;
        break;
      case Answering::kNotLeader:
        if (answer.hint != load::kNoNode) {
          redirect = harness_.address_of(answer.hint) + ":0:0";
          message.redirect = redirect;
        }
        break;
      case Answering::kBusy:
        message.error = net::baidu::kLimit;
        break;
      case Answering::kError:
        message.error = net::baidu::kBadRequest;
        message.error_text = "told to";
        break;
    }
    const std::size_t at = out.size();
    out.resize(at + net::baidu::kOverheadMax);
    out.resize(at + net::baidu::put(out.data() + at, message));
  }

  Bytes malformed(const Request& request) override {
    Bytes bytes;
    encode(request, Answer{}, bytes);
    bytes[3] = std::byte{'?'};
    return bytes;
  }

 private:
  const ScriptedHarness& harness_;
};

class BaiduHarness final : public ScriptedHarness {
 public:
  BaiduHarness() : ScriptedHarness(kBaiduDriver, kAllButGreets) {}

 private:
  std::unique_ptr<Codec> make_codec(std::uint32_t) const override {
    return std::make_unique<BaiduCodec>(*this);
  }
};

[[maybe_unused]] const bool kRegistered =
    register_cases("baidu_conformance", [] { return std::make_unique<BaiduHarness>(); });

TEST(BaiduDriver, RefusesWhatItCannotDo) {
  const std::vector<net::Endpoint> nodes{{.host = "127.0.0.1", .port = 1}};
  expect_refused(kBaiduDriver.create({.nodes = nodes, .operation = OperationKind::kSet}), "set");
  expect_refused(kBaiduDriver.create({.nodes = nodes, .value_size = 0}), "value size 0");
  expect_refused(kBaiduDriver.create({.nodes = nodes, .value_size = (16U << 20U) + 1}), "16777217");
  expect_refused(kBaiduDriver.create({.nodes = nodes, .settings = {{"color", "red"}}}), "'color'");
  expect_refused(kBaiduDriver.create({.nodes = {}}), "address");
  expect_refused(kBaiduDriver.create({.nodes = nodes, .connections = 0}), "connections 0");
}

class BaiduDriverTest : public DriverTest<BaiduHarness> {
 protected:
  /// One operation is answered so.
  void ask(net::baidu::Answer answer) {
    const Request request = DriverTest::ask();
    answer.correlation_id = request.tag;
    Bytes bytes(net::baidu::kOverheadMax);
    bytes.resize(net::baidu::put(bytes.data(), answer));
    server_->send(request.connection, bytes);
  }
  void expect_fate(std::int32_t error, Outcome outcome, Reason reason) {
    ask({.error = error});
    probe_.expect_completion(outcome, reason);
  }
  void expect_leader(std::string_view peer, int node) {
    ask({.redirect = peer});
    ASSERT_TRUE(probe_.until_completed(1));
    EXPECT_EQ(probe_.completions[0].leader_hint, node) << peer;
    probe_.expect_completion(Outcome::kRejected, Reason::kNotLeader);
  }
};

TEST_F(BaiduDriverTest, NotSuccessfulHasThreeMeanings) {
  connect({.operation = OperationKind::kCompareAndSet});
  ask({.old_value = 2});
  ASSERT_TRUE(probe_.until_completed(1));
  EXPECT_EQ(probe_.completions[0].value, 2U);
  probe_.expect_completion(Outcome::kOk, Reason::kMismatch);  // it is committed
  ask({});
  probe_.expect_completion(Outcome::kRejected, Reason::kNotLeader);
  ask({.apply_failed = true});
  probe_.expect_completion(Outcome::kRejected, Reason::kApplyFailed);
}

TEST_F(BaiduDriverTest, AnErrorIsARejectionOnlyIfNothingWasCalled) {
  connect();
  expect_fate(1002, Outcome::kRejected, Reason::kError);      // no such method
  expect_fate(2004, Outcome::kRejected, Reason::kBusy);       // limit of concurrent calls
  expect_fate(2003, Outcome::kRejected, Reason::kNotLeader);  // the server is stopping
  expect_fate(2001, Outcome::kUnknown, Reason::kAmbiguous);   // internal error
  expect_fate(-1, Outcome::kUnknown, Reason::kAmbiguous);
}

TEST_F(BaiduDriverTest, APeersAddressStandsBeforeItsIndex) {
  server_ = harness_.start_server(std::nullopt, "127.0.0.1", 0);
  const net::Endpoint first = server_->endpoint();
  ASSERT_TRUE(probe_.connect({.nodes = {first, {.host = "::1", .port = 1}}}).ok());
  expect_leader(net::to_string(first) + ":0:0", 0);
  expect_leader(net::to_string(first), 0);
  expect_leader("[::1]:1:0", 1);
  for (const char* nobody : {"[::1]:2:0", "nonsense", "[::1", ""}) {
    expect_leader(nobody, load::kNoNode);
  }
}

// Frames of a real cluster, replayed. recorded_frames.txt has them. To record them anew start
// three servers as systems/braft/README.md shows, with --keys-max 1, let node 0 lead, and run
// this with RAFTPERF_RECORD_BRAFT=127.0.0.1:8300,127.0.0.1:8301.

constexpr const char* kFile = "src/loadgen/drivers/baidu/recorded_frames.txt";

/// One call. In this order on a new cluster that may hold one number.
struct Call {
  const char* name;
  OperationKind kind;
  std::uint64_t key;
  std::uint64_t expected;
  bool to_follower;
  Outcome outcome;
  Reason reason;
  std::uint64_t value;  ///< In the answer.
};
constexpr std::uint64_t kValue = 0xFEDCBA9876543210;
constexpr OperationKind kCas = OperationKind::kCompareAndSet;
constexpr Call kCalls[] = {
    {"set", kCas, 7, 0, false, Outcome::kOk, Reason::kOk, kValue},
    {"mismatch", kCas, 7, 1, false, Outcome::kOk, Reason::kMismatch, kValue},
    {"apply_failed", kCas, 8, 0, false, Outcome::kRejected, Reason::kApplyFailed, 0},
    {"not_leader", kCas, 7, 0, true, Outcome::kRejected, Reason::kNotLeader, 0},
    {"bad_request", kCas, 7, 0, false, Outcome::kRejected, Reason::kError, 0},
    {"append", OperationKind::kAppend, 0, 0, false, Outcome::kOk, Reason::kOk, 0},
};

Operation operation_of(std::size_t index) {
  const Call& call = kCalls[index];
  return {.id = load::OperationId(static_cast<std::uint32_t>(index), 1000),
          .kind = call.kind,
          .value_size = 64,
          .key = call.key,
          .expected = call.expected,
          .value = kValue};
}

Bytes request_of(std::size_t index) {
  const Operation operation = operation_of(index);
  Bytes command(operation.value_size);
  load::write_payload(operation, command);
  net::baidu::Request request{.correlation_id = operation.id.bits(),
                              .key = operation.key,
                              .expected = operation.expected,
                              .desired = operation.value};
  if (operation.kind == OperationKind::kAppend) {
    request.command = command;
  }
  Bytes bytes(net::baidu::kOverheadMax + command.size());
  bytes.resize(net::baidu::put(bytes.data(), request));
  if (std::string_view(kCalls[index].name) == "bad_request") {
    // A message without its last number: 1 byte of tag, 10 of the number.
    bytes.resize(bytes.size() - 11);
    bytes[7] = static_cast<std::byte>(bytes.size() - net::baidu::kFrameHeaderSize);
  }
  return bytes;
}

std::string to_hex(const Bytes& bytes) {
  std::string text;
  for (const std::byte each : bytes) {
    text += fmt::format("{:02x}", std::to_integer<unsigned>(each));
  }
  return text;
}

Bytes from_hex(const std::string& text) {
  Bytes bytes;
  for (std::size_t i = 0; i + 1 < text.size(); i += 2) {
    bytes.push_back(static_cast<std::byte>(std::stoi(text.substr(i, 2), nullptr, 16)));
  }
  return bytes;
}

struct Recorded {
  std::string request;  ///< As hexadecimal digits.
  Bytes answer;
};

std::map<std::string, Recorded> recorded() {
  std::map<std::string, Recorded> all;
  std::ifstream file(kFile);
  for (std::string line; std::getline(file, line);) {
    std::istringstream words(line);
    std::string name;
    std::string request;
    std::string answer;
    if (line.starts_with('#') || !(words >> name >> request >> answer)) {
      continue;
    }
    all[name] = {.request = request, .answer = from_hex(answer)};
  }
  return all;
}

/// Answers the i-th call with what was recorded.
class ReplayCodec final : public Codec {
 public:
  Parsed parse(std::span<const std::byte> input, Bytes&) override {
    net::baidu::Frame frame;
    net::baidu::Request request;
    if (net::baidu::parse_frame(input, 4096, frame) != net::baidu::FrameResult::kWhole ||
        net::baidu::read(frame, request) != nullptr) {
      return {};
    }
    const load::OperationId id(request.correlation_id);
    return {.size = frame.size(), .request = Request{.tag = id.slot()}};
  }
  void encode(const Request& request, const Answer&, Bytes& out) override {
    const Bytes& answer = recorded_.at(kCalls[request.tag].name).answer;
    out.insert(out.end(), answer.begin(), answer.end());
  }
  Bytes malformed(const Request&) override { return {}; }

 private:
  std::map<std::string, Recorded> recorded_ = recorded();
};

class ReplayHarness final : public ScriptedHarness {
 public:
  ReplayHarness() : ScriptedHarness(kBaiduDriver, 0) {}

 private:
  std::unique_ptr<Codec> make_codec(std::uint32_t) const override {
    return std::make_unique<ReplayCodec>();
  }
};

void expect_as_recorded(const load::Completion& completion) {
  const Call& call = kCalls[completion.id.slot()];
  EXPECT_EQ(completion.outcome, call.outcome) << call.name;
  EXPECT_EQ(completion.reason, call.reason) << call.name;
  EXPECT_EQ(completion.leader_hint, call.to_follower ? 1 : load::kNoNode) << call.name;
  if (call.value != 0) {
    EXPECT_EQ(completion.value, call.value) << call.name;
  }
}

/// The calls of one kind at once; their answers arrive in pieces of `piece` bytes.
void replay(OperationKind kind, std::size_t piece) {
  ReplayHarness harness;
  const auto server = harness.start_server(std::nullopt, "127.0.0.1", 0);
  Probe probe(harness);
  // Node 1 is the leader that the recorded follower names; nobody listens there.
  const auto connected = probe.connect(
      {.nodes = {server->endpoint(), {"127.0.0.1", 8300}}, .in_flight_max = 16, .operation = kind});
  ASSERT_TRUE(connected.ok()) << connected.error();
  std::vector<Operation> operations;
  for (std::size_t i = 0; i < std::size(kCalls); ++i) {
    if (kCalls[i].kind == kind) {
      operations.push_back(operation_of(i));
    }
  }
  ASSERT_TRUE(probe.submit_all(operations));
  ASSERT_TRUE(probe.until([&] { return server->requests().size() == operations.size(); }));
  Bytes answers;
  for (const auto& request : server->requests()) {
    const Bytes answer = server->encode(request, {});
    answers.insert(answers.end(), answer.begin(), answer.end());
  }
  for (std::size_t at = 0; at < answers.size(); at += piece) {
    const std::uint64_t receives = probe.driver().transport().receives;
    server->send(0, std::span(answers).subspan(at, std::min(piece, answers.size() - at)));
    ASSERT_TRUE(probe.until([&] { return probe.driver().transport().receives > receives; }));
  }
  ASSERT_TRUE(probe.until_completed(operations.size()));
  for (const load::Completion& completion : probe.completions) {
    expect_as_recorded(completion);
  }
}

TEST(BaiduRecorded, AnswersMeanWhatTheyMeantToARealCluster) {
  for (const std::size_t piece : {std::size_t{1}, std::size_t{13}, std::size_t{65536}}) {
    replay(OperationKind::kCompareAndSet, piece);
    replay(OperationKind::kAppend, piece);
  }
}

Bytes call(const net::Endpoint& server, const Bytes& request) {
  const auto connection = net::connect_to(server, std::chrono::seconds{100});
  EXPECT_TRUE(connection.ok());
  EXPECT_EQ(::send(connection->get(), request.data(), request.size(), MSG_NOSIGNAL),
            static_cast<ssize_t>(request.size()));
  Bytes answer(4096);
  pollfd waiting{.fd = connection->get(), .events = POLLIN, .revents = 0};
  EXPECT_EQ(::poll(&waiting, 1, 5000), 1);
  const ssize_t got = ::recv(connection->get(), answer.data(), answer.size(), 0);
  answer.resize(static_cast<std::size_t>(std::max<ssize_t>(got, 0)));
  return answer;
}

void record(const char* leader_and_follower) {
  const auto nodes = net::parse_endpoints(leader_and_follower);
  ASSERT_TRUE(nodes.ok() && nodes->size() == 2);
  std::ofstream file(kFile);
  file << "# Calls to systems/braft and its answers, recorded by baidu_driver_test.cc.\n";
  for (std::size_t i = 0; i < std::size(kCalls); ++i) {
    const Bytes request = request_of(i);
    const Bytes answer = call((*nodes)[kCalls[i].to_follower ? 1 : 0], request);
    file << kCalls[i].name << ' ' << to_hex(request) << ' ' << to_hex(answer) << '\n';
  }
}

TEST(BaiduRecorded, RequestsAreThoseThatARealClusterUnderstood) {
  if (const char* nodes = std::getenv("RAFTPERF_RECORD_BRAFT"); nodes != nullptr) {
    record(nodes);
  }
  const auto all = recorded();
  for (std::size_t i = 0; i < std::size(kCalls); ++i) {
    ASSERT_TRUE(all.contains(kCalls[i].name)) << kCalls[i].name;
    EXPECT_EQ(all.at(kCalls[i].name).request, to_hex(request_of(i))) << kCalls[i].name;
  }
}

}  // namespace
}  // namespace raftperf::drivers
