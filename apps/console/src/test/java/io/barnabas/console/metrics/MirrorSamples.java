package io.barnabas.console.metrics;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.barnabas.reports.mirror.MirrorsReport;
import io.barnabas.reports.mirror.MirrorsReport.MirrorState;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Provides the metrics of mirrors to tests that have no second cluster. */
public final class MirrorSamples {
  private MirrorSamples() {}

  /** Returns what the active controller reports for one mirror without topics. */
  public static String page() throws IOException {
    MirrorState mirror =
        new MirrorState("m", "source:9092", Optional.empty(), ".*", 0, true, false, List.of());
    StringBuilder page = new StringBuilder();
    MetricText text = new MetricText(bytes -> page.append(UTF_8.decode(bytes)));
    MirrorMetrics.write(new MirrorsReport(1, List.of(mirror), List.of(), false), true, text);
    text.flush();
    return page.toString();
  }
}
