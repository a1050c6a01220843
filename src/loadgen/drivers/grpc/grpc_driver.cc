// SPDX-License-Identifier: Apache-2.0
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstring>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "drivers/driver.h"
#include "drivers/etcd/etcd_requests.h"
#include "drivers/grpc/grpc_login.h"
#include "drivers/grpc/grpc_message.h"
#include "drivers/grpc/grpc_session.h"
#include "drivers/tcp/multiplexed_driver.h"

namespace raftperf::drivers {
namespace {

using load::Operation;
using State = TcpLinks::State;

constexpr load::OperationId kLogin(~std::uint64_t{0});  // of no operation
constexpr std::uint32_t kRepeatsMax = 3;                // of one operation, each after a new login
constexpr std::size_t kFrameMax = 32U << 10U;  // what a session puts out at a time is shorter

/// Of a server's first bytes, where they are no HTTP/2.
const char* other_protocol(std::span<const std::byte> input) noexcept {
  const std::string_view text(reinterpret_cast<const char*>(input.data()), input.size());
  return text.starts_with("HTTP/1.")    ? "the server speaks HTTP/1.1"
         : text.starts_with("\x15\x03") ? "it speaks TLS"
                                        : nullptr;
}

/// Calls any unary method of a service over gRPC that `[profiles.NAME.grpc]` of a system.toml
/// describes (systems/README.md): any number of calls outstanding on each connection.
///
/// With a `user` each connection logs in first, and again when its token has expired.
/// It obeys the server's flow control and its limit of concurrent calls. A connection that the
/// server ends in good order (GOAWAY) finishes its calls while a new one takes its place.
class GrpcDriver final : public MultiplexedDriver {
 public:
  static Result<DriverPtr> create(const DriverConfig& config) {
    std::map<std::string, std::string> settings = config.settings;
    TRY_ASSIGN(auto tls, TlsClient::take(settings, "h2"));
    TRY_ASSIGN(const Credentials credentials, Credentials::take(settings));
    TRY_ASSIGN(GrpcProfile profile, GrpcProfile::read(settings, config.operation));
    profile.digested = config.digests_values ? config.value_size : 0;
    TRY_ASSIGN(auto login, GrpcLogin::create(credentials, profile));
    if (config.value_size > kValueSizeLimit) {
      return Error::invalid("value size {}: the grpc driver supports up to {} bytes",
                            config.value_size, kValueSizeLimit);
    }
    if (config.nodes.empty() || config.connections == 0) {
      return Error::invalid("the grpc driver needs a node's address and a connection")
          .advise("example: 127.0.0.1:2379");
    }
    TRY_ASSIGN(const Messages messages, make_messages(profile, config));
    std::unique_ptr<GrpcDriver> driver(
        new GrpcDriver(config, std::move(profile), messages, std::move(login)));
    driver->links_.secure(std::move(tls));
    return DriverPtr(std::move(driver));
  }

  std::size_t submit(std::span<const Operation> operations) noexcept override {
    return submit_each(operations, [this](std::size_t index, const Operation& operation) {
      return put(index, operation);
    });
  }

  [[nodiscard]] std::uint32_t request_bytes(const Operation& operation) const noexcept override {
    const GrpcMethod& method = method_of(operation);
    const auto message = MessageTemplate::create(method.request, operation.kind,
                                                 operation.value_size, KeyFormat::of(config_));
    return static_cast<std::uint32_t>(
        grpc_request_size(method.path, headers(0), message ? message->size() : 0));
  }

  [[nodiscard]] std::string_view name() const noexcept override { return "grpc"; }

