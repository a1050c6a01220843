// SPDX-License-Identifier: Apache-2.0
//
// What HTTP/1.1 adds to the contract: replies and connections that end in their own ways.
#include <fmt/format.h>
#include <gtest/gtest.h>
#include <httplib.h>
#include <poll.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <thread>

#include "base/fork.h"
#include "tests/conformance/kernel_timestamps.h"
#include "tests/conformance/probe.h"
#include "tests/conformance/scripted_server.h"

namespace raftperf::drivers {
namespace {

using namespace conformance;
using load::Outcome;
using load::Reason;
using Link = Probe::Link;

std::uint64_t number_after(std::string_view text, std::string_view mark) {
  const std::size_t at = text.find(mark);
  return at == std::string_view::npos ? 0
                                      : std::strtoull(text.data() + at + mark.size(), nullptr, 10);
}

/// A small key-value service that answers in the manner of openraft's.
class HttpCodec final : public Codec {
 public:
  // This is called for each piece of a request that arrives, so it copies none of them and looks
  // no further than the head until the whole request is there.
  Parsed parse(std::span<const std::byte> input, Bytes&) override {
    std::string_view text(reinterpret_cast<const char*>(input.data()), input.size());
    const std::size_t head = text.find("\r\n\r\n");
    if (head == std::string_view::npos) {
      return {};
    }
    const std::size_t size = head + 4 + number_after(text.substr(0, head + 4), "Content-Length: ");
    if (text.size() < size) {
      return {};
    }
    text = text.substr(0, size);
    Request request{.key = number_after(text, "\"key\":\"")};
    constexpr std::string_view kValue = "\"value\":\"";
    if (const std::size_t at = text.find(kValue); at != std::string_view::npos) {
      const std::string_view value = text.substr(at + kValue.size());
      request.value = text.find("Cas") != std::string_view::npos
                          ? number_after(text, kValue)
                          : first_word(value.substr(0, value.find('"')));
    }
    return {.size = size, .request = request};
  }

  void encode(const Request&, const Answer& answer, Bytes& out) override {
    int status = 200;
    std::string body;
    switch (answer.kind) {
      case Answering::kOk:
        body = fmt::format(R"({{"Ok":{{"value":{}}}}})", answer.value);
        break;
      case Answering::kMismatch:
        body = fmt::format(R"({{"Ok":{{"swapped":false,"value":{}}}}})", answer.value);
        break;
      case Answering::kNotLeader:
        body = fmt::format(R"({{"Err":{{"ForwardToLeader":{{"leader_id":{}}}}}}})",
                           answer.hint < 0 ? "null" : std::to_string(answer.hint + 1));
        break;
      case Answering::kBusy:
        status = 503;
        break;
      case Answering::kError:
        body = R"({"Err":"told to"})";
        break;
    }
    const std::string text =
        fmt::format("HTTP/1.1 {} It\r\nContent-Length: {}\r\n\r\n{}", status, body.size(), body);
    const auto bytes = std::as_bytes(std::span(text));
    out.insert(out.end(), bytes.begin(), bytes.end());
  }

  Bytes malformed(const Request&) override {
    const auto bytes = std::as_bytes(std::span(std::string_view("PRPC/1.1 200 OK\r\n\r\n")));
    return {bytes.begin(), bytes.end()};
  }
};

/// The profile by which the driver speaks to that service.
std::map<std::string, std::string> http_peer_settings(load::OperationKind operation) {
  const bool swaps = operation == load::OperationKind::kCompareAndSet;
  return {{"path", "/write/{key}"},
          {"body", swaps ? R"({"Cas":{"key":"{key}","expected":{expected},"value":"{value}"}})"
                         : R"({"Set":{"key":"{key}","value":"{value}"}})"},
          {"read_path", "/read"},
          {"read_body", R"({"key":"{key}"})"},
          {"ok", R"({"Ok":)"},
          {"mismatch", R"("swapped":false)"},
          {"not_leader", "ForwardToLeader"},
          {"busy", "503"},
          {"rejected", R"("Err":)"},
          {"value", R"("value":)"},
          {"leader", R"("leader_id":)"},
          {"leader_first_id", "1"}};
}

class HttpHarness final : public ScriptedHarness {
 public:
  HttpHarness() : ScriptedHarness(kHttpDriver, kAllButGreets & ~kMultiplexes) {}
  Result<DriverPtr> make_driver(const DriverConfig& config) override {
    DriverConfig whole = config;
    if (whole.settings.empty()) {
      whole.settings = http_peer_settings(config.operation);
    }
    return ScriptedHarness::make_driver(whole);
  }

