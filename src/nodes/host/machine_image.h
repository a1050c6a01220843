// SPDX-License-Identifier: Apache-2.0
//
// A root file system of its own for a machine of a local fleet.
#pragma once

#include <filesystem>

#include "base/result.h"

namespace raftperf::cluster {

/// An error if machines cannot start from this directory.
Result<void> check_image(const std::filesystem::path& image);

/// Makes an in-memory overlay of `image` the root directory. It has no disk devices, and kernel
/// settings are read-only. `mount_point` is any existing directory outside the image.
/// REQUIRES: private mount, PID and network namespaces.
Result<void> enter_image(const std::filesystem::path& image,
                         const std::filesystem::path& mount_point);

/// Keeps programs started from now on, even as root, from mounting, creating devices, loading
/// modules, setting the clock or rebooting.
Result<void> drop_host_capabilities();

}  // namespace raftperf::cluster
