// SPDX-License-Identifier: Apache-2.0
//
// What gRPC adds to the contract: limits that a server sets, and connections and calls that end in
// their own ways.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <array>

#include "drivers/grpc/grpc_message.h"
#include "net/http2.h"
#include "tests/conformance/probe.h"
#include "tests/conformance/scripted_server.h"

namespace raftperf::drivers {
namespace {

using namespace conformance;
using load::Outcome;
using load::Reason;
using net::http2::Frame;
using net::http2::Type;
using Link = Probe::Link;

/// What the server says first, in place of the widest windows and no limit.
using Greeting = std::function<void(Bytes& out)>;

std::span<const std::byte> bytes_of(std::string_view text) {
  return std::as_bytes(std::span(text));
}

/// Bytes of each request's headers but the first one's on a connection.
constexpr std::size_t kHeadersSize = 26;

/// A key-value service whose messages are 1: key 2: value, of a compare-and-set also 3: expected.
/// A request's frames come one after the other, as this driver sends them.
class GrpcCodec final : public Codec {
 public:
  GrpcCodec(const ScriptedHarness& harness, Greeting greeting)
      : harness_(harness), greeting_(std::move(greeting)) {}

  Parsed parse(std::span<const std::byte> input, Bytes& out) override {
    if (!greeted_) {
      if (input.size() < net::http2::kPreface.size()) {
        return {};
      }
      greeted_ = true;
      greeting_(out);
      return {.size = net::http2::kPreface.size(), .request = {}};
    }
    if (torn_.size > 0) {
      return whole(input, torn_);
    }
    const Frame frame = net::http2::parse_frame(input);
    if (frame.size == 0 || frame.type != Type::kHeaders) {
      net::http2::put_reply(out, frame);
      return {.size = frame.size, .request = {}};
    }
    if (frame.size > kHeadersSize) {
      // The first request of a connection tells headers that the others refer to. What it is
      // longer by is part of the greeting.
      torn_ = frame;
      torn_.size = kHeadersSize;
      return {.size = frame.size - kHeadersSize, .request = {}};
    }
    return whole(input, frame);
  }

  void encode(const Request& request, const Answer& answer, Bytes& out) override {
    const auto stream = static_cast<std::uint32_t>(request.tag);
    const auto put = [&](int status, std::string_view text, std::string_view body) {
      net::http2::put_answer(out, stream, status, text, bytes_of(body));
    };
    switch (answer.kind) {
      case Answering::kOk:
        return put(0, "", "\x08\x01" + varint(2, answer.value));
      case Answering::kMismatch:
        return put(0, "", varint(2, answer.value));
      case Answering::kNotLeader:
        return put(9,
                   answer.hint < 0
                       ? "no leader"
                       : fmt::format("leader is {}, ask it", harness_.address_of(answer.hint)),
                   "");
      case Answering::kBusy:
        return put(8, "too many requests", "");
      case Answering::kError:
        return put(3, "told%20to", "");
    }
  }

  Bytes malformed(const Request&) override {
    Bytes bytes;  // an answer on a stream that was never opened
    net::http2::put_answer(bytes, 1'000'001, 0, "", {});
    return bytes;
  }

 private:
  static std::string varint(char field, std::uint64_t value) {
    std::string text(1, static_cast<char>(field << 3));
    for (; value >= 128; value >>= 7U) {
      text += static_cast<char>(value | 128U);
    }
    return text + static_cast<char>(value);
  }

  Parsed whole(std::span<const std::byte> input, const Frame headers) {
    std::size_t size = headers.size;
    Bytes body;
    for (Frame frame = headers; !frame.ends_call(); size += frame.size) {
      frame = net::http2::parse_frame(input.subspan(size));
      if (frame.size == 0) {
        return {};
      }
      body.insert(body.end(), frame.payload.begin(), frame.payload.end());
    }
    torn_ = {};
    const auto message = std::span<const std::byte>(body).subspan(net::http2::kGrpcPrefixSize);
    constexpr std::array<std::uint32_t, 1> kKey{1};
    constexpr std::array<std::uint32_t, 1> kValue{2};
    constexpr std::array<std::uint32_t, 1> kExpected{3};
    const bool swaps = !text_at(message, kExpected).empty();
    return {.size = size,
            .request = Request{.tag = headers.stream,
                               .key = number_at(message, kKey),
                               .value = swaps ? number_at(message, kValue)
                                              : first_word(text_at(message, kValue))}};
  }

