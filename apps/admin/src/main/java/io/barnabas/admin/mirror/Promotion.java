package io.barnabas.admin.mirror;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.Blocking;
import io.barnabas.admin.client.ControllerRequests;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.units.Amounts;
import io.barnabas.admin.units.Times;
import io.barnabas.metadata.MirrorStatus;
import io.barnabas.metadata.MirrorStop;
import io.barnabas.metadata.MirrorTopic.OffsetChoice;
import io.barnabas.mirror.commands.MirrorRequest;
import io.barnabas.reports.json.Json;
import io.barnabas.reports.mirror.MirrorPartition;
import io.barnabas.reports.mirror.MirrorPartitionsQuery;
import io.barnabas.reports.mirror.MirrorsReport;
import io.barnabas.reports.mirror.MirrorsReport.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;

/**
 * A planned or executed promotion, which makes topics of a mirror writable. The active controller
 * performs it.
 *
 * @param topics the topics that were read-only when it was planned
 * @param lagRecords their total lag, as far as it is known
 * @param behind the partitions that lag, have an open transaction, or have no known source end
 *     offset
 * @param completeUntilMs the topics have all that the source had at this time; empty if a leader
 *     has had no response from the source, or is behind and has copied nothing itself
 * @param unresolved the partitions that have stopped because a transaction's outcome is unknown
 * @param leftOut the mirror's notes, from after the promotion if it is executed
 */
