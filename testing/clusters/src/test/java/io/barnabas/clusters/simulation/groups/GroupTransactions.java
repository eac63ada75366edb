package io.barnabas.clusters.simulation.groups;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.barnabas.clusters.simulation.Client;
import io.barnabas.clusters.simulation.Nodes;
import io.barnabas.clusters.simulation.SharedTopic;
import io.barnabas.clusters.simulation.SimulatedFeature;
import io.barnabas.clusters.simulation.Simulation;
import io.barnabas.clusters.simulation.disks.Jbod;
import io.barnabas.coordinator.runtime.Coordinator;
import io.barnabas.log.LogDirectory;
import io.barnabas.log.PartitionLog;
import io.barnabas.log.batch.Origin;
import io.barnabas.log.partition.AppendContext;
import io.barnabas.log.producer.TransactionStart;
import io.barnabas.log.settings.LogConfig;
import io.barnabas.log.settings.LogDirectoryOptions;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.TopicImage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarkerTopic;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;

/**
 * Offsets that were committed in transactions before the coordinators began, as in files of Apache
 * Kafka. The transactions end while things go wrong. Until then no group is told a stable offset,
 * and afterwards each group is told the offset of a committed transaction, and none of an aborted
 * one.
 */
public final class GroupTransactions implements SimulatedFeature {
  private static final String OFFSETS = Topic.GROUP_METADATA_TOPIC_NAME;

  private static final LogConfig SETTINGS = LogConfig.of(Map.of("cleanup.policy", "compact"));
  private static final int COUNT = 8;
  private static final int FIRST_PRODUCER = 1_000_000;

  /** A transaction with one offset for a-0, equal to the producer id, of a group of its own. */
  private record Transaction(long producerId, String group, int partition, boolean commits) {}

  private final Simulation run;
  private final Client client;
  private final List<Transaction> transactions = new ArrayList<>();
  private boolean ended;

  public GroupTransactions(Simulation run) {
    this.run = run;
    client = new Client(run, "markers");
    // The records are old, so a replica that copies them later closes their segment.
    run.expectCompaction(OFFSETS);
  }

  @Override
  public void prepare() {
    // The files of a node with two disks may be on either.
    if (!run.has(Jbod.NAME)) {
      run.awaitCoordinator(client, CoordinatorType.GROUP, OFFSETS);
      choose();
      write();
    }
  }

  private void choose() {
    int partitions = run.nodes().newest().topicByName(OFFSETS).orElseThrow().partitions().size();
    for (int i = 0; i < COUNT; i++) {
      String group = "kafka" + i;
      transactions.add(
          new Transaction(
              FIRST_PRODUCER + i,
              group,
              Coordinator.partitionOf(group, partitions),
              client.below(2) == 0));
    }
  }

  /** Writes the offsets to the files of all replicas, which have no records yet. */
  private void write() {
    TopicImage offsets = run.nodes().newest().topicByName(OFFSETS).orElseThrow();
    run.nodes()
        .changeFiles((node, machine) -> {
          try (LogDirectory directory =
              LogDirectory.open(machine, Path.of(Nodes.DATA), LogDirectoryOptions.defaults())) {
            for (Map.Entry<Integer, PartitionImage> each : offsets.partitions().entrySet()) {
              if (each.getValue().replicas().contains(node)) {
                TopicIdPartition id = new TopicIdPartition(offsets.id(), each.getKey(), OFFSETS);
                write(directory.openOrCreate(id, SETTINGS), each.getValue().leaderEpoch());
              }
            }
          }
        });
    run.await("all nodes are back", () -> run.nodes().running().size() == run.nodes().ids().size());
  }

  private void write(PartitionLog log, int leaderEpoch) throws IOException {
    for (Transaction transaction : transactions) {
      if (transaction.partition() == log.id().partition()) {
        ByteBuffer batch = records(transaction).buffer();
        log.append(
            batch,
            new AppendContext(
                leaderEpoch,
                Origin.COORDINATOR,
                Optional.of(log.beginTransactionVerification(TransactionStart.of(batch, false)))));
      }
    }
  }