 private:
  struct Messages {
    MessageTemplate write;
    MessageTemplate get;
  };
  enum class Token : std::uint8_t { kValid, kNeeded, kRequested };
  struct Connection {
    Messages messages;  ///< One each: the end of a long request may have to wait.
    std::unique_ptr<GrpcSession> session;
    std::span<const std::byte> waiting;  ///< Output of the session that found no room yet.
    Token token = Token::kValid;
    std::uint32_t logins = 0;  ///< Identifies the current token.
    std::string login_problem;
    std::vector<load::OperationId> held;  ///< To be sent again, or to make their next call.
    /// Of a mix. On the heap, because a session points into it while the connection may move.
    std::unique_ptr<std::string> message = std::make_unique<std::string>();
  };
  /// An operation as it was sent, kept only where it may take several calls.
  struct Sent {
    Operation operation;
    std::uint32_t logins = 0;
    std::uint32_t repeats = 0;
  };

  GrpcDriver(const DriverConfig& config, GrpcProfile profile, const Messages& messages,
             std::optional<GrpcLogin> login)
      : MultiplexedDriver(config, {.request_max = kFrameMax, .answer_max = 0}, true),
        profile_(std::move(profile)),
        login_(std::move(login)),
        sent_(login_ || !config.groups.empty() ? config.in_flight_max : 0),
        connections_(links_.size()) {
    for (Connection& each : connections_) {
      each.messages = messages;
    }
    if (!config_.groups.empty()) {
      objects_.emplace(config_);
    }
  }

  static Result<Messages> make_messages(const GrpcProfile& profile, const DriverConfig& config) {
    if (config.reads && profile.get.path.empty()) {
      return Error::invalid("reads need a read_method")
          .advise("example: \"etcdserverpb.KV/Range\"");
    }
    if (config.read_values && profile.compares_versions) {
      return compares_versions();
    }
    if (config.read_values && profile.read_value.empty()) {
      return Error::invalid(
          R"(--check linearizable: the profile has no read_value; example: "2.5")");
    }
    TRY(check_identifiable(config, kLettersPerValue));
    const KeyFormat keys = KeyFormat::of(config);
    Messages messages;
    TRY_ASSIGN(messages.write, MessageTemplate::create(profile.write.request, config.operation,
                                                       config.value_size, keys));
    TRY_ASSIGN(messages.get,
               MessageTemplate::create(profile.get.request, load::OperationKind::kGet, 0, keys));
    return messages;
  }

  void greet(std::size_t index) noexcept override {
    Connection& connection = connections_[index];
    connection.waiting = {};
    connection.token = login_ ? Token::kNeeded : Token::kValid;
    connection.login_problem.clear();
    connection.held.clear();
    connection.session =
        std::make_unique<GrpcSession>(headers(links_.node(index)), on_reply(index));
    pump(index);
    flush(index);
  }

  GrpcSession::OnReply on_reply(std::size_t index) noexcept {
    return [this, index](const GrpcReply& reply) { answer(index, reply); };
  }

  /// REQUIRES: a ready connection that the server is ending.
  void leave(std::size_t index) noexcept {
    Connection& connection = connections_[index];
    if (!connection.session->is_over()) {
      if (const std::size_t spare = retire(index); spare != TcpLinks::kNone) {
        std::swap(connection, connections_[spare]);
        connections_[spare].session->set_on_reply(on_reply(spare));
      }
    } else if (links_.is_retired(index)) {
      fail(index, "");
    } else {
      renew(index);
    }
  }

  std::size_t parse(std::size_t index, std::span<const std::byte> input,
                    load::Arrival arrival) noexcept override {
    Connection& connection = connections_[index];
    GrpcSession& session = *connection.session;
    const bool was_greeted = session.greeted();
    arrival_ = arrival;
    session.receive(input);
    advance(index);  // a stream that we reset ends here
    if (!session.problem().empty()) {
      const char* other = was_greeted ? nullptr : other_protocol(input);
      break_protocol(index, other != nullptr ? other : session.problem());
    } else if (!connection.login_problem.empty()) {
      reject_held(connection, load::Reason::kError);
      fail(index, connection.login_problem);
    } else if (links_.state(index) == State::kGreeting && session.greeted() &&
               connection.token == Token::kValid) {
      links_.mark_ready(index);
    } else if (links_.state(index) == State::kReady && session.is_leaving()) {
      reject_held(connection, load::Reason::kUnprocessed);
      leave(index);
    }
    return input.size();
  }

