package io.barnabas.queues.deadletter;

import io.barnabas.api.pipeline.InternalClient;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.queues.settings.QueueDeclarations;
import io.barnabas.queues.settings.ShareGroupConfig;
import io.barnabas.queues.state.SharePartitionKey;
import io.barnabas.queues.state.StateRange;
import io.barnabas.replica.Replica;
import io.barnabas.settings.LiveSettings;
import io.barnabas.world.Clock;
import io.barnabas.world.World;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.ApiException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads records from their partition, and produces their dead letters as this node. Has no thread,
 * and no connection before the first write. Thread-safe.
 */
public final class DeadLetterWriter implements DeadLetters, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(DeadLetterWriter.class);

  /**
   * The time slice of one dead letter write. After it the write starts no further record, so that
   * other partitions get their turn.
   */
  private static final long TURN_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final Clock clock;
  private final DeadLetterTopics topics;
  private final BufferLimit initialLimit;
  private final ProducerPool pool;

  public DeadLetterWriter(
      World world, LiveSettings settings, Supplier<ClusterImage> images, InternalClient client) {
    this(
        world,
        settings,
        images,
        client,
        world.heap().of(QueueDeclarations.DEAD_LETTERS).maxBytes());
  }

  DeadLetterWriter(
      World world,
      LiveSettings settings,
      Supplier<ClusterImage> images,
      InternalClient client,
      long heapBytes) {
    clock = world.clock();
    topics = new DeadLetterTopics(world, settings, images, client);
    initialLimit = BufferLimit.initial(heapBytes);
    pool = new ProducerPool(world, client, initialLimit.maxBytes());
  }

  @Override
  public long write(
      SharePartitionKey key, Replica source, ShareGroupConfig config, List<StateRange> archiving) {
    DeadLetterTopics.Target target =
        topics.target(config.deadLetterTopic().orElseThrow(), source.id());
    BufferLimit limit = initialLimit;
    while (true) {
      try (ProducerPool.Lease lease = pool.lease(target.id().topic(), limit);
          SourceRecords records = new SourceRecords(source, limit, config.copyRecord())) {
        DeadLetterBatches batches =
            new DeadLetterBatches(
                clock,
                Math.min(target.maxBatchBytes(), limit.bytes()),
                batch -> lease.producer().send(target, batch));
        return writeDeadLetters(
            archiving,
            records,
            new DeadLetterFormat(key.group(), source.id(), target.maxBatchBytes()),
            batches);
      } catch (BufferLimit.ExceededException e) {
        // Releases the lease before retrying, because waiting for more heap while holding some
        // could deadlock with other writes.
        limit = limit.raisedTo(e.neededBytes());
      }
    }
  }

  private long writeDeadLetters(
      List<StateRange> ranges,
      SourceRecords records,
      DeadLetterFormat format,
      DeadLetterBatches batches)
      throws BufferLimit.ExceededException {
    long endNanos = clock.nanoTime() + TURN_NANOS;
    try {
      for (StateRange range : ranges) {
        for (long offset = range.firstOffset(); offset <= range.lastOffset(); offset++) {
          Optional<RecordCopy> record;
          try {
            record = records.recordAt(offset);
          } catch (ApiException e) {
            if (offset == ranges.getFirst().firstOffset()) {
              throw e;
            }
            // Keeps what was read, as tiered records arrive piece by piece. The next write begins
            // here, and reports the failure if that lasts.
            return batches.flush();
          }
          if (record.isPresent()) {
            SourceTransaction transaction = records.transactionAt(offset);
            batches.add(offset, format.deadLetter(offset, range, transaction, record.get()));
          } else {
            batches.skip(offset);
          }
          if (clock.nanoTime() - endNanos > 0) {
            return batches.flush();
          }
        }
      }
      return batches.flush();
    } catch (ApiException | BufferLimit.ExceededException e) {
      OptionalLong done = batches.lastDoneOffset();
      if (done.isEmpty()) {
        throw e;
      }
      // The caller must learn what is written. Its next write reports the failure, if that lasts.
      LOG.debug("A write of dead letters ended after offset {}", done.getAsLong(), e);
      return done.getAsLong();
    }
  }

  /** Closes the connections. Waiting and later writes fail. */
  @Override
  public void close() {
    pool.close();
  }
}
