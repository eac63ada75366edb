package io.barnabas.metadata.cluster;

import static io.barnabas.metadata.Clusters.ofBrokers;
import static org.apache.kafka.clients.admin.FeatureUpdate.UpgradeType.SAFE_DOWNGRADE;
import static org.apache.kafka.clients.admin.FeatureUpdate.UpgradeType.UNKNOWN;
import static org.apache.kafka.clients.admin.FeatureUpdate.UpgradeType.UNSAFE_DOWNGRADE;
import static org.apache.kafka.clients.admin.FeatureUpdate.UpgradeType.UPGRADE;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.metadata.BalancerChange;
import io.barnabas.metadata.BalancerImage.Mark;
import io.barnabas.metadata.Cause;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.Features;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.MetadataRecord.FeatureRange;
import io.barnabas.metadata.TransactionTopic;
import io.barnabas.metadata.cluster.UpdateFeatures.Result;
import io.barnabas.metadata.cluster.UpdateFeatures.Update;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.FeatureUpdate.UpgradeType;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UpdateFeaturesTest {
  private static final String ELR = "eligible.leader.replicas.version";
  private static final int SELF = 1;

  private final ClusterImage bootstrapped = bootstrapped(ofBrokers(1));

  private final ClusterImage atLevelOne =
      bootstrapped.apply(
          List.of(
              new MetadataRecord.FeatureLevelSet(Features.RELEASE, (short) 1),
              new MetadataRecord.FeatureLevelSet(Features.SHARE_VERSION, (short) 0)));

  private static ClusterImage bootstrapped(ClusterImage image) {
    return image.apply(Features.bootstrapRecords(image));
  }

  private static Update update(String feature, int level, UpgradeType type) {
    return new Update(feature, (short) level, type);
  }

  private static Decision<Result> decide(ClusterImage image, Update... updates) {
    return new UpdateFeatures(SELF, List.of(updates), false).decide(image, 0);
  }

  @Test
  void aNewClusterHasWhatItsFirstControllerSupports() {
    assertThat(bootstrapped.features())
        .isEqualTo(
            Map.of(
                "metadata.version",
                (short) 33,
                ELR,
                (short) 1,
                "kraft.version",
                (short) 1,
                "group.version",
                (short) 1,
                "share.version",
                (short) 2,
                "streams.version",
                (short) 1,
                "transaction.version",
                (short) 2,
                Features.RELEASE,
                (short) 4));
    assertThat(Features.bootstrapRecords(bootstrapped)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "nope | 1 | UPGRADE | Local controller 1 does not support this feature.",
        "nope | 0 | SAFE_DOWNGRADE | Feature nope not found.",
        "metadata.version | 34 | UPGRADE | Local controller 1 only supports versions 33-33",
        "metadata.version | 32 | UNSAFE_DOWNGRADE | Local controller 1 only supports versions 33",
        "metadata.version | -1 | UPGRADE | A feature version cannot be less than 0.",
        "metadata.version | 33 | UNKNOWN | does not support the given upgrade type.",
        "transaction.version | 3 | UPGRADE | Local controller 1 only supports versions 0-2",
        "share.version | 3 | UPGRADE | Local controller 1 only supports versions 0-2",
      })
  void whatCannotBe(String feature, int level, UpgradeType type, String reason) {
    Decision<Result> decision =
        decide(bootstrapped, update(ELR, 1, UPGRADE), update(feature, level, type));
    assertThat(decision.records()).isEmpty();
    assertThat(decision.response().error()).isEqualTo(Errors.INVALID_UPDATE_VERSION);
    assertThat(decision.response().message())
        .get()
        .asString()
        .startsWith("Invalid update version %s for feature %s. ".formatted(level, feature))
        .contains(reason);
  }

  @Test
  void levelsGoDownOnlyIfThatIsSaid() {
    ClusterImage higher =
        bootstrapped.apply(List.of(new MetadataRecord.FeatureLevelSet(ELR, (short) 2)));
    assertThat(decide(higher, update(ELR, 1, UPGRADE)).response().message())
        .get()
        .asString()
        .contains("Can't downgrade the version of this feature without");
    for (UpgradeType down : List.of(SAFE_DOWNGRADE, UNSAFE_DOWNGRADE)) {
      assertThat(decide(higher, update(ELR, 1, down)).records())
          .containsExactly(new MetadataRecord.FeatureLevelSet(ELR, (short) 1));
    }
    assertThat(decide(higher, update(ELR, 1, UNKNOWN)).records()).isEmpty();
    ClusterImage without =
        bootstrapped.apply(List.of(new MetadataRecord.FeatureLevelSet(ELR, (short) 0)));
    assertThat(decide(without, update(ELR, 1, SAFE_DOWNGRADE)).response().message())
        .get()
        .asString()
        .contains("Can't downgrade to a newer version.");
    assertThat(decide(without, update(ELR, 1, UPGRADE)).records())
        .containsExactly(new MetadataRecord.FeatureLevelSet(ELR, (short) 1));
  }

  @Test
  void askingChangesNothingNorDoesWhatIsSoAlready() {
    ClusterImage without =
        bootstrapped.apply(List.of(new MetadataRecord.FeatureLevelSet(ELR, (short) 0)));
    Decision<Result> asked =
        new UpdateFeatures(SELF, List.of(update(ELR, 1, UPGRADE)), true).decide(without, 0);
    assertThat(asked.response()).isEqualTo(new Result(Errors.NONE, Optional.empty()));
    assertThat(asked.records()).isEmpty();
    assertThat(decide(bootstrapped, update(ELR, 1, UPGRADE)).records()).isEmpty();
  }

  @Test
  void everyNodeMustSupportIt() {
    List<FeatureRange> others = List.of(new FeatureRange("other", (short) 1, (short) 1));
    MetadataRecord.BrokerImage old =
        new MetadataRecord.BrokerImage(
            2, 9, new Uuid(1, 2), Optional.empty(), List.of(), List.of(), others, true, false);
    ClusterImage without =
        bootstrapped.apply(List.of(new MetadataRecord.FeatureLevelSet(ELR, (short) 0)));
    ClusterImage withBroker = without.apply(List.of(new MetadataRecord.BrokerRegistered(old)));
    assertThat(decide(withBroker, update(ELR, 1, UPGRADE)).response().message())
        .get()
        .asString()
        .contains("Broker 2 does not support this feature.");
    ClusterImage withController =
        without.apply(
            List.of(
                new MetadataRecord.ControllerRegistered(
                    new MetadataRecord.ControllerImage(
                        3,
                        new Uuid(1, 3),
                        List.of(),
                        List.of(new FeatureRange(ELR, (short) 2, (short) 3))))));
    assertThat(decide(withController, update(ELR, 1, UPGRADE)).response().message())
        .get()
        .asString()
        .contains("Controller 3 only supports versions 2-3");
  }

  @Test
  void theReleaseIsLeftAsLongAsItsMetadataCanBeRead() {
    ClusterImage upgraded = atLevelOne;
    Update down = update(Features.RELEASE, 0, SAFE_DOWNGRADE);
    ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, "t");
    ClusterImage newer =
        upgraded.apply(
            List.of(
                new MetadataRecord.TopicCreated("t", new Uuid(1, 2)),
                new MetadataRecord.ConfigChanged(
                    topic, "remote.storage.enable", Optional.of("false"))));
    assertThat(decide(newer, down).response().message().orElseThrow())
        .contains("of the topic t first: nodes of level 0 do not know them");
    ClusterImage back = upgraded.apply(decide(upgraded, down).records());
    assertThat(Features.release(back)).isZero();
    assertThat(back.features()).doesNotContainKey(Features.RELEASE);
    assertThat(decide(back, update(Features.RELEASE, 1, UPGRADE)).records())
        .contains(new MetadataRecord.FeatureLevelSet(Features.RELEASE, (short) 1));
  }

  @Test
  void transactionsAndStreamsGroupsComeAndGoWithTheRelease() {
    String feature = Features.TRANSACTION_VERSION;
    Update up = update(Features.RELEASE, 1, UPGRADE);
    Update down = update(Features.RELEASE, 0, SAFE_DOWNGRADE);
    ClusterImage back = atLevelOne.apply(decide(atLevelOne, down).records());
    assertThat(back.features()).doesNotContainKeys(feature, Features.STREAMS_VERSION);
    assertThat(decide(back, update(feature, 2, UPGRADE)).response().message().orElseThrow())
        .contains("Raise barnabas.version to 1 before transaction.version");
    assertThat(decide(back, up, update(feature, 1, UPGRADE)).records())
        .containsExactlyInAnyOrder(
            new MetadataRecord.FeatureLevelSet(Features.RELEASE, (short) 1),
            new MetadataRecord.FeatureLevelSet(Features.STREAMS_VERSION, (short) 1),
            new MetadataRecord.FeatureLevelSet(feature, (short) 1));
    assertThat(back.apply(decide(back, up).records()).features()).containsEntry(feature, (short) 2);
  }

  @Test
  void shareGroupsNeedTheirReleaseAndStayOffIfSwitchedOff() {
    String feature = Features.SHARE_VERSION;
    assertThat(decide(atLevelOne, update(feature, 1, UPGRADE)).response().message())
        .contains("Raise barnabas.version to 2 before share.version.");
    ClusterImage off =
        bootstrapped.apply(decide(bootstrapped, update(feature, 0, SAFE_DOWNGRADE)).records());
    assertThat(Features.shareVersion(off)).isZero();
    assertThat(decide(off, update(Features.RELEASE, 2, UPGRADE)).records()).isEmpty();
  }

  @Test
  void theLevelOfTheHistoryIsFinal() {
    assertThat(decide(atLevelOne, update(Features.RELEASE, 2, UPGRADE)).records())
        .containsExactly(
            new MetadataRecord.FeatureLevelSet(Features.RELEASE, (short) 2),
            new MetadataRecord.FeatureLevelSet(Features.SHARE_VERSION, (short) 2),
            new BalancerChange.Marked(Mark.UPGRADED, true).record());
    assertThat(
            decide(bootstrapped, update(Features.RELEASE, 1, SAFE_DOWNGRADE)).response().message())
        .get()
        .asString()
        .contains("may have records that nodes of level 1 cannot read");
  }

  @Test
  void theReleaseIsNotLeftAfterTransactions() {
    Update down = update(Features.RELEASE, 0, SAFE_DOWNGRADE);
    ClusterImage unfit =
        atLevelOne.apply(
            List.of(new MetadataRecord.TopicCreated(TransactionTopic.NAME, new Uuid(1, 2))));
    assertThat(TransactionTopic.existsWithUnsafeSettings(unfit)).isTrue();
    assertThat(decide(unfit, down).response().error()).isEqualTo(Errors.NONE);
    ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, TransactionTopic.NAME);
    ClusterImage used =
        unfit.apply(
            List.of(
                new MetadataRecord.ConfigChanged(topic, "cleanup.policy", Optional.of("compact"))));
    assertThat(TransactionTopic.find(used)).isPresent();
    assertThat(decide(used, down).response().message().orElseThrow())
        .contains("nodes of level 0 would take the offsets of aborted ones as committed");
  }

  @Test
  void theReleaseWaitsForEveryNode() {
    ClusterImage old =
        ofBrokers(1)
            .apply(
                List.of(
                    new MetadataRecord.FeatureLevelSet("metadata.version", (short) 33),
                    new MetadataRecord.ControllerRegistered(
                        new MetadataRecord.ControllerImage(
                            2,
                            new Uuid(3, 4),
                            List.of(),
                            List.of(
                                new FeatureRange("metadata.version", (short) 33, (short) 33))))));
    assertThat(decide(old, update(Features.RELEASE, 1, UPGRADE)).response().message().orElseThrow())
        .contains("Controller 2 does not support this feature.");
  }

  private static MetadataRecord oldController(int id) {
    return new MetadataRecord.ControllerRegistered(
        new MetadataRecord.ControllerImage(
            id,
            new Uuid(3, id),
            List.of(),
            List.of(new FeatureRange("metadata.version", (short) 33, (short) 33))));
  }

  @Test
  void anUnregisteredNodeIsNoLongerWaitedFor() {
    Update up = update(Features.RELEASE, 1, UPGRADE);
    ClusterImage three = ofBrokers(3).apply(List.of(oldController(3), oldController(4)));
    ClusterImage fenced =
        three.apply(
            List.of(
                new MetadataRecord.BrokerChanged(
                    3, epoch(three, 3), true, false, false, Cause.UNRECORDED)));
    assertThat(decide(fenced, up).response().message().orElseThrow()).contains("Controller 3");
    ClusterImage without = fenced.apply(new UnregisterBroker(3).decide(fenced, 0).records());
    assertThat(decide(without, up).response().message().orElseThrow()).contains("Controller 4");
    ClusterImage none = without.apply(new UnregisterBroker(4).decide(without, 0).records());
    assertThat(decide(none, up).response().error()).isEqualTo(Errors.NONE);
  }

  @Test
  void aBrokerThatWasAControllerIsNotWaitedFor() {
    ClusterImage image = ofBrokers(2).apply(List.of(oldController(2)));
    assertThat(decide(image, update(Features.RELEASE, 1, UPGRADE)).response().error())
        .isEqualTo(Errors.NONE);
  }

  private static long epoch(ClusterImage image, int broker) {
    return image.broker(broker).orElseThrow().epoch();
  }
}
