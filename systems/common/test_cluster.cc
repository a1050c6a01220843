// SPDX-License-Identifier: Apache-2.0
#include "systems/common/test_cluster.h"

#include <fmt/format.h>
#include <gtest/gtest.h>
#include <poll.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <filesystem>
#include <map>
#include <utility>

#include "net/socket.h"

namespace raftperf::server {
namespace {

using Clock = std::chrono::steady_clock;

constexpr std::chrono::milliseconds kAnswerTimeout{2000};

int patience_left_ms(Clock::time_point end) {
  const auto left = std::chrono::duration_cast<std::chrono::milliseconds>(end - Clock::now());
  return static_cast<int>(std::max<std::int64_t>(0, left.count()));
}

std::vector<std::string> guarded(const std::vector<std::string>& command,
                                 std::uint64_t descriptors_max) {
  std::vector<std::string> words{"/usr/bin/setpriv", "--pdeathsig", "KILL"};
  if (descriptors_max > 0) {
    words.insert(words.end(), {"/usr/bin/prlimit", fmt::format("--nofile={}", descriptors_max)});
  }
  words.insert(words.end(), command.begin(), command.end());
  return words;
}

}  // namespace

std::vector<std::uint16_t> free_ports(std::size_t count) {
  std::vector<FileDescriptor> held;  // Together, so that no port comes twice.
  std::vector<std::uint16_t> ports;
  for (std::size_t i = 0; i < count; ++i) {
    auto fd = net::listen_on("127.0.0.1", 0);
    ports.push_back(net::bound_port(fd->get()));
    held.push_back(std::move(*fd));
  }
  return ports;
}

std::string server_program(const std::string& system) {
  return fmt::format("{}/raftperf-{}-server", RAFTPERF_BUILD, system);
}

TemporaryDirectory::TemporaryDirectory() {
  const bool has_shm = std::filesystem::is_directory("/dev/shm");
  path_ = (has_shm ? std::string("/dev/shm/") : ::testing::TempDir()) + "raftperf-test-XXXXXX";
  EXPECT_NE(::mkdtemp(path_.data()), nullptr);
}

TemporaryDirectory::~TemporaryDirectory() {
  std::error_code ignored;
  std::filesystem::remove_all(path_, ignored);
}

ServerProcess::ServerProcess(const std::vector<std::string>& command, const std::string& log,
                             std::uint64_t descriptors_max)
    : Process({.command = guarded(command, descriptors_max),
               .name = {},
               .environment = {},
               .directory = "/",
               .out = log + ".out",
               .err = log}) {}

std::string ServerProcess::ready_line() const {
  return says("\n", kPatience) ? out().substr(0, out().find('\n')) : "";
}

void ServerProcess::stop() const {
  send_signal(SIGSTOP);
  int status = 0;
  EXPECT_EQ(::waitpid(pid(), &status, WUNTRACED), pid());
  EXPECT_TRUE(WIFSTOPPED(status));
}

TestCluster::TestCluster(std::string system, std::size_t nodes, std::vector<std::string> options)
    : system_(std::move(system)), options_(std::move(options)), processes_(nodes) {
  for (std::size_t i = 0; i < nodes; ++i) {
    start(i);
  }
}

std::vector<std::string> TestCluster::command(std::size_t node) const {
  // What a server needs beside the options that all have.
  static const std::map<std::string, std::vector<std::string>> kOwnOptions{
      {"libraft", {"--bootstrap", "--heartbeat", "30ms"}},
      // Its leader steps down after half an election timeout, the others' after a whole one.
      // raft-wal serves truncated entries until their whole file is gone.
      {"hashicorp-raft",
       {"--snapshot-interval", "5ms", "--election-timeout", "600ms", "--segment-size", "4096"}},
      {"sofajraft",
       {"-J-XX:TieredStopAtLevel=1", "--snapshot-interval", "3600s", "--apply-batch", "32",
        "--inflight-messages", "256", "--read-mode", "read-index", "--pending-max", "16384",
        "--drain-timeout", "2s"}},
      {"etcd-raft", {"--heartbeat", "30ms"}}};
  std::string nodes;
  for (std::size_t i = 0; i < processes_.size(); ++i) {
    nodes += fmt::format("{}127.0.0.1:{}", nodes.empty() ? "" : ",",
                         ports_.base() + e2e::PortBlock::kPeersOffset + i);
  }
  std::vector<std::string> command = {server_program(system_),
                                      "--node",
                                      std::to_string(node),
                                      "--nodes",
                                      nodes,
                                      "--listen",
                                      net::to_string(client_endpoint(node)),
                                      "--dir",
                                      directory(node),
                                      "--election-timeout",
                                      "300ms",
                                      "--run-token",
                                      "77"};
  for (const auto& more : {kOwnOptions.at(system_), options_}) {
    command.insert(command.end(), more.begin(), more.end());
  }
  return command;
}

void TestCluster::start(std::size_t node) {
  processes_[node].reset();
  processes_[node] = std::make_unique<ServerProcess>(command(node), error_log(node));
  EXPECT_NE(processes_[node]->ready_line(), "") << errors(node);
}

void TestCluster::kill(std::size_t node) {
  processes_[node]->send_signal(SIGKILL);
  EXPECT_EQ(processes_[node]->wait_for_exit(), 128 + SIGKILL);
}

net::Endpoint TestCluster::client_endpoint(std::size_t node) const {
  return {.host = "127.0.0.1", .port = static_cast<std::uint16_t>(ports_.base() + node)};
}

std::string TestCluster::directory(std::size_t node) const {
  return fmt::format("{}/node{}", directory_.path(), node);
}

std::string TestCluster::error_log(std::size_t node) const {
  return fmt::format("{}/node{}.err", directory_.path(), node);
}

std::string TestCluster::errors(std::size_t node) const { return processes_[node]->err(); }

std::optional<wire::NodeStatus> TestCluster::status(std::size_t node) const {
  auto client = wire::Client::connect(client_endpoint(node), kAnswerTimeout);
  if (!client) {
    return std::nullopt;
  }
  auto reply = client->status(kAnswerTimeout);
  return reply ? std::optional(reply->node_status) : std::nullopt;
}

std::size_t TestCluster::wait_for_leader() {
  std::size_t leader = 0;
  const std::byte payload{1};
  const bool found = eventually([&] {
    for (leader = 0; leader < processes_.size(); ++leader) {
      const auto said = status(leader);
      if (!said || said->role != wire::Role::kLeader) {
        continue;
      }
      auto client = wire::Client::connect(client_endpoint(leader), kAnswerTimeout);
      if (!client) {
        continue;
      }
      const auto reply = client->append({&payload, 1}, kAnswerTimeout);
      if (reply && reply->status == wire::Status::kOk) {
        return true;
      }
    }
    return false;
  });
  EXPECT_TRUE(found) << "no leader";
  return found ? leader : 0;
}

bool TestCluster::agree(std::uint64_t operation_count_min) const {
  return eventually([&] {
    const auto first = status(0);
    if (!first || first->operation_count < operation_count_min) {
      return false;
    }
    for (std::size_t node = 1; node < processes_.size(); ++node) {
      const auto other = status(node);
      if (!other || other->operation_count != first->operation_count ||
          other->checksum != first->checksum) {
        return false;
      }
    }
    return true;
  });
}

wire::Client TestCluster::connect(std::size_t node) const {
  auto client = wire::Client::connect(client_endpoint(node), kPatience);
  EXPECT_TRUE(client.ok()) << (client.ok() ? "" : client.error());
  return std::move(client).value();
}

PipelinedClient::PipelinedClient(const net::Endpoint& endpoint) {
  auto connected = net::connect_to(endpoint, kPatience);
  EXPECT_TRUE(connected.ok());
  socket_ = std::move(*connected);
  std::vector<std::byte> hello(12);
  wire::put(hello.data(), wire::HelloRequest{});
  add(wire::Kind::kHello, 0, hello);
}

void PipelinedClient::add(wire::Kind kind, std::uint64_t id, std::span<const std::byte> body) {
  const std::size_t at = out_.size();
  out_.resize(at + wire::kHeaderSize);
  wire::put_request_header(out_.data() + at, kind, id, static_cast<std::uint32_t>(body.size()));
  add_bytes(body);
}

void PipelinedClient::add_append(std::uint64_t id, std::size_t length) {
  add(wire::Kind::kAppend, id, std::vector<std::byte>(length, std::byte{0x5a}));
}

void PipelinedClient::add_bytes(std::span<const std::byte> bytes) {
  out_.insert(out_.end(), bytes.begin(), bytes.end());
}

std::size_t PipelinedClient::send_some() {
  const std::span<const std::byte> left = std::span(out_).subspan(out_used_);
  const ssize_t sent = ::send(socket_.get(), left.data(), left.size(), MSG_NOSIGNAL);
  out_used_ += sent > 0 ? static_cast<std::size_t>(sent) : 0;
  return out_.size() - out_used_;
}

bool PipelinedClient::send() {
  const auto end = Clock::now() + kPatience;
  while (out_used_ < out_.size()) {
    const std::size_t before = out_.size() - out_used_;
    if (send_some() < before) {
      continue;
    }
    pollfd writable{.fd = socket_.get(), .events = POLLOUT, .revents = 0};
    if (errno != EAGAIN || ::poll(&writable, 1, patience_left_ms(end)) <= 0) {
      return false;
    }
  }
  return true;
}

std::optional<PipelinedClient::Reply> PipelinedClient::receive() {
  const auto end = Clock::now() + kPatience;
  std::vector<std::byte> piece(1U << 16U);
  for (;;) {
    const auto parsed = wire::parse_frame(std::span(in_).subspan(in_used_));
    if (parsed.result == wire::ParseResult::kMalformed) {
      ADD_FAILURE() << parsed.reason;
      return std::nullopt;
    }
    if (parsed.result == wire::ParseResult::kFrame) {
      in_used_ += parsed.frame_size;
      const wire::Frame& frame = parsed.frame;
      EXPECT_TRUE(frame.is_reply);
      if (frame.kind == wire::Kind::kHello) {
        continue;
      }
      return Reply{.kind = frame.kind,
                   .status = frame.status,
                   .id = frame.correlation_id,
                   .body = {frame.body.begin(), frame.body.end()}};
    }
    in_.erase(in_.begin(), in_.begin() + static_cast<std::ptrdiff_t>(in_used_));
    in_used_ = 0;
    pollfd readable{.fd = socket_.get(), .events = POLLIN, .revents = 0};
    if (::poll(&readable, 1, patience_left_ms(end)) <= 0) {
      return std::nullopt;
    }
    const ssize_t length = ::read(socket_.get(), piece.data(), piece.size());
    if (length <= 0) {
      closed_ = true;
      return std::nullopt;
    }
    in_.insert(in_.end(), piece.begin(), piece.begin() + length);
  }
}

void PipelinedClient::shut_down() { ::shutdown(socket_.get(), SHUT_WR); }

}  // namespace raftperf::server
