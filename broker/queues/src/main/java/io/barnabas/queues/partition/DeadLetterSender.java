package io.barnabas.queues.partition;

import io.barnabas.queues.settings.ShareGroupConfig;
import io.barnabas.queues.state.SharePartitionKey;
import io.barnabas.queues.state.StateRange;
import io.barnabas.replica.Replica;
import io.barnabas.world.Printable;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.OffsetNotAvailableException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the dead letters of one share partition on a background thread, retrying until it
 * succeeds. Thread-safe.
 */
final class DeadLetterSender {
  private static final Logger LOG = LoggerFactory.getLogger(DeadLetterSender.class);
  private static final long FIRST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
  private static final long MAX_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(2);

  /**
   * The callbacks into the share partition whose dead letters are written. They run on the sender's
   * thread.
   */
  interface Owner {
    ShareGroupConfig config();

    /**
     * Returns the next ranges of records that need dead letters. An empty list stops the sender,
     * and the share partition restarts it when there are more.
     */
    List<StateRange> rangesAwaitingDeadLetters();

    /**
     * Marks the ranges as archived up to the given offset. {@code written} is false if they were
     * discarded because the group no longer has a dead letter topic.
     */
    void archive(List<StateRange> ranges, long lastOffset, boolean written);
  }

  private final QueueContext context;
  private final SharePartitionKey key;
  private final Replica source;
  private final StateWriter writer;
  private final Owner owner;
  private volatile Optional<String> problem = Optional.empty();

  DeadLetterSender(
      QueueContext context,
      SharePartitionKey key,
      Replica source,
      StateWriter writer,
      Owner owner) {
    this.context = context;
    this.key = key;
    this.source = source;
    this.writer = writer;
    this.owner = owner;
  }

  void start() {
    context.world().threads().startVirtual("barnabas-dead-letters", this::run);
  }

  Optional<String> problem() {
    return problem;
  }

  private void run() {
    long pauseNanos = FIRST_PAUSE_NANOS;
    for (List<StateRange> ranges = owner.rangesAwaitingDeadLetters();
        !ranges.isEmpty();
        ranges = owner.rangesAwaitingDeadLetters()) {
      // Dead letters are written only after the archiving state is stored. Until then a new leader
      // could redeliver the records, and a member could accept them.
      if (!writer.await(
          writer.flush(), context.world().clock().nanoTime() + MAX_PAUSE_NANOS * 30)) {
        continue;
      }
      try {
        send(ranges);
        problem = Optional.empty();
        pauseNanos = FIRST_PAUSE_NANOS;
      } catch (RuntimeException e) {
        // Waiting for a download from tiered storage is reported only if it takes seconds.
        if (!(e instanceof OffsetNotAvailableException) || pauseNanos == MAX_PAUSE_NANOS) {
          report(e);
        }
        context.world().threads().sleep(pauseNanos);
        pauseNanos = Math.min(2 * pauseNanos, MAX_PAUSE_NANOS);
      }
    }
  }

  private void send(List<StateRange> ranges) {
    ShareGroupConfig config = owner.config();
    if (config.deadLetterTopic().isPresent()) {
      owner.archive(ranges, context.deadLetters().write(key, source, config, ranges), true);
    } else {
      owner.archive(ranges, Long.MAX_VALUE, false);
    }
  }

  private void report(RuntimeException failure) {
    boolean isFirst = problem.isEmpty();
    String reason =
        failure instanceof ApiException
            ? String.valueOf(failure.getMessage())
            : "A defect; see the leader's log.";
    problem = Optional.of(reason);
    if (isFirst) {
      LOG.atWarn()
          .setCause(failure instanceof ApiException ? null : failure)
          .log(
              "Dead letters of group {} from {} wait, and are retried: {}",
              Printable.line(key.group()),
              source.id().topicPartition(),
              Printable.line(reason));
    }
  }
}
