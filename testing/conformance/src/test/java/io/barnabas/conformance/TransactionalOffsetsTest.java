package io.barnabas.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.coordinator.runtime.Coordinator;
import io.barnabas.groups.GroupCoordination;
import io.barnabas.groups.machine.GroupReads;
import io.barnabas.groups.state.CommittedOffset;
import io.barnabas.groups.state.GroupCommand;
import io.barnabas.groups.state.GroupsState;
import io.barnabas.harness.BrokerProcess;
import io.barnabas.harness.ClassPaths;
import io.barnabas.harness.RawClient;
import io.barnabas.log.LogDirectories;
import io.barnabas.log.LogDirectory;
import io.barnabas.log.PartitionLog;
import io.barnabas.log.batch.Origin;
import io.barnabas.log.partition.AppendContext;
import io.barnabas.log.partition.TransactionEnd;
import io.barnabas.log.settings.LogConfig;
import io.barnabas.log.settings.LogDirectoryOptions;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.replica.link.ReplicaLinks;
import io.barnabas.replica.manager.Replicas;
import io.barnabas.server.NodeCatalog;
import io.barnabas.settings.NodeSettings;
import io.barnabas.world.World;
import io.barnabas.world.real.RealWorld;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.CoordinatorLoadInProgressException;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddOffsetsToTxnResponseData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Groups commit offsets in transactions of Apache Kafka, which compacts them. Then Barnabas's
 * coordinator gets the same batches. It responds as Kafka did, and ends the transaction that is
 * still open.
 */
@Tag("soak")
class TransactionalOffsetsTest {
  private static final Path TARGET = Path.of("target");
  private static final String OFFSETS = "__consumer_offsets";
  private static final String TOPIC = "t";
  private static final int PARTITIONS = 3;
  private static final int GROUPS = 3;
  private static final int PRODUCERS = 3;
  private static final int STEPS = 1_500;

  /** So that segments are full soon. */
  private static final String METADATA = "m".repeat(3_000);

  /** In the text of a response. */
  private static final Pattern ERROR = Pattern.compile("errorCode=(?!0\\b)");

  private record Producer(String name, long id, short epoch) {}

  @Test
  void whatKafkaCommittedInTransactionsIsCommitted() throws Exception {
    ClassPaths classPaths = ClassPaths.ofBuild();
    Path directory = TARGET.resolve("subjects").resolve("txn-offsets-" + System.nanoTime());
    Map<String, String> settings =
        Map.of(
            "offsets.topic.segment.bytes",
            "1048576",
            "log.cleaner.backoff.ms",
            "100",
            "log.cleaner.min.cleanable.ratio",
            "0.1",
            "log.initial.task.delay.ms",
            "500",
            "log.cleaner.dedupe.buffer.size",
            "4000000");
    Path copy = directory.resolve("barnabas");
    try (BrokerProcess kafka =
        BrokerProcess.kafka(classPaths, directory.resolve("kafka"), Subject.KAFKA_JVM, settings)) {
      createTopic(kafka);
      Producer open = write(kafka);
      List<String> expected = committed(kafka);
      assertThat(expected).anyMatch(response -> response.contains("UNSTABLE"));
      Path original = kafka.dataDirectory().resolve(OFFSETS + "-0");
      Await.until("Kafka compacts the offsets", 180_000, () -> isCompacted(original));
      assertThat(committed(kafka)).isEqualTo(expected);
      Map<String, Uuid> topics = topics(kafka);
      kafka.stop();
      copy(original, copy, topics);
      List<String> ended;
      try (LoadedGroups loaded = new LoadedGroups(copy, topics, 1)) {
        assertThat(loaded.committed()).isEqualTo(expected);
        loaded.end(open);
        ended = loaded.committed();
      }
      assertThat(ended).noneMatch(response -> response.contains("UNSTABLE"));
      assertThat(ended).contains("g0 true 0 NONE %s %s".formatted(STEPS, METADATA.length()));
      try (LoadedGroups loaded = new LoadedGroups(copy, topics, 2)) {
        assertThat(loaded.committed()).isEqualTo(ended);
      }
    }
  }

