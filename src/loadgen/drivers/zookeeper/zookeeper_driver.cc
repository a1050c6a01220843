// SPDX-License-Identifier: Apache-2.0
#include <fcntl.h>
#include <fmt/format.h>
#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>
#include <zookeeper/zookeeper.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <deque>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "drivers/driver.h"
#include "drivers/key_value.h"
#include "drivers/tcp/tcp_links.h"
#include "drivers/zookeeper/key_paths.h"

namespace raftperf::drivers {
namespace {

using load::OperationKind;
using load::Outcome;
using load::Reason;
using State = TcpLinks::State;

// As long as a server allows: who gives up on one that stands still is the load generator.
constexpr int kSessionTimeoutMs = 3'600'000;
constexpr std::size_t kInputSize = std::size_t{1} << 21U;
// A longer response may never be whole in the socket's buffer.
constexpr std::size_t kLongResponse = std::size_t{16} << 10U;

constexpr const char* kParent = "/raftperf";
constexpr std::size_t kParentMax = 200;

std::string parent_of(const DriverConfig& config) {
  return config.settings.contains("parent") ? config.settings.at("parent") : kParent;
}

struct Tended {
  int result = ZOK;
  int socket = -1;
};

/// Lets the library do what is due: connect if it is not connected, else send a ping now and then.
Tended tend(zhandle_t* handle) noexcept {
  Tended tended;
  int interest = 0;
  timeval wait{};
  tended.result = zookeeper_interest(handle, &tended.socket, &interest, &wait);
  return tended;
}

struct Answers {
  std::size_t whole = 0;
  std::size_t next_size = 0;  ///< Of the incomplete one after them; 0 if unknown.
};

/// Each begins with its length.
Answers count_answers(std::span<const std::byte> bytes) noexcept {
  Answers answers;
  std::uint32_t length = 0;
  while (bytes.size() >= sizeof length) {
    std::memcpy(&length, bytes.data(), sizeof length);
    const std::size_t size = sizeof length + ntohl(length);
    if (size > bytes.size()) {
      answers.next_size = size;
      break;
    }
    bytes = bytes.subspan(size);
    ++answers.whole;
  }
  return answers;
}

bool is_connected(zhandle_t* handle) noexcept { return zoo_state(handle) == ZOO_CONNECTED_STATE; }

/// Writes nodes below the setting `parent` in a ZooKeeper cluster through its official C client:
/// the single-threaded one, which works on the worker's thread.
///
/// Each connection is a session of its own, and ends with it: left alone, the library would connect
/// again by itself. A write that finds no node creates it and is sent again. The library sends each
/// request by itself, so operations are taken one at a time. Before each read the server is asked
/// to catch up with its leader (sync).
class ZookeeperDriver final : public TcpDriver {
 public:
  /// An error if ZooKeeper does not have the operation, or not with this payload.
  static Result<DriverPtr> create(const DriverConfig& config) {
    if (config.operation != OperationKind::kSet &&
        config.operation != OperationKind::kCompareAndSet) {
      return Error::unsupported("ZooKeeper has no operation {}", to_string(config.operation))
          .advise("allowed: set, compare_and_set");
    }
    if (config.value_size == 0 || config.value_size > kValueSizeLimit) {
      return Error::invalid("--value-size {}: the zookeeper driver sends 1 to {} bytes",
                            config.value_size, kValueSizeLimit)
          .advise("example: 64");
    }
    for (const auto& [name, value] : config.settings) {
      if (name != "parent") {
        return Error::invalid("the zookeeper driver has no setting '{}'", name);
      }
      if (!value.starts_with('/') || value.size() > kParentMax) {
        return Error::invalid("parent: not an absolute path of at most {} bytes", kParentMax);
      }
    }
    if (config.read_values && config.operation == OperationKind::kCompareAndSet) {
      return compares_versions();
    }
    TRY(check_identifiable(config, sizeof(std::uint64_t)));
    TRY(KeyPaths(parent_of(config), KeyFormat::of(config)).check());
    zoo_set_debug_level(ZooLogLevel{});  // it would write to standard error
    return DriverPtr(new ZookeeperDriver(config));
  }

  /// Ends the sessions; waits for the servers to say so, unless something else is unanswered.
  ~ZookeeperDriver() override {
    sink_ = nullptr;  // nobody is told what becomes of the rest
    const bool all_answered = free_.size() == requests_.size();
    for (std::size_t link = 0; link < sessions_.size(); ++link) {
      if (!all_answered && links_.state(link) == State::kReady) {
        // The library would wait seconds for each server that stands still.
        (void)::shutdown(sessions_[link].socket, SHUT_RDWR);
      }
      close(sessions_[link]);
    }
  }

