// SPDX-License-Identifier: Apache-2.0
package raftperf.sofajraft;

import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.option.ReadOnlyOption;
import com.alipay.sofa.jraft.storage.impl.RocksDBLogStorage;
import com.alipay.sofa.jraft.util.StorageOptionsFactory;
import java.time.Duration;
import java.util.Optional;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import raftperf.wire.Flags;

/** The knobs of system.toml as the library's options. */
record Settings(NodeOptions node, int snapshotThreshold, Optional<Integer> writeBuffer,
    Optional<Boolean> preallocates, int pausedTimeoutMs, boolean readsUseLog) {
  // About 6 hours. The library multiplies its timeout by a percentage, as an int.
  private static final int TIMEOUT_MAX_MS = Integer.MAX_VALUE / 100;

  static Settings read(Flags flags) {
    NodeOptions node = new NodeOptions();
    RaftOptions raft = node.getRaftOptions();
    flags.duration("--election-timeout").ifPresent(timeout -> {
      node.setElectionTimeoutMs(Math.toIntExact(timeout.toMillis()));
      raft.setMaxElectionDelayMs(node.getElectionTimeoutMs());
    });
    flags.duration("--snapshot-interval").ifPresent(interval -> {
      if (interval.getNano() != 0) {
        throw new IllegalArgumentException(
            "--snapshot-interval: the library counts whole seconds (example: 2s)");
      }
      node.setSnapshotIntervalSecs(Math.toIntExact(interval.toSeconds()));
    });
    flags.count("--apply-batch", 1).ifPresent(raft::setApplyBatch);
    flags.count("--inflight-messages", 1).ifPresent(raft::setMaxReplicatorInflightMsgs);
    flags.count("--batch-max", 1).ifPresent(raft::setMaxEntriesSize);
    flags.count("--append-buffer", 1).ifPresent(raft::setMaxAppendBufferSize);
    flags.isOn("--pipeline").ifPresent(raft::setReplicatorPipeline);
    String readMode = flags.choice("--read-mode", "log", "read-index", "lease").orElse("");
    if (readMode.equals("lease")) {
      raft.setReadOnlyOptions(ReadOnlyOption.ReadOnlyLeaseBased);
    }
    long pausedTimeoutMs = node.getElectionTimeoutMs()
        + flags.duration("--max-pause").orElse(Duration.ZERO).toMillis();
    // The library itself takes snapshots only by the clock.
    int snapshotThreshold = flags.count("--snapshot-threshold", 1).orElse(Integer.MAX_VALUE);
    return new Settings(node, snapshotThreshold, flags.count("--write-buffer", 1),
        flags.isOn("--preallocate"), (int) Math.min(pausedTimeoutMs, TIMEOUT_MAX_MS),
        readMode.equals("log"));
  }

  /** New options for one group. With shared timers, it starts no thread for them. */
  NodeOptions forGroup(boolean sharesTimers) {
    NodeOptions group = new NodeOptions();
    group.setRaftOptions(node.getRaftOptions());
    group.setElectionTimeoutMs(node.getElectionTimeoutMs());
    group.setSnapshotIntervalSecs(node.getSnapshotIntervalSecs());
    group.setSharedTimerPool(sharesTimers);
    group.setSharedElectionTimer(sharesTimers);
    group.setSharedVoteTimer(sharesTimers);
    group.setSharedStepDownTimer(sharesTimers);
    group.setSharedSnapshotTimer(sharesTimers);
    return group;
  }

  /**
   * Extends the leader's lease and the followers' timeout. Unlike Node.resetElectionTimeoutMs, it
   * leaves the intervals of heartbeats and timers as they are.
   */
  void allowPause(NodeOptions group) {
    group.setElectionTimeoutMs(pausedTimeoutMs);
  }

  boolean hasPause() {
    return pausedTimeoutMs > node.getElectionTimeoutMs();
  }

  /** Sets the options of the library's log. RocksDB's native code must be loaded. */
  void registerLogOptions() {
    DBOptions database = StorageOptionsFactory.getDefaultRocksDBOptions();
    preallocates.ifPresent(database::setAllowFAllocate);
    StorageOptionsFactory.registerRocksDBOptions(RocksDBLogStorage.class, database);
    ColumnFamilyOptions family = StorageOptionsFactory.getDefaultRocksDBColumnFamilyOptions();
    writeBuffer.ifPresent(family::setWriteBufferSize);
    StorageOptionsFactory.registerRocksDBColumnFamilyOptions(RocksDBLogStorage.class, family);
  }
}
