// SPDX-License-Identifier: Apache-2.0
#include "measure/read_back.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/numbers.h"
#include "drivers/http/http_message.h"
#include "drivers/key_value.h"
#include "drivers/protocol.h"

namespace raftperf::run {
namespace {

constexpr std::uint64_t kValuesReadMax = 1000;
constexpr std::uint64_t kBytesReadMax = 64U << 20U;

struct ValueSample {
  std::uint64_t intact = 0;
  std::vector<std::uint64_t> changed{};  ///< The numbers of those writes.
};

/// At most `count` of the numbers, evenly spread.
KeyPass spread_over(NumberRun numbers, std::uint64_t count) {
  const std::uint64_t all = numbers.end - numbers.first;
  std::uint64_t stride = (all + count - 1) / count;
  while (stride % 2 == 0 || stride % 5 == 0) {  // Or it could miss every tenth write.
    ++stride;
  }
  return {.first = numbers.first,
          .count = (all + stride - 1) / stride,
          .stride = stride,
          .read = true,
          .outlasts_stop = true};
}

std::uint64_t digest_of_write(const load::Operation& write, bool is_text) {
  std::string value(write.value_size, '\0');
  if (is_text) {
    drivers::write_letters(write, value.data(), value.size());
  } else {
    load::write_payload(write, std::as_writable_bytes(std::span(value)));
  }
  return drivers::digest_of(value, value.size());
}

void judge_sample(const ValueSample& sample, bool is_templated,
                  record::VerificationRecord& record) {
  const std::size_t end = std::min(record.detail.find(';'), record.detail.size());
  if (sample.changed.empty()) {
    record.detail.insert(end, sample.intact == 0
                                  ? ""
                                  : fmt::format(", and {} read back as they were sent",
                                                report::count_text(sample.intact)));
  } else if (sample.intact == 0 && is_templated) {  // The description may store another form.
    record.detail += "; contents not checked, since no read returns {value}";
  } else {
    const std::string first = std::to_string(std::ranges::min(sample.changed));
    record.violations.push_back(
        {.kind = "corrupted", .nodes = {}, .count = sample.changed.size(), .numbers = first});
    record.status = VerificationStatus::kFailed;
    record.detail =
        fmt::format("{} of {} values that were read back differ from what was sent, first no. {}",
                    sample.changed.size(), sample.changed.size() + sample.intact, first);
  }
}

}  // namespace

void read_back(RunPlan plan, const SentStream& sent, std::string_view protocol,
               const drivers::DriverFactory& factory, const Signals& signals,
               record::VerificationRecord& record) {
  const std::uint32_t size = plan.workload.value_size;
  if (size == 0 || sent.run.empty()) {
    return;
  }
  plan.driver.digests_values = true;
  const bool is_templated = drivers::protocol_named(protocol).is_templated();
  const std::uint64_t for_each_worker =
      std::max<std::uint64_t>(1, std::min(kValuesReadMax, kBytesReadMax / size) / sent.run.size());
  ValueSample sample;
  for (const load::SentWrites& worker : sent.run) {
    if (worker.numbers.first == worker.numbers.end) {
      continue;
    }
    KeyPass pass = spread_over(worker.numbers, for_each_worker);
    pass.done = [&](const load::Operation& read, const load::Completion& found, load::TimePoint,
                    load::TimePoint) {
      load::Operation write;
      write.value_size = size;
      write.value = read.key;
      write.stream = sent.id;
      if (found.missing) {  // The lists have shown that it may be.
        return;
      }
      if (found.value == digest_of_write(write, is_templated)) {
        ++sample.intact;
      } else {
        sample.changed.push_back(read.key);
      }
    };
    if (!visit_keys(plan, factory, signals, pass)) {
      break;  // As for a description without reads.
    }
  }
  judge_sample(sample, is_templated, record);
}

}  // namespace raftperf::run
