// SPDX-License-Identifier: Apache-2.0
package raftperf.ratis;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageDirectory;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.MD5FileUtil;
import raftperf.wire.Durable;
import raftperf.wire.Events;
import raftperf.wire.Server;

/** The library's state machine. Entries are applied and snapshots taken on one thread. */
final class Machine extends BaseStateMachine {
  private static final CompletableFuture<Message> APPLIED =
      CompletableFuture.completedFuture(Message.EMPTY);

  private final Server server;
  private final SimpleStateMachineStorage snapshots = new SimpleStateMachineStorage();
  private volatile RaftStorageDirectory directory;
  private volatile RaftLog log; // null until the library has started
  private volatile long lastLoggedCall;
  private long batchEnd;

  Machine(Server server) {
    this.server = server;
  }

  void setLog(RaftLog started) {
    log = started;
  }

  /** The call id of the last write that this node, as a leader, went on to append. */
  long lastLoggedCall() {
    return lastLoggedCall;
  }

  @Override
  public TransactionContext preAppendTransaction(TransactionContext transaction) {
    lastLoggedCall = transaction.getClientRequest().getCallId();
    return transaction;
  }

  @Override
  public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
    LogEntryProto entry = transaction.getLogEntry();
    ByteString data = entry.getStateMachineLogEntry().getLogData();
    if (!data.isEmpty()) { // an empty entry confirms reads
      server.apply(entry.getIndex(), data.asReadOnlyByteBuffer());
    }
    notifyTermIndexUpdated(entry.getTerm(), entry.getIndex());
    return APPLIED;
  }

  /** Ratis applies entries one by one. Those that were committed together share their flush. */
  @Override
  public void notifyTermIndexUpdated(long term, long index) {
    updateLastAppliedTermIndex(term, index);
    if (index > batchEnd) {
      batchEnd = log == null ? index : log.getLastCommittedIndex();
    }
    if (index >= batchEnd) {
      server.flush();
    }
  }

  /** The library rejects every later write to a log that has failed, until it is opened again. */
  @Override
  public void notifyLogFailed(Throwable cause, LogEntryProto failedEntry) {
    Events.log("failed", "reason", cause);
    Runtime.getRuntime().halt(1);
  }

  @Override
  public StateMachineStorage getStateMachineStorage() {
    return snapshots;
  }

  @Override
  public void initialize(RaftServer raft, RaftGroupId group, RaftStorage storage)
      throws IOException {
    super.initialize(raft, group, storage);
    directory = storage.getStorageDir();
    snapshots.init(storage);
    reinitialize();
  }

  @Override
  public long takeSnapshot() throws IOException {
    TermIndex applied = getLastAppliedTermIndex();
    Path file = snapshots.getSnapshotFile(applied.getTerm(), applied.getIndex()).toPath();
    Durable.write(file, server.view());
    FileInfo info = new FileInfo(file, MD5FileUtil.computeAndSaveMd5ForFile(file.toFile()));
    Durable.sync(file.getParent()); // Ratis prefers an older snapshot to one without its digest
    snapshots.updateLatestSnapshot(new SingleFileSnapshotInfo(info, applied));
    return applied.getIndex();
  }

  /**
   * A leader's snapshot has arrived. Ratis is about to move it into place and to delete the log,
   * without having synced it.
   */
  @Override
  public synchronized void pause() {
    try (Stream<Path> received = Files.walk(directory.getTmpDir().toPath())) {
      for (Path path : received.toList()) {
        Durable.sync(path);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    if (getLifeCycle().compareAndTransition(LifeCycle.State.RUNNING, LifeCycle.State.PAUSING)) {
      getLifeCycle().transition(LifeCycle.State.PAUSED);
    }
  }

  @Override
  public synchronized void reinitialize() throws IOException {
    getLifeCycle().startAndTransition(this::loadSnapshot, IOException.class);
  }

  private void loadSnapshot() throws IOException {
    Durable.sync(directory.getRoot().toPath()); // a received snapshot is a renamed directory
    SingleFileSnapshotInfo latest = snapshots.loadLatestSnapshot();
    if (latest != null) {
      server.restore(latest.getIndex(), latest.getFile().getPath());
      setLastAppliedTermIndex(latest.getTermIndex());
    }
  }
}
