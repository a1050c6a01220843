// SPDX-License-Identifier: Apache-2.0
#include <dlfcn.h>
#include <fmt/format.h>
#include <netdb.h>
#include <poll.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <memory>
#include <optional>
#include <random>
#include <vector>

#include "base/files.h"
#include "base/prefixed.h"
#include "base/units.h"
#include "drivers/aeron/java_client.h"
#include "drivers/aeron/store_message.h"
#include "drivers/driver.h"
#include "drivers/key_value.h"
#include "net/socket.h"

namespace raftperf::drivers {
namespace {

namespace fs = std::filesystem;
using load::Operation;
using load::OperationKind;
using load::Outcome;
using load::Reason;

constexpr std::uint32_t kWord = sizeof(std::uint64_t);
constexpr std::size_t kRequestMemory = 1U << 20U;
constexpr std::size_t kBatchMax = 256;
constexpr std::size_t kAnswersMax = 4096;
/// Aeron's largest message, less the session header. The nodes' `term_buffer` may allow less.
constexpr std::uint32_t kMessageMax = (16U << 20U) - 32;
constexpr std::uint32_t kStoreHeader = sizeof(aeron_store::Header);
// Aeron's data header, the cluster's session header, and the grain of its log.
constexpr std::uint32_t kHeaders = 32 + 32;
constexpr std::uint32_t kFrameAlignment = 32;
constexpr int kConnectStepMs = 1;  // The media driver on this thread needs its turns.

std::uint64_t random_token() {
  std::random_device device;
  return (std::uint64_t{device()} << 32U) | device();
}

/// The jars of a folder; "" is the one that the build leaves beside this plug-in.
std::vector<fs::path> class_path(fs::path folder) {
  Dl_info info{};
  if (folder.empty() && ::dladdr(reinterpret_cast<const void*>(&class_path), &info) != 0) {
    folder = fs::absolute(info.dli_fname).parent_path() / "aeron" / "lib";
  }
  std::vector<fs::path> jars = entries_of(folder);
  std::erase_if(jars, [](const fs::path& file) { return file.extension() != ".jar"; });
  return jars;
}

std::string setting(const DriverConfig& config, const char* name, const char* otherwise) {
  const auto found = config.settings.find(name);
  return found == config.settings.end() ? otherwise : found->second;
}

Result<std::uint64_t> window_bytes(const DriverConfig& config) {
  constexpr ValueType kWindow{
      .kind = ValueType::Kind::kSize, .min = 1 << 12, .max = 1 << 30, .example = "2MiB"};
  const std::string text = setting(config, "window", "128KiB");
  TRY(prefixed("--set window: ", check_value(kWindow, text)));
  return parse_size(text);
}

Result<std::chrono::nanoseconds> heartbeat_timeout(const DriverConfig& config) {
  TRY_ASSIGN(const auto timeout,
             prefixed("--set heartbeat_timeout: ",
                      parse_duration(setting(config, "heartbeat_timeout", "1s"))));
  TRY_ASSIGN(const auto pause,
             prefixed("--set max_pause: ", parse_duration(setting(config, "max_pause", "0s"))));
  return timeout + pause;
}

/// Refuses operations and sizes that the service's messages do not have.
Result<void> check_operation(const DriverConfig& config) {
  if (config.operation == OperationKind::kEcho) {
    if (config.reads) {
      return Error::unsupported("an echo has no reads").advise("use --profile kv");
    }
    if (config.value_size < kWord || config.value_size > kMessageMax) {
      return Error::invalid(
                 "--value-size {}: an Aeron message has 8 to {} bytes (its id is the first 8)",
                 config.value_size, kMessageMax)
          .advise("example: 64");
    }
    return {};
  }
  if (config.operation != OperationKind::kSet) {
    return Error::unsupported("the Aeron driver has no operation {}", to_string(config.operation))
        .advise("only echo and set");
  }
  if (config.value_size == 0 || config.value_size > kMessageMax - kStoreHeader) {
    return Error::invalid("--value-size {}: a value in an Aeron message has 1 to {} bytes",
                          config.value_size, kMessageMax - kStoreHeader)
        .advise("example: 64");
  }
  return check_identifiable(config, kWord);
}

/// Whether both are sent as the same bytes.
bool is_same_message(const Operation& one, const Operation& other) noexcept {
  return one.id == other.id && one.kind == other.kind && one.key == other.key &&
         one.value == other.value && one.stream == other.stream;
}

/// A cluster's nodes in Aeron's notation: 0=host:port,1=host:port.
std::string ingress_endpoints(const std::vector<net::Endpoint>& nodes) {
  std::string text;
  for (std::size_t node = 0; node < nodes.size(); ++node) {
    text += fmt::format("{}{}={}", node == 0 ? "" : ",", node, to_string(nodes[node]));
  }
  return text;
}

/// The address of this machine at which a node's answers arrive: that of the route to it.
/// An IPv6 literal has its brackets. Blocks on DNS.
Result<std::string> address_towards(const net::Endpoint& node) {
  TRY_ASSIGN(const auto addresses, net::resolve(node));
  const net::SocketAddress& to = addresses.front();
  const FileDescriptor socket(::socket(to.storage.ss_family, SOCK_DGRAM | SOCK_CLOEXEC, 0));
  net::SocketAddress own{.storage = {}, .length = sizeof own.storage};
  char host[NI_MAXHOST];
  if (::connect(socket.get(), reinterpret_cast<const sockaddr*>(&to.storage), to.length) != 0 ||
      ::getsockname(socket.get(), reinterpret_cast<sockaddr*>(&own.storage), &own.length) != 0 ||
      ::getnameinfo(reinterpret_cast<const sockaddr*>(&own.storage), own.length, host, sizeof host,
                    nullptr, 0, NI_NUMERICHOST) != 0) {
    return Error::io("{}: {}", to_string(node), std::strerror(errno));
  }
  return to.storage.ss_family == AF_INET6 ? fmt::format("[{}]", host) : std::string(host);
}

/// Drives an Aeron cluster through its official client, in a JVM inside this process.
///
/// One session a worker: it goes to the leader, and the client library follows the leader by
/// itself. So an operation for another node is refused here, with the leader as the hint, and
/// all nodes are up or down together. When the leader changes, everything outstanding is
/// unknown: the new one may have applied it and answers to some of it.
class AeronDriver final : public Driver {
 public:
  /// An error if the settings are wrong or this machine has no JVM.
  static Result<DriverPtr> create(const DriverConfig& config) {
    TRY(check_operation(config));
    if (config.key_size != 0 && config.key_size != kWord) {
      return Error::invalid("--key-size {}: keys of the aeron protocol are 8-byte integers",
                            config.key_size)
          .advise("omit the option");
    }
    const std::string where = setting(config, "media_driver", "worker");
    if (where != "worker" && where != "thread") {
      return Error::invalid("--set media_driver={}: must be worker or thread", where);
    }
    TRY(window_bytes(config));
    TRY(heartbeat_timeout(config));
    TRY_ASSIGN(const auto jvm, Jvm::start(setting(config, "java_home", ""),
                                          class_path(setting(config, "class_path", ""))));
    return DriverPtr(new AeronDriver(config, *jvm));
  }

