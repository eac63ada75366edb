package io.barnabas.bench.node;

import io.barnabas.bench.client.PipelinedProducer;
import io.barnabas.bench.client.RawConnection;
import io.barnabas.bench.client.RawReader;
import io.barnabas.bench.trial.Trial;
import java.io.IOException;
import java.util.Locale;
import java.util.Map;

/**
 * A load that takes some hundredths of a second, and is the same each time. Writes are acks=all.
 */
enum ShortLoad {
  LARGE_WRITES("writes of 16 KB to each of 6 partitions", 6, 1_000, 16_384, 80),
  SMALL_WRITES("writes of one record of 100 B", 1, 100, 1, 400),
  WIDE_WRITES("writes of 100 B to each of 100 partitions", 100, 100, 1, 30),
  LARGE_READS("reads of 1 MB from each of 6 partitions", 6, 1_000, 16_384, 8),
  SMALL_READS("reads of one record of 100 B", 1, 100, 1, 800);

  private static final int IN_FLIGHT = 5;
  private static final int LIMIT_SECONDS = 60;

  /** So many batches of 16 KB fit into a partition's part of a response. */
  private static final int BATCHES_OF_LARGE_READ = 64;

  private final String title;
  private final int partitions;
  private final int recordBytes;
  private final int batchBytes;
  private final int requests;

  ShortLoad(String title, int partitions, int recordBytes, int batchBytes, int requests) {
    this.title = title;
    this.partitions = partitions;
    this.recordBytes = recordBytes;
    this.batchBytes = batchBytes;
    this.requests = requests;
  }

  String title() {
    return title;
  }

  int requests() {
    return requests;
  }

  /** Creates the topic, and the records that the load reads. */
  void prepare(Trial trial, RawConnection connection) throws IOException, InterruptedException {
    trial.createTopic(topic(), partitions, Map.of());
    write(connection, this == LARGE_READS ? requests * BATCHES_OF_LARGE_READ : requests);
  }

  /** Sends the requests and waits for all responses. */
  void run(RawConnection connection) throws IOException {
    switch (this) {
      case LARGE_WRITES, SMALL_WRITES, WIDE_WRITES -> write(connection, requests);
      case LARGE_READS -> read(connection, RawReader.PARTITION_BYTES);
      case SMALL_READS -> read(connection, 1);
    }
  }

  private void write(RawConnection connection, int count) throws IOException {
    PipelinedProducer.Load load =
        new PipelinedProducer.Load(
            topic(), partitions, recordBytes, batchBytes, (short) -1, IN_FLIGHT);
    PipelinedProducer.run(connection, load, count * load.recordsPerRequest(), LIMIT_SECONDS);
  }

  private void read(RawConnection connection, int partitionBytes) throws IOException {
    RawReader reader = new RawReader(connection, topic(), 0, partitions, partitionBytes);
    for (int i = 0; i < requests; i++) {
      reader.fetch();
    }
  }

  private String topic() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
