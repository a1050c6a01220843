// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <functional>

#include "drivers/status_probe.h"

namespace raftperf::cluster {

/// Probes that read the page named in `[leader]`, or else the status document.
Result<Probes> make_http_probes(const StatusSource& source, const Endpoints& endpoints);

/// An HTTP resource that shows a node's status.
struct StatusPage {
  std::string path;
  std::function<Result<NodeStatus>(std::string_view body)> parse;
};

/// Like `make_http_probes`, with a page to use if the first one is not found.
Probes make_page_probes(const StatusSource& source, const Endpoints& endpoints,
                        const StatusPage& fallback);

}  // namespace raftperf::cluster
