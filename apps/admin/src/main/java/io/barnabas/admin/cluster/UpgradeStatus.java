package io.barnabas.admin.cluster;

import io.barnabas.admin.units.Amounts;
import io.barnabas.metadata.cluster.UpgradeProgress;
import java.util.Optional;
import java.util.OptionalLong;

/** The progress of an upgrade. All values are empty if the cluster does not report it. */
public record UpgradeStatus(
    Optional<Short> barnabasVersion,
    Optional<Short> newestBarnabasVersion,
    OptionalLong raisedInMs,
    Optional<String> notRaisedBecause) {
  private static final int MS_PER_MINUTE = 60_000;

  static UpgradeStatus of(Optional<UpgradeProgress> progress) {
    return new UpgradeStatus(
        progress.map(UpgradeProgress::level),
        progress.map(UpgradeProgress::newest),
        progress.map(UpgradeProgress::leftMs).orElse(OptionalLong.empty()),
        progress.map(UpgradeProgress::obstacle));
  }

  public static String sentence(UpgradeProgress progress) {
    String now = "The cluster is at barnabas.version %s.".formatted(progress.level());
    if (progress.level() >= progress.newest()) {
      return now;
    }
    if (progress.leftMs().isPresent()) {
      return "%s It is upgraded to %s in %s; until then nodes can be rolled back."
          .formatted(now, progress.newest(), time(progress.leftMs().getAsLong()));
    }
    return progress.obstacle().isEmpty()
        ? "%s All nodes support %s, and no upgrade is scheduled.".formatted(now, progress.newest())
        : "%s It is not upgraded to %s yet. %s"
            .formatted(now, progress.newest(), progress.obstacle());
  }

  private static String time(long ms) {
    long minutes = Math.ceilDiv(ms, MS_PER_MINUTE);
    return minutes < 60
        ? Amounts.count(minutes, "minute")
        : "%s h %s min".formatted(minutes / 60, minutes % 60);
  }
}
