// SPDX-License-Identifier: Apache-2.0
package raftperf.sofajraft;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.RaftGroupService;
import com.alipay.sofa.jraft.closure.ReadIndexClosure;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.core.State;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.rpc.RaftRpcServerFactory;
import com.alipay.sofa.jraft.rpc.RpcServer;
import com.alipay.sofa.jraft.rpc.impl.BoltRpcServer;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.stream.Collectors;
import org.apache.commons.io.FileUtils;
import org.rocksdb.NativeLibraryLoader;
import raftperf.wire.Change;
import raftperf.wire.Events;
import raftperf.wire.Members;
import raftperf.wire.Options;
import raftperf.wire.Program;
import raftperf.wire.Raft;
import raftperf.wire.Reconfigurable;
import raftperf.wire.Server;
import raftperf.wire.Sharded;

/** raftperf-sofajraft-server: SOFAJRaft behind the wire protocol. */
public final class JRaftNode implements Reconfigurable, Sharded {
  private final Server server;
  private final Machine machine;
  private final boolean readsUseLog;
  private final List<Options.Address> addresses;
  private final Options options;
  private final Settings knobs;
  private final RpcServer rpc; // all groups share it
  private final Node node;

  public static void main(String[] arguments) throws InterruptedException {
    Program.run("sofajraft", arguments, Settings::read, JRaftNode::startFirst);
  }

  private static Raft startFirst(Server server, Options options, Settings knobs) throws IOException {
    loadRocksDb();
    knobs.registerLogOptions();
    return new JRaftNode(0, server, options, knobs, rpcServer(options.address()));
  }

  private JRaftNode(int group, Server server, Options options, Settings knobs, RpcServer rpc)
      throws IOException {
    this.server = server;
    this.options = options;
    this.knobs = knobs;
    this.rpc = rpc;
    readsUseLog = knobs.readsUseLog();
    addresses = options.nodes();
    boolean isFirst = group == 0;
    Path dir = isFirst ? options.dir() : Files.createDirectories(options.dir().resolve("group" + group));
    NodeOptions settings = knobs.forGroup(!isFirst);
    machine = new Machine(server, knobs, settings, isFirst);
    settings.setFsm(machine);
    settings.setInitialConf(configuration(options.firstMembers()));
    settings.setLogUri(dir.resolve("log").toString());
    settings.setRaftMetaUri(dir.resolve("meta").toString());
    settings.setSnapshotUri(dir.resolve("snapshot").toString());
    String name = isFirst ? "raftperf" : "raftperf" + group;
    node = new RaftGroupService(name, peer(options.member()), settings, rpc, !isFirst).start(isFirst);
    machine.setNode(node);
  }

  @Override
  public Raft startGroup(int group, Server state) throws IOException {
    return new JRaftNode(group, state, options, knobs, rpc);
  }

  /** Left to itself, RocksDB unpacks its native code to a file that SIGKILL leaves behind. */
  private static void loadRocksDb() throws IOException {
    Path directory = Files.createTempDirectory("raftperf-rocksdb");
    try {
      NativeLibraryLoader.getInstance().loadLibrary(directory.toString());
    } finally {
      FileUtils.deleteDirectory(directory.toFile());
    }
  }

  /** As the library's factory makes it, except that it listens on one address and not on all. */
  private static RpcServer rpcServer(Options.Address address) {
    boolean manageConnections = true;
    RpcServer rpc = new BoltRpcServer(
        new com.alipay.remoting.rpc.RpcServer(address.host(), address.port(), manageConnections));
    RaftRpcServerFactory.addRaftRequestProcessors(rpc);
    return rpc;
  }

  @Override
  public Status status() {
    State state = node.getNodeState();
    if (!state.isActive()) {
      return Status.UNAVAILABLE;
    }
    Role role = switch (state) {
      case STATE_LEADER -> machine.isLeading() ? Role.LEADER : Role.CANDIDATE;
      case STATE_TRANSFERRING -> Role.LEADER;
      case STATE_CANDIDATE -> Role.CANDIDATE;
      default -> Role.FOLLOWER;
    };
    PeerId leader = node.getLeaderId();
    try {
      return new Status(role, leader == null ? NO_NODE : nodeOf(leader), machine.term(),
          node.getLastCommittedIndex(), node.getLastAppliedLogIndex());
    } catch (IllegalStateException e) { // it has just failed
      return Status.UNAVAILABLE;
    }
  }

