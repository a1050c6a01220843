// SPDX-License-Identifier: Apache-2.0
#include "host/host.h"

#include <fmt/format.h>
#include <poll.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <nlohmann/json.hpp>
#include <system_error>
#include <thread>

#include "base/files.h"
#include "base/fork.h"
#include "base/json_text.h"
#include "base/say.h"
#include "host/log_text.h"
#include "host/requests.h"
#include "host/shell_text.h"

namespace raftperf::cluster {
namespace {

namespace fs = std::filesystem;
using Clock = std::chrono::steady_clock;
using std::chrono::milliseconds;

constexpr std::chrono::seconds kConnectTimeout{8};  // A machine that is not there.
constexpr std::chrono::seconds kLoginTimeout{60};   // One that is, and is busy.
constexpr milliseconds kLookInterval{100};
constexpr std::string_view kGreeting = "raftperf-connected";
constexpr int kConnectionLost = 255;
constexpr int kNotFound = 127;
constexpr const char* kTool = "\"$HOME\"/raftperf/bin/raftperf";

/// Removes the sockets of processes that were killed; their names begin with the pid.
void sweep(const fs::path& folder) {
  for (const fs::path& entry : entries_of(folder)) {
    const int pid = std::atoi(entry.filename().c_str());
    if (pid > 0 && ::kill(pid, 0) != 0 && errno == ESRCH) {
      (void)::unlink(entry.c_str());
    }
  }
}

/// A place for sockets: their paths may have about 90 characters, so it is not in the tree.
Result<fs::path> socket_folder() {
  const fs::path folder = fmt::format("/tmp/raftperf-ssh-{}", ::getuid());
  (void)::mkdir(folder.c_str(), 0700);
  struct stat info {};
  if (::lstat(folder.c_str(), &info) != 0 || !S_ISDIR(info.st_mode) || info.st_uid != ::getuid() ||
      (info.st_mode & 077U) != 0) {
    return Error::invalid("{} must be a directory that only you can access", folder.string())
        .advise("remove it");
  }
  sweep(folder);
  return folder;
}

/// ssh's time-out is for connection and greeting together. Where the connection stood, the
/// machine is there and has no time: a kernel takes connections for an sshd that does not run.
bool is_busy(const std::string& ssh_said) {
  return ssh_said.find("timed out") != std::string::npos &&
         ssh_said.find("connect to host") == std::string::npos;
}

/// As ssh's configuration wants a file name: quoted, and with its own tokens escaped.
std::string quoted_for_ssh(const fs::path& file) {
  std::string path;
  for (const char c : file.string()) {
    path += c == '%' ? "%%" : std::string(1, c);
  }
  return fmt::format("\"{}\"", path);
}

/// How ssh checks a machine's host key.
struct HostKeyCheck {
  std::vector<std::string> options;
  std::string advice;  ///< What to do if the key is refused.
};

/// ssh accepts a key that is in any of its files, and adds a new one to the first. So ours is left
/// out if the user knows the machine. tools/node-rtt has the same rules.
HostKeyCheck host_key_check(const Inventory& inventory, const Machine& machine) {
  const fs::path ours = inventory.directory / "known_hosts";
  std::string files = "UserKnownHostsFile=" + quoted_for_ssh(ours);
  if (inventory.created(machine)) {  // The user may have known its address for another machine.
    return {.options = {"StrictHostKeyChecking=accept-new", files},
            .advice = "if the fleet was redeployed, `make env` removes the old keys"};
  }
  const auto advice = [&](const fs::path& file) {
    return "if you replaced it, run: " +
           command_line({"ssh-keygen", "-R", machine.address, "-f", file});
  };
  const char* home = std::getenv("HOME");
  for (const fs::path& file : {fs::path(home != nullptr ? home : "~") / ".ssh/known_hosts",
                               fs::path("/etc/ssh/ssh_known_hosts")}) {
    if (output_of({"ssh-keygen", "-F", machine.address, "-f", file})) {
      return {.options = {"StrictHostKeyChecking=yes",
                          "UserKnownHostsFile=/dev/null " + quoted_for_ssh(file)},
              .advice = advice(file)};
    }
    files += " " + quoted_for_ssh(file);  // It may know the port or name that SSH_OPTS gives.
  }
  return {.options = {"StrictHostKeyChecking=accept-new", files}, .advice = advice(ours)};
}

std::string login_advice(const std::string& key) {
  std::error_code missing;
  const fs::perms mode = fs::status(key, missing).permissions();
  if (missing || (mode & (fs::perms::group_all | fs::perms::others_all)) == fs::perms::none) {
    return "check SSH_USER and SSH_KEY in .env";
  }
  return fmt::format("ssh ignores a key that others can access, so run: chmod 600 {}",
                     shell_word(key));
}

}  // namespace

Host::Host(const Inventory& inventory, Machine machine, fs::path socket)
    : machine_(std::move(machine)),
      target_(inventory.ssh_user.empty() ? machine_.address
                                         : inventory.ssh_user + "@" + machine_.address),
      socket_(std::move(socket)),
      login_advice_(login_advice(inventory.ssh_key)) {
  // The first value of an option counts for ssh, but the last -F: so may SSH_OPTS overrule.
  ssh_ = {"ssh", "-F", "none"};
  ssh_.insert(ssh_.end(), inventory.ssh_options.begin(), inventory.ssh_options.end());
  HostKeyCheck check = host_key_check(inventory, machine_);
  new_key_advice_ = std::move(check.advice);
  std::vector<std::string> options{
      "BatchMode=yes",         "GlobalKnownHostsFile=/dev/null",
      "HashKnownHosts=no",     "UpdateHostKeys=no",
      "ServerAliveInterval=5",
      "ServerAliveCountMax=6",  // Half a minute of silence, as for every answer.
      "LogLevel=ERROR",        "ForwardX11=no",
      "ForwardAgent=no"};
  options.insert(options.end(), check.options.begin(), check.options.end());
  for (const std::string& option : options) {
    ssh_.insert(ssh_.end(), {"-o", option});
  }
  if (!inventory.ssh_key.empty()) {
    ssh_.insert(ssh_.end(), {"-o", "IdentitiesOnly=yes", "-i", inventory.ssh_key});
  }
  ssh_.insert(ssh_.end(), {"-S", socket_.string()});
}

Host::~Host() { disconnect(); }

void Host::disconnect() noexcept {
  if (master_) {
    master_->kill();
    master_.reset();
  }
  (void)::unlink(socket_.c_str());
}

std::unique_ptr<Host> Host::here(Jobs jobs) {
  std::unique_ptr<Host> host(new Host());
  host->jobs_.emplace(std::move(jobs));
  return host;
}

Result<std::unique_ptr<Host>> Host::begin(const Inventory& inventory, const Machine& machine) {
  TRY_ASSIGN(auto folder, socket_folder());
  std::error_code code;
  fs::create_directories(inventory.directory, code);
  std::unique_ptr<Host> host(
      new Host(inventory, machine, folder / fmt::format("{}-{}", ::getpid(), machine.name)));
  TRY(host->start(kConnectTimeout));
  return host;
}

Result<void> Host::start(std::chrono::seconds connect_timeout) {
  disconnect();
  std::vector<std::string> arguments = ssh_;
  // `cat` ends with our end of its standard input, whatever happens to us.
  arguments.insert(arguments.end(),
                   {"-o", fmt::format("ConnectTimeout={}", connect_timeout.count()), "-M", target_,
                    fmt::format("echo {}; exec cat >/dev/null", kGreeting)});
  TRY_ASSIGN(Pipe input, make_pipe());
  TRY_ASSIGN(Pipe output, make_pipe());
  const int said = output.write_end.get();
  TRY_ASSIGN(master_, Process::start({.arguments = std::move(arguments),
                                      .streams = {input.read_end.get(), said, said},
                                      .ends_with_us = true}));
  master_input_ = std::move(input.write_end);
  master_output_ = std::move(output.read_end);
  return {};
}

std::string Host::await_greeting(Clock::time_point deadline, const Interrupted& interrupted) {
  std::string said;
  while (Clock::now() < deadline) {
    if (interrupted && interrupted()) {
      return "interrupted";
    }
    pollfd waiting{.fd = master_output_.get(), .events = POLLIN, .revents = 0};
    if (::poll(&waiting, 1, static_cast<int>(kLookInterval.count())) <= 0) {
      continue;
    }
    char buffer[4096];
    const ssize_t got = ::read(master_output_.get(), buffer, sizeof buffer);
    if (got <= 0) {
      return said.empty() ? "ssh exited without output" : said;
    }
    said.append(buffer, static_cast<std::size_t>(got));
    if (said.find(kGreeting) != std::string::npos) {
      return "";
    }
  }
  return "timed out";
}

Result<void> Host::await(const Interrupted& interrupted) {
  const auto deadline = Clock::now() + kLoginTimeout;
  std::string said = await_greeting(deadline, interrupted);
  while (is_busy(said) && Clock::now() < deadline) {
    TRY(start(kLoginTimeout));
    said = await_greeting(deadline, interrupted);
  }
  if (said.empty()) {
    return {};
  }
  if (interrupted && interrupted()) {
    return Error::interrupted("interrupted");
  }
  return error(is_busy(said) ? fmt::format("connected, but SSH login did not complete within {} s",
                                           kLoginTimeout.count())
                             : explain(said));
}

Result<void> Host::reconnect() {
  TRY(start(kConnectTimeout));
  return await(nullptr);
}

Result<void> Host::await_boot(Clock::time_point deadline, const Interrupted& interrupted) {
  for (bool is_first = true;; is_first = false) {
    auto ready = await(interrupted);
    if (ready || ready.error().find("host key") != std::string::npos || Clock::now() >= deadline ||
        (interrupted && interrupted())) {
      return ready;
    }
    if (is_first) {
      say(stderr, "{} (it may still be booting: retrying for {} s)\n", ready.error(),
          std::chrono::ceil<std::chrono::seconds>(deadline - Clock::now()).count());
    }
    std::this_thread::sleep_for(std::chrono::seconds(1));
    TRY(start(kConnectTimeout));
  }
}

std::string Host::explain(const std::string& ssh_said) const {
  const auto says = [&](std::string_view text) { return ssh_said.find(text) != std::string::npos; };
  if (says("Host key verification failed") || says("IDENTIFICATION HAS CHANGED")) {
    return "its host key has changed, so it may be a different machine; " + new_key_advice_;
  }
  if (says("Permission denied")) {
    return "SSH authentication failed; " + login_advice_;
  }
  if (says("timed out") || says("No route to host")) {
    return "no response; check that it is running and that its SSH port is reachable";
  }
  return last_line(ssh_said);
}

Result<std::string> Host::output_of(const std::string& line, const CommandOptions& options) {
  if (!problem_.empty()) {
    return Error::unavailable(problem_);
  }
  std::vector<std::string> arguments = ssh_;
  arguments.insert(arguments.end(), {target_, line});
  auto result = run_command(arguments, options);
  if (!result) {
    return options.interrupted && options.interrupted() ? result.failure() : error(result.error());
  }
  if (result->status == kConnectionLost) {
    return error("the connection was lost: " + explain(result->error));
  }
  if (result->status != 0) {
    const std::string said = last_line(result->error);
    return error(said.empty() ? fmt::format("exit status {}", result->status) : said);
  }
  return std::move(result->output);
}

Error Host::error(const std::string& message) const {
  return Error::unavailable(
      jobs_ ? message : fmt::format("{} ({}): {}", machine_.name, machine_.address, message));
}

Result<Hosts> connect(const Inventory& inventory, const std::vector<Machine>& machines,
                      const Interrupted& interrupted, Unreached unreached) {
  Hosts hosts;
  for (const Machine& machine : machines) {
    TRY_ASSIGN(auto host, Host::begin(inventory, machine));
    hosts.push_back(std::move(host));
  }
  const auto deadline =
      unreached == Unreached::kIsAnError ? inventory.boot_deadline : Clock::time_point();
  for (const auto& host : hosts) {
    if (auto ready = host->await_boot(deadline, interrupted); !ready) {
      if (unreached == Unreached::kIsAnError || (interrupted && interrupted())) {
        return ready.failure();
      }
      host->leave_out(ready.error());
    }
  }
  return hosts;
}

Result<Json> ask(Host& host, const std::string& verb, const Json& request,
                 const Interrupted& interrupted, std::chrono::milliseconds timeout) {
  if (host.jobs()) {
    return answer(*host.jobs(), verb, request, interrupted);
  }
  const std::string line =
      fmt::format("test -x {0} || exit {1}; exec {0} host {2}", kTool, kNotFound, verb);
  auto output = host.output_of(
      line,
      {.input = json_text(request, -1) + "\n", .timeout = timeout, .interrupted = interrupted});
  if (!output) {
    return output.error().ends_with(fmt::format("exit status {}", kNotFound))
               ? host.error("raftperf is not installed; push a system first")
               : output.failure();
  }
  Json given = Json::parse(*output, nullptr, false);
  if (given.is_discarded()) {
    return host.error("the response is not valid JSON");
  }
  const bool is_error = given.is_object() && given.contains("error");
  return is_error ? host.error(given.at("error")) : Result<Json>(std::move(given));
}

}  // namespace raftperf::cluster
