package io.barnabas.clusters.simulation.queues;

import static io.barnabas.clusters.simulation.queues.ShareSessionClient.ACCEPT;
import static io.barnabas.clusters.simulation.queues.ShareSessionClient.REJECT;
import static io.barnabas.clusters.simulation.queues.ShareSessionClient.RELEASE;

import io.barnabas.clusters.simulation.ClusterRun;
import io.barnabas.clusters.simulation.queues.QueueDelivery.RoundTrip;
import io.barnabas.clusters.simulation.queues.QueueLogs.DeadLetter;
import io.barnabas.clusters.simulation.queues.QueueLogs.Job;
import io.barnabas.clusters.simulation.queues.QueueLogs.Position;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** All deliveries of a run, and the rules that they must keep. */
final class QueueHistory {
  private final QueueSettings settings;
  private final BooleanSupplier clocksAgree;
  private final Map<Position, List<QueueDelivery>> deliveries = new LinkedHashMap<>();
  private final Map<QueueCount, Long> counts = new EnumMap<>(QueueCount.class);

  /** By partition, the log end offset when the workers were told to end. */
  private final Map<Integer, Long> drainedEnds = new HashMap<>();

  /** The first example of each kind. */
  private final Map<String, String> anomalies = new TreeMap<>();

  /** Back-off, delay and time to live are checked only if no wall clock has jumped. */
  QueueHistory(QueueSettings settings, BooleanSupplier clocksAgree) {
    this.settings = settings;
    this.clocksAgree = clocksAgree;
  }

  void add(QueueDelivery delivery) {
    deliveries.computeIfAbsent(delivery.record().position(), _ -> new ArrayList<>()).add(delivery);
  }

  void drained(int partition, long endOffset) {
    drainedEnds.put(partition, endOffset);
  }

  boolean isEmpty() {
    return deliveries.isEmpty();
  }

  void count(QueueCount what, long count) {
    counts.merge(what, count, Long::sum);
  }

  Map<QueueCount, Long> counts() {
    return counts;
  }

  Map<String, String> anomalies() {
    return anomalies;
  }

  private List<QueueDelivery> of(Position position) {
    return deliveries.getOrDefault(position, List.of());
  }

  private void forbid(boolean happened, String anomaly, Position position) {
    if (happened) {
      anomalies.computeIfAbsent(anomaly, _ -> position + " " + of(position));
    }
  }

  /** Compares the deliveries of each record with each other. */
  void checkDeliveries() {
    deliveries.forEach((position, all) -> {
      for (int i = 0; i < all.size(); i++) {
        QueueDelivery one = all.get(i);
        forbid(
            one.count() < 1 || one.count() > settings.deliveryLimit(),
            "delivery count out of bounds",
            position);
        for (QueueDelivery earlier : all.subList(0, i)) {
          checkPair(earlier, one, position);
          checkPair(one, earlier, position);
        }
        if (i > 0) {
          countRedelivery(all.get(i - 1), one);
        }
      }
    });
  }

  private void countRedelivery(QueueDelivery previous, QueueDelivery next) {
    count(QueueCount.REDELIVERED, 1);
    if (previous.fetch().node() != next.fetch().node()) {
      count(QueueCount.REDELIVERED_BY_ANOTHER_NODE, 1);
      if (settings.backoffMs() > 0 && previous.confirmed(RELEASE).isPresent()) {
        count(QueueCount.BACKOFFS_OVER_FAILOVER, 1);
      }
    }
  }

  private static Optional<RoundTrip> finish(QueueDelivery delivery) {
    return delivery.confirmed(ACCEPT).or(() -> delivery.confirmed(REJECT));
  }

  private void checkPair(QueueDelivery one, QueueDelivery other, Position position) {
    forbid(one.wasHeldDuring(other), "held twice", position);
    forbid(finish(one).isPresent() && finish(other).isPresent(), "finished twice", position);
    Predicate<RoundTrip> precedesOther =
        ack ->
            ack.receivedNanos() < other.fetch().sentNanos()
                || (one.hasLeaderOf(other) && one.count() < other.count());
    forbid(finish(one).filter(precedesOther).isPresent(), "delivered after its end", position);
    Optional<RoundTrip> release = one.confirmed(RELEASE).filter(precedesOther);
    if (release.isPresent()) {
      forbid(other.count() <= one.count(), "delivery not counted", position);
      long waitedMs =
          (other.fetch().receivedNanos() - release.get().sentNanos())
              / ClusterRun.MILLISECOND_NANOS;
      forbid(
          clocksAgree.getAsBoolean() && waitedMs < settings.leastBackoffMs(one.count()),
          "back-off cut short",
          position);
    }
  }

