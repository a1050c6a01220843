// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"

namespace raftperf::sweep {

/// In which order the points of a block (one system, one repeat) are measured. The blocks of
/// a repeat are always shuffled, so that no system has the quiet hour for itself.
enum class Order : std::uint8_t { kShuffled, kUp, kDown, kUpDown };

/// What a plan says about one option.
struct Setting {
  std::string option;               ///< As the flag has it, with dashes.
  std::vector<std::string> values;  ///< Each is measured.
  bool varies = false;              ///< Written as a list, be it of one value.
  std::size_t line = 0;             ///< In the file; 0: given by a flag.
};

struct SystemPlan {
  std::string system;
  std::vector<Setting> settings;  ///< In the order of the table of options; each option once.
  std::string description{};      ///< The path of its description; empty for a shipped system.
  std::string public_knobs{};     ///< See `record::public_knobs`.

  /// What `find_system` takes.
  [[nodiscard]] const std::string& argument() const {
    return description.empty() ? system : description;
  }
};

/// A plan as written: which systems, with which options, how often.
struct Plan {
  std::vector<SystemPlan> systems;
  std::uint64_t repeats = 1;
  Order order = Order::kShuffled;
  bool stops_at_client_limit = false;  ///< See `analysis::client_limits_of`.
  bool stops_at_group_limit = false;   ///< See `analysis::GroupCurve::ends_before`.
};

/// A system that is named by the path of its description.
struct Described {
  std::string system;
  std::string description;
};

struct PlanText {
  std::string file;
  std::string text;
};

/// What the reader of a plan has to know about the rest of the tool.
struct Vocabulary {
  std::vector<std::string> systems;
  std::vector<std::string> built;  ///< What "built" means: what can be started here, no floor.
  /// In a plan with groups, "built" means only those of them that are also here, if there are any.
  std::vector<std::string> with_groups{};
  /// Resolves an entry of `systems` that is a path. None: paths are not allowed.
  std::function<Result<Described>(const std::string&)> describe{};
  /// Finds the plan that `extends` names, which is given "" if there is no such key. An empty file
  /// means no plan. None: plans cannot be extended.
  std::function<Result<PlanText>(const std::string&)> base{};
};

/// Whether this names a description by its path instead of a shipped system.
bool is_path(std::string_view system);

/// Reads a plan (docs/WORKLOADS.md has the format). Every value is checked as the flag of the
/// same name would be. The error is one line: file, line, key, what is allowed, an example.
Result<Plan> parse_plan(std::string_view text, const std::string& file,
                        const Vocabulary& vocabulary);

/// Gives one option one value for every system, whatever the plan says: a flag wins.
/// REQUIRES: an option of the table and a value that its check takes.
void override_option(Plan& plan, const std::string& option, const std::string& value);
void override_option(SystemPlan& system, const std::string& option, const std::string& value);

/// One run of a sweep.
struct Point {
  struct Value {
    std::string option;  ///< As the flag has it.
    std::string text;
    std::size_t line = 0;  ///< Of the plan; 0: given by a flag.

    friend bool operator==(const Value&, const Value&) = default;
  };

  std::string system;
  std::vector<Value> values;
  std::string conditions;  ///< The above for people: "libraft-open-5000-burst-10".
  std::uint64_t repeat = 1;
  std::string redacted_set{};    ///< Its `set` without credentials, unlike that of any other value.
  std::string redacted_flags{};  ///< The same for its `server-flags`.
  std::string direction;         ///< up or down, where the order is a ramp; else empty.
  bool checks_drift = false;     ///< It only repeats the first point.
  // As in its plan.
  bool stops_at_client_limit = false;
  bool stops_at_group_limit = false;

  /// Of its folder, and what tells it from every other point of the sweep:
  /// "libraft-open-5000-burst-10-r1".
  [[nodiscard]] std::string name() const;
};

/// Every point in the order in which they are to be measured. With more than one, the
/// first comes once more at the end, as one repeat more, unless the order ends there
/// anyway or the plan stops at a group limit: the difference between the two is the machine's
/// drift.
///
/// The same for the same plan and seed, on any machine. An error if two points would have
/// one name, or one a name that no file system takes.
Result<std::vector<Point>> points_in_order(const Plan& plan, std::uint64_t seed);

}  // namespace raftperf::sweep
