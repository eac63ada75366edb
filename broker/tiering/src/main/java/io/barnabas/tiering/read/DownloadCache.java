package io.barnabas.tiering.read;

import io.barnabas.world.Clock;
import io.barnabas.world.Monitor;
import io.barnabas.world.World;
import io.barnabas.world.concurrent.BoundedExecutor;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Values that are loaded in the background, once for all readers, within a limit of bytes. A load
 * outlives the request that began it. No method blocks. Thread-safe.
 *
 * <p>A new value is reserved for a few seconds, or until a reader has finished with it. Loads wait
 * for space rather than evict reserved values, so readers progress however many they are.
 *
 * @param <V> the type of the values
 */
final class DownloadCache<V> {
  private static final long RESERVED_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** How long a failed load is remembered before it may be retried. */
  private static final long BACKOFF_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** A position in an object, or an offset in a partition. */
  record CacheKey(String name, long position) {}

  @FunctionalInterface
  interface Loader<V> {
    V load() throws IOException;
  }

  /** How to get a value, and the memory that it takes. */
  record Download<V>(CacheKey key, long bytes, Loader<V> loader) {}

  /** Keeps a value in the cache until it is closed, which must happen once. */
  final class Lease implements AutoCloseable {
    private final Entry entry;

    private Lease(Entry entry) {
      this.entry = entry;
    }

    V value() {
      return Objects.requireNonNull(entry.value);
    }

    /**
     * Ends the value's reservation, so that it can be evicted once all leases are closed. Called
     * when this reader will not need the value again.
     */
    void finish() {
      monitor.runLocked(() -> entry.reservedUntilNanos = clock.nanoTime());
    }

    @Override
    public void close() {
      monitor.update(() -> entry.leases--);
    }
  }

  private final class Entry {
    final Download<V> download;
    final Set<Runnable> waiters = new LinkedHashSet<>();
    @Nullable V value;
    @Nullable IOException unreported;
    int leases;
    long reservedUntilNanos;

    Entry(Download<V> download) {
      this.download = download;
    }

    boolean isEvictable(long nowNanos) {
      return value != null && leases == 0 && reservedUntilNanos - nowNanos <= 0;
    }
  }

  private final Clock clock;
  private final Monitor monitor;
  private final BoundedExecutor tasks;
  private final long maxBytes;
  private final Consumer<V> discard;

  // Guarded by monitor.
  private final NavigableMap<CacheKey, Entry> entries =
      new TreeMap<>(Comparator.comparing(CacheKey::name).thenComparingLong(CacheKey::position));
  private final LinkedHashSet<Entry> leastRecentFirst = new LinkedHashSet<>();
  private final Deque<Entry> waitingForSpace = new ArrayDeque<>();
  private long usedBytes;
  private boolean isClosed;

  /**
   * Creates an empty cache. A single value may exceed the limit of bytes, and is then the only one.
   */
  DownloadCache(World world, BoundedExecutor tasks, long maxBytes, Consumer<V> discard) {
    this.tasks = tasks;
    this.maxBytes = maxBytes;
    this.discard = discard;
    clock = world.clock();
    monitor = world.threads().newMonitor();
  }

  /**
   * Returns a lease on the value if it is cached. Otherwise starts loading it and returns empty.
   *
   * @param arrived runs when another call may succeed, unless too many loads are queued
   * @throws IOException once for a failed load, so that readers do not retry in a tight loop
   */
  Optional<Lease> lease(Download<V> download, Runnable arrived) throws IOException {
    monitor.lock();
    try {
      Entry known = entries.get(download.key());
      Entry entry = known == null ? startLoad(download) : known;
      if (entry.value != null) {
        entry.leases++;
        leastRecentFirst.addLast(entry);
        return Optional.of(new Lease(entry));
      }
      entry.waiters.add(arrived);
      IOException failure = entry.unreported;
      entry.unreported = null;
      if (failure != null) {
        throw failure;
      }
      return Optional.empty();
    } finally {
      monitor.unlock();
    }
  }

  /**
   * Returns the value if it is cached, or else starts loading it and returns empty. Unlike {@link
   * #lease} it does not pin the value, which must stay valid after its eviction.
   */
  Optional<V> get(Download<V> download, Runnable arrived) throws IOException {
    Optional<Lease> lease = lease(download, arrived);
    lease.ifPresent(Lease::finish);
    lease.ifPresent(Lease::close);
    return lease.map(Lease::value);
  }

