// SPDX-License-Identifier: Apache-2.0
package raftperf.sofajraft;

import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.option.ReadOnlyOption;
import com.alipay.sofa.jraft.storage.impl.RocksDBLogStorage;
import com.alipay.sofa.jraft.util.StorageOptionsFactory;
import java.time.Duration;
import raftperf.wire.Flags;

/** The knobs of system.toml as the library's options. */
record Settings(NodeOptions node, int snapshotThreshold, int writeBuffer, boolean preallocates,
    int pausedTimeoutMs) {
  // About 6 hours. The library multiplies its timeout by a percentage, as an int.
  private static final int TIMEOUT_MAX_MS = Integer.MAX_VALUE / 100;

  static Settings read(Flags flags) {
    flags.orElse("--snapshot-threshold", "100000").orElse("--batch-max", "1024")
        .orElse("--append-buffer", "262144").orElse("--pipeline", "on")
        .orElse("--write-buffer", "67108864").orElse("--preallocate", "off")
        .orElse("--max-pause", System.getProperty("raftperf.maxPause", "0s"));
    NodeOptions node = new NodeOptions();
    int electionTimeoutMs = Math.toIntExact(flags.duration("--election-timeout").toMillis());
    node.setElectionTimeoutMs(electionTimeoutMs);
    Duration interval = flags.duration("--snapshot-interval");
    if (interval.getNano() != 0) {
      throw new IllegalArgumentException(
          "--snapshot-interval: the library counts whole seconds (example: 2s)");
    }
    node.setSnapshotIntervalSecs(Math.toIntExact(interval.toSeconds()));

    RaftOptions raft = node.getRaftOptions();
    raft.setMaxElectionDelayMs(electionTimeoutMs);
    raft.setApplyBatch(flags.count("--apply-batch", 1));
    raft.setMaxReplicatorInflightMsgs(flags.count("--inflight-messages", 1));
    raft.setMaxEntriesSize(flags.count("--batch-max", 1));
    raft.setMaxAppendBufferSize(flags.count("--append-buffer", 1));
    raft.setReplicatorPipeline(flags.choice("--pipeline", "on", "off").equals("on"));
    raft.setReadOnlyOptions(flags.choice("--read-mode", "read-index", "lease").equals("lease")
        ? ReadOnlyOption.ReadOnlyLeaseBased : ReadOnlyOption.ReadOnlySafe);
    long pausedTimeoutMs = electionTimeoutMs + flags.duration("--max-pause").toMillis();
    return new Settings(node, flags.count("--snapshot-threshold", 1),
        flags.count("--write-buffer", 1), flags.choice("--preallocate", "on", "off").equals("on"),
        (int) Math.min(pausedTimeoutMs, TIMEOUT_MAX_MS));
  }

  /**
   * Extends the leader's lease and the followers' timeout. Unlike Node.resetElectionTimeoutMs, it
   * leaves the intervals of heartbeats and timers as they are.
   */
  void allowPause() {
    node.setElectionTimeoutMs(pausedTimeoutMs);
  }

  /** Sets the options of the library's log. RocksDB's native code must be loaded. */
  void registerLogOptions() {
    StorageOptionsFactory.registerRocksDBOptions(RocksDBLogStorage.class,
        StorageOptionsFactory.getDefaultRocksDBOptions().setAllowFAllocate(preallocates));
    StorageOptionsFactory.registerRocksDBColumnFamilyOptions(RocksDBLogStorage.class,
        StorageOptionsFactory.getDefaultRocksDBColumnFamilyOptions()
            .setWriteBufferSize(writeBuffer));
  }
}
