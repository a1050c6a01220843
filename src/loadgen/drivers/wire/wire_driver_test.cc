// SPDX-License-Identifier: Apache-2.0
//
// What the wire protocol has beside the contract that the conformance suite holds.
#include <gtest/gtest.h>
#include <sched.h>
#include <sys/mount.h>

#include <filesystem>
#include <fstream>

#include "tests/conformance/probe.h"
#include "tests/conformance/scripted_server.h"
#include "wire/cpp/server_session.h"

namespace raftperf::drivers {
namespace {

using namespace conformance;

class WireCodec final : public Codec {
 public:
  explicit WireCodec(std::uint32_t node) : session_({.node = static_cast<std::int32_t>(node)}) {}

  Parsed parse(std::span<const std::byte> input, Bytes& out) override {
    Parsed parsed;
    const auto done = session_.consume(input, out, [&](const wire::Frame& frame) {
      parsed.request = Request{.tag = frame.correlation_id};
      kind_ = frame.kind;
      if (frame.kind == wire::Kind::kCompareAndSet) {
        const auto body = wire::get_compare_and_set(frame.body);
        parsed.request->key = body.key;
        parsed.request->value = body.desired;
      } else if (frame.kind == wire::Kind::kGet) {
        parsed.request->key = wire::load<std::uint64_t>(frame.body.data());
      } else if (frame.body.size() >= 8) {
        parsed.request->value = wire::load<std::uint64_t>(frame.body.data());
      }
      // One at a time; the next call goes on.
      return wire::After::kPause;
    });
    parsed.size = done.bytes;
    return parsed;
  }

  void encode(const Request& request, const Answer& answer, Bytes& out) override {
    const wire::ReplyTo to{.kind = kind_, .correlation_id = request.tag};
    switch (answer.kind) {
      case Answering::kOk:
        wire::append_value(out, to, answer.value);
        break;
      case Answering::kMismatch:
        wire::append_mismatch(out, to, answer.value);
        break;
      case Answering::kNotLeader:
        wire::append_not_leader(out, to, answer.hint);
        break;
      case Answering::kBusy:
        wire::append_busy(out, to);
        break;
      case Answering::kError:
        wire::append_error(out, to, "told to");
        break;
    }
  }

  Bytes malformed(const Request& request) override {
    Bytes bytes;
    encode(request, Answer{}, bytes);
    bytes[6] = std::byte{1};  // a reserved field
    return bytes;
  }

 private:
  wire::ServerSession session_;
  wire::Kind kind_ = wire::Kind::kAppend;
};

class WireHarness final : public ScriptedHarness {
 public:
  WireHarness() : ScriptedHarness(kWireDriver, kAllButGreets | kGreets) {}

 private:
  std::unique_ptr<Codec> make_codec(std::uint32_t node) const override {
    return std::make_unique<WireCodec>(node);
  }
};

[[maybe_unused]] const bool kRegistered =
    register_cases("wire_conformance", [] { return std::make_unique<WireHarness>(); });

TEST(WireDriver, RefusesWhatItCannotDo) {
  const std::vector<net::Endpoint> nodes{{.host = "127.0.0.1", .port = 1}};
  expect_refused(kWireDriver.create({.nodes = nodes, .operation = load::OperationKind::kEcho}),
                 "echo");
  expect_refused(kWireDriver.create({.nodes = nodes, .value_size = 0}), "value size 0");
  expect_refused(kWireDriver.create({.nodes = nodes, .value_size = (16U << 20U) + 1}), "16777217");
  expect_refused(kWireDriver.create({.nodes = nodes,
                                     .operation = load::OperationKind::kSet,
                                     .value_size = 7,
                                     .read_values = true}),
                 "at least 8");
  expect_refused(kWireDriver.create({.nodes = nodes, .settings = {{"color", "red"}}}), "'color'");
  expect_refused(kWireDriver.create({.nodes = {}}), "address");
  expect_refused(kWireDriver.create({.nodes = nodes, .connections = 0}), "connections 0");
}

/// Answers the greeting with these bytes, and nothing else.
class GreetingCodec final : public Codec {
 public:
  explicit GreetingCodec(Bytes greeting) : greeting_(std::move(greeting)) {}
  Parsed parse(std::span<const std::byte> input, Bytes& out) override {
    if (!input.empty()) {
      out.insert(out.end(), greeting_.begin(), greeting_.end());
    }
    return {.size = input.size(), .request = {}};
  }
  void encode(const Request&, const Answer&, Bytes&) override {}
  Bytes malformed(const Request&) override { return {}; }