  /** Counts the records that were held at the same time, for each partition and leadership. */
  void checkWindows() {
    Map<List<Integer>, Map<Long, Integer>> changes = new HashMap<>();
    deliveries.forEach((position, all) -> {
      for (QueueDelivery each : all) {
        if (each.leaderEpoch() != QueueDelivery.UNKNOWN_EPOCH
            && each.heldUntilNanos() > each.fetch().receivedNanos()) {
          Map<Long, Integer> byTime =
              changes.computeIfAbsent(
                  List.of(position.partition(), each.leaderEpoch()), _ -> new TreeMap<>());
          byTime.merge(each.fetch().receivedNanos(), 1, Integer::sum);
          byTime.merge(each.heldUntilNanos(), -1, Integer::sum);
        }
      }
    });
    for (Map<Long, Integer> byTime : changes.values()) {
      int held = 0;
      for (int change : byTime.values()) {
        held += change;
        if (held > settings.maxLocks()) {
          anomalies.putIfAbsent("too many locks", "" + held);
        } else if (held == settings.maxLocks()) {
          count(QueueCount.FULL_WINDOWS, 1);
        }
      }
    }
  }

  /**
   * Compares the deliveries with the logs of a queue that has no lag.
   *
   * <p>Each replica compacts and deletes by itself, so an earlier leader may have lacked a job that
   * the last one still has.
   *
   * @param isTrimmed whether a trim or retention may have removed a job
   */
  void checkEnd(
      Map<Position, String> produced,
      QueueLogs logs,
      Predicate<Position> isTrimmed,
      boolean isCompacted) {
    Map<Position, Job> jobs = new HashMap<>();
    logs.jobs().forEach(job -> jobs.put(job.position(), job));
    // The queue's own jobs have keys of their own.
    Predicate<Position> isObsolete =
        it -> jobs.containsKey(it) ? jobs.get(it).isObsolete() : !produced.containsKey(it);
    Predicate<Position> mayBeGone = isTrimmed.or(it -> isCompacted && isObsolete.test(it));
    Map<Position, List<DeadLetter>> letters =
        logs.deadLetters().stream().collect(Collectors.groupingBy(DeadLetter::source));
    for (Job job : logs.jobs()) {
      // A write that timed out may arrive when the workers are gone. It is still in the queue.
      long drainedEnd = drainedEnds.getOrDefault(job.position().partition(), Long.MAX_VALUE);
      if (job.position().offset() < drainedEnd || produced.containsKey(job.position())) {
        checkJob(
            job, letters.getOrDefault(job.position(), List.of()), mayBeGone.test(job.position()));
      }
    }
    BiPredicate<Position, String> isWrong =
        (position, value) ->
            (jobs.containsKey(position) && !value.isEmpty())
                ? !value.equals(jobs.get(position).value())
                : !mayBeGone.test(position);
    produced.forEach(
        (position, value) -> forbid(isWrong.test(position, value), "lost write", position));
    for (DeadLetter letter : logs.deadLetters()) {
      forbid(
          isWrong.test(letter.source(), letter.value()),
          "wrong value in dead letter",
          letter.source());
    }
    deliveries.forEach((position, all) ->
        forbid(
            all.stream().anyMatch(it -> isWrong.test(position, it.record().value().orElse(""))),
            "wrong value or false gap",
            position));
  }

  /** Checks the names of all records that were delivered, also of those that are gone. */
  void checkNoneAborted(Predicate<String> isAborted) {
    deliveries.forEach((position, all) ->
        forbid(
            settings.readCommitted()
                && all.stream().flatMap(it -> it.record().value().stream()).anyMatch(isAborted),
            "aborted read",
            position));
  }

  private void checkJob(Job job, List<DeadLetter> letters, boolean mayBeGone) {
    Position position = job.position();
    List<QueueDelivery> all = of(position);
    count(job.aborted() ? QueueCount.ABORTED : QueueCount.JOBS, 1);
    if (job.aborted() && settings.readCommitted()) {
      forbid(!all.isEmpty() || !letters.isEmpty(), "aborted read", position);
      return;
    }
    forbid(
        !mayBeGone && letters.isEmpty() && all.stream().noneMatch(each -> each.mayHave(ACCEPT)),
        "lost record",
        position);
    for (QueueDelivery each : all) {
      forbid(
          each.confirmed(ACCEPT).isPresent() && !letters.isEmpty(),
          "dead letter despite accept",
          position);
      forbid(
          each.confirmed(REJECT).isPresent()
              && letters.stream().noneMatch(letter -> letter.cause().equals("rejected")),
          "lost dead letter",
          position);
      forbid(
          clocksAgree.getAsBoolean()
              && each.fetch().receivedWallMs() < job.timestampMs() + settings.delayMs(),
          "delay cut short",
          position);
    }
    letters.forEach(
        letter -> forbid(!hasTrueCause(letter, job), "wrong cause " + letter.cause(), position));
  }

  private boolean hasTrueCause(DeadLetter letter, Job job) {
    return switch (letter.cause()) {
      case "rejected" -> {
        count(QueueCount.DEAD_REJECTED, 1);
        yield of(job.position()).stream().anyMatch(each -> each.mayHave(REJECT));
      }
      case "delivery-limit" -> {
        count(QueueCount.DEAD_AT_LIMIT, 1);
        yield letter.deliveryCount() == settings.deliveryLimit();
      }
      case "expired" -> {
        count(QueueCount.DEAD_EXPIRED, 1);
        yield settings.ttlMs() > 0
            && (!clocksAgree.getAsBoolean()
                || letter.timestampMs() >= job.timestampMs() + settings.ttlMs());
      }
      default -> false;
    };
  }
}