  Result<void> connect(load::CompletionSink& sink) override {
    sink_ = &sink;
    TRY_ASSIGN(auto host, address_towards(config_.nodes.front()));
    TRY_ASSIGN(const auto window, window_bytes(config_));
    TRY_ASSIGN(const auto heartbeat, heartbeat_timeout(config_));
    TRY_ASSIGN(client_,
               JavaClient::create(jvm_, {.requests = std::as_writable_bytes(std::span(requests_)),
                                         .report = std::as_writable_bytes(std::span(report_)),
                                         .values = std::as_writable_bytes(std::span(values_)),
                                         .message_length = message_size_,
                                         .is_store = is_store_,
                                         .ingress_endpoints = ingress_endpoints(config_.nodes),
                                         .egress_host = std::move(host),
                                         .token = random_token(),
                                         .driver_on_this_thread = driver_on_worker_,
                                         .connect_timeout = config_.connect_timeout,
                                         .window_bytes = window,
                                         .heartbeat_timeout = heartbeat}));
    client_->connect();
    do {
      pollfd waiting{.fd = sockets_.get(), .events = POLLIN, .revents = 0};
      (void)::poll(&waiting, 1, kConnectStepMs);
      (void)client_->poll();
      watch_sockets();
    } while (report().state != AeronReport::State::kConnected &&
             report().state != AeronReport::State::kClosed);
    if (report().state != AeronReport::State::kConnected) {
      return Error::unavailable("no session with the cluster at {}: {}",
                                ingress_endpoints(config_.nodes), client_->problem());
    }
    connected_ = true;
    leader_ = report().leader;
    term_ = report().term;
    at_start_ = client_->statistics();
    return {};
  }

