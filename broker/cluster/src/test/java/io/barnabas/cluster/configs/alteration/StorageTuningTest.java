package io.barnabas.cluster.configs.alteration;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.Images;
import io.barnabas.cluster.configs.alteration.IncrementalAlterConfigs.Change;
import io.barnabas.cluster.configs.alteration.IncrementalAlterConfigs.Op;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Features;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.ReleaseLevels;
import io.barnabas.metadata.settings.BrokerSettings;
import io.barnabas.metadata.settings.GroupBounds;
import io.barnabas.metadata.topic.PresetTopic;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Topic settings that Kafka takes, and that change no meaning of records. */
class StorageTuningTest {
  private static final ConfigResource TOPIC = Images.topicResource("t");
  private static final BrokerSettings OF_BROKERS =
      new BrokerSettings(new ConfigDef(), Set.of(), (_, value) -> value);

  @ParameterizedTest
  @CsvSource({
    "compression.gzip.level, 9",
    "compression.lz4.level, 1",
    "compression.zstd.level, 6",
    "preallocate, true",
    "internal.segment.bytes, 1000",
  })
  void areTakenAtEveryLevelAndStoredOnceNoEarlierControllerCanSeeThem(String name, String value) {
    Map<String, String> given = Map.of(name, value, "retention.ms", "5");

    assertThat(afterEachRequest(2, given))
        .allSatisfy(it -> assertThat(it.configsOf(TOPIC)).isEqualTo(Map.of("retention.ms", "5")));
    assertThat(afterEachRequest(3, given))
        .allSatisfy(it -> assertThat(it.configsOf(TOPIC)).isEqualTo(given))
        .allSatisfy(it -> assertThat(ReleaseLevels.downgradeObstacle(it, (short) 2)).isPresent());
  }

  @Test
  void defaultsAreStoredAtTheEarlierLevelToo() {
    Map<String, String> given = Map.of("compression.zstd.level", "3", "preallocate", "false");

    assertThat(afterEachRequest(2, given))
        .allSatisfy(it -> assertThat(it.configsOf(TOPIC)).isEqualTo(given));
  }

  @Test
  void anyNegativeRetentionSizeIsStoredAsNoLimit() {
    assertThat(afterEachRequest(2, Map.of("retention.bytes", "-2")))
        .allSatisfy(it -> assertThat(it.configsOf(TOPIC)).containsEntry("retention.bytes", "-1"));
  }

  /** The images after CreateTopics, AlterConfigs and IncrementalAlterConfigs. */
  private static List<ClusterImage> afterEachRequest(int level, Map<String, String> settings) {
    ClusterImage empty =
        Images.ofBrokers(1)
            .apply(List.of(new MetadataRecord.FeatureLevelSet(Features.RELEASE, (short) level)));
    var topic = new PresetTopic("t", new Uuid(5, 5), List.of(0));
    ClusterImage plain = empty.apply(topic.create(empty, 1, Map.of(), Map.of()));
    List<Op> ops =
        settings.entrySet().stream()
            .map(it -> new Op(it.getKey(), OpType.SET, Optional.of(it.getValue())))
            .toList();
    List<Change> changes = List.of(new Change(TOPIC, ops));
    return Stream.concat(
            Stream.of(empty.apply(topic.create(empty, 1, settings, Map.of()))),
            Stream.of(
                    new AlterConfigs(changes, false, Map.of(), OF_BROKERS, GroupBounds.DEFAULTS),
                    new IncrementalAlterConfigs(
                        changes, false, Map.of(), OF_BROKERS, GroupBounds.DEFAULTS))
                .map(command -> plain.apply(command.decide(plain, 0).records())))
        .toList();
  }
}
