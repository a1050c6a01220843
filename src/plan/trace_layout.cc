// SPDX-License-Identifier: Apache-2.0
#include "plan/trace_layout.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <sstream>

#include "base/units.h"
#include "plan/column_names.h"

namespace raftperf::run {
namespace {

using namespace std::chrono_literals;

/// Whether it has numbers, which do not merely count the rows.
bool holds_quantities(const TraceColumn& column, const std::vector<Cells>& sample) {
  std::vector<double> numbers;
  for (const Cells& row : sample) {
    std::string cell = column.cell_of(row);
    std::erase(cell, ',');
    if (const auto number = parse_digits<double>(cell.substr(0, cell.find_first_of(" KkM")))) {
      numbers.push_back(*number);
    }
  }
  const auto skips = [](double a, double b) { return b != a + 1; };
  return rate_unit_of(column.name) || std::ranges::adjacent_find(numbers, skips) != numbers.end();
}

/// Samples are at least 100 ms apart, and at even distances or in whole seconds.
bool may_be_samples(TraceTable table, const TraceColumn& column) {
  constexpr std::size_t kLookedAt = 200;
  std::set<load::Duration> times;
  for (auto row = table.next(); row && times.size() < kLookedAt; row = table.next()) {
    if (const auto time = column.time_of(*row)) {
      times.insert(time->value);
    }
  }
  if (times.size() < 2) {
    return false;
  }
  std::vector<load::Duration> gaps;
  std::transform(std::next(times.begin()), times.end(), times.begin(), std::back_inserter(gaps),
                 std::minus());
  std::ranges::sort(gaps);
  const load::Duration usual = gaps[gaps.size() / 2];
  const auto near = std::ranges::count_if(
      gaps, [usual](load::Duration gap) { return std::chrono::abs(gap - usual) <= usual / 20; });
  return (usual >= 100ms && 5 * near >= 4 * std::ssize(gaps)) ||
         std::ranges::all_of(gaps, [](load::Duration gap) { return gap % 1s == 0s; });
}

Result<void> check_zones(TraceTable table, const TraceColumns& columns, const TraceColumn& times) {
  const Cells first = table.next().value();
  const auto zones = std::ranges::find_if(columns, [&](const TraceColumn& each) {
    const std::string words = column_words(each.name);
    const std::string cell = each.cell_of(first);
    return words == "tz" || words == "timezone" || words == "time zone" ||
           (cell.find_first_of("+-") == 0 && cell.size() > 4 &&
            is_timestamp("2000-01-01 00:00:00" + cell));
  });
  if (zones == columns.end() || !is_timestamp(times.cell_of(first) + "+01:00")) {
    return {};
  }
  for (auto row = table.next(); row; row = table.next()) {
    if (times.time_of(*row) && zones->cell_of(*row) != zones->cell_of(first)) {
      return Error{
          "its offsets from UTC change, but have a column of their own; append them to the times, "
          "as in 2026-01-31 18:17:03+01:00"};
    }
  }
  return {};
}

class LayoutFinder {
 public:
  LayoutFinder(const TraceTable& table, const TraceForm& form, bool is_day_first)
      : table_(table),
        form_(form),
        sample_(sample_of(table)),
        columns_(columns_in(table.header(), sample_)) {
    for (TraceColumn& column : columns_) {
      column.is_day_first = is_day_first;
    }
  }

  [[nodiscard]] Result<TraceLayout> find() const {
    if (columns_.empty()) {
      return Error{"its rows have only comments"};
    }
    const auto named = columns_named();
    const bool names_rates = !form_.meaning && named && !named->empty() &&
                             std::ranges::all_of(*named, [](const TraceColumn& each) {
                               return rate_unit_of(each.name).has_value();
                             });
    if (form_.meaning >= Meaning::kRates || names_rates) {
      return named ? series(*named) : Error{named.error()};
    }
    if (!form_.time.empty() || !form_.series.empty()) {
      return Error{
          "--arrival-time and --arrival-series need --arrival-as rates, counts or counter"};
    }
    return operations();
  }

 private:
  using Meaning = TraceForm::Meaning;

  [[nodiscard]] Result<TraceColumns> columns_named() const {
    if (const auto one = column_named(form_.column, columns_, ""); one && !form_.column.empty()) {
      return TraceColumns{*one};
    }
    TraceColumns named;
    std::istringstream names(form_.column);
    for (std::string name; std::getline(names, name, ',');) {
      TRY_ASSIGN(named.emplace_back(), column_named(name, columns_, "--arrival-column"));
      if (std::ranges::count(named, named.back().index, &TraceColumn::index) > 1) {
        return Error{fmt::format("--arrival-column names {} twice", named.back().label())};
      }
    }
    return named;
  }

  [[nodiscard]] TraceColumns quantities_beside(const std::optional<TraceColumn>& times) const {
    TraceColumns found = columns_;
    std::erase_if(found, [&](const TraceColumn& each) {
      return (times && each.index == times->index) || !holds_quantities(each, sample_);
    });
    return found;
  }

