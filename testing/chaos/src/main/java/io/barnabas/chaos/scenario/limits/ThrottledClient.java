package io.barnabas.chaos.scenario.limits;

import io.barnabas.harness.ClientAccess;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.common.TopicPartition;

/** A client that takes all that one node gives it. Its quota is the only limit. */
interface ThrottledClient {
  /** The bytes of records that it has written or read so far. */
  long bytes();

  /** Stops it. Fails if it failed before, for example because a node disconnected it. */
  void finish() throws IOException, InterruptedException;

  /** Kafka's Java producer. */
  static ThrottledClient producer(ClientAccess access, TopicPartition partition, int recordBytes) {
    SteadyProducer producer =
        new SteadyProducer(
            access,
            new SteadyProducer.Load(
                partition.topic(), List.of(partition.partition()), recordBytes, Duration.ZERO));
    return new ThrottledClient() {
      @Override
      public long bytes() {
        return producer.acknowledgedBytes();
      }

      @Override
      public void finish() throws IOException, InterruptedException {
        producer.finish();
      }
    };
  }
}
