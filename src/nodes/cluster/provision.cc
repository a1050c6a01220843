// SPDX-License-Identifier: Apache-2.0
#include "cluster/provision.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>

#include "base/collections.h"
#include "cluster/push.h"
#include "host/log_text.h"
#include "host/packages.h"
#include "host/shell_text.h"

namespace raftperf::cluster {
namespace {

constexpr std::chrono::minutes kInstallTimeout{20};

/// `output` is that of the requirement's command; null if it failed.
std::optional<Difference> unmet(const SystemDescriptor::Requirement& required,
                                const std::string* output) {
  const std::string version = output != nullptr ? version_in(*output) : "";
  const bool is_error = output == nullptr || is_older(version, required.minimum);
  if (!is_error && !is_older(version, required.recommended)) {
    return std::nullopt;
  }
  const std::string& wanted = is_error ? required.minimum : required.recommended;
  return Difference{.what = required.name,
                    .expected = wanted.empty() ? "any version" : wanted + " or newer",
                    .found = output == nullptr ? "missing"
                             : version.empty() ? "of unknown version"
                                               : version,
                    .weight = is_error ? Difference::Weight::kError : Difference::Weight::kNote};
}

}  // namespace

std::string version_in(std::string output) {
  std::ranges::transform(output, output.begin(),
                         [](unsigned char c) { return static_cast<char>(std::tolower(c)); });
  const std::size_t word = output.find("version");
  for (std::size_t i = word == std::string::npos ? 0 : word; i < output.size(); ++i) {
    const auto before = static_cast<unsigned char>(i == 0 ? ' ' : output[i - 1]);
    const bool is_inside_word = before != 'v' && std::isalnum(before) != 0;  // Such as "SLF4J".
    if (output[i] >= '0' && output[i] <= '9' && !is_inside_word) {
      return output.substr(i, output.find_first_not_of("0123456789.", i) - i);
    }
  }
  return "";
}

Provisioner::Provisioner(const Cluster& cluster, const ClusterPlace& place, FleetFeatures features,
                         Interrupted interrupted)
    : hosts_(cluster.hosts()),
      system_(cluster.system()),
      is_managed_(place.fleet->is_managed),
      interrupted_(std::move(interrupted)) {
  Software node{.packages = system_.packages, .requirements = system_.requirements};
  // A program that usually comes from a package, such as etcd, is pushed instead if it is built
  // here.
  const bool is_pushed = system_.executable.find('/') == std::string::npos &&
                         !is_installed_on_nodes(system_, place.build);
  const auto checks_executable = [](const auto& each) {
    return each.command.find("EXECUTABLE") != std::string::npos;
  };
  if (is_pushed && std::erase_if(node.requirements, checks_executable) > 0) {
    node.packages.clear();
  }
  Software client = node;
  std::erase_if(client.requirements, [](const auto& each) { return !each.on_clients; });
  if (is_installed_on_nodes(system_, place.build)) {
    // The PATH of an SSH command is short, so this machine's path is tried too.
    node.find_executable =
        fmt::format("command -v {} || command -v {}", shell_word(system_.executable),
                    shell_word(find_executable(system_, place.build).executable.string()));
    if (node.requirements.empty()) {
      node.requirements.push_back(
          {.name = system_.executable, .command = "test -x \"$EXECUTABLE\""});
    }
  }
  if (is_managed_) {
    node.packages.emplace_back("iputils-ping");  // It measures the record's round trips.
    if (features.network_faults) {
      node.packages.emplace_back("nftables");
    }
  }
  if (features.several_clients) {
    client.packages.emplace_back("openmpi-bin");
    client.requirements.push_back({.name = "mpirun", .command = "command -v mpirun"});
  }
  software_.assign(place.fleet->nodes.size(), node);
  software_.resize(hosts_.size(), client);
}

Result<void> Provisioner::inspect_machine(Host& host, Software& software) const {
  if (software.packages.empty() && software.requirements.empty()) {
    return {};
  }
  std::string script = fmt::format(
      "{}EXECUTABLE=$({})\necho \"missing=$missing\"; echo \"executable=$EXECUTABLE\"\n",
      missing_packages_script(software.packages), software.find_executable);
  for (const auto& required : software.requirements) {
    script += fmt::format(
        "if output=$(EXECUTABLE=$EXECUTABLE sh -c {} 2>&1); then echo has_{}=$output; fi\n",
        shell_word(required.command), shell_word(required.name));
  }
  TRY_ASSIGN(const auto text,
             host.output_of(command_line({"sh", "-fc", script}), {.interrupted = interrupted_}));
  Settings found = read_settings(text);
  software.missing_packages = found["missing"];
  software.executable = found["executable"];
  software.differences.clear();
  for (const auto& required : software.requirements) {
    const auto output = found.find("has_" + required.name);
    if (auto difference = unmet(required, output == found.end() ? nullptr : &output->second)) {
      difference->machine = host.machine().name;
      software.differences.push_back(*std::move(difference));
    }
  }
  // Only a note, because the software may have been installed without its package.
  if (system_.requirements.empty() && !system_.packages.empty() &&
      !software.missing_packages.empty()) {
    notes_of(host.machine(), software.differences)(software.missing_packages, "any version",
                                                   "missing", Difference::Weight::kNote);
  }
  return {};
}

Result<void> Provisioner::inspect() {
  return first_error(at_once(
      hosts_.size(), [&](std::size_t i) { return inspect_machine(*hosts_[i], software_[i]); }));
}

Result<void> Provisioner::verify(const Notice& notice) const {
  for (const Software& software : software_) {
    const std::string remedy =
        software.missing_packages.empty()
            ? "install it there, or use an image that has it (docs/FLEET.md)"
            : "install it with: raftperf fleet provision " + shell_word(system_.argument);
    for (const Difference& each : software.differences) {
      const bool is_error = each.weight == Difference::Weight::kError;
      const std::string line =
          fmt::format("{}: {} is {} ({}: {}); {}", each.machine, each.what, each.found,
                      is_error ? "required" : "recommended", each.expected, remedy);
      if (is_error) {
        return Error::io(line);
      }
      notice(line);
    }
  }
  return {};
}

Result<std::vector<Difference>> Provisioner::check() {
  TRY(inspect());
  std::vector<Difference> all;
  for (const Software& software : software_) {
    append(all, software.differences);
  }
  return all;
}

Result<void> Provisioner::install(const Notice& notice) {
  const auto results = at_once(hosts_.size(), [&](std::size_t i) {
    return hosts_[i]->output_of(command_line({"sh", "-c", install_script(software_[i].packages)}),
                                {.timeout = kInstallTimeout, .interrupted = interrupted_});
  });
  for (std::size_t i = 0; i < hosts_.size(); ++i) {
    if (!results[i]) {
      return results[i].failure().prefixed("cannot install packages: ");
    }
    const std::string installed = last_line(*results[i]);
    notice(fmt::format("{}: {}", hosts_[i]->machine().name,
                       installed.empty() ? "has all packages" : "installed " + installed));
  }
  TRY(inspect());
  return verify(notice);
}

Result<std::vector<std::string>> Provisioner::prepare(const Notice& notice) {
  TRY(inspect());
  const auto is_complete = [](const Software& each) { return each.missing_packages.empty(); };
  if (is_managed_ && !std::ranges::all_of(software_, is_complete)) {
    notice("installing packages for " + system_.name);
    TRY(install(notice));
  } else {
    TRY(verify(notice));
  }
  return to_vector<std::string>(software_, &Software::executable);
}

}  // namespace raftperf::cluster
