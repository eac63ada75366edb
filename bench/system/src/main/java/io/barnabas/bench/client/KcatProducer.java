package io.barnabas.bench.client;

import io.barnabas.bench.meter.Figures;
import io.barnabas.harness.JavaProcess;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Random;

/**
 * Produces with librdkafka, through kcat: one record for each line of a file, with acks=all and
 * otherwise librdkafka's defaults. It costs much less CPU than the Java producer.
 */
public final class KcatProducer implements AutoCloseable {
  private static final int RECORD_BYTES = 1_000;
  private static final int LIMIT_SECONDS = 300;

  private final String bootstrapServers;
  private final Path lines;
  private final Path output;
  private final long records;

  /** Writes the file and fsyncs it, so that its writeback does not compete with the broker's. */
  public KcatProducer(String bootstrapServers, Path scratch, int valueMiB) throws IOException {
    this.bootstrapServers = bootstrapServers;
    lines = scratch.resolve("kcat-lines.txt");
    output = scratch.resolve("kcat.log");
    records = (long) valueMiB * (1 << 20) / RECORD_BYTES;
    ByteBuffer line = ByteBuffer.allocate(RECORD_BYTES + 1);
    new Random(0).ints(RECORD_BYTES, 'A', 'Z' + 1).forEach(letter -> line.put((byte) letter));
    line.put((byte) '\n');
    try (FileChannel file =
        FileChannel.open(
            lines,
            StandardOpenOption.CREATE,
            StandardOpenOption.TRUNCATE_EXISTING,
            StandardOpenOption.WRITE)) {
      for (long i = 0; i < records; i++) {
        for (line.rewind(); line.hasRemaining(); ) {
          file.write(line);
        }
      }
      file.force(false);
    }
  }

  /** Sends the file, and returns the records per second. Fails unless all are acknowledged. */
  public double send(String topic) throws IOException, InterruptedException {
    List<String> command =
        List.of(
            "kcat",
            "-P",
            "-b",
            bootstrapServers,
            "-t",
            topic,
            "-Xacks=all",
            "-l",
            lines.toString());
    long beganNanos = System.nanoTime();
    JavaProcess.Result result = JavaProcess.run(command, LIMIT_SECONDS, output.toFile());
    double seconds = (System.nanoTime() - beganNanos) / 1e9;
    if (result.exitCode() != 0) {
      throw new IOException("kcat failed: " + result.output());
    }
    return records / seconds;
  }

  /** A load that sends the file once, and notes its rate. */
  public Figures.Load load(String topic, Figures figures, String figure) {
    return () -> {
      figures.add(figure + ": records/s", send(topic));
      return records * RECORD_BYTES;
    };
  }

  @Override
  public void close() throws IOException {
    Files.delete(lines);
  }
}
