package io.barnabas.bench.client;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/** When partitions that have records are served, without writing to them. */
public final class Served {
  private static final short VERSION = 7;
  private static final int LIMIT_SECONDS = 600;
  private static final int PAUSE_MS = 5;

  private Served() {}

  /** Waits until each partition of a topic tells that it has a record. */
  public static void await(Endpoint broker, String topic, int partitions)
      throws IOException, InterruptedException {
    List<Integer> left = new ArrayList<>();
    for (int partition = 0; partition < partitions; partition++) {
      left.add(partition);
    }
    long deadline = System.nanoTime() + LIMIT_SECONDS * 1_000_000_000L;
    try (RawConnection connection = new RawConnection(broker)) {
      while (!left.isEmpty()) {
        left = notServed(connection, topic, left);
        if (System.nanoTime() > deadline) {
          throw new IOException(left.size() + " partitions of " + topic + " are not served");
        }
        Thread.sleep(left.isEmpty() ? 0 : PAUSE_MS);
      }
    }
  }

  private static List<Integer> notServed(
      RawConnection connection, String topic, List<Integer> partitions) throws IOException {
    ListOffsetsRequestData request =
        new ListOffsetsRequestData()
            .setReplicaId(-1)
            .setTopics(
                List.of(
                    new ListOffsetsRequestData.ListOffsetsTopic()
                        .setName(topic)
                        .setPartitions(partitions.stream().map(Served::end).toList())));
    ListOffsetsResponseData response =
        new ListOffsetsResponseData(
            connection.call(ApiKeys.LIST_OFFSETS, VERSION, request), VERSION);
    return response.topics().getFirst().partitions().stream()
        .filter(p -> p.errorCode() != Errors.NONE.code() || p.offset() <= 0)
        .map(ListOffsetsResponseData.ListOffsetsPartitionResponse::partitionIndex)
        .toList();
  }

  private static ListOffsetsRequestData.ListOffsetsPartition end(int partition) {
    return new ListOffsetsRequestData.ListOffsetsPartition()
        .setPartitionIndex(partition)
        .setCurrentLeaderEpoch(-1)
        .setTimestamp(ListOffsetsRequest.LATEST_TIMESTAMP);
  }
}
