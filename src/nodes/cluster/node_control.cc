// SPDX-License-Identifier: Apache-2.0
#include "cluster/node_control.h"

#include <fmt/format.h>
#include <poll.h>
#include <sys/eventfd.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <csignal>
#include <utility>

#include "host/job.h"

namespace raftperf::cluster {
namespace {

using namespace std::chrono_literals;
using std::chrono::milliseconds;

constexpr milliseconds kConnectTimeout = 1s;
// Longer than a keeper waits for a process to obey SIGTERM and then, killed, to free its memory.
constexpr milliseconds kActTimeout = 17s;

}  // namespace

NodeControl::NodeControl(Keepers keepers, EventLog& log)
    : keepers_(std::move(keepers)), log_(log), ending_(::eventfd(0, EFD_CLOEXEC)) {
  for (const auto& keeper : keepers_.nodes) {
    auto connection = keeper ? net::connect_to(*keeper, kConnectTimeout) : Error{};
    nodes_.push_back(
        {.watched = connection ? *std::move(connection) : FileDescriptor(),
         .program = keeper ? find_program_here(*keeper, keepers_.word) : std::nullopt});
    (void)::send(nodes_.back().watched.get(), "watch\n", 6, MSG_NOSIGNAL);
  }
  if (keepers_.any()) {
    thread_ = std::thread([this] { watch(); });
  }
}

NodeControl::~NodeControl() {
  if (thread_.joinable()) {
    (void)::eventfd_write(ending_.get(), 1);
    thread_.join();
  }
}

void NodeControl::watch() {
  std::vector<pollfd> waiting;
  for (const Node& node : nodes_) {
    waiting.push_back({.fd = node.watched.get(), .events = POLLIN, .revents = 0});
  }
  waiting.push_back({.fd = ending_.get(), .events = POLLIN, .revents = 0});
  std::vector<std::string> received(nodes_.size());
  while (waiting.back().revents == 0) {
    if (::poll(waiting.data(), waiting.size(), -1) < 0) {
      continue;  // Interrupted by a signal.
    }
    for (std::size_t node = 0; node < nodes_.size(); ++node) {
      char buffer[256];
      if (waiting[node].revents == 0) {
        continue;
      }
      const ssize_t got = ::read(waiting[node].fd, buffer, sizeof buffer);
      if (got <= 0) {
        waiting[node].fd = -1;  // The keeper has gone, and its node with it.
      }
      // A node that exits at once after a restart can put two lines into one read.
      std::string& text = received[node];
      text += got <= 0 ? "unplanned ended with its supervisor\n"
                       : std::string(buffer, static_cast<std::size_t>(got));
      for (std::size_t end = 0; (end = text.find('\n')) != std::string::npos;) {
        const std::size_t tab = std::min(text.find('\t'), end);
        const std::string line = text.substr(0, tab);
        const NodeExit exit =
            node_exit_from(Json::parse(text.substr(tab, end - tab), nullptr, false));
        text.erase(0, end + 1);
        if (line == kFarewell) {
          waiting[node].fd = -1;
          break;
        }
        const std::scoped_lock lock(mutex_);
        const bool planned =
            std::exchange(nodes_[node].is_killed, false) || line.starts_with("planned");
        log_.record(EventCode::kNodeExited, static_cast<int>(node), line.substr(line.find(' ') + 1),
                    planned ? EventOrigin::kPlanned : EventOrigin::kUnplanned, exit);
      }
    }
  }
}

Result<void> NodeControl::act(int node, Action action, const std::string& members) {
  struct Order {
    std::string_view name;
    EventCode event;
    int signal;  ///< 0: only the keeper can do it.
  };
  static constexpr std::array<Order, 6> kOrders{{{"stop", EventCode::kFaultStop, SIGSTOP},
                                                 {"continue", EventCode::kFaultContinue, SIGCONT},
                                                 {"kill", EventCode::kFaultKill, SIGKILL},
                                                 {"start", EventCode::kNodeStarted, 0},
                                                 {"end", EventCode::kFaultTerminate, 0},
                                                 {"join ", EventCode::kNodeStarted, 0}}};
  const auto& keeper = keepers_.nodes.at(static_cast<std::size_t>(node));
  if (!keeper) {
    return Error::unsupported("cannot inject fault: node{} has no supervisor", node);
  }
  Node& own = nodes_[static_cast<std::size_t>(node)];
  const Order& order = kOrders.at(static_cast<std::size_t>(action));
  // Noted before it is done, so that no consequence can stand above its cause.
  log_.record(order.event, node, "", EventOrigin::kPlanned);
  bool is_done = false;
  if (const std::scoped_lock lock(mutex_); own.program && order.signal != 0) {
    is_done = !own.program->ended() && own.program->signal(order.signal);
    own.is_killed = is_done && action == Action::kKill;
    if (!own.is_killed) {
      return is_done ? Result<void>() : Error::unavailable("node{} is not running", node);
    }
  }
  // Also of one that was killed just now: its keeper then has done with it.
  TRY_ASSIGN(
      const std::string answer,
      ask_keeper(*keeper, fmt::format("{} {}{}", keepers_.word, order.name, members), kActTimeout));
  const std::scoped_lock lock(mutex_);
  const bool starts = order.event == EventCode::kNodeStarted;
  own.program = starts ? find_program_here(*keeper, keepers_.word) : std::nullopt;
  if (starts && answer != kKeeperDone) {
    log_.record(EventCode::kNodeExited, node, "could not be started: " + answer,
                EventOrigin::kUnplanned);
  }
  return answer == kKeeperDone || is_done ? Result<void>() : Error::unavailable(answer);
}

}  // namespace raftperf::cluster
