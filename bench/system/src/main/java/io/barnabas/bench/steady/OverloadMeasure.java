package io.barnabas.bench.steady;

import io.barnabas.bench.client.Workers;
import io.barnabas.bench.trial.Contender;
import io.barnabas.bench.trial.ContenderTurn;
import io.barnabas.bench.trial.NodesTrial;
import io.barnabas.harness.faults.Neighbours;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Whether three nodes stay calm on an overloaded machine. Such a load differs from one minute to
 * the next, so the contenders' clusters run at the same time.
 */
public final class OverloadMeasure extends WarmMeasure<WatchedCluster> {
  private static final int WRITER_MIB = 1_500;
  private static final int FSYNCS_PER_SECOND = 50;

  private final Overload overload;

  public OverloadMeasure(Overload overload) {
    this.overload = overload;
  }

  @Override
  public String name() {
    return "overload-" + overload.name().toLowerCase(Locale.ROOT);
  }

  @Override
  public boolean concerns(Contender contender) {
    return contender.isDefault();
  }

  @Override
  WatchedCluster start(ContenderTurn turn, Deque<AutoCloseable> started) throws Exception {
    NodesTrial trial = NodesTrial.start(turn, /* isCluster= */ true, Map.of());
    started.push(trial);
    WatchedCluster cluster = new WatchedCluster(trial);
    started.push(cluster);
    return cluster;
  }

  /** Ends in time, also if a cluster takes no change for as long as the overload lasts. */
  private void overload(List<ContenderTurn> turns, int seconds)
      throws IOException, InterruptedException {
    Path folder = turns.getFirst().scratch();
    try (Neighbours neighbours = new Neighbours()) {
      neighbours.startLoops(overload.loops(), List.of());
      neighbours.startWriters(overload.writers(), WRITER_MIB, folder);
      double slowestMs = PlainWriter.run(folder, seconds, FSYNCS_PER_SECOND).longestNanos(0) / 1e6;
      for (ContenderTurn turn : turns) {
        turn.add(overload.title() + ": a plain program's slowest fsync, ms", slowestMs);
      }
    }
  }

  @Override
  void run(List<WatchedCluster> clusters) throws Exception {
    List<ContenderTurn> turns = clusters.stream().map(WatchedCluster::turn).toList();
    int seconds = turns.getFirst().sizes().minuteSeconds();
    List<Workers.Job> jobs = new ArrayList<>();
    for (WatchedCluster cluster : clusters) {
      cluster.remember();
      jobs.add(() -> cluster.produce(overload.title(), seconds));
      jobs.add(() -> cluster.changeMetadata(overload.title(), seconds));
    }
    jobs.add(() -> overload(turns, seconds));
    Workers.run(jobs);
    for (WatchedCluster cluster : clusters) {
      cluster.reportChanges(overload.title());
    }
  }
}
