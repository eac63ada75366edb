package io.barnabas.net.clients;

import io.barnabas.net.RefusedRequest;
import io.barnabas.reports.clients.Refusal;
import io.barnabas.reports.clients.Throttling;
import io.barnabas.world.heap.HeapShare;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.Errors;

/** The most recent errors and quota pauses that one client got. Not thread-safe. */
final class RecentRefusals {
  private static final int MAX_REFUSALS = 16;
  private static final int REFUSAL_BYTES = 400;

  /** The client's recent distinct errors, the newest first. */
  private final List<Entry> refusals = new ArrayList<>(0);

  /**
   * The client's recent throttling, by quota name. There are few quotas, so the map needs no limit.
   */
  private final Map<String, Pauses> pauses = new TreeMap<>();

  private long bytes;

  private record Entry(RefusedRequest last, Occurrences times) {
    /**
     * Returns whether this entry is the ACL denial that caused the given error. The ACL check
     * records a denial with its resource, so the same error in the response must not be recorded
     * again.
     */
    boolean explains(RefusedRequest other) {
      return last.denial().isPresent() && other.denial().isEmpty() && hasErrorOf(other);
    }

    boolean isRepeatedBy(RefusedRequest other) {
      return hasErrorOf(other) && last.resource().equals(other.resource());
    }

    private boolean hasErrorOf(RefusedRequest other) {
      return last.api() == other.api() && last.error() == other.error();
    }

    /**
     * Estimates this entry's heap. The strings of a denying ACL are not counted, because they
     * belong to the metadata image.
     */
    long bytes() {
      return REFUSAL_BYTES
          + last.resource().map(each -> HeapShare.bytesOf(each.name())).orElse(0L)
          + last.message().map(HeapShare::bytesOf).orElse(0L);
    }
  }

  private record Pauses(double limit, long nanos, Occurrences times) {}

  void add(RefusedRequest request, long nowNanos) {
    if (refusals.stream().anyMatch(entry -> entry.explains(request))) {
      return;
    }
    Occurrences times = Occurrences.first(nowNanos);
    for (int i = 0; i < refusals.size(); i++) {
      if (refusals.get(i).isRepeatedBy(request)) {
        times = remove(i).times().withAnotherOccurrence(nowNanos);
        break;
      }
    }
    if (refusals.size() == MAX_REFUSALS) {
      remove(MAX_REFUSALS - 1);
    }
    Entry entry = new Entry(request, times);
    refusals.addFirst(entry);
    bytes += entry.bytes();
  }

  private Entry remove(int index) {
    Entry removed = refusals.remove(index);
    bytes -= removed.bytes();
    return removed;
  }

  void addPause(String quota, double limit, long pauseNanos, long nowNanos) {
    Pauses before = pauses.get(quota);
    Occurrences times =
        before == null
            ? Occurrences.first(nowNanos)
            : before.times().withAnotherOccurrence(nowNanos);
    long earlierNanos = before == null || times.count() == 1 ? 0 : before.nanos();
    pauses.put(quota, new Pauses(limit, earlierNanos + pauseNanos, times));
  }

  /** Returns the estimated heap bytes of the recorded errors. */
  long bytes() {
    return bytes;
  }

  void clear() {
    refusals.clear();
    pauses.clear();
    bytes = 0;
  }

  List<Refusal> refusals(ClockReading now) {
    return refusals.stream().map(entry -> report(entry.last(), entry.times(), now)).toList();
  }

  private static Refusal report(RefusedRequest last, Occurrences times, ClockReading now) {
    return new Refusal(
        last.api().name,
        last.error() == Errors.NONE ? Refusal.ONLY_COUNTED : last.error().name(),
        last.resource(),
        last.partition(),
        last.offset(),
        last.message(),
        last.denial(),
        times.count(),
        now.wallMsOf(times.firstNanos()),
        now.wallMsOf(times.lastNanos()));
  }

  List<Throttling> throttling(ClockReading now) {
    List<Throttling> all = new ArrayList<>();
    pauses.forEach((quota, each) ->
        all.add(
            new Throttling(
                quota,
                each.limit(),
                each.times().count(),
                TimeUnit.NANOSECONDS.toMillis(each.nanos()),
                now.wallMsOf(each.times().firstNanos()),
                now.wallMsOf(each.times().lastNanos()))));
    return all;
  }
}
