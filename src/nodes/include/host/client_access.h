// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <string>
#include <vector>

#include "base/result.h"
#include "host/host.h"

namespace raftperf::cluster {

/// Lets the first of several clients log in to the others, with a key made for one run.
///
/// A process on each machine removes the key when this object is destroyed, when the run's job ends
/// or when the lifetime is over, whichever comes first. So that does not depend on our survival.
class ClientAccess {
 public:
  /// The hosts must outlive this object. Without `others` it does nothing.
  ClientAccess(Host& first, std::vector<Host*> others);
  ClientAccess(const ClientAccess&) = delete;
  ClientAccess& operator=(const ClientAccess&) = delete;
  ClientAccess(ClientAccess&&) = delete;
  ClientAccess& operator=(ClientAccess&&) = delete;
  ~ClientAccess();

  Result<void> grant(std::chrono::seconds lifetime);

  /// Shell commands for the first client's job: its `ssh` uses the key, and its end removes it.
  [[nodiscard]] std::string job_prelude() const;

 private:
  Host* first_;
  std::vector<Host*> others_;
  std::string name_;  ///< The name of the key, and of its directory in ~/raftperf on each machine.
};

}  // namespace raftperf::cluster
