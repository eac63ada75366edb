package io.barnabas.cluster.configs.alteration;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.Images;
import io.barnabas.cluster.configs.alteration.IncrementalAlterConfigs.Change;
import io.barnabas.cluster.configs.alteration.IncrementalAlterConfigs.Op;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Features;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.RemoteSegmentsTopic;
import io.barnabas.metadata.partition.Elections;
import io.barnabas.metadata.settings.BrokerSettings;
import io.barnabas.metadata.settings.GroupBounds;
import io.barnabas.metadata.settings.TieredTopicSettings;
import io.barnabas.metadata.topic.DeleteTopics;
import io.barnabas.metadata.topic.PresetTopic;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigDef;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TieredTopicsTest {
  private static final Uuid ID = new Uuid(5, 5);
  private static final String ON = "remote.storage.enable=true";

  private Map<String, String> inherited = Map.of(TieredTopicSettings.SYSTEM_ENABLE, "true");
  private ClusterImage image =
      Images.ofBrokers(1)
          .apply(List.of(new MetadataRecord.FeatureLevelSet(Features.RELEASE, (short) 2)));

  @BeforeEach
  void create() {
    image = image.apply(new PresetTopic("t", ID, List.of(7)).create(image, 1, Map.of(), inherited));
  }

  /** The refusal, or empty text. */
  private String set(String settings) {
    List<Op> ops =
        Stream.of(settings.split(" "))
            .map(each -> each.split("="))
            .map(pair -> new Op(pair[0], OpType.SET, Optional.of(pair[1])))
            .toList();
    var decision =
        new IncrementalAlterConfigs(
                List.of(new Change(Images.topicResource("t"), ops)),
                false,
                inherited,
                new BrokerSettings(new ConfigDef(), Set.of(), (_, value) -> value),
                GroupBounds.DEFAULTS)
            .decide(image, 0);
    image = image.apply(decision.records());
    return decision.response().getFirst().message().orElse("");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "cleanup.policy=compact,delete | compacted",
        "local.retention.ms=-1 | must not exceed retention.ms",
        "local.retention.bytes=2 retention.bytes=1 | must not exceed retention.bytes",
        "local.retention.ms=5 remote.log.copy.disable=true | must be -2 or equal",
        "local.retention.ms=5 remote.copy.lag.ms=6 | the local retention",
        "remote.storage.enable=false | remote.log.delete.on.disable=true",
        "remote.storage.generation=3 | Unknown topic config"
      })
  void aTieredTopicRefuses(String settings, String reason) {
    assertThat(set(ON)).isEmpty();
    assertThat(set(settings)).contains(reason);
  }

  @Test
  void tieringNeedsAStore() {
    inherited = Map.of();
    assertThat(set(ON)).contains("Tiered storage is disabled");
  }

  @Test
  void turningItOffBeginsANewGenerationAndEpoch() {
    set(ON);
    assertThat(RemoteSegmentsTopic.generation(image, ID)).hasValue(0);
    set("remote.storage.enable=false remote.log.delete.on.disable=true");
    assertThat(RemoteSegmentsTopic.generation(image, ID)).isEmpty();
    set(ON);
    assertThat(RemoteSegmentsTopic.generation(image, ID)).hasValue(1);
    assertThat(image.partition(ID, 0).orElseThrow().leaderEpoch()).isEqualTo(8);
  }

  @Test
  void turningItOnAgainInAnotherSpellingKeepsTheGeneration() {
    set(ON);
    assertThat(set("remote.storage.enable=TRUE")).isEmpty();
    assertThat(RemoteSegmentsTopic.generation(image, ID)).hasValue(0);
  }

  @Test
  void theListOfSegmentsCannotInheritUncleanElections() {
    assertThat(RemoteSegmentsTopic.hasSafeSettings(Map.of("cleanup.policy", "compact"))).isFalse();
  }

  @Test
  void theListOfSegmentsCannotBeDeletedWhileATopicIsTiered() {
    Uuid list = new Uuid(6, 6);
    image =
        image.apply(
            new PresetTopic(RemoteSegmentsTopic.NAME, list, List.of(0))
                .create(
                    image,
                    1,
                    Map.of("cleanup.policy", "compact", Elections.UNCLEAN, "false"),
                    inherited));
    DeleteTopics deletion = new DeleteTopics(List.of(DeleteTopics.Named.byId(list)));
    assertThat(deletion.decide(image, 0).records()).hasSize(1);
    set(ON);
    assertThat(deletion.decide(image, 0).records()).isEmpty();
  }
}