 private:
  std::unique_ptr<Codec> make_codec(std::uint32_t) const override {
    return std::make_unique<HttpCodec>();
  }
};

[[maybe_unused]] const bool kRegistered =
    register_cases("http_conformance", [] { return std::make_unique<HttpHarness>(); });

class HttpDriverTest : public DriverTest<HttpHarness> {
 protected:
  /// The server says `text` in answer to one operation.
  void ask(std::string_view text) {
    DriverTest::ask();
    say(text);
  }
  void say(std::string_view text) {
    server_->send(server_->requests().back().connection, std::as_bytes(std::span(text)));
  }
};

constexpr std::string_view kOk = "HTTP/1.1 200 OK\r\nContent-Length: 6\r\n\r\n{\"Ok\":";

TEST_F(HttpDriverTest, BooksEveryKindOfReply) {
  connect();
  ask("HTTP/1.1 100 Continue\r\n\r\n");
  say(kOk);
  probe_.expect_completion(Outcome::kOk, Reason::kOk);
  ask("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n3\r\n{\"O\r\n3\r\nk\":\r\n0\r\n\r\n");
  probe_.expect_completion(Outcome::kOk, Reason::kOk);
  ask("HTTP/1.1 404 Not Found\r\nContent-Length: 0\r\n\r\n");
  probe_.expect_completion(Outcome::kRejected, Reason::kError);
  ask("HTTP/1.1 500 Oh\r\nContent-Length: 0\r\n\r\n");
  probe_.expect_completion(Outcome::kUnknown, Reason::kAmbiguous);
  ask("HTTP/1.1 204 No Content\r\n\r\n");
  probe_.expect_completion(Outcome::kUnknown, Reason::kAmbiguous);
  EXPECT_EQ(probe_.driver().transport().connections_live, 1U);
  EXPECT_EQ(probe_.driver().transport().protocol_errors, 0U);
  EXPECT_EQ(server_->requests().back().connection, 0U) << "all on the first connection";
}

TEST_F(HttpDriverTest, ReplacesAConnectionThatAReplyEnds) {
  connect();
  const std::size_t links = probe_.links.size();
  for (int i = 0; i < 3; ++i) {
    ask("HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: 6\r\n\r\n{\"Ok\":");
    probe_.expect_completion(Outcome::kOk, Reason::kOk);
    EXPECT_EQ(server_->requests().back().connection, static_cast<std::size_t>(i));
  }
  for (std::size_t i = links; i < probe_.links.size(); ++i) {
    EXPECT_EQ(probe_.links[i].link, Link::kUp) << "the protocol's way is no loss";
  }
}

TEST_F(HttpDriverTest, TellsWhenAnEndedConnectionCannotBeReplaced) {
  connect();
  const std::size_t links = probe_.links.size();
  server_->listen(false);
  ask("HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: 6\r\n\r\n{\"Ok\":");
  probe_.expect_completion(Outcome::kOk, Reason::kOk);
  ASSERT_TRUE(probe_.until_link(0, Link::kDown, links));
}

TEST_F(HttpDriverTest, TakesABodyThatTheEndOfTheConnectionEnds) {
  connect();
  ask("HTTP/1.0 200 OK\r\n\r\n{\"Ok\":1}");
  probe_.poll_once();
  EXPECT_TRUE(probe_.completions.empty());
  server_->drop_connections(1);
  probe_.expect_completion(Outcome::kOk, Reason::kOk);
}

TEST_F(HttpDriverTest, DoesNotKnowWhatAHalfReplyMeans) {
  connect();
  ask(kOk.substr(0, kOk.size() - 1));
  server_->drop_connections(1);
  probe_.expect_completion(Outcome::kUnknown, Reason::kLost);
}

void expect_broken(Probe& probe, std::string_view why) {
  ASSERT_TRUE(probe.until_link(0, Link::kDown));
  const TransportStats stats = probe.driver().transport();
  EXPECT_EQ(stats.protocol_errors, 1U);
  EXPECT_NE(stats.trouble.find(why), std::string::npos) << stats.trouble;
}

TEST_F(HttpDriverTest, EndsAConnectionWithTooLargeAHead) {
  connect();
  ask("HTTP/1.1 200 OK\r\nX: " + std::string(100'000, 'x'));
  probe_.expect_completion(Outcome::kUnknown, Reason::kLost);
  expect_broken(probe_, "64 KiB");
}

TEST_F(HttpDriverTest, EndsAConnectionThatSpeaksUnasked) {
  connect();
  ask(kOk);
  probe_.expect_completion(Outcome::kOk, Reason::kOk);
  say(kOk);
  expect_broken(probe_, "unsolicited");
  EXPECT_TRUE(probe_.completions.empty());
}

// 413 and the like: the answer comes while the request is still being sent.
TEST_F(HttpDriverTest, TakesAReplyBeforeItsRequestIsOver) {
  connect({.value_size = 16 * 1024 * 1024});
  server_->freeze(true);
  ASSERT_TRUE(probe_.submit_all(probe_.operations(1)));
  constexpr std::string_view kTooLarge = "HTTP/1.1 413 No\r\nContent-Length: 0\r\n\r\n";
  server_->send(0, std::as_bytes(std::span(kTooLarge)));
  probe_.expect_completion(Outcome::kRejected, Reason::kError);
  server_->freeze(false);
  const auto next = probe_.operations(1);
  ASSERT_TRUE(probe_.submit_all(next));
  ASSERT_TRUE(probe_.until([&] { return !server_->requests().empty(); }));
  EXPECT_EQ(server_->requests()[0].connection, 1U);
  EXPECT_EQ(server_->requests()[0].value, next[0].value);
}

// The load generator gave the first one up at its deadline; its answer never comes.
TEST_F(HttpDriverTest, FreesTheConnectionOfAnOperationThatIsOver) {
  connect();
  ASSERT_TRUE(probe_.submit_all(probe_.operations(1)));
  ASSERT_TRUE(probe_.until([&] { return server_->requests().size() == 1; }));
  const auto next = probe_.operations(1);
  ASSERT_TRUE(probe_.submit_all(next));
  ASSERT_TRUE(probe_.until([&] { return server_->requests().size() == 2; }));
  say(kOk);
  ASSERT_TRUE(probe_.until_completed(1));
  EXPECT_EQ(probe_.completions[0].id, next[0].id);
}

TEST_F(HttpDriverTest, UsesTheConnectionThatWasUsedLast) {
  connect({.connections = 3});
  for (int i = 0; i < 6; ++i) {
    ask(kOk);
    probe_.expect_completion(Outcome::kOk, Reason::kOk);
    EXPECT_EQ(server_->requests().back().connection, server_->requests().front().connection);
  }
}

TEST_F(HttpDriverTest, KnowsThatARequestWhichCrossedTheCloseWasNotRead) {
  connect();
  ASSERT_TRUE(probe_.until([&] { return server_->connections() == 1; }));
  server_->drop_connections(1);
  pollfd closed{.fd = probe_.driver().wait_descriptor(), .events = POLLIN, .revents = 0};
  ASSERT_EQ(::poll(&closed, 1, 60'000), 1);
  ASSERT_EQ(probe_.submit(probe_.operations(1)), 1U);
  probe_.expect_completion(Outcome::kRejected, Reason::kUnprocessed);
  EXPECT_TRUE(server_->requests().empty());
}

TEST_F(HttpDriverTest, SuspectsThatARequestOnAKeptConnectionWasDropped) {
  connect();
  ask(kOk);
  probe_.expect_completion(Outcome::kOk, Reason::kOk);
  DriverTest::ask();
  server_->drop_connections(1);
  probe_.expect_completion(Outcome::kUnknown, Reason::kUnprocessed);
}

TEST_F(HttpDriverTest, TakesA408ForAnIdleTimeout) {
  constexpr std::string_view kTimeout =
      "HTTP/1.1 408 Request Timeout\r\nConnection: close\r\nContent-Length: 0\r\n\r\n";
  connect({.connections = 2});
  ask(kTimeout);
  probe_.expect_completion(Outcome::kRejected, Reason::kUnprocessed);
  ask(kOk);
  probe_.expect_completion(Outcome::kOk, Reason::kOk);
  const std::uint64_t receives = probe_.driver().transport().receives;
  say(kTimeout);
  ASSERT_TRUE(probe_.until([&] { return probe_.driver().transport().receives > receives; }));
  EXPECT_EQ(probe_.driver().transport().protocol_errors, 0U);
  EXPECT_TRUE(probe_.completions.empty());
}

/// A server that speaks TLS, with a certificate of its own in `certificate()`.
class HttpsTest : public testing::Test {
 protected:
  void SetUp() override {
    std::string name = (std::filesystem::temp_directory_path() / "raftperf-tls-XXXXXX").string();
    ASSERT_NE(::mkdtemp(name.data()), nullptr);
    folder_ = name;
    make_certificate(name + "/key");
    server_ = std::make_unique<httplib::SSLServer>(certificate().c_str(), (name + "/key").c_str());
    ASSERT_TRUE(server_->is_valid());
    server_->set_tcp_nodelay(true);
    server_->Post("/write/.*", [](const httplib::Request&, httplib::Response& reply) {
      reply.set_content(R"({"Ok":)" + std::string(100'000, ' ') + "1}", "application/json");
    });
    port_ = server_->bind_to_any_port("127.0.0.1");
    ASSERT_GT(port_, 0);
    thread_ = std::thread([this] { server_->listen_after_bind(); });
  }
  void TearDown() override {
    probe_.driver_pointer().reset();
    if (thread_.joinable()) {
      while (!server_->is_running()) {  // else it would not know that it was stopped
        std::this_thread::yield();
      }
      server_->stop();
      thread_.join();
    }
    std::filesystem::remove_all(folder_);
  }

  void make_certificate(const std::string& key) const {
    const std::vector<std::string> words{"openssl",
                                         "req",
                                         "-x509",
                                         "-newkey",
                                         "ec",
                                         "-pkeyopt",
                                         "ec_paramgen_curve:prime256v1",
                                         "-nodes",
                                         "-subj",
                                         "/CN=server",
                                         "-addext",
                                         "subjectAltName=IP:127.0.0.1",
                                         "-keyout",
                                         key,
                                         "-out",
                                         certificate()};
    pid_t pid = -1;
    ASSERT_EQ(::posix_spawnp(&pid, "openssl", nullptr, nullptr, exec_vector(words).data(), environ),
              0);
    int status = -1;
    ASSERT_EQ(::waitpid(pid, &status, 0), pid);
    ASSERT_EQ(status, 0);
  }
  [[nodiscard]] std::string certificate() const { return folder_ / "certificate"; }
  Result<void> connect(const std::map<std::string, std::string>& tls) {
    DriverConfig config{.nodes = {{.host = "127.0.0.1", .port = static_cast<std::uint16_t>(port_)}},
                        .settings = http_peer_settings(load::OperationKind::kAppend)};
    config.settings.insert(tls.begin(), tls.end());
    return probe_.connect(std::move(config));
  }

  HttpHarness harness_;
  Probe probe_{harness_};

 private:
  std::filesystem::path folder_;
  std::unique_ptr<httplib::SSLServer> server_;
  int port_ = 0;
  std::thread thread_;
};

TEST_F(HttpsTest, AnswersThroughTlsAreDatedByTheKernel) {
  const KernelTimestamps kernel;
  if (!kernel.available()) {
    GTEST_SKIP() << "needs a kernel that timestamps received TCP data";
  }
  const auto connected = connect({{"tls_ca", certificate()}});
  ASSERT_TRUE(connected.ok()) << connected.error();
  const load::TimePoint before = std::chrono::steady_clock::now();
  ASSERT_TRUE(probe_.submit_all(probe_.operations(1)));
  ASSERT_TRUE(probe_.until_completed(1));
  ASSERT_EQ(probe_.completions[0].outcome, Outcome::kOk);
  const load::Arrival arrival = probe_.last_arrival.value();
  EXPECT_GE(arrival.time() + std::chrono::microseconds{1}, before);
  EXPECT_LE(arrival.time(), arrival.read());
  EXPECT_TRUE(arrival.dated());
}

TEST_F(HttpsTest, SaysWhyACertificateIsNotAccepted) {
  const auto stranger = connect({{"tls_ca", "system"}});
  ASSERT_FALSE(stranger.ok());
  EXPECT_NE(stranger.error().find("certificate is not accepted: self"), std::string::npos)
      << stranger.error();
  const auto renamed = connect({{"tls_ca", certificate()}, {"tls_server_name", "other.example"}});
  ASSERT_FALSE(renamed.ok());
  EXPECT_NE(renamed.error().find("ostname mismatch"), std::string::npos) << renamed.error();
}

}  // namespace

}  // namespace raftperf::drivers
