// SPDX-License-Identifier: Apache-2.0
#include "kubernetes/measure/objects_hook.h"

#include "config/secrets.h"
#include "kubernetes/measure/object_check.h"
#include "kubernetes/measure/stores.h"
#include "measure/room.h"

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

  std::string clean_up() override {
    const std::uint64_t leases = shared_->objects ? shared_->objects->leases() : 0;
    if (leases == 0) {
      return "";
    }
    const auto store = open_store(state_);
    const auto revoked = store ? (*store)->revoke_leases(leases) : Error{store.error()};
    return revoked ? "" : "leases, which expire within 61 minutes: " + redacted(revoked.error());
  }

 private:
  Result<void> create_all() {
    const load::Mix& mix = state_.load.workload.mix;
    const auto objects = std::make_shared<load::Objects>(mix);
    TRY_ASSIGN(const auto store, open_store(state_));
    std::uint64_t done = 0;
    auto shown = std::chrono::steady_clock::now();
    for (std::size_t index = 0; index < mix.groups.size(); ++index) {
      for (std::uint64_t next = 0; next < mix.groups[index].objects;) {
        if (state_.load_signals->stopping()) {
          return Error{"interrupted"};
        }
        TRY_ASSIGN(const auto batch, store->create(mix.groups[index], next));
        objects->preloaded(static_cast<std::uint16_t>(index), batch.objects, batch.revision);
        next += batch.objects;
        done += batch.objects;
        if (const auto now = std::chrono::steady_clock::now();
            now - shown >= std::chrono::seconds(1) || done == mix.objects()) {
          shown = now;
          state_.callbacks.step(preload_progress(done, mix.objects(), "objects"));
        }
      }
    }
    shared_->objects = objects;
    state_.load.add_hook = [objects](load::WorkerOptions& worker) {
      if (!worker.workload.mix.empty()) {
        worker.hook = load::Objects::hook(objects, worker.slots);
      }
    };
    state_.check_stored = [&state = state_, objects](const record::SafetyEvidence& replicas) {
      check_objects(state, *objects, replicas);
    };
    return {};
  }

  [[nodiscard]] std::string redacted(const std::string& text) const {
    return record::without_credentials(text, state_.load.driver.settings);
  }

  SessionState& state_;
  SharedObjects shared_;
};

}  // namespace

std::unique_ptr<SessionHook> make_objects_hook(SessionState& state, const SharedObjects& shared) {
  return state.load.workload.mix.empty() ? nullptr : std::make_unique<ObjectsHook>(state, shared);
}

}  // namespace raftperf::run
