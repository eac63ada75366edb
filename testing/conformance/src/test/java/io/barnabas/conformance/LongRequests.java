package io.barnabas.conformance;

import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/** Requests with the longest names that the protocol allows. Each number gives other names. */
final class LongRequests {
  /** The topic that exists, with {@link #PARTITIONS}. */
  static final String TOPIC = "t";

  static final int PARTITIONS = 100;

  /** Leaves room for the suffix that a coordinator adds to make a member's id. */
  private static final int NAME_CHARACTERS = Short.MAX_VALUE - 50;

  private static final int TOPIC_CHARACTERS = 249;
  private static final int TIMEOUT_MS = 600_000;

  private LongRequests() {}

  /** With a character beyond Latin-1, so that each takes two bytes of the heap. */
  static String name(int number) {
    return padded(number + "\u0100", NAME_CHARACTERS);
  }

  private static String padded(String start, int characters) {
    return start + "x".repeat(characters - start.length());
  }

  static ApiMessage commit(String group, String metadata) {
    var topic = new OffsetCommitRequestData.OffsetCommitRequestTopic().setName(TOPIC);
    // The records of all partitions must fit into one batch.
    for (int i = 0; i < 25; i++) {
      topic
          .partitions()
          .add(
              new OffsetCommitRequestData.OffsetCommitRequestPartition()
                  .setPartitionIndex(i)
                  .setCommittedMetadata(metadata));
    }
    return new OffsetCommitRequestData().setGroupId(group).setTopics(List.of(topic));
  }

  static ApiMessage commitInTransaction(int number, InitProducerIdResponseData producer) {
    var topic = new TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic().setName(TOPIC);
    for (int i = 0; i < 25; i++) {
      topic
          .partitions()
          .add(
              new TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition()
                  .setPartitionIndex(i));
    }
    return new TxnOffsetCommitRequestData()
        .setTransactionalId(TOPIC)
        .setProducerId(producer.producerId())
        .setProducerEpoch(producer.producerEpoch())
        .setGroupId(name(number))
        .setTopics(List.of(topic));
  }

  static ApiMessage join(int number) {
    JoinGroupRequestData request =
        new JoinGroupRequestData()
            .setGroupId(name(number))
            .setGroupInstanceId(name(number))
            .setProtocolType(name(number))
            .setSessionTimeoutMs(TIMEOUT_MS)
            .setRebalanceTimeoutMs(TIMEOUT_MS);
    request.protocols().add(new JoinGroupRequestData.JoinGroupRequestProtocol().setName("p"));
    return request;
  }

  static ApiMessage consumerHeartbeat(int number) {
    return new ConsumerGroupHeartbeatRequestData()
        .setGroupId(name(number))
        .setMemberId(name(number))
        .setInstanceId(name(number))
        .setRackId(name(number))
        .setRebalanceTimeoutMs(TIMEOUT_MS)
        .setSubscribedTopicNames(List.of(TOPIC))
        .setTopicPartitions(List.of());
  }

  /** Many short names make the most objects. */
  static ApiMessage streamsHeartbeat(int number) {
    var topology = new StreamsGroupHeartbeatRequestData.Topology();
    for (int i = 0; i < 10_000; i++) {
      topology
          .subtopologies()
          .add(
              new StreamsGroupHeartbeatRequestData.Subtopology()
                  .setSubtopologyId(Integer.toString(i, Character.MAX_RADIX))
                  .setSourceTopics(List.of(Integer.toString(i, Character.MAX_RADIX))));
    }
    return new StreamsGroupHeartbeatRequestData()
        .setGroupId(padded(number + "-", 500))
        .setMemberId(padded("m", 500))
        .setProcessId(padded("p", 500))
        .setRebalanceTimeoutMs(TIMEOUT_MS)
        .setTopology(topology)
        .setActiveTasks(List.of())
        .setStandbyTasks(List.of())
        .setWarmupTasks(List.of());
  }

  static ApiMessage initProducer(String transactionalId) {
    return new InitProducerIdRequestData()
        .setTransactionalId(transactionalId)
        .setTransactionTimeoutMs(TIMEOUT_MS);
  }