  void writable(std::size_t index) noexcept override {
    arrival_ = sink_->arrived();
    advance(index);
  }

  void advance(std::size_t index) noexcept {
    if (pump(index)) {
      flush(index);
    }
    if (connections_[index].token == Token::kNeeded || !connections_[index].held.empty()) {
      resume(index);
    }
  }

  /// Logs in if that is due, and then repeats the operations that an expired token held up.
  void resume(std::size_t index) noexcept {
    Connection& connection = connections_[index];
    GrpcSession& session = *connection.session;
    if (connection.token == Token::kNeeded && session.takes_calls()) {
      session.set_headers(headers(links_.node(index)));  // etcd refuses a login with a dead token.
      if (session.submit(kLogin, profile_.login, login_->request())) {
        connection.token = Token::kRequested;
      }
    }
    while (!connection.held.empty() && is_open(connection)) {
      Sent& sent = sent_[connection.held.back().slot()];
      if (sent.operation.id == connection.held.back()) {  // Otherwise it has timed out.
        if (!send(index, sent.operation)) {
          break;
        }
        sent.logins = connection.logins;
      }
      connection.held.pop_back();
    }
    pump(index);
    flush(index);
  }

  /// Whether the operation waits for a new token instead of ending.
  bool hold(Connection& connection, const GrpcReply& reply) noexcept {
    Sent& sent = sent_[reply.id.slot()];
    if (sent.operation.id != reply.id || sent.repeats == kRepeatsMax) {
      return false;
    }
    ++sent.repeats;
    connection.held.push_back(reply.id);
    if (connection.token == Token::kValid && sent.logins == connection.logins) {
      connection.token = Token::kNeeded;
      ++stats_.runtime["token_renewals"];
    }
    return true;
  }

  void reject_held(Connection& connection, load::Reason reason) noexcept {
    for (const load::OperationId id : std::exchange(connection.held, {})) {
      complete({.id = id, .outcome = load::Outcome::kRejected, .reason = reason}, *arrival_,
               connection.login_problem);
    }
  }

  void logged_in(std::size_t index, const GrpcReply& reply) noexcept {
    Connection& connection = connections_[index];
    const auto token = login_->token(reply);
    if (!token) {
      connection.login_problem = token.error();
      return;
    }
    connection.session->set_headers(headers(links_.node(index), *token));
    connection.token = Token::kValid;
    ++connection.logins;
  }

  static bool is_open(const Connection& connection) noexcept {
    return connection.token == Token::kValid && connection.waiting.empty() &&
           connection.session->takes_calls();
  }

  bool put(std::size_t index, const Operation& operation) noexcept {
    Connection& connection = connections_[index];
    if (!is_open(connection)) {
      if (connection.session->is_leaving() || connection.token != Token::kValid) {
        sink_->waits_for(load::Wait::kConnection);
      }
      if (connection.session->is_over()) {
        renew(index);
      }
      return false;
    }
    if (!sent_.empty()) {
      sent_[operation.id.slot()] = {.operation = operation, .logins = connection.logins};
      if (objects_) {
        objects_->begin(operation);
      }
    }
    if (!send(index, operation)) [[unlikely]] {
      sink_->waits_for(load::Wait::kStreams);
      return false;
    }
    return true;
  }

  bool send(std::size_t index, const Operation& operation) noexcept {
    Connection& connection = connections_[index];
    if (operation.verb != load::Verb::kProfile) [[unlikely]] {
      const GrpcMethod& method = objects_->next(operation, *connection.message);
      const bool taken = connection.session->submit(operation.id, method,
                                                    std::as_bytes(std::span(*connection.message)));
      pump(index);
      return taken;
    }
    MessageTemplate& message = operation.kind == load::OperationKind::kGet
                                   ? connection.messages.get
                                   : connection.messages.write;
    const bool taken =
        connection.session->submit(operation.id, method_of(operation), message.fill(operation));
    pump(index);
    return taken;
  }

