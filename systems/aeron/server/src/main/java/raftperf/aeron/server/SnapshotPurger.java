// SPDX-License-Identifier: Apache-2.0
package raftperf.aeron.server;

import io.aeron.archive.client.AeronArchive;
import io.aeron.archive.client.RecordingDescriptorConsumer;
import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.RecordingLog;
import java.io.File;
import java.util.List;

/**
 * Deletes the service's snapshots but for the last two. Aeron keeps all of them, and each holds the
 * whole store. A node recovers from its latest snapshot only.
 */
final class SnapshotPurger {
  private static final int KEPT = 2;
  private static final RecordingDescriptorConsumer IGNORE =
      (session, correlation, recording, startTime, stopTime, start, stop, initialTerm, segment,
          term, mtu, sessionId, stream, stripped, original, source) -> {};

  private final File clusterDirectory;
  private final AeronArchive.Context archive;
  private long purgedUpTo = -1; // a recording id; they rise

  SnapshotPurger(File clusterDirectory, AeronArchive.Context archive) {
    this.clusterDirectory = clusterDirectory;
    this.archive = archive;
  }

  void purge() {
    final List<Long> recordings = serviceSnapshots();
    if (recordings.size() <= KEPT) {
      return;
    }
    try (AeronArchive client = AeronArchive.connect(archive.clone())) {
      for (final long recording : recordings.subList(0, recordings.size() - KEPT)) {
        // The recording log still lists what was purged before a restart.
        if (client.listRecording(recording, IGNORE) > 0) {
          client.purgeRecording(recording);
        }
        purgedUpTo = recording;
      }
    }
  }

  /** The recordings of the complete snapshots that may still exist, the oldest first. */
  private List<Long> serviceSnapshots() {
    try (RecordingLog log = new RecordingLog(clusterDirectory, false)) {
      final RecordingLog.Entry latest =
          log.getLatestSnapshot(ConsensusModule.Configuration.SERVICE_ID);
      return log.entries().stream()
          .filter(entry -> entry.type == RecordingLog.ENTRY_TYPE_SNAPSHOT && entry.isValid)
          .filter(entry -> entry.serviceId != ConsensusModule.Configuration.SERVICE_ID)
          .filter(entry -> latest != null && entry.logPosition <= latest.logPosition)
          .map(entry -> entry.recordingId)
          .filter(recording -> recording > purgedUpTo)
          .sorted()
          .toList();
    }
  }
}
