package io.barnabas.world.real;

import io.barnabas.world.DiskFile;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/** A file on the machine's disks. */
final class RealDiskFile implements DiskFile {
  /**
   * This many bytes at the end of the file are assumed to be in the page cache if this object wrote
   * them, which saves a system call.
   */
  private static final long RECENT_BYTES = 1 << 20;

  /**
   * How long the operating system's answer that a range is in the page cache is reused without a
   * new check.
   */
  private static final long PAGE_CACHE_CHECK_VALID_NANOS = 100_000_000L;

  /**
   * How many bytes ahead of a sequential reader are checked for being in the page cache at once, to
   * save a memory mapping for each read.
   */
  private static final long LOOK_AHEAD_BYTES = 16 << 20;

  private static final int REWRITE_BYTES = 1 << 20;

  /** A range of the file that was found in the page cache, and the time of that check. */
  private record CachedRange(long from, long to, long atNanos) {}

  private final Path path;
  private final FileChannel opened;
  private final Carriers carriers;
  private final ShortSlices slices;

  /**
   * The channel for reads and writes. It is {@link #opened} until a hard-linked file is replaced by
   * a private copy. Readers may still use the old channel after that.
   */
  private volatile FileChannel channel;

  /**
   * Present if the file has other hard links, so that it must be copied before its first change. It
   * is empty after that copy.
   */
  private volatile Optional<RealLinkedFile> linked;

  /**
   * The file's length when it was opened. All bytes after this position were written through this
   * object.
   */
  private final long endWhenOpened;

  /**
   * The position of the next append. A failed append leaves it unchanged, so the next append
   * overwrites any partly written bytes.
   */
  private volatile long end;

  private volatile @Nullable CachedRange lastCachedRange;

  /**
   * The time before which the page cache is not checked ahead of a reader, because the last such
   * check found bytes missing.
   */
  private volatile long nextLookAheadNanos = System.nanoTime();

  private final ReentrantLock mapping = new ReentrantLock();

  /**
   * A read-only channel for memory mappings, which is opened at its first use and guarded by the
   * mapping lock. Mapping through a writable channel would extend a file that another channel has
   * truncated meanwhile.
   */
  private @Nullable FileChannel readOnly;

  RealDiskFile(
      Path path,
      FileChannel channel,
      Optional<RealLinkedFile> linked,
      Carriers carriers,
      ShortSlices slices)
      throws IOException {
    this.slices = slices;
    this.carriers = carriers;
    this.path = path;
    this.channel = channel;
    this.linked = linked;
    opened = channel;
    end = channel.size();
    endWhenOpened = end;
  }

  /**
   * Sends bytes to a non-blocking socket without a copy. It can wait for the disk like any read,
   * because the kernel may have evicted the bytes since they were found in the page cache.
   */
  long transferTo(long position, long count, SocketChannel target) throws IOException {
    return carriers.run(() -> channel.transferTo(position, count, target));
  }

  @Override
  public long size() {
    return end;
  }

  @Override
  public int read(ByteBuffer target, long position) throws IOException {
    return carriers.run(() -> readAll(target, position));
  }

  private int readAll(ByteBuffer target, long position) throws IOException {
    int total = 0;
    while (target.hasRemaining()) {
      int read = channel.read(target, position + total);
      if (read < 0) {
        return total == 0 ? -1 : total;
      }
      total += read;
    }
    return total;
  }

  @Override
  public boolean isInMemory(long position, long count) {
    long last = end;
    long length = Math.min(count, last - position);
    if (length <= 0 || position >= Math.max(endWhenOpened, last - RECENT_BYTES)) {
      return true;
    }
    CachedRange found = lastCachedRange;
    if (found == null || System.nanoTime() - found.atNanos > PAGE_CACHE_CHECK_VALID_NANOS) {
      return checkPageCache(position, length);
    }
    if (position >= found.from && position + length <= found.to) {
      return true;
    }
    boolean isSequential = position >= found.from && position <= found.to;
    long ahead = Math.min(LOOK_AHEAD_BYTES, last - position);
    if (isSequential && ahead > length && System.nanoTime() - nextLookAheadNanos >= 0) {
      if (checkPageCache(position, ahead)) {
        return true;
      }
      nextLookAheadNanos = System.nanoTime() + PAGE_CACHE_CHECK_VALID_NANOS;
    }
    return checkPageCache(position, length);
  }

