// SPDX-License-Identifier: Apache-2.0
//
// ZooKeeper tells its state in answer to words of four letters:
// https://zookeeper.apache.org/doc/r3.8.0/zookeeperAdmin.html#sc_4lw
// What runs have written is asked for as a client does. The official library is no part of this
// program, which must work without it; these are some of its requests (zookeeper.jute).
#include "drivers/zookeeper/zookeeper_probe.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/time.h>

#include <algorithm>
#include <cstring>
#include <functional>

#include "base/files.h"
#include "base/random.h"
#include "base/reply_text.h"
#include "base/units.h"
#include "drivers/written_keys.h"
#include "drivers/zookeeper/key_paths.h"

namespace raftperf::cluster {
namespace {

using Role = NodeStatus::Role;

constexpr const char* kZookeeperParent = "/raftperf";
constexpr std::string_view kKeeperBanner = "ClickHouse Keeper version: ";

std::string encoded(std::int32_t value) {
  const auto bytes = htonl(static_cast<std::uint32_t>(value));
  return {reinterpret_cast<const char*>(&bytes), sizeof bytes};
}

std::string encoded(std::string_view text) {
  return encoded(static_cast<std::int32_t>(text.size())).append(text);
}

/// 0 beyond the end.
std::int32_t number_at(std::string_view bytes, std::size_t at) {
  std::uint32_t value = 0;
  if (at + sizeof value <= bytes.size()) {
    std::memcpy(&value, bytes.data() + at, sizeof value);
  }
  return static_cast<std::int32_t>(ntohl(value));
}

/// A connection to a ZooKeeper. Each wait takes up to the time-out.
class ZookeeperConnection {
 public:
  static Result<ZookeeperConnection> open(const net::Endpoint& endpoint,
                                          StatusProbe::Timeout timeout) {
    TRY_ASSIGN(FileDescriptor fd, net::connect_to(endpoint, timeout));
    const auto us = std::chrono::microseconds(timeout).count();
    const timeval limit{.tv_sec = us / 1'000'000, .tv_usec = us % 1'000'000};
    (void)::setsockopt(fd.get(), SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof limit);
    (void)::setsockopt(fd.get(), SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof limit);
    (void)::fcntl(fd.get(), F_SETFL, 0);  // it may block
    return ZookeeperConnection(std::move(fd));
  }

  /// What does not leave is noticed when no answer comes.
  void send(std::string_view bytes) const {
    (void)::send(fd_.get(), bytes.data(), bytes.size(), MSG_NOSIGNAL);
  }
  [[nodiscard]] bool is_readable_within(StatusProbe::Timeout wait) const {
    pollfd waiting{.fd = fd_.get(), .events = POLLIN, .revents = 0};
    return ::poll(&waiting, 1, static_cast<int>(wait.count())) == 1;
  }
  /// Less than `size` bytes if the server ends or the time is over.
  [[nodiscard]] std::string receive(std::size_t size) const {
    std::string bytes(size, '\0');
    const ssize_t got = ::recv(fd_.get(), bytes.data(), size, MSG_WAITALL);
    bytes.resize(static_cast<std::size_t>(std::max<ssize_t>(got, 0)));
    return bytes;
  }

 private:
  explicit ZookeeperConnection(FileDescriptor fd) : fd_(std::move(fd)) {}

  FileDescriptor fd_;
};

class ZookeeperProbe final : public StatusProbe {
 public:
  ZookeeperProbe(net::Endpoint endpoint, const StatusSource& source, std::string parent)
      : endpoint_(std::move(endpoint)),
        address_(net::to_string(endpoint_)),
        counts_(source.counts),
        key_count_(parse_digits<std::uint64_t>(source.setting("key_count")).value_or(0)),
        key_size_(parse_digits<std::uint32_t>(source.setting("key_size")).value_or(0)),
        parent_(std::move(parent)) {}

  Result<NodeStatus> status(Timeout timeout) override {
    TRY_ASSIGN(const std::string state, say("srvr", timeout));
    TRY_ASSIGN(NodeStatus status, parse_zookeeper_state(state, address_));
    if (!database_bytes_) {  // once, since this costs the server more
      TRY_ASSIGN(const std::string values, say("mntr", timeout));
      database_bytes_ = number_after(values, "\nzk_approximate_data_size\t");
    }
    status.database_bytes = *database_bytes_;
    if (counts_ && status.role != Role::kCandidate) {
      TRY(count(status, std::max(timeout, kCountTimeout)));
    }
    return status;
  }

  Result<void> write(Timeout timeout) override {
    // That it exists already is committed as a write is.
    TRY_ASSIGN(const auto answers, ask({creation_of(parent_)}, timeout));
    return expect(answers, kNodeExists, "created");
  }

