package io.barnabas.api.simulated;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterClientQuotasResponseData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignableTopic;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData.AclCreation;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableReplicaAssignment;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ElectLeadersResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.Records;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/** The requests of clients in tests. */
public final class Requests {
  private static final int WAIT_MS = 30_000;
  private static final int MAX_BYTES = 1_000_000;

  private Requests() {}

  /** A topic that is placed by the controller. With -1, its defaults hold. */
  public static CreatableTopic topic(
      String name, int partitions, int replicas, Map<String, String> configs) {
    CreatableTopic topic =
        new CreatableTopic()
            .setName(name)
            .setNumPartitions(partitions)
            .setReplicationFactor((short) replicas);
    configs.forEach((key, value) ->
        topic.configs().add(new CreatableTopicConfig().setName(key).setValue(value)));
    return topic;
  }

  /** A topic of one partition on these brokers, the first of which leads it. */
  public static CreatableTopic topicOn(
      String name, List<Integer> replicas, Map<String, String> configs) {
    CreatableTopic topic = topic(name, -1, -1, configs);
    topic
        .assignments()
        .add(new CreatableReplicaAssignment().setPartitionIndex(0).setBrokerIds(replicas));
    return topic;
  }

  /** Creates a topic, which must succeed. */
  public static Uuid createTopic(TestClient client, CreatableTopic topic) throws IOException {
    CreateTopicsRequestData request = new CreateTopicsRequestData().setTimeoutMs(WAIT_MS);
    request.topics().add(topic);
    var result =
        client
            .call(ApiKeys.CREATE_TOPICS, 7, request, CreateTopicsResponseData.class)
            .topics()
            .find(topic.name());
    assertThat(Errors.forCode(result.errorCode())).as(topic.name()).isEqualTo(Errors.NONE);
    return result.topicId();
  }

  /** Creates a topic with one replica of each partition. */
  public static Uuid createTopic(
      TestClient client, String name, int partitions, Map<String, String> configs)
      throws IOException {
    return createTopic(client, topic(name, partitions, 1, configs));
  }

  /** Creates a topic of one partition on these brokers, the first of which leads it. */
  public static Uuid createTopicOn(TestClient client, String name, List<Integer> replicas)
      throws IOException {
    return createTopic(client, topicOn(name, replicas, Map.of()));
  }

  /** Begins to move the first partition of a topic to other brokers. */
  public static void move(TestClient client, String topic, List<Integer> to) throws IOException {
    AlterPartitionReassignmentsRequestData request =
        new AlterPartitionReassignmentsRequestData()
            .setTopics(
                List.of(
                    new ReassignableTopic()
                        .setName(topic)
                        .setPartitions(
                            List.of(
                                new ReassignablePartition()
                                    .setPartitionIndex(0)
                                    .setReplicas(to)))));
    assertThat(
            client
                .call(
                    ApiKeys.ALTER_PARTITION_REASSIGNMENTS,
                    0,
                    request,
                    AlterPartitionReassignmentsResponseData.class)
                .errorCode())
        .isZero();
  }

  public static void deleteTopic(TestClient client, String name) throws IOException {
    DeleteTopicsRequestData request =
        new DeleteTopicsRequestData()
            .setTimeoutMs(WAIT_MS)
            .setTopics(List.of(new DeleteTopicsRequestData.DeleteTopicState().setName(name)));
    var result =
        client
            .call(ApiKeys.DELETE_TOPICS, 6, request, DeleteTopicsResponseData.class)
            .responses()
            .find(name);
    assertThat(Errors.forCode(result.errorCode())).as(name).isEqualTo(Errors.NONE);
  }

  /** The response to creating a topic of one partition. */
  public static Errors tryCreateTopic(TestClient client, String name) throws IOException {
    CreateTopicsRequestData request = new CreateTopicsRequestData().setTimeoutMs(WAIT_MS);
    request
        .topics()
        .add(
            new CreatableTopic().setName(name).setNumPartitions(1).setReplicationFactor((short) 1));
    return Errors.forCode(
        client
            .call(ApiKeys.CREATE_TOPICS, 7, request, CreateTopicsResponseData.class)
            .topics()
            .find(name)
            .errorCode());
  }

