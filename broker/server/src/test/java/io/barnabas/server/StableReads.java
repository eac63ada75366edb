package io.barnabas.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.Records;

/** Reads as a consumer of committed records does. */
final class StableReads {
  private static final int MAX_BYTES = 1_000_000;

  private StableReads() {}

  static PartitionData fetch(SimulatedCluster cluster, Uuid topic, int partition)
      throws IOException {
    int leader = cluster.newest().partition(topic, partition).orElseThrow().leader();
    return fetchFrom(cluster, leader, topic, partition);
  }

  static PartitionData fetchFrom(SimulatedCluster cluster, int node, Uuid topic, int partition)
      throws IOException {
    FetchPartition from =
        new FetchPartition()
            .setPartition(partition)
            .setFetchOffset(0)
            .setPartitionMaxBytes(MAX_BYTES);
    FetchRequestData request =
        new FetchRequestData()
            .setIsolationLevel((byte) 1)
            .setMaxBytes(MAX_BYTES)
            .setSessionEpoch(-1)
            .setTopics(List.of(new FetchTopic().setTopicId(topic).setPartitions(List.of(from))));
    try (TestClient client = cluster.client(node)) {
      return client
          .call(ApiKeys.FETCH, 17, request, FetchResponseData.class)
          .responses()
          .getFirst()
          .partitions()
          .getFirst();
    }
  }

  /** Whether no transaction is open there. */
  static boolean isStable(SimulatedCluster cluster, Uuid topic, int partition) {
    try {
      PartitionData answer = fetch(cluster, topic, partition);
      return answer.errorCode() == Errors.NONE.code()
          && answer.lastStableOffset() == answer.highWatermark();
    } catch (IOException e) {
      return false;
    }
  }

  /** Whether the first partition has this last stable offset. */
  static boolean isStableAt(SimulatedCluster cluster, Uuid topic, long offset) {
    try {
      return fetch(cluster, topic, 0).lastStableOffset() == offset;
    } catch (IOException e) {
      return false;
    }
  }

  /** The values that a consumer of committed records makes of an answer. */
  static List<String> committed(PartitionData answer) {
    List<String> values = new ArrayList<>();
    Set<Long> aborted = new HashSet<>();
    Iterator<AbortedTransaction> byFirstOffset = answer.abortedTransactions().iterator();
    AbortedTransaction next = byFirstOffset.hasNext() ? byFirstOffset.next() : null;
    for (RecordBatch batch : ((Records) answer.records()).batches()) {
      while (next != null && next.firstOffset() <= batch.lastOffset()) {
        aborted.add(next.producerId());
        next = byFirstOffset.hasNext() ? byFirstOffset.next() : null;
      }
      if (batch.isControlBatch()) {
        aborted.remove(batch.producerId());
      } else if (!aborted.contains(batch.producerId())) {
        for (Record record : batch) {
          values.add(UTF_8.decode(record.value()).toString());
        }
      }
    }
    return values;
  }
}
