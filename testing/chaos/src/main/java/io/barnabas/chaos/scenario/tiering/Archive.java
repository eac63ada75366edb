package io.barnabas.chaos.scenario.tiering;

import io.barnabas.harness.ClientAccess;
import io.barnabas.harness.SeaweedFs;
import io.barnabas.harness.Until;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/** A topic of random records, with digests of what was written to each partition. */
final class Archive {
  static final String TOPIC = "archive";
  static final int PARTITIONS = 4;
  static final int RECORD_BYTES = 10_000;

  private final long recordsPerPartition;
  private final AtomicLong acknowledged = new AtomicLong();

  /** Of the values, by partition. */
  record Digests(List<String> sha256, List<Long> crc32c) {}

  private interface Job<T> {
    T run(int partition) throws Exception;
  }

  Archive(long bytes) {
    recordsPerPartition = bytes / RECORD_BYTES / PARTITIONS;
  }

  long records() {
    return recordsPerPartition * PARTITIONS;
  }

  /** For any thread. */
  long acknowledged() {
    return acknowledged.get();
  }

  /**
   * Writes all records with acks=all, and returns the digests.
   *
   * @param permits one is taken for each record
   */
  Digests write(ClientAccess cluster, Semaphore permits) throws Exception {
    List<MessageDigest> digests = new ArrayList<>();
    List<CRC32C> checksums = new ArrayList<>();
    for (int partition = 0; partition < PARTITIONS; partition++) {
      digests.add(sha256());
      checksums.add(new CRC32C());
    }
    SplittableRandom random = new SplittableRandom(0);
    CompletableFuture<Exception> failure = new CompletableFuture<>();
    try (var producer =
        cluster.producer(
            Map.of("batch.size", "524288", "linger.ms", "50", "send.buffer.bytes", "-1"))) {
      for (long i = 0; i < records() && !failure.isDone(); i++) {
        permits.acquire();
        ByteBuffer value = ByteBuffer.allocate(RECORD_BYTES);
        while (value.hasRemaining()) {
          value.putLong(random.nextLong());
        }
        int partition = (int) (i % PARTITIONS);
        digests.get(partition).update(value.array());
        checksums.get(partition).update(value.array());
        var _ =
            producer.send(
                new ProducerRecord<>(TOPIC, partition, null, value.array()),
                (_, error) -> {
                  if (error == null) {
                    acknowledged.incrementAndGet();
                  } else {
                    failure.complete(error);
                  }
                });
      }
    }
    if (failure.isDone()) {
      throw failure.get();
    }
    return new Digests(
        digests.stream().map(Archive::hex).toList(),
        checksums.stream().map(CRC32C::getValue).toList());
  }

  /** Reads each partition with a consumer of its own. */
  static List<String> readSha256(ClientAccess cluster)
      throws InterruptedException, ExecutionException {
    return inParallel(partition -> {
      MessageDigest digest = sha256();
      read(cluster, partition, digest::update);
      return hex(digest);
    });
  }

  /**
   * For a read that is timed. On a processor without SHA instructions, SHA-256 at the link's rate
   * would take half a core from the nodes and the store.
   */
  static List<Long> readCrc32c(ClientAccess cluster)
      throws InterruptedException, ExecutionException {
    return inParallel(partition -> {
      CRC32C checksum = new CRC32C();
      read(cluster, partition, checksum::update);
      return checksum.getValue();
    });
  }

  private static void read(ClientAccess cluster, int partition, Consumer<byte[]> values)
      throws IOException {
    Map<String, String> settings = new HashMap<>(cluster.settings());
    settings.putAll(
        Map.of(
            "receive.buffer.bytes",
            "-1",
            "max.partition.fetch.bytes",
            "4194304",
            "auto.offset.reset",
            "none"));
    new ClientAccess(settings)
        .readAll(new TopicPartition(TOPIC, partition), record -> values.accept(record.value()));
  }

  /**
   * Downloads the segments from the store itself, on as many threads as there are consumers.
   *
   * @return bytes per second
   */
  static double downloadRate(SeaweedFs store)
      throws IOException, InterruptedException, ExecutionException {
    List<String> keys = store.keys().stream().filter(key -> key.endsWith(".log")).toList();
    long beganNanos = System.nanoTime();
    List<Long> bytes =
        inParallel(first -> {
          byte[] buffer = new byte[1 << 20];
          long sum = 0;
          for (int i = first; i < keys.size(); i += PARTITIONS) {
            try (InputStream object = store.read(keys.get(i))) {
              for (int count = object.read(buffer); count >= 0; count = object.read(buffer)) {
                sum += count;
              }
            }
          }
          return sum;
        });
    if (keys.isEmpty()) {
      throw new IOException("the bucket has no segments");
    }
    return bytes.stream().mapToLong(Long::longValue).sum() * 1e3 / Until.millisSince(beganNanos);
  }

  private static <T> List<T> inParallel(Job<T> job)
      throws InterruptedException, ExecutionException {
    try (ExecutorService threads = Executors.newFixedThreadPool(PARTITIONS)) {
      List<T> results = new ArrayList<>();
      for (Future<T> result :
          IntStream.range(0, PARTITIONS).mapToObj(i -> threads.submit(() -> job.run(i))).toList()) {
        results.add(result.get());
      }
      return results;
    }
  }

  private static MessageDigest sha256() throws NoSuchAlgorithmException {
    return MessageDigest.getInstance("SHA-256");
  }

  private static String hex(MessageDigest digest) {
    return HexFormat.of().formatHex(digest.digest());
  }
}