 private:
  Bytes greeting_;
};

/// Connects to a server that greets so; the error, or "" if it connected.
std::string greeted_with(const Bytes& greeting,
                         load::OperationKind operation = load::OperationKind::kAppend) {
  const auto server = ScriptedServer::start(
      "127.0.0.1", std::nullopt, [&] { return std::make_unique<GreetingCodec>(greeting); });
  WireHarness harness;
  Probe probe(harness);
  const auto connected = probe.connect({.nodes = {server->endpoint()},
                                        .in_flight_max = 1,
                                        .operation = operation,
                                        .value_size = 100});
  return connected.ok() ? "" : connected.error();
}

void expect_part(const std::string& text, const std::string& part) {
  EXPECT_NE(text.find(part), std::string::npos) << text;
}

TEST(WireDriver, TakesOnlyAGreetingItUnderstands) {
  Bytes bytes;
  wire::append_hello(bytes, 0, {});
  EXPECT_EQ(greeted_with(bytes), "");
  bytes.clear();
  wire::append_hello(bytes, 0, {.version = 2});
  expect_part(greeted_with(bytes), "version 2");
  bytes.clear();
  wire::append_hello(bytes, 0, {.body_length_max = 99});
  expect_part(greeted_with(bytes), "at most 99 bytes, not of 100");
  bytes.clear();
  wire::append_error(bytes, {.kind = wire::Kind::kHello}, "speak version 7");
  expect_part(greeted_with(bytes), "speak version 7");
  bytes.clear();
  wire::append_value(bytes, {.kind = wire::Kind::kAppend}, 1);
  expect_part(greeted_with(bytes), "not to hello");
  expect_part(greeted_with(Bytes(64, std::byte{0xFF})), "body length");
}

TEST(WireDriver, PutsNeedVersion4AndRoomForTheKey) {
  const auto greeted = [](const wire::HelloReply& hello) {
    Bytes bytes;
    wire::append_hello(bytes, 0, hello);
    return greeted_with(bytes, load::OperationKind::kSet);
  };
  EXPECT_EQ(greeted({.version = 4, .body_length_max = 108}), "");
  expect_part(greeted({.version = 4, .body_length_max = 107}), "at most 99 bytes, not of 100");
  expect_part(greeted({.version = 3}), "puts need version 4");
}

Bytes request_frame(std::uint32_t body_length) {
  Bytes bytes(wire::kHeaderSize + body_length);
  wire::put_request_header(bytes.data(), wire::Kind::kAppend, 0, body_length);
  return bytes;
}

/// A ready connection receives this: it must be closed, and counted.
void expect_breaks_protocol(const Bytes& bytes) {
  WireHarness harness;
  const auto server = harness.start_server(std::nullopt, "127.0.0.1", 0);
  Probe probe(harness);
  ASSERT_TRUE(probe.connect_to(*server));
  server->send(0, bytes);
  ASSERT_TRUE(probe.until_link(0, Probe::Link::kDown));
  EXPECT_EQ(probe.driver().transport().protocol_errors, 1U);
  EXPECT_TRUE(probe.completions.empty());
}

TEST(WireDriver, ClosesAtAReplyThatNobodyAskedFor) {
  Bytes bytes;
  wire::append_done(bytes, {.kind = wire::Kind::kTransferLeader});  // ok, with an empty body
  expect_breaks_protocol(bytes);
  bytes.clear();
  wire::append_hello(bytes, 0, {});
  expect_breaks_protocol(bytes);
  bytes.clear();
  wire::append_value(bytes, {.kind = wire::Kind::kGet}, 1);
  expect_breaks_protocol(bytes);
  bytes.clear();
  wire::append_node_status(bytes, 0, {});
  expect_breaks_protocol(bytes);
  expect_breaks_protocol(request_frame(8));
  // Longer than a reply can be, and still on its way.
  Bytes begun = request_frame(wire::kBodyLengthMax);
  begun.resize(5000);
  expect_breaks_protocol(begun);
}

TEST(WireDriver, MapsHintsToTheNodesItWasGiven) {
  WireHarness harness;
  // Of a cluster of three the nodes 2 and 0, in this order.
  const Answer answer{.kind = Answering::kNotLeader, .hint = 2};
  const auto two = harness.start_server(answer, "127.0.0.1", 2);
  const auto zero = harness.start_server(answer, "127.0.0.1", 0);
  Probe probe(harness);
  const auto connected =
      probe.connect({.nodes = {two->endpoint(), zero->endpoint()}, .in_flight_max = 4});
  ASSERT_TRUE(connected.ok()) << connected.error();
  ASSERT_TRUE(probe.submit_all(probe.operations(1)));
  ASSERT_TRUE(probe.until_completed(1));
  EXPECT_EQ(probe.completions[0].leader_hint, 0);
}

/// In a child of its own: gives a host name two addresses and connects to it. 77: this
/// machine does not let us.
int connect_to_name(const std::filesystem::path& hosts, std::uint16_t port) {
  if (::unshare(CLONE_NEWUSER | CLONE_NEWNS) != 0 ||
      ::mount(hosts.c_str(), "/etc/hosts", nullptr, MS_BIND, nullptr) != 0) {
    return 77;
  }
  WireHarness harness;
  Probe probe(harness);
  const auto connected = probe.connect(
      {.nodes = {{.host = "twofold.test", .port = port}}, .connections = 5, .in_flight_max = 16});
  if (!connected) {
    return 1;
  }
  if (probe.driver().transport().connections_live != 5) {
    return 2;
  }
  const auto operations = probe.operations(10);
  return probe.submit_all(operations) && probe.until_completed(10) ? 0 : 3;
}

void expect_reached_by_name(const std::string& listen, const std::string& hosts_text) {
  std::string name = std::filesystem::temp_directory_path() / "raftperf-hosts-XXXXXX";
  ASSERT_NE(::mkdtemp(name.data()), nullptr);
  const auto hosts = std::filesystem::path(name) / "hosts";
  std::ofstream(hosts) << hosts_text;
  ChildClient child([&](std::uint16_t port) { return connect_to_name(hosts, port); });
  WireHarness harness;
  const auto server = harness.start_server(Answer{}, listen, 0);
  ASSERT_NE(server, nullptr);
  const int status = child.connect_to(server->endpoint().port);
  std::filesystem::remove_all(name);
  if (status == 77) {
    GTEST_SKIP() << "no mount namespace on this machine";
  }
  EXPECT_EQ(status, 0) << "listening on " << listen;
}

TEST(WireDriver, TriesEveryAddressOfAName) {
  const std::string hosts = "127.0.0.1 twofold.test\n::1 twofold.test\n127.0.0.2 twofold.test\n";
  for (const std::string listen : {"127.0.0.1", "127.0.0.2", "::1"}) {
    expect_reached_by_name(listen, hosts);
  }
}

}  // namespace

}  // namespace raftperf::drivers
