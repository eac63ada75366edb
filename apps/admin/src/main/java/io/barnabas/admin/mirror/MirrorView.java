package io.barnabas.admin.mirror;

import io.barnabas.admin.units.Amounts;
import io.barnabas.metadata.MirrorStatus;
import io.barnabas.reports.json.Json;
import io.barnabas.reports.mirror.MirrorsReport;
import io.barnabas.reports.mirror.MirrorsReport.Kind;
import io.barnabas.reports.mirror.MirrorsReport.Led;
import io.barnabas.reports.mirror.MirrorsReport.MirrorState;
import io.barnabas.reports.mirror.MirrorsReport.Note;
import io.barnabas.reports.mirror.MirrorsReport.Phase;
import io.barnabas.reports.mirror.MirrorsReport.TopicState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A mirror, with the lag that its leaders saw at their last fetches.
 *
 * @param selection the regular expression for its topics
 * @param bytesPerSecond the rate limit of each node; 0 for none
 * @param isCaughtUp whether it has all selected topics, and their partitions are copied without lag
 * @param topics those that are not promoted
 * @param notes about the source and about promotions
 */
public record MirrorView(
    String name,
    String source,
    String selection,
    long bytesPerSecond,
    boolean isPaused,
    boolean isCaughtUp,
    @Json.Inline Lag lag,
    List<Topic> topics,
    List<Promoted> promoted,
    List<Stopped> stopped,
    List<Note> notes,
    List<Note> leftOut) {
  private static final Set<Kind> NOT_LEFT_OUT =
      Set.of(Kind.SOURCE, Kind.PROMOTION, Kind.LATE_WRITE);

  /**
   * The lag of a mirror or a mirrored topic behind the source. Both values are empty unless every
   * partition is measured.
   *
   * @param lagRecords the sum over the partitions
   * @param lagMs the greatest lag of any partition
   */
  public record Lag(Optional<Long> lagRecords, Optional<Long> lagMs) {
    private static final Lag NONE = of(0, 0);
    private static final Lag UNKNOWN = new Lag(Optional.empty(), Optional.empty());

    private static Lag of(long records, long millis) {
      return new Lag(Optional.of(records), Optional.of(millis));
    }

    private Lag plus(Lag other) {
      return new Lag(
          lagRecords.flatMap(mine -> other.lagRecords.map(its -> mine + its)),
          lagMs.flatMap(mine -> other.lagMs.map(its -> Math.max(mine, its))));
    }

    /** Formats the lag, such as {@code 1,200 records, 3 s}, or returns "unknown". */
    public String inWords() {
      return lagRecords
          .map(it -> Amounts.count(it, "record") + ", " + Amounts.duration(lagMs.orElseThrow()))
          .orElse("unknown");
    }
  }

  /**
   * A mirrored topic that is still read-only.
   *
   * @param failing the number of partitions whose last fetch from the source failed
   */
  public record Topic(
      String name,
      Phase phase,
      MirrorsReport.Promotion promotion,
      int partitions,
      int stopped,
      int failing,
      @Json.Inline Lag lag) {
    private static Topic of(TopicState topic, List<Led> leaders) {
      boolean isMeasured =
          topic.stoppedPartitions() == 0
              && leaders.stream().mapToInt(Led::measured).sum() == topic.partitions();
      Lag sum =
          leaders.stream()
              .map(it -> Lag.of(it.lagRecords(), it.lagMs()))
              .reduce(Lag.NONE, Lag::plus);
      return new Topic(
          topic.name(),
          topic.phase(),
          topic.promotion(),
          topic.partitions(),
          topic.stoppedPartitions(),
          leaders.stream().mapToInt(Led::failing).sum(),
          isMeasured ? sum : Lag.UNKNOWN);
    }

    public boolean isPromoting() {
      return promotion != MirrorsReport.Promotion.NONE;
    }
  }

  /**
   * A mirrored topic that has been promoted, and so is writable.
   *
   * @param endOffsets the end offset of each partition at the promotion
   */
  public record Promoted(String name, List<Long> endOffsets) {}

  /** A partition that the mirror no longer copies. The sentence says how to resolve that. */
  public record Stopped(String topic, int partition, String cause, String sentence) {}

  /**
   * Builds the view of one mirror from the nodes' reports.
   *
   * @param all the mirror's topics in the newest report
   * @param leaders what each node has reported, by topic
   */
  static MirrorView of(MirrorState mirror, List<TopicState> all, Map<String, List<Led>> leaders) {
    List<Topic> topics = new ArrayList<>();
    List<Promoted> promoted = new ArrayList<>();
    List<Stopped> stopped = new ArrayList<>();
    for (TopicState topic : all) {
      if (topic.phase() == Phase.PROMOTED) {
        promoted.add(new Promoted(topic.name(), topic.endOffsets()));
      } else {
        topics.add(Topic.of(topic, leaders.getOrDefault(topic.name(), List.of())));
      }
      for (MirrorsReport.Stopped each : topic.stopped()) {
        stopped.add(new Stopped(topic.name(), each.partition(), each.reason(), each.sentence()));
      }
    }
    Lag lag = topics.stream().map(Topic::lag).reduce(Lag::plus).orElse(Lag.UNKNOWN);
    return new MirrorView(
        mirror.name(),
        mirror.source(),
        mirror.topics(),
        mirror.bytesPerSecond(),
        mirror.isPaused(),
        !mirror.isPaused()
            && mirror.notes().stream().noneMatch(MirrorView::isNotCopied)
            && lag.lagRecords().equals(Optional.of(0L))
            && topics.stream().allMatch(it -> it.failing() == 0),
        lag,
        topics,
        promoted,
        stopped,
        mirror.notes().stream().filter(it -> NOT_LEFT_OUT.contains(it.kind())).toList(),
        mirror.notes().stream().filter(it -> !NOT_LEFT_OUT.contains(it.kind())).toList());
  }

  /**
   * Returns a view of this mirror that is restricted to one topic, with that topic's lag and
   * stopped partitions.
   */
  public MirrorView restrictedTo(Topic only) {
    return new MirrorView(
        name,
        source,
        selection,
        bytesPerSecond,
        isPaused,
        isCaughtUp,
        only.lag(),
        List.of(only),
        List.of(),
        stopped.stream().filter(it -> it.topic().equals(only.name())).toList(),
        notes,
        leftOut);
  }

  public List<Note> notesOf(Kind kind) {
    return notes.stream().filter(it -> it.kind() == kind).toList();
  }

  /** The notes on selected topics of which there is no copy. */
  public List<Note> notCopied() {
    return leftOut.stream().filter(MirrorView::isNotCopied).toList();
  }

  private static boolean isNotCopied(Note note) {
    return note.kind() == Kind.TOPIC && note.sentence().startsWith(MirrorStatus.NOT_COPIED);
  }

  /** A note as one line. */
  public static String line(Note note) {
    return note.subject().isEmpty() ? note.sentence() : note.subject() + ": " + note.sentence();
  }
}
