package io.barnabas.log.partition;

import io.barnabas.log.producer.ProducerStates;
import io.barnabas.log.segment.TransactionIndex;
import io.barnabas.log.settings.LogDeclarations;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks that the state which a log derives from its batches refers to no offset beyond the log's
 * end. Only a recovery or a truncation could leave such state, so appends and reads are not
 * checked.
 *
 * <p>A violation is a defect in this program, while the batches themselves are intact. It is
 * therefore reported to the operator, and the log stays in use.
 */
final class LogInvariants {
  private static final Logger LOG = LoggerFactory.getLogger(LogInvariants.class);

  private LogInvariants() {}

  /**
   * Reports any abort marker, leader epoch or producer batch that lies beyond the log end offset.
   * The caller holds the log's lock, or has not published the log yet.
   */
  static void check(LogContext log, LogState state, LogEpochs epochs, LogProducers producers) {
    long end = state.endOffset();
    TransactionIndex aborted = state.active().transactions();
    if (!aborted.isLost() && aborted.lastMarkerOffset() >= end) {
      report(log, end, "an abort marker", aborted.lastMarkerOffset());
    }
    // A leader's epoch begins at the log end offset, before it has a record.
    Map.Entry<Long, Integer> epoch = epochs.epochsByStartOffset().higherEntry(end);
    if (epoch != null) {
      report(log, end, "the start of leader epoch " + epoch.getValue(), epoch.getKey());
    }
    for (Map.Entry<Long, ProducerStates.Last> producer :
        producers.lastBatchesByProducer().entrySet()) {
      if (producer.getValue().offset() >= end) {
        report(log, end, "a batch of producer " + producer.getKey(), producer.getValue().offset());
        return;
      }
    }
  }

  private static void report(LogContext log, long endOffset, String what, long offset) {
    String partition = log.id.topicPartition().toString();
    String reason =
        "The log ends at offset %s, but its state has %s at offset %s."
            .formatted(endOffset, what, offset);
    LOG.error("{} is inconsistent, which is a defect. {}", partition, reason);
    log.directory.world().tasks().of(LogDeclarations.CONSISTENCY_CHECKS).failed(partition, reason);
  }
}
