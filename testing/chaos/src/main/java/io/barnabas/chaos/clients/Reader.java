package io.barnabas.chaos.clients;

import io.barnabas.chaos.check.AnomalyKind;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.IsolationLevel;

/** Consumers with all partitions, one after the other, each from the beginning. One thread. */
public final class Reader implements Runnable {
  private static final Duration POLL = Duration.ofMillis(200);

  private final Workload work;
  private final int index;
  private final IsolationLevel isolation;
  private final Random random;
  private int lives;

  public Reader(Workload work, int index, IsolationLevel isolation) {
    this.work = work;
    this.index = index;
    this.isolation = isolation;
    this.random = new Random(work.seed() * 37 + index);
  }

  @Override
  public void run() {
    work.repeat("consumer", work::isStopped, random, this::live);
  }

  private void live(long endMs) {
    lives++;
    var reader = work.parts().reader("reader " + index + ", life " + lives);
    try (var consumer = work.clients().consumer(isolation, Map.of())) {
      consumer.assign(work.parts().ids());
      consumer.seekToBeginning(work.parts().ids());
      while (!work.isStopped() && work.acks().nowMs() < endMs) {
        for (ConsumerRecord<byte[], byte[]> record : consumer.poll(POLL)) {
          reader.accept(record);
          Part part = work.parts().of(record);
          record.leaderEpoch().ifPresent(epoch -> part.ends().read(record.offset(), epoch));
        }
      }
    } catch (OffsetOutOfRangeException e) {
      // Nothing is deleted, so a place that a reader has come to must be there.
      work.findings().add(AnomalyKind.WATERMARK_BACK, "reader " + index + ": " + e.getMessage());
    }
  }

  /** What a record holds. */
  static long value(ConsumerRecord<byte[], byte[]> record) {
    return ByteBuffer.wrap(record.value()).getLong();
  }
}