  private static Map<String, Uuid> topics(BrokerProcess broker) throws Exception {
    Map<String, Uuid> ids = new HashMap<>();
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", broker.bootstrapServers()))) {
      admin
          .describeTopics(List.of(TOPIC, OFFSETS))
          .allTopicNames()
          .get()
          .forEach((name, topic) -> ids.put(name, topic.topicId()));
    }
    return ids;
  }

  /** Barnabas's coordinator of groups on a copy of Kafka's files. */
  private static final class LoadedGroups implements AutoCloseable {
    private final LogDirectory directory;
    private final Replicas replicas;
    private final Coordinator<GroupsState, GroupCommand> groups;
    private final Uuid topic;

    LoadedGroups(Path data, Map<String, Uuid> topics, int leaderEpoch) throws Exception {
      World world = RealWorld.create();
      NodeSettings settings =
          NodeCatalog.SETTINGS.parse(Map.of("log.dirs", data.toString(), "node.id", "1"));
      directory = LogDirectory.open(world, data, LogDirectoryOptions.defaults());
      replicas =
          new Replicas(world, LogDirectories.of(directory), 1, _ -> Map.of(), ReplicaLinks.none());
      groups = GroupCoordination.of(world, settings, replicas, Optional.empty());
      topic = Objects.requireNonNull(topics.get(TOPIC));
      Uuid offsets = Objects.requireNonNull(topics.get(OFFSETS));
      PartitionImage partition =
          new PartitionImage(List.of(1), List.of(1), 1, leaderEpoch, leaderEpoch);
      ClusterImage image =
          ClusterImage.empty("cluster")
              .apply(
                  List.of(
                      new MetadataRecord.TopicCreated(TOPIC, topic),
                      new MetadataRecord.TopicCreated(OFFSETS, offsets),
                      new MetadataRecord.PartitionAdded(offsets, 0, partition)));
      replicas.reconcile(image).get();
      groups.accept(image);
      Await.until("the groups are loaded", 180_000, this::isLoaded);
    }

    private boolean isLoaded() {
      try {
        return groups.read("g0", state -> true);
      } catch (CoordinatorLoadInProgressException e) {
        return false;
      }
    }

    List<String> committed() {
      List<String> lines = new ArrayList<>();
      for (boolean stable : new boolean[] {false, true}) {
        for (int i = 0; i < GROUPS; i++) {
          for (int partition = 0; partition < PARTITIONS; partition++) {
            lines.add(committed("g" + i, partition, stable));
          }
        }
      }
      return lines;
    }

    private String committed(String group, int number, boolean stable) {
      TopicIdPartition partition = new TopicIdPartition(topic, number, TOPIC);
      return groups.read(
          group,
          state -> {
            boolean isStable =
                !stable
                    || !GroupReads.partitionsWithPendingOffsets(state, group)
                        .contains(partition.topicPartition());
            Optional<CommittedOffset> offset =
                GroupReads.offset(state, group, partition).filter(found -> isStable);
            return line(
                group,
                stable,
                number,
                isStable ? Errors.NONE : Errors.UNSTABLE_OFFSET_COMMIT,
                offset.map(CommittedOffset::offset).orElse(-1L),
                offset.map(CommittedOffset::metadata).orElse(""));
          });
    }

    /** Commits what is open, as the coordinator of the transaction would. */
    void end(Producer producer) throws Exception {
      groups
          .endTransaction(0, new TransactionEnd(producer.id(), producer.epoch(), 100, true, 1))
          .get();
    }

    @Override
    public void close() throws IOException {
      groups.close();
      replicas.close();
      directory.close();
    }
  }

  private static void createTopic(BrokerProcess broker) throws Exception {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", broker.bootstrapServers()))) {
      admin.createTopics(List.of(new NewTopic(TOPIC, PARTITIONS, (short) 1))).all().get();
    }
  }

  /** Asks until the coordinators are there. */
  private static <A extends ApiMessage> A ask(
      RawClient client, ApiKeys api, int version, ApiMessage request, Class<A> type)
      throws Exception {
    List<A> responses = new ArrayList<>();
    Await.until(
        "an answer to " + api,
        60_000,
        () -> {
          A response = client.call(api, version, request, type);
          responses.add(response);
          return !ERROR.matcher(response.toString()).find();
        });
    return responses.getLast();
  }

  /** Returns a producer whose transaction is open, with the newest offset of all for t-0 of g0. */
  private static Producer write(BrokerProcess broker) throws Exception {
    Random random = new Random(1);
    try (RawClient client = RawClient.connect(broker.address())) {
      findCoordinator(client, CoordinatorType.TRANSACTION);
      findCoordinator(client, CoordinatorType.GROUP);
      List<Producer> producers = new ArrayList<>();
      for (int i = 0; i < PRODUCERS; i++) {
        producers.add(producer(client, "producer-" + i));
      }
      Set<Integer> open = new HashSet<>();
      for (int step = 0; step < STEPS; step++) {
        int i = random.nextInt(PRODUCERS);
        String group = "g" + random.nextInt(GROUPS);
        int partition = random.nextInt(PARTITIONS);
        if (random.nextInt(4) == 0) {
          commit(client, group, partition, step);
        } else if (open.contains(i) && random.nextInt(3) == 0) {
          open.remove(i);
          end(client, producers.get(i), random.nextBoolean());
        } else {
          open.add(i);
          commit(client, producers.get(i), group, partition, step);
        }
      }
      for (int i : open) {
        end(client, producers.get(i), true);
      }
      commit(client, producers.getFirst(), "g0", 0, STEPS);
      return producers.getFirst();
    }
  }

  /** Has the coordinator's topic created. */
  private static void findCoordinator(RawClient client, CoordinatorType type) throws Exception {
    ask(
        client,
        ApiKeys.FIND_COORDINATOR,
        4,
        new FindCoordinatorRequestData().setKeyType(type.id()).setCoordinatorKeys(List.of("any")),
        FindCoordinatorResponseData.class);
  }

  private static Producer producer(RawClient client, String name) throws Exception {
    InitProducerIdResponseData response =
        ask(
            client,
            ApiKeys.INIT_PRODUCER_ID,
            4,
            new InitProducerIdRequestData()
                .setTransactionalId(name)
                .setTransactionTimeoutMs(600_000),
            InitProducerIdResponseData.class);
    return new Producer(name, response.producerId(), response.producerEpoch());
  }

  private static void commit(RawClient client, String group, int partition, long offset)
      throws Exception {
    OffsetCommitRequestPartition committed =
        new OffsetCommitRequestPartition()
            .setPartitionIndex(partition)
            .setCommittedOffset(offset)
            .setCommittedMetadata(METADATA);
    OffsetCommitRequestTopic topic =
        new OffsetCommitRequestTopic().setName(TOPIC).setPartitions(List.of(committed));
    ask(
        client,
        ApiKeys.OFFSET_COMMIT,
        8,
        new OffsetCommitRequestData().setGroupId(group).setTopics(List.of(topic)),
        OffsetCommitResponseData.class);
  }

  /** In a transaction, which begins if none is open. */
  private static void commit(
      RawClient client, Producer producer, String group, int partition, long offset)
      throws Exception {
    ask(
        client,
        ApiKeys.ADD_OFFSETS_TO_TXN,
        3,
        new AddOffsetsToTxnRequestData()
            .setTransactionalId(producer.name())
            .setProducerId(producer.id())
            .setProducerEpoch(producer.epoch())
            .setGroupId(group),
        AddOffsetsToTxnResponseData.class);
    TxnOffsetCommitRequestPartition committed =
        new TxnOffsetCommitRequestPartition()
            .setPartitionIndex(partition)
            .setCommittedOffset(offset)
            .setCommittedMetadata(METADATA);
    TxnOffsetCommitRequestTopic topic =
        new TxnOffsetCommitRequestTopic().setName(TOPIC).setPartitions(List.of(committed));
    ask(
        client,
        ApiKeys.TXN_OFFSET_COMMIT,
        4,
        new TxnOffsetCommitRequestData()
            .setTransactionalId(producer.name())
            .setGroupId(group)
            .setProducerId(producer.id())
            .setProducerEpoch(producer.epoch())
            .setTopics(List.of(topic)),
        TxnOffsetCommitResponseData.class);
  }

  private static void end(RawClient client, Producer producer, boolean commits) throws Exception {
    ask(
        client,
        ApiKeys.END_TXN,
        4,
        new EndTxnRequestData()
            .setTransactionalId(producer.name())
            .setProducerId(producer.id())
            .setProducerEpoch(producer.epoch())
            .setCommitted(commits),
        EndTxnResponseData.class);
  }

  /** All that is committed, and all that is stable, a line for each partition. */
  private static List<String> committed(BrokerProcess broker) throws Exception {
    List<String> lines = new ArrayList<>();
    try (RawClient client = RawClient.connect(broker.address())) {
      for (boolean stable : new boolean[] {false, true}) {
        for (int i = 0; i < GROUPS; i++) {
          String group = "g" + i;
          fetch(client, group, stable)
              .forEach(partition ->
                  lines.add(
                      line(
                          group,
                          stable,
                          partition.partitionIndex(),
                          Requests.error(partition.errorCode()),
                          partition.committedOffset(),
                          partition.metadata())));
        }
      }
    }
    return lines;
  }

  private static String line(
      String group, boolean stable, int partition, Errors error, long offset, String metadata) {
    return "%s %s %s %s %s %s"
        .formatted(group, stable, partition, error, offset, metadata.length());
  }

  private static List<OffsetFetchResponseData.OffsetFetchResponsePartitions> fetch(
      RawClient client, String group, boolean stable) throws Exception {
    OffsetFetchRequestTopics topic =
        new OffsetFetchRequestTopics()
            .setName(TOPIC)
            .setPartitionIndexes(IntStream.range(0, PARTITIONS).boxed().toList());
    OffsetFetchRequestData request =
        new OffsetFetchRequestData()
            .setRequireStable(stable)
            .setGroups(
                List.of(new OffsetFetchRequestGroup().setGroupId(group).setTopics(List.of(topic))));
    List<OffsetFetchResponseData.OffsetFetchResponseGroup> groups = new ArrayList<>();
    Await.until(
        "the offsets of " + group,
        60_000,
        () -> {
          OffsetFetchResponseData response =
              client.call(ApiKeys.OFFSET_FETCH, 8, request, OffsetFetchResponseData.class);
          groups.add(response.groups().getFirst());
          return response.groups().getFirst().errorCode() == 0;
        });
    return groups.getLast().topics().getFirst().partitions();
  }

  /** Whether the first file has lost most of what was written to it. */
  private static boolean isCompacted(Path folder) throws IOException {
    List<Path> segments = segments(folder);
    return segments.size() > 1 && Files.size(segments.getFirst()) < 500_000;
  }

  private static List<Path> segments(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.filter(file -> file.toString().endsWith(".log")).sorted().toList();
    }
  }

  /** Appends all batches to a new log, as a follower would. */
  private static void copy(Path from, Path data, Map<String, Uuid> topics) throws IOException {
    Uuid offsets = Objects.requireNonNull(topics.get(OFFSETS));
    LogConfig config = LogConfig.of(Map.of("cleanup.policy", "compact"));
    try (LogDirectory directory =
        LogDirectory.open(RealWorld.create(), data, LogDirectoryOptions.defaults())) {
      PartitionLog log = directory.openOrCreate(new TopicIdPartition(offsets, 0, OFFSETS), config);
      for (Path segment : segments(from)) {
        log.append(
            ByteBuffer.wrap(Files.readAllBytes(segment)), new AppendContext(0, Origin.FOLLOWER));
      }
    }
  }
}