  std::size_t submit(std::span<const Operation> operations) noexcept override {
    std::size_t taken = 0;
    while (taken < operations.size() && connected_) {
      const auto rest = operations.subspan(taken);
      if (static_cast<std::int32_t>(rest.front().node) != leader_) {
        refused_.push_back(rest.front().id);
        ++taken;
        continue;
      }
      const auto end = std::find_if(rest.begin(), rest.end(), [this](const Operation& operation) {
        return static_cast<std::int32_t>(operation.node) != leader_;
      });
      const std::size_t run = std::min(static_cast<std::size_t>(end - rest.begin()), batch_max_);
      const std::size_t sent = submit_run(rest.first(run));
      taken += sent;
      if (sent < run) {
        break;
      }
    }
    return taken;
  }

  void poll() noexcept override {
    const std::size_t count = client_->poll();
    std::int64_t stamp = 0;
    std::optional<load::Arrival> arrival;
    unread_values_ = values_;
    for (const AeronReport::Answer& answer : answers(count)) {
      if (!arrival || answer.arrival_ns != stamp) {
        stamp = answer.arrival_ns;
        arrival = sink_->arrived_at(load::TimePoint(std::chrono::nanoseconds{stamp}));
      }
      complete(answer, *arrival);
    }
    received_ += count;
    report_refused();
    watch_sockets();
    follow_session();
  }

  void reconnect(std::uint32_t node) noexcept override {
    waiting_[node] = true;
    client_->connect();
  }

  [[nodiscard]] int wait_descriptor() const noexcept override {
    if (!driver_on_worker_ || !sockets_known_) {
      return -1;
    }
    return report().has_more != 0 ? always_readable_.get() : sockets_.get();
  }

  [[nodiscard]] TransportStats transport() const override {
    TransportStats stats{.connections_asked = 1,
                         .connections_live = connected_ ? 1U : 0U,
                         .frames_sent = sent_,
                         .frames_received = received_,
                         .protocol_errors = protocol_errors_};
    if (client_) {
      const JavaClient::Statistics now = client_->statistics();
      stats.sends = static_cast<std::uint64_t>(now.datagrams_sent - at_start_.datagrams_sent);
      stats.receives =
          static_cast<std::uint64_t>(now.datagrams_received - at_start_.datagrams_received);
      stats.runtime = {{"gc_count", now.collections - at_start_.collections},
                       {"gc_ms", now.collection_ms - at_start_.collection_ms}};
      if (now.safepoints >= 0) {
        stats.runtime["safepoint_count"] = now.safepoints - at_start_.safepoints;
        stats.runtime["safepoint_ms"] = now.safepoint_ms - at_start_.safepoint_ms;
      }
      stats.trouble = connected_ ? "" : client_->problem();
    }
    return stats;
  }

  [[nodiscard]] std::uint32_t request_bytes(const Operation& operation) const noexcept override {
    const std::uint32_t payload = operation.kind == OperationKind::kGet ? 0 : operation.value_size;
    const std::uint32_t frame = kHeaders + (is_store_ ? kStoreHeader : 0) + payload;
    return (frame + kFrameAlignment - 1) / kFrameAlignment * kFrameAlignment;
  }

  [[nodiscard]] std::string_view name() const noexcept override { return "aeron"; }

 private:
  /// What was sent and not answered, by slot.
  struct Outstanding {
    std::uint64_t id = 0;     ///< 0: nothing.
    std::uint64_t check = 0;  ///< An echo's last word, or the tag of a put or get.
  };

