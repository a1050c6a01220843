// SPDX-License-Identifier: Apache-2.0
#include "drivers/driver.h"
#include "drivers/grpc/grpc_keys.h"
#include "drivers/grpc/grpc_message.h"
#include "drivers/protocol.h"
#include "drivers/tcp/tls_settings.h"

namespace raftperf::drivers {
namespace {

constexpr auto kAccess =
    tls_settings_and(AccessSetting{"user", "name", "user to log in as"},
                     AccessSetting{"password_file", "file", "file containing the user's password"},
                     AccessSetting{"password", "text", "the password itself; it is not recorded"});

Result<void> check_key(const std::string& key, const std::string& value, OperationKind operation) {
  SettingMap settings{{"method", "a/b"}, {"swapped", "1"}, {"value", "1"}, {"mismatch", "1"}};
  settings[key] = value;
  TRY_ASSIGN(const GrpcProfile profile, GrpcProfile::read(settings, operation));
  TRY(MessageTemplate::create(profile.write.request, operation, 0));
  TRY(MessageTemplate::create(profile.get.request, OperationKind::kGet, 0));
  return {};
}

constexpr RequestSyntax kRequests{
    .write_key = "method", .read_key = "read_method", .check = check_key};

bool is_denial(std::string_view words) {
  return words.starts_with("UNAUTHENTICATED") || words.starts_with("PERMISSION_DENIED") ||
         words.find("user name is empty") != std::string_view::npos ||
         (words.starts_with("INVALID_ARGUMENT") &&
          words.find("(login as ") != std::string_view::npos);
}

}  // namespace

extern constexpr Protocol kGrpcProtocol{.name = "grpc",
                                        .driver = &kGrpcDriver,
                                        .baseline = stub_baseline,
                                        .parse_addresses = parse_urls,
                                        .access = kAccess,
                                        .requests = &kRequests,
                                        .denies_access = is_denial,
                                        .client_cpu_us = 5.2,
                                        .confine_keys = confine_grpc_keys};

}  // namespace raftperf::drivers
