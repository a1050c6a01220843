// SPDX-License-Identifier: Apache-2.0
package raftperf.aeron.server;

import io.aeron.archive.client.AeronArchive;
import io.aeron.cluster.ClusterControl;
import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.RecordingLog;
import io.aeron.cluster.service.Cluster;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Bounds the log, which Aeron itself never shortens: the leader has a snapshot taken after so many
 * bytes, and each node deletes what lies before the snapshot before the last, so that a node which
 * was away for one interval still finds what it missed. Looks once a second, on its own thread.
 * Once the store has values, it also deletes old snapshots.
 */
final class LogKeeper implements AutoCloseable {
  private final ConsensusModule.Context consensus;
  private final AeronArchive.Context archive;
  private final StatusBoard board;
  private final SnapshotPurger purger;
  private final long snapshotEvery;
  private final int termLength;
  private final int segmentLength;
  private final CountDownLatch closing = new CountDownLatch(1);
  private final Thread thread = new Thread(this::run, "log-keeper");
  private long latestSnapshot;
  private long snapshotBefore;

  LogKeeper(
      Options options,
      ConsensusModule.Context consensus,
      AeronArchive.Context archive,
      StatusBoard board) {
    this.board = board;
    purger = new SnapshotPurger(consensus.clusterDir(), archive);
    this.consensus = consensus;
    this.archive = archive;
    snapshotEvery = options.size("snapshot-every");
    termLength = (int) options.size("term-buffer");
    segmentLength = Contexts.segmentLength(options);
    thread.start();
  }

  private void run() {
    try {
      while (!closing.await(1, TimeUnit.SECONDS)) {
        look();
        if (board.hasSnapshotOfValues()) {
          purger.purge();
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException e) {
      System.err.println("the log is not shortened any more: " + e.getMessage());
    }
  }

  private void look() {
    if (consensus.commitPositionCounter().get() - latestSnapshot < snapshotEvery) {
      return;
    }
    try (RecordingLog log = new RecordingLog(consensus.clusterDir(), false)) {
      final RecordingLog.Entry snapshot =
          log.getLatestSnapshot(ConsensusModule.Configuration.SERVICE_ID);
      if (snapshot != null && snapshot.logPosition > latestSnapshot) {
        snapshotBefore = latestSnapshot;
        latestSnapshot = snapshot.logPosition;
        deleteBefore(snapshotBefore, log.findLastTermRecordingId());
      } else if (Cluster.Role.get(consensus.clusterNodeRoleCounter()) == Cluster.Role.LEADER) {
        ClusterControl.ToggleState.SNAPSHOT.toggle(consensus.controlToggleCounter());
      }
    }
  }

  private void deleteBefore(long position, long recordingId) {
    try (AeronArchive client = AeronArchive.connect(archive.clone())) {
      final long start = client.getStartPosition(recordingId);
      final long newStart =
          AeronArchive.segmentFileBasePosition(start, position, termLength, segmentLength);
      if (newStart > start) {
        client.purgeSegments(recordingId, newStart);
      }
    }
  }

  @Override
  public void close() {
    closing.countDown();
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
