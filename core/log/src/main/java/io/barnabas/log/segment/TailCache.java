package io.barnabas.log.segment;

import io.barnabas.log.settings.LogDeclarations;
import io.barnabas.world.World;
import io.barnabas.world.heap.HeapAllowance;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * The memory in which a data directory keeps the newest batches of the partitions that are being
 * tailed, so that followers and consumers need not read them from the files. It consists of one
 * ring for every two processors, because appends to a ring take its lock. Thread-safe.
 */
public final class TailCache {
  private static final int MAX_RINGS = 16;

  private final List<TailRing> rings;
  private final AtomicInteger tails = new AtomicInteger();

  /** Creates a cache that takes no memory until a batch is added. */
  public TailCache(World world) {
    HeapAllowance heap = world.heap().of(LogDeclarations.TAIL_CACHE);
    rings =
        Stream.generate(() -> new TailRing(world.clock(), heap))
            .limit(Math.clamp(world.threads().processors() / 2, 1, MAX_RINGS))
            .toList();
  }

  SegmentTail newTail() {
    return new SegmentTail(rings.get(Math.floorMod(tails.getAndIncrement(), rings.size())));
  }

  /** Frees the memory of the rings that were hardly written since the last call. */
  public void freeIdle() {
    rings.forEach(TailRing::freeIfIdle);
  }

  /** Frees all memory. Later batches are not cached. */
  public void close() {
    rings.forEach(TailRing::close);
  }
}
