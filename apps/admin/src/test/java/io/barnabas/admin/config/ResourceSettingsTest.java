package io.barnabas.admin.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class ResourceSettingsTest {
  @Test
  void durationsBecomeMillisecondsWhereTheseAreWanted() {
    Map<String, String> written =
        Map.of("retention.ms", "7d", "segment.ms", "-1", "cleanup.policy", "7d");
    assertThat(ResourceSettings.convertUnits(written))
        .containsEntry("retention.ms", "604800000")
        .containsEntry("segment.ms", "-1")
        .containsEntry("cleanup.policy", "7d");
  }
}
