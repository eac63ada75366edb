package io.barnabas.tiering.upload;

import io.barnabas.log.partition.TransactionEnd;
import io.barnabas.log.producer.IdleTransaction;
import io.barnabas.log.segment.LeaderEpoch;
import io.barnabas.replica.Replica;
import io.barnabas.tiering.read.SegmentLookup;
import java.io.IOException;
import java.util.Optional;
import java.util.OptionalInt;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Aborts the transactions that were open where a restore has ended a partition. Their coordinator
 * is gone with the source, so no marker can come, and they would hold back consumers and uploads.
 * Every leader checks, because an earlier one may have failed before its marker was replicated.
 */
record RestoredTransactions(SegmentLookup lookup) {
  private static final Logger LOG = LoggerFactory.getLogger(RestoredTransactions.class);

  /**
   * Appends abort markers for a partition's transactions that were open when it was restored,
   * without waiting for their replication.
   */
  void abort(LedPartition partition) throws IOException {
    Replica replica = partition.replica();
    // A restore begins a new era, and its open transactions begin below the local log.
    if (LeaderEpoch.eraOf(partition.leaderEpoch()) == 0
        || replica.lastStableOffset() > replica.log().view().logStartOffset()) {
      return;
    }
    for (IdleTransaction open : replica.log().idleTransactions(0)) {
      if (beganInRestoredSegment(replica, open)) {
        TransactionEnd marker =
            new TransactionEnd(
                open.producerId(),
                open.producerEpoch(),
                open.coordinatorEpoch(),
                false,
                1,
                Optional.of(open.guard()));
        replica
            .endTransaction(marker, OptionalInt.of(partition.leaderEpoch()))
            .startFlushAndReplication();
        LOG.info(
            "Aborted the transaction of producer {} in {}, which was open since offset {} when the"
                + " partition was restored",
            open.producerId(),
            replica.id().topicPartition(),
            open.firstOffset());
      }
    }
  }

  private boolean beganInRestoredSegment(Replica replica, IdleTransaction open) throws IOException {
    return open.firstOffset() < replica.tiering().range().endOffset()
        && lookup
            .firstSegment(replica.id(), open.firstOffset(), -1)
            .filter(lookup::isRestored)
            .isPresent();
  }
}
