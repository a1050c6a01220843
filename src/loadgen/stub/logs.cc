// SPDX-License-Identifier: Apache-2.0
#include "stub/logs.h"

#include <fcntl.h>
#include <fmt/format.h>

#include <cstring>
#include <fstream>
#include <nlohmann/json.hpp>

#include "base/files.h"
#include "base/json_text.h"

namespace raftperf::stub {

std::string to_json(const Counters& counters) {
  nlohmann::ordered_json answered;
  for (std::size_t i = 0; i < counters.answered.size(); ++i) {
    answered[std::string(wire::to_string(static_cast<wire::Status>(i)))] = counters.answered[i];
  }
  const nlohmann::ordered_json json{
      {"received", counters.received},
      {"received_appends", counters.received_appends},
      {"received_compare_and_sets", counters.received_compare_and_sets},
      {"received_gets", counters.received_gets},
      {"received_puts", counters.received_puts},
      {"received_get_values", counters.received_get_values},
      {"follower_reads", counters.follower_reads},
      {"applied", counters.applied},
      {"answered", answered},
      {"dropped", counters.dropped},
      {"held", counters.held},
      {"acknowledged_without_apply", counters.acknowledged_without_apply},
      {"closed_without_answer", counters.closed_without_answer},
      {"answers_lost", counters.answers_lost},
      {"pending", counters.pending},
      {"hellos", counters.hellos},
      {"status_requests", counters.status_requests},
      {"transfers", counters.transfers},
      {"connections_accepted", counters.connections_accepted},
      {"connections_closed", counters.connections_closed},
      {"connections_malformed", counters.connections_malformed},
      {"receive_calls", counters.receive_calls},
      {"send_calls", counters.send_calls},
      {"frames_received", counters.frames_received},
      {"frames_sent", counters.frames_sent},
      {"bytes_received", counters.bytes_received},
      {"bytes_sent", counters.bytes_sent},
      {"dumps", counters.dumps},
  };
  return json_text(json) + "\n";
}

Result<void> write_counters(const Counters& counters, const std::string& path) {
  return write_file(path, to_json(counters));
}

namespace {

struct Header {
  char magic[8] = {'R', 'A', 'F', 'T', 'A', 'R', 'R', 'V'};
  std::uint32_t version = 1;
  std::uint32_t record_size = sizeof(Arrival);
};
static_assert(sizeof(Header) == 16);

}  // namespace

ArrivalLog::ArrivalLog(FileDescriptor file, std::string path)
    : file_(std::move(file)),
      path_(std::move(path)),
      buffer_(std::make_unique<Arrival[]>(kBufferRecords)) {}

Result<ArrivalLog> ArrivalLog::create(const std::string& path) {
  FileDescriptor file(::open(path.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0644));
  if (!file.valid()) {
    return system_error(path);
  }
  ArrivalLog log(std::move(file), path);
  const Header header;
  log.write_bytes(&header, sizeof header);
  TRY(log.flush());
  return log;
}

Result<void> ArrivalLog::flush() {
  write_out();
  if (failure_ != 0) {
    return system_error(path_, failure_);
  }
  return {};
}

void ArrivalLog::write_out() noexcept {
  write_bytes(buffer_.get(), used_ * sizeof(Arrival));
  used_ = 0;
}

void ArrivalLog::write_bytes(const void* data, std::size_t size) noexcept {
  if (failure_ == 0) {
    failure_ = write_all(file_.get(), {static_cast<const char*>(data), size});
  }
}

Result<std::vector<Arrival>> read_arrival_log(const std::string& path) {
  std::ifstream file(path, std::ios::binary);
  Header header;
  const Header expected;
  if (!file.read(reinterpret_cast<char*>(&header), sizeof header) ||
      std::memcmp(&header, &expected, sizeof header) != 0) {
    return Error::invalid("{}: not an arrival log", path);
  }
  std::vector<Arrival> arrivals;
  for (Arrival arrival; file.read(reinterpret_cast<char*>(&arrival), sizeof arrival);) {
    arrivals.push_back(arrival);
  }
  if (file.gcount() != 0) {
    return Error::invalid("{}: ends within a record", path);
  }
  return arrivals;
}

}  // namespace raftperf::stub
