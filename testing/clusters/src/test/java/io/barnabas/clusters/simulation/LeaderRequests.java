package io.barnabas.clusters.simulation;

import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

/** Single requests to a partition's present leader, for checks and for simple workloads. */
public final class LeaderRequests {
  private LeaderRequests() {}

  /** Sends a batch once, with {@code acks=all}. Returns its offset if it was acknowledged. */
  public static Optional<Long> produce(
      ClusterRun run, Client client, TopicPartition partition, MemoryRecords batch) {
    var topic = new TopicProduceData().setTopicId(idOf(run, partition));
    topic
        .partitionData()
        .add(new PartitionProduceData().setIndex(partition.partition()).setRecords(batch));
    var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(Client.TIMEOUT_MS);
    request.topicData().add(topic);
    return run.askLeader(
            client, partition.topic(), partition.partition(), request, ProduceResponseData.class)
        .map(response -> response.responses().iterator().next().partitionResponses().getFirst())
        .filter(result -> result.errorCode() == Errors.NONE.code())
        .map(result -> result.baseOffset());
  }

  /** Empty if there was no response. */
  public static Optional<FetchResponseData.PartitionData> fetch(
      ClusterRun run, Client client, TopicPartition partition, long offset, IsolationLevel level) {
    var wanted =
        new FetchPartition()
            .setPartition(partition.partition())
            .setFetchOffset(offset)
            .setPartitionMaxBytes(1 << 18);
    var topic = new FetchTopic().setTopicId(idOf(run, partition)).setPartitions(List.of(wanted));
    var request =
        new FetchRequestData()
            .setMaxWaitMs(100)
            .setMinBytes(1)
            .setIsolationLevel(level.id())
            .setTopics(List.of(topic));
    return run.askLeader(
            client, partition.topic(), partition.partition(), request, FetchResponseData.class)
        .map(response -> response.responses().getFirst().partitions().getFirst());
  }

  private static Uuid idOf(ClusterRun run, TopicPartition partition) {
    return run.nodes().newest().topicIds().getOrDefault(partition.topic(), Uuid.ONE_UUID);
  }
}
