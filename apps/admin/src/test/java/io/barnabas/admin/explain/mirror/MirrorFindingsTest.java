package io.barnabas.admin.explain.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.admin.explain.Finding;
import io.barnabas.admin.mirror.MirrorView;
import io.barnabas.admin.topics.TopicConfigs;
import io.barnabas.reports.mirror.MirrorsReport;
import io.barnabas.reports.mirror.MirrorsReport.Phase;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MirrorFindingsTest {
  @ParameterizedTest
  @CsvSource({
    "delete, retention.ms, 100000, true",
    "delete, retention.ms, 120000, false",
    "delete, retention.ms, -1, false",
    "compact, retention.ms, 100000, false",
    "compact, delete.retention.ms, 100000, true",
    "delete, delete.retention.ms, 100000, false"
  })
  void aLagBeyondHalfTheRetentionIsAWarning(
      String policy, String setting, String value, boolean warns) {
    var lag = new MirrorView.Lag(Optional.of(1L), Optional.of(60_000L));
    var topic =
        new MirrorView.Topic("t", Phase.COPYING, MirrorsReport.Promotion.NONE, 1, 0, 0, lag);
    var view =
        new MirrorView(
            "old",
            "a:1",
            ".*",
            0,
            false,
            false,
            lag,
            List.of(topic),
            List.of(),
            List.of(),
            List.of(),
            List.of());
    Config config =
        new Config(
            List.of(new ConfigEntry("cleanup.policy", policy), new ConfigEntry(setting, value)));
    Optional<Finding> finding =
        new MirrorFindings(view, Optional.empty())
            .nearRetention(new TopicConfigs(Map.of("t", config)));
    assertThat(finding.filter(Finding::isProblem).isPresent()).isEqualTo(warns);
  }
}
