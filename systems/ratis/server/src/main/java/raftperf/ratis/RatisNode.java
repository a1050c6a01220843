// SPDX-License-Identifier: Apache-2.0
package raftperf.ratis;

import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.GroupManagementRequest;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import raftperf.wire.Change;
import raftperf.wire.Events;
import raftperf.wire.Members;
import raftperf.wire.Options;
import raftperf.wire.Program;
import raftperf.wire.Raft;
import raftperf.wire.Reconfigurable;
import raftperf.wire.Server;
import raftperf.wire.Sharded;
import raftperf.wire.Threads;

/** raftperf-ratis-server: Apache Ratis behind the wire protocol. */
public final class RatisNode implements Reconfigurable, Sharded {
  private final RaftGroupId group;
  private final Server server;
  private final Machine machine;
  private final Options options;
  private final Settings settings;
  private final boolean readsUseLog;
  private final int entrySizeMax;
  private final RaftServer raft;
  private final RaftServer.Division division;
  private final RaftClientAsynchronousProtocol submissions;
  // New with each start: Ratis would take a repeated pair of ids for a retry.
  private final ClientId client = ClientId.randomId();
  private final AtomicLong lastCall = new AtomicLong();
  // Submitting blocks while the log's queue is full. The kit bounds what waits here.
  private final Executor writer = Threads.executor("submit");

  public static void main(String[] arguments) throws InterruptedException {
    Program.run("ratis", arguments, Settings::read, RatisNode::startFirst);
  }

  /** One RaftServer runs all groups. After a restart, it finds them in its directory. */
  private static Raft startFirst(Server server, Options options, Settings settings)
      throws IOException {
    RaftServer raft = RaftServer.newBuilder()
        .setServerId(peer(options, options.member()).getId())
        .setGroup(firstMembers(0, options))
        .setOption(RaftStorage.StartupOption.RECOVER)
        .setProperties(settings.properties(options))
        .setStateMachineRegistry(
            id -> new Machine(server.ofGroup((int) id.getUuid().getLeastSignificantBits() - 1)))
        .build();
    raft.start();
    return new RatisNode(idOf(0), server, options, settings, raft);
  }

  private static RaftGroupId idOf(int group) {
    return RaftGroupId.valueOf(new UUID(0, group + 1));
  }

  private static RaftGroup firstMembers(int group, Options options) {
    return RaftGroup.valueOf(idOf(group), peers(options, options.firstMembers()));
  }

  @Override
  public Raft startGroup(int index, Server state) throws IOException {
    RaftGroupId id = idOf(index);
    if (StreamSupport.stream(raft.getGroupIds().spliterator(), false).noneMatch(id::equals)) {
      boolean formats = false;
      RaftClientReply reply = raft.groupManagement(GroupManagementRequest.newAdd(
          client, raft.getId(), lastCall.incrementAndGet(), firstMembers(index, options), formats));
      if (!reply.isSuccess()) {
        throw reply.getException();
      }
    }
    return new RatisNode(id, state, options, settings, raft);
  }

  private RatisNode(RaftGroupId group, Server server, Options options, Settings settings,
      RaftServer raft) throws IOException {
    this.group = group;
    this.server = server;
    this.options = options;
    this.settings = settings;
    this.raft = raft;
    readsUseLog = settings.readsUseLog();
    entrySizeMax = settings.entrySizeMax();
    division = raft.getDivision(group);
    machine = (Machine) division.getStateMachine();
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
    return new Status(role, leader == null ? NO_NODE : Members.nodeOf(member(leader)),
        info.getCurrentTerm(), division.getRaftLog().getLastCommittedIndex(),
        info.getLastAppliedIndex());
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

  @Override
  public boolean hasFollowerReads() {
    return !readsUseLog;
  }

  @Override
  public int entrySizeMax() {
    return entrySizeMax;
  }

  private CompletableFuture<RaftClientReply> submit(
      long call, RaftClientRequest.Type type, Message message) {
    try {
      return submissions.submitClientRequestAsync(RaftClientRequest.newBuilder()
          .setClientId(client).setCallId(call).setServerId(raft.getId()).setGroupId(group)
          .setType(type).setMessage(message).build());
    } catch (IOException | IllegalStateException e) { // the latter if a role ends during the call
      return CompletableFuture.failedFuture(e);
    }
  }

  @Override
  public void transferLeader(int to) {
    long defaultTimeout = 0;
    Long successor = members().voterAt(to);
    if (successor == null) {
      logFailedTransfer(to, "that node is no voter");
      return;
    }
    try {
      raft.transferLeadershipAsync(new TransferLeadershipRequest(client, raft.getId(), group,
          lastCall.incrementAndGet(), peer(options, successor).getId(), defaultTimeout))
          .whenComplete((reply, error) -> {
            if (error != null || !reply.isSuccess()) {
              logFailedTransfer(to, error == null ? reply.getException() : error);
            }
          });
    } catch (IOException e) {
      logFailedTransfer(to, e);
    }
  }

  private static RaftPeer peer(Options options, long member) {
    return RaftPeer.newBuilder().setId("n" + member)
        .setAddress(options.nodes().get(Members.nodeOf(member)).toString()).build();
  }

  private static List<RaftPeer> peers(Options options, Collection<Long> members) {
    return members.stream().map(each -> peer(options, each)).toList();
  }

  private static long member(RaftPeerId id) {
    return Long.parseLong(id.toString().substring(1));
  }

  private static Set<Long> idsOf(Collection<RaftPeer> peers) {
    return peers.stream().map(each -> member(each.getId())).collect(Collectors.toSet());
  }

  @Override
  public Members members() {
    if (!division.getInfo().isAlive()) {
      return new Members(Set.of(), Set.of(), Set.of(), false);
    }
    RaftConfiguration latest = division.getRaftConf();
    return new Members(idsOf(latest.getCurrentPeers()), idsOf(latest.getPreviousPeers()), Set.of(),
        latest.getLogEntryIndex() > division.getRaftLog().getLastCommittedIndex());
  }

  /** The library lets a new member catch up before it counts. */
  @Override
  public Future<Boolean> change(Change change) {
    if (change.action() == Change.Action.ADD_LEARNER) {
      throw new IllegalArgumentException("this server has no learners");
    }
    List<RaftPeer> voters = peers(options, change.votersAfter(members().voters()));
    try {
      return raft.setConfigurationAsync(new SetConfigurationRequest(
          client, raft.getId(), group, lastCall.incrementAndGet(), voters))
          .thenCompose(reply -> reply.isSuccess() ? CompletableFuture.completedFuture(true)
              : CompletableFuture.failedFuture(reply.getException()));
    } catch (IOException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private static void logFailedTransfer(int to, Object reason) {
    Events.log("transfer_failed", "to", to, "reason", reason);
  }
}
