package io.barnabas.admin.explain.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.admin.explain.ClusterCause;
import io.barnabas.admin.explain.Finding;
import io.barnabas.admin.explain.TopicCause;
import io.barnabas.reports.node.DiskReport;
import io.barnabas.reports.node.DiskReport.TopicUsage;
import io.barnabas.reports.node.DiskState;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class UsageFindingsTest {
  private static final long GIB = 1L << 30;

  @Test
  void onlySteadyGrowthThatSoonFillsTheDiskIsAWarning() {
    Finding steady = UsageFindings.disk(1, disk(90, Duration.ofMinutes(10), Duration.ofHours(2)));
    assertThat(steady.is(ClusterCause.DISK_FILLING)).isTrue();
    assertThat(steady.why().orElseThrow()).endsWith("the disk is full in 2 h 0 min.");
    assertThat(steady.steps().getFirst().command()).contains("barnabas explain topic growing");
    assertThat(UsageFindings.disk(1, disk(90, Duration.ofMinutes(1), Duration.ofHours(2))))
        .matches(burst -> !burst.isProblem());
    assertThat(UsageFindings.disk(1, disk(90, Duration.ofMinutes(10), Duration.ofDays(2))))
        .matches(slow -> !slow.isProblem());
  }

  @Test
  void noTopicIsBlamedForADiskThatOtherFilesFill() {
    Finding full = Finding.of(TopicCause.DISK_FULL, "The disk is full.");
    Finding byTopics = UsageFindings.withUsage(full, disk(90, Duration.ZERO, Duration.ZERO));
    assertThat(byTopics.steps().getFirst().command()).contains("barnabas explain topic large");
    Finding byOthers = UsageFindings.withUsage(full, disk(2, Duration.ZERO, Duration.ZERO));
    assertThat(byOthers.steps()).isEmpty();
    assertThat(byOthers.why().orElseThrow()).endsWith("take 97.0 GiB.");
  }

  /** A disk of 100 GiB, of which one is free. */
  static DiskReport disk(int replicasGib, Duration window, Duration untilFull) {
    return new DiskReport(
        "/data",
        DiskState.OK,
        Optional.empty(),
        false,
        OptionalLong.of(100 * GIB),
        OptionalLong.of(GIB),
        2,
        replicasGib * GIB,
        150_000,
        window.toMillis(),
        OptionalLong.of(untilFull.toMillis()),
        List.of(new TopicUsage("large", GIB, 0)),
        List.of(new TopicUsage("growing", 1 << 20, 150_000)),
        Optional.empty());
  }
}
