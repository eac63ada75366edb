package io.barnabas.conformance.takeover;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.harness.ClientAccess;
import io.barnabas.harness.RawClient;
import io.barnabas.harness.TakeoverCluster;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.Utils;

/** The last batch that Kafka has stored in a topic, as a producer sends it that had no response. */
record LastBatch(String topic, RecordBatch batch) {
  private static final int PRODUCE_VERSION = 9;

  static LastBatch in(TakeoverCluster cluster, String topic) throws IOException {
    MemoryRecords stored = Segments.read(Segments.of(cluster, 1, topic).first());
    return new LastBatch(topic, Utils.toList(stored.batches()).getLast());
  }

  /** Sends it to the leader, and returns the offset in the response. */
  long retry(ClientAccess access) throws Exception {
    ByteBuffer bytes = ByteBuffer.allocate(batch.sizeInBytes());
    batch.writeTo(bytes);
    // A producer does not know the base offset.
    MemoryRecords records = MemoryRecords.readableRecords(bytes.flip().putLong(0, 0));
    ProduceRequestData request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(60_000);
    var partition = new ProduceRequestData.PartitionProduceData().setRecords(records);
    request
        .topicData()
        .add(
            new ProduceRequestData.TopicProduceData()
                .setName(topic)
                .setPartitionData(List.of(partition)));
    Node leader = access.partitions(List.of(topic)).getFirst().leader();
    try (var client = RawClient.connect(new InetSocketAddress(leader.host(), leader.port()))) {
      var response =
          client
              .call(ApiKeys.PRODUCE, PRODUCE_VERSION, request, ProduceResponseData.class)
              .responses()
              .iterator()
              .next()
              .partitionResponses()
              .getFirst();
      assertThat(Errors.forCode(response.errorCode())).isEqualTo(Errors.NONE);
      return response.baseOffset();
    }
  }
}
