// SPDX-License-Identifier: Apache-2.0
#include "host/requests.h"

#include <fmt/format.h>

namespace raftperf::cluster {

Result<Json> answer(const Jobs& jobs, const std::string& verb, const Json& request,
                    const Interrupted& interrupted) {
  try {
    if (verb == "jobs") {
      return jobs.list();
    }
    if (verb == "tidy") {
      Json removed = jobs.tidy();
      return Json{{"removed", std::move(removed)}, {"jobs", jobs.list()}};
    }
    if (verb == "start" || verb == "launch" || verb == "ready") {
      const auto spec = job_from_json(request);
      if (!spec) {
        return Error::unsupported("the job was sent by another version");
      }
      if (verb == "launch") {
        return jobs.launch(*spec);
      }
      return verb == "start" ? jobs.start(*spec, interrupted)
                             : jobs.await_ready(*spec, 0, interrupted);
    }
    const std::string name = request.at("name");
    if (verb == "stop") {
      return request.contains("run_token")
                 ? jobs.stop(name, request.at("run_token").get<std::uint64_t>())
                 : jobs.stop(name);
    }
    if (verb == "order") {
      return jobs.order(name, request.at("order"), interrupted);
    }
    if (verb == "signal") {
      return jobs.signal(name, request.at("signal"));
    }
    if (verb == "follow") {
      return jobs.follow(name, request.at("offset"));
    }
    if (verb == "tail") {
      return jobs.tail(name, request.at("lines"));
    }
    return Error::unsupported("unknown host request '{}'", verb);
  } catch (const Json::exception& error) {
    return Error::unsupported("the request was sent by another version: {}", error.what());
  }
}

}  // namespace raftperf::cluster