  const ScriptedHarness& harness_;
  Greeting greeting_;
  bool greeted_ = false;
  Frame torn_;  ///< What is left of a connection's first headers; its size is 0 without any.
};

/// The profile by which the driver speaks to that service.
std::map<std::string, std::string> peer_settings(load::OperationKind operation) {
  const bool swaps = operation == load::OperationKind::kCompareAndSet;
  return {
      {"method", "test.Peer/Do"},
      {"request", swaps ? R"(1: {key} 2: {value} 3: "{expected}")" : R"(1: {key} 2: "{value}")"},
      {"read_method", "test.Peer/Do"},
      {"read_request", "1: {key}"},
      {"swapped", swaps ? "1" : ""},
      {"value", swaps ? "2" : ""},
      {"mismatch", swaps ? "2" : ""},
      {"not_leader", "leader"},
      {"busy", "too many requests"},
      {"leader", "leader is "}};
}

class GrpcHarness final : public ScriptedHarness {
 public:
  GrpcHarness() : ScriptedHarness(kGrpcDriver, (kAllButGreets | kGreets) & ~kRepeats) {}
  Result<DriverPtr> make_driver(const DriverConfig& config) override {
    DriverConfig whole = config;
    if (whole.settings.empty()) {
      whole.settings = peer_settings(config.operation);
    }
    return ScriptedHarness::make_driver(whole);
  }

  Greeting greeting = net::http2::put_greeting;