  /** Writes the same batch to each partition. */
  static ApiMessage produce(@Nullable String transactionalId, MemoryRecords batch) {
    var topic = new ProduceRequestData.TopicProduceData().setName(TOPIC);
    for (int i = 0; i < PARTITIONS; i++) {
      topic
          .partitionData()
          .add(new ProduceRequestData.PartitionProduceData().setIndex(i).setRecords(batch));
    }
    ProduceRequestData request =
        new ProduceRequestData()
            .setTransactionalId(transactionalId)
            .setAcks((short) -1)
            .setTimeoutMs(TIMEOUT_MS);
    request.topicData().add(topic);
    return request;
  }

  static ApiMessage topic(String name, int partitions) {
    CreateTopicsRequestData request = new CreateTopicsRequestData().setTimeoutMs(TIMEOUT_MS);
    request
        .topics()
        .add(
            new CreateTopicsRequestData.CreatableTopic()
                .setName(name)
                .setNumPartitions(partitions)
                .setReplicationFactor((short) 1));
    return request;
  }

  static ApiMessage topic(int number, int partitions) {
    return topic(padded(number + "-", TOPIC_CHARACTERS), partitions);
  }

  static ApiMessage groupConfig(int number) {
    var resource =
        new IncrementalAlterConfigsRequestData.AlterConfigsResource()
            .setResourceType(ConfigResource.Type.GROUP.id())
            .setResourceName(name(number));
    resource
        .configs()
        .add(
            new IncrementalAlterConfigsRequestData.AlterableConfig()
                .setName("consumer.session.timeout.ms")
                .setValue("50000"));
    IncrementalAlterConfigsRequestData request = new IncrementalAlterConfigsRequestData();
    request.resources().add(resource);
    return request;
  }

  static ApiMessage acl(int number) {
    return new CreateAclsRequestData()
        .setCreations(
            List.of(
                new CreateAclsRequestData.AclCreation()
                    .setResourceType(ResourceType.GROUP.code())
                    .setResourceName(name(number))
                    .setResourcePatternType(PatternType.PREFIXED.code())
                    .setPrincipal("User:" + name(number))
                    .setHost("*")
                    .setOperation(AclOperation.READ.code())
                    .setPermissionType(AclPermissionType.ALLOW.code())));
  }

  static ApiMessage quota(int number) {
    var entity =
        new AlterClientQuotasRequestData.EntityData()
            .setEntityType("client-id")
            .setEntityName(name(number));
    var rate = new AlterClientQuotasRequestData.OpData().setKey("producer_byte_rate").setValue(1);
    return new AlterClientQuotasRequestData()
        .setEntries(
            List.of(
                new AlterClientQuotasRequestData.EntryData()
                    .setEntity(List.of(entity))
                    .setOps(List.of(rate))));
  }

  static ApiMessage scramUser(int number) {
    return new AlterUserScramCredentialsRequestData()
        .setUpsertions(
            List.of(
                new AlterUserScramCredentialsRequestData.ScramCredentialUpsertion()
                    .setName(name(number))
                    .setMechanism((byte) 1)
                    .setIterations(4096)
                    .setSalt(new byte[Short.MAX_VALUE])
                    .setSaltedPassword(new byte[32])));
  }

  /** Opens a session for topics that do not exist. */
  static ApiMessage fetchSession(int topics) {
    FetchRequestData request = new FetchRequestData().setSessionEpoch(0);
    for (int i = 0; i < topics; i++) {
      request
          .topics()
          .add(
              new FetchRequestData.FetchTopic()
                  .setTopic(name(i))
                  .setPartitions(List.of(new FetchRequestData.FetchPartition())));
    }
    return request;
  }

  /** Waits for more bytes than there will be. The topics without partitions only take heap. */
  static ApiMessage waitingFetch(int topics) {
    FetchRequestData request =
        new FetchRequestData().setMaxWaitMs(TIMEOUT_MS).setMinBytes(Integer.MAX_VALUE);
    request
        .topics()
        .add(
            new FetchRequestData.FetchTopic()
                .setTopic(TOPIC)
                .setPartitions(List.of(new FetchRequestData.FetchPartition())));
    for (int i = 0; i < topics; i++) {
      request.topics().add(new FetchRequestData.FetchTopic().setTopic(name(i)));
    }
    return request;
  }

  static ApiMessage describeGroups(int groups) {
    return new DescribeGroupsRequestData()
        .setGroups(IntStream.range(0, groups).mapToObj(LongRequests::name).toList());
  }
}
