package io.barnabas.bench.node;

import io.barnabas.bench.client.Endpoint;
import io.barnabas.bench.client.PacedProducer;
import io.barnabas.bench.client.PipelinedProducer;
import io.barnabas.bench.client.RawReader;
import io.barnabas.bench.trial.NodeMeasure;
import io.barnabas.bench.trial.Trial;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/**
 * Whether a producer suffers from those who read old records: acknowledgements at 5,000 records of
 * 1 KB a second, alone, and while four readers sweep through a large log that is not in memory.
 */
public final class ColdReadersMeasure implements NodeMeasure {
  private static final String OLD = "old";
  private static final int READERS = 4;
  private static final int PARTITIONS = 6;
  private static final int RECORD_BYTES = PacedProducer.RECORD_BYTES;
  private static final int FILL_LIMIT_SECONDS = 600;

  /**
   * A virtual machine gives so much memory back to its host in bursts that stop everything, and a
   * disk has to do for a while when the files of the contender before are deleted.
   */
  private static final int SETTLE_SECONDS = 30;

  @Override
  public String name() {
    return "cold-readers";
  }

  @Override
  public boolean dependsOnFlushing() {
    return true;
  }

  @Override
  public void run(Trial trial) throws Exception {
    Thread.sleep(SETTLE_SECONDS * 1_000L);
    trial.createTopic("new", PARTITIONS, Map.of());
    produce(trial, "5000/s of 1000 B, acks=all, nobody reads");
    trial.createTopic(OLD, READERS, Map.of("flush.messages", Long.toString(Long.MAX_VALUE)));
    PipelinedProducer.run(
        trial.client(),
        new PipelinedProducer.Load(OLD, READERS, RECORD_BYTES, 131_072, (short) 1, 5),
        (long) trial.sizes().coldMiB() * (1 << 20) / RECORD_BYTES,
        FILL_LIMIT_SECONDS);
    forget(trial.broker().dataDirectory());
    Thread.sleep(SETTLE_SECONDS * 1_000L);
    AtomicBoolean goOn = new AtomicBoolean(true);
    try (ExecutorService threads = Executors.newFixedThreadPool(READERS)) {
      Endpoint broker = trial.client();
      List<Future<Long>> readers = new ArrayList<>();
      for (int i = 0; i < READERS; i++) {
        int partition = i;
        readers.add(threads.submit(() -> RawReader.sweep(broker, OLD, partition, goOn::get)));
      }
      long beganNanos = System.nanoTime();
      long read = 0;
      try {
        produce(trial, "5000/s of 1000 B, acks=all, " + READERS + " cold readers");
      } finally {
        goOn.set(false);
      }
      for (Future<Long> reader : readers) {
        read += reader.get();
      }
      double seconds = (System.nanoTime() - beganNanos) / 1e9;
      trial.add("cold readers meanwhile: MB/s", read / 1e6 * RECORD_BYTES / seconds);
    }
  }

  private static void produce(Trial trial, String figure) throws Exception {
    int warmUp = trial.sizes().fixedRateSeconds() * PacedProducer.PER_SECOND / 3;
    int records = warmUp + trial.sizes().fixedRateSeconds() * PacedProducer.PER_SECOND;
    PacedProducer.run(trial.client().settings(), "new", PARTITIONS, records)
        .report(trial, figure, warmUp);
  }

  /** Has the system write a topic's files and drop them from its memory. */
  private static void forget(Path data) throws IOException, InterruptedException {
    try (Stream<Path> files = Files.walk(data)) {
      for (Path file : files.filter(ColdReadersMeasure::isOld).toList()) {
        List<String> command =
            List.of("dd", "of=" + file, "oflag=nocache", "conv=notrunc,fdatasync", "count=0");
        Process process =
            new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        if (process.waitFor() != 0) {
          throw new IOException("dd did not write " + file);
        }
      }
    }
  }

  private static boolean isOld(Path file) {
    return file.toString().endsWith(".log") && file.toString().contains("/" + OLD + "-");
  }
}