  /** The response to a change of a broker's setting, or of all brokers' with the name "". */
  public static Errors alterBroker(TestClient client, String broker, String name, String value)
      throws IOException {
    IncrementalAlterConfigsRequestData.AlterConfigsResource resource =
        new IncrementalAlterConfigsRequestData.AlterConfigsResource()
            .setResourceType(ConfigResource.Type.BROKER.id())
            .setResourceName(broker);
    resource
        .configs()
        .add(
            new IncrementalAlterConfigsRequestData.AlterableConfig()
                .setName(name)
                .setConfigOperation(AlterConfigOp.OpType.SET.id())
                .setValue(value));
    IncrementalAlterConfigsRequestData request = new IncrementalAlterConfigsRequestData();
    request.resources().add(resource);
    return Errors.forCode(
        client
            .call(
                ApiKeys.INCREMENTAL_ALTER_CONFIGS,
                1,
                request,
                IncrementalAlterConfigsResponseData.class)
            .responses()
            .getFirst()
            .errorCode());
  }

  /** Sets a quota of a user, a client id or an address, or without a name that of all others. */
  public static void setQuota(
      TestClient client, String type, @Nullable String name, String key, double value)
      throws IOException {
    AlterClientQuotasRequestData.EntryData entry =
        new AlterClientQuotasRequestData.EntryData()
            .setEntity(
                List.of(
                    new AlterClientQuotasRequestData.EntityData()
                        .setEntityType(type)
                        .setEntityName(name)))
            .setOps(List.of(new AlterClientQuotasRequestData.OpData().setKey(key).setValue(value)));
    assertThat(
            client
                .call(
                    ApiKeys.ALTER_CLIENT_QUOTAS,
                    1,
                    new AlterClientQuotasRequestData().setEntries(List.of(entry)),
                    AlterClientQuotasResponseData.class)
                .entries()
                .getFirst()
                .errorCode())
        .isZero();
  }

  /** Asks for an unclean election of the first partition of a topic. */
  public static Errors electUncleanly(TestClient client, String topic) throws IOException {
    return elect(client, topic, ElectionType.UNCLEAN);
  }

  /** Asks for the election of the preferred leader of the first partition of a topic. */
  public static Errors electPreferred(TestClient client, String topic) throws IOException {
    return elect(client, topic, ElectionType.PREFERRED);
  }

  private static Errors elect(TestClient client, String topic, ElectionType type)
      throws IOException {
    ElectLeadersRequestData request =
        new ElectLeadersRequestData().setElectionType(type.value).setTimeoutMs(WAIT_MS);
    request
        .topicPartitions()
        .add(
            new ElectLeadersRequestData.TopicPartitions()
                .setTopic(topic)
                .setPartitions(List.of(0)));
    var response = client.call(ApiKeys.ELECT_LEADERS, 2, request, ElectLeadersResponseData.class);
    return Errors.forCode(
        response.replicaElectionResults().getFirst().partitionResult().getFirst().errorCode());
  }

  public static long newProducerId(TestClient client) throws IOException {
    InitProducerIdResponseData received =
        client.call(
            ApiKeys.INIT_PRODUCER_ID,
            4,
            new InitProducerIdRequestData()
                .setTransactionalId(null)
                .setTransactionTimeoutMs(WAIT_MS),
            InitProducerIdResponseData.class);
    assertThat(Errors.forCode(received.errorCode())).isEqualTo(Errors.NONE);
    return received.producerId();
  }

  public static ProduceResponseData.PartitionProduceResponse produce(
      TestClient client,
      Uuid topic,
      int partition,
      long producerId,
      int sequence,
      List<String> values)
      throws IOException {
    SimpleRecord[] records =
        values.stream()
            .map(value -> new SimpleRecord(1_000, value.getBytes(StandardCharsets.UTF_8)))
            .toArray(SimpleRecord[]::new);
    MemoryRecords batch =
        MemoryRecords.withIdempotentRecords(
            Compression.NONE, producerId, (short) 0, sequence, records);
    return produce(client, topic, partition, -1, batch);
  }

