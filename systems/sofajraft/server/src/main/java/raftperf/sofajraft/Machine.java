// SPDX-License-Identifier: Apache-2.0
package raftperf.sofajraft;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.entity.LeaderChangeContext;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.error.RaftException;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.Executor;
import raftperf.wire.Durable;
import raftperf.wire.Events;
import raftperf.wire.Server;
import raftperf.wire.Snapshot;
import raftperf.wire.Threads;

/** The library's state machine. It also notes the term, which a Node does not tell. */
final class Machine extends StateMachineAdapter {
  private static final String FILE = "state";

  private final Server server;
  private final Executor snapshots = Threads.executor("snapshot");
  private final Settings settings;
  private final NodeOptions options;
  private final boolean isFirst;
  private volatile Node node; // null until the library has started
  private volatile long term;
  private volatile boolean isLeading;
  private int sinceSnapshot;

  Machine(Server server, Settings settings, NodeOptions options, boolean isFirst) {
    this.server = server;
    this.settings = settings;
    this.options = options;
    this.isFirst = isFirst;
  }

  void setNode(Node started) {
    node = started;
  }

  /** Of the last leader that this node has followed or been. */
  long term() {
    return term;
  }

  /** True once a new leader has applied all that earlier terms committed. */
  boolean isLeading() {
    return isLeading;
  }

  /**
   * The server answers its clients itself, so a write's closure runs only if the write fails. An
   * empty entry confirms reads.
   */
  @Override
  public void onApply(Iterator entries) {
    // Not at an election: a leader that is still cold may step down again.
    settings.allowPause(options);
    for (; entries.hasNext(); entries.next()) {
      if (entries.getData().hasRemaining()) {
        server.apply(entries.getIndex(), entries.getData());
      } else if (entries.done() != null) {
        entries.done().run(Status.OK());
      }
      sinceSnapshot++;
    }
    server.flush();
    // The library itself takes snapshots only by time.
    if (sinceSnapshot >= settings.snapshotThreshold() && node != null) {
      sinceSnapshot = 0;
      snapshots.execute(() -> node.snapshot(null));
    }
  }

  @Override
  public void onSnapshotSave(SnapshotWriter writer, Closure done) {
    Snapshot state = server.view();
    snapshots.execute(() -> {
      try {
        Durable.write(Path.of(writer.getPath(), FILE), state);
      } catch (IOException e) {
        done.run(new Status(RaftError.EIO, "%s", e));
        return;
      }
      done.run(writer.addFile(FILE) ? Status.OK() : new Status(RaftError.EIO, "file not added"));
    });
  }

  @Override
  public boolean onSnapshotLoad(SnapshotReader reader) {
    try {
      server.restore(reader.load().getLastIncludedIndex(), Path.of(reader.getPath(), FILE));
      return true;
    } catch (IOException e) {
      Events.log("restore_failed", "reason", e);
      return false;
    }
  }

  @Override
  public void onLeaderStart(long newTerm) {
    term = newTerm;
    isLeading = true;
    if (!isFirst && settings.hasPause() && node != null) { // An idle group would never get to allowPause.
      node.apply(new Task(ByteBuffer.allocate(0), null));
    }
  }

  @Override
  public void onLeaderStop(Status status) {
    isLeading = false;
  }

  @Override
  public void onStartFollowing(LeaderChangeContext leader) {
    term = leader.getTerm();
  }

  /** The node has stopped for good, as after a failed write to its log. */
  @Override
  public void onError(RaftException error) {
    Events.log("failed", "reason", error.getStatus());
    Runtime.getRuntime().halt(1);
  }
}
