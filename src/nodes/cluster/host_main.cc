// SPDX-License-Identifier: Apache-2.0
#include "cluster/host_main.h"

#include <fmt/format.h>

#include "base/json_text.h"
#include "base/units.h"
#include "cluster/queries.h"
#include "host/event_program.h"
#include "host/keeper.h"
#include "host/local_fleet.h"
#include "host/requests.h"

namespace raftperf::cluster {

int host_main(int argc, char** argv, const std::filesystem::path& program) {
  const std::vector<std::string> words(argv, argv + argc);
  const std::string verb = words.empty() ? "" : words[0];
  if (verb == "keep" && argc == 2) {
    return keep_job(words[1]);
  }
  if (verb == "heal" && argc == 2) {
    return stand_by_to_heal(words[1]);
  }
  Result<int> status = 2;
  if (verb == "connect" && argc == 4) {
    const auto port = parse_digits<std::uint16_t>(words[3]);
    status = local_fleet_connect(words[1], {.host = words[2], .port = port.value_or(0)});
  } else if ((verb == "network" || verb == "machine") && argc == 2) {
    status = local_fleet_process(verb, words[1]);
  } else {
    const auto text = read_all(0, "standard input");
    const Json request = Json::parse(text ? *text : "", nullptr, false);
    const Jobs jobs(program.parent_path().parent_path() / "jobs", program);
    const Result<Json> given = is_cluster_query(verb) ? answer_cluster_query(verb, request, nullptr)
                                                      : answer(jobs, verb, request, nullptr);
    fmt::print("{}\n", json_text(given ? *given : Json{{"error", given.error()}}, -1));
    status = 0;
  }
  if (!status) {
    fmt::print(stderr, "{}\n", status.error());
  }
  return status ? *status : 1;
}

}  // namespace raftperf::cluster
