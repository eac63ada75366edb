package io.barnabas.log.segment;

import io.barnabas.log.disk.MalformedFileException;
import io.barnabas.log.disk.WatchedDisk;
import io.barnabas.world.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A segment's file of batches, which is open only while it is used and shortly afterwards, so that
 * an idle partition has no open file. A file with unsynced bytes stays open, because the system
 * reports a failed write only through a handle that was open at the time. It follows the threading
 * rules of {@link DiskFile}.
 */
public final class SegmentFile implements DiskFile {
  private static final Logger LOG = LoggerFactory.getLogger(SegmentFile.class);

  private final WatchedDisk disk;
  private final Path folder;
  private final long baseOffset;

  /** The lock that is held while the file is opened, retired, or closed for being idle. */
  private final ReentrantLock opening = new ReentrantLock();

  /**
   * The reference count: 1 for the open file plus 1 for each current use, and 0 while the file is
   * closed.
   */
  private final AtomicInteger users = new AtomicInteger(1);

  private volatile WatchedDisk.WatchedFile file;

  /** Whether the file was used since its last idle check. */
  private volatile boolean used;

  private volatile boolean unflushed;

  private volatile long bytes;

  // The opening lock guards the following fields.
  private boolean retired;
  private @Nullable OpenFiles others;

  /**
   * Opens or creates the segment's file under the given suffix. It is later reopened under {@code
   * .log}.
   */
  SegmentFile(WatchedDisk disk, Path folder, long baseOffset, String suffix) throws IOException {
    this.disk = disk;
    this.folder = folder;
    this.baseOffset = baseOffset;
    file = disk.openForAppend(folder.resolve(Segment.name(baseOffset, suffix)));
    bytes = file.size();
  }

  private Path path() {
    return folder.resolve(Segment.name(baseOffset, ".log"));
  }

  /**
   * Keeps the file open until {@link #release}, and reopens it if necessary. Returns false if it is
   * permanently closed.
   */
  boolean retain() throws IOException {
    return retainIfOpen() || open();
  }

  private boolean retainIfOpen() {
    int n = users.get();
    while (n > 0) {
      if (users.compareAndSet(n, n + 1)) {
        if (!used) {
          used = true;
        }
        return true;
      }
      n = users.get();
    }
    return false;
  }

  private boolean open() throws IOException {
    opening.lock();
    try {
      if (retired || retainIfOpen()) {
        return !retired;
      }
      if (!disk.exists(path())) {
        throw new NoSuchFileException(path().toString());
      }
      WatchedDisk.WatchedFile opened = disk.openForAppend(path());
      long found = opened.size();
      if (found != bytes) {
        opened.close();
        throw new MalformedFileException(
            "%s was changed by another program: it has %s bytes and had %s"
                .formatted(path(), found, bytes));
      }
      file = opened;
      used = true;
      users.set(2);
      Objects.requireNonNull(others, "it was closed for being idle").add(this);
      return true;
    } finally {
      opening.unlock();
    }
  }

  void release() {
    if (users.decrementAndGet() == 0) {
      closeFile();
    }
  }

  /** Closes the file permanently, once its last current use has ended. */
  void retire() {
    opening.lock();
    try {
      if (!retired) {
        retired = true;
        if (users.get() > 0) {
          release();
        }
      }
    } finally {
      opening.unlock();
    }
  }

  /**
   * Allows the file to be closed from now on whenever it is idle.
   *
   * @param open the data directory's tracker of open files
   */
  public void enableIdleClosing(OpenFiles open) {
    opening.lock();
    try {
      others = open;
      used = false;
    } finally {
      opening.unlock();
    }
    if (!closeIfIdle()) {
      open.add(this);
    }
  }

  /**
   * Closes the file if it is fsynced and was not used since the last call. Returns whether it is
   * closed now.
   */
  boolean closeIfIdle() {
    if (!opening.tryLock()) {
      return false;
    }
    try {
      boolean idle = !used && !unflushed;
      used = false;
      if (retired || !idle || !users.compareAndSet(1, 0)) {
        return retired;
      }
      // No thread can begin to use the file now, but one may have written to it a moment ago.
      if (unflushed) {
        users.set(1);
        return false;
      }
      closeFile();
      return true;
    } finally {
      opening.unlock();
    }
  }

  private void closeFile() {
    try {
      file.close();
    } catch (IOException e) {
      LOG.warn("Closing {} failed", path(), e);
    }
  }

  /**
   * Returns the underlying open file, without measurement. The caller must hold the segment while
   * it uses that file.
   */
  public DiskFile unwatched() {
    return file.unwatched();
  }

  private DiskFile retainedFile() throws IOException {
    return retainedFile(true);
  }

  private DiskFile retainedFile(boolean isWatched) throws IOException {
    if (!retain()) {
      throw new ClosedChannelException();
    }
    return isWatched ? file : file.unwatched();
  }

  /**
   * Marks the file as unsynced after a write, updates its size, and releases it. The mark is set
   * afterwards, because an fsync may have begun and ended during the write.
   */
  private void finishWrite(DiskFile held) throws IOException {
    unflushed = true;
    bytes = held.size();
    release();
  }

  @Override
  public long size() {
    return bytes;
  }

  @Override
  public int read(ByteBuffer target, long position) throws IOException {
    DiskFile held = retainedFile();
    try {
      return held.read(target, position);
    } finally {
      release();
    }
  }

  @Override
  public boolean isInMemory(long position, long count) throws IOException {
    DiskFile held = retainedFile();
    try {
      return held.isInMemory(position, count);
    } finally {
      release();
    }
  }

  @Override
  public void append(ByteBuffer... sources) throws IOException {
    DiskFile held = retainedFile();
    try {
      held.append(sources);
    } finally {
      finishWrite(held);
    }
  }

  @Override
  public void overwrite(ByteBuffer source, long position) throws IOException {
    DiskFile held = retainedFile();
    try {
      held.overwrite(source, position);
    } finally {
      finishWrite(held);
    }
  }

  @Override
  public void truncate(long size) throws IOException {
    DiskFile held = retainedFile();
    try {
      held.truncate(size);
    } finally {
      finishWrite(held);
    }
  }

  @Override
  public void rewrite(long from) throws IOException {
    DiskFile held = retainedFile();
    try {
      held.rewrite(from);
    } finally {
      finishWrite(held);
    }
  }

  @Override
  public void fsync() throws IOException {
    fsync(true);
  }

  /**
   * Fsyncs the segment's file.
   *
   * @param isAwaited whether a client waits for it, so that a disk which does not respond for long
   *     counts as hung
   */
  public void fsync(boolean isAwaited) throws IOException {
    DiskFile held = retainedFile(isAwaited);
    try {
      unflushed = false;
      held.fsync();
    } catch (IOException e) {
      unflushed = true;
      throw e;
    } finally {
      release();
    }
  }

  @Override
  public void close() {
    retire();
  }
}
