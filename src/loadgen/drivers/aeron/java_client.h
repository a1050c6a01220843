// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <jni.h>

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "base/result.h"

namespace raftperf::drivers {
/// What one poll of the Java half tells the driver, in memory that the driver owns.
/// systems/aeron/client has the same layout in Report.java.
struct AeronReport {
  enum class State : std::int32_t {
    kClosed,      ///< There is no session, and nobody makes one.
    kConnecting,  ///< To be had.
    kNoLeader,    ///< The session waits for a leader.
    kConnected,
  };

  /// Descriptors that the media driver opened since the last report; -1: it does not tell.
  static constexpr std::size_t kSocketsMax = 10;

  State state;
  std::int32_t leader;    ///< Its index, where there is a session.
  std::int64_t term;      ///< Of that leader.
  std::int32_t has_more;  ///< Answers are received already that only the next poll will hand over.
  std::int32_t socket_count;
  std::array<std::int32_t, kSocketsMax> sockets;

  struct Answer {
    std::uint64_t id;         ///< Of the operation; 0 if the message had a wrong length.
    std::int64_t arrival_ns;  ///< CLOCK_MONOTONIC, when it was received.
    std::uint64_t check;      ///< An echo's last word, 0 if that is the first; else the tag.
  };
  // The answers follow.
};

static_assert(sizeof(AeronReport) == 64 && sizeof(AeronReport::Answer) == 24);

/// The Java virtual machine of this process. There can be one only, it cannot be ended and
/// begun again, and so it lives until the process ends.
///
/// It leaves SIGINT, SIGTERM, SIGHUP and SIGQUIT to the program, and it is loaded at run time:
/// a machine without one lacks this driver and nothing else.
class Jvm {
 public:
  /// Starts it at the first call, with these files as its class path; later ones return the
  /// same. `java_home` is where to look first, "" for JAVA_HOME, then PATH, then Debian's
  /// folder. The error says what to install. Any thread.
  static Result<Jvm*> start(const std::string& java_home,
                            const std::vector<std::filesystem::path>& class_path);

  /// The interface of the calling thread, which is attached until it ends.
  JNIEnv* environment();

 private:
  explicit Jvm(JavaVM* machine) noexcept : machine_(machine) {}

  JavaVM* machine_;
};

/// The Java half of the driver, raftperf.aeron.client.ClusterClient: its comments say what
/// each call does. For one thread, from creation to destruction. Java keeps its exceptions to
/// itself; one that comes all the same counts as 0 and is the next `problem`.
class JavaClient {
 public:
  struct Options {
    std::span<std::byte> requests;  ///< Shared with Java, and outlives the client.
    std::span<std::byte> report;    ///< Likewise.
    std::span<std::byte> values;    ///< Likewise; empty if the values of gets are not wanted.
    std::uint32_t message_length = 0;
    bool is_store = false;  ///< The messages are those of store_message.h, and no echoes.
    std::string ingress_endpoints;
    std::string egress_host;
    std::uint64_t token = 0;
    bool driver_on_this_thread = true;
    std::chrono::nanoseconds connect_timeout{0};
    std::uint64_t window_bytes = 0;
    std::chrono::nanoseconds heartbeat_timeout{0};
  };

  static Result<std::unique_ptr<JavaClient>> create(Jvm& jvm, const Options& options);
  JavaClient(const JavaClient&) = delete;
  JavaClient& operator=(const JavaClient&) = delete;
  ~JavaClient();

  void connect() noexcept;
  std::size_t submit(std::size_t count) noexcept;
  std::size_t poll() noexcept;

  /// One line; "" if there is none.
  [[nodiscard]] std::string problem();

  struct Statistics {
    std::int64_t datagrams_sent;
    std::int64_t datagrams_received;
    // Of the whole JVM since its start; -1 where it does not say.
    std::int64_t collections;
    std::int64_t collection_ms;
    std::int64_t safepoints;
    std::int64_t safepoint_ms;
  };
  [[nodiscard]] Statistics statistics();

 private:
  JavaClient() = default;
  Result<void> find_methods(jclass type);
  Result<void> construct(jclass type, const Options& options);
  /// Whether Java threw something; it is over then, and in `thrown_`.
  bool threw() noexcept;

  JNIEnv* java_ = nullptr;
  jobject object_ = nullptr;
  std::string thrown_;
  jmethodID constructor_ = nullptr;
  jmethodID connect_ = nullptr;
  jmethodID submit_ = nullptr;
  jmethodID poll_ = nullptr;
  jmethodID problem_ = nullptr;
  jmethodID statistics_ = nullptr;
  jmethodID close_ = nullptr;
};

}  // namespace raftperf::drivers
