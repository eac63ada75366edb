package io.barnabas.admin.explain.topic;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.reports.replicas.PartitionRetention;
import io.barnabas.reports.replicas.PartitionRetention.Deletion;
import io.barnabas.reports.replicas.PartitionRetention.Segment;
import io.barnabas.reports.replicas.PartitionRetention.Settings;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class RetentionFindingsTest {
  private static final long NOW_MS = 10_000_000;

  @Test
  void suggestedDurationsAreInUnitsThatTheCommandsTake() {
    Settings settings = new Settings(List.of("delete"), 250_000, -1, NOW_MS, 1 << 30, 0.5, 0, 0);
    Segment only = new Segment(0, 100, OptionalLong.of(0), OptionalLong.of(NOW_MS));
    OptionalLong none = OptionalLong.empty();
    PartitionRetention log =
        new PartitionRetention(
            0,
            settings,
            100,
            1,
            0,
            2,
            only,
            only,
            none,
            Deletion.ACTIVE_SEGMENT,
            none,
            NOW_MS,
            Optional.empty());

    assertThat(
            new RetentionFindings("t", OptionalInt.empty(), List.of(log), NOW_MS)
                .findings()
                .getFirst()
                .steps())
        .map(step -> step.command().orElseThrow())
        .containsExactly(
            "barnabas topics config set t segment.ms=62s", "barnabas topics trim t --before 250s");
  }
}
