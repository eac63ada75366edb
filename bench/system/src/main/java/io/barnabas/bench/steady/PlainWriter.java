package io.barnabas.bench.steady;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.barnabas.bench.client.Latencies;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/** The disk's own figure: a plain program that appends a page to a file and fsyncs it. */
final class PlainWriter {
  private static final int PAGE_BYTES = 4_096;
  private static final int INTERVAL_MS = 20;

  private PlainWriter() {}

  /**
   * Writes for this long. As a paced producer does, it counts each write's latency from when that
   * was due, and one fsync covers all writes that became due during the one before.
   */
  static Latencies run(Path folder, int seconds) throws IOException, InterruptedException {
    int writes = seconds * 1_000 / INTERVAL_MS;
    long intervalNanos = TimeUnit.MILLISECONDS.toNanos(INTERVAL_MS);
    Latencies latencies = new Latencies(writes);
    try (FileChannel file =
        FileChannel.open(folder.resolve("plain-writer"), CREATE, WRITE, DELETE_ON_CLOSE)) {
      long firstNanos = System.nanoTime();
      for (int done = 0; done < writes; ) {
        TimeUnit.NANOSECONDS.sleep(firstNanos + done * intervalNanos - System.nanoTime());
        long due = (System.nanoTime() - firstNanos) / intervalNanos + 1;
        file.write(ByteBuffer.allocate(PAGE_BYTES));
        file.force(false);
        for (; done < due; done++) {
          latencies.add(System.nanoTime() - firstNanos - done * intervalNanos);
        }
      }
    }
    return latencies;
  }
}
