// SPDX-License-Identifier: Apache-2.0
#include "host/namespaces.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <linux/capability.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include <array>
#include <future>

#include "base/fork.h"
#include "host/process.h"

namespace raftperf::cluster {
namespace {

constexpr std::array<unsigned, 3> kCapabilities{CAP_NET_ADMIN, CAP_NET_RAW, CAP_SYS_ADMIN};

bool write_setting(const char* path, std::string_view text) {
  const FileDescriptor file(::open(path, O_WRONLY | O_CLOEXEC));
  return file.valid() && write_all(file.get(), text) == 0;
}

/// Drops the other capabilities, and lets ip, nft and the supervisors inherit these.
bool keep_network_capabilities() {
  __user_cap_header_struct header{.version = _LINUX_CAPABILITY_VERSION_3, .pid = 0};
  std::array<__user_cap_data_struct, 2> sets{};
  for (const unsigned capability : kCapabilities) {
    sets[0].permitted |= 1U << capability;
  }
  sets[0].effective = sets[0].inheritable = sets[0].permitted;
  bool kept = ::syscall(SYS_capset, &header, sets.data()) == 0;
  for (const unsigned long capability : kCapabilities) {
    kept = kept && ::prctl(PR_CAP_AMBIENT, PR_CAP_AMBIENT_RAISE, capability, 0UL, 0UL) == 0;
  }
  return kept;
}

bool works_in_child(const std::function<bool()>& attempt) {
  const pid_t child = fork_into([&] { ::_exit(attempt() ? 0 : 1); });
  int status = 1;
  return child > 0 && TEMP_FAILURE_RETRY(::waitpid(child, &status, 0)) == child && status == 0;
}

Result<void> acquire() {
  if (works_in_child([] { return ::unshare(CLONE_NEWNET) == 0; })) {
    return {};
  }
  const std::string user = fmt::format("{0} {0} 1", ::geteuid());
  const std::string group = fmt::format("{0} {0} 1", ::getegid());
  const auto enter = [&] {
    return ::unshare(CLONE_NEWUSER) == 0 && write_setting("/proc/self/setgroups", "deny") &&
           write_setting("/proc/self/uid_map", user) &&
           write_setting("/proc/self/gid_map", group) && keep_network_capabilities();
  };
  // Tried in a child first: AppArmor can grant a user namespace and then deny its use.
  if (!works_in_child([&] { return enter() && ::unshare(CLONE_NEWNET) == 0; })) {
    return Error::unsupported("cannot create network namespaces")
        .advise(
            "run as root or allow unprivileged user namespaces, or give a container --user 0 "
            "--cap-add SYS_ADMIN --cap-add NET_ADMIN");
  }
  return enter() ? Result<void>()
                 : Error::unsupported(system_error("cannot enter a user namespace").message)
                       .advise("run as root");
}

}  // namespace

Result<void> acquire_namespace_privilege() {
  static const Result<void> acquired = acquire();
  return acquired;
}

Result<NetworkNamespace> NetworkNamespace::create() {
  const auto make = []() -> Result<NetworkNamespace> {
    if (::unshare(CLONE_NEWNET) != 0) {
      return system_error("cannot create a network namespace");
    }
    return open("/proc/thread-self/ns/net");
  };
  TRY_ASSIGN(auto made, std::async(std::launch::async, make).get());
  TRY(made.configure("ip", "link set lo up\n"));
  return made;
}

Result<NetworkNamespace> NetworkNamespace::open(const std::string& path) {
  FileDescriptor handle(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  if (!handle.valid()) {
    return system_error("network namespace " + path);
  }
  return NetworkNamespace(std::move(handle));
}

std::string NetworkNamespace::path() const {
  return fmt::format("/proc/{}/fd/{}", ::getpid(), handle_.get());
}

Result<void> NetworkNamespace::enter() const {
  return ::setns(handle_.get(), CLONE_NEWNET) == 0
             ? Result<void>()
             : system_error("cannot enter a network namespace");
}

Result<void> NetworkNamespace::run(const std::function<Result<void>()>& work) const {
  const auto inside = [&]() -> Result<void> {
    TRY(enter());
    return work();
  };
  return std::async(std::launch::async, inside).get();
}

Result<void> NetworkNamespace::configure(const std::string& program,
                                         const std::string& lines) const {
  return run([&]() -> Result<void> {
    TRY_ASSIGN(const auto done, run_command({program, "-batch", "-"}, {.input = lines}));
    return done.status == 0
               ? Result<void>()
               : Error::io(program + ": " + done.error.substr(0, done.error.find('\n')));
  });
}

Result<void> NetworkNamespace::connect(const std::string& name, const NetworkNamespace& other,
                                       const std::string& other_name) const {
  return configure("ip", fmt::format("link add {} type veth peer name {} netns {}\n", name,
                                     other_name, other.path()));
}

bool own_mounts() {
  if (::mount(nullptr, "/", nullptr, MS_REC | MS_PRIVATE, nullptr) == 0) {
    return true;
  }
  // In a chroot "/" is no mount point. /proc is one: the root is mounted again on top of it,
  // where nobody else sees it, and becomes ours.
  constexpr const char* kRoot = "/proc/root";
  return errno == EINVAL && ::mount(nullptr, "/proc", nullptr, MS_PRIVATE, nullptr) == 0 &&
         ::mount("tmpfs", "/proc", "tmpfs", 0, nullptr) == 0 && ::mkdir(kRoot, 0755) == 0 &&
         ::mount("/", kRoot, nullptr, MS_BIND | MS_REC, nullptr) == 0 &&
         ::mount(nullptr, kRoot, nullptr, MS_REC | MS_PRIVATE, nullptr) == 0 &&
         ::chroot(kRoot) == 0 && ::chdir("/") == 0;
}

Result<void> enter_mount_namespace() {
  if (::unshare(CLONE_NEWNS) != 0 || !own_mounts() ||
      (::access("/proc/self", F_OK) != 0 && ::mount("proc", "/proc", "proc", 0, nullptr) != 0)) {
    return system_error("cannot create a mount namespace");
  }
  return {};
}

}  // namespace raftperf::cluster
