// SPDX-License-Identifier: Apache-2.0
#include "drivers/driver.h"
#include "drivers/http/http_message.h"
#include "drivers/http/http_probe.h"
#include "drivers/http/leader_page.h"
#include "drivers/protocol.h"
#include "drivers/tcp/tls_settings.h"

namespace raftperf::drivers {
namespace {

constexpr auto kHttpAccess = tls_settings_and(
    AccessSetting{"headers_file", "file", "file of further request headers, one per line"});

Baseline http_baseline(const SettingMap& request) {
  Baseline baseline = stub_baseline(request);
  baseline.arguments = {"--protocol", "http"};
  std::string reply;
  for (const char* key : {"ok", "read_ok"}) {
    reply += request.contains(key) ? request.at(key) : "";
  }
  if (!reply.empty()) {
    baseline.arguments.insert(baseline.arguments.end(), {"--reply", reply});
  }
  return baseline;
}

Result<void> check_http_key(const std::string& key, const std::string& value,
                            OperationKind operation) {
  SettingMap settings{{"path", "/"}, {"value", "="}};
  settings[key] = value;
  if (key == "local_read_path") {  // It takes the place of `read_path`.
    TRY(HttpProfile::read(settings, operation));
    settings["read_path"] = value;
  }
  TRY_ASSIGN(const HttpProfile profile, HttpProfile::read(settings, operation));
  TRY(RequestTemplate::create(profile, {}, operation));
  TRY(RequestTemplate::create(profile.for_gets(), {}, OperationKind::kGet));
  return {};
}

constexpr RequestSyntax kHttpRequests{
    .write_key = "path", .read_key = "read_path", .check = check_http_key};

bool is_http_denial(std::string_view words) {
  return words.starts_with("HTTP 401") || words.starts_with("HTTP 403");
}

std::string set_prefix(const std::string& prefix, SettingMap& driver) {
  for (const char* key : {"path", "body"}) {
    if (driver.contains(key) && driver[key].find(kPrefixPlaceholder) != std::string::npos) {
      return driver["prefix"] = prefix.substr(prefix.starts_with('/') ? 1 : 0);
    }
  }
  return "";
}

}  // namespace

extern constexpr Protocol kHttpProtocol{.name = "http",
                                        .driver = &kHttpDriver,
                                        .make_probes = cluster::make_http_probes,
                                        .baseline = http_baseline,
                                        .parse_addresses = parse_urls,
                                        .access = kHttpAccess,
                                        .requests = &kHttpRequests,
                                        .denies_access = is_http_denial,
                                        .identity_size = 2 * kLettersPerValue,
                                        .client_cpu_us = 15,
                                        .confine_keys = set_prefix,
                                        .delays_apply = true,
                                        .leader_keys = cluster::kLeaderPageKeys,
                                        .check_leader_key = cluster::check_leader_page_key};

}  // namespace raftperf::drivers
