// SPDX-License-Identifier: Apache-2.0
package raftperf.ratis;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys.Log;
import org.apache.ratis.server.RaftServerConfigKeys.Read;
import org.apache.ratis.server.RaftServerConfigKeys.RetryCache;
import org.apache.ratis.server.RaftServerConfigKeys.Rpc;
import org.apache.ratis.server.RaftServerConfigKeys.Snapshot;
import org.apache.ratis.server.RaftServerConfigKeys.Write;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;
import raftperf.wire.Flags;
import raftperf.wire.Options;

/** The knobs of system.toml as the library's properties. README.md has the reasons. */
record Settings(RaftProperties knobs, boolean readsUseLog) {
  private static final int RETRIES_MAX = 1_000_000_000;
  // An upper bound on what Ratis adds to an entry: term, index, client id, call id and their tags.
  private static final int ENTRY_OVERHEAD = 104;
  private static final int RECORD_OVERHEAD = 8; // the length and checksum of an entry in a segment

  static Settings read(Flags flags) {
    RaftProperties knobs = new RaftProperties();
    flags.duration("--election-timeout").ifPresent(timeout -> {
      Rpc.setTimeoutMin(knobs, time(timeout));
      Rpc.setTimeoutMax(knobs, time(timeout.multipliedBy(3).dividedBy(2)));
    });
    flags.duration("--append-wait")
        .ifPresent(wait -> Log.Appender.setWaitTimeMin(knobs, time(wait)));
    flags.count("--inflight-messages", 1)
        .ifPresent(count -> GrpcConfigKeys.Server.setLeaderOutstandingAppendsMax(knobs, count));
    flags.isOn("--compose-appends").ifPresent(on -> Log.setAppendEntriesComposeEnabled(knobs, on));
    flags.duration("--retry-wait").ifPresent(wait ->
        Log.Appender.setRetryPolicy(knobs, "1ms,10, " + wait.toMillis() + "ms," + RETRIES_MAX));
    flags.count("--log-queue", 1).ifPresent(count -> Log.setQueueElementLimit(knobs, count));
    flags.isOn("--async-flush").ifPresent(on -> Log.setAsyncFlushEnabled(knobs, on));
    flags.count("--sync-batch", 1).ifPresent(count -> Log.setForceSyncNum(knobs, count));
    flags.isOn("--log-metadata").ifPresent(on -> Log.setLogMetadataEnabled(knobs, on));
    flags.isOn("--log-read-lock").ifPresent(on -> Log.setReadLockEnabled(knobs, on));
    flags.count("--segment-size", 1)
        .ifPresent(bytes -> Log.setSegmentSizeMax(knobs, SizeInBytes.valueOf(bytes)));
    flags.count("--entry-size", 1024).ifPresent(bytes -> setEntrySize(knobs, bytes));
    flags.count("--snapshot-threshold", 1).ifPresent(count -> {
      Snapshot.setAutoTriggerThreshold(knobs, count);
      Log.setPurgeGap(knobs, Math.min(count, Log.PURGE_GAP_DEFAULT));
    });
    flags.count("--purge-gap", 0).filter(count -> count > 0)
        .ifPresent(count -> Log.setPurgeGap(knobs, count));
    flags.count("--snapshot-trailing", 0)
        .ifPresent(count -> Log.setPurgePreservationLogNum(knobs, count));
    flags.duration("--retry-cache").ifPresent(age -> RetryCache.setExpiryTime(knobs, time(age)));
    // The library's read index can be stale, so it must be asked for.
    String readMode = flags.choice("--read-mode", "log", "read-index", "lease").orElse("log");
    Read.setLeaderLeaseEnabled(knobs, readMode.equals("lease"));
    return new Settings(knobs, readMode.equals("log"));
  }

  /** Ratis does not start unless its write buffer holds the largest entry. */
  private static void setEntrySize(RaftProperties knobs, long bytes) {
    Log.Appender.setBufferByteLimit(knobs, SizeInBytes.valueOf(bytes));
    if (bytes + RECORD_OVERHEAD > Log.WRITE_BUFFER_SIZE_DEFAULT.getSize()) {
      Log.setWriteBufferSize(knobs, SizeInBytes.valueOf(bytes + RECORD_OVERHEAD));
    }
  }

  /** The size of the largest entry of the server that fits into an entry of Ratis. */
  int entrySizeMax() {
    return Log.Appender.bufferByteLimit(knobs).getSizeInt() - ENTRY_OVERHEAD;
  }

  RaftProperties properties(Options options) {
    RaftProperties properties = new RaftProperties(knobs);
    RaftServerConfigKeys.setStorageDir(properties, List.of(options.dir().toFile()));
    GrpcConfigKeys.Server.setHost(properties, options.address().host());
    GrpcConfigKeys.Server.setPort(properties, options.address().port());
    Read.setOption(properties, Read.Option.LINEARIZABLE);
    Snapshot.setAutoTriggerEnabled(properties, true);
    Snapshot.setRetentionFileNum(properties, 2);
    Log.setPurgeUptoSnapshotIndex(properties, true);
    // The kit's limits come first. Ratis still counts the entry that is being applied.
    Write.setElementLimit(properties, options.pendingMax() + 1);
    Write.setByteLimit(properties, SizeInBytes.valueOf("1000MB"));
    return properties;
  }

  private static TimeDuration time(Duration duration) {
    return TimeDuration.valueOf(duration.toNanos() / 1000, TimeUnit.MICROSECONDS);
  }
}
