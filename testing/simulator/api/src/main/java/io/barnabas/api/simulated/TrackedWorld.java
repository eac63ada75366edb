package io.barnabas.api.simulated;

import io.barnabas.world.Clock;
import io.barnabas.world.Counters;
import io.barnabas.world.Disk;
import io.barnabas.world.DiskFile;
import io.barnabas.world.MemoryFile;
import io.barnabas.world.Network;
import io.barnabas.world.Randomness;
import io.barnabas.world.Threads;
import io.barnabas.world.World;
import io.barnabas.world.heap.HeapAccount;
import io.barnabas.world.tasks.TaskBoard;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** A world that knows which of its files are open, and how much of each was fsynced. */
public final class TrackedWorld implements World {
  private final World world;
  private final AtomicInteger openFiles = new AtomicInteger();
  private final Disk disk;

  TrackedWorld(World world) {
    this.world = world;
    disk =
        (Disk)
            Proxy.newProxyInstance(
                Disk.class.getClassLoader(),
                new Class<?>[] {Disk.class},
                (_, method, arguments) -> {
                  try {
                    Object result = method.invoke(world.disk(), arguments);
                    return result instanceof DiskFile file ? new Tracked(file) : result;
                  } catch (InvocationTargetException e) {
                    throw e.getCause() == null ? e : e.getCause();
                  }
                });
  }

  int openFiles() {
    return openFiles.get();
  }

  /** How many of a file's bytes would survive a power loss. */
  static long fsyncedBytes(DiskFile file) {
    return file instanceof MemoryFile tiered ? tiered.size() : ((Tracked) file).fsynced.get();
  }

  private final class Tracked implements DiskFile {
    private final DiskFile file;
    private final AtomicLong fsynced;
    private boolean closed;

    Tracked(DiskFile file) throws IOException {
      this.file = file;
      fsynced = new AtomicLong(file.size());
      openFiles.incrementAndGet();
    }

    @Override
    public long size() throws IOException {
      return file.size();
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
      return file.read(target, position);
    }

    @Override
    public boolean isInMemory(long position, long count) throws IOException {
      return file.isInMemory(position, count);
    }

    @Override
    public void append(ByteBuffer... sources) throws IOException {
      file.append(sources);
    }

    @Override
    public void overwrite(ByteBuffer source, long position) throws IOException {
      file.overwrite(source, position);
    }

    @Override
    public void truncate(long size) throws IOException {
      file.truncate(size);
      fsynced.accumulateAndGet(size, Math::min);
    }

    @Override
    public void rewrite(long from) throws IOException {
      file.rewrite(from);
    }

    @Override
    public void fsync() throws IOException {
      long before = file.size();
      file.fsync();
      fsynced.accumulateAndGet(before, Math::max);
    }

    @Override
    public void close() throws IOException {
      file.close();
      if (!closed) {
        closed = true;
        openFiles.decrementAndGet();
      }
    }
  }

  @Override
  public Clock clock() {
    return world.clock();
  }

  @Override
  public Threads threads() {
    return world.threads();
  }

  @Override
  public Network network() {
    return world.network();
  }

  @Override
  public Disk disk() {
    return disk;
  }

  @Override
  public Counters counters() {
    return world.counters();
  }

  @Override
  public TaskBoard tasks() {
    return world.tasks();
  }

  @Override
  public HeapAccount heap() {
    return world.heap();
  }

  @Override
  public Randomness randomness() {
    return world.randomness();
  }
}
