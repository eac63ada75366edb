package io.barnabas.queues.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Features;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.settings.GroupBounds;
import io.barnabas.settings.SettingCatalog;
import io.barnabas.settings.SettingsException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ShareGroupConfigTest {
  private static final ConfigResource GROUP = new ConfigResource(ConfigResource.Type.GROUP, "g");

  private static ShareGroupConfig config(
      Map<String, String> broker, Map<String, String> own, int level) throws SettingsException {
    List<MetadataRecord> records = new ArrayList<>();
    records.add(new MetadataRecord.FeatureLevelSet(Features.SHARE_VERSION, (short) level));
    own.forEach((name, value) ->
        records.add(new MetadataRecord.ConfigChanged(GROUP, name, Optional.of(value))));
    return ShareGroupConfig.of(
        SettingCatalog.of(ShareSettings.ALL).parse(broker),
        ClusterImage.empty("c").apply(records),
        "g");
  }

  @Test
  void theDefaultsAreKafkas() throws SettingsException {
    assertThat(config(Map.of(), Map.of(), 2))
        .isEqualTo(
            new ShareGroupConfig(
                45_000,
                5_000,
                30_000,
                5,
                2_000,
                false,
                true,
                new OffsetReset.Latest(),
                0,
                0,
                0,
                0,
                Optional.empty(),
                false));
    assertThat(ShareSettings.bounds(SettingCatalog.of(ShareSettings.ALL).parse(Map.of()).values()))
        .isEqualTo(GroupBounds.DEFAULTS.share());
  }

  @Test
  void ownValuesCountWithinTheBrokersBounds() throws SettingsException {
    Map<String, String> broker =
        Map.of(
            "group.share.min.record.lock.duration.ms",
            "2000",
            "group.share.session.timeout.ms",
            "3000",
            "group.share.partition.max.record.locks",
            "300");
    Map<String, String> own =
        Map.of(
            "share.record.lock.duration.ms",
            " 1000 ",
            "share.delivery.count.limit",
            "25",
            "share.isolation.level",
            "read_committed",
            "share.renew.acknowledge.enable",
            "False",
            "share.auto.offset.reset",
            " earliest",
            "share.delivery.delay.ms",
            "7",
            "share.record.ttl.ms",
            "8",
            "errors.deadletterqueue.topic.name",
            "dlq.g",
            "errors.deadletterqueue.copy.record.enable",
            "TRUE");
    assertThat(config(broker, own, 2))
        .isEqualTo(
            new ShareGroupConfig(
                3_000,
                1_000,
                2_000,
                10,
                300,
                true,
                false,
                new OffsetReset.Earliest(),
                0,
                0,
                7,
                8,
                Optional.of("dlq.g"),
                true));
    assertThat(config(broker, own, 1).deadLetterTopic()).isEmpty();
    assertThat(config(broker, Map.of("errors.deadletterqueue.topic.name", ""), 2).deadLetterTopic())
        .isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "off, 100, 900, 0, 0",
    "fixed, 100, 50, 100, 100",
    "fixed, 9000, 9000, 5000, 5000",
    "exponential, 100, 900, 100, 900",
    "exponential, 100, 50, 50, 50",
    "exponential, '', '', 2000, 5000"
  })
  void theBrokerCapsTheBackoff(String mode, String first, String max, long firstMs, long maxMs)
      throws SettingsException {
    ShareGroupConfig config =
        config(
            Map.of("group.share.max.release.backoff.ms", "5000"),
            Map.of(
                "share.release.backoff.mode",
                mode,
                "share.release.backoff.ms",
                first,
                "share.release.backoff.max.ms",
                max),
            2);
    assertThat(List.of(config.backoffMs(), config.maxBackoffMs())).containsExactly(firstMs, maxMs);
  }

  @ParameterizedTest
  @CsvSource({
    "latest, -1",
    "earliest, -2",
    "by_duration:PT1S, 4000",
    "by_duration:PT5.001S, 0",
    "by_duration:P99999999999999D, 0"
  })
  void aResetIsATimestampForListOffsets(String value, long timestampMs) {
    assertThat(OffsetReset.parse(value).timestampMs(5_000)).isEqualTo(timestampMs);
  }
}
