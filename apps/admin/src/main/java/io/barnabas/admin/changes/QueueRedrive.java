package io.barnabas.admin.changes;

import io.barnabas.admin.client.NodeClient;
import io.barnabas.admin.queues.DeadLetterTopic;
import io.barnabas.admin.queues.Redrive;
import io.barnabas.admin.queues.Redriver;
import io.barnabas.admin.queues.Redriver.Range;
import io.barnabas.admin.records.BoundedLookup;
import io.barnabas.admin.records.RecordLookup;
import io.barnabas.admin.topics.Topics;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * A redrive of dead letters, divided into steps that each fit the time and heap of one request to
 * the console.
 *
 * @param topicId the ID of the dead letter topic
 * @param ranges the offsets still to send: after a preview all that it counted, and after a step
 *     those that it had no time for
 * @param uncounted the number of offsets of the dead letter topic that a preview had no time for
 * @param redrive what the preview has counted, or the step has sent
 */
public record QueueRedrive(
    String group,
    boolean compacted,
    Uuid topicId,
    List<Range> ranges,
    long uncounted,
    Redrive redrive) {
  /**
   * The number of buffers that share a step's memory: a fetch response, a codec's block, three
   * records with their headers, and the producer's batch.
   */
  private static final int BUFFERS = 8;

  /**
   * The smallest buffer size, chosen so that a batch of the default {@code max.message.bytes}
   * always fits.
   */
  private static final int MIN_BUFFER_BYTES = (1 << 20) + (256 << 10);

  private static final int MAX_BUFFER_BYTES = 16 << 20;
  private static final String LIMIT_MS = "10000";

  /**
   * The clients, memory and time that one step of a redrive may use.
   *
   * @param properties the producer's configuration
   * @param isOver whether the step's time is up
   */
  public record StepResources(
      Admin admin, Properties properties, long memoryBytes, BooleanSupplier isOver) {
    private int bufferBytes() {
      return Math.clamp(memoryBytes / BUFFERS, MIN_BUFFER_BYTES, MAX_BUFFER_BYTES);
    }
  }

  /**
   * Previews a redrive by counting the dead letters, without sending any.
   *
   * @param compacted whether records may go to compacted topics
   * @param trusted source topics whose dead letters are sent even if they could be forged
   */
  public static QueueRedrive plan(
      StepResources means, String group, boolean compacted, List<String> trusted) {
    Uuid topicId = deadLetterTopic(means, group).topicId();
    Redriver.Part part = run(means, group, compacted, trusted, Optional.empty(), Optional.empty());
    long uncounted = part.left().stream().mapToLong(it -> it.until() - it.from()).sum();
    return new QueueRedrive(group, compacted, topicId, part.passed(), uncounted, part.redrive());
  }

  /**
   * Sends the dead letters in the ranges that a preview or the previous step returned, until the
   * time is up.
   *
   * @throws AdminException if another redrive has run meanwhile, or the dead letter topic's ID has
   *     changed
   */
  public static QueueRedrive confirm(
      StepResources means,
      String group,
      boolean compacted,
      List<String> trusted,
      Uuid topicId,
      List<Range> ranges) {
    Topics.requireSame(deadLetterTopic(means, group), topicId);
    Producer<byte[], byte[]> producer = producer(means);
    try {
      Redriver.Part part =
          run(means, group, compacted, trusted, Optional.of(ranges), Optional.of(producer));
      return new QueueRedrive(group, compacted, topicId, part.left(), 0, part.redrive());
    } finally {
      producer.close(Duration.ZERO);
    }
  }

  private static TopicDescription deadLetterTopic(StepResources means, String group) {
    return Topics.describe(means.admin(), DeadLetterTopic.require(means.admin(), group));
  }

  private static Redriver.Part run(
      StepResources means,
      String group,
      boolean compacted,
      List<String> trusted,
      Optional<List<Range>> ranges,
      Optional<Producer<byte[], byte[]>> producer) {
    try (NodeClient client = new NodeClient(means.properties(), true, means.bufferBytes())) {
      Function<IsolationLevel, RecordLookup> lookup =
          isolation -> new BoundedLookup(means.admin(), client, isolation, means.bufferBytes());
      return Redriver.run(
          means.admin(),
          group,
          new Redriver.Scope(
              compacted, "allow compacted topics", Set.copyOf(trusted), ranges, means.isOver()),
          new Redriver.Lookups(
              lookup.apply(IsolationLevel.READ_UNCOMMITTED),
              lookup.apply(IsolationLevel.READ_UNCOMMITTED),
              lookup.apply(IsolationLevel.READ_COMMITTED)),
          producer);
    }
  }

  /**
   * Creates the producer for a redrive. It compresses, because a record may have fitted its topic's
   * size limit only in compressed form.
   */
  private static Producer<byte[], byte[]> producer(StepResources means) {
    String maxBytes = Integer.toString(2 * means.bufferBytes());
    Properties all = new Properties();
    all.putAll(means.properties());
    all.putAll(
        Map.of(
            "acks",
            "all",
            "enable.idempotence",
            "true",
            "compression.type",
            "gzip",
            "linger.ms",
            "0",
            "buffer.memory",
            maxBytes,
            "max.request.size",
            maxBytes,
            "max.block.ms",
            LIMIT_MS,
            "delivery.timeout.ms",
            LIMIT_MS));
    return new KafkaProducer<>(all, new ByteArraySerializer(), new ByteArraySerializer());
  }
}
