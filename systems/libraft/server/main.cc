// SPDX-License-Identifier: Apache-2.0
#include <fmt/format.h>
#include <unistd.h>
#include <uv.h>

#include <csignal>
#include <cstdint>
#include <cstdio>
#include <optional>
#include <string_view>
#include <utility>

#include "base/check.h"
#include "base/result.h"
#include "net/socket.h"
#include "systems/libraft/server/clients.h"
#include "systems/libraft/server/data_directory.h"
#include "systems/libraft/server/events.h"
#include "systems/libraft/server/handover.h"
#include "systems/libraft/server/options.h"
#include "systems/libraft/server/proposals.h"
#include "systems/libraft/server/raft_node.h"
#include "wire/cpp/server_session.h"

namespace raftperf::libraft {
namespace {

constexpr std::uint64_t kCloseTimeoutMs = 5000;
// After its last answer a client has this long to close. Closing before it has read
// would reset the connection, and with it answers under way.
constexpr std::uint64_t kLingerMs = 300;

Connection::Settings connection_settings(const Options& options) {
  Connection::Settings settings;
  settings.identity.version = wire::kStoreVersion;
  settings.identity.node = options.node;
  settings.identity.run_token = options.run_token;
  settings.output_max = options.output_max;
  return settings;
}

Proposals::Limits proposal_limits(const Options& options) {
  Proposals::Limits limits;
  limits.pending_max = options.pending_max;
  limits.batch_max = options.batch_max;
  return limits;
}

template <typename Handle>
uv_handle_t* generic(Handle& handle) noexcept {
  return reinterpret_cast<uv_handle_t*>(&handle);
}

/// One node from start to stop: clients in front, Raft behind, one loop, one thread
/// (libuv's pool writes the log's files).
///
/// A turn of the loop: what clients and peers sent is read; then the turn's requests
/// are proposed in one call; then the turn's replies leave, one write a connection.
class Server final : private Clients::Owner, private Answers, private RaftNode::Owner {
 public:
  Server(uv_loop_t* loop, const Options& options, const DataDirectory& directory,
         const Events& events)
      : loop_(loop),
        options_(options),
        directory_(directory),
        events_(events),
        node_(loop, options, events, static_cast<RaftNode::Owner&>(*this)),
        clients_(loop, connection_settings(options), events, static_cast<Clients::Owner&>(*this)),
        proposals_(proposal_limits(options),
                   {.server = options.node, .incarnation = options.incarnation},
                   static_cast<Answers&>(*this)) {}

  ~Server() override { CHECK(stage_ == Stage::kClosed); }

  /// Serves until SIGTERM or SIGINT, or until the node fails. Returns the process's
  /// exit status; what was wrong has been said on stderr by then.
  int run() {
    install_handles();
    if (auto started = start(); !started) {
      fmt::print(stderr, "raftperf-libraft-server: {}\n", started.error());
      exit_status_ = 1;
      begin_close();
    } else {
      say_ready();
    }
    (void)uv_run(loop_, UV_RUN_DEFAULT);
    return exit_status_;
  }

 private:
  enum class Stage : std::uint8_t {
    kServing,
    kDraining,  ///< Nothing new is accepted; what was is answered.
    kClosing,   ///< Connections are closing, then Raft.
    kClosed,
  };

  static Server& server_of(void* data) noexcept { return *static_cast<Server*>(data); }

  Result<void> start() {
    // First the client's port: a node whose clients cannot reach it should not vote.
    TRY(clients_.listen(options_.listen));
    return node_.start(directory_);
  }

  void say_ready() const {
    const net::Endpoint client{.host = options_.listen.host, .port = clients_.port()};
    (void)write_line(STDOUT_FILENO, {{"event", "ready"},
                                     {"system", "libraft"},
                                     {"node", options_.node},
                                     {"client", net::to_string(client)},
                                     {"raft", options_.raft_address(options_.node)},
                                     {"pid", ::getpid()},
                                     {"run_token", options_.run_token},
                                     {"durability", directory_.durability()}});
  }

