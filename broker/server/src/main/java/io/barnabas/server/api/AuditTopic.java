package io.barnabas.server.api;

import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.TopicImage;
import io.barnabas.net.peers.PeerLimits;
import io.barnabas.net.peers.Peers;
import io.barnabas.server.audit.AuditTrail;
import io.barnabas.server.audit.AuditTrail.Line;
import io.barnabas.world.RareLog;
import io.barnabas.world.World;
import io.barnabas.world.WorldThread;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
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
 * Writes the audit's records to their topic, on a thread of its own. The thread repeats a failed
 * write, so the topic may get a record twice. The trail limits the records that wait meanwhile.
 */
public final class AuditTopic implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(AuditTopic.class);

  /** The newest version that names topics. */
  private static final short VERSION = 12;

  private static final int TIMEOUT_MS = 2_000;
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  /** Failures are logged only after this time. A new topic or a new leader needs less. */
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final long REMINDER_NANOS = TimeUnit.MINUTES.toNanos(10);

  private final ControlContext context;
  private final AuditTrail trail;
  private final String name;
  private final Optional<Peers> peers;
  private final NodeRequests nodes;
  private final TopicCreator creator;
  private final RareLog reminders;
  private final WorldThread thread;

  private AuditTopic(
      ControlContext context,
      AuditTrail trail,
      String name,
      Optional<Peers> peers,
      Handlers handlers) {
    this.context = context;
    this.trail = trail;
    this.name = name;
    this.peers = peers;
    nodes =
        new NodeRequests(
            context, peers, api -> Optional.ofNullable(handlers.forClients().get(api)));
    creator = new TopicCreator(context);
    reminders = new RareLog(context.world().clock(), REMINDER_NANOS, Errors.values().length);
    thread = context.world().threads().startVirtual("barnabas-audit", this::run);
  }

  /**
   * Begins to write, if the settings name a topic.
   *
   * @param amongNodes connects to other nodes
   * @param handlers answer for this node
   * @return stops the writing when it is closed
   */
  public static AutoCloseable start(
      ControlContext context, World amongNodes, Handlers handlers, AuditTrail trail) {
    Optional<String> name = context.atStart().auditTopic();
    if (name.isEmpty()) {
      return () -> {};
    }
    Optional<Peers> peers =
        context
            .forwarder()
            .map(
                _ ->
                    new Peers(
                        amongNodes, "barnabas-audit-" + context.nodeId(), PeerLimits.forControl()));
    return new AuditTopic(context, trail, name.get(), peers, handlers);
  }

  private void run() {
    boolean goesOn = true;
    while (goesOn) {
      List<Line> lines = trail.next();
      // A stopping node tries once, and does not wait for a topic that refuses records.
      goesOn = !lines.isEmpty() && (write(lines) || !trail.isClosed());
    }
  }

  /**
   * Repeats the write until it succeeds or is hopeless. Returns whether all records were written.
   */
  private boolean write(List<Line> lines) {
    long beganNanos = context.world().clock().nanoTime();
    boolean isLast = trail.isClosed();
    Errors error = tryToWrite(lines);
    while (mayPass(error) && !isLast) {
      if (context.world().clock().nanoTime() - beganNanos > PATIENCE_NANOS) {
        tell(error);
      }
      context.world().threads().sleep(PAUSE_NANOS);
      isLast = trail.isClosed();
      error = tryToWrite(lines);
    }
    if (error == Errors.MESSAGE_TOO_LARGE && lines.size() > 1) {
      boolean first = write(lines.subList(0, lines.size() / 2));
      return write(lines.subList(lines.size() / 2, lines.size())) && first;
    }
    if (error != Errors.NONE) {
      tell(error);
      trail.omit(lines.size());
    }
    return error == Errors.NONE;
  }

  /** Whether the topic may take the same records later. */
  private static boolean mayPass(Errors error) {
    return switch (error) {
      case NONE, MESSAGE_TOO_LARGE, RECORD_LIST_TOO_LARGE, INVALID_RECORD, CORRUPT_MESSAGE -> false;
      default -> true;
    };
  }

  private void tell(Errors error) {
    if (reminders.isDue(error.name())) {
      LOG.warn("The audit's topic {} takes no records from this node: {}", name, error.message());
    }
  }

  private Errors tryToWrite(List<Line> lines) {
    Optional<TopicImage> topic = context.image().topicByName(name);
    try {
      if (topic.isEmpty()) {
        Later.within(context.world(), TIMEOUT_MS, creator.create(name)).join();
        return Errors.UNKNOWN_TOPIC_OR_PARTITION;
      }
      int number = context.nodeId() % topic.get().partitions().size();
      PartitionImage partition = topic.get().partitions().get(number);
      if (partition == null) {
        return Errors.UNKNOWN_TOPIC_OR_PARTITION;
      }
      ProduceResponseData answer =
          (ProduceResponseData)
              Later.within(
                      context.world(),
                      TIMEOUT_MS,
                      nodes.send(
                          partition.leader(),
                          ApiKeys.PRODUCE,
                          VERSION,
                          request(number, lines),
                          TIMEOUT_MS))
                  .join();
      return Errors.forCode(
          answer.responses().iterator().next().partitionResponses().getFirst().errorCode());
    } catch (CompletionException e) {
      LOG.debug("The audit's topic did not answer", e);
      return Errors.REQUEST_TIMED_OUT;
    }
  }

  private ProduceRequestData request(int partition, List<Line> lines) {
    SimpleRecord[] records =
        lines.stream()
            .map(
                line ->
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
    peers.ifPresent(Peers::close);
  }
}
