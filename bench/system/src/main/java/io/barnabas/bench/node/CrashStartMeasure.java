package io.barnabas.bench.node;

import io.barnabas.bench.client.PipelinedProducer;
import io.barnabas.bench.client.RawConnection;
import io.barnabas.bench.trial.Contender;
import io.barnabas.bench.trial.ContenderTurn;
import io.barnabas.bench.trial.FreshMeasure;
import io.barnabas.bench.trial.Trial;
import io.barnabas.harness.faults.Disks;
import io.barnabas.harness.faults.Site;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A node dies under a load that keeps its journal in use. The time runs from its next launch until
 * every partition has acknowledged a record. A power loss needs root, and a file system in a file.
 */
public final class CrashStartMeasure implements FreshMeasure {
  /** Twice as many bytes as a journal holds. */
  private static final int RECORDS = 256_000;

  private static final int LOAD_LIMIT_SECONDS = 120;
  private static final Pattern REPLAYED =
      Pattern.compile("rounds with (\\d+) bytes of the journal");

  /** On a smaller disk the journal would be smaller. */
  private static final Disks.Kind DISK = Disks.Kind.usual(34_000);

  @Override
  public String name() {
    return "crash-start";
  }

  @Override
  public boolean concerns(Contender contender) {
    return contender.isDefault();
  }

  @Override
  public void take(ContenderTurn turn) throws Exception {
    try (Trial trial = Trial.start(turn, "killed", Map.of())) {
      crashes(trial, Optional.empty());
    }
    Optional<String> missing = Site.missingForDisks();
    if (missing.isPresent()) {
      System.err.println("Power losses are left out: " + missing.get() + ".");
      return;
    }
    try (Site site = Site.create(turn.directory(), 1, false, Optional.of(DISK));
        Trial trial = Trial.start(turn, "node-1", Map.of())) {
      crashes(trial, site.disks());
    }
  }

  private static void crashes(Trial trial, Optional<Disks> losesPower) throws Exception {
    int existing = 0;
    for (int count : new int[] {100, 1_000, trial.sizes().veryManyPartitions()}) {
      if (count <= existing) {
        continue;
      }
      ActivePartitions active = new ActivePartitions(count);
      active.create(trial, existing);
      existing = active.count();
      killUnderLoad(trial, active);
      if (losesPower.isPresent()) {
        losesPower.get().cutPower(List.of(1));
      }
      trial.broker().restart();
      active.awaitAcknowledged(trial.client());
      double seconds = (System.nanoTime() - trial.broker().launchedNanos()) / 1e9;
      String figure =
          "%s active partitions, restart after %s"
              .formatted(active.count(), losesPower.isPresent() ? "a power loss" : "SIGKILL");
      trial.add(figure + ": the last one written to, s", seconds);
      Matcher line = REPLAYED.matcher(trial.broker().output());
      if (line.find()) {
        trial.add(figure + ": replayed, MiB", Double.parseDouble(line.group(1)) / (1 << 20));
      }
    }
  }

  /** One producer, because so little waits for a partition then that the journal takes it all. */
  private static void killUnderLoad(Trial trial, ActivePartitions active)
      throws IOException, InterruptedException {
    try (RawConnection connection = new RawConnection(trial.client())) {
      var _ = PipelinedProducer.run(connection, active.requests(), RECORDS, LOAD_LIMIT_SECONDS);
    }
    trial.broker().kill();
  }
}