  Result<void> transfer_leader(int /*node*/, Timeout /*timeout*/) override {
    return Error::unsupported("ZooKeeper has no way to move its leader");
  }

  Result<void> prepare_keys(Timeout timeout) override {
    std::vector<std::string> paths;
    std::vector<Request> requests;
    for (std::size_t end = 0; end != std::string::npos;) {
      end = parent_.find('/', end + 1);
      paths.push_back(parent_.substr(0, end));
      requests.push_back(creation_of(paths.back()));
    }
    TRY_ASSIGN(const auto answers, ask(requests, timeout));
    for (std::size_t i = 0; i + 1 < paths.size(); ++i) {
      if (answers[i].error == kDone) {
        created_ancestors_.insert(created_ancestors_.begin(), paths[i]);
      }
    }
    TRY(expect({answers.back()}, kNodeExists, "created"));
    return key_count_ <= drivers::KeyPaths::kBucketKeys ? create_keys(timeout) : Result<void>();
  }

  Result<wire::AppliedWrites> applied_writes(std::uint64_t /*stream*/, Timeout timeout) override {
    // The layout of a Stat. Its mzxid is the transaction of the last write.
    constexpr std::size_t kStatSize = 68;
    constexpr std::size_t kMzxidAt = 8;
    constexpr std::size_t kVersionAt = 32;
    wire::AppliedWrites applied{.chain = 0};
    const Visit add = [&](const Names& names) -> Result<void> {
      std::vector<Request> requests;
      for (const std::string& name : names) {
        requests.push_back({kExists, encoded(name) + '\0'});
      }
      TRY_ASSIGN(const auto answers, ask(requests, timeout));
      for (std::size_t i = 0; i < names.size(); ++i) {
        const std::string_view stat = answers[i].body;
        if (answers[i].error != kDone || stat.size() != kStatSize) {
          return Error::bad_response("{}: no state of {} (ZooKeeper error {})", address_, names[i],
                                     answers[i].error);
        }
        drivers::add_written_key(names[i], static_cast<std::uint32_t>(number_at(stat, kVersionAt)),
                                 std::hash<std::string_view>()(stat.substr(kMzxidAt, 8)), applied);
      }
      return {};
    };
    TRY(visit_below(parent_, timeout, add));
    return applied;
  }

  Result<void> remove_keys(Timeout timeout) override {
    TRY(visit_below(parent_, timeout, [&](const Names& names) { return remove(names, timeout); }));
    TRY(remove({parent_}, timeout));
    // An ancestor that another client uses by now is not empty, and stays.
    (void)remove(created_ancestors_, timeout);
    return {};
  }

 private:
  enum Operation : std::int32_t {
    kCreate = 1,
    kDelete = 2,
    kExists = 3,
    kGetData = 4,
    kGetChildren = 8,
    kSync = 9,
    kClose = -11,
  };
  enum : std::int32_t { kDone = 0, kNoNode = -101, kNoAuth = -102, kNodeExists = -110 };
  struct Request {
    Operation operation;
    std::string body;
  };
  struct Answer {
    std::int32_t error;
    std::string body;
  };

  static Request creation_of(const std::string& path) {
    // Who may do everything: anyone.
    const std::string everybody = encoded(1) + encoded(31) + encoded("world") + encoded("anyone");
    return {kCreate, encoded(path) + encoded("") + everybody + encoded(0)};
  }

  /// What the server answers to one of its words.
  [[nodiscard]] Result<std::string> say(std::string_view word, Timeout timeout) const {
    TRY_ASSIGN(const ZookeeperConnection connection, ZookeeperConnection::open(endpoint_, timeout));
    connection.send(word);
    return connection.receive(kTextMax);
  }

  static std::string end_of_session() { return encoded(encoded(0) + encoded(kClose)); }

  [[nodiscard]] Result<ZookeeperConnection> request_session(Timeout timeout) const {
    TRY_ASSIGN(ZookeeperConnection connection, ZookeeperConnection::open(endpoint_, timeout));
    const std::string nothing(8, '\0');  // the last transaction seen, and the session to resume
    connection.send(encoded(encoded(0) + nothing + encoded(static_cast<int>(timeout.count())) +
                            nothing + encoded(std::string(16, '\0')) + '\0'));
    return connection;
  }