  void install_handles() {
    CHECK_EQ(uv_prepare_init(loop_, &prepare_), 0);
    CHECK_EQ(uv_check_init(loop_, &check_), 0);
    CHECK_EQ(uv_timer_init(loop_, &timer_), 0);
    CHECK_EQ(uv_signal_init(loop_, &sigterm_), 0);
    CHECK_EQ(uv_signal_init(loop_, &sigint_), 0);
    prepare_.data = check_.data = timer_.data = sigterm_.data = sigint_.data = this;
    // Both: what timers and closing handles caused must not wait for the next event.
    uv_prepare_start(&prepare_, [](uv_prepare_t* handle) {
      server_of(handle->data).node_.watch();
      server_of(handle->data).turn();
    });
    uv_check_start(&check_, [](uv_check_t* handle) { server_of(handle->data).turn(); });
    const auto on_signal = [](uv_signal_t* handle, int signal) {
      server_of(handle->data).begin_drain(signal);
    };
    CHECK_EQ(uv_signal_start(&sigterm_, on_signal, SIGTERM), 0);
    CHECK_EQ(uv_signal_start(&sigint_, on_signal, SIGINT), 0);
  }

  void turn() {
    if (stage_ == Stage::kServing && proposals_.batch_is_empty() && clients_.are_flushed()) {
      return;  // Most turns: the loop woke for the log or for a peer.
    }
    do {
      proposals_.flush(node_);
      if (stage_ == Stage::kDraining) {
        drain();
      }
      clients_.flush();  // Reads on where a client was paused, which may propose again.
    } while (!proposals_.batch_is_empty());
  }

  void start_timer(std::uint64_t timeout_ms) {
    uv_timer_start(
        &timer_, [](uv_timer_t* timer) { server_of(timer->data).time_out(); }, timeout_ms, 0);
  }

  void begin_drain(int signal) {
    if (stage_ == Stage::kDraining) {
      begin_close();  // Asked twice: now.
      return;
    }
    if (stage_ != Stage::kServing) {
      return;
    }
    stage_ = Stage::kDraining;
    events_.emit("stopping", {{"signal", signal}, {"pending", proposals_.pending()}});
    start_timer(static_cast<std::uint64_t>(options_.drain_timeout.count()));
  }

  void drain() {
    if (proposals_.pending() > 0 || handover_ || finishing_) {
      return;
    }
    if (node_.is_leader()) {
      handover_.emplace(node_, options_, events_);
    }
    hand_over();
  }

  void hand_over() {
    if (handover_ && !handover_->poll()) {
      uv_timer_start(
          &timer_, [](uv_timer_t* timer) { server_of(timer->data).hand_over(); }, Handover::kPollMs,
          0);
      return;
    }
    finishing_ = true;
    start_timer(kLingerMs);
    clients_.stop_accepting();
    clients_.finish();
  }

  void begin_close() {
    if (stage_ == Stage::kClosing || stage_ == Stage::kClosed) {
      return;
    }
    stage_ = Stage::kClosing;
    // Only for the rest of the loop: what cannot be closed must not keep the process.
    start_timer(kCloseTimeoutMs);
    if (clients_.stop_accepting(); clients_.is_closed()) {
      node_.close();
      return;
    }
    clients_.close();
  }

  void close_handles() {
    for (uv_handle_t* handle : {generic(prepare_), generic(check_), generic(timer_),
                                generic(sigterm_), generic(sigint_)}) {
      uv_close(handle, nullptr);
    }
  }

  void time_out() {
    if (stage_ == Stage::kDraining) {
      if (!finishing_) {
        events_.emit("drain_timeout", {{"unanswered", proposals_.pending()}});
      }
      begin_close();
      return;
    }
    events_.emit("close_timeout", {{"timeout_ms", kCloseTimeoutMs}});
    ::_exit(exit_status_ == 0 ? 1 : exit_status_);
  }

