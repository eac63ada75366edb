package io.barnabas.bench.node;

import io.barnabas.bench.client.Endpoint;
import io.barnabas.bench.client.FirstRecord;
import io.barnabas.bench.client.PipelinedProducer;
import io.barnabas.bench.client.RawConnection;
import io.barnabas.bench.trial.Trial;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Partitions that are all written to in turn. Whatever their number, a request has two records for
 * each of 50 of them.
 *
 * @param count is raised to a multiple of {@link #PER_TOPIC}
 */
record ActivePartitions(int count) {
  static final int PER_TOPIC = 100;

  private static final int PER_REQUEST = 50;
  private static final int RECORD_BYTES = 1_000;
  private static final int BATCH_BYTES = 2_048;
  private static final int IN_FLIGHT = 5;

  ActivePartitions {
    count = Math.ceilDiv(count, PER_TOPIC) * PER_TOPIC;
  }

  private static String topic(int number) {
    return "active-" + number;
  }

  private int topics() {
    return count / PER_TOPIC;
  }

  /** Creates those that are missing, and writes a record to each. */
  void create(Trial trial, int existing) throws IOException, InterruptedException {
    for (int i = existing / PER_TOPIC; i < topics(); i++) {
      trial.createTopic(topic(i), PER_TOPIC, Map.of());
    }
  }

  /** Waits until each of them has acknowledged a record. */
  void awaitAcknowledged(Endpoint broker) throws IOException, InterruptedException {
    for (int i = 0; i < topics(); i++) {
      FirstRecord.awaitAcknowledged(broker, topic(i), PER_TOPIC);
    }
  }

  /** One request for each 50 of them. */
  PipelinedProducer.Requests requests() {
    List<ByteBuffer> frames = new ArrayList<>();
    for (int first = 0; first < count; first += PER_REQUEST) {
      ProduceRequestData request = PipelinedProducer.request(load(topic(first / PER_TOPIC)));
      int index = first % PER_TOPIC;
      for (var partition : request.topicData().iterator().next().partitionData()) {
        partition.setIndex(index++);
      }
      frames.add(RawConnection.frame(ApiKeys.PRODUCE, PipelinedProducer.VERSION, request));
    }
    return new PipelinedProducer.Requests(load(topic(0)), frames);
  }

  private static PipelinedProducer.Load load(String topic) {
    return new PipelinedProducer.Load(
        topic, PER_REQUEST, RECORD_BYTES, BATCH_BYTES, (short) -1, IN_FLIGHT);
  }
}
