// SPDX-License-Identifier: Apache-2.0
//
// What every place that starts a program needs.
#pragma once

#include <fcntl.h>
#include <sys/types.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <string>
#include <vector>

#include "base/files.h"
#include "base/result.h"

namespace raftperf {

struct Pipe {
  FileDescriptor read_end;
  FileDescriptor write_end;
};

/// Both ends are closed by exec.
inline Result<Pipe> make_pipe() {
  int ends[2];
  if (::pipe2(ends, O_CLOEXEC) != 0) {
    return system_error("pipe");
  }
  return Pipe{.read_end = FileDescriptor(ends[0]), .write_end = FileDescriptor(ends[1])};
}

/// An argument vector or environment for exec, valid as long as the texts.
inline std::vector<char*> exec_vector(const std::vector<std::string>& texts) {
  std::vector<char*> pointers;
  pointers.reserve(texts.size() + 1);
  for (const std::string& text : texts) {
    pointers.push_back(const_cast<char*>(text.c_str()));
  }
  pointers.push_back(nullptr);
  return pointers;
}

/// Forks with all signals blocked, so that no handler of ours runs in the child; there `become`
/// is called, which unblocks them and never returns. -1 and errno if there is no child.
template <class Become>
pid_t fork_into(const Become& become) {
  sigset_t all;
  sigset_t before;
  ::sigfillset(&all);
  ::pthread_sigmask(SIG_SETMASK, &all, &before);
  const pid_t pid = ::fork();
  if (pid == 0) {
    become();
    ::_exit(127);
  }
  const int code = errno;
  ::pthread_sigmask(SIG_SETMASK, &before, nullptr);
  errno = code;
  return pid;
}

}  // namespace raftperf
