// SPDX-License-Identifier: Apache-2.0
#include "kubernetes/measure/preloaded_objects.h"

#include <algorithm>
#include <numeric>
#include <vector>

#include "kubernetes/measure/preload_progress.h"
#include "kubernetes/measure/stores.h"
#include "measure/node_logs.h"

namespace raftperf::run {
namespace {

Result<std::shared_ptr<load::Objects>> create_all(const SessionContext& context) {
  const load::Mix& mix = context.load.workload.mix;
  auto objects = std::make_shared<load::Objects>(mix);
  TRY_ASSIGN(const auto store, open_store(context));
  PreloadProgress progress(context, mix.objects(), "objects");
  for (std::size_t index = 0; index < mix.groups.size(); ++index) {
    const load::Group& group = mix.groups[index];
    for (std::uint64_t next = 0; next < group.objects;) {
      std::vector<std::uint64_t> keys(std::min(store->batch_size(group), group.objects - next));
      std::iota(keys.begin(), keys.end(), next);
      TRY_ASSIGN(const std::uint64_t revision, store->write(group, keys, 0));
      objects->preloaded(static_cast<std::uint16_t>(index), keys.size(), revision);
      next += keys.size();
      TRY(progress.add(keys.size()));
    }
  }
  return objects;
}

}  // namespace

Result<std::shared_ptr<load::Objects>> preload_objects(const SessionContext& context) {
  const auto created = create_all(context);
  return created ? created
                 : Error::unavailable("cannot preload the objects: " +
                                      without_known_credentials(context, created.error()));
}

}  // namespace raftperf::run
