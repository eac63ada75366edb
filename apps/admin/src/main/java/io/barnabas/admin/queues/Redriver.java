package io.barnabas.admin.queues;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.Blocking;
import io.barnabas.admin.ErrorMessages;
import io.barnabas.admin.records.OffsetReader;
import io.barnabas.admin.records.RecordLookup;
import io.barnabas.admin.topics.PartitionOffsets;
import io.barnabas.admin.topics.Topics;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;

/**
 * Sends a share group's dead letters back to their source partitions. It sends one record at a
 * time, so a failure leaves an exact place to resume at. That place is the start offset of a second
 * share group, because the committed offsets of a consumer group would expire.
 */
public final class Redriver {
  private static final int MAX_NAMED_SKIPPED = 20;

  /**
   * The redrive saves its progress after this many records, so a killed process repeats at most
   * that many.
   */
  private static final int MAX_UNSAVED_RECORDS = 100;

  /** Offsets of a partition of the dead letter topic. The end is exclusive. */
  public record Range(int partition, long from, long until) {}

  /**
   * What a redrive may send.
   *
   * @param allowsCompacted whether records may go to compacted topics
   * @param howToAllowCompacted the end of an error message, which says how to allow that
   * @param trustedTopics source topics whose dead letters are sent even if they could be forged
   * @param ranges empty for all dead letters that no earlier redrive has processed
   * @param isOver whether the time is up; called after each dead letter
   */
  public record Scope(
      boolean allowsCompacted,
      String howToAllowCompacted,
      Set<String> trustedTopics,
      Optional<List<Range>> ranges,
      BooleanSupplier isOver) {}

  /**
   * The record readers of a redrive: one for the dead letters, and one each for reading source
   * records uncommitted and committed.
   */
  public record Lookups(RecordLookup letters, RecordLookup sources, RecordLookup committed) {}

  /**
   * The result of a redrive that may have run out of time.
   *
   * @param passed the ranges that were processed
   * @param left the ranges that it had no time for. Offsets after a dead letter that could not be
   *     sent are in neither list
   */
  public record Part(Redrive redrive, List<Range> passed, List<Range> left) {}

  private final Admin admin;
  private final String group;
  private final String progressGroup;
  private final Optional<Producer<byte[], byte[]>> producer;
  private final Map<TopicPartition, Long> counts = new TreeMap<>(PartitionOffsets.ORDER);
  private final List<Redrive.Unsent> firstSkipped = new ArrayList<>();
  private final List<Redrive.Unsent> stops = new ArrayList<>();
  private final Scope scope;
  private final List<Range> passed = new ArrayList<>();
  private final List<Range> left = new ArrayList<>();

  /** The progress that this redrive has last read or saved, for each partition that it began. */
  private final Map<TopicPartition, Long> saved = new HashMap<>();

  private boolean isOver;
  private long records;
  private long unchecked;
  private long skipped;

  private Redriver(
      Admin admin, String group, Scope scope, Optional<Producer<byte[], byte[]>> producer) {
    this.admin = admin;
    this.group = group;
    this.scope = scope;
    this.producer = producer;
    progressGroup = group + Redrive.PROGRESS_SUFFIX;
  }

  /**
   * Sends back the dead letters that exist now, and that no earlier redrive has processed.
   *
   * @param allowsCompacted whether records may go to compacted topics
   * @param trustedTopics source topics whose dead letters are sent even if they could be forged
   * @param consumers makes a consumer with the given settings
   * @param producer empty for a preview, which changes nothing
   */
  public static Redrive run(
      Admin admin,
      String group,
      boolean allowsCompacted,
      Set<String> trustedTopics,
      Function<Map<String, String>, Consumer<byte[], byte[]>> consumers,
      Optional<Producer<byte[], byte[]>> producer) {
    Map<String, String> readCommitted = new HashMap<>(OffsetReader.SETTINGS);
    readCommitted.put("isolation.level", "read_committed");
    try (OffsetReader letters = new OffsetReader(consumers.apply(OffsetReader.SETTINGS));
        OffsetReader sources = new OffsetReader(consumers.apply(OffsetReader.SETTINGS));
        OffsetReader committed = new OffsetReader(consumers.apply(readCommitted))) {
      Scope all =
          new Scope(
              allowsCompacted, "add --compacted", trustedTopics, Optional.empty(), () -> false);
      return run(admin, group, all, new Lookups(letters, sources, committed), producer).redrive();
    }
  }

  /**
   * Redrives the dead letters of a scope.
   *
   * @param producer empty for a preview, which changes nothing
   * @throws AdminException if a range does not begin where the last redrive has ended
   */
  public static Part run(
      Admin admin,
      String group,
      Scope scope,
      Lookups lookups,
      Optional<Producer<byte[], byte[]>> producer) {
    String topic = DeadLetterTopic.require(admin, group);
    Redriver redriver = new Redriver(admin, group, scope, producer);
    List<Range> ranges = redriver.ranges(topic, lookups.letters());
    SourceRecords sources = new SourceRecords(admin, lookups, group, topic, scope);
    for (Range range : ranges) {
      if (redriver.isOver) {
        redriver.left.add(range);
      } else {
        redriver.redrive(
            new TopicPartition(topic, range.partition()), range, lookups.letters(), sources);
      }
    }
    return new Part(
        redriver.result(topic), List.copyOf(redriver.passed), List.copyOf(redriver.left));
  }

