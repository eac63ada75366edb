package io.barnabas.bench.scale;

import static java.util.stream.Collectors.groupingBy;

import io.barnabas.harness.BrokerProcess;
import io.barnabas.harness.ClientAccess;
import io.barnabas.harness.RawClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/** Fills a cluster with topics, records, ACLs and groups. */
final class Population {
  private static final int PER_REQUEST = 300;
  private static final int ACLS_PER_USER = 10;
  private static final int PAUSE_MS = 200;
  private static final int WRITE_LIMIT_MS = 60_000;
  private static final int ADMIN_LIMIT_MS = 600_000;

  // These are the last versions that name topics, and so need no look-up of their IDs.
  private static final int PRODUCE_VERSION = 12;
  private static final int COMMIT_VERSION = 9;

  private Population() {}

  /** The name has a dot, as many real ones do, so the controller checks it for collisions. */
  static String topic(int number) {
    return "shop.topic-" + number;
  }

  /** Creates a client that waits for as long as thousands of replicas take to open. */
  static Admin admin(ClientAccess clients) {
    return Admin.create(
        clients.with(
            Map.of(
                "request.timeout.ms", ADMIN_LIMIT_MS, "default.api.timeout.ms", ADMIN_LIMIT_MS)));
  }

  static List<TopicPartition> partitionsOf(List<NewTopic> topics) {
    return topics.stream()
        .flatMap(topic ->
            IntStream.range(0, topic.numPartitions())
                .mapToObj(index -> new TopicPartition(topic.name(), index)))
        .toList();
  }

  static void createTopics(Admin admin, List<NewTopic> topics)
      throws ExecutionException, InterruptedException {
    for (List<NewTopic> batch : batches(topics)) {
      admin.createTopics(batch).all().get();
    }
  }

  /** Lets one user read each topic. */
  static void createAcls(Admin admin, int count) throws ExecutionException, InterruptedException {
    for (List<AclBinding> batch :
        batches(IntStream.range(0, count).mapToObj(Population::acl).toList())) {
      admin.createAcls(batch).all().get();
    }
  }

  static AclBinding acl(int number) {
    return new AclBinding(
        new ResourcePattern(ResourceType.TOPIC, topic(number), PatternType.LITERAL),
        new AccessControlEntry(
            "User:user-" + number / ACLS_PER_USER,
            "*",
            AclOperation.READ,
            AclPermissionType.ALLOW));
  }

  /**
   * Gives each topic a group that has an offset in it. Kafka's client would wait for an fsync after
   * each group, so this sends many commits before it reads their responses.
   */
  static void createGroups(Admin admin, BrokerProcess node, int count)
      throws IOException, ExecutionException, InterruptedException {
    // These two calls have the node create and load all its coordinators.
    commit(admin, group(0), List.of(new TopicPartition(topic(0), 0))).get();
    admin.listGroups().all().get();
    try (RawClient client = RawClient.connect(node.address())) {
      for (List<Integer> batch : batches(IntStream.range(1, count).boxed().toList())) {
        List<Integer> sent = new ArrayList<>();
        for (int number : batch) {
          sent.add(client.send(ApiKeys.OFFSET_COMMIT, COMMIT_VERSION, firstCommit(number)));
        }
        for (int id : sent) {
          var response =
              (OffsetCommitResponseData) client.receive(ApiKeys.OFFSET_COMMIT, COMMIT_VERSION, id);
          Errors.forCode(response.topics().getFirst().partitions().getFirst().errorCode())
              .maybeThrow();
        }
      }
    }
  }

  private static String group(int number) {
    return "group-" + number;
  }

  private static OffsetCommitRequestData firstCommit(int number) {
    var topic =
        new OffsetCommitRequestTopic()
            .setName(topic(number))
            .setPartitions(List.of(new OffsetCommitRequestPartition()));
    return new OffsetCommitRequestData().setGroupId(group(number)).setTopics(List.of(topic));
  }

  static KafkaFuture<Void> commit(Admin admin, String group, List<TopicPartition> partitions) {
    return admin
        .alterConsumerGroupOffsets(
            group,
            partitions.stream().collect(Collectors.toMap(it -> it, _ -> new OffsetAndMetadata(0))))
        .all();
  }

  /**
   * Returns when each partition has acknowledged a record. Each node is offered all that are left,
   * because Kafka's producer would take longer to learn so many leaders than the nodes to elect
   * them.
   */
  static void writeToAll(List<BrokerProcess> nodes, List<TopicPartition> partitions)
      throws IOException, InterruptedException {
    Set<TopicPartition> left = new LinkedHashSet<>(partitions);
    while (!left.isEmpty()) {
      for (BrokerProcess node : nodes) {
        try (RawClient client = RawClient.connect(node.address())) {
          for (List<TopicPartition> batch : batches(List.copyOf(left))) {
            write(client, batch).forEach(left::remove);
          }
        }
      }
      Thread.sleep(left.isEmpty() ? 0 : PAUSE_MS);
    }
  }

  /** Returns the partitions that have acknowledged their record. */
  private static List<TopicPartition> write(RawClient client, List<TopicPartition> partitions)
      throws IOException {
    var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(WRITE_LIMIT_MS);
    Map<String, List<TopicPartition>> byTopic =
        partitions.stream().collect(groupingBy(TopicPartition::topic));
    byTopic.forEach((topic, ofTopic) ->
        request
            .topicData()
            .add(
                new TopicProduceData()
                    .setName(topic)
                    .setPartitionData(ofTopic.stream().map(Population::oneRecord).toList())));
    return client
        .call(ApiKeys.PRODUCE, PRODUCE_VERSION, request, ProduceResponseData.class)
        .responses()
        .stream()
        .flatMap(topic ->
            topic.partitionResponses().stream()
                .filter(partition -> partition.errorCode() == Errors.NONE.code())
                .map(partition -> new TopicPartition(topic.name(), partition.index())))
        .toList();
  }

  private static PartitionProduceData oneRecord(TopicPartition partition) {
    var record = new SimpleRecord(System.currentTimeMillis(), new byte[100]);
    return new PartitionProduceData()
        .setIndex(partition.partition())
        .setRecords(MemoryRecords.withRecords(Compression.NONE, record));
  }

  private static <T> List<List<T>> batches(List<T> all) {
    return all.stream().gather(Gatherers.windowFixed(PER_REQUEST)).toList();
  }
}
