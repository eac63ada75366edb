package io.barnabas.bench.steady;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.barnabas.bench.client.Deadline;
import io.barnabas.bench.client.Latencies;
import io.barnabas.bench.client.Workers;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** The disk's own figures, from a plain program that appends to a file and fsyncs it. */
final class PlainWriter {
  private static final int PAGE_BYTES = 4_096;
  private static final int STREAMS = 4;
  private static final int CHUNK_BYTES = 4 << 20;
  private static final int CHUNKS = 64;

  private PlainWriter() {}

  /**
   * Writes pages for this long. As a paced producer does, it counts each write's latency from when
   * that was due, and one fsync covers all writes that became due during the one before.
   */
  static Latencies run(Path folder, int seconds, int perSecond) throws IOException {
    int writes = seconds * perSecond;
    long intervalNanos = TimeUnit.SECONDS.toNanos(1) / perSecond;
    Latencies latencies = new Latencies(writes);
    try (FileChannel file =
        FileChannel.open(folder.resolve("plain-writer"), CREATE, WRITE, DELETE_ON_CLOSE)) {
      long firstNanos = System.nanoTime();
      for (int done = 0; done < writes; ) {
        Deadline.awaitTime(firstNanos + done * intervalNanos);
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

  /** The rate of several threads, which each append large chunks to a file and fsync each chunk. */
  static double megabytesPerSecond(Path folder) throws Exception {
    byte[] bytes = new byte[CHUNK_BYTES];
    new Random(0).nextBytes(bytes);
    ByteBuffer chunk = ByteBuffer.allocateDirect(CHUNK_BYTES).put(bytes).flip();
    AtomicLong endNanos = new AtomicLong();
    Workers.Job stream =
        () -> {
          Path path = folder.resolve("plain-writer-" + Thread.currentThread().threadId());
          try (FileChannel file = FileChannel.open(path, CREATE, WRITE, DELETE_ON_CLOSE)) {
            while (file.size() < (long) CHUNKS * CHUNK_BYTES) {
              file.write(chunk.duplicate());
              file.force(false);
            }
            endNanos.set(System.nanoTime());
          }
        };
    long beganNanos = System.nanoTime();
    Workers.run(Collections.nCopies(STREAMS, stream));
    return 1e3 * STREAMS * CHUNKS * CHUNK_BYTES / (double) (endNanos.get() - beganNanos);
  }
}
