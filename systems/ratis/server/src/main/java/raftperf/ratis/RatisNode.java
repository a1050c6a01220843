// SPDX-License-Identifier: Apache-2.0
package raftperf.ratis;

import java.io.IOException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import raftperf.wire.Events;
import raftperf.wire.Options;
import raftperf.wire.Program;
import raftperf.wire.Raft;
import raftperf.wire.Server;
import raftperf.wire.Threads;

/** raftperf-ratis-server: Apache Ratis behind the wire protocol. */
public final class RatisNode implements Raft {
  private static final RaftGroupId GROUP = RaftGroupId.valueOf(new UUID(0, 1));

  private final Server server;
  private final Machine machine;
  private final boolean readsUseLog;
  private final List<RaftPeerId> peers;
  private final RaftServer raft;
  private final RaftServer.Division division;
  private final RaftClientAsynchronousProtocol submissions;
  // New with each start: Ratis would take a repeated pair of ids for a retry.
  private final ClientId client = ClientId.randomId();
  private final AtomicLong lastCall = new AtomicLong();
  // Submitting blocks while the log's queue is full. The kit bounds what waits here.
  private final Executor writer = Threads.executor("submit");

  public static void main(String[] arguments) throws InterruptedException {
    Program.run("ratis", arguments, Settings::read, RatisNode::new);
  }

  private RatisNode(Server server, Options options, Settings settings) throws IOException {
    this.server = server;
    machine = new Machine(server);
    readsUseLog = settings.readsUseLog();
    List<RaftPeer> members = IntStream.range(0, options.nodes().size())
        .mapToObj(i -> RaftPeer.newBuilder()
            .setId("n" + i).setAddress(options.nodes().get(i).toString()).build())
        .toList();
    peers = members.stream().map(RaftPeer::getId).toList();
    raft = RaftServer.newBuilder()
        .setServerId(peers.get(options.node()))
        .setGroup(RaftGroup.valueOf(GROUP, members))
        .setOption(RaftStorage.StartupOption.RECOVER)
        .setProperties(settings.properties(options))
        .setStateMachine(machine)
        .build();
    raft.start();
    division = raft.getDivision(GROUP);
    machine.setLog(division.getRaftLog());
    // RaftServer passes each request to a thread pool and waits for it. From one thread, that
    // would cost two context switches for each write, one write after the other.
    submissions = division instanceof RaftClientAsynchronousProtocol direct ? direct : raft;
  }

  @Override
  public Status status() {
    DivisionInfo info = division.getInfo();
    if (!info.isAlive()) {
      return Status.UNAVAILABLE;
    }
    Role role = isLeader() ? Role.LEADER : info.isFollower() ? Role.FOLLOWER : Role.CANDIDATE;
    RaftPeerId leader = info.getLeaderId();
    return new Status(role, leader == null ? NO_NODE : peers.indexOf(leader), info.getCurrentTerm(),
        division.getRaftLog().getLastCommittedIndex(), info.getLastAppliedIndex());
  }

  @Override
  public boolean isLeader() {
    return division.getInfo().isLeaderReady();
  }

  @Override
  public void propose(List<byte[]> entries) {
    writer.execute(() -> entries.forEach(this::write));
  }

  /**
   * A NotLeaderException also ends writes that a deposed leader has in its log. So a write counts
   * as refused only if it has failed at once, before the state machine's hook for appending.
   */
  private void write(byte[] entry) {
    long call = lastCall.incrementAndGet();
    CompletableFuture<RaftClientReply> future = submit(call, RaftClientRequest.writeRequestType(),
        Message.valueOf(UnsafeByteOperations.unsafeWrap(entry)));
    boolean isInNoLog = future.isDone() && machine.lastLoggedCall() != call;
    future.whenComplete((reply, error) -> {
      if (error == null && reply.isSuccess()) {
        return; // the server answered when it applied the entry
      }
      if (isInNoLog) {
        server.refuse(entry);
      } else {
        server.abandon(entry, error == null ? reply.getException() : error);
      }
    });
  }

  @Override
  public Future<Boolean> confirm() {
    long call = lastCall.incrementAndGet();
    CompletableFuture<RaftClientReply> future = readsUseLog
        ? CompletableFuture.supplyAsync(
            () -> submit(call, RaftClientRequest.writeRequestType(), Message.EMPTY), writer)
            .thenCompose(submitted -> submitted)
        : submit(call, RaftClientRequest.readRequestType(), Message.EMPTY);
    return future.thenApply(RaftClientReply::isSuccess);
  }

  private CompletableFuture<RaftClientReply> submit(
      long call, RaftClientRequest.Type type, Message message) {
    try {
      return submissions.submitClientRequestAsync(RaftClientRequest.newBuilder()
          .setClientId(client).setCallId(call).setServerId(raft.getId()).setGroupId(GROUP)
          .setType(type).setMessage(message).build());
    } catch (IOException | IllegalStateException e) { // the latter if a role ends during the call
      return CompletableFuture.failedFuture(e);
    }
  }

  @Override
  public void transferLeader(int to) {
    long defaultTimeout = 0;
    try {
      raft.transferLeadershipAsync(new TransferLeadershipRequest(client, raft.getId(), GROUP,
          lastCall.incrementAndGet(), peers.get(to), defaultTimeout))
          .whenComplete((reply, error) -> {
            if (error != null || !reply.isSuccess()) {
              logFailedTransfer(to, error == null ? reply.getException() : error);
            }
          });
    } catch (IOException e) {
      logFailedTransfer(to, e);
    }
  }

  private static void logFailedTransfer(int to, Throwable reason) {
    Events.log("transfer_failed", "to", to, "reason", reason);
  }
}
