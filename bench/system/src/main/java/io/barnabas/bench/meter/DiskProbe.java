package io.barnabas.bench.meter;

import io.barnabas.world.Disk;
import io.barnabas.world.DiskFile;
import io.barnabas.world.WriteThroughFile;
import io.barnabas.world.real.RealWorld;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/** What the disk does without a broker, through the calls that a node makes. */
public final class DiskProbe {
  private static final int MEBIBYTE = 1 << 20;
  private static final int RING_BYTES = 16 * MEBIBYTE;
  private static final int WRITES = 301;
  private static final long APPENDING_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final Disk disk = RealWorld.create().disk();
  private final Path path;

  /** Uses one file in a folder, and removes it after each probe. */
  public DiskProbe(Path folder) {
    path = folder.resolve("disk-probe");
  }

  /** The median time of a write as the journal makes it, with so many bytes of records. */
  public double journalWriteMs(int recordBytes) throws IOException {
    long[] nanos = journalWritesNanos(recordBytes);
    Arrays.sort(nanos);
    return nanos[WRITES / 2] / 1e6;
  }

  private long[] journalWritesNanos(int recordBytes) throws IOException {
    int blocks = Math.ceilDiv(recordBytes, WriteThroughFile.BLOCK_BYTES);
    int bytes = blocks * WriteThroughFile.BLOCK_BYTES;
    ByteBuffer round = filled(bytes);
    long[] nanos = new long[WRITES];
    try (WriteThroughFile ring = disk.openWriteThrough(path, RING_BYTES)) {
      for (int i = 0; i < WRITES; i++) {
        long beganNanos = System.nanoTime();
        ring.write(round.clear(), (long) (i % (RING_BYTES / bytes)) * bytes);
        nanos[i] = System.nanoTime() - beganNanos;
      }
    } finally {
      disk.delete(path);
    }
    return nanos;
  }

  /** The rate of writes of one MiB over a file that is already on the disk. */
  public double overwrittenMegabytesPerSecond() throws IOException {
    return 1e3 * WRITES * MEBIBYTE / Arrays.stream(journalWritesNanos(MEBIBYTE)).sum();
  }

  /** The rate of a file that grows like a log, and is fsynced after each MiB. */
  public double appendedMegabytesPerSecond() throws IOException {
    ByteBuffer part = filled(MEBIBYTE);
    long beganNanos = System.nanoTime();
    try (DiskFile file = disk.openForAppend(path)) {
      while (System.nanoTime() - beganNanos < APPENDING_NANOS) {
        file.append(part.clear());
        file.fsync();
      }
      return file.size() * 1e3 / (System.nanoTime() - beganNanos);
    } finally {
      disk.delete(path);
    }
  }

  /** Not with zeros, which some disks do not store. */
  private static ByteBuffer filled(int bytes) {
    ByteBuffer buffer = WriteThroughFile.newBuffer(bytes);
    for (int i = 0; i < bytes; i++) {
      buffer.put((byte) ('A' + i % 26));
    }
    return buffer;
  }
}
