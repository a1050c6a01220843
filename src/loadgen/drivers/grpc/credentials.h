// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <map>
#include <string>

#include "base/result.h"

namespace raftperf::drivers {

struct Credentials {
  std::string user;  ///< Empty: no login.
  std::string password;

  /// Removes `user`, `password` and `password_file` from the settings, and reads that file.
  static Result<Credentials> take(std::map<std::string, std::string>& settings);
};

}  // namespace raftperf::drivers