  /**
   * Returns the value if it is cached. Otherwise starts loading it in advance, unless more than
   * half of the cache would then be unevictable.
   */
  Optional<V> prefetch(Download<V> download) {
    return monitor.locked(() -> {
      Entry entry = entries.get(download.key());
      if (entry == null && neededBytes() + download.bytes() <= maxBytes / 2) {
        startLoad(download);
      }
      return entry == null ? Optional.empty() : Optional.ofNullable(entry.value);
    });
  }

  /** The nearest key of the same name at or below this one, if its value passes a test. */
  Optional<CacheKey> floor(CacheKey key, Predicate<V> test) {
    return monitor.locked(() ->
        Optional.ofNullable(entries.floorEntry(key))
            .map(Map.Entry::getValue)
            .filter(entry -> entry.value != null && test.test(entry.value))
            .map(entry -> entry.download.key())
            .filter(found -> found.name().equals(key.name())));
  }

  /**
   * Invalidates all values whose keys have this name, so that they are loaded again. The old values
   * are evicted as usual.
   */
  void invalidate(String name) {
    monitor.runLocked(
        () -> entries.subMap(new CacheKey(name, 0), new CacheKey(name, Long.MAX_VALUE)).clear());
  }

  /** Whether a load waits for space. */
  boolean isLoadWaitingForSpace() {
    return monitor.locked(() -> !waitingForSpace.isEmpty());
  }

  long usedBytes() {
    return monitor.locked(() -> usedBytes);
  }

  /** Closes the cache, so that no further load starts. */
  void close() {
    monitor.update(() -> isClosed = true);
  }

  private long neededBytes() {
    long now = clock.nanoTime();
    return entries.values().stream()
        .filter(entry -> !entry.isEvictable(now))
        .mapToLong(entry -> entry.download.bytes())
        .sum();
  }

  private Entry startLoad(Download<V> download) {
    Entry entry = new Entry(download);
    if (!isClosed && tasks.execute(() -> load(entry))) {
      entries.put(download.key(), entry);
    }
    return entry;
  }

  private void load(Entry entry) {
    if (!monitor.locked(() -> awaitSpace(entry))) {
      return;
    }
    try {
      V value = entry.download.loader().load();
      change(
          entry,
          () -> {
            entry.value = value;
            entry.reservedUntilNanos = clock.nanoTime() + RESERVED_NANOS;
            leastRecentFirst.add(entry);
          });
    } catch (IOException | RuntimeException e) {
      change(
          entry,
          () -> {
            entry.unreported = e instanceof IOException io ? io : new IOException(e);
            usedBytes -= entry.download.bytes();
          });
      clock.schedule(
          BACKOFF_NANOS, () -> change(entry, () -> entries.remove(entry.download.key(), entry)));
    }
  }

  /** Changes an entry, and then wakes its readers without the lock. */
  private void change(Entry entry, Runnable change) {
    List<Runnable> waiters = new ArrayList<>();
    monitor.update(() -> {
      change.run();
      waiters.addAll(entry.waiters);
      entry.waiters.clear();
    });
    waiters.forEach(Runnable::run);
  }

  /**
   * Waits until the cache has space for an entry and reserves it, or returns false if the cache is
   * closed. Loads are served in order, so that small ones cannot starve a large one.
   */
  private boolean awaitSpace(Entry entry) {
    long bytes = entry.download.bytes();
    waitingForSpace.add(entry);
    while (!isClosed && !(waitingForSpace.peek() == entry && evictFor(bytes))) {
      // Reservations end without a signal.
      monitor.awaitUntil(clock.nanoTime() + RESERVED_NANOS / 10);
    }
    waitingForSpace.remove(entry);
    monitor.signalAll();
    usedBytes += isClosed ? 0 : bytes;
    return !isClosed;
  }

  private boolean evictFor(long bytes) {
    long now = clock.nanoTime();
    long allowed = Math.max(0, maxBytes - bytes);
    for (Iterator<Entry> all = leastRecentFirst.iterator();
        all.hasNext() && usedBytes > allowed; ) {
      Entry entry = all.next();
      if (entry.isEvictable(now)) {
        all.remove();
        entries.remove(entry.download.key(), entry);
        usedBytes -= entry.download.bytes();
        discard.accept(Objects.requireNonNull(entry.value));
      }
    }
    return usedBytes <= allowed;
  }
}