  /// A client's session with these requests. The answers come in their order.
  [[nodiscard]] Result<std::vector<Answer>> ask(const std::vector<Request>& requests,
                                                Timeout timeout) const {
    TRY_ASSIGN(const ZookeeperConnection connection, request_session(timeout));
    TRY(receive(connection, timeout));
    std::vector<Answer> answers;
    while (answers.size() < requests.size()) {
      const std::size_t last = std::min(requests.size(), answers.size() + kAskedAtOnce);
      std::string bytes;
      for (std::size_t i = answers.size(); i < last; ++i) {
        bytes += encoded(encoded(0) + encoded(requests[i].operation) + requests[i].body);
      }
      connection.send(bytes);
      while (answers.size() < last) {
        TRY_ASSIGN(const std::string answer, receive(connection, timeout));
        constexpr std::size_t kHeader = 16;  // the request's id, the last transaction's, an error
        answers.push_back({.error = number_at(answer, 12),
                           .body = answer.substr(std::min(kHeader, answer.size()))});
      }
    }
    connection.send(end_of_session());  // else it lives on for a while
    return answers;
  }

  /// A server can hold a response back until its next request (ZOOKEEPER-4537), so a silent one is
  /// woken with an empty session. It would not read a ping before it has granted our own.
  [[nodiscard]] bool await_response(const ZookeeperConnection& connection, Timeout timeout) const {
    const auto deadline = std::chrono::steady_clock::now() + timeout;
    const auto left = [deadline] {
      return std::max(Timeout{0},
                      std::chrono::ceil<Timeout>(deadline - std::chrono::steady_clock::now()));
    };
    // They stay open, because a server drops the requests of a closed connection.
    std::vector<ZookeeperConnection> wakers;
    for (Timeout wait = kSilence; !connection.is_readable_within(std::min(wait, left()));
         wait *= 2) {
      if (left() == Timeout{0}) {
        return false;
      }
      if (auto waker = request_session(left())) {
        wakers.emplace_back(*std::move(waker)).send(end_of_session());
      }
    }
    return true;
  }

  [[nodiscard]] Result<std::string> receive(const ZookeeperConnection& connection,
                                            Timeout timeout) const {
    const std::string length =
        await_response(connection, timeout) ? connection.receive(sizeof(std::int32_t)) : "";
    const auto size = static_cast<std::size_t>(number_at(length, 0));
    std::string bytes = size <= kAnswerMax ? connection.receive(size) : "";
    if (length.empty() || bytes.size() != size) {
      return Error::unavailable(address_ + ": no response to a client request");
    }
    return bytes;
  }

  /// All that was asked is done, or there was nothing to do.
  [[nodiscard]] Result<void> expect(const std::vector<Answer>& answers, std::int32_t nothing_to_do,
                                    const char* done) const {
    for (const Answer& answer : answers) {
      if (answer.error != kDone && answer.error != nothing_to_do) {
        return Error::bad_response(
                   "ZooKeeper error {}{} ({}: znodes below {} cannot be {})", answer.error,
                   answer.error == kNoAuth ? ", not authenticated" : "", address_, parent_, done)
            .advise("choose a writable path with --key-root");
      }
    }
    return {};
  }

  /// Empty, so that the first write to a key costs no more than later ones.
  [[nodiscard]] Result<void> create_keys(Timeout timeout) const {
    drivers::KeyPaths paths(parent_, {.size = key_size_});
    for (std::uint64_t key = 0; key < key_count_;) {
      std::vector<Request> requests;
      while (key < key_count_ && requests.size() < kAskedAtOnce) {
        requests.push_back(creation_of(paths.path(key++)));
      }
      TRY_ASSIGN(const auto answers, ask(requests, std::max(timeout, kCountTimeout)));
      TRY(expect(answers, kNodeExists, "created"));
    }
    return {};
  }

  using Names = std::vector<std::string>;
  using Visit = std::function<Result<void>(const Names&)>;

  [[nodiscard]] Result<void> remove(const Names& names, Timeout timeout) const {
    std::vector<Request> requests;
    for (const std::string& name : names) {
      requests.push_back({kDelete, encoded(name) + encoded(-1)});  // whatever its version
    }
    TRY_ASSIGN(const auto answers, ask(requests, timeout));
    return expect(answers, kNoNode, "removed");
  }

  /// Visits the children of each bucket below `path`, and then its own, in order.
  [[nodiscard]] Result<void> visit_below(const std::string& path, Timeout timeout,
                                         const Visit& visit) const {
    const std::string parent = encoded(path);
    TRY_ASSIGN(const auto answers, ask({{kSync, parent}, {kGetChildren, parent + '\0'}}, timeout));
    TRY(counts_ ? expect({answers.back()}, kNoNode, "listed") : Result<void>());
    const std::string& body = answers.back().body;
    Names names;
    for (std::size_t at = 4; at + 4 < body.size();) {
      const auto size = static_cast<std::uint32_t>(number_at(body, at));
      names.push_back(fmt::format("{}/{}", path, body.substr(at + 4, size)));
      at += std::size_t{4} + size;
    }
    std::ranges::sort(names);
    for (const std::string& name : names) {
      if (path == parent_ && name[path.size() + 1] == drivers::KeyPaths::kBucketMark) {
        TRY(visit_below(name, timeout, visit));
      }
    }
    return visit(names);
  }