  void request(Connection& from, const wire::Frame& request) override {
    switch (request.kind) {
      case wire::Kind::kStatus:
        wire::append_node_status(from.reply(), request.correlation_id, node_.status());
        return;
      case wire::Kind::kAppliedWrites:
        wire::append_applied_writes(from.reply(), request.correlation_id,
                                    node_.state().ledger().page(request.body));
        return;
      case wire::Kind::kTransferLeader:
        transfer(from, request);
        return;
      case wire::Kind::kMembers:
        wire::append_members(from.reply(), request.correlation_id, node_.membership().members());
        return;
      case wire::Kind::kChangeMembers:
        change_members(from, request);
        return;
      case wire::Kind::kDelayApply:
        wire::append_value(from.reply(), wire::reply_to(request),
                           node_.apply_delay().set(request.body));
        return;
      case wire::Kind::kPut:
      case wire::Kind::kGetValue:
      case wire::Kind::kAppend:
      case wire::Kind::kCompareAndSet:
      case wire::Kind::kGet:
        propose(from, request);
        return;
      case wire::Kind::kHello:
      case wire::Kind::kGroups:
      case wire::Kind::kStartGroups:
      case wire::Kind::kSpreadGroups:
      case wire::Kind::kGroupWrites:
        break;
    }
    CHECK(false);  // The session answers hello itself, and refuses the kinds of later versions.
  }

  std::string metrics() override { return node_.syncs().metrics(); }

  void all_closed() override {
    if (stage_ == Stage::kDraining) {
      stage_ = Stage::kClosing;
      start_timer(kCloseTimeoutMs);
    }
    node_.close();
  }

  void propose(Connection& from, const wire::Frame& request) {
    const wire::ReplyTo to = wire::reply_to(request);
    if (stage_ != Stage::kServing || !node_.is_leader()) {
      wire::append_not_leader(from.reply(), to, hint());
      return;
    }
    if (proposals_.is_full(request.body.size())) {
      wire::append_busy(from.reply(), to);
      return;
    }
    if (!proposals_.take(request, from.id())) {
      wire::append_error(from.reply(), to, "out of memory");
      return;
    }
    from.expect_answer();
    if (proposals_.batch_is_full()) {
      proposals_.flush(node_);
    }
  }

  void transfer(Connection& from, const wire::Frame& request) {
    const wire::ReplyTo to = wire::reply_to(request);
    const auto target = wire::load<std::int32_t>(request.body.data());
    proposals_.flush(node_);  // They came first, and would be refused afterwards.
    switch (const int code = node_.transfer(target)) {
      case 0:
        wire::append_done(from.reply(), to);
        return;
      case RAFT_NOTLEADER:
        wire::append_not_leader(from.reply(), to, hint());
        return;
      case RAFT_BUSY:
        wire::append_busy(from.reply(), to);
        return;
      case RAFT_BADID:
        wire::append_error(from.reply(), to,
                           fmt::format("node {} is not one of 0 to {}, or no voter", target,
                                       options_.nodes.size() - 1));
        return;
      default:
        wire::append_error(from.reply(), to, raft_strerror(code));
    }
  }

  void change_members(Connection& from, const wire::Frame& request) {
    const wire::ReplyTo to = wire::reply_to(request);
    if (stage_ != Stage::kServing || !node_.is_leader()) {
      return wire::append_not_leader(from.reply(), to, hint());
    }
    const auto change = wire::Change::read(request.body, options_.nodes.size());
    const auto is_committed = change ? node_.membership().change(*change) : Error{change.error()};
    if (!is_committed) {
      wire::append_error(from.reply(), to, is_committed.error());
    } else if (*is_committed) {
      wire::append_done(from.reply(), to);
    } else {
      wire::append_busy(from.reply(), to);
    }
  }