  @Override
  public boolean isLeader() {
    return machine.isLeading() && node.getNodeState() == State.STATE_LEADER;
  }

  @Override
  public void propose(List<byte[]> entries) {
    for (byte[] entry : entries) {
      try {
        node.apply(new Task(ByteBuffer.wrap(entry), failure -> fail(entry, failure)));
      } catch (RejectedExecutionException e) { // refused, with no thread free for the callback
        fail(entry, new com.alipay.sofa.jraft.Status(RaftError.EBUSY, "overloaded"));
      }
    }
  }

  /**
   * EPERM is the code both of a task that was refused and of one that a deposed leader has in its
   * log. Only the text tells them apart, so any other text counts as unknown.
   */
  private void fail(byte[] entry, com.alipay.sofa.jraft.Status failure) {
    RaftError code = failure.getRaftError();
    if (code == RaftError.EBUSY && isLeader()) {
      server.refuseAsBusy(entry);
    } else if (code == RaftError.EBUSY
        || (code == RaftError.EPERM && "Is not leader.".equals(failure.getErrorMsg()))) {
      server.refuse(entry);
    } else {
      server.abandon(entry, failure);
    }
  }

  @Override
  public Future<Boolean> confirm() {
    CompletableFuture<Boolean> confirmed = new CompletableFuture<>();
    try {
      if (readsUseLog) {
        node.apply(new Task(ByteBuffer.allocate(0), status -> confirmed.complete(status.isOk())));
      } else {
        node.readIndex(new byte[0], new ReadIndexClosure() {
          @Override
          public void run(com.alipay.sofa.jraft.Status status, long index, byte[] context) {
            confirmed.complete(status.isOk());
          }
        });
      }
    } catch (RejectedExecutionException e) { // as in propose
      confirmed.complete(false);
    }
    return confirmed;
  }

  @Override
  public boolean hasFollowerReads() {
    return !readsUseLog;
  }

  @Override
  public void transferLeader(int to) {
    Long successor = members().voterAt(to);
    var status = successor == null ? new com.alipay.sofa.jraft.Status(RaftError.EINVAL, "no voter")
        : node.transferLeadershipTo(peer(successor));
    if (!status.isOk()) {
      Events.log("transfer_failed", "to", to, "reason", status);
    }
  }

  /** The library tells peers at one address apart by an index, which is their generation. */
  private PeerId peer(long member) {
    Options.Address address = addresses.get(Members.nodeOf(member));
    return new PeerId(address.host(), address.port(), (int) (member / Members.IDS_PER_GENERATION));
  }

  private int nodeOf(PeerId peer) {
    return addresses.indexOf(new Options.Address(peer.getIp(), peer.getPort()));
  }

  private Configuration configuration(Collection<Long> members) {
    return new Configuration(members.stream().map(this::peer).toList());
  }

  private Set<Long> idsOf(List<PeerId> peers) {
    return peers.stream().map(each -> nodeOf(each) + Members.IDS_PER_GENERATION * each.getIdx())
        .collect(Collectors.toSet());
  }

  /** The configuration by which this node counts votes. */
  @Override
  public Members members() {
    ConfigurationEntry latest;
    try {
      // The public methods tell neither the outgoing voters nor whether the list is committed.
      Method getter = NodeImpl.class.getDeclaredMethod("getConf");
      getter.setAccessible(true);
      latest = (ConfigurationEntry) getter.invoke(node);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
    return new Members(idsOf(latest.getConf().listPeers()), idsOf(latest.getOldConf().listPeers()),
        Set.of(), latest.getId().getIndex() > status().commitIndex());
  }

  /** The library lets a new member catch up before it counts. */
  @Override
  public Future<Boolean> change(Change change) {
    if (change.action() == Change.Action.ADD_LEARNER) {
      throw new IllegalArgumentException("this server has no learners");
    }
    CompletableFuture<Boolean> changed = new CompletableFuture<>();
    node.changePeers(configuration(change.votersAfter(idsOf(node.listPeers()))), status -> {
      if (status.isOk() || status.getRaftError() == RaftError.EBUSY) {
        Events.log("members", "library", ((NodeImpl) node).getCurrentConf());
        changed.complete(status.isOk());
      } else {
        changed.completeExceptionally(new IOException(status.toString()));
      }
    });
    return changed;
  }
}