  AeronDriver(const DriverConfig& config, Jvm& jvm)
      : config_(config),
        jvm_(jvm),
        driver_on_worker_(setting(config, "media_driver", "worker") == "worker"),
        is_store_(config.operation == OperationKind::kSet),
        message_size_(config.value_size + (is_store_ ? kStoreHeader : 0)),
        requests_(std::max<std::size_t>(kRequestMemory, message_size_) / kWord + 1),
        values_(is_store_ && (config.read_values || config.digests_values)
                    ? aeron_store::words_of_value(requests_.size() * kWord)
                    : 0),
        report_((sizeof(AeronReport) + kAnswersMax * sizeof(AeronReport::Answer)) / kWord),
        batch_max_(std::min(kBatchMax, requests_.size() * kWord / message_size_)),
        outstanding_(config.in_flight_max),
        waiting_(config.nodes.size()),
        sockets_(::epoll_create1(EPOLL_CLOEXEC)),
        always_readable_(::eventfd(1, EFD_CLOEXEC)) {
    refused_.reserve(config.in_flight_max);
  }

  [[nodiscard]] const AeronReport& report() const noexcept {
    return *reinterpret_cast<const AeronReport*>(report_.data());
  }

  [[nodiscard]] std::span<const AeronReport::Answer> answers(std::size_t count) const noexcept {
    return {reinterpret_cast<const AeronReport::Answer*>(&report() + 1), count};
  }

  std::size_t submit_run(std::span<const Operation> operations) noexcept {
    // Under back pressure, writing a large message at every attempt would starve the media driver.
    const bool is_written = unsent_ && is_same_message(*unsent_, operations.front());
    for (std::size_t i = is_written ? 1 : 0; i < operations.size(); ++i) {
      write_message(operations[i], i);
    }
    const std::size_t sent = client_->submit(operations.size());
    unsent_ = sent == 0 ? std::optional(operations.front()) : std::nullopt;
    const auto* bytes = reinterpret_cast<const std::byte*>(requests_.data());
    for (std::size_t i = 0; i < sent; ++i) {
      Outstanding& slot = outstanding_[operations[i].id.slot()];
      slot = {.id = operations[i].id.bits(), .check = 0};
      if (is_store_) {
        slot.check = aeron_store::tag_of(operations[i].kind);
      } else if (message_size_ >= 2 * kWord) {
        std::memcpy(&slot.check, bytes + (i + 1) * message_size_ - kWord, kWord);
      }
    }
    sent_ += sent;
    return sent;
  }

  void write_message(const Operation& operation, std::size_t at) noexcept {
    auto* message = reinterpret_cast<std::byte*>(requests_.data()) + at * message_size_;
    if (is_store_) {
      aeron_store::write_request(operation, {message, message_size_});
      return;
    }
    const std::uint64_t id = operation.id.bits();
    std::memcpy(message, &id, kWord);
    load::write_payload(operation, {message + kWord, message_size_ - kWord});
  }

  void complete(const AeronReport::Answer& answer, load::Arrival arrival) noexcept {
    const load::OperationId id(answer.id);
    load::Completion completion{.id = id};
    if (is_store_) {
      read_store_reply(answer.check, completion);
    }
    if (id.slot() < outstanding_.size() && outstanding_[id.slot()].id == answer.id) {
      Outstanding& slot = outstanding_[id.slot()];
      if (is_store_ ? !aeron_store::is_reply_to(slot.check, answer.check)
                    : slot.check != answer.check) {
        ++protocol_errors_;  // another message than was sent: whatever was applied, it was not ours
        completion.outcome = Outcome::kUnknown;
        completion.reason = Reason::kAmbiguous;
      }
      slot = {};
    }
    if (completion.reason == Reason::kError) [[unlikely]] {
      sink_->complete(completion, arrival,
                      "the key holds a larger value than a client of this --value-size receives");
      return;
    }
    sink_->complete(completion, arrival);
  }

  void read_store_reply(std::uint64_t tag, load::Completion& completion) noexcept {
    completion.missing = tag == aeron_store::kMissing;
    if (tag == aeron_store::kTooLarge) {
      completion.outcome = Outcome::kRejected;
      completion.reason = Reason::kError;
    } else if (tag == aeron_store::kGet && !values_.empty()) {
      const std::span<const std::byte> value = aeron_store::take_value(unread_values_);
      completion.value =
          config_.digests_values
              ? digest_of({reinterpret_cast<const char*>(value.data()), value.size()},
                          config_.value_size)
              : load::seed_of_payload(value, config_.value_size);
    }
  }

