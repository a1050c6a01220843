// SPDX-License-Identifier: Apache-2.0
package raftperf.sofajraft;

import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.option.ReadOnlyOption;
import java.time.Duration;
import raftperf.wire.Flags;

/** The knobs of system.toml as the library's options. */
final class Settings {
  private Settings() {}

  static NodeOptions read(Flags flags) {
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
    raft.setReadOnlyOptions(flags.choice("--read-mode", "read-index", "lease").equals("lease")
        ? ReadOnlyOption.ReadOnlyLeaseBased : ReadOnlyOption.ReadOnlySafe);
    return node;
  }
}
