// SPDX-License-Identifier: Apache-2.0
#include "systems/braft/server/services.h"

#include <cerrno>
#include <memory>
#include <string>

#include "atomic.pb.h"
#include "control.pb.h"
#include "wire/cpp/threaded_connection.h"

namespace raftperf::braft_server {
namespace {

using example::AtomicResponse;
using google::protobuf::Closure;
using google::protobuf::RpcController;

std::uint64_t bits(std::int64_t number) noexcept { return static_cast<std::uint64_t>(number); }
std::int64_t number(std::uint64_t bits) noexcept { return static_cast<std::int64_t>(bits); }

/// The service that is measured.
class AtomicService final : public example::AtomicService {
 public:
  explicit AtomicService(Replica& replica) : replica_(replica) {}

  void compare_exchange(RpcController* controller, const example::CompareExchangeRequest* request,
                        AtomicResponse* response, Closure* done) override {
    replica_.propose(
        wire::CompareAndSet{.key = bits(request->id()),
                            .expected = bits(request->expected_value()),
                            .desired = bits(request->new_value())},
        answer(controller, response, done, [](const Ending& ending, AtomicResponse& to) {
          to.set_success(ending.compared.matched);
          if (ending.compared.matched) {
            to.set_new_value(number(ending.compared.value));
          } else {
            to.set_old_value(number(ending.compared.value));
          }
        }));
  }

  void get(RpcController* controller, const example::GetRequest* request, AtomicResponse* response,
           Closure* done) override {
    replica_.read(bits(request->id()),
                  answer(controller, response, done, [](const Ending& ending, AtomicResponse& to) {
                    to.set_success(true);
                    to.set_new_value(number(ending.compared.value));
                  }));
  }

  void append(RpcController* controller, const example::AppendRequest* request,
              AtomicResponse* response, Closure* done) override {
    replica_.propose(request->command(), answer(controller, response, done,
                                                [](const Ending& ending, AtomicResponse& to) {
                                                  to.set_success(true);
                                                  to.set_new_value(ending.log_index);
                                                }));
  }

 private:
  /// Answers a call when its command has ended. `applied` writes what it has changed or read.
  OnEnd answer(RpcController* controller, AtomicResponse* response, Closure* done,
               void (*applied)(const Ending&, AtomicResponse&)) {
    return [this, controller, response, done, applied](const Ending& ending) {
      const brpc::ClosureGuard guard(done);
      response->set_success(false);
      switch (ending.fate) {
        case Fate::kApplied:
          applied(ending, *response);
          return;
        case Fate::kRefused:
          response->set_refusal(AtomicResponse::APPLY_FAILED);
          return;
        case Fate::kNotLeader:
          if (std::string leader = replica_.leader(); !leader.empty()) {
            response->set_redirect(std::move(leader));
          }
          return;
        case Fate::kUnknown:
          static_cast<brpc::Controller*>(controller)
              ->SetFailed(brpc::EINTERNAL, "leadership was lost with the command in the log");
      }
    };
  }

  Replica& replica_;
};

void refuse(RpcController* controller, Outcome& outcome, const char* why) {
  static_cast<brpc::Controller*>(controller)
      ->http_response()
      .set_status_code(brpc::HTTP_STATUS_SERVICE_UNAVAILABLE);
  outcome.set_error(why);
}

/// The status document and its companions.
class ControlService final : public Control {
 public:
  ControlService(Replica& replica, const Options& options)
      : replica_(replica), node_(options.node), run_token_(options.run_token) {}

  void status(RpcController*, const Nothing*, StatusDocument* document, Closure* done) override {
    const brpc::ClosureGuard guard(done);
    const Replica::Status status = replica_.status();
    document->set_node(node_);
    document->set_role(std::string(to_string(status.role)));
    if (status.leader >= 0) {
      document->set_leader(static_cast<std::uint32_t>(status.leader));
    }
    document->set_term(std::to_string(status.term));
    document->set_commit_index(std::to_string(status.commit_index));
    document->set_applied_index(std::to_string(status.applied_index));
    document->set_operation_count(std::to_string(status.operation_count));
    document->set_checksum(std::to_string(status.checksum));
    document->set_run_token(std::to_string(run_token_));
  }

