// SPDX-License-Identifier: Apache-2.0
#include "host/packages.h"

#include "host/shell_text.h"

namespace raftperf::cluster {
namespace {

constexpr const char* kFindMissing = R"sh(
missing=
for package; do
  dpkg-query -W -f '${Status}\n' $(echo "$package" | tr '|' ' ') 2>/dev/null |
    grep -q 'ok installed' || missing="${missing:+$missing }$(echo "$package" | tr -d ' ')"
done
)sh";

// DPkg::Lock::Timeout does not cover the lock that `apt-get update` takes. An update also fails for
// one retired source, so the installation is tried anyway.
constexpr const char* kUpdateLists = R"sh(
[ -n "$missing" ] || exit 0
export LC_ALL=C DEBIAN_FRONTEND=noninteractive
sudo=; [ "$(id -u)" = 0 ] || sudo='sudo -n'
tries=0
until output=$($sudo apt-get -q update 2>&1); do
  tries=$((tries + 1))
  case $output in *'Could not get lock'*) [ $tries -lt 300 ] && sleep 1 && continue ;; esac
  break
done
update_error=$(echo "$output" | grep -m 1 -e '^E: ' -e 'Failed to fetch' -e '^sudo: ')
)sh";

constexpr const char* kAptInstall =
#include "apt_install.inc"
    ;

constexpr const char* kInstallMissing = R"sh(
chosen=
for package in $missing; do
  for name in $(echo "$package" | tr '|' ' ') "${package%%|*}"; do
    if [ "$name" = "$package" ] || apt-get -s install "$name" >/dev/null 2>&1; then break; fi
  done
  chosen="$chosen $name"
done
output=$(sh -c "$apt_install" sh -o DPkg::Lock::Timeout=300 $chosen 2>&1) ||
  { echo "$output${update_error:+ (apt-get update: $update_error)}" >&2; exit 1; }
echo $chosen
)sh";

}  // namespace

std::string missing_packages_script(const std::vector<std::string>& packages) {
  return "set -- " + command_line(packages) + kFindMissing;
}

std::string install_script(const std::vector<std::string>& packages) {
  return missing_packages_script(packages) + kUpdateLists +
         "apt_install=" + shell_word(kAptInstall) + kInstallMissing;
}

}  // namespace raftperf::cluster