  std::size_t submit(std::span<const load::Operation> operations) noexcept override {
    const load::Operation& operation = operations.front();
    const std::size_t link = links_.choose(operation);
    if (link == TcpLinks::kNone || sessions_[link].blocked ||
        !is_connected(sessions_[link].handle)) {
      return 0;
    }
    Session& session = sessions_[link];
    Request request{.driver = this, .link = link, .operation = operation};
    request.creations = operation.stream == 0 ? 0 : 1;  // An identified write has a new key.
    // These fail only without memory: a connection that breaks completes what it was given.
    if (operation.kind == OperationKind::kGet) {
      const char* path = paths_.path(operation.key).c_str();
      zoo_async(session.handle, path, on_synced, &session);
      zoo_aget(session.handle, path, 0, on_read, keep(request));
      stats_.sends += 2;
    } else {
      set(request);
    }
    ++stats_.frames_sent;
    stats_.sends += 2;  // the length, and the rest
    // The library keeps what the kernel does not take, without end.
    pollfd out{.fd = session.socket, .events = POLLOUT, .revents = 0};
    session.blocked = ::poll(&out, 1, 0) == 0;
    return 1;
  }

  void poll() noexcept override {
    for (const epoll_event& event : links_.wait()) {
      on_event(event.data.u64, event.events);
    }
    // One in each turn is enough for pings, which are due every few seconds.
    tended_ = (tended_ + 1) % sessions_.size();
    if (links_.state(tended_) == State::kReady) {
      zhandle_t* handle = sessions_[tended_].handle;
      survives(tended_, is_connected(handle) ? tend(handle).result : ZCONNECTIONLOSS);
    }
    links_.settle();
  }

  [[nodiscard]] std::uint32_t request_bytes(
      const load::Operation& operation) const noexcept override {
    // Length and header, path, value and version; a text has its length in front.
    return static_cast<std::uint32_t>(4 + 8 + 4 + KeyPaths(paths_).path(operation.key).size() + 4 +
                                      operation.value_size + 4);
  }

  [[nodiscard]] std::string_view name() const noexcept override { return "zookeeper"; }

 private:
  struct Session {
    zhandle_t* handle = nullptr;
    int socket = -1;        ///< That of `links_`, which is the library's own, too.
    bool blocked = false;   ///< The kernel takes no more for now.
    int synced = ZOK;       ///< What became of the sync before the read that is answered next.
    int not_created = ZOK;  ///< Why a node could not be.
    bool in_long_response = false;  ///< The library reads it in pieces.
  };
  /// What the library hands back with an answer.
  struct Request {
    ZookeeperDriver* driver;
    std::size_t link;
    load::Operation operation;
    int creations = 0;  ///< 1: its node was created first; 2: its bucket, too.
  };

  explicit ZookeeperDriver(const DriverConfig& config)
      : TcpDriver(config,
                  [this](std::size_t link, const auto& address) { return dial(link, address); }),
        parent_(parent_of(config)),
        mismatches_(parent_ + "/mismatches"),
        sessions_(links_.size()),
        paths_(parent_, KeyFormat::of(config)),
        value_(config.value_size),
        in_(kInputSize) {}

  Result<FileDescriptor> dial(std::size_t link, const net::SocketAddress& address) {
    Session& session = sessions_[link];
    close(session);
    const net::Endpoint to = net::literal(address);
    const std::string host = fmt::format("{}:{}", to.host, to.port);  // IPv6 without brackets, too
    session.handle = zookeeper_init(host.c_str(), nullptr, kSessionTimeoutMs, nullptr, nullptr,
                                    ZOO_NO_LOG_CLIENTENV);
    int theirs = -1;
    if (session.handle != nullptr) {
      zoo_set_servers_resolution_delay(session.handle,
                                       -1);  // else it resolves the name in each call
      theirs = tend(session.handle).socket;
    }
    // A second descriptor, since the library closes its own when it likes.
    FileDescriptor socket(theirs >= 0 ? ::fcntl(theirs, F_DUPFD_CLOEXEC, 0) : -1);
    if (!socket.valid()) {
      return Error::io("{}{}", std::strerror(errno), errno == EMFILE ? "; see ulimit -n" : "");
    }
    session.socket = socket.get();
    return socket;
  }

  void close(Session& session) noexcept {
    if (session.handle != nullptr) {
      zookeeper_close(session.handle);  // completes what is outstanding
    }
    session = {};
  }