  /** As Kafka writes them: OffsetCommitKey of version 1, OffsetCommitValue of version 3. */
  private static MemoryRecords records(Transaction transaction) {
    byte[] group = transaction.group().getBytes(UTF_8);
    ByteBuffer key = ByteBuffer.allocate(11 + group.length);
    key.putShort((short) 1).putShort((short) group.length).put(group);
    key.putShort((short) 1).put((byte) 'a').putInt(0);
    ByteBuffer value = ByteBuffer.allocate(24);
    value.putShort((short) 3).putLong(transaction.producerId()).putInt(-1);
    value.putShort((short) 0).putLong(Long.MAX_VALUE / 2);
    return MemoryRecords.withTransactionalRecords(
        Compression.NONE,
        transaction.producerId(),
        (short) 0,
        0,
        new SimpleRecord(1, key.array(), value.array()));
  }

  @Override
  public void start() {
    run.startClient("markers", this::endAll);
  }

  @Override
  public Set<String> topicsAtWork() {
    return transactions.isEmpty() ? Set.of() : Set.of(SharedTopic.MAIN);
  }

  @Override
  public void awaitProgress() {
    run.await("all transactions have ended", () -> ended);
    run.await("all groups are told how", () -> transactions.stream().allMatch(this::isAsEnded));
  }

  /** Each at a moment of its own. */
  private void endAll() {
    for (Transaction transaction : transactions) {
      client.sleep(client.below(500));
      find(transaction.group())
          .ifPresent(found -> {
            if (found.errorCode() != Errors.UNSTABLE_OFFSET_COMMIT.code()) {
              throw new AssertionError(transaction + " is open, and there is " + found);
            }
          });
      while (!end(transaction)) {
        client.sleep(20);
      }
    }
    ended = true;
  }

  private boolean end(Transaction transaction) {
    int leader = run.coordinator(OFFSETS, transaction.group());
    if (leader < 0) {
      return false;
    }
    WritableTxnMarkerTopic topic =
        new WritableTxnMarkerTopic()
            .setName(OFFSETS)
            .setPartitionIndexes(List.of(transaction.partition()));
    WritableTxnMarker marker =
        new WritableTxnMarker()
            .setProducerId(transaction.producerId())
            .setTransactionResult(transaction.commits())
            .setTopics(List.of(topic));
    Optional<ApiMessage> response =
        client.ask(
            leader,
            ApiKeys.WRITE_TXN_MARKERS,
            1,
            new WriteTxnMarkersRequestData().setMarkers(List.of(marker)));
    return response.isPresent()
        && ((WriteTxnMarkersResponseData) response.get())
                .markers()
                .getFirst()
                .topics()
                .getFirst()
                .partitions()
                .getFirst()
                .errorCode()
            == Errors.NONE.code();
  }

  private boolean isAsEnded(Transaction transaction) {
    Optional<OffsetFetchResponsePartitions> found = find(transaction.group());
    if (found.isEmpty()) {
      return false;
    }
    long expected = transaction.commits() ? transaction.producerId() : -1;
    if (found.get().errorCode() != Errors.NONE.code()
        || found.get().committedOffset() != expected) {
      throw new AssertionError(transaction + " has ended, and there is " + found.get());
    }
    return true;
  }

  /** The stable offset; empty if the coordinator did not tell. */
  private Optional<OffsetFetchResponsePartitions> find(String group) {
    int leader = run.coordinator(OFFSETS, group);
    if (leader < 0) {
      return Optional.empty();
    }
    OffsetFetchRequestTopics topic =
        new OffsetFetchRequestTopics().setName("a").setPartitionIndexes(List.of(0));
    OffsetFetchRequestData request =
        new OffsetFetchRequestData()
            .setRequireStable(true)
            .setGroups(
                List.of(new OffsetFetchRequestGroup().setGroupId(group).setTopics(List.of(topic))));
    Optional<ApiMessage> response = client.ask(leader, ApiKeys.OFFSET_FETCH, 9, request);
    if (response.isEmpty()) {
      return Optional.empty();
    }
    OffsetFetchResponseGroup found = ((OffsetFetchResponseData) response.get()).groups().getFirst();
    return found.errorCode() == Errors.NONE.code()
        ? Optional.of(found.topics().getFirst().partitions().getFirst())
        : Optional.empty();
  }
}
