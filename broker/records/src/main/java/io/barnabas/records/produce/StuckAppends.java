package io.barnabas.records.produce;

import io.barnabas.replica.Replica;
import io.barnabas.replica.manager.Replicas;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Tests whether a request produces to a partition that refuses clients because its disk is hung. A
 * connection need not wait for such a request, because another node will take over the partition.
 * Thread-safe.
 */
public record StuckAppends(Replicas replicas) implements Predicate<ApiMessage> {
  @Override
  public boolean test(ApiMessage request) {
    return request instanceof ProduceRequestData produced
        && produced.topicData().stream()
            .anyMatch(topic ->
                topic.partitionData().stream()
                    .anyMatch(each -> refusesClientsForHungDisk(topic, each.index())));
  }

  private boolean refusesClientsForHungDisk(TopicProduceData topic, int partition) {
    try {
      Replica replica =
          topic.topicId().equals(Uuid.ZERO_UUID)
              ? replicas.require(new TopicPartition(topic.name(), partition))
              : replicas.require(topic.topicId(), partition);
      return replica.refusesClientsForHungDisk();
    } catch (ApiException e) {
      // This node lacks the partition, so it appends nothing to it.
      return false;
    }
  }
}
