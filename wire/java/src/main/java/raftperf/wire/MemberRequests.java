// SPDX-License-Identifier: Apache-2.0
package raftperf.wire;

import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import raftperf.wire.Replies.Outcome;
import raftperf.wire.Request.Kind;

/** Answers the requests of SPEC.md, section 8, on the connection's own thread. */
final class MemberRequests {
  // After so long the client is told busy, and the change goes on.
  private static final long PATIENCE_MS = 400;

  private MemberRequests() {}

  static void answer(Connection from, Request request, Raft raft, Options options, int hint) {
    if (!(raft instanceof Reconfigurable library)) {
      from.reply(withFixedMembers(request));
    } else if (request.kind() == Kind.MEMBERS) {
      Members members = library.members();
      from.reply(replies -> replies.members(request.id(), members));
    } else if (raft.isLeader()) {
      from.reply(change(request, library, options));
    } else {
      from.reply(replies -> replies.notLeader(request.kind(), request.id(), hint));
    }
  }

  private static Consumer<Replies> withFixedMembers(Request request) {
    Members none = new Members(Set.of(), Set.of(), Set.of(), false);
    return request.kind() == Kind.MEMBERS ? replies -> replies.members(request.id(), none)
        : replies -> replies.error(request.kind(), request.id(), "this server has fixed members");
  }

  private static Consumer<Replies> change(Request request, Reconfigurable raft, Options options) {
    boolean isCommitted;
    try {
      isCommitted = raft.change(Change.read(request.body(), options.nodes().size()))
          .get(PATIENCE_MS, TimeUnit.MILLISECONDS);
    } catch (TimeoutException | InterruptedException e) {
      isCommitted = false;
    } catch (ExecutionException | IllegalArgumentException | IllegalStateException e) {
      return replies -> replies.error(request.kind(), request.id(), String.valueOf(e.getMessage()));
    }
    Outcome outcome = isCommitted ? Outcome.OK : Outcome.BUSY;
    return replies -> replies.empty(request.kind(), request.id(), outcome);
  }
}
