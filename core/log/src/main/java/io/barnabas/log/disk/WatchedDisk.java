package io.barnabas.log.disk;

import io.barnabas.world.Clock;
import io.barnabas.world.Disk;
import io.barnabas.world.DiskFile;
import io.barnabas.world.World;
import io.barnabas.world.WriteThroughFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * A disk wrapper that measures how long its oldest pending call has been running, to detect a hung
 * disk. A slow disk that completes each call does not count as hung, however many calls there are.
 * Thread-safe.
 *
 * <p>Calls that remove, truncate or rewrite a file are not measured. Some file systems need seconds
 * to free the space of a large file, and complete other calls meanwhile. If the disk hangs, other
 * calls soon hang too.
 */
public final class WatchedDisk implements Disk {
  private final Disk disk;
  private final Clock clock;
  private final OldestDiskCall calls;
  private final DescriptorWait descriptors;

  public WatchedDisk(Disk disk, World world) {
    this(disk, world.clock(), new DescriptorWait(world));
  }

  private WatchedDisk(Disk disk, Clock clock, DescriptorWait descriptors) {
    this.disk = disk;
    this.clock = clock;
    this.descriptors = descriptors;
    calls = new OldestDiskCall(clock);
  }

  /**
   * Runs a task that cannot stop half-way. Its calls to this disk wait for a limited time if too
   * many files are open. That wait does not count as a disk call.
   */
  public void runWaitingForDescriptors(Housekeeper.Task task) throws IOException {
    descriptors.runTask(task);
  }

  /** Returns how long the oldest pending disk call has been running, or 0 if there is none. */
  public long oldestCallNanos() {
    return calls.oldestCallNanos();
  }

  /** Returns the duration of the slowest disk call that is running or has ended recently. */
  public long slowestCallNanos() {
    return calls.slowestNanos();
  }

  /**
   * Returns the underlying disk, whose calls are not measured. It is for calls that no client waits
   * for.
   */
  public Disk unwatched() {
    return disk;
  }

  /**
   * Returns a disk whose calls do not count for this one's measurements. Unlike {@link #unwatched},
   * it waits inside {@link #runWaitingForDescriptors}.
   */
  public Disk watchedSeparately() {
    return new WatchedDisk(disk, clock, descriptors);
  }

  /**
   * Runs code that waits for another thread's disk call, and measures the wait as if it were a disk
   * call itself.
   */
  public <T> T measureWait(java.util.function.Supplier<T> waiting) {
    int begun = calls.beginCall();
    try {
      return waiting.get();
    } finally {
      calls.endCall(begun);
    }
  }

  /** A call to the underlying disk. */
  interface Call<T> {
    T run() throws IOException;
  }

  private <T> T measureCall(Call<T> call) throws IOException {
    int begun = calls.beginCall();
    try {
      return call.run();
    } finally {
      calls.endCall(begun);
    }
  }

  /** Measures a call that needs a file descriptor. */
  private <T> T measureOpen(Call<T> call) throws IOException {
    return descriptors.open(() -> measureCall(call));
  }

  @Override
  public WatchedFile openForRead(Path path) throws IOException {
    return new WatchedFile(measureOpen(() -> disk.openForRead(path)), calls);
  }

  @Override
  public WatchedFile openForAppend(Path path) throws IOException {
    return new WatchedFile(measureOpen(() -> disk.openForAppend(path)), calls);
  }

  @Override
  public WriteThroughFile openWriteThrough(Path path, int bytes) throws IOException {
    // The open is not measured: it writes a whole new file, which takes long, but no client waits
    // for that.
    return new WatchedWrites(disk.openWriteThrough(path, bytes), calls);
  }

  @Override
  public void createDirectories(Path path) throws IOException {
    measureOpen(() -> {
      disk.createDirectories(path);
      return path;
    });
  }

  @Override
  public List<Path> list(Path directory) throws IOException {
    return measureOpen(() -> disk.list(directory));
  }

  @Override
  public boolean exists(Path path) throws IOException {
    int begun = calls.beginCall();
    try {
      return disk.exists(path);
    } finally {
      calls.endCall(begun);
    }
  }

  @Override
  public Path realPath(Path path) throws IOException {
    int begun = calls.beginCall();
    try {
      return disk.realPath(path);
    } finally {
      calls.endCall(begun);
    }
  }

  @Override
  public Path mountPoint(Path path) throws IOException {
    int begun = calls.beginCall();
    try {
      return disk.mountPoint(path);
    } finally {
      calls.endCall(begun);
    }
  }

