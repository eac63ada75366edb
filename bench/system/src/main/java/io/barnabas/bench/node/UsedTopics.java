package io.barnabas.bench.node;

import io.barnabas.bench.client.FirstRecord;
import io.barnabas.bench.client.PipelinedProducer;
import io.barnabas.bench.client.RawConnection;
import io.barnabas.bench.trial.Trial;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiKeys;

/** Many topics on a node of Barnabas. Each partition has a record and one group's offset. */
record UsedTopics(int count, int partitionsEach) {
  private static final int PARTITIONS_PER_REQUEST = 1_000;
  private static final int PARTITIONS_PER_GROUP = 100;

  int partitions() {
    return count * partitionsEach;
  }

  void create(Trial trial) throws IOException, InterruptedException, ExecutionException {
    int step = Math.max(1, PARTITIONS_PER_REQUEST / partitionsEach);
    try (Admin admin = trial.admin();
        RawConnection connection = new RawConnection(trial.client())) {
      for (int first = 0; first < count; first += step) {
        List<NewTopic> topics =
            IntStream.range(first, Math.min(count, first + step))
                .mapToObj(number -> new NewTopic(name(number), partitionsEach, (short) 1))
                .toList();
        admin.createTopics(topics).all().get();
        write(connection, topics);
      }
      for (int first = 0; first < partitions(); first += PARTITIONS_PER_GROUP) {
        admin.alterConsumerGroupOffsets("group-" + first, offsets(first)).all().get();
      }
    }
  }

  private static String name(int number) {
    return "scraped-topic-" + number;
  }

  /** One request for all topics, because an fsync for each would take long. */
  private void write(RawConnection connection, List<NewTopic> topics) throws IOException {
    ProduceRequestData request = PipelinedProducer.request(load(topics.getFirst()));
    for (NewTopic topic : topics.subList(1, topics.size())) {
      request.topicData().add(PipelinedProducer.topicData(load(topic)));
    }
    connection.send(RawConnection.frame(ApiKeys.PRODUCE, PipelinedProducer.VERSION, request));
    PipelinedProducer.check(connection.receive());
  }

  private PipelinedProducer.Load load(NewTopic topic) {
    return FirstRecord.load(topic.name(), partitionsEach);
  }

  private Map<TopicPartition, OffsetAndMetadata> offsets(int first) {
    Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
    for (int i = first; i < Math.min(partitions(), first + PARTITIONS_PER_GROUP); i++) {
      offsets.put(
          new TopicPartition(name(i / partitionsEach), i % partitionsEach),
          new OffsetAndMetadata(0));
    }
    return offsets;
  }
}
