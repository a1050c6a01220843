// SPDX-License-Identifier: Apache-2.0
#include "kubernetes/measure/objects_hook.h"

#include <algorithm>
#include <numeric>
#include <vector>

#include "kubernetes/measure/object_check.h"
#include "kubernetes/measure/preload_progress.h"
#include "kubernetes/measure/stores.h"
#include "kubernetes/record/sizing.h"
#include "measure/node_logs.h"
#include "measure/replica_access.h"

namespace raftperf::run {
namespace {

class ObjectsHook final : public SessionHook {
 public:
  ObjectsHook(SessionState& state, SharedObjects shared)
      : state_(state), shared_(std::move(shared)) {}

  Result<void> cluster_ready() override {
    const auto created = create_all();
    return created ? created : Error{"cannot preload the objects: " + redacted(created.error())};
  }

  void after_verification(const RunResult& /*result*/, load::Surroundings& surroundings) override {
    if (const auto eviction = analysis::find_eviction(state_.record)) {
      surroundings.observed.push_back(*eviction);
    }
  }

  std::optional<record::CheckRecord> check_data(const RunResult& /*result*/,
                                                load::Surroundings& /*surroundings*/) override {
    return why_not_verified(state_).empty()
               ? std::optional(check_objects(state_, *shared_->objects))
               : std::nullopt;
  }

 private:
  Result<void> create_all() {
    const load::Mix& mix = state_.load.workload.mix;
    const auto objects = std::make_shared<load::Objects>(mix);
    TRY_ASSIGN(const auto store, open_store(state_));
    PreloadProgress progress(state_, mix.objects(), "objects");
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
    shared_->objects = objects;
    state_.load.add_hook = [objects](load::WorkerOptions& worker) {
      if (!worker.workload.mix.empty()) {
        worker.hook = load::Objects::hook(objects, worker.slots);
      }
    };
    return {};
  }

  [[nodiscard]] std::string redacted(const std::string& text) const {
    return without_known_credentials(state_, text);
  }

  SessionState& state_;
  SharedObjects shared_;
};

}  // namespace

std::unique_ptr<SessionHook> make_objects_hook(SessionState& state, const SharedObjects& shared) {
  return state.load.workload.mix.empty() ? nullptr : std::make_unique<ObjectsHook>(state, shared);
}

}  // namespace raftperf::run
