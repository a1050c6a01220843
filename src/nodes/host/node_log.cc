// SPDX-License-Identifier: Apache-2.0
#include "host/node_log.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <fstream>
#include <iterator>
#include <sstream>

namespace raftperf::cluster {
namespace {

using Clock = std::chrono::steady_clock;

constexpr std::uint64_t kLogPieceMax = 64U << 10U;
constexpr std::ptrdiff_t kRestartsSent = 100;  // As many as the faults of a run.
constexpr std::chrono::milliseconds kLogPieceTimeout{1000};

/// All that the supervisor sends until it closes the connection.
Result<std::string> receive_log_piece(const net::Endpoint& keeper, const std::string& request) {
  TRY_ASSIGN(const FileDescriptor connection, net::connect_to(keeper, kLogPieceTimeout));
  (void)::send(connection.get(), request.data(), request.size(), MSG_NOSIGNAL);
  const auto deadline = Clock::now() + kLogPieceTimeout;
  pollfd waiting{.fd = connection.get(), .events = POLLIN, .revents = 0};
  std::string response;
  while (response.size() <= 2 * kLogPieceMax) {
    const auto left = std::chrono::ceil<std::chrono::milliseconds>(deadline - Clock::now());
    const int ready = ::poll(&waiting, 1, std::max(0, static_cast<int>(left.count())));
    if (ready < 0 && errno == EINTR) {
      continue;
    }
    if (ready <= 0) {
      return Error::unavailable("{} did not respond in time", net::to_string(keeper));
    }
    char buffer[16384];
    const ssize_t got = ::read(connection.get(), buffer, sizeof buffer);
    if (got <= 0) {
      break;
    }
    response.append(buffer, static_cast<std::size_t>(got));
  }
  return response;
}

}  // namespace

Result<LogPiece> read_node_log(const Keepers& keepers, std::size_t node, std::uint64_t offset,
                               std::uint64_t limit) {
  const auto keeper = node < keepers.nodes.size() ? keepers.nodes[node] : std::nullopt;
  if (!keeper) {
    return Error::unsupported("node{} has no supervisor", node);
  }
  LogPiece piece;
  while (true) {
    TRY_ASSIGN(const std::string response,
               receive_log_piece(
                   *keeper, fmt::format("{} log {} {}\n", keepers.word, offset + piece.text.size(),
                                        limit - piece.text.size())));
    const std::size_t end = response.find('\n');
    const std::string head = response.substr(0, end);
    std::istringstream numbers(head);
    if (end == std::string::npos || !(numbers >> piece.size)) {
      return Error::unavailable("the supervisor of node{} sent no log: {}", node, head);
    }
    piece.restarts.assign(std::istream_iterator<std::uint64_t>(numbers), {});
    piece.text.append(response, end + 1, limit - piece.text.size());
    if (end + 1 == response.size() || piece.text.size() == limit ||
        offset + piece.text.size() >= piece.size) {
      return piece;
    }
  }
}

void send_log(const std::filesystem::path& log, const std::vector<std::uint64_t>& restarts,
              std::string_view range, const FileDescriptor& caller) {
  std::uint64_t offset = 0;
  std::uint64_t limit = 0;
  std::istringstream(std::string(range)) >> offset >> limit;
  std::ifstream input(log, std::ios::binary | std::ios::ate);
  const auto size = static_cast<std::uint64_t>(std::max<std::streamoff>(0, input.tellg()));
  offset = std::min(offset, size);
  std::string text(std::min({limit, size - offset, kLogPieceMax}), '\0');
  input.seekg(static_cast<std::streamoff>(offset));
  input.read(text.data(), static_cast<std::streamsize>(text.size()));
  text.resize(static_cast<std::size_t>(input.gcount()));
  const auto first = restarts.end() - std::min(std::ssize(restarts), kRestartsSent);
  const std::string response =
      fmt::format("{} {}\n{}", size, fmt::join(first, restarts.end(), " "), text);
  // If the socket takes only a part, the caller asks again for the rest.
  (void)::send(caller.get(), response.data(), response.size(), MSG_NOSIGNAL | MSG_DONTWAIT);
}

}  // namespace raftperf::cluster