  /** The response to one record without a key and with this many bytes. */
  public static Errors produce(TestClient client, Uuid topic, int partition, int acks, int bytes)
      throws IOException {
    MemoryRecords batch =
        MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[bytes]));
    return Errors.forCode(produce(client, topic, partition, acks, batch).errorCode());
  }

  public static ProduceResponseData.PartitionProduceResponse produce(
      TestClient client, Uuid topic, int partition, int acks, MemoryRecords batch)
      throws IOException {
    ProduceRequestData request =
        new ProduceRequestData().setAcks((short) acks).setTimeoutMs(WAIT_MS);
    request
        .topicData()
        .add(
            new ProduceRequestData.TopicProduceData()
                .setTopicId(topic)
                .setPartitionData(
                    List.of(
                        new ProduceRequestData.PartitionProduceData()
                            .setIndex(partition)
                            .setRecords(batch))));
    return client
        .call(ApiKeys.PRODUCE, 13, request, ProduceResponseData.class)
        .responses()
        .iterator()
        .next()
        .partitionResponses()
        .getFirst();
  }

  /** One fetch without a session. */
  public static FetchResponseData.PartitionData fetch(
      TestClient client, Uuid topic, int partition, long offset, int waitMs) throws IOException {
    FetchRequestData request =
        new FetchRequestData()
            .setMaxWaitMs(waitMs)
            .setMinBytes(1)
            .setMaxBytes(MAX_BYTES)
            .setSessionId(0)
            .setSessionEpoch(-1)
            .setTopics(
                List.of(
                    new FetchRequestData.FetchTopic()
                        .setTopicId(topic)
                        .setPartitions(
                            List.of(
                                new FetchRequestData.FetchPartition()
                                    .setPartition(partition)
                                    .setCurrentLeaderEpoch(-1)
                                    .setFetchOffset(offset)
                                    .setPartitionMaxBytes(MAX_BYTES)))));
    return client
        .call(ApiKeys.FETCH, 17, request, FetchResponseData.class)
        .responses()
        .getFirst()
        .partitions()
        .getFirst();
  }

  /** The records of a response from an offset on. Their batch may also have earlier ones. */
  public static List<Fetched> records(FetchResponseData.PartitionData received, long offset) {
    List<Fetched> records = new ArrayList<>();
    for (Record record : ((Records) received.records()).records()) {
      if (record.offset() >= offset) {
        records.add(
            new Fetched(record.offset(), StandardCharsets.UTF_8.decode(record.value()).toString()));
      }
    }
    return records;
  }

  /** All records in a partition. */
  public static List<Fetched> fetchAll(TestClient client, Uuid topic, int partition)
      throws IOException {
    List<Fetched> all = new ArrayList<>();
    long offset = 0;
    while (true) {
      FetchResponseData.PartitionData received = fetch(client, topic, partition, offset, 0);
      assertThat(Errors.forCode(received.errorCode())).isEqualTo(Errors.NONE);
      List<Fetched> records = records(received, offset);
      all.addAll(records);
      if (records.isEmpty()) {
        assertThat(offset).isEqualTo(received.highWatermark());
        return all;
      }
      offset = records.getLast().offset() + 1;
    }
  }

  /** An ACL for an operation on the cluster. */
  public static CreateAclsRequestData allowing(String principal, AclOperation operation) {
    AclCreation acl =
        new AclCreation()
            .setResourceType(ResourceType.CLUSTER.code())
            .setResourceName(Resource.CLUSTER_NAME)
            .setResourcePatternType(PatternType.LITERAL.code())
            .setPrincipal(principal)
            .setHost("*")
            .setOperation(operation.code())
            .setPermissionType(AclPermissionType.ALLOW.code());
    return new CreateAclsRequestData().setCreations(List.of(acl));
  }

  public static void allow(TestClient admin, String principal, AclOperation operation)
      throws IOException {
    CreateAclsResponseData response =
        admin.call(
            ApiKeys.CREATE_ACLS, 3, allowing(principal, operation), CreateAclsResponseData.class);
    assertThat(response.results().getFirst().errorCode()).isZero();
  }

  /** A record as a client sees it. */
  public record Fetched(long offset, String value) {}
}
