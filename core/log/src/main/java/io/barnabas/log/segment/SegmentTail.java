package io.barnabas.log.segment;

import io.barnabas.log.batch.BatchFormat;
import io.barnabas.world.DiskFile;
import io.barnabas.world.FileRegion;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The newest batches of one active segment in the {@link TailCache}, as a chain of entries that
 * each point to their predecessor. Batches are added under the log's lock, and only while readers
 * keep reaching the end of the log. Readers take no lock.
 *
 * <p>A tail belongs to one {@link Segment} object, whose written bytes never change. Truncation,
 * compaction and deletion replace or retire that object, which makes the chain unreachable.
 */
public final class SegmentTail {
  /**
   * How many batches a reader may be behind to be served from the cache. After this many appends
   * that no reader has used, the tail stops caching.
   */
  static final int MAX_BATCHES = 128;

  /** Of a larger batch only the position is cached, because a read is cheap beside its copy. */
  private static final int MAX_BATCH_BYTES = 64 * 1024;

  private final TailRing ring;
  private volatile long newestAddress = TailRing.NO_ENTRY;

  /** The file position after the newest entry's batch. Guarded by the log's lock. */
  private int endPosition;

  /** The appends since a reader last reached the end of the log. A lost update is harmless. */
  private volatile int batchesSinceRead;

  /**
   * The appends since a reader last copied batches. Only positions are cached while all readers are
   * served zero-copy. A lost update is harmless.
   */
  private volatile int batchesSinceCopy;

  SegmentTail(TailRing ring) {
    this.ring = ring;
  }

  /** Records that a reader has reached the end of the log, so that the next batches are cached. */
  void markRead() {
    if (batchesSinceRead != 0) {
      batchesSinceRead = 0;
    }
  }

  /** Caches the batch at an index of a buffer, which was just written at a file position. */
  void add(ByteBuffer batches, int at, int position) {
    int unread = batchesSinceRead;
    if (unread >= MAX_BATCHES) {
      return;
    }
    batchesSinceRead = unread + 1;
    int uncopied = Math.min(batchesSinceCopy, MAX_BATCHES);
    batchesSinceCopy = uncopied + 1;
    int size = BatchFormat.size(batches, at);
    long previous = position == endPosition ? newestAddress : TailRing.NO_ENTRY;
    boolean withBytes = uncopied < MAX_BATCHES && size <= MAX_BATCH_BYTES;
    newestAddress = ring.add(previous, batches, at, position, withBytes);
    endPosition = position + size;
  }

  /**
   * Returns the entries from the batch that contains an offset up to a file position, oldest first.
   * The result is empty unless the ring has all of them.
   */
  private List<TailRing.Entry> entriesFrom(long offset, int upToPosition) {
    TailRing.Entry entry = ring.entryAt(newestAddress);
    if (entry == null || entry.endPosition() < upToPosition) {
      return List.of();
    }
    List<TailRing.Entry> newestFirst = new ArrayList<>(2);
    for (int i = 0; entry != null && i < MAX_BATCHES; i++) {
      if (entry.lastOffset() >= offset && entry.position() < upToPosition) {
        newestFirst.add(entry);
      }
      if (entry.baseOffset() <= offset) {
        return newestFirst.reversed();
      }
      entry = ring.entryAt(entry.previous());
    }
    return List.of();
  }

  /** Returns whether the cache knows all batches from an offset up to a file position. */
  public boolean contains(long offset, int upToPosition) {
    return !entriesFrom(offset, upToPosition).isEmpty();
  }

  /**
   * Finds whole batches as a search of the file would, from the one that contains {@code from} to
   * the last one that ends below {@code upTo}. The result is empty if the file must be searched.
   *
   * @param file the segment's open file, for the batches that are gone when they are copied
   * @param upToPosition the size of the segment that the log has published
   * @param atLeastOne whether the first batch may exceed {@code maxBytes}
   */
  public Optional<FoundBatches> find(
      DiskFile file, long from, long upTo, int upToPosition, int maxBytes, boolean atLeastOne) {
    List<TailRing.Entry> entries = entriesFrom(from, upToPosition);
    if (entries.isEmpty()) {
      return Optional.empty();
    }
    int start = entries.getFirst().position();
    int bytes = 0;
    boolean cut = false;
    for (int i = 0; i < entries.size() && entries.get(i).lastOffset() < upTo && !cut; i++) {
      int more = entries.get(i).endPosition() - start;
      cut = more > maxBytes && !(atLeastOne && i == 0);
      bytes = cut ? bytes : more;
    }
    FileRegion.Cache cache = (target, position) -> copy(entries, (int) position, target);
    return Optional.of(
        new FoundBatches(new FileRegion(file, start, bytes, Optional.of(cache)), cut));
  }

  private void copy(List<TailRing.Entry> entries, int fromPosition, ByteBuffer target) {
    if (batchesSinceCopy != 0) {
      batchesSinceCopy = 0;
    }
    int position = fromPosition;
    for (int i = 0; i < entries.size() && target.hasRemaining(); i++) {
      TailRing.Entry entry = entries.get(i);
      if (entry.endPosition() > position) {
        if (!ring.copy(entry, position, target)) {
          return;
        }
        position = entry.endPosition();
      }
    }
  }
}
