// SPDX-License-Identifier: Apache-2.0
#include "host/machine_image.h"

#include <fmt/format.h>
#include <linux/capability.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <fstream>

namespace raftperf::cluster {
namespace {

/// What sshd, sudo, dpkg, ping and nft need.
constexpr std::array kMachineCapabilities{
    CAP_AUDIT_WRITE, CAP_CHOWN,     CAP_DAC_OVERRIDE,     CAP_FOWNER,    CAP_FSETID,
    CAP_KILL,        CAP_NET_ADMIN, CAP_NET_BIND_SERVICE, CAP_NET_RAW,   CAP_SETFCAP,
    CAP_SETGID,      CAP_SETPCAP,   CAP_SETUID,           CAP_SYS_CHROOT};

Result<void> mount_new(const char* type, const std::string& target, const char* options,
                       unsigned long flags = 0) {
  (void)::mkdir(target.c_str(), 0755);
  return ::mount(type, target.c_str(), type, flags, options) == 0
             ? Result<void>()
             : system_error(fmt::format("--image: cannot mount {}", type));
}

Result<void> bind_read_only(const std::string& source, const std::string& target) {
  return ::mount(source.c_str(), target.c_str(), nullptr, MS_BIND, nullptr) == 0 &&
                 ::mount(nullptr, target.c_str(), nullptr, MS_BIND | MS_REMOUNT | MS_RDONLY,
                         nullptr) == 0
             ? Result<void>()
             : system_error("--image: cannot mount " + source);
}

/// Mounts /dev, /proc and /sys below the directory "root".
Result<void> mount_kernel_files() {
  TRY(mount_new("tmpfs", "root/dev", "mode=755"));
  for (const std::string name : {"null", "zero", "full", "random", "urandom", "tty"}) {
    std::ofstream("root/dev/" + name).close();
    TRY(bind_read_only("/dev/" + name, "root/dev/" + name));
  }
  TRY(mount_new("devpts", "root/dev/pts", "newinstance,ptmxmode=666"));
  for (const auto& [target, link] : {std::pair<const char*, std::string>{"pts/ptmx", "ptmx"},
                                     {"/proc/self/fd", "fd"},
                                     {"fd/0", "stdin"},
                                     {"fd/1", "stdout"},
                                     {"fd/2", "stderr"}}) {
    if (::symlink(target, ("root/dev/" + link).c_str()) != 0) {
      return system_error("--image: /dev/" + link);
    }
  }
  TRY(mount_new("proc", "root/proc", nullptr));
  for (const std::string name : {"sys", "sysrq-trigger", "irq", "bus", "fs"}) {
    if (const std::string path = "root/proc/" + name; ::access(path.c_str(), F_OK) == 0) {
      TRY(bind_read_only(path, path));
    }
  }
  return mount_new("sysfs", "root/sys", nullptr, MS_RDONLY);
}

}  // namespace

Result<void> check_image(const std::filesystem::path& image) {
  for (const char* program : {"usr/sbin/sshd", "usr/bin/sudo"}) {
    if (::access((image / program).c_str(), X_OK) != 0) {
      return Error::invalid("--image {}: has no /{}", image.string(), program)
          .advise(
              "create an image with: debootstrap --include=openssh-server,sudo bookworm DIRECTORY");
    }
  }
  return {};
}

Result<void> enter_image(const std::filesystem::path& image,
                         const std::filesystem::path& mount_point) {
  ::umask(022);
  TRY(mount_new("tmpfs", mount_point, "mode=755"));
  // Relative paths, because commas and colons would split the overlay's options.
  if (::chdir(mount_point.c_str()) != 0 || ::mkdir("lower", 0755) != 0 ||
      ::mkdir("upper", 0755) != 0 || ::mkdir("work", 0755) != 0) {
    return system_error(mount_point);
  }
  TRY(bind_read_only(image, "lower"));
  TRY(mount_new("overlay", "root", "lowerdir=lower,upperdir=upper,workdir=work"));
  TRY(mount_kernel_files());
  return ::chdir("root") == 0 && ::syscall(SYS_pivot_root, ".", ".") == 0 &&
                 ::umount2(".", MNT_DETACH) == 0 && ::chdir("/") == 0
             ? Result<void>()
             : system_error("--image: cannot change the root directory");
}

Result<void> drop_host_capabilities() {
  for (int capability = 0; ::prctl(PR_CAPBSET_READ, capability) >= 0; ++capability) {
    if (std::ranges::count(kMachineCapabilities, capability) == 0 &&
        ::prctl(PR_CAPBSET_DROP, capability) != 0) {
      return system_error("--image: cannot drop capabilities");
    }
  }
  // Root regains its inheritable capabilities at exec, whatever the bounding set.
  __user_cap_header_struct header{.version = _LINUX_CAPABILITY_VERSION_3, .pid = 0};
  std::array<__user_cap_data_struct, 2> sets{};
  const bool is_read = ::syscall(SYS_capget, &header, sets.data()) == 0;
  sets[0].inheritable = sets[1].inheritable = 0;
  return is_read && ::syscall(SYS_capset, &header, sets.data()) == 0
             ? Result<void>()
             : system_error("--image: cannot drop capabilities");
}

}  // namespace raftperf::cluster
