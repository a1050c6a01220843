// SPDX-License-Identifier: Apache-2.0
//
// Any bytes as a stream, of a server and of a client: nothing that is read may lie outside of
// its frame.
#include <algorithm>

#include "base/check.h"
#include "net/baidu_std.h"

using namespace raftperf::net::baidu;

namespace {

template <class Bytes>
void expect_within(const Frame& frame, const Bytes& bytes) {
  const auto* begin = reinterpret_cast<const std::byte*>(bytes.data());
  const std::byte* first = std::min(frame.head.data(), frame.rest.data());
  CHECK(bytes.empty() ||
        (begin >= first && begin + bytes.size() <= frame.rest.data() + frame.rest.size()));
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const auto input = std::as_bytes(std::span(data, size));
  std::size_t at = 0;
  Frame frame;
  while (parse_frame(input.subspan(at), 64 * 1024, frame) == FrameResult::kWhole) {
    at += frame.size();
    CHECK(at <= size);
    if (Answer answer; read(frame, answer) == nullptr) {
      expect_within(frame, answer.error_text);
      expect_within(frame, answer.redirect);
    }
    if (Request request; read(frame, request) == nullptr && request.command) {
      expect_within(frame, *request.command);
    }
  }
  return 0;
}