  void on_event(std::size_t link, std::uint32_t events) noexcept override {
    if (links_.state(link) == State::kClosed ||
        (links_.state(link) == State::kConnecting && !links_.established(link))) {
      return;
    }
    Session& session = sessions_[link];
    if ((events & EPOLLOUT) != 0) {
      session.blocked = false;
      if (!survives(link, zookeeper_process(session.handle, ZOOKEEPER_WRITE))) {
        return;
      }
    }
    constexpr std::uint32_t kEnding = EPOLLRDHUP | EPOLLHUP | EPOLLERR;
    if ((events & (EPOLLIN | kEnding)) != 0) {
      read_all(link, (events & kEnding) != 0);
    }
  }

  /// The library reads one answer in each call, and does not date it: so the kernel is asked first,
  /// and the library reads what is there as a whole.
  void read_all(std::size_t link, bool ending) noexcept {
    const int socket = sessions_[link].socket;
    bool goes_on = true;
    for (bool more = true; goes_on && more;) {
      const net::Received there = net::receive(socket, in_.data(), in_.size(), MSG_PEEK);
      const auto size = static_cast<std::size_t>(std::max<ssize_t>(there.size, 0));
      ++stats_.receives;
      arrival_ = sink_->received(there.stamp);
      if (sessions_[link].in_long_response) {
        more = size > 0;
        goes_on = !more || read_one(link);
        continue;
      }
      Answers answers = count_answers(std::span(in_).first(size));
      for (; goes_on && answers.whole > 0; --answers.whole) {
        goes_on = read_one(link);
      }
      if (goes_on && answers.next_size > kInputSize + config_.value_size) {
        goes_on = survives(link, ZRUNTIMEINCONSISTENCY);  // no answer is that long
      }
      sessions_[link].in_long_response = goes_on && answers.next_size > kLongResponse;
      more = size == in_.size() || sessions_[link].in_long_response;
    }
    while (goes_on && ending) {
      goes_on = read_one(link);
    }
    arrival_.reset();
  }

  /// Whether the connection is still there.
  bool read_one(std::size_t link) noexcept {
    zhandle_t* handle = sessions_[link].handle;
    stats_.receives += 2;  // the length, and the rest
    if (!survives(link, zookeeper_process(handle, ZOOKEEPER_READ))) {
      return false;
    }
    if (links_.state(link) == State::kGreeting && is_connected(handle)) {
      welcome(link);
    }
    return true;
  }

  void welcome(std::size_t link) noexcept {
    links_.mark_ready(link);
    create_node(link, parent_.c_str());
    if (config_.operation == OperationKind::kCompareAndSet) {
      create_node(link, mismatches_.c_str());
    }
  }

  /// Whether the connection is still there after a call of the library with this result.
  bool survives(std::size_t link, int result) noexcept {
    if (result == ZOK || result == ZNOTHING) {
      return true;
    }
    stats_.protocol_errors += result == ZRUNTIMEINCONSISTENCY ? 1U : 0U;
    close(sessions_[link]);
    links_.lose(link, zerror(result));
    return false;
  }

  [[nodiscard]] const void* keep(const Request& request) {
    if (free_.empty()) {
      free_.push_back(&requests_.emplace_back());
    }
    Request* place = free_.back();
    free_.pop_back();
    *place = request;
    return place;
  }

  static Request take_back(const void* data) {
    auto* place = static_cast<Request*>(const_cast<void*>(data));
    answered(&place->driver->sessions_[place->link]);
    place->driver->free_.push_back(place);
    return *place;
  }

  /// Asks for it, and does not mind if it is there already.
  void create_node(std::size_t link, const char* path) noexcept {
    zoo_acreate(sessions_[link].handle, path, "", 0, &ZOO_OPEN_ACL_UNSAFE, 0, on_created,
                &sessions_[link]);
  }

  /// A node is created empty, so that its version counts the writes; reads take it as missing.
  void set(const Request& request) noexcept {
    const load::Operation& operation = request.operation;
    if (request.creations > 1) {
      create_node(request.link, paths_.bucket(operation.key).c_str());
    }
    const char* path = paths_.path(operation.key).c_str();
    if (request.creations > 0) {
      create_node(request.link, path);
    }
    load::write_payload(operation, value_);
    const int version = operation.kind == OperationKind::kCompareAndSet
                            ? static_cast<int>(operation.expected)
                            : -1;  // any
    zoo_aset(sessions_[request.link].handle, path, reinterpret_cast<const char*>(value_.data()),
             static_cast<int>(value_.size()), version, on_set, keep(request));
  }

