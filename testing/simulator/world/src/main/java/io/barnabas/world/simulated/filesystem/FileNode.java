package io.barnabas.world.simulated.filesystem;

import io.barnabas.world.simulated.seeds.SeededRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A file: the content that programs see, the content that would survive a crash, and the changes in
 * between.
 */
public final class FileNode implements Node {
  private static final int SECTOR_BYTES = 512;

  /** Small, so that small files have some. */
  private static final int PAGE_BYTES = 512;

  private sealed interface Change {}

  private record Written(int position, Bytes bytes) implements Change {}

  private record Cut(int size) implements Change {}

  /**
   * Bytes that are written again at their position. A crash leaves each sector the same either way.
   */
  private record Rewritten(int position, Bytes bytes) implements Change {}

  private final Bytes live;
  private final Bytes durable;
  private final List<Change> unflushed = new ArrayList<>();
  private long changes;
  private boolean linked = true;
  private boolean changing;
  private long lastModifiedMillis;

  FileNode(long nowMillis) {
    this(new Bytes(), new Bytes(), nowMillis);
  }

  private FileNode(Bytes live, Bytes durable, long lastModifiedMillis) {
    this.live = live;
    this.durable = durable;
    this.lastModifiedMillis = lastModifiedMillis;
  }

  public Bytes content() {
    return live;
  }

  public long lastModifiedMillis() {
    return lastModifiedMillis;
  }

  public void setLastModifiedMillis(long millis) {
    lastModifiedMillis = millis;
  }

  /** Whether a name leads to the file. A file without a name takes no space on the disk. */
  public boolean isLinked() {
    return linked;
  }

  public void unlink() {
    linked = false;
  }

  /** Marks that an append or truncation has begun; false if another is under way. */
  public boolean beginChange() {
    boolean free = !changing;
    changing = true;
    return free;
  }

  public void endChange() {
    changing = false;
  }

  /** How many changes there were, ever. */
  public long changes() {
    return changes;
  }

  public void append(byte[] bytes, long nowMillis) {
    overwrite(live.size(), bytes, nowMillis);
  }

  public void overwrite(int position, byte[] bytes, long nowMillis) {
    changes++;
    unflushed.add(new Written(position, new Bytes(bytes)));
    live.write(position, bytes, bytes.length);
    lastModifiedMillis = nowMillis;
  }

  /** Writes bytes that survive from then on. */
  public void writeThrough(int position, byte[] bytes, long nowMillis) {
    live.write(position, bytes, bytes.length);
    durable.write(position, bytes, bytes.length);
    lastModifiedMillis = nowMillis;
  }

  /** A write that a power loss cuts off: each sector is the old or the new one. */
  public void writeTorn(int position, byte[] bytes, SeededRandom random) {
    for (int from = 0; from < bytes.length; from += SECTOR_BYTES) {
      if (random.oneIn(2)) {
        int to = Math.min(bytes.length, from + SECTOR_BYTES);
        byte[] sector = Arrays.copyOfRange(bytes, from, to);
        live.write(position + from, sector, sector.length);
        durable.write(position + from, sector, sector.length);
      }
    }
  }

  public void rewrite(int from, long nowMillis) {
    changes++;
    byte[] all = live.copy();
    int start = Math.min(from, all.length);
    unflushed.add(new Rewritten(start, new Bytes(Arrays.copyOfRange(all, start, all.length))));
    lastModifiedMillis = nowMillis;
  }

  public void truncate(int size, long nowMillis) {
    changes++;
    unflushed.add(new Cut(size));
    live.truncate(size);
    lastModifiedMillis = nowMillis;
  }

  /** Makes the first so many of all changes survive, and not one more. */
  public void fsync(long upToChange) {
    int later = (int) (changes - upToChange);
    List<Change> fsynced = unflushed.subList(0, Math.max(0, unflushed.size() - later));
    fsynced.forEach(this::makeDurable);
    fsynced.clear();
  }

  /** As after a failed fsync: the changes never reach the disk, not even with a later fsync. */
  public void forgetUnflushed() {
    unflushed.clear();
  }

  /** Changes a byte behind the program's back. */
  public void flip(int position, int mask) {
    live.flip(position, mask);
    durable.flip(position, mask);
  }

  /** The file after a crash; only that one must be used from then on. */
  @Override
  public FileNode survivor(CrashMode mode, SeededRandom random) {
    if (mode == CrashMode.KEEP_ALL) {
      changing = false;
      return this;
    }
    if (mode == CrashMode.RANDOM && !unflushed.isEmpty()) {
      int kept = random.nextInt(unflushed.size() + 1);
      unflushed.subList(0, kept).forEach(this::makeDurable);
      boolean torn = kept < unflushed.size() && random.oneIn(2);
      if (torn && unflushed.get(kept) instanceof Written written) {
        tear(written, random);
      }
    }
    if (mode == CrashMode.SCATTERED) {
      unflushed.forEach(change -> scatter(change, random));
    }
    return new FileNode(durable.duplicate(), durable, lastModifiedMillis);
  }

  /** Keeps the truncations. Keeps each written page by chance. */
  private void scatter(Change change, SeededRandom random) {
    if (!(change instanceof Written written)) {
      makeDurable(change);
      return;
    }
    byte[] bytes = written.bytes.copy();
    int from = 0;
    while (from < bytes.length) {
      int inPage = (written.position + from) % PAGE_BYTES;
      int to = Math.min(bytes.length, from + PAGE_BYTES - inPage);
      if (random.oneIn(2)) {
        durable.write(written.position + from, Arrays.copyOfRange(bytes, from, to), to - from);
      }
      from = to;
    }
  }

  private void tear(Written written, SeededRandom random) {
    int whole = random.nextInt(written.bytes.size() + 1);
    byte[] bytes = written.bytes.copy();
    int spoiled = Math.min(bytes.length - whole, random.nextInt(SECTOR_BYTES + 1));
    byte[] tail = new byte[spoiled];
    switch (random.nextInt(3)) {
      case 0 -> spoiled = 0;
      case 1 -> random.nextBytes(tail);
      default -> {}
    }
    byte[] before = durable.copy();
    for (int i = whole; i < whole + spoiled; i++) {
      // As for Rewritten: a disk has the old bytes or the new ones, and these are the same.
      int at = written.position + i;
      if (at >= before.length || before[at] != bytes[i]) {
        bytes[i] = tail[i - whole];
      }
    }
    durable.write(written.position, bytes, whole + spoiled);
  }

  private void makeDurable(Change change) {
    switch (change) {
      case Written written ->
          durable.write(written.position, written.bytes.copy(), written.bytes.size());
      case Cut cut -> durable.truncate(cut.size);
      case Rewritten rewritten -> {
        int count = rewritten.bytes.size();
        durable.write(rewritten.position, rewritten.bytes.copy(), count);
        durable.truncate(rewritten.position + count);
      }
    }
  }
}