  [[nodiscard]] Result<TraceLayout> operations() const {
    TRY_ASSIGN(TraceColumn times,
               form_.column.empty()
                   ? find_time_column(columns_, sample_.front(), "--arrival-column")
                   : column_named(form_.column, columns_, "--arrival-column"));
    const TraceColumns quantities = form_.meaning ? TraceColumns() : quantities_beside(times);
    const auto rates = std::ranges::find_if(
        quantities, [](const TraceColumn& each) { return rate_unit_of(each.name).has_value(); });
    if (rates != quantities.end() && columns_.size() == 2 && form_.column.empty()) {
      return series({*rates});
    }
    times.unit = form_.unit ? form_.unit : times.unit;
    if (rates != quantities.end() || (!quantities.empty() && may_be_samples(table_, times))) {
      return Error{fmt::format(
          "each row may be a rate, a count or one operation; add --arrival-as rates, counts or "
          "counter with --arrival-column {}, or --arrival-as times",
          (rates != quantities.end() ? *rates : quantities.front()).label())};
    }
    if (form_.meaning != Meaning::kGaps && time_name(times.name).value_or(TimeName()).is_gap) {
      return Error{fmt::format("column {} has no times; add --arrival-as gaps", times.label())};
    }
    TRY(times.check_unit(sample_.front(), form_.meaning
                                              ? "--arrival-unit ms"
                                              : "--arrival-unit ms, with --arrival-as "
                                                "gaps, rates or counts unless they are times"));
    TRY(check_zones(table_, columns_, times));
    return TraceLayout(times);
  }

  /// `taken` are the columns that have another meaning.
  [[nodiscard]] Result<std::optional<TraceColumn>> times_of_series(
      const TraceColumns& taken) const {
    TraceColumns others = columns_;
    std::erase_if(others, [&taken](const TraceColumn& each) {
      return std::ranges::count(taken, each.index, &TraceColumn::index) > 0;
    });
    if (form_.time.empty() && (others.empty() || columns_.size() == 1)) {
      return std::optional<TraceColumn>();
    }
    const std::size_t colon = form_.time.rfind(':');
    const auto unit =
        colon == std::string::npos ? std::nullopt : parse_time_unit(form_.time.substr(colon + 1));
    TRY_ASSIGN(TraceColumn times,
               form_.time.empty() ? find_time_column(others, sample_.front(), "--arrival-time")
                                  : column_named(unit ? form_.time.substr(0, colon) : form_.time,
                                                 others, "--arrival-time"));
    times.unit = unit ? unit : times.unit;
    TRY(times.check_unit(sample_.front(), fmt::format("--arrival-time {}:ms", times.index + 1)));
    TRY(check_zones(table_, columns_, times));
    return std::optional(times);
  }

  /// Without `values`, there must be only one column that can have them.
  [[nodiscard]] Result<TraceLayout> series(const TraceColumns& values) const {
    SeriesLayout layout{.meaning = form_.meaning.value_or(Meaning::kRates),
                        .values = values,
                        .allows_holes = form_.meaning.has_value()};
    TraceColumns taken = values;
    if (!form_.series.empty()) {
      TRY_ASSIGN(layout.series, column_named(form_.series, columns_, "--arrival-series"));
      taken.push_back(layout.series.value());
    }
    TRY_ASSIGN(layout.times, times_of_series(taken));
    if (values.empty()) {
      layout.values = columns_;
      std::erase_if(layout.values, [&](const TraceColumn& each) {
        return (layout.times && each.index == layout.times->index) ||
               (columns_.size() > 2 && !holds_quantities(each, sample_));
      });
      if (layout.values.size() != 1) {
        return Error{"cannot tell which columns have the values; name them with --arrival-column"};
      }
    }
    TRY(set_units(layout));
    return TraceLayout(layout);
  }

  [[nodiscard]] Result<void> set_units(SeriesLayout& layout) const {
    const bool are_rates = layout.meaning == Meaning::kRates;
    if (!are_rates && form_.unit && layout.times) {
      return Error{"its times say how long each row lasts; leave out --arrival-unit"};
    }
    layout.row_length = are_rates ? 1s : form_.unit.value_or(1s);
    for (TraceColumn& column : layout.values) {
      column.unit = !are_rates ? 1s : form_.unit ? form_.unit : rate_unit_of(column.name);
      if (!column.unit && !is_plain_name(column.name)) {
        return Error{fmt::format(
            "the unit of column {} is not known; add the time per which it counts, as in "
            "--arrival-unit s or 5min, or use --arrival-as counts or counter",
            column.label())};
      }
    }
    return {};
  }

  const TraceTable& table_;
  const TraceForm& form_;
  std::vector<Cells> sample_;
  TraceColumns columns_;
};

}  // namespace

Result<TraceLayout> layout_of(const TraceTable& table, const TraceForm& form, bool is_day_first) {
  return LayoutFinder(table, form, is_day_first).find();
}

}  // namespace raftperf::run
