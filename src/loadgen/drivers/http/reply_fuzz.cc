// SPDX-License-Identifier: Apache-2.0
//
// Any bytes as a server's: read whole and in two pieces they must mean the same, and a
// head that was learned must mean what parsing it again does.
#include "base/check.h"
#include "drivers/http/http_message.h"

using namespace raftperf::drivers;

namespace {

struct Outcome {
  ReplyReader::Result result;
  HttpReply reply;
};

Outcome read(ReplyReader& reader, KnownHead& known, std::string_view first,
             std::string_view second) {
  Outcome outcome{};
  outcome.result = reader.read(first, known, outcome.reply);
  if (outcome.result == ReplyReader::Result::kNeedMore && !second.empty()) {
    outcome.result = reader.read(second, known, outcome.reply);
  }
  if (outcome.result == ReplyReader::Result::kNeedMore) {
    outcome.result = reader.finish(outcome.reply);
  }
  return outcome;
}

void check_same(const Outcome& a, const Outcome& b) {
  CHECK_EQ(a.result, b.result);
  if (a.result == ReplyReader::Result::kReply) {
    CHECK_EQ(a.reply.status, b.reply.status);
    CHECK_EQ(std::string(a.reply.body), std::string(b.reply.body));
    CHECK_EQ(a.reply.keep_alive, b.reply.keep_alive);
  }
}

const HttpProfile kProfile{.ok = {.text = "Ok"},
                           .mismatch = {.text = "swapped"},
                           .not_leader = {.text = "Forward"},
                           .value = "\"value\":",
                           .leader = "\"leader_id\":"};

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  static const ReplyMeaning meaning(kProfile, {{.host = "127.0.0.1", .port = 1}});
  if (size < 2) {
    return 0;
  }
  // The first byte says where the second piece begins, and whether it answers a HEAD.
  const std::string_view text(reinterpret_cast<const char*>(data + 1), size - 1);
  const std::size_t cut = 1 + (data[0] >> 1U) * (text.size() - 1) / 127;
  const bool to_head = (data[0] & 1U) != 0;
  ReplyReader reader(to_head);
  ReplyReader other(to_head);
  ReplyReader third(to_head);
  KnownHead known;
  KnownHead nothing;
  const Outcome whole = read(reader, known, text, {});
  const Outcome pieces = read(other, nothing, text.substr(0, cut), text.substr(cut));
  // A reply that is over in the first piece leaves the second for the next one.
  if (cut == text.size() || pieces.result != ReplyReader::Result::kReply ||
      whole.result == ReplyReader::Result::kReply) {
    check_same(whole, pieces);
  }
  check_same(whole, read(third, known, text, {}));
  if (whole.result == ReplyReader::Result::kReply) {
    (void)meaning.completion(whole.reply);
  }
  return 0;
}