  /// How often our nodes were written, as this server has it, whatever other clients do. The
  /// checksum is over the states of all of them and over the first values.
  Result<void> count(NodeStatus& status, Timeout timeout) const {
    std::uint64_t writes = 0;
    std::uint64_t checksum = 0;
    std::size_t seen = 0;
    const Visit add = [&](const Names& names) -> Result<void> {
      std::vector<Request> requests;
      for (const std::string& name : names) {
        requests.push_back({seen++ < kValuesCompared ? kGetData : kExists, encoded(name) + '\0'});
      }
      TRY_ASSIGN(const auto answers, ask(requests, timeout));
      for (const Answer& answer : answers) {
        constexpr std::size_t kVersion = 36;  // from the end of both answers
        if (answer.error == kDone && answer.body.size() >= kVersion) {
          writes +=
              static_cast<std::uint64_t>(number_at(answer.body, answer.body.size() - kVersion));
        }
        checksum = scramble(checksum + std::hash<std::string>()(answer.body));
      }
      return {};
    };
    TRY(visit_below(parent_, timeout, add));
    status.operation_count = writes;
    status.checksum = checksum;
    return {};
  }

  static constexpr Timeout kCountTimeout{10'000};  // once the server has shown that it is alive
  static constexpr Timeout kSilence{200};
  static constexpr std::size_t kTextMax = 64 * 1024;
  static constexpr std::size_t kAnswerMax = 64 * 1024 * 1024;
  static constexpr std::size_t kAskedAtOnce = 500;  // half of what a server takes from all clients

  net::Endpoint endpoint_;
  std::string address_;
  bool counts_;
  std::uint64_t key_count_;
  std::uint32_t key_size_;
  std::string parent_;
  std::vector<std::string> created_ancestors_;   ///< Deepest first.
  std::optional<std::uint64_t> database_bytes_;  ///< 0: the server does not tell.
};

}  // namespace

Result<NodeStatus> parse_zookeeper_state(std::string_view text, std::string_view address) {
  if (text.find("not currently serving requests") != std::string_view::npos) {
    return NodeStatus{.role = Role::kCandidate};
  }
  if (text.find("not in the whitelist") != std::string_view::npos) {
    return Error::unsupported(
        "{} does not report its status: its zoo.cfg needs 4lw.commands.whitelist=srvr,mntr",
        address);
  }
  const bool is_keeper = text.starts_with(kKeeperBanner);
  std::string_view version = value_after(text, is_keeper ? kKeeperBanner : "Zookeeper version: ");
  version.remove_prefix(version.starts_with('v') ? 1 : 0);
  const std::string_view mode = value_after(text, "\nMode: ");
  if (version.empty() || mode.empty()) {
    return Error::invalid("{} is not a plaintext ZooKeeper client port: srvr returned {}", address,
                          text.empty() ? "nothing" : '"' + beginning_of(text) + '"');
  }
  if (mode == "observer") {
    return Error::invalid("{} is an observer, which has no vote: leave it out", address);
  }
  // The upper half counts the leaders, the lower half what each of them has written. ClickHouse
  // Keeper's is a plain counter, which its older versions print in decimal.
  const std::uint64_t transaction =
      std::max(number_after(text, "\nZxid: 0x", 16), number_after(text, "\nZxid: "));
  return NodeStatus{.role = mode == "leader" || mode == "standalone" ? Role::kLeader
                            : mode == "follower"                     ? Role::kFollower
                                                 : Role::kCandidate,  // read-only
                    .term = is_keeper ? 0 : transaction >> 32U,
                    .commit_index = transaction,
                    .applied_index = transaction,
                    .version = fmt::format("{} {}", is_keeper ? "clickhouse-keeper" : "zookeeper",
                                           version.substr(0, version.find_first_of("-,")))};
}

Result<Probes> make_zookeeper_probes(const StatusSource& source, const Endpoints& endpoints) {
  const std::string parent =
      source.prefix.empty() ? kZookeeperParent : source.prefix.substr(0, source.prefix.size() - 1);
  return make_each<ZookeeperProbe>(endpoints, source, parent);
}

}  // namespace raftperf::cluster
