// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/files.h"
#include "base/result.h"
#include "net/socket.h"
#include "stub/connection.h"
#include "stub/logs.h"
#include "stub/node.h"
#include "wire/cpp/apply_delay.h"

struct epoll_event;

namespace raftperf::stub {

/// All that the stub can be told.
struct Options {
  net::Endpoint listen{.host = "127.0.0.1", .port = 0};
  Identity identity;
  std::uint16_t followers = 0;      ///< Further nodes that share the state, each on its own port.
  std::optional<std::string> http;  ///< Speaks HTTP; what every ok reply begins with.
  FaultPlan faults;
  ServicePlan service;
  std::vector<Window> freezes;  ///< Nothing is read or answered meanwhile.
  std::string arrival_log;      ///< Path; empty: none.
  std::string counters_file;    ///< Path; empty: none.
  std::uint64_t parent = 0;     ///< The process to end with; 0: none.
};

/// Reads the command line. A user's mistake is an error of one line, in the form
/// "--option 'value': what is allowed; example". None means that the help was asked
/// for and has been printed.
Result<std::optional<Options>> parse_options(int argc, const char* const* argv);

/// The stub's event loop: one thread, edge-triggered epoll, one receive and one send
/// for all the frames of a connection that are ready. Allocates nothing per request
/// once its buffers have grown to the load.
///
/// Takes SIGTERM and SIGINT (drain and end) and SIGUSR1 (write the logs now) for
/// itself by blocking them in the calling thread, so a process has one Server.
class Server {
 public:
  /// Listens and opens the logs.
  static Result<std::unique_ptr<Server>> create(Options options);

  Server(const Server&) = delete;
  Server& operator=(const Server&) = delete;

  /// Its own, and then those of its followers.
  [[nodiscard]] std::vector<std::uint16_t> ports() const;

  /// Serves until SIGTERM or SIGINT, answers what it has accepted, writes the logs. An
  /// error if a log could not be written.
  Result<void> run();

 private:
  explicit Server(Options options);

  Result<void> open();
  Result<void> watch(int fd, std::uint32_t events, ConnectionId id);

  // One turn of the loop.
  void wait();
  void notice(const epoll_event& event);
  void sit_out_freezes();
  void accept_all();
  void accept_from(std::size_t port);
  void read_ready();
  void answer_due();

  /// Returns whether more may be waiting to be received.
  bool receive(Connection& connection);
  wire::After handle(Connection& connection, const wire::Frame& frame, TimePoint arrival);
  void control(Connection& connection, const wire::Frame& request, TimePoint arrival);
  void serve(Connection& connection, const Answer& answer, TimePoint arrival);
  void write(Connection& connection, const Answer& answer);
  /// Sends what the socket takes, waiting values included.
  Connection::Sent send(Connection& connection);
  void flush(Connection& connection);
  void close_when_sent(Connection& connection);
  void close(Connection& connection);

  [[nodiscard]] Connection* find(ConnectionId id) noexcept;
  [[nodiscard]] std::optional<TimePoint> next_due() const noexcept;
  /// When the first of `applying_` is applied. REQUIRES: there is one.
  [[nodiscard]] TimePoint next_applied() const noexcept;
  void finish_applying(TimePoint time);
  [[nodiscard]] std::optional<TimePoint> thaw_after(TimePoint now) const noexcept;
  void give(const DueAnswer& answer);
  void mark_ready(Connection& connection);

  void take_signals();
  void wait_for_signals(TimePoint until);
  void drain();
  Result<void> write_logs();

  Options options_;
  Counters counters_;
  Node node_;
  ServiceTimes service_;
  wire::ApplyDelay apply_delay_;
  std::optional<ArrivalLog> arrival_log_;

  std::vector<FileDescriptor> listeners_;
  FileDescriptor signals_;
  FileDescriptor epoll_;
  bool may_accept_ = false;
  bool stopping_ = false;

  std::vector<std::unique_ptr<Connection>> connections_;  ///< By slot.
  std::vector<std::uint32_t> free_slots_;
  std::uint32_t generation_ = 0;
  std::vector<ConnectionId> ready_;       ///< To be received from.
  std::vector<ConnectionId> ready_next_;  ///< Those of the next turn.
  std::vector<ConnectionId> to_flush_;

  /// Served operations that wait for the apply time of a write, in order of arrival. Their `due`
  /// is their arrival, because a delay_apply also affects those that are waiting.
  AnswerQueue applying_;
  TimePoint applying_since_{};  ///< The first of `applying_` began no earlier.
  AnswerQueue served_;
  AnswerQueue refused_;
  std::vector<DueAnswer> held_;
  std::vector<std::byte> received_;  ///< Of the one connection that is being read.
};

}  // namespace raftperf::stub
