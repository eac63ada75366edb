package io.barnabas.world;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/** An object store with one file for each object. Several nodes may share its folder. */
public final class FolderStore implements ObjectStore {
  private static final int PAGE_KEYS = 1_000;
  private static final int COPY_BYTES = 256 << 10;
  private static final long ABANDONED_MS = TimeUnit.HOURS.toMillis(1);

  private final World world;
  private final Disk disk;
  private final Path root;

  /**
   * The folder in which an object is written. The file is renamed to its key when it is complete.
   */
  private final Path incoming;

  public FolderStore(World world, Path root) {
    this.world = world;
    this.root = root;
    disk = world.disk();
    incoming = root.resolve(".incoming");
  }

  @Override
  public void put(String key, List<FileRegion> content) throws IOException {
    Path target = path(key);
    Path folder = Objects.requireNonNull(target.getParent());
    disk.createDirectories(folder);
    disk.createDirectories(incoming);
    long nowMs = world.clock().wallTimeMillis();
    deleteIncomingBefore(nowMs - ABANDONED_MS);
    Path partial =
        incoming.resolve(toSortableHex(nowMs) + toSortableHex(world.randomness().nextLong()));
    try (DiskFile file = disk.openForAppend(partial);
        InputStream source = new RegionStream(content)) {
      byte[] part = new byte[COPY_BYTES];
      for (int count = source.read(part); count >= 0; count = source.read(part)) {
        file.append(ByteBuffer.wrap(part, 0, count));
      }
      file.fsync();
      disk.rename(partial, target);
    } finally {
      disk.delete(partial);
    }
    disk.fsyncDirectory(folder);
  }

  /**
   * Deletes the incomplete files that were begun before a wall-clock time, which crashes have left
   * behind. If the clock is wrong, this can at worst make another node's upload fail.
   */
  private void deleteIncomingBefore(long timeMs) throws IOException {
    for (Path name : disk.list(incoming)) {
      if (name.toString().compareTo(toSortableHex(timeMs)) < 0) {
        disk.delete(incoming.resolve(name));
      }
    }
  }

  private static String toSortableHex(long number) {
    return HexFormat.of().toHexDigits(number);
  }

  @Override
  public ByteBuffer get(String key, int maxBytes) throws IOException {
    try (DiskFile file = disk.openForRead(path(key))) {
      if (file.size() > maxBytes) {
        throw new IOException("%s is longer than %s bytes".formatted(key, maxBytes));
      }
      ByteBuffer content = ByteBuffer.allocate((int) file.size());
      file.read(content, 0);
      return content.flip();
    }
  }

  @Override
  public void read(String key, long position, ByteBuffer... targets) throws IOException {
    try (DiskFile file = disk.openForRead(path(key))) {
      long next = position;
      for (ByteBuffer target : targets) {
        next += file.read(target, next);
        if (target.hasRemaining()) {
          throw new EOFException(key + " ends too early");
        }
      }
    }
  }

  @Override
  public void delete(String key) throws IOException {
    disk.delete(path(key));
  }

  @Override
  public List<String> list(String prefix, String after) throws IOException {
    List<String> page = new ArrayList<>();
    if (disk.exists(root)) {
      collectKeys("", prefix, after, page);
    }
    return page;
  }

  private void collectKeys(String folder, String prefix, String after, List<String> page)
      throws IOException {
    List<String> keys = new ArrayList<>();
    for (Path name : disk.list(root.resolve(folder))) {
      Path path = root.resolve(folder).resolve(name);
      if (!path.equals(incoming)) {
        keys.add(folder + name + (disk.isDirectory(path) ? "/" : ""));
      }
    }
    keys.sort(String::compareTo);
    for (int i = 0; i < keys.size() && page.size() < PAGE_KEYS; i++) {
      String key = keys.get(i);
      boolean matches = key.startsWith(prefix);
      boolean follows = key.compareTo(after) > 0;
      if (key.endsWith("/")) {
        if ((matches || prefix.startsWith(key)) && (follows || after.startsWith(key))) {
          collectKeys(key, prefix, after, page);
        }
      } else if (matches && follows) {
        page.add(key);
      }
    }
  }

  private Path path(String key) throws IOException {
    if (key.startsWith("/") || key.contains("..")) {
      throw new IOException(Printable.line(key) + " is not the key of an object");
    }
    return root.resolve(key);
  }

  @Override
  public void close() {}
}
