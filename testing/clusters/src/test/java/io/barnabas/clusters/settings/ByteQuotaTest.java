package io.barnabas.clusters.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.Requests;
import io.barnabas.api.simulated.TestClient;
import io.barnabas.clusters.fixtures.SimulatedCluster;
import io.barnabas.world.WorldThread;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.fixtures.NodeLanguage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Byte quotas hold for any number of connections and any size of batches. */
@ExtendWith(NodeLanguage.class)
@Tag("slow")
class ByteQuotaTest {
  private static final int BYTES_PER_SECOND = 1_000;
  private static final int SECONDS = 600;

  /** One request of a client. */
  private interface Step {
    /** Returns the bytes of records that were read or written. */
    int run(TestClient client, Uuid topic) throws IOException;
  }

  /** The bytes that each connection moves in ten minutes, while it ignores its throttle times. */
  private static long[] moved(String quota, int connections, int batchBytes, Step step) {
    long[] bytes = new long[connections];
    SimulatedCluster.run(
        1,
        1,
        cluster -> {
          Uuid topic = limited(cluster, quota, batchBytes);
          SimulatedWorld world = cluster.world();
          long endNanos = world.clock().nanoTime() + TimeUnit.SECONDS.toNanos(SECONDS);
          List<WorldThread> clients = new ArrayList<>();
          for (int i = 0; i < connections; i++) {
            int number = i;
            Runnable loop =
                () -> {
                  try (TestClient client = cluster.client(1)) {
                    for (int last = 0;
                        world.clock().nanoTime() < endNanos;
                        last = step.run(client, topic)) {
                      bytes[number] += last;
                    }
                  } catch (IOException e) {
                    throw new UncheckedIOException(e);
                  }
                };
            clients.add(world.threads().startVirtual("client", loop));
          }
          clients.forEach(WorldThread::join);
        });
    return bytes;
  }

  /** A topic with one batch, in a cluster with a quota. */
  private static Uuid limited(SimulatedCluster cluster, String quota, int batchBytes)
      throws IOException {
    Uuid topic = cluster.createTopic("t", 1, 1);
    try (TestClient client = cluster.client(1)) {
      write(client, topic, batchBytes);
      Requests.setQuota(client, "user", "ANONYMOUS", quota, BYTES_PER_SECOND);
    }
    return topic;
  }

  private static int write(TestClient client, Uuid topic, int bytes) throws IOException {
    assertThat(Requests.produce(client, topic, 0, 1, bytes)).isEqualTo(Errors.NONE);
    return bytes;
  }

  private static int read(TestClient client, Uuid topic) throws IOException {
    FetchResponseData.PartitionData partition = Requests.fetch(client, topic, 0, 0, 0);
    assertThat(partition.errorCode()).isZero();
    return partition.records().sizeInBytes();
  }

  /** Each connection may be one batch ahead of the quota. */
  private static void assertKept(long[] bytes, int batchBytes) {
    long quota = (long) BYTES_PER_SECOND * SECONDS;
    assertThat(LongStream.of(bytes).sum())
        .isBetween(quota * 9 / 10, quota + (bytes.length + 1) * (batchBytes + 100L));
    assertThat(LongStream.of(bytes).min().orElseThrow())
        .as("the least of a connection")
        .isGreaterThan(quota / bytes.length / 2);
  }

  @ParameterizedTest
  @CsvSource({"40, 900", "1, 25000", "3, 90000"})
  void consumersKeepTheirQuotaAndNoneStarves(int connections, int batchBytes) {
    assertKept(
        moved("consumer_byte_rate", connections, batchBytes, ByteQuotaTest::read), batchBytes);
  }

  @ParameterizedTest
  @CsvSource({"5, 9000", "1, 90000"})
  void producersKeepTheirQuota(int connections, int batchBytes) {
    Step step = (client, topic) -> write(client, topic, batchBytes);
    assertKept(moved("producer_byte_rate", connections, batchBytes, step), batchBytes);
  }

  @Test
  void aNewConnectionWaitsForTheDebtUntilTheQuotaIsRaised() {
    SimulatedCluster.run(
        1,
        1,
        cluster -> {
          Uuid topic = limited(cluster, "consumer_byte_rate", 500_000);
          try (TestClient first = cluster.client(1);
              TestClient second = cluster.client(1);
              TestClient admin = cluster.client(1)) {
            assertThat(read(first, topic)).isPositive();
            assertThat(read(second, topic)).isZero();

            Requests.setQuota(admin, "user", "ANONYMOUS", "consumer_byte_rate", 1_000_000_000);

            assertThat(read(second, topic) + read(second, topic)).isPositive();
          }
        });
  }
}