  @Override
  public boolean isSymbolicLink(Path path) throws IOException {
    int begun = calls.beginCall();
    try {
      return disk.isSymbolicLink(path);
    } finally {
      calls.endCall(begun);
    }
  }

  @Override
  public boolean isDirectory(Path path) throws IOException {
    int begun = calls.beginCall();
    try {
      return disk.isDirectory(path);
    } finally {
      calls.endCall(begun);
    }
  }

  @Override
  public long size(Path path) throws IOException {
    return measureCall(() -> disk.size(path));
  }

  @Override
  public long lastModifiedMillis(Path path) throws IOException {
    return measureCall(() -> disk.lastModifiedMillis(path));
  }

  @Override
  public void setLastModifiedMillis(Path path, long millis) throws IOException {
    measureOpen(() -> {
      disk.setLastModifiedMillis(path, millis);
      return path;
    });
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    int begun = calls.beginCall();
    try {
      disk.rename(from, to);
    } finally {
      calls.endCall(begun);
    }
  }

  @Override
  public void link(Path existing, Path link) throws IOException {
    disk.link(existing, link);
  }

  @Override
  public boolean canHardLink(Path existing) throws IOException {
    return disk.canHardLink(existing);
  }

  @Override
  public boolean isWritable(Path path) throws IOException {
    return disk.isWritable(path);
  }

  @Override
  public void delete(Path path) throws IOException {
    disk.delete(path);
  }

  @Override
  public void fsyncDirectory(Path directory) throws IOException {
    measureOpen(() -> {
      disk.fsyncDirectory(directory);
      return directory;
    });
  }

  @Override
  public OpenDirectory openDirectory(Path directory) throws IOException {
    return new WatchedDirectory(measureOpen(() -> disk.openDirectory(directory)), calls);
  }

  @Override
  public long usableBytes(Path path) throws IOException {
    return measureCall(() -> disk.usableBytes(path));
  }

  @Override
  public long totalBytes(Path path) throws IOException {
    return measureCall(() -> disk.totalBytes(path));
  }

  @Override
  public boolean canLoadLibrariesFrom(Path directory) {
    return disk.canLoadLibrariesFrom(directory);
  }

  @Override
  public Optional<Closeable> tryLock(Path path) throws IOException {
    return measureCall(() -> disk.tryLock(path));
  }

  private record WatchedDirectory(OpenDirectory directory, OldestDiskCall calls)
      implements OpenDirectory {
    @Override
    public void fsync() throws IOException {
      int begun = calls.beginCall();
      try {
        directory.fsync();
      } finally {
        calls.endCall(begun);
      }
    }

    @Override
    public void close() throws IOException {
      directory.close();
    }
  }

  /** A write-through file whose writes are measured, because other threads wait for them. */
  private record WatchedWrites(WriteThroughFile file, OldestDiskCall calls)
      implements WriteThroughFile {
    @Override
    public void write(ByteBuffer source, long position) throws IOException {
      int begun = calls.beginCall();
      try {
        file.write(source, position);
      } finally {
        calls.endCall(begun);
      }
    }

    @Override
    public void close() throws IOException {
      file.close();
    }
  }

  public static final class WatchedFile implements DiskFile {
    private final DiskFile file;
    private final OldestDiskCall calls;

    private WatchedFile(DiskFile file, OldestDiskCall calls) {
      this.file = file;
      this.calls = calls;
    }

    /**
     * Returns the underlying file without measurement. Only that file supports zero-copy transfer
     * to a connection.
     */
    public DiskFile unwatched() {
      return file;
    }

    @Override
    public long size() throws IOException {
      return file.size();
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
      int begun = calls.beginCall();
      try {
        return file.read(target, position);
      } finally {
        calls.endCall(begun);
      }
    }

    @Override
    public boolean isInMemory(long position, long count) throws IOException {
      return file.isInMemory(position, count);
    }

    @Override
    public void append(ByteBuffer... sources) throws IOException {
      int begun = calls.beginCall();
      try {
        file.append(sources);
      } finally {
        calls.endCall(begun);
      }
    }

    @Override
    public void overwrite(ByteBuffer source, long position) throws IOException {
      file.overwrite(source, position);
    }

    @Override
    public void rewrite(long from) throws IOException {
      file.rewrite(from);
    }

    @Override
    public void truncate(long size) throws IOException {
      file.truncate(size);
    }

    @Override
    public void fsync() throws IOException {
      int begun = calls.beginCall();
      try {
        file.fsync();
      } finally {
        calls.endCall(begun);
      }
    }

    @Override
    public void close() throws IOException {
      int begun = calls.beginCall();
      try {
        file.close();
      } finally {
        calls.endCall(begun);
      }
    }
  }
}
