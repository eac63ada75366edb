package io.barnabas.reports.groups;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.IntStream;

/**
 * How a group's lag has developed in the last minutes.
 *
 * @param producedPerSecond the rate of new offsets in the partitions with a committed offset
 * @param consumedPerSecond the rate at which the committed offsets advance
 * @param overMs the period that the rates cover
 * @param catchUpMs how long the group needs to reach the end at these rates; empty if it never does
 */
public record LagTrend(
    Direction direction,
    double producedPerSecond,
    double consumedPerSecond,
    long overMs,
    OptionalLong catchUpMs) {
  private static final long WINDOW_MS = 300_000;

  /**
   * The assumed interval between commits. Lag rises between two commits, so growth within this time
   * is noise. Clients commit every 5 s by default.
   */
  private static final long COMMIT_INTERVAL_MS = 6_000;

  /**
   * The fraction of the production rate by which the consumption rate must differ to count as a
   * trend rather than noise.
   */
  private static final double MIN_DIFFERENCE = 0.1;

  public enum Direction {
    GROWING,
    SHRINKING,
    STEADY,
    /** The direction of the lag is not known yet, because it has risen only once so far. */
    UNKNOWN
  }

  /**
   * Computes the trend of a group's lag from its samples, given oldest first; empty if there are
   * too few usable samples.
   */
  public static Optional<LagTrend> of(List<LagSample> samples) {
    int count = samples.size();
    if (count < 2 || !areComparable(samples.get(count - 2), samples.getLast())) {
      return Optional.empty();
    }
    LagSample last = samples.getLast();
    int from = count - 2;
    while (from > 0
        && areComparable(samples.get(from - 1), samples.get(from))
        && last.timeMs() - samples.get(from - 1).timeMs() <= WINDOW_MS) {
      from--;
    }
    // A pause before the present traffic would dilute its rates.
    while (from < count - 2 && samples.get(from).hasSameProgressAs(samples.get(from + 1))) {
      from++;
    }
    LagSample previous = samples.get(count - 2);
    LagTrend trend = between(samples.get(from), previous, last);
    return Optional.of(
        peak(samples.subList(from, count))
            .filter(_ -> trend.direction == Direction.GROWING)
            .map(peak -> between(peak, previous, last))
            .orElse(trend));
  }

  /**
   * Returns the sample before the last two commits if both have lowered the lag, as happens after a
   * burst; otherwise empty.
   */
  private static Optional<LagSample> peak(List<LagSample> samples) {
    List<LagSample> commits =
        IntStream.range(1, samples.size())
            .filter(i -> samples.get(i).committed() > samples.get(i - 1).committed())
            .mapToObj(samples::get)
            .toList()
            .reversed();
    boolean falls =
        commits.size() >= 3
            && commits.get(0).lag() < commits.get(1).lag()
            && commits.get(1).lag() < commits.get(2).lag()
            && samples.getLast().lag() < commits.get(2).lag();
    return falls ? Optional.of(commits.get(2)) : Optional.empty();
  }

  /**
   * Returns whether rates can be computed between two consecutive samples. They cannot across an
   * offset reset, a first commit for a partition, or a clock that went back.
   */
  private static boolean areComparable(LagSample before, LagSample after) {
    return before.partitions() == after.partitions()
        && before.committed() <= after.committed()
        && before.timeMs() < after.timeMs();
  }

  private static LagTrend between(LagSample first, LagSample previous, LagSample last) {
    long overMs = last.timeMs() - first.timeMs();
    long growth = last.lag() - first.lag();
    long consumed = last.committed() - first.committed();
    long produced = Math.max(0, consumed + growth);
    double noise = produced * Math.max(MIN_DIFFERENCE, (double) COMMIT_INTERVAL_MS / overMs);
    Direction direction = Direction.STEADY;
    if (growth > noise) {
      direction = previous.lag() > first.lag() ? Direction.GROWING : Direction.UNKNOWN;
    } else if (-growth > noise && last.lag() > 0) {
      direction = Direction.SHRINKING;
    }
    return new LagTrend(
        direction,
        produced * 1000.0 / overMs,
        consumed * 1000.0 / overMs,
        overMs,
        direction == Direction.SHRINKING
            ? OptionalLong.of(Math.round((double) last.lag() * overMs / -growth))
            : OptionalLong.empty());
  }
}
