// SPDX-License-Identifier: Apache-2.0
#include "host/keeper_client.h"

#include <fmt/format.h>
#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <sstream>

#include "host/usage.h"

namespace raftperf::cluster {
namespace {

using Clock = std::chrono::steady_clock;
using namespace std::chrono_literals;
using std::chrono::milliseconds;

constexpr milliseconds kConnectTimeout = 1s;
constexpr std::size_t kAnswerMax = 64U << 10U;

NodeUsages ask_for_usage(const Keepers& keepers) {
  NodeUsages usages;
  for (const auto& keeper : keepers.nodes) {
    const auto text = keeper ? ask_keeper(*keeper, "usage", kConnectTimeout) : Error{};
    usages.push_back(text ? parse_usage(*text) : std::nullopt);
  }
  return usages;
}

}  // namespace

Result<std::string> ask_keeper(const net::Endpoint& keeper, const std::string& request,
                               milliseconds timeout) {
  const auto deadline = Clock::now() + timeout;
  TRY_ASSIGN(const FileDescriptor connection, net::connect_to(keeper, timeout));
  return ask_keeper(keeper, connection, request,
                    std::chrono::ceil<milliseconds>(deadline - Clock::now()));
}

void tell(const FileDescriptor& caller, const std::string& line) {
  const std::string text = line + "\n";
  (void)::send(caller.get(), text.data(), text.size(), MSG_NOSIGNAL | MSG_DONTWAIT);
}

Result<std::string> ask_keeper(const net::Endpoint& keeper, const FileDescriptor& connection,
                               const std::string& request, milliseconds timeout) {
  const auto deadline = Clock::now() + timeout;
  const std::string line = request + "\n";
  (void)::send(connection.get(), line.data(), line.size(), MSG_NOSIGNAL);
  std::string text;
  char buffer[4096];
  pollfd waiting{.fd = connection.get(), .events = POLLIN, .revents = 0};
  while (text.find('\n') == std::string::npos) {
    const auto left = std::chrono::ceil<milliseconds>(deadline - Clock::now());
    const int ready = left.count() > 0 ? ::poll(&waiting, 1, static_cast<int>(left.count())) : 0;
    if (ready < 0 && errno == EINTR) {
      continue;
    }
    if (ready <= 0) {
      return Error::unavailable("{} did not respond in time", net::to_string(keeper));
    }
    const ssize_t got = ::read(connection.get(), buffer, sizeof buffer);
    if (got <= 0 || text.size() > kAnswerMax) {
      return Error::unavailable("{} closed the connection without a response",
                                net::to_string(keeper));
    }
    text.append(buffer, static_cast<std::size_t>(got));
  }
  return text.substr(0, text.find('\n'));
}

bool Keepers::any() const {
  return std::ranges::any_of(nodes, [](const auto& node) { return node.has_value(); });
}

std::future<NodeUsages> read_usage(const Keepers& keepers) {
  return std::async(std::launch::async, ask_for_usage, keepers);
}

}  // namespace raftperf::cluster