  /// Moves the session's output to the connection's; whether there was any.
  bool pump(std::size_t index) noexcept {
    Connection& connection = connections_[index];
    bool moved = false;
    while (true) {
      if (connection.waiting.empty()) {
        connection.waiting = connection.session->output();
      }
      if (connection.waiting.empty()) {
        return moved;
      }
      std::byte* room = reserve(index, connection.waiting.size());
      if (room == nullptr) {
        return moved;
      }
      std::memcpy(room, connection.waiting.data(), connection.waiting.size());
      connection.waiting = {};
      moved = true;
    }
  }

  void answer(std::size_t index, const GrpcReply& reply) noexcept {
    if (reply.id == kLogin) [[unlikely]] {
      logged_in(index, reply);
      return;
    }
    if (reply.status != 0 && login_ && login_->has_expired(reply) &&
        hold(connections_[index], reply)) {
      return;
    }
    if (objects_ && answer_in_mix(connections_[index], reply)) {
      return;
    }
    load::Completion completion = profile_.completion(reply);
    if (config_.revisions && reply.method == &profile_.write && profile_.swapped.empty()) {
      completion.value = EtcdRequests::revision_of(reply);
    }
    std::array<char, load::Refusal::kWordsMax> words;
    std::size_t size = 0;
    if (completion.reason == load::Reason::kNotLeader) {
      completion.leader_hint = leader_in(reply.message);
    } else if (completion.outcome != load::Outcome::kOk && reply.processed) [[unlikely]] {
      const auto end = fmt::format_to_n(words.data(), words.size(), "{}: {}",
                                        grpc_status_name(reply.status), reply.message);
      size = std::min(end.size, words.size());
    }
    complete(completion, *arrival_, {words.data(), size});
  }

  /// False for a refusal or a late reply, which mean the same as outside a mix.
  bool answer_in_mix(Connection& connection, const GrpcReply& reply) noexcept {
    const Operation& operation = sent_[reply.id.slot()].operation;
    if (operation.id != reply.id || operation.verb == load::Verb::kProfile) {
      return false;
    }
    if (objects_->continues(operation, reply)) {
      connection.held.push_back(reply.id);
      return true;
    }
    if (reply.status == 0) {
      complete(objects_->completion(operation, reply), *arrival_);
    }
    return reply.status == 0;
  }

  [[nodiscard]] int leader_in(std::string_view message) noexcept {
    const std::size_t at =
        profile_.leader.empty() ? std::string_view::npos : message.find(profile_.leader);
    if (at == std::string_view::npos) {
      return load::kNoNode;
    }
    const std::string_view address = message.substr(at + profile_.leader.size());
    return links_.node_at(address.substr(0, address.find_first_of(" ,;\"'")));
  }

  [[nodiscard]] GrpcHeaders headers(std::uint32_t node, const std::string& token = {}) const {
    return grpc_headers(config_.nodes[node], links_.is_secure() ? "https" : "http", token);
  }

  [[nodiscard]] const GrpcMethod& method_of(const load::Operation& operation) const noexcept {
    return operation.kind == load::OperationKind::kGet ? profile_.get : profile_.write;
  }

  GrpcProfile profile_;
  std::optional<GrpcLogin> login_;
  std::optional<EtcdRequests> objects_;
  std::vector<Sent> sent_;  ///< By slot.
  std::vector<Connection> connections_;
  std::optional<load::Arrival> arrival_;  ///< Of the answers that a session reports now.
};

}  // namespace

const DriverFactory kGrpcDriver{
    .protocol = "grpc", .create = GrpcDriver::create, .key_value = true, .follows_members = true};

}  // namespace raftperf::drivers
