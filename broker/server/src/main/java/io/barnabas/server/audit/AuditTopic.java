package io.barnabas.server.audit;

import io.barnabas.api.Futures;
import io.barnabas.api.audit.AuditTrail;
import io.barnabas.api.audit.AuditTrail.Line;
import io.barnabas.api.pipeline.InternalClient;
import io.barnabas.api.pipeline.TopicCreator;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.TopicImage;
import io.barnabas.net.peers.PeerLimits;
import io.barnabas.server.tasks.ServerDeclarations;
import io.barnabas.world.RareLog;
import io.barnabas.world.World;
import io.barnabas.world.WorldThread;
import io.barnabas.world.tasks.TaskStatus;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes queued audit records to the audit topic, on its own thread. Failed writes are retried, so
 * the topic may get a record twice.
 */
final class AuditTopic implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(AuditTopic.class);

  /** The newest Produce version that identifies topics by name rather than by ID. */
  private static final short VERSION = 12;

  private static final int TIMEOUT_MS = 2_000;
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  /**
   * Failed writes are logged only after this time, which is longer than creating the topic or
   * electing a leader takes.
   */
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final long REMINDER_NANOS = TimeUnit.MINUTES.toNanos(10);

  private final World world;
  private final int nodeId;
  private final Supplier<ClusterImage> images;
  private final AuditTrail trail;
  private final String name;
  private final InternalClient.Brokers nodes;
  private final TopicCreator creator;
  private final RareLog reminders;
  private final WorldThread thread;

  /** Starts the thread that writes the trail's records to the named topic. */
  AuditTopic(
      World world,
      int nodeId,
      Supplier<ClusterImage> images,
      InternalClient client,
      AuditTrail trail,
      String name) {
    this.world = world;
    this.nodeId = nodeId;
    this.images = images;
    this.trail = trail;
    this.name = name;
    nodes = client.toBrokers("barnabas-audit-", PeerLimits.forControl());
    creator = client.newTopicCreator();
    reminders = new RareLog(world.clock(), REMINDER_NANOS, Errors.values().length);
    thread = world.threads().startVirtual("barnabas-audit", this::run);
  }

  private void run() {
    boolean goesOn = true;
    while (goesOn) {
      List<Line> lines = trail.awaitBatch();
      // During shutdown, the first failed write ends the thread.
      goesOn = !lines.isEmpty() && (write(lines) || !trail.isClosed());
    }
  }

  /**
   * Writes records, and retries after retriable errors until the node shuts down. A batch that is
   * too large is split. Returns whether all records were written.
   */
  private boolean write(List<Line> lines) {
    long beganNanos = world.clock().nanoTime();
    boolean isLast = trail.isClosed();
    Errors error = tryToWrite(lines);
    while (isRetriable(error) && !isLast) {
      if (world.clock().nanoTime() - beganNanos > PATIENCE_NANOS) {
        logWriteFailure(error);
      }
      world.threads().sleep(PAUSE_NANOS);
      isLast = trail.isClosed();
      error = tryToWrite(lines);
    }
    if (error == Errors.MESSAGE_TOO_LARGE && lines.size() > 1) {
      boolean first = write(lines.subList(0, lines.size() / 2));
      return write(lines.subList(lines.size() / 2, lines.size())) && first;
    }
    if (error != Errors.NONE) {
      logWriteFailure(error);
      trail.countOmitted(lines.size());
    }
    return error == Errors.NONE;
  }

  /** Returns whether a write that ended with this error should be retried with the same records. */
  private static boolean isRetriable(Errors error) {
    return switch (error) {
      case NONE, MESSAGE_TOO_LARGE, RECORD_LIST_TOO_LARGE, INVALID_RECORD, CORRUPT_MESSAGE -> false;
      default -> true;
    };
  }

  private void logWriteFailure(Errors error) {
    if (reminders.isDue(error.name())) {
      LOG.warn("The audit topic {} accepts no records from this node: {}", name, error.message());
    }
  }

  private Errors tryToWrite(List<Line> lines) {
    Errors error = produce(lines);
    TaskStatus status = world.tasks().of(ServerDeclarations.AUDIT_TOPIC);
    if (error == Errors.NONE) {
      status.succeeded();
    } else {
      status.failed("%s: %s".formatted(name, error.message()));
    }
    return error;
  }

  private Errors produce(List<Line> lines) {
    Optional<TopicImage> topic = images.get().topicByName(name);
    try {
      if (topic.isEmpty()) {
        Futures.within(world, TIMEOUT_MS, creator.create(name)).join();
        return Errors.UNKNOWN_TOPIC_OR_PARTITION;
      }
      int number = nodeId % topic.get().partitions().size();
      PartitionImage partition = topic.get().partitions().get(number);
      if (partition == null) {
        return Errors.UNKNOWN_TOPIC_OR_PARTITION;
      }
      ProduceResponseData response =
          (ProduceResponseData)
              Futures.within(
                      world,
                      TIMEOUT_MS,
                      nodes.send(
                          partition.leader(),
                          ApiKeys.PRODUCE,
                          VERSION,
                          request(number, lines),
                          TIMEOUT_MS))
                  .join();
      return Errors.forCode(
          response.responses().iterator().next().partitionResponses().getFirst().errorCode());
    } catch (CompletionException e) {
      LOG.debug("The write to the audit topic timed out", e);
      return Errors.REQUEST_TIMED_OUT;
    }
  }

  private ProduceRequestData request(int partition, List<Line> lines) {
    SimpleRecord[] records =
        lines.stream()
            .map(line ->
                new SimpleRecord(line.timeMs(), line.json().getBytes(StandardCharsets.UTF_8)))
            .toArray(SimpleRecord[]::new);
    ProduceRequestData request =
        new ProduceRequestData().setAcks((short) -1).setTimeoutMs(TIMEOUT_MS);
    request
        .topicData()
        .add(
            new TopicProduceData()
                .setName(name)
                .setPartitionData(
                    List.of(
                        new PartitionProduceData()
                            .setIndex(partition)
                            .setRecords(MemoryRecords.withRecords(Compression.NONE, records)))));
    return request;
  }

  /** Tries once to write the waiting records, then ends the thread. */
  @Override
  public void close() {
    trail.close();
    thread.join();
    nodes.close();
  }
}
