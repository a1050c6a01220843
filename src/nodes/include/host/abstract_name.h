// SPDX-License-Identifier: Apache-2.0
//
// Names in the abstract namespace of Unix sockets, as locks between commands. All users of a
// network namespace share them. The kernel frees a name when the last process with its descriptor
// ends, so nothing is ever left to clean up.
#pragma once

#include <sys/socket.h>
#include <sys/un.h>

#include <cerrno>
#include <cstddef>
#include <string>

#include "base/check.h"
#include "base/files.h"
#include "base/result.h"

namespace raftperf::cluster {

class AbstractName {
 public:
  /// REQUIRES: `name` has fewer than 100 characters.
  explicit AbstractName(const std::string& name) : size_(name.size()) {
    CHECK(size_ < sizeof address_.sun_path);
    address_.sun_family = AF_UNIX;
    name.copy(&address_.sun_path[1], size_);  // The zero before it makes the name abstract.
  }

  /// The descriptor that holds the name from now on; an invalid one if another holds it.
  [[nodiscard]] Result<FileDescriptor> take() const {
    FileDescriptor holder = new_socket();
    if (holder.valid() && ::bind(holder.get(), address(), length()) == 0) {
      return holder;
    }
    if (const int code = errno; code != EADDRINUSE) {
      return system_error("Unix socket", code);
    }
    return FileDescriptor();
  }

  [[nodiscard]] bool is_held() const {
    const FileDescriptor asker = new_socket();
    return asker.valid() && ::connect(asker.get(), address(), length()) == 0;
  }

 private:
  static FileDescriptor new_socket() {
    return FileDescriptor(::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0));
  }
  [[nodiscard]] const sockaddr* address() const {
    return reinterpret_cast<const sockaddr*>(&address_);
  }
  [[nodiscard]] socklen_t length() const {
    return static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + 1 + size_);
  }

  sockaddr_un address_{};
  std::size_t size_;
};

}  // namespace raftperf::cluster
