package io.barnabas.transactions.state;

import io.barnabas.coordinator.RemoteTasks;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.world.RareLog;
import io.barnabas.world.World;
import io.barnabas.world.tasks.TaskStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarkerTopic;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends decided transactions: asks the leader of each partition to write the marker. A deleted
 * partition needs none. Partitions without a leader are tried again, and the other partitions do
 * not wait for them.
 */
public final class MarkerTasks
    implements RemoteTasks<TransactionsState, TransactionCommand, PendingMarkers> {
  private static final Logger LOG = LoggerFactory.getLogger(MarkerTasks.class);

  /**
   * The limit for transactions whose markers are written concurrently. It is high because each may
   * be waiting for another broker.
   */
  private static final int MAX_RUNNING = 1_000;

  /**
   * A marker that is still missing this long after the decision is logged and reported as a
   * failure.
   */
  private static final long OVERDUE_MS = TimeUnit.MINUTES.toMillis(1);

  private static final long REMINDER_NANOS = TimeUnit.MINUTES.toNanos(10);
  private static final int MAX_REMINDERS = 100;

  private final World world;
  private final Supplier<ClusterImage> images;
  private final Supplier<CompletableFuture<ClusterImage>> confirmedImages;
  private final MarkerQueues queues;
  private final RareLog reminders;
  private final TaskStatus status;

  /**
   * Creates the tasks that write transaction markers.
   *
   * @param images gives this node's newest metadata image
   * @param confirmedImages gives an image that the quorum has confirmed as current, or fails within
   *     a bounded time
   */
  public MarkerTasks(
      World world,
      Supplier<ClusterImage> images,
      Supplier<CompletableFuture<ClusterImage>> confirmedImages,
      MarkerQueues queues) {
    this.confirmedImages = confirmedImages;
    this.world = world;
    this.images = images;
    this.queues = queues;
    status = world.tasks().of(TransactionDeclarations.TRANSACTION_MARKERS);
    reminders = new RareLog(world.clock(), REMINDER_NANOS, MAX_REMINDERS);
  }

  @Override
  public Set<PendingMarkers> dueTasks(TransactionsState state) {
    return state.endings();
  }

  @Override
  public int maxRunning() {
    return MAX_RUNNING;
  }

  @Override
  public TransactionCommand execute(PendingMarkers ending, int leaderEpoch) {
    ClusterImage image = images.get();
    List<TopicPartition> missing = new ArrayList<>();
    Map<Integer, List<TopicPartition>> byLeader = new TreeMap<>();
    for (TopicPartition partition : ending.partitions().list()) {
      Optional<PartitionImage> found = find(image, partition);
      if (found.isEmpty()) {
        missing.add(partition);
      } else if (found.get().leader() != PartitionImage.NO_LEADER) {
        byLeader.computeIfAbsent(found.get().leader(), _ -> new ArrayList<>()).add(partition);
      }
    }
    Map<TopicPartition, Errors> responses = write(ending, leaderEpoch, byLeader);
    List<TopicPartition> done = new ArrayList<>(confirmDeleted(missing));
    responses.forEach((partition, error) -> {
      if (needsNoMarker(error)) {
        done.add(partition);
      }
    });
    // A log written by Kafka may have an ending transaction without partitions, which needs no
    // markers.
    if (done.isEmpty() && !ending.partitions().isEmpty()) {
      reportIfOverdue(ending, responses);
      throw new NotLeaderOrFollowerException(
          "No partition has accepted its transaction marker: " + responses);
    }
    status.succeeded(subject(ending));
    return new TransactionCommand.MarkersWritten(ending, TransactionPartitions.of(done));
  }

  /**
   * Returns the name under which a transaction's marker task is reported. It uses the producer ID,
   * because clients that may describe the cluster need not be allowed to see transactional IDs.
   */
  private static String subject(PendingMarkers ending) {
    return "producer " + ending.producer().id();
  }

  private static Optional<PartitionImage> find(ClusterImage image, TopicPartition partition) {
    return image
        .topicByName(partition.topic())
        .map(topic -> topic.partitions().get(partition.partition()));
  }

  /**
   * Returns those of the locally unknown partitions that the quorum confirms as deleted. This
   * node's metadata might merely lack a recreated topic that has records of the transaction.
   */
  private List<TopicPartition> confirmDeleted(List<TopicPartition> missing) {
    if (missing.isEmpty()) {
      return List.of();
    }
    try {
      ClusterImage confirmed = confirmedImages.get().join();
      return missing.stream().filter(partition -> find(confirmed, partition).isEmpty()).toList();
    } catch (CompletionException e) {
      LOG.debug("The quorum does not confirm now that {} are deleted", missing, e);
      return List.of();
    }
  }

  private Map<TopicPartition, Errors> write(
      PendingMarkers ending, int leaderEpoch, Map<Integer, List<TopicPartition>> byLeader) {
    List<CompletableFuture<Map<TopicPartition, Errors>>> sent = new ArrayList<>();
    byLeader.forEach((leader, partitions) ->
        sent.add(queues.write(leader, marker(ending, leaderEpoch, partitions))));
    Map<TopicPartition, Errors> responses = new HashMap<>();
    sent.forEach(outcome -> responses.putAll(outcome.join()));
    return responses;
  }

  private static WritableTxnMarker marker(
      PendingMarkers ending, int leaderEpoch, List<TopicPartition> partitions) {
    WritableTxnMarker marker =
        new WritableTxnMarker()
            .setProducerId(ending.producer().id())
            .setProducerEpoch(ending.producer().epoch())
            .setTransactionResult(ending.commits())
            .setCoordinatorEpoch(leaderEpoch)
            .setTransactionVersion((byte) ending.version());
    TransactionPartitions.of(partitions)
        .byTopic()
        .forEach((topic, numbers) ->
            marker
                .topics()
                .add(new WritableTxnMarkerTopic().setName(topic).setPartitionIndexes(numbers)));
    return marker;
  }

  /**
   * Returns whether a partition's response means that its marker is done. INVALID_PRODUCER_EPOCH
   * counts, because the producer cannot have used a higher epoch there before this transaction
   * ended.
   */
  private static boolean needsNoMarker(Errors error) {
    return error == Errors.NONE || error == Errors.INVALID_PRODUCER_EPOCH;
  }

  private void reportIfOverdue(PendingMarkers ending, Map<TopicPartition, Errors> responses) {
    long sinceMs = world.clock().wallTimeMillis() - ending.decidedMs();
    if (sinceMs >= OVERDUE_MS) {
      status.failed(subject(ending), "%s have no marker.".formatted(ending.partitions().list()));
    }
    if (sinceMs >= OVERDUE_MS && reminders.isDue(ending.id())) {
      LOG.warn(
          "The transaction of {} ended {} s ago, and {} have no marker yet. Consumers"
              + " with read_committed are blocked there. The leaders respond with {}",
          ending.id(),
          TimeUnit.MILLISECONDS.toSeconds(sinceMs),
          ending.partitions(),
          responses);
    }
  }
}
