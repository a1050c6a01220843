// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <sys/types.h>

#include <functional>
#include <string>
#include <utility>

#include "base/files.h"
#include "base/result.h"

namespace raftperf::cluster {

/// Lets this process and its children create network namespaces. Without the privilege it moves the
/// process into a new user namespace for good, keeping its user and group; the kernel allows that
/// only while the process has a single thread. Later calls return the first result.
Result<void> acquire_namespace_privilege();

/// A handle to a network namespace. The kernel removes the namespace, with its links and firewall
/// rules, once no handle, process or socket refers to it. Thread-safe.
class NetworkNamespace {
 public:
  /// A new one that has only a loopback interface.
  static Result<NetworkNamespace> create();
  /// `path` is a /proc/PID/ns/net, or the `path()` of a handle in another process.
  static Result<NetworkNamespace> open(const std::string& path);

  /// Names it for other processes while this handle exists.
  [[nodiscard]] std::string path() const;

  /// Moves the calling thread, and whatever it starts from now on, into the namespace.
  Result<void> enter() const;
  /// Runs `work` inside and waits for it. It gets its own thread, because an unprivileged thread
  /// cannot return to the host's network.
  Result<void> run(const std::function<Result<void>()>& work) const;
  /// Runs `lines` inside, as a batch of `program`: ip or tc.
  Result<void> configure(const std::string& program, const std::string& lines) const;
  /// Creates a veth pair from the interface `name` here to `other_name` in `other`.
  Result<void> connect(const std::string& name, const NetworkNamespace& other,
                       const std::string& other_name) const;

 private:
  explicit NetworkNamespace(FileDescriptor handle) : handle_(std::move(handle)) {}

  FileDescriptor handle_;
};

/// Keeps what is mounted from now on to this process and its children. Under chroot it leaves /proc
/// to be mounted again. REQUIRES: a mount namespace of its own.
bool own_mounts();

/// Moves the process into a mount namespace of its own. REQUIRES: it has a single thread.
Result<void> enter_mount_namespace();

}  // namespace raftperf::cluster