public record Promotion(
    String mirror,
    boolean isForced,
    boolean isExecuted,
    List<String> topics,
    long lagRecords,
    List<Behind> behind,
    Optional<Long> completeUntilMs,
    List<TopicPartition> unresolved,
    List<MirrorsReport.Note> leftOut) {
  private static final int PAGE_PARTITIONS = 2_000;
  private static final int TOPICS_PER_REQUEST = 4_000;
  private static final long PAUSE_MS = 250;

  /**
   * A leader reports no lag for this long after its last response from the source, so the real lag
   * may be this much greater.
   */
  private static final long FRESH_MS = 2_000;

  /**
   * A partition that may lack records.
   *
   * @param endOffset the high watermark here; empty if no leader has reported
   * @param lagRecords as of the last response from the source
   */
  public record Behind(
      @Json.Inline TopicPartition id,
      Optional<Long> endOffset,
      Optional<Long> lagRecords,
      boolean isTransactionOpen) {}

  /** What the operator has chosen for a promotion, beyond its topics and whether it is forced. */
  public record Options(
      boolean ignoresMissedTombstones, OffsetChoice offsetChoice, boolean abortsUnresolved) {}

  /**
   * Previews the promotion of the mirror's topics that match the expression, without changing
   * anything.
   *
   * @throws AdminException if the expression selects none of the mirror's topics, or if a planned
   *     promotion would leave a selected one without a copy
   */
  public static Promotion plan(Reports reports, MirrorView view, String regex, boolean isForced) {
    Predicate<String> isWanted = Mirrors.selection(regex);
    List<MirrorView.Topic> topics =
        view.topics().stream().filter(it -> isWanted.test(it.name())).toList();
    if (topics.isEmpty() && view.promoted().stream().noneMatch(it -> isWanted.test(it.name()))) {
      throw new AdminException(
          "The mirror %s has no topic that matches '%s'.".formatted(view.name(), regex));
    }
    List<String> notCopied =
        view.notCopied().stream().map(MirrorsReport.Note::subject).filter(isWanted).toList();
    if (!isForced && !topics.isEmpty() && !notCopied.isEmpty()) {
      throw new AdminException(
          ("The mirror has no copy of %s, so clients would miss those records here. 'barnabas"
                  + " mirror status' says why. To promote only the other topics, name them with"
                  + " --topics.")
              .formatted(Amounts.abbreviatedList(notCopied)));
    }
    long askedMs = Times.nowMs();
    Map<TopicPartition, MirrorPartition> reported = partitions(reports, view.name());
    List<Behind> behind = new ArrayList<>();
    for (MirrorView.Topic topic : topics) {
      for (int i = 0; i < topic.partitions(); i++) {
        TopicPartition id = new TopicPartition(topic.name(), i);
        Optional<MirrorPartition> led = Optional.ofNullable(reported.get(id));
        if (view.isPaused() || topic.stopped() > 0 || !led.map(Promotion::isReady).orElse(false)) {
          behind.add(
              new Behind(
                  id,
                  led.map(MirrorPartition::highWatermark),
                  led.flatMap(MirrorPartition::lagRecords),
                  led.map(MirrorPartition::hasOpenTransaction).orElse(false)));
        }
      }
    }
    return new Promotion(
        view.name(),
        isForced,
        false,
        topics.stream().map(MirrorView.Topic::name).toList(),
        lagRecords(behind),
        behind,
        completeUntilMs(askedMs, topics.stream().flatMap(Promotion::ids).toList(), reported),
        unresolved(view, topics, reported),
        view.leftOut());
  }

  /**
   * Returns this plan without the topics that have a partition stopped at a transaction of unknown
   * outcome.
   */
  public Promotion withoutUnresolved() {
    Set<String> held = Set.copyOf(unresolved.stream().map(TopicPartition::topic).toList());
    List<Behind> others = behind.stream().filter(it -> !held.contains(it.id().topic())).toList();
    return new Promotion(
        mirror,
        isForced,
        isExecuted,
        topics.stream().filter(it -> !held.contains(it)).toList(),
        lagRecords(others),
        others,
        completeUntilMs,
        unresolved,
        leftOut);
  }

  /** The groups whose offsets may not be the source's, because they have committed here. */
  public List<String> groupsUsedHere() {
    return leftOut.stream()
        .filter(note -> note.sentence().startsWith(MirrorStatus.COMMITTED_HERE))
        .map(MirrorsReport.Note::subject)
        .toList();
  }

  private static long lagRecords(List<Behind> behind) {
    return behind.stream().mapToLong(it -> it.lagRecords().orElse(0L)).sum();
  }

  private static Stream<TopicPartition> ids(MirrorView.Topic topic) {
    return IntStream.range(0, topic.partitions())
        .mapToObj(i -> new TopicPartition(topic.name(), i));
  }

  static Optional<Long> completeUntilMs(
      long askedMs,
      List<TopicPartition> partitions,
      Map<TopicPartition, MirrorPartition> reported) {
    long lagMs = 0;
    for (TopicPartition id : partitions) {
      MirrorPartition led = reported.get(id);
      if (led == null || !hasReliableLagMs(led)) {
        return Optional.empty();
      }
      lagMs = Math.max(lagMs, led.copy().orElseThrow().lagMs());
    }
    return Optional.of(askedMs - lagMs - FRESH_MS);
  }

  /**
   * Returns whether the leader's lag in time is reliable. A new leader that has taken over a
   * lagging copy counts the lag only from its election, until it has copied something itself.
   */
  private static boolean hasReliableLagMs(MirrorPartition led) {
    return led.lagRecords().isPresent()
        && led.copy()
            .filter(it -> it.copiedBytes() > 0 || it.sourceEndOffset() == led.highWatermark())
            .isPresent();
  }

  /**
   * Returns the partitions that have stopped because a transaction's outcome is unknown. It also
   * uses the leaders' reports, which show a stop before the metadata does.
   */
  private static List<TopicPartition> unresolved(
      MirrorView view,
      List<MirrorView.Topic> topics,
      Map<TopicPartition, MirrorPartition> reported) {
    String cause = MirrorStop.Reason.MARKER_MISSED.name();
    Set<TopicPartition> stopped = new HashSet<>();
    view.stopped().stream()
        .filter(it -> it.cause().equals(cause))
        .forEach(it -> stopped.add(new TopicPartition(it.topic(), it.partition())));
    reported.forEach((id, led) ->
        led.copy()
            .flatMap(MirrorPartition.Copy::stop)
            .filter(it -> it.reason().equals(cause))
            .ifPresent(_ -> stopped.add(id)));
    return topics.stream()
        .filter(it -> it.promotion() != MirrorsReport.Promotion.FORCED)
        .flatMap(Promotion::ids)
        .filter(stopped::contains)
        .toList();
  }

  private static boolean isReady(MirrorPartition partition) {
    return partition.lagRecords().equals(Optional.of(0L))
        && !partition.hasOpenTransaction()
        && partition.copy().flatMap(MirrorPartition.Copy::error).isEmpty();
  }

  private static Map<TopicPartition, MirrorPartition> partitions(Reports reports, String mirror) {
    Map<TopicPartition, MirrorPartition> all = new HashMap<>();
    for (Node broker : reports.brokers()) {
      List<MirrorPartition> page;
      int from = 0;
      do {
        var query =
            new MirrorPartitionsQuery(
                Optional.of(mirror), Optional.empty(), false, from, PAGE_PARTITIONS);
        page =
            reports
                .ask(broker.id(), query)
                .first()
                .map(MirrorPartitionsQuery.Page::partitions)
                .orElse(List.of());
        for (MirrorPartition each : page) {
          all.merge(
              new TopicPartition(each.topic(), each.partition()),
              each,
              (one, other) -> one.leaderEpoch() > other.leaderEpoch() ? one : other);
        }
        from += page.size();
      } while (!page.isEmpty());
    }
    return all;
  }

  /**
   * Starts the promotion, and blocks until the topics are writable. It is safe to repeat.
   *
   * @param progress receives each new sentence on what the promotion waits for
   * @throws AdminException if the time runs out, which does not end the promotion
   */
  public Promotion execute(
      Reports reports, Options options, Duration limit, Consumer<String> progress) {
    long beganNanos = Times.nanos();
    for (int from = 0; from < topics.size(); from += TOPICS_PER_REQUEST) {
      List<String> some = topics.subList(from, Math.min(topics.size(), from + TOPICS_PER_REQUEST));
      begin(
          reports,
          new MirrorRequest.Promote(
              mirror,
              some,
              isForced,
              options.ignoresMissedTombstones(),
              options.offsetChoice(),
              /* keepsUnresolved= */ isForced && !options.abortsUnresolved()));
    }
    String said = "";
    for (Optional<String> wait = describeRemainingWait(reports);
        wait.isPresent();
        wait = describeRemainingWait(reports)) {
      if (Duration.ofNanos(Times.nanos() - beganNanos).compareTo(limit) > 0) {
        throw new AdminException(
            "%s The promotion goes on: repeat this command to wait longer%s."
                .formatted(wait.get(), isForced ? "" : ", or call it off with --cancel"));
      }
      if (!wait.get().equals(said)) {
        said = wait.get();
        progress.accept(said);
      }
      Blocking.sleep(PAUSE_MS);
    }
    // A leader with older metadata would still refuse producers.
    long newest = brokerMetadataVersions(reports).stream().max(Long::compare).orElse(0L);
    List<Long> _ =
        ControllerRequests.awaitEffect(
            () -> brokerMetadataVersions(reports),
            all -> all.stream().allMatch(it -> it >= newest));
    return new Promotion(
        mirror,
        isForced,
        true,
        topics,
        isForced ? lagRecords : 0,
        isForced ? behind : List.of(),
        completeUntilMs.filter(_ -> isForced),
        unresolved,
        Mirrors.named(reports, mirror).leftOut());
  }

  private void begin(Reports reports, MirrorRequest.Promote request) {
    Set<String> names = Set.copyOf(request.topics());
    MirrorView _ =
        new MirrorControl(reports)
            .change(
                request,
                view ->
                    view.topics().stream()
                        .allMatch(it -> it.isPromoting() || !names.contains(it.name())));
  }

  /**
   * Returns a sentence on what the promotion still waits for, or empty once all topics are
   * promoted. Throws if it was cancelled.
   */
  private Optional<String> describeRemainingWait(Reports reports) {
    MirrorView view = Mirrors.named(reports, mirror);
    Set<String> left = new TreeSet<>(topics);
    view.promoted().forEach(it -> left.remove(it.name()));
    if (left.isEmpty()) {
      return Optional.empty();
    }
    if (view.topics().stream().noneMatch(it -> it.isPromoting() && left.contains(it.name()))) {
      throw new AdminException(
          "The promotion of %s was called off."
              .formatted(Amounts.abbreviatedList(List.copyOf(left))));
    }
    String why =
        view.notes().stream()
            .filter(it ->
                it.kind() == Kind.SOURCE
                    ? !isForced
                    : it.subject().isEmpty() || left.contains(it.subject()))
            .findFirst()
            .map(it -> " " + MirrorView.line(it))
            .orElse("");
    return Optional.of(
        "%s not writable yet.%s".formatted(Amounts.countIs(left.size(), "topic"), why));
  }

  private List<Long> brokerMetadataVersions(Reports reports) {
    List<Integer> unfenced =
        reports.brokers().stream().filter(it -> !it.isFenced()).map(Node::id).toList();
    return reports.ask(unfenced, Mirrors.query(mirror)).byNode().values().stream()
        .map(MirrorsReport::metadataVersion)
        .toList();
  }
}
