// SPDX-License-Identifier: Apache-2.0
//
// Any bytes as a server's, after a greeting that lets calls begin: read whole and in two pieces
// they must end the same calls, each of them once, in the same way. If the session sends between
// the pieces, what it says may change what the rest means, and only "once" is left.
#include <algorithm>

#include "base/check.h"
#include "drivers/grpc/grpc_session.h"
#include "net/http2.h"

using namespace raftperf::drivers;

namespace {

constexpr std::uint32_t kCalls = 4;

struct Ended {
  std::uint64_t id;
  int status;
  std::string words;

  friend bool operator==(const Ended&, const Ended&) = default;
};

struct Outcome {
  std::vector<Ended> ended;
  bool broken = false;
};

enum class Sends : std::uint8_t { kAtTheEnd, kBetweenPieces };

void drain(GrpcSession& session) {
  while (!session.output().empty()) {
  }
}

Outcome read(std::span<const std::byte> first, std::span<const std::byte> second, Sends sends) {
  static const GrpcProfile profile = *GrpcProfile::read(
      {{"method", "a.B/C"}, {"swapped", "1"}, {"value", "2.1"}, {"mismatch", "3.2.1"}},
      raftperf::load::OperationKind::kCompareAndSet);
  Outcome outcome;
  GrpcSession session({{":method", "POST"}, {":scheme", "http"}}, [&](const GrpcReply& reply) {
    const auto completion = profile.completion(reply);
    outcome.ended.push_back({completion.id.bits(), reply.status, std::string(reply.message)});
  });
  std::vector<std::byte> greeting;
  raftperf::net::http2::put_greeting(greeting);
  session.receive(greeting);
  constexpr std::array<std::byte, 8> kMessage{};
  for (std::uint32_t i = 0; i < kCalls; ++i) {
    CHECK(session.takes_calls());
    CHECK(session.submit(raftperf::load::OperationId(i, 1), profile.write, kMessage));
    drain(session);
  }
  for (const auto piece : {first, second}) {
    if (session.problem().empty()) {
      session.receive(piece);
    }
    if (sends == Sends::kBetweenPieces) {
      drain(session);
    }
  }
  drain(session);
  // What comes after the end of the last call on a connection that the server ends is nobody's.
  outcome.broken = !session.problem().empty() && !session.is_over();
  return outcome;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (size < 2) {
    return 0;
  }
  // The first byte says where the second piece begins.
  const std::span bytes(reinterpret_cast<const std::byte*>(data + 1), size - 1);
  const std::size_t cut = data[0] * bytes.size() / 256;
  const Outcome whole = read(bytes, {}, Sends::kAtTheEnd);
  const Outcome pieces = read(bytes.first(cut), bytes.subspan(cut), Sends::kAtTheEnd);
  const Outcome talking = read(bytes.first(cut), bytes.subspan(cut), Sends::kBetweenPieces);
  CHECK_EQ(whole.broken, pieces.broken);
  if (!whole.broken) {
    CHECK(whole.ended == pieces.ended);
  }
  for (const Outcome& outcome : {whole, pieces, talking}) {
    for (const Ended& each : outcome.ended) {
      CHECK_EQ(std::count_if(outcome.ended.begin(), outcome.ended.end(),
                             [&](const Ended& other) { return other.id == each.id; }),
               1);
    }
  }
  return 0;
}