  private boolean checkPageCache(long position, long length) {
    try {
      boolean isLoaded = carriers.run(() -> isLoaded(position, length));
      if (isLoaded) {
        lastCachedRange = new CachedRange(position, position + length, System.nanoTime());
      }
      return isLoaded;
    } catch (IOException e) {
      // The file was truncated or removed meanwhile; the read itself will report that.
      return true;
    }
  }

  private boolean isLoaded(long position, long length) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      return readOnly().map(FileChannel.MapMode.READ_ONLY, position, length, arena).isLoaded();
    }
  }

  private FileChannel readOnly() throws IOException {
    mapping.lock();
    try {
      if (!channel.isOpen()) {
        throw new ClosedChannelException();
      }
      if (readOnly == null) {
        readOnly = FileChannel.open(path, StandardOpenOption.READ);
      }
      return readOnly;
    } finally {
      mapping.unlock();
    }
  }

  /**
   * Replaces a hard-linked file by a private copy of its first bytes, so that the data under its
   * other names stays unchanged. Every change of the file calls this first. It does nothing if the
   * file has only one name.
   */
  private void copyIfHardLinked(long keptBytes) throws IOException {
    Optional<RealLinkedFile> shared = linked;
    if (shared.isPresent()) {
      channel = carriers.run(() -> shared.get().replaceByCopy(opened, keptBytes));
      linked = Optional.empty();
    }
  }

  @Override
  public void append(ByteBuffer... sources) throws IOException {
    try {
      copyIfHardLinked(end);
      long start = end;
      end = start + carriers.run(() -> appendAll(start, sources));
    } catch (IOException e) {
      throw RealErrors.translateWriteError(e);
    }
  }

  private long appendAll(long start, ByteBuffer... sources) throws IOException {
    long written = 0;
    if (sources.length == 1) {
      // A single buffer needs one system call. A gathering write would need another one to set the
      // position.
      while (sources[0].hasRemaining()) {
        written += channel.write(sources[0], start + written);
      }
      return written;
    }
    channel.position(start);
    int first = 0;
    while (first < sources.length) {
      if (sources[first].hasRemaining()) {
        written += channel.write(sources, first, sources.length - first);
      } else {
        first++;
      }
    }
    return written;
  }

  @Override
  public void overwrite(ByteBuffer source, long position) throws IOException {
    long at = position;
    try {
      copyIfHardLinked(end);
      while (source.hasRemaining()) {
        long from = at;
        at += carriers.run(() -> channel.write(source, from));
      }
    } catch (IOException e) {
      throw RealErrors.translateWriteError(e);
    }
    end = Math.max(end, at);
  }

  @Override
  public void truncate(long size) throws IOException {
    try {
      copyIfHardLinked(Math.min(end, size));
      carriers.run(() -> channel.truncate(size));
    } catch (IOException e) {
      throw RealErrors.translateWriteError(e);
    }
    end = Math.min(end, size);
  }

  @Override
  public void rewrite(long from) throws IOException {
    copyIfHardLinked(end);
    ByteBuffer part = ByteBuffer.allocateDirect(Math.clamp(end - from, 0, REWRITE_BYTES));
    long at = from;
    while (at < end) {
      read(part.clear().limit((int) Math.min(part.capacity(), end - at)), at);
      part.flip();
      while (part.hasRemaining()) {
        at += channel.write(part, at);
      }
    }
  }

  @Override
  public void fsync() throws IOException {
    slices.beforeFsync();
    try {
      channel.force(false);
    } catch (IOException e) {
      throw RealErrors.translateWriteError(e);
    }
  }

  @Override
  public void close() throws IOException {
    carriers.run(() -> {
      closeChannels();
      return this;
    });
  }

  private void closeChannels() throws IOException {
    opened.close();
    channel.close();
    mapping.lock();
    try {
      if (readOnly != null) {
        readOnly.close();
      }
    } finally {
      mapping.unlock();
    }
  }
}
