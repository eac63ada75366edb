package io.barnabas.admin.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.reports.mirror.MirrorsReport;
import io.barnabas.reports.mirror.MirrorsReport.Led;
import io.barnabas.reports.mirror.MirrorsReport.MirrorState;
import io.barnabas.reports.mirror.MirrorsReport.Phase;
import io.barnabas.reports.mirror.MirrorsReport.TopicState;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class MirrorsTest {
  /** A node's report of a topic with three partitions. */
  private static MirrorsReport leading(int partitions, long lagRecords, long lagMs) {
    MirrorState mirror =
        new MirrorState("old", "a:1", Optional.empty(), ".*", 0, true, false, List.of());
    TopicState topic =
        new TopicState(
            "old",
            "t",
            3,
            Phase.COPYING,
            MirrorsReport.Promotion.NONE,
            0,
            List.of(),
            List.of(),
            new Led(partitions, 0, 0, lagRecords, lagMs, 0));
    return new MirrorsReport(1, List.of(mirror), List.of(topic), false);
  }

  private static MirrorView view(MirrorsReport... reports) {
    return Mirrors.of(List.of(reports)).mirrors().getFirst();
  }

  @Test
  void recordsAreSummedAndTheTimeIsTheGreatest() {
    assertThat(view(leading(1, 5, 2_000), leading(2, 7, 3_000)).lag().inWords())
        .isEqualTo("12 records, 3 s");
    assertThat(view(leading(1, 0, 0), leading(2, 0, 0)).isCaughtUp()).isTrue();
  }

  @Test
  void aSilentLeaderDoesNotLookCaughtUp() {
    assertThat(view(leading(2, 0, 0)).isCaughtUp()).isFalse();
    assertThat(view(leading(2, 0, 0)).lag().inWords()).isEqualTo("unknown");
  }
}
