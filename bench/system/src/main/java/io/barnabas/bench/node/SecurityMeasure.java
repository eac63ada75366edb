package io.barnabas.bench.node;

import io.barnabas.bench.client.RawConnection;
import io.barnabas.bench.meter.Figures;
import io.barnabas.bench.meter.ProcessClock;
import io.barnabas.bench.trial.Contender;
import io.barnabas.bench.trial.ContenderTurn;
import io.barnabas.bench.trial.FreshMeasure;
import io.barnabas.bench.trial.Results;
import io.barnabas.bench.trial.Trial;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * What a protection costs Barnabas, to a few percent. A virtual machine changes its speed by far
 * more from one minute to the next. So the contender and an open node run side by side, and get the
 * same short loads in turn. Each load of the contender is compared with the open node's load just
 * before it. The figure to judge compares the whole processes over all rounds that count. With the
 * contender BARNABAS both nodes are open, which shows the error of the method.
 */
public final class SecurityMeasure implements FreshMeasure {
  private static final double NORMAL_95_PERCENT = 1.96;

  /**
   * A node, with one connection for all loads: authentication would count in a load that is so
   * short.
   */
  private record Side(Trial trial, RawConnection connection) {
    /** Runs each load once; returns the node's processor time for each, ns. */
    Map<ShortLoad, Long> runLoads() throws IOException {
      Map<ShortLoad, Long> nanos = new EnumMap<>(ShortLoad.class);
      for (ShortLoad load : ShortLoad.values()) {
        long before = ProcessClock.cpuNanos(trial.broker().pid());
        load.run(connection);
        nanos.put(load, ProcessClock.cpuNanos(trial.broker().pid()) - before);
      }
      return nanos;
    }
  }

  /** The processor time of both processes since their starts. */
  private record Totals(long openNanos, long contenderNanos) {
    static Totals now(Trial open, Trial contender) throws IOException {
      return new Totals(
          ProcessClock.cpuNanos(open.broker().pid()),
          ProcessClock.cpuNanos(contender.broker().pid()));
    }

    /** Includes collections of garbage, and the work of one node while the other has the load. */
    double ratioSince(Totals before) {
      return (double) (contenderNanos - before.contenderNanos) / (openNanos - before.openNanos);
    }
  }

  /** All loads on the open node, and then on the contender. */
  private record Round(Totals before, Map<ShortLoad, Long> open, Map<ShortLoad, Long> contender) {
    double openNanos(ShortLoad load) {
      return Objects.requireNonNull(open.get(load)).doubleValue();
    }

    double ratio(ShortLoad load) {
      return Objects.requireNonNull(contender.get(load)) / openNanos(load);
    }
  }

  @Override
  public String name() {
    return "security";
  }

  @Override
  public boolean isTakenUnasked() {
    return false;
  }

  @Override
  public boolean concerns(Contender contender) {
    return contender == Contender.BARNABAS || (contender.isProtected() && !contender.isKafka());
  }

  @Override
  public void take(ContenderTurn turn) throws Exception {
    try (Trial open = Trial.start(turn.of(Contender.BARNABAS), "open", Map.of());
        Trial contender = Trial.start(turn, "contender", Map.of());
        RawConnection toOpen = new RawConnection(open.client());
        RawConnection toContender = new RawConnection(contender.client())) {
      for (ShortLoad load : ShortLoad.values()) {
        load.prepare(open, toOpen);
        load.prepare(contender, toContender);
      }
      List<Round> rounds =
          rounds(
              new Side(open, toOpen),
              new Side(contender, toContender),
              turn.sizes().pairedSeconds());
      Totals end = Totals.now(open, contender);
      // During the first rounds both JVMs still compile.
      List<Round> counted = rounds.subList(rounds.size() / 3, rounds.size());
      turn.add("paired loads: rounds that count", counted.size());
      turn.add(
          "all loads, whole process: CPU / open node's CPU",
          end.ratioSince(counted.getFirst().before()));
      for (ShortLoad load : ShortLoad.values()) {
        report(turn, load, counted);
      }
    }
  }

  private static List<Round> rounds(Side open, Side contender, int seconds) throws IOException {
    List<Round> rounds = new ArrayList<>();
    long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
    do {
      Totals before = Totals.now(open.trial(), contender.trial());
      rounds.add(new Round(before, open.runLoads(), contender.runLoads()));
    } while (System.nanoTime() - endNanos < 0);
    return rounds;
  }

  private static void report(Figures figures, ShortLoad load, List<Round> rounds) {
    double openNanos = Results.median(rounds.stream().map(each -> each.openNanos(load)).toList());
    List<Double> ratios = rounds.stream().map(each -> each.ratio(load)).sorted().toList();
    figures.add(
        load.title() + ": open node's CPU for a request, µs", openNanos / 1e3 / load.requests());
    figures.add(load.title() + ": CPU / open node's CPU", Results.median(ratios));
    figures.add(load.title() + ": ± of this ratio within a turn", margin(ratios));
  }

  /** Half the width of the median's 95 % interval. It follows from ranks, for any distribution. */
  private static double margin(List<Double> sorted) {
    int count = sorted.size();
    int outside = (int) Math.max(0, (count - NORMAL_95_PERCENT * Math.sqrt(count)) / 2 - 1);
    return (sorted.get(count - 1 - outside) - sorted.get(outside)) / 2;
  }
}
