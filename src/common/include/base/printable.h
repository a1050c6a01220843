// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>
#include <string_view>

namespace raftperf::cluster {

/// What a server said, as it may stand in a record and on a terminal: valid UTF-8 on one line. A
/// blank replaces each control character, and each byte that is no UTF-8.
std::string printable(std::string_view foreign);

}  // namespace raftperf::cluster
