package io.barnabas.clusters.simulation;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/**
 * What clients asked of a cluster and what they were told, in the order in which they were told.
 * Values are unique: each belongs to one send. Times are the world's, in nanoseconds.
 */
public final class History {
  /** A partition; that of a topic of the same name made later is another one. */
  public record Part(Uuid topic, int number) {}

  /** One record as a reader sees it. */
  public record Seen(long offset, String value) {}

  private record Placement(TopicPartition partition, List<Integer> replicas) {}

  /** What a producer knows of a send. */
  public enum Outcome {
    ACKNOWLEDGED,
    /** Nothing was appended. */
    REFUSED,
    /** It may have been appended, or may be later. */
    UNKNOWN
  }

  /** One thing that a client learned. */
  public sealed interface Event {
    /** Whether it is about a partition of a topic. */
    default boolean isAbout(Uuid topic) {
      Optional<Part> part =
          switch (this) {
            case Send send -> Optional.of(send.part());
            case Poll poll -> Optional.of(poll.part());
            case OutOfRange past -> Optional.of(past.part());
            case End end -> Optional.of(end.part());
            case InSyncChange change -> Optional.of(change.part());
            case Trim trim -> Optional.of(trim.part());
            case Trimmed trimmed -> Optional.of(trimmed.part());
            case Gap gap -> Optional.of(gap.part());
            case Impossible _, Announced _, Unique _, Compacted _ -> Optional.empty();
          };
      return part.filter(each -> each.topic().equals(topic)).isPresent();
    }
  }

  /**
   * A batch of a producer.
   *
   * @param number orders the sends of one client to one partition
   * @param producerId -1 of a producer that is not idempotent; another one sent it again until it
   *     knew the outcome, and the broker is to keep it once, and in order
   * @param firstOffset -1 if the producer was not told
   * @param newestEpoch no leader that may have acknowledged it has a higher leader epoch
   */
  public record Send(
      String client,
      Part part,
      int number,
      int acks,
      long producerId,
      List<String> values,
      Outcome outcome,
      long firstOffset,
      int newestEpoch,
      long beganNanos,
      long endedNanos)
      implements Event {}

  /**
   * A fetch of a consumer that ended without an error.
   *
   * @param leaderEpoch that it asked for
   * @param byLeader whether the leader of that epoch responded; a follower may lag
   * @param from the offset that it asked for; what comes before it in a batch is not in the records
   */
  public record Poll(
      String client,
      Part part,
      int leaderEpoch,
      boolean byLeader,
      long from,
      long highWatermark,
      List<Seen> records,
      long beganNanos,
      long endedNanos)
      implements Event {}

  /** A fetch to which the leader's response was that there is no such offset. */
  public record OutOfRange(String client, Part part, int leaderEpoch, long from, long endedNanos)
      implements Event {}

  /** The end of a partition, as a leader told it that was asked for it in its epoch. */
  public record End(
      String client, Part part, int leaderEpoch, long offset, long beganNanos, long endedNanos)
      implements Event {}

  /**
   * A change of the in-sync replicas that was carried out.
   *
   * @param knownEpoch the partition epoch of the state that the leader knew
   * @param partitionEpoch that of the state that came of it
   */
  public record InSyncChange(Part part, int knownEpoch, int partitionEpoch) implements Event {}

  /**
   * Somebody asks to have all records below an offset deleted, which may have happened from then
   * on.
   */
  public record Trim(Part part, long offset) implements Event {}

  /**
   * The response that they are deleted, for ever.
   *
   * @param offset the first that may be there
   * @param newestEpoch no leader that may have said so has a higher leader epoch
   */
  public record Trimmed(Part part, long offset, int newestEpoch, long endedNanos)
      implements Event {}

  /** A record that a workload with a model of its own may write from now on. */
  public record Announced(String name) implements Event {}

  /** An announced record has a key of its own and is in no transaction, so compaction keeps it. */
  public record Unique(String name) implements Event {}

  /** A topic is compacted. Of values that begin alike up to a slash, only the last must stay. */
  public record Compacted(Uuid topic) implements Event {}

  /**
   * A leader has missed a producer's sequence, which it may only after a deletion of records.
   *
   * @param isReplaced whether it refused a retry whose keys are all in the batches sent behind it,
   *     so that compaction may have removed the original
   */
  public record Gap(Part part, String where, boolean isReplaced) implements Event {}

  /** A response that no broker may give. */
  public record Impossible(String what) implements Event {}

  private final List<Event> events = new ArrayList<>();
  private final Map<Part, Long> trimmed = new HashMap<>();

  private final Set<String> aborted = new HashSet<>();
  private final Set<Placement> placements = new HashSet<>();
  private final Set<Uuid> deletedTopics = new HashSet<>();
  private final List<Uuid> openTrims = new ArrayList<>();

  public void announce(String name) {
    add(new Announced(name));
  }

  public void abort(String name) {
    aborted.add(name);
  }

  /** Whether a record is known to be of an aborted transaction. */
  public boolean isAborted(String name) {
    return aborted.contains(name);
  }

  void mayPlace(TopicPartition partition, List<Integer> replicas) {
    placements.add(new Placement(partition, List.copyOf(replicas)));
  }

  /** Whether an operator has asked for these replicas. */
  public boolean mayBePlaced(TopicPartition partition, List<Integer> replicas) {
    return placements.contains(new Placement(partition, replicas));
  }

  void mayDelete(Uuid topic) {
    deletedTopics.add(topic);
  }

  /** Whether an operator has asked to delete a topic. */
  public boolean mayBeDeleted(Uuid topic) {
    return deletedTopics.contains(topic);
  }

  public void add(Event event) {
    events.add(event);
    if (event instanceof Trim trim) {
      trimmed.merge(trim.part(), trim.offset(), Math::max);
    }
  }

  /** A command deletes records of a topic. Its {@link Trim}s follow once the offsets are known. */
  public void openTrim(Uuid topic) {
    openTrims.add(topic);
  }

  public void closeTrim(Uuid topic) {
    openTrims.remove(topic);
  }

  /** Whether {@link #trimmedTo} may still be too low for a topic. */
  public boolean hasOpenTrim(Uuid topic) {
    return openTrims.contains(topic);
  }

  /** Below it there may be nothing any more. */
  public long trimmedTo(Part part) {
    return trimmed.getOrDefault(part, 0L);
  }

  /** Below it there is nothing any more, for certain. */
  public long deletedTo(Part part) {
    return events.stream()
        .mapToLong(
            event -> event instanceof Trimmed trim && trim.part().equals(part) ? trim.offset() : 0)
        .max()
        .orElse(0);
  }

  /** The end of the newest fetch from a partition, as far as it is known that all have it. */
  public Optional<Long> highWatermark(Part part) {
    return events.reversed().stream()
        .filter(event -> event instanceof Poll poll && poll.part().equals(part))
        .map(event -> ((Poll) event).highWatermark())
        .findFirst();
  }

  public List<Event> events() {
    return events;
  }

  /** How many sends were acknowledged. */
  public long acknowledged() {
    return events.stream()
        .filter(event -> event instanceof Send send && send.outcome() == Outcome.ACKNOWLEDGED)
        .count();
  }

  /** How many records were read. */
  public long read() {
    return events.stream()
        .mapToLong(event -> event instanceof Poll poll ? poll.records().size() : 0)
        .sum();
  }
}
