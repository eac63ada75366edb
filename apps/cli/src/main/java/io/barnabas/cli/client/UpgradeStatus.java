package io.barnabas.cli.client;

import io.barnabas.admin.units.Amounts;
import io.barnabas.metadata.cluster.UpgradeProgress;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Shows the progress of a cluster's upgrade. */
final class UpgradeStatus {
  private static final int MS_PER_MINUTE = 60_000;

  private UpgradeStatus() {}

  /** The progress as a sentence. */
  static String sentence(UpgradeProgress progress) {
    String now = "The cluster is at barnabas.version %s.".formatted(progress.level());
    if (progress.level() >= progress.newest()) {
      return now;
    }
    if (progress.leftMs().isPresent()) {
      return "%s It goes to %s in %s; until then nodes can go back to the release before."
          .formatted(now, progress.newest(), time(progress.leftMs().getAsLong()));
    }
    return progress.obstacle().isEmpty()
        ? "%s All nodes can go to %s, and no time is set for that."
            .formatted(now, progress.newest())
        : "%s It does not go to %s yet. %s".formatted(now, progress.newest(), progress.obstacle());
  }

  private static String time(long ms) {
    long minutes = Math.ceilDiv(ms, MS_PER_MINUTE);
    return minutes < 60
        ? Amounts.count(minutes, "minute")
        : "%s h %s min".formatted(minutes / 60, minutes % 60);
  }

  /** Adds the progress for programs. All values are null for a cluster of the first release. */
  static void addTo(Map<String, @Nullable Object> json, Optional<UpgradeProgress> progress) {
    json.put("barnabasVersion", progress.map(each -> (int) each.level()).orElse(null));
    json.put("newestBarnabasVersion", progress.map(each -> (int) each.newest()).orElse(null));
    json.put(
        "raisedInMs",
        progress.isPresent() && progress.get().leftMs().isPresent()
            ? progress.get().leftMs().getAsLong()
            : null);
    json.put("notRaisedBecause", progress.map(UpgradeProgress::obstacle).orElse(null));
  }
}