  void write(RpcController* controller, const Nothing*, Outcome* outcome, Closure* done) override {
    replica_.propose("ready?", [controller, outcome, done](const Ending& ending) {
      const brpc::ClosureGuard guard(done);
      if (ending.fate != Fate::kApplied) {
        refuse(controller, *outcome,
               ending.fate == Fate::kNotLeader ? "this node does not lead" : "leadership was lost");
      }
    });
  }

  void transfer_leader(RpcController* controller, const TransferRequest* request, Outcome* outcome,
                       Closure* done) override {
    const brpc::ClosureGuard guard(done);
    if (!replica_.transfer_leader(request->node())) {
      refuse(controller, *outcome, "no such node, or this one does not lead");
    }
  }

 private:
  Replica& replica_;
  std::uint32_t node_;
  std::uint64_t run_token_;
};

/// A client that speaks the wire protocol, on one of brpc's sockets.
class WireClient final : public wire::ThreadedConnection,
                         public std::enable_shared_from_this<WireClient> {
 public:
  /// Adds the protocol to those that brpc recognises on every port. Once, before a server starts.
  static bool add_protocol(Groups& groups, const Options& options) {
    groups_ = &groups;
    replica_ = &groups.first();
    pending_max_ = options.pending_max;
    node_count_ = options.nodes.size();
    identity_ = {.version = wire::kGroupsVersion,
                 .node = static_cast<std::int32_t>(options.node),
                 .run_token = options.run_token};
    brpc::Protocol protocol{};
    protocol.parse = parse;
    protocol.process_request = [](brpc::InputMessageBase*) {};  // `parse` leaves no message.
    protocol.supported_connection_type = brpc::CONNECTION_TYPE_SINGLE;
    protocol.name = "raftperf_wire";
    constexpr int kUnusedType = 100;
    return brpc::RegisterProtocol(static_cast<brpc::ProtocolType>(kUnusedType), protocol) == 0;
  }

  explicit WireClient(brpc::SocketId socket) : ThreadedConnection(identity_), socket_(socket) {}

 private:
  /// Keeps the client for its socket, or for a flush.
  struct Holder final : brpc::Destroyable {
    explicit Holder(std::shared_ptr<WireClient> held) : client(std::move(held)) {}
    void Destroy() override { delete this; }
    std::shared_ptr<WireClient> client;
  };

  static brpc::ParseResult parse(butil::IOBuf* input, brpc::Socket* socket, bool, const void*) {
    if (socket->parsing_context() == nullptr) {
      if (std::uint8_t first = 0;
          input->copy_to(&first, 1) == 1 && first == wire::kHelloRequestSize) {
        socket->reset_parsing_context(new Holder(std::make_shared<WireClient>(socket->id())));
      }
    }
    auto* holder = dynamic_cast<Holder*>(socket->parsing_context());
    if (holder == nullptr) {
      return brpc::MakeParseError(brpc::PARSE_ERROR_TRY_OTHERS);
    }
    if (input->empty()) {
      return brpc::MakeParseError(brpc::PARSE_ERROR_NOT_ENOUGH_DATA);
    }
    for (std::size_t i = 0; i < input->backing_block_num(); ++i) {
      const butil::StringPiece block = input->backing_block(i);
      holder->client->receive(std::as_bytes(std::span(block.data(), block.size())));
    }
    input->clear();
    // brpc sizes its reads by the mean of complete messages, and reads 4 KiB until it has seen one.
    return brpc::MakeMessage(nullptr);
  }

  void handle(const wire::Frame& request) override {
    const wire::ReplyTo to = wire::reply_to(request);
    if (request.kind == wire::Kind::kStatus) {
      report_status(request.correlation_id);
    } else if (request.kind == wire::Kind::kAppliedWrites) {
      const std::vector<std::uint64_t> page = replica_->applied_writes(request.body);
      reply([&](Bytes& out) { wire::append_applied_writes(out, to.correlation_id, page); });
    } else if (request.kind == wire::Kind::kTransferLeader) {
      transfer(to, wire::load<std::uint32_t>(request.body.data()));
    } else if (request.kind == wire::Kind::kMembers) {
      const wire::Members members = replica_->members();
      reply([&](Bytes& out) { wire::append_members(out, to.correlation_id, members); });
    } else if (request.kind == wire::Kind::kChangeMembers) {
      change_members(to, wire::Change::read(request.body, node_count_));
    } else if (request.kind == wire::Kind::kDelayApply) {
      const std::uint64_t delayed_writes = replica_->apply_delay().set(request.body);
      reply([&](Bytes& out) { wire::append_value(out, to, delayed_writes); });
    } else if (wire::version_of(request.kind) == wire::kGroupsVersion) {
      serve_groups(request);
    } else if (groups_->under_way() >= pending_max_) {
      reply([to](Bytes& out) { wire::append_busy(out, to); });
    } else if (Replica* group = groups_->route(request)) {
      group->propose(request, [self = shared_from_this(), to](const Ending& ending) {
        self->answer(to, ending);
      });
    } else {
      answer(to, {.fate = Fate::kNotLeader});
    }
  }

  void serve_groups(const wire::Frame& request) {
    const wire::ReplyTo to = wire::reply_to(request);
    const std::byte* body = request.body.data();
    if (request.kind == wire::Kind::kGroups) {
      const Bytes leaders = groups_->leaders().body();
      return reply([&](Bytes& out) { wire::append_body(out, to, leaders); });
    }
    if (request.kind == wire::Kind::kSpreadGroups) {
      groups_->spread_leaders();
      return reply([to](Bytes& out) { wire::append_done(out, to); });
    }
    if (request.kind == wire::Kind::kStartGroups) {
      const auto wanted =
          groups_->want(wire::load<std::uint32_t>(body), wire::load<std::uint32_t>(body + 4));
      return reply([&](Bytes& out) {
        wanted ? wire::append_done(out, to) : wire::append_error(out, to, wanted.error());
      });
    }
    Replica* group = groups_->active(wire::load<std::uint64_t>(body + 16));
    if (group == nullptr) {
      return reply(
          [to](Bytes& out) { wire::append_error(out, to, "that group is not active here"); });
    }
    const std::vector<std::uint64_t> page = group->applied_writes(request.body);
    reply([&](Bytes& out) { wire::append_body(out, to, std::as_bytes(std::span(page))); });
  }

  void report_status(std::uint64_t id) {
    const Replica::Status now = groups_->status();
    const wire::NodeStatus status{.node = identity_.node,
                                  .role = now.role,
                                  .leader = now.leader,
                                  .term = bits(now.term),
                                  .commit_index = bits(now.commit_index),
                                  .applied_index = bits(now.applied_index),
                                  .operation_count = now.operation_count,
                                  .checksum = now.checksum,
                                  .run_token = identity_.run_token};
    reply([&](Bytes& out) { wire::append_node_status(out, id, status); });
  }

  void transfer(wire::ReplyTo to, std::uint32_t node) {
    if (replica_->transfer_leader(node)) {
      reply([to](Bytes& out) { wire::append_done(out, to); });
    } else if (replica_->status().role == wire::Role::kLeader) {
      reply([to](Bytes& out) { wire::append_error(out, to, "braft refuses this transfer"); });
    } else {
      answer(to, {.fate = Fate::kNotLeader});
    }
  }

  void change_members(wire::ReplyTo to, const Result<wire::Change>& change) {
    if (!change) {
      return reply([&](Bytes& out) { wire::append_error(out, to, change.error()); });
    }
    if (replica_->status().role != wire::Role::kLeader) {
      return answer(to, {.fate = Fate::kNotLeader});
    }
    replica_->change_members(*change, [self = shared_from_this(), to](const butil::Status& ended) {
      self->reply([&](Bytes& out) {
        if (ended.ok()) {
          wire::append_done(out, to);
        } else if (ended.error_code() == EBUSY) {
          wire::append_busy(out, to);
        } else {
          wire::append_error(out, to, ended.error_cstr());
        }
      });
    });
  }

  void answer(wire::ReplyTo to, const Ending& ending) {
    if (ending.fate == Fate::kUnknown) {
      return finish();
    }
    if (ending.fate == Fate::kApplied && to.kind == wire::Kind::kGetValue) {
      return reply_with_value(to.correlation_id, ending.stored);
    }
    const std::int32_t hint = ending.fate == Fate::kNotLeader ? replica_->other_leader() : 0;
    reply([&](Bytes& out) {
      if (ending.fate == Fate::kNotLeader) {
        wire::append_not_leader(out, to, hint);
      } else if (ending.fate == Fate::kRefused) {
        wire::append_error(out, to, "the key limit is reached");
      } else if (to.kind == wire::Kind::kCompareAndSet && !ending.compared.matched) {
        wire::append_mismatch(out, to, ending.compared.value);
      } else {
        wire::append_value(out, to,
                           to.kind == wire::Kind::kAppend || to.kind == wire::Kind::kPut
                               ? bits(ending.log_index)
                               : ending.compared.value);
      }
    });
  }

  void start_flush() override {
    const auto run = [](void* holder) -> void* {
      std::unique_ptr<Holder>(static_cast<Holder*>(holder))->client->flush();
      return nullptr;
    };
    auto* holder = new Holder(shared_from_this());
    if (bthread_t thread = 0; bthread_start_background(&thread, nullptr, run, holder) != 0) {
      run(holder);
    }
  }

  /// brpc refuses more while a client has left 64 MiB unread, which takes only four large values.
  /// The client then has ten seconds to read some.
  void send(std::span<const std::byte> bytes) override {
    constexpr int kAttempts = 10'000;
    constexpr std::uint64_t kPauseMicroseconds = 1000;
    butil::IOBuf output;
    output.append(bytes.data(), bytes.size());
    brpc::SocketUniquePtr socket;
    if (brpc::Socket::Address(socket_, &socket) != 0) {
      return;
    }
    for (int attempt = 1; socket->Write(&output) != 0; ++attempt) {
      if (errno != brpc::EOVERCROWDED || attempt == kAttempts) {
        return close();
      }
      bthread_usleep(kPauseMicroseconds);
    }
  }

  void close() override { brpc::Socket::SetFailed(socket_); }

  static inline Groups* groups_ = nullptr;
  static inline Replica* replica_ = nullptr;  ///< Of the first group.
  static inline std::int64_t pending_max_ = 0;
  static inline std::size_t node_count_ = 0;
  static inline wire::HelloReply identity_;
  brpc::SocketId socket_;
};

}  // namespace

bool add_services(brpc::Server& server, Groups& groups, const Options& options) {
  Replica& replica = groups.first();
  constexpr const char* kRoutes =
      "/raftperf/status => status, /raftperf/write => write,"
      "/raftperf/transfer-leader => transfer_leader";
  return server.AddService(new AtomicService(replica), brpc::SERVER_OWNS_SERVICE) == 0 &&
         server.AddService(new ControlService(replica, options), brpc::SERVER_OWNS_SERVICE,
                           kRoutes) == 0 &&
         WireClient::add_protocol(groups, options);
}

}  // namespace raftperf::braft_server