  void report_refused() noexcept {
    if (refused_.empty()) {
      return;
    }
    const load::Arrival now = sink_->arrived();
    for (const load::OperationId id : refused_) {
      sink_->complete({.id = id,
                       .outcome = Outcome::kRejected,
                       .reason = Reason::kNotLeader,
                       .leader_hint = leader_},
                      now);
    }
    refused_.clear();
  }

  void watch_sockets() noexcept {
    for (std::int32_t i = 0; i < report().socket_count; ++i) {
      const int socket = report().sockets[static_cast<std::size_t>(i)];
      epoll_event event{.events = EPOLLIN, .data = {}};
      // One that was closed meanwhile is gone from the set by itself.
      if (socket < 0 || (::epoll_ctl(sockets_.get(), EPOLL_CTL_ADD, socket, &event) != 0 &&
                         errno != EBADF && errno != EEXIST)) {
        sockets_known_ = false;
      }
    }
  }

  void follow_session() noexcept {
    const bool connected = report().state == AeronReport::State::kConnected;
    if (connected_ && (!connected || report().term != term_)) {
      lose_session();
    }
    if (connected && !connected_) {
      connected_ = true;
      leader_ = report().leader;
      term_ = report().term;
      waiting_.assign(waiting_.size(), true);
      tell_waiting(true);
    } else if (connected) {
      tell_waiting(true);
    } else if (report().state == AeronReport::State::kClosed) {
      tell_waiting(false);
    }
  }

  void lose_session() noexcept {
    const load::Arrival now = sink_->arrived();
    connected_ = false;
    leader_ = load::kNoNode;
    for (Outstanding& slot : outstanding_) {
      if (slot.id != 0) {
        const load::OperationId id(slot.id);
        slot = {};
        sink_->complete({.id = id, .outcome = Outcome::kUnknown, .reason = Reason::kLost}, now);
      }
    }
    for (std::uint32_t node = 0; node < waiting_.size(); ++node) {
      sink_->link_down(node, now);
    }
  }

  /// The outcome for every node that was to be connected to again.
  void tell_waiting(bool up) noexcept {
    for (std::uint32_t node = 0; node < waiting_.size(); ++node) {
      if (waiting_[node]) {
        waiting_[node] = false;
        const load::Arrival now = sink_->arrived();
        up ? sink_->link_up(node, now) : sink_->link_down(node, now);
      }
    }
  }

  DriverConfig config_;
  Jvm& jvm_;
  bool driver_on_worker_;
  bool is_store_;
  std::uint32_t message_size_;  ///< Of an echo or a put.
  load::CompletionSink* sink_ = nullptr;
  std::vector<std::uint64_t> requests_;  ///< Of 8 bytes, for the alignment.
  std::optional<Operation> unsent_;      ///< Its message is still the first in `requests_`.
  std::vector<std::uint64_t> values_;    ///< Of one poll's gets; empty if they are not wanted.
  std::span<const std::uint64_t> unread_values_;
  std::vector<std::uint64_t> report_;
  std::size_t batch_max_;
  std::unique_ptr<JavaClient> client_;
  JavaClient::Statistics at_start_{};

  std::vector<Outstanding> outstanding_;
  std::vector<load::OperationId> refused_;  ///< To be told in the next poll.
  std::vector<bool> waiting_;  ///< Nodes whose reconnection was asked for and not told yet.
  bool connected_ = false;
  std::int32_t leader_ = load::kNoNode;
  std::int64_t term_ = -1;

  FileDescriptor sockets_;  ///< epoll, of all that the media driver reads.
  FileDescriptor always_readable_;
  bool sockets_known_ = true;

  std::uint64_t sent_ = 0;
  std::uint64_t received_ = 0;
  std::uint64_t protocol_errors_ = 0;
};

}  // namespace
}  // namespace raftperf::drivers

extern "C" const raftperf::drivers::DriverFactory* raftperf_driver() {
  using namespace raftperf::drivers;
  static constexpr DriverFactory kFactory{.protocol = "aeron",
                                          .create = AeronDriver::create,
                                          .connections = Connections::kOwn,
                                          .key_value = true};
  return &kFactory;
}
