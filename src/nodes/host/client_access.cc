// SPDX-License-Identifier: Apache-2.0
#include "host/client_access.h"

#include <fmt/format.h>

#include <utility>

#include "host/log_text.h"
#include "host/shell_text.h"

namespace raftperf::cluster {
namespace {

// These scripts start in the home directory. $1 is the key's name, and $2 its lifetime in seconds.
//
// The guard waits on a FIFO, which ends when its last writer does. It inherits a lock on the
// directory, so an unlocked directory has lost its guard, as in a reboot.
constexpr const char* kMakeAccessDirectory = R"sh(
set -e
umask 077
for old in raftperf/access-*; do
  if [ -f "$old/revoke" ] && flock -n "$old" true; then sh "$old/revoke" || :; fi
done
own=raftperf/$1
[ ! -d "$own" ] || exit 0  # .env names this machine twice.
mkdir -p "$own"
exec 4<"$own"
flock 4
mkfifo "$own/held"
echo "own=$own; exec 6<$own/revoke; flock 6; exec 3<>$own/held" >"$own/revoke"
guard() {
  echo 'rm -rf "$own"' >>"$own/revoke"
  setsid -f sh -c "timeout $1 cat $own/held; sh $own/revoke" </dev/null >/dev/null 2>&1
}
)sh";

// The further arguments are the other clients. ssh adds new host keys only to the first file.
constexpr const char* kMakeAccessKey = R"sh(
name=$1 lifetime=$2
shift 2
mkdir "$own/bin"
cat >"$own/bin/ssh" <<END
#!/bin/sh
exec $(command -v ssh) -i ~/$own/key -o IdentitiesOnly=yes -o ControlPath=none \
  -o BatchMode=yes -o StrictHostKeyChecking=accept-new -o UpdateHostKeys=no -o LogLevel=ERROR \
  -o 'UserKnownHostsFile=~/$own/known_hosts ~/.ssh/known_hosts' "\$@"
END
chmod 700 "$own/bin/ssh"
for other; do
  echo "\$own/bin/ssh -n -o ConnectTimeout=8 '$other' sh \$own/revoke 2>/dev/null &"
done >>"$own/revoke"
echo wait >>"$own/revoke"
guard "$lifetime"
ssh-keygen -q -t ed25519 -N '' -C "raftperf-$name" -f "$own/key"
cat "$own/key.pub"
)sh";

// $3 is the public key. It goes first, because the user's last line may lack its newline. sshd
// refuses it after its lifetime even if nothing is left to remove it.
constexpr const char* kAuthorizeAccessKey = R"sh(
keys=.ssh/authorized_keys
{
  echo "exec 5<raftperf; flock 5"
  echo "[ ! -f $keys ] || ! grep -q ' raftperf-$1\$' $keys ||"
  echo "  sed -i --follow-symlinks '/ raftperf-$1\$/d' $keys || exit"
  [ -e $keys ] || echo "[ -s $keys ] || rm -f $keys"
  [ -e .ssh ] || echo "rmdir .ssh 2>/dev/null"
} >>"$own/revoke"
guard "$2"
line="restrict,expiry-time=\"$(date -d "$2 seconds" +%Y%m%d%H%M%S)\" $3"
exec 5<raftperf
flock 5
mkdir -p .ssh
if [ -s $keys ]; then sed -i --follow-symlinks "1i $line" $keys; else echo "$line" >>$keys; fi
)sh";

Result<std::string> run_access_script(Host& host, const char* script,
                                      const std::vector<std::string>& arguments) {
  auto output = host.output_of(fmt::format("sh -c {} sh {}",
                                           shell_word(std::string(kMakeAccessDirectory) + script),
                                           command_line(arguments)));
  return output ? std::move(output) : output.failure().prefixed("cannot connect the clients: ");
}

}  // namespace

ClientAccess::ClientAccess(Host& first, std::vector<Host*> others)
    : first_(&first), others_(std::move(others)), name_("access-" + token_text(new_run_token())) {}

ClientAccess::~ClientAccess() {
  if (others_.empty()) {
    return;
  }
  const std::string revoke = fmt::format("sh raftperf/{}/revoke", name_);
  // If a machine cannot be reached, or the key has gone already, its guard does or did the work.
  (void)first_->output_of(revoke);
  for (Host* other : others_) {
    (void)other->output_of(revoke);
  }
}

Result<void> ClientAccess::grant(std::chrono::seconds lifetime) {
  if (others_.empty()) {
    return {};
  }
  const std::string seconds = std::to_string(lifetime.count());
  std::vector<std::string> arguments{name_, seconds};
  for (const Host* other : others_) {
    arguments.push_back(other->machine().inside);
  }
  TRY_ASSIGN(const auto key, run_access_script(*first_, kMakeAccessKey, arguments));
  for (Host* other : others_) {
    TRY(run_access_script(*other, kAuthorizeAccessKey, {name_, seconds, last_line(key)}));
  }
  return {};
}

std::string ClientAccess::job_prelude() const {
  return others_.empty()
             ? ""
             : fmt::format(
                   R"(PATH="$HOME"/raftperf/{0}/bin:$PATH; exec 9<>"$HOME"/raftperf/{0}/held; )",
                   name_);
}

}  // namespace raftperf::cluster
