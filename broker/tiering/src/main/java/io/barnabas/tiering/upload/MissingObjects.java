package io.barnabas.tiering.upload;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.reports.tiering.TieredPartition;
import io.barnabas.tiering.format.RemoteSegment;
import io.barnabas.tiering.format.SegmentId;
import io.barnabas.tiering.state.LogKey;
import io.barnabas.tiering.state.SegmentCoordinator;
import io.barnabas.tiering.state.TieredLog;
import io.barnabas.world.Clock;
import io.barnabas.world.ObjectStore;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds committed segments whose objects are gone, as after a wrong lifecycle rule. It counts the
 * objects in the sweep's listing, and lists a partition again only if its count is short. Only the
 * reports are thread-safe.
 */
public final class MissingObjects {
  private static final Logger LOG = LoggerFactory.getLogger(MissingObjects.class);

  /**
   * The segments of one partition that lack an object.
   *
   * @param firstKey one of the missing objects
   * @param last the newest of these segments
   */
  private record Gap(int segments, String firstKey, RemoteSegment last, long foundNanos) {
    String reason(TopicPartition partition) {
      return ("The store lacks objects of %s %s of %s, such as %s. Check the bucket's lifecycle"
              + " rules, and put the objects back. Otherwise trim the partition to offset %s,"
              + " which also deletes the intact records below that")
          .formatted(
              segments,
              segments == 1 ? "segment" : "segments",
              partition,
              firstKey,
              last.endOffset());
    }
  }

  private final Clock clock;
  private final SegmentCoordinator coordinator;
  private final ObjectStore store;
  private volatile Map<LogKey, Gap> gaps = Map.of();

  public MissingObjects(Clock clock, SegmentCoordinator coordinator, ObjectStore store) {
    this.clock = clock;
    this.coordinator = coordinator;
    this.store = store;
  }

  /**
   * Starts counting the objects of the committed segments for one sweep. It must precede the
   * sweep's listing, because only then do all objects of those segments exist when they are listed.
   */
  public Census beginCensus() {
    return new Census();
  }

  /** The count of objects during one sweep. */
  public final class Census {
    private final ClusterImage image = coordinator.runtime().image();
    private final Map<LogKey, TieredLog> logs = new TreeMap<>();
    private final Map<LogKey, Integer> seen = new HashMap<>();

    private Census() {
      coordinator.runtime().loadedStates().values().forEach(each -> logs.putAll(each.byKey()));
    }

    /**
     * Counts the keys in a page of the listing that belong to committed segments. Each key must be
     * passed only once.
     */
    public void countKeys(List<String> keys) {
      for (SegmentId id : keys.stream().flatMap(key -> SegmentId.parse(key).stream()).toList()) {
        LogKey key = LogKey.in(image, id.topicId(), id.partition());
        if (logs.containsKey(key) && logs.get(key).segment(id).isPresent()) {
          seen.merge(key, 1, Integer::sum);
        }
      }
    }

    /**
     * Searches the partitions with too few counted objects for missing ones, and replaces the
     * reports with the result.
     */
    public void end() throws IOException {
      Map<LogKey, Gap> found = new TreeMap<>();
      for (Map.Entry<LogKey, TieredLog> each : logs.entrySet()) {
        LogKey key = each.getKey();
        long expected = each.getValue().segments().stream().mapToLong(it -> keys(it).size()).sum();
        if (key.isLiveIn(image) && seen.getOrDefault(key, 0) < expected) {
          search(key, each.getValue()).ifPresent(gap -> found.put(key, gap));
        }
      }
      gaps = found;
      reports().forEach(each -> LOG.warn("{}", each.failure().orElseThrow().reason()));
    }
  }

  /** Returns the keys of a segment's three objects, in the order in which a listing has them. */
  private static List<String> keys(RemoteSegment segment) {
    return List.of(segment.id().indexKey(), segment.id().logKey(), segment.id().manifestKey());
  }

  private Optional<Gap> search(LogKey key, TieredLog log) throws IOException {
    long foundNanos =
        Optional.ofNullable(gaps.get(key)).map(Gap::foundNanos).orElseGet(clock::nanoTime);
    Map<String, Listing> byNamespace = new HashMap<>();
    Optional<Gap> gap = Optional.empty();
    for (RemoteSegment segment : log.segments()) {
      Optional<String> missing =
          byNamespace
              .computeIfAbsent(
                  segment.id().namespace(),
                  name -> new Listing(SegmentId.prefix(name, key.topicId(), key.partition())))
              .firstMissing(keys(segment));
      // Retention may have deleted the segment meanwhile.
      if (missing.isPresent() && isCommitted(key, segment)) {
        gap =
            Optional.of(
                new Gap(
                    gap.map(Gap::segments).orElse(0) + 1,
                    gap.map(Gap::firstKey).orElse(missing.get()),
                    segment,
                    foundNanos));
      }
    }
    return gap;
  }

  private boolean isCommitted(LogKey key, RemoteSegment segment) {
    return key.isLiveIn(coordinator.runtime().image())
        && coordinator.runtime().loadedStates().values().stream()
            .anyMatch(logs -> logs.get(key).segment(segment.id()).isPresent());
  }

  /** The keys under a prefix, a page at a time. They must be asked for in ascending order. */
  private final class Listing {
    private final String prefix;
    private final Deque<String> page = new ArrayDeque<>();
    private String after = "";
    private boolean hasEnded;

    Listing(String prefix) {
      this.prefix = prefix;
    }

    Optional<String> firstMissing(List<String> keys) throws IOException {
      for (String key : keys) {
        if (!has(key)) {
          return Optional.of(key);
        }
      }
      return Optional.empty();
    }

    private boolean has(String key) throws IOException {
      while (!hasEnded && (page.isEmpty() || page.getFirst().compareTo(key) < 0)) {
        if (page.isEmpty()) {
          page.addAll(store.list(prefix, after));
          hasEnded = page.isEmpty();
        } else {
          after = page.removeFirst();
        }
      }
      return key.equals(page.peekFirst());
    }
  }

  /**
   * Returns a failure report, without offsets and sizes, for each partition with missing objects. A
   * report ends as soon as the affected records are deleted.
   */
  public Stream<TieredPartition> reports() {
    return gaps.entrySet().stream()
        .filter(each -> isCommitted(each.getKey(), each.getValue().last()))
        .flatMap(each -> report(each.getKey(), each.getValue()).stream());
  }

  private Optional<TieredPartition> report(LogKey key, Gap gap) {
    long ageMs = TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - gap.foundNanos());
    return coordinator
        .runtime()
        .image()
        .topicById(key.topicId())
        .map(topic -> new TopicPartition(topic.name(), key.partition()))
        .map(id ->
            TieredPartition.failing(
                id.topic(), id.partition(), new TieredPartition.Failure(ageMs, gap.reason(id))));
  }
}