  private List<Range> ranges(String topic, RecordLookup letters) {
    Map<TopicPartition, Long> ends = new TreeMap<>(PartitionOffsets.ORDER);
    for (TopicPartitionInfo each : Topics.describe(admin, topic).partitions()) {
      TopicPartition id = new TopicPartition(topic, each.partition());
      ends.put(id, letters.endOffset(id));
    }
    ShareOffsets progress = ShareOffsets.read(admin, progressGroup, ends.keySet());
    if (!progress.partitions().containsAll(ends.keySet())) {
      throw new AdminException(
          ("The progress of earlier redrives cannot be read from the share group %s."
                  + " Nothing was sent.")
              .formatted(progressGroup));
    }
    ends.forEach((id, end) -> requireInLog(id, progress.starts().getOrDefault(id, 0L), end));
    List<Range> open = new ArrayList<>();
    ends.forEach((id, end) ->
        open.add(new Range(id.partition(), progress.starts().getOrDefault(id, 0L), end)));
    open.removeIf(range -> range.from() == range.until());
    scope.ranges().ifPresent(wanted -> requireWithin(wanted, open));
    return scope.ranges().orElse(open);
  }

  private static void requireWithin(List<Range> wanted, List<Range> open) {
    Map<Integer, Range> unused = new HashMap<>();
    open.forEach(range -> unused.put(range.partition(), range));
    for (Range range : wanted) {
      Range now = unused.remove(range.partition());
      if (now == null
          || now.from() != range.from()
          || now.until() < range.until()
          || range.until() <= range.from()) {
        throw new AdminException(
            "Another redrive has run meanwhile, or the dead letter topic was truncated: start"
                + " again.");
      }
    }
  }

  private Redrive result(String topic) {
    return new Redrive(
        group,
        topic,
        progressGroup,
        producer.isPresent(),
        records,
        unchecked,
        counts.entrySet().stream()
            .map(it -> new Redrive.Partition(it.getKey(), it.getValue()))
            .toList(),
        skipped,
        List.copyOf(firstSkipped),
        List.copyOf(stops));
  }

  private void requireInLog(TopicPartition id, long from, long end) {
    if (from > end) {
      throw new AdminException(
          ("An earlier redrive reached offset %s of %s, which now ends at %s. Nothing was"
                  + " sent. To send all its dead letters: %s")
              .formatted(from, id, end, Redrive.resumeAt(progressGroup, id, 0)));
    }
  }

  private void redrive(
      TopicPartition id, Range range, RecordLookup letters, SourceRecords sources) {
    long next = range.from();
    saved.put(id, next);
    // If the progress cannot be saved, this fails before a record is sent.
    saveProgress(id, next);
    try {
      while (next < range.until() && !isOver) {
        Optional<DeadLetter> letter =
            letters.firstRecordInRange(id, next, range.until()).map(DeadLetter::new);
        if (letter.isEmpty()) {
          next = range.until();
          break;
        }
        next = letter.get().record().offset();
        boolean isSent = letter.get().isOf(group) && send(id, next, sources.restore(letter.get()));
        next++;
        if (isSent && records % MAX_UNSAVED_RECORDS == 0) {
          saveProgress(id, next);
        }
        isOver = scope.isOver().getAsBoolean();
      }
      if (next < range.until()) {
        left.add(new Range(range.partition(), next, range.until()));
      }
    } catch (KafkaException | AdminException e) {
      stops.add(new Redrive.Unsent(id, next, ErrorMessages.of(e)));
    }
    saveProgress(id, next);
    if (next > range.from()) {
      passed.add(new Range(range.partition(), range.from(), next));
    }
  }

  /**
   * Sends a restored record to its source partition (a preview only counts it), or records the dead
   * letter as skipped. Returns whether there was a record to send.
   */
  private boolean send(TopicPartition id, long offset, SourceRecords.Outcome outcome) {
    return switch (outcome) {
      case SourceRecords.Restored(var record, boolean isChecked) -> {
        producer.ifPresent(it -> Blocking.await(it.send(record)));
        counts.merge(new TopicPartition(record.topic(), record.partition()), 1L, Long::sum);
        records++;
        unchecked += isChecked ? 0 : 1;
        yield true;
      }
      case SourceRecords.Lost(String reason) -> {
        if (skipped++ < MAX_NAMED_SKIPPED || !firstSkipped.getLast().id().equals(id)) {
          firstSkipped.add(new Redrive.Unsent(id, offset, reason));
        }
        yield false;
      }
    };
  }

  private void saveProgress(TopicPartition id, long next) {
    if (producer.isEmpty()) {
      return;
    }
    try {
      requireProgressUnchanged(id);
      Blocking.await(admin.alterShareGroupOffsets(progressGroup, Map.of(id, next)).all());
      saved.put(id, next);
    } catch (KafkaException e) {
      String earlier =
          stops.stream()
              .map(it -> " It stopped in %s: %s".formatted(it.id(), it.reason()))
              .collect(Collectors.joining());
      throw new AdminException(
          "The redrive has reached offset %s of %s, but cannot save that in the share group %s. %s"
              .formatted(next, id, progressGroup, ErrorMessages.of(e) + earlier),
          e);
    }
  }

  /**
   * Throws if another redrive or a reset has changed the saved progress of this partition. Kafka's
   * protocol has no lock for this, so two redrives can begin together; the one that saves later
   * stops, which bounds the duplicates.
   */
  private void requireProgressUnchanged(TopicPartition id) {
    ShareOffsets progress = ShareOffsets.read(admin, progressGroup, Set.of(id));
    long stored = progress.starts().getOrDefault(id, 0L);
    if (progress.partitions().contains(id) && stored != saved.getOrDefault(id, 0L)) {
      throw new AdminException(
          ("Another redrive or a reset has moved the progress in %s to offset %s, so this redrive"
                  + " stops. Up to %s records may have been sent twice.")
              .formatted(id, stored, MAX_UNSAVED_RECORDS));
    }
  }
}
