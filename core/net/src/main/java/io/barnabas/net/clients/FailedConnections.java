package io.barnabas.net.clients;

import io.barnabas.net.Client;
import io.barnabas.reports.clients.FailedConnection;
import io.barnabas.reports.clients.FailedConnection.Cause;
import io.barnabas.world.Printable;
import io.barnabas.world.heap.HeapShare;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Keeps the recently failed connections for reports. They have their own limit in bytes, because
 * anyone can cause them. Thread-safe.
 */
final class FailedConnections {
  private static final int ENTRY_BYTES = 400;
  private static final int MAX_MESSAGE_CHARACTERS = 300;

  private final long maxBytes;
  private final ReentrantLock lock = new ReentrantLock();

  /** The recorded failures, ordered by their last occurrence with the oldest first. */
  private final LinkedHashMap<Key, Entry> entries = new LinkedHashMap<>();

  private long bytes;

  private record Key(String host, String listener, Optional<String> clientId, Cause cause)
      implements Comparable<Key> {
    /**
     * Orders keys by client id. Clients choose their ids, and a hash map stays fast despite
     * colliding hash codes only if its keys are comparable.
     */
    @Override
    public int compareTo(Key other) {
      return clientId.orElse("").compareTo(other.clientId.orElse(""));
    }
  }

  private record Entry(Key key, String message, Occurrences times) {
    long bytes() {
      return ENTRY_BYTES
          + HeapShare.bytesOf(key.clientId().orElse(""))
          + HeapShare.bytesOf(message);
    }

    FailedConnection report(ClockReading now) {
      return new FailedConnection(
          key.host(),
          key.listener(),
          key.clientId(),
          key.cause(),
          message,
          times.count(),
          now.wallMsOf(times.firstNanos()),
          now.wallMsOf(times.lastNanos()));
    }
  }

  FailedConnections(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  void add(Client client, Optional<String> clientId, Cause cause, String message, long nowNanos) {
    Key key = new Key(client.host(), client.listenerName(), clientId, cause);
    lock.lock();
    try {
      Occurrences times =
          remove(key)
              .map(old -> old.times().withAnotherOccurrence(nowNanos))
              .orElse(Occurrences.first(nowNanos));
      Entry entry = new Entry(key, Printable.shortened(message, MAX_MESSAGE_CHARACTERS), times);
      entries.put(key, entry);
      bytes += entry.bytes();
      if (bytes > maxBytes) {
        evictToFitLimit();
      }
    } finally {
      lock.unlock();
    }
  }

  private Optional<Entry> remove(Key key) {
    Optional<Entry> removed = Optional.ofNullable(entries.remove(key));
    bytes -= removed.map(Entry::bytes).orElse(0L);
    return removed;
  }

  /**
   * Evicts entries when the size limit is exceeded. Each host keeps a fair share, and within that
   * each cause of failure. The oldest entries of a share go first.
   */
  private void evictToFitLimit() {
    List<Entry> byCause =
        FairShare.interleaveByOwner(
            newestFirst(), each -> List.of(each.key().host(), each.key().cause()), Entry::bytes);
    List<Entry> byHost =
        FairShare.interleaveByOwner(byCause, each -> each.key().host(), Entry::bytes);
    FairShare.entriesToEvict(byHost, Entry::bytes, maxBytes).forEach(each -> remove(each.key()));
  }

  private List<Entry> newestFirst() {
    return List.copyOf(entries.sequencedValues().reversed());
  }

  /**
   * Returns the failures that occurred since the given time, the newest first, and discards all
   * older ones.
   */
  List<FailedConnection> report(ClockReading now, long sinceNanos) {
    lock.lock();
    try {
      newestFirst().stream()
          .filter(entry -> entry.times().lastNanos() - sinceNanos < 0)
          .forEach(entry -> remove(entry.key()));
      return newestFirst().stream().map(entry -> entry.report(now)).toList();
    } finally {
      lock.unlock();
    }
  }
}
