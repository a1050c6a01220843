// SPDX-License-Identifier: Apache-2.0
#include "base/exhaustion.h"

#include <cstdio>
#include <cstdlib>
#include <exception>
#include <new>

#include "base/exit_status.h"

namespace raftperf {
namespace {

constexpr const char* kNoThreadFix =
    "use fewer --workers or repetitions in --fault, or raise the limits of ulimit -u and -v";

std::terminate_handler default_termination = nullptr;

/// It allocates nothing, since memory may be what ran out.
[[noreturn]] void terminate_or_exit() {
  try {
    if (const std::exception_ptr thrown = std::current_exception()) {
      std::rethrow_exception(thrown);
    }
  } catch (const std::system_error& error) {
    if (error.code() == std::errc::resource_unavailable_try_again) {
      std::fprintf(stderr, "raftperf: no thread can be started: %s; %s\n", error.what(),
                   kNoThreadFix);
      std::_Exit(kNoCluster);
    }
    default_termination();
  } catch (const std::bad_alloc&) {
    std::fprintf(stderr, "raftperf: %s\n", kNoMemoryText);
    std::_Exit(kNoCluster);
  } catch (...) {
    default_termination();
  }
  default_termination();
  std::abort();
}

}  // namespace

std::string no_thread_text(const std::system_error& error) {
  return std::string("no thread can be started: ") + error.what() + "; " + kNoThreadFix;
}

void exit_on_exhaustion() { default_termination = std::set_terminate(terminate_or_exit); }

}  // namespace raftperf