  void value(const Ticket& ticket, std::uint64_t value) override {
    if (Connection* connection = answer_to(ticket); connection != nullptr) {
      wire::append_value(connection->reply(), ticket.to, value);
    }
  }

  void stored_value(const Ticket& ticket, wire::SharedBytes value) override {
    if (Connection* connection = answer_to(ticket); connection != nullptr) {
      connection->reply_with_value(ticket.to.correlation_id, std::move(value));
    }
  }

  void mismatch(const Ticket& ticket, std::uint64_t value) override {
    if (Connection* connection = answer_to(ticket); connection != nullptr) {
      wire::append_mismatch(connection->reply(), ticket.to, value);
    }
  }

  void not_leader(const Ticket& ticket) override {
    if (Connection* connection = answer_to(ticket); connection != nullptr) {
      wire::append_not_leader(connection->reply(), ticket.to, hint());
    }
  }

  void failed(const Ticket& ticket, std::string_view text) override {
    if (Connection* connection = answer_to(ticket); connection != nullptr) {
      wire::append_error(connection->reply(), ticket.to, text);
    }
  }

  void abandoned(const Ticket& ticket) override {
    if (Connection* connection = answer_to(ticket); connection != nullptr) {
      connection->doom();
    }
  }

  Connection* answer_to(const Ticket& ticket) noexcept {
    Connection* connection = clients_.find(ticket.connection);
    if (connection != nullptr) {
      connection->answered();
    }
    return connection;
  }

  void applied(const Applied& applied, std::uint64_t log_index) override {
    proposals_.applied(applied, log_index, node_.state());
  }

  void apply_will_block() override { clients_.send_early(); }

  void leadership_lost() override {
    if (const std::size_t count = proposals_.proposed(); count > 0) {
      events_.emit("abandoned", {{"requests", count}});
      proposals_.abandon();
    }
  }

  void closed() override {
    stage_ = Stage::kClosed;
    events_.emit("stopped", {{"exit_status", exit_status_}});
    close_handles();
  }

  [[nodiscard]] std::int32_t hint() const noexcept {
    const std::int32_t leader = node_.leader();
    // A node that is stopping sends nobody back to itself.
    return stage_ != Stage::kServing && leader == options_.node ? wire::kNoNode : leader;
  }

  uv_loop_t* loop_;
  const Options& options_;
  const DataDirectory& directory_;
  const Events& events_;
  RaftNode node_;
  Clients clients_;
  Proposals proposals_;
  Stage stage_ = Stage::kServing;
  int exit_status_ = 0;
  std::optional<Handover> handover_;  ///< Follows the drain of a leader.
  bool finishing_ = false;

  uv_prepare_t prepare_{};
  uv_check_t check_{};
  uv_timer_t timer_{};
  uv_signal_t sigterm_{};
  uv_signal_t sigint_{};
};

int serve(const Options& options) {
  const auto directory = DataDirectory::open(options.directory, options.node);
  if (!directory) {
    fmt::print(stderr, "raftperf-libraft-server: {}\n", directory.error());
    return 1;
  }
  const Events events(STDERR_FILENO, options.node);
  uv_loop_t loop;
  CHECK_EQ(uv_loop_init(&loop), 0);
  int exit_status = 0;
  {
    Server server(&loop, options, *directory, events);
    exit_status = server.run();
  }
  CHECK_EQ(uv_loop_close(&loop), 0);
  return exit_status;
}

}  // namespace
}  // namespace raftperf::libraft

int main(int argc, char** argv) {
  using namespace raftperf::libraft;
  // A client that goes away while it is written to is an error code, not a signal.
  (void)std::signal(SIGPIPE, SIG_IGN);
  const CommandLine command_line = parse_command_line(argc, argv);
  if (!command_line.options) {
    return command_line.exit_code;
  }
  raftperf::net::raise_descriptor_limit();
  return serve(*command_line.options);
}