  /// The answer to a compare-and-set that did not compare equal lacks the version. The write beside
  /// it is for the books: it leaves a trace of the mismatch, which `verified` counts.
  void look_up(const Request& request) noexcept {
    zhandle_t* handle = sessions_[request.link].handle;
    zoo_aset(
        handle, mismatches_.c_str(), "", 0, -1, [](int, const Stat*, const void*) {}, nullptr);
    zoo_aexists(handle, paths_.path(request.operation.key).c_str(), 0, on_looked_up, keep(request));
  }

  static void on_created(int result, const char* /*path*/, const void* data) {
    Session& session = answered(data);
    if (result < ZAPIERROR && result != ZNODEEXISTS && result != ZNONODE && result != ZCLOSING) {
      session.not_created = result;
    }
  }

  /// The session that a callback was given; the library has now read a whole response on it.
  static Session& answered(const void* data) {
    Session& session = *static_cast<Session*>(const_cast<void*>(data));
    session.in_long_response = false;
    return session;
  }

  static void on_set(int result, const Stat* stat, const void* data) {
    Request request = take_back(data);
    if (result == ZNONODE && request.creations < 2) {
      ++request.creations;
      request.driver->set(request);
    } else if (result == ZOK) {
      request.driver->complete(
          {.id = request.operation.id, .value = static_cast<std::uint64_t>(stat->version)});
    } else if (result == ZBADVERSION) {
      request.driver->look_up(request);
    } else {
      request.driver->complete_failed(request, result);
    }
  }

  static void on_synced(int result, const char* /*path*/, const void* data) {
    answered(data).synced = result;
  }

  static void on_read(int result, const char* value, int size, const Stat* /*stat*/,
                      const void* data) {
    const Request request = take_back(data);
    const int synced = request.driver->sessions_[request.link].synced;
    if (synced != ZOK) {
      request.driver->complete_failed(request, synced);
    } else if (result == ZOK || result == ZNONODE) {
      load::Completion completion{.id = request.operation.id,
                                  .missing = result == ZNONODE || size <= 0};
      if (const DriverConfig& config = request.driver->config_;
          !completion.missing && config.digests_values) {
        completion.value =
            digest_of({value, static_cast<std::size_t>(size)}, static_cast<std::size_t>(size));
      } else if (!completion.missing && static_cast<std::size_t>(size) >= sizeof completion.value) {
        std::memcpy(&completion.value, value, sizeof completion.value);
      }
      request.driver->complete(completion);
    } else {
      request.driver->complete_failed(request, result);
    }
  }

  static void on_looked_up(int result, const Stat* stat, const void* data) {
    const Request request = take_back(data);
    if (result == ZOK) {
      request.driver->complete({.id = request.operation.id,
                                .reason = Reason::kMismatch,
                                .value = static_cast<std::uint64_t>(stat->version)});
    } else {
      request.driver->complete_failed(request, result);
    }
  }

  void complete(const load::Completion& completion, std::string_view words = {}) noexcept {
    if (sink_ != nullptr) {
      stats_.frames_received += completion.reason == Reason::kLost ? 0U : 1U;
      sink_->complete(completion, arrival_ ? *arrival_ : sink_->arrived(), words);
    }
  }

  void complete_failed(const Request& request, int result) noexcept {
    // What the library says by itself; a server's own errors are below ZAPIERROR.
    if (result > ZAPIERROR || result == ZCLOSING) {
      complete({.id = request.operation.id, .outcome = Outcome::kUnknown, .reason = Reason::kLost});
      return;
    }
    if (result == ZNONODE && sessions_[request.link].not_created != ZOK) {
      result = sessions_[request.link].not_created;
    }
    complete({.id = request.operation.id,
              .outcome = Outcome::kRejected,
              .reason = result == ZTHROTTLEDOP ? Reason::kBusy : Reason::kError},
             zerror(result));
  }

  std::string parent_;
  std::string mismatches_;
  std::vector<Session> sessions_;  ///< By link.
  std::deque<Request> requests_;   ///< As many as were ever unanswered at a time.
  std::vector<Request*> free_;     ///< Those of them that the library does not have.
  KeyPaths paths_;
  std::vector<std::byte> value_;
  std::vector<std::byte> in_;             ///< What the library will read next.
  std::optional<load::Arrival> arrival_;  ///< Of what it is reading.
  std::size_t tended_ = 0;                ///< The session that was last asked what is due.
};

}  // namespace
}  // namespace raftperf::drivers

extern "C" const raftperf::drivers::DriverFactory* raftperf_driver() {
  using namespace raftperf::drivers;
  static constexpr DriverFactory kFactory{
      .protocol = "zookeeper", .create = ZookeeperDriver::create, .key_value = true};
  return &kFactory;
}
