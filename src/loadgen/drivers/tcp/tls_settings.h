// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <array>

#include "drivers/protocol.h"

namespace raftperf::drivers {

/// The settings of TlsClient, followed by a protocol's own.
template <typename... More>
constexpr auto tls_settings_and(More... more) {
  return std::array{
      AccessSetting{"tls_ca", "file", "CA certificate of the servers, or system: the trust store"},
      AccessSetting{"tls_cert", "file", "client certificate"},
      AccessSetting{"tls_key", "file", "private key of the client certificate"},
      AccessSetting{"tls_server_name", "name",
                    "name in the servers' certificates, if not their address"},
      more...};
}

}  // namespace raftperf::drivers