 private:
  std::unique_ptr<Codec> make_codec(std::uint32_t) const override {
    return std::make_unique<GrpcCodec>(*this, greeting);
  }
};

[[maybe_unused]] const bool kRegistered =
    register_cases("grpc_conformance", [] { return std::make_unique<GrpcHarness>(); });

void put_number(Bytes& out, std::uint64_t value, int bytes) {
  while (bytes-- > 0) {
    out.push_back(static_cast<std::byte>(value >> (8 * bytes)));
  }
}

class GrpcDriverTest : public DriverTest<GrpcHarness> {
 protected:
  void say(std::size_t connection, Type type, std::uint32_t stream,
           std::initializer_list<std::uint32_t> words) {
    Bytes payload;
    for (const std::uint32_t word : words) {
      put_number(payload, word, 4);
    }
    Bytes out;
    net::http2::put_frame(out, type, 0, stream, payload);
    server_->send(connection, out);
  }
};

// Settings only: 65,535 bytes may be under way on a connection, and as many on each stream.
TEST_F(GrpcDriverTest, SendsNoMoreThanTheServerAllows) {
  harness_.greeting = [](Bytes& out) { net::http2::put_frame(out, Type::kSettings, 0, 0, {}); };
  connect({.in_flight_max = 8, .value_size = 50'000});
  const auto operations = probe_.operations(8);
  std::size_t taken = probe_.submit(operations);
  EXPECT_EQ(taken, 2U) << "one whole, and the beginning of another";
  ASSERT_TRUE(until_received(1));
  probe_.poll_once();
  EXPECT_EQ(probe_.submit(std::span(operations).subspan(taken)), 0U);
  EXPECT_EQ(server_->requests().size(), 1U);
  while (taken < operations.size()) {
    say(0, Type::kWindowUpdate, 0, {50'000});
    const std::size_t before = server_->requests().size();
    ASSERT_TRUE(until_received(before + 1)) << "the rest leaves by itself";
    taken += probe_.submit(std::span(operations).subspan(taken));
  }
  say(0, Type::kWindowUpdate, 0, {400'000});
  ASSERT_TRUE(until_received(8));
  server_->answer(server_->requests(), Answer{});
  ASSERT_TRUE(probe_.until_completed(8));
  probe_.expect_each_once(operations);
  const auto requests = server_->requests();
  for (std::size_t i = 0; i < 8; ++i) {
    EXPECT_EQ(requests[i].value, operations[i].value);
  }
}

TEST_F(GrpcDriverTest, HasNoMoreCallsOpenThanTheServerAllows) {
  harness_.greeting = [](Bytes& out) {
    Bytes limit;
    put_number(limit, 3, 2);  // SETTINGS_MAX_CONCURRENT_STREAMS
    put_number(limit, 2, 4);
    net::http2::put_frame(out, Type::kSettings, 0, 0, limit);
  };
  connect({.in_flight_max = 8});
  const auto operations = probe_.operations(3);
  EXPECT_EQ(probe_.submit(operations), 2U);
  ASSERT_TRUE(until_received(2));
  server_->answer({&server_->requests().front(), 1}, Answer{});
  probe_.expect_completion(Outcome::kOk, Reason::kOk);
  ASSERT_TRUE(probe_.submit_all(std::span(operations).subspan(2)));
  ASSERT_TRUE(until_received(3));
  // The load generator has given up the operation of slot 2, and uses it again.
  auto again = probe_.operations(3);
  ASSERT_TRUE(probe_.submit_all(std::span(again).subspan(2)));
  ASSERT_TRUE(until_received(4));
  server_->answer({&server_->requests().back(), 1}, Answer{});
  ASSERT_TRUE(probe_.until_completed(1));
  EXPECT_EQ(probe_.completions[0].id, again[2].id);
}

TEST_F(GrpcDriverTest, MakesAConnectionAgainThatTheServerEnds) {
  connect();
  const std::size_t links = probe_.links.size();
  const Request request = ask();
  say(0, Type::kGoAway, 0, {static_cast<std::uint32_t>(request.tag), 0});
  const std::uint64_t receives = probe_.driver().transport().receives;
  ASSERT_TRUE(probe_.until([&] { return probe_.driver().transport().receives > receives; }));
  EXPECT_EQ(ask().connection, 1U) << "without waiting for the open call";
  server_->answer({&request, 1}, Answer{});
  probe_.expect_completion(Outcome::kOk, Reason::kOk);
  EXPECT_TRUE(probe_.until([&] { return server_->connections() == 1; }));
  for (std::size_t i = links; i < probe_.links.size(); ++i) {
    EXPECT_EQ(probe_.links[i].link, Link::kUp) << "the protocol's way is no loss";
  }
}

TEST_F(GrpcDriverTest, KnowsWhatAnEndingServerHasNotLookedAt) {
  connect({.in_flight_max = 2});
  ASSERT_TRUE(probe_.submit_all(probe_.operations(2)));
  ASSERT_TRUE(until_received(2));
  say(0, Type::kGoAway, 0, {static_cast<std::uint32_t>(server_->requests()[0].tag), 0});
  probe_.expect_completion(Outcome::kRejected, Reason::kUnprocessed);
  server_->drop_connections(1);
  probe_.expect_completion(Outcome::kUnknown, Reason::kLost);
}

TEST_F(GrpcDriverTest, BooksAStreamThatTheServerResets) {
  connect();
  say(0, Type::kResetStream, static_cast<std::uint32_t>(ask().tag), {7});  // REFUSED_STREAM
  probe_.expect_completion(Outcome::kRejected, Reason::kUnprocessed);
  say(0, Type::kResetStream, static_cast<std::uint32_t>(ask().tag), {2});  // INTERNAL_ERROR
  probe_.expect_completion(Outcome::kUnknown, Reason::kAmbiguous);
  EXPECT_EQ(probe_.driver().transport().protocol_errors, 0U);
}

void expect_trouble(std::string_view says, const std::string& part) {
  GrpcHarness harness;
  harness.greeting = [says](Bytes& out) {
    const auto bytes = bytes_of(says);
    out.insert(out.end(), bytes.begin(), bytes.end());
  };
  const auto server = harness.start_server(std::nullopt, "127.0.0.1", 0);
  Probe probe(harness);
  const auto connected = probe.connect({.nodes = {server->endpoint()}});
  ASSERT_FALSE(connected.ok());
  EXPECT_NE(connected.error().find(part), std::string::npos) << connected.error();
}

TEST(GrpcDriver, SaysWhatAServerSpeaksInstead) {
  expect_trouble("HTTP/1.1 400 Bad Request\r\n\r\n", "HTTP/1.1");
  expect_trouble(std::string_view("\x15\x03\x01\0\2\2\x16\0\0", 9), "TLS");
  expect_trouble("hello, whoever you are", "SETTINGS");
}

}  // namespace
}  // namespace raftperf::drivers
