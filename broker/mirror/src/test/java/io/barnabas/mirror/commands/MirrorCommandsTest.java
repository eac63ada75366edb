package io.barnabas.mirror.commands;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.api.simulated.Images;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Command;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.Features;
import io.barnabas.metadata.ImageCodec;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.Mirror;
import io.barnabas.metadata.MirrorChange;
import io.barnabas.metadata.MirrorSource;
import io.barnabas.metadata.MirrorStatus;
import io.barnabas.metadata.MirrorStop;
import io.barnabas.metadata.MirrorTopic;
import io.barnabas.metadata.MirrorTopic.MirrorGap;
import io.barnabas.metadata.MirrorTopic.OffsetChoice;
import io.barnabas.metadata.MirrorTopic.Phase;
import io.barnabas.metadata.MirrorTopic.Promotion;
import io.barnabas.metadata.MirrorsImage.MirroredGroup;
import io.barnabas.metadata.RecordCodec;
import io.barnabas.metadata.ReleaseLevels;
import io.barnabas.metadata.security.CreateAcls;
import io.barnabas.metadata.settings.GroupBounds;
import io.barnabas.metadata.settings.ShareGroupSettings;
import io.barnabas.metadata.settings.TieredTopicSettings;
import io.barnabas.metadata.topic.CreatePartitions;
import io.barnabas.metadata.topic.PartitionQuota;
import io.barnabas.metadata.topic.TopicDefaults;
import io.barnabas.reports.mirror.MirrorPartition.Gap;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class MirrorCommandsTest {
  private static final Uuid ID = new Uuid(5, 5);
  private static final Mirror MIRROR =
      new Mirror("m", new MirrorSource("n1:1", Map.of("password", "p")), ".*", 0, true, false);

  private final Supplier<Uuid> ids = Images.ids(9);
  private ClusterImage image =
      Images.ofBrokers(1)
          .apply(List.of(new MetadataRecord.FeatureLevelSet(Features.RELEASE, (short) 2)));

  /** Also checks that a snapshot has the same state and digest. */
  private <A> A decide(Command<A> command) {
    Decision<A> decision = command.decide(image, 1_000);
    image = image.apply(decision.records());
    ClusterImage read = ImageCodec.decode(ImageCodec.encode(image));
    assertThat(read.mirrors()).isEqualTo(image.mirrors());
    assertThat(read.digest()).isEqualTo(image.digest());
    return decision.response();
  }

  private void direct(MirrorRequest request) {
    assertThat(MirrorRequest.in(request.addTo(new AlterPartitionReassignmentsRequestData())))
        .hasValue(request);
    decide(new ApplyMirrorRequest(request));
  }

  private void assertRefused(MirrorRequest request, String part) {
    assertThatThrownBy(() -> direct(request))
        .isInstanceOf(InvalidRequestException.class)
        .hasMessageContaining(part);
  }

  private List<MirrorStatus.Note> follow(String topic) {
    return decide(
        new FollowTopics(
            "m",
            List.of(new FollowTopics.SourceTopic(topic, ID, List.of(3), Optional.empty())),
            Images.DEFAULTS,
            false,
            ids));
  }

  /** Follows a topic on nodes that have a store and tier new copies. Returns its settings. */
  private Map<String, String> followTiered(String topic, Map<String, String> settings) {
    var source =
        new FollowTopics.SourceTopic(topic, Uuid.ZERO_UUID, List.of(3), Optional.of(settings));
    var defaults = new TopicDefaults(1, 1, Map.of(TieredTopicSettings.SYSTEM_ENABLE, "true"));
    decide(new FollowTopics("m", List.of(source), defaults, true, ids));
    return image.configsOf(Images.topicResource(topic));
  }

  private MirrorTopic topic() {
    return image.mirrors().topic(ID).orElseThrow();
  }

  @BeforeEach
  void create() {
    direct(new MirrorRequest.Create(MIRROR));
    follow("t");
  }

  private void finalizeUpgrade() {
    var level = new MetadataRecord.FeatureLevelSet(Features.RELEASE, ReleaseLevels.MIRROR_MEMORY);
    image = image.apply(List.of(level));
  }

  private static MirrorRequest promotion(boolean isForced, OffsetChoice choice) {
    return new MirrorRequest.Promote("m", List.of("t"), isForced, false, choice);
  }

  @Test
  void aChoiceOfOffsetsNeedsItsLevelAndLastsUntilThePromotionIsCalledOff() {
    assertRefused(promotion(false, OffsetChoice.RESTORE), "need level 4");
    finalizeUpgrade();
    assertRefused(promotion(false, OffsetChoice.KEEP), "needs --force");
    direct(promotion(false, OffsetChoice.DEFAULT));
    direct(promotion(false, OffsetChoice.RESTORE));
    direct(promotion(false, OffsetChoice.DEFAULT));
    assertThat(topic().offsetChoice()).isEqualTo(OffsetChoice.RESTORE);
    direct(new MirrorRequest.CancelPromotion("m"));
    assertThat(topic().offsetChoice()).isEqualTo(OffsetChoice.DEFAULT);
  }

  @Test
  void aGapThatIsReportedAgainCountsOnceAndWaitsForItsLevel() {
    finalizeUpgrade();
    for (Gap gap : List.of(new Gap(10, 20), new Gap(8, 22), new Gap(30, 35))) {
      decide(new StoreGaps(Map.of(ID, Map.of(0, gap))));
    }
    assertThat(topic().gap(0)).isEqualTo(new MirrorGap(30, 35, 15));
    List<MetadataRecord> records = List.of(MirrorChange.of(ID, topic()).record());
    assertThatThrownBy(() -> RecordCodec.encode(records, (short) 3))
        .hasMessageContaining("may not be written at level 3");
  }

  @Test
  void resumingRetriesAPartitionThatAGapHasStopped() {
    stop(MirrorStop.Reason.DELETED_BEFORE_COPIED);
    direct(new MirrorRequest.Resume("m"));
    assertThat(topic().stopped()).isEmpty();
  }

  private void stop(MirrorStop.Reason reason) {
    var stopped = topic().withStopped(Map.of(0, new MirrorStop(reason, 3, 5)));
    image = image.apply(List.of(MirrorChange.of(ID, stopped).record()));
  }

  @Test
  void theOffsetsOfGroupsWaitForTheirLevelAndGoWithTheirMirror() {
    var offset = new MirroredGroup.Offset(ID, 0, 7, 1, "text");
    var group = MirroredGroup.EMPTY.withOffsets(List.of(offset), List.of(offset), 9);
    assertThat(decide(new StoreGroupOffsets("m", Map.of("g", group)))).isFalse();
    finalizeUpgrade();
    decide(new StoreGroupOffsets("m", Map.of("g", group)));
    assertThat(image.mirrors().sourceOffset("g", ID, 0)).hasValue(7);

    image = image.apply(List.of(new MetadataRecord.TopicDeleted(ID)));
    direct(new MirrorRequest.Delete("m"));
    assertThat(image.mirrors().groups()).isEmpty();
  }

  @Test
  void aGroupGetsTheSettingsThatAreValidHereAlsoBeforeTheUpgradeIsFinalized() {
    Map<String, String> there =
        Map.of(
            ShareGroupSettings.DEAD_LETTER_TOPIC, "dlq.jobs",
            ShareGroupSettings.DELIVERY_LIMIT, "1000");

    assertThat(
            decide(
                new FollowGroupSettings("m", Map.of("g", there), Set.of(), GroupBounds.DEFAULTS)))
        .singleElement()
        .matches(note -> note.sentence().contains(ShareGroupSettings.DELIVERY_LIMIT));
    assertThat(image.configsOf(new ConfigResource(ConfigResource.Type.GROUP, "g")))
        .containsOnlyKeys(ShareGroupSettings.DEAD_LETTER_TOPIC);
    assertThat(image.mirrors().groups()).isEmpty();
  }

  @Test
  void mistakesAreRefusedAndRepetitionsAreNot() {
    direct(new MirrorRequest.Create(MIRROR));
    direct(new MirrorRequest.Delete("gone"));
    assertRefused(new MirrorRequest.Create(MIRROR.paused(true)), "exists already");
    assertRefused(new MirrorRequest.Delete("m"), "read-only topics");
    assertRefused(new MirrorRequest.Promote("m", List.of("t", "u"), true), "no topic u");
    assertRefused(
        new MirrorRequest.Update(
            "m", Optional.of("n2:1"), Optional.empty(), Optional.empty(), Optional.of(5L)),
        "another address");
    var growth = new CreatePartitions.Growth("t", 2, Optional.empty());
    assertThat(
            decide(new CreatePartitions(List.of(growth), false, PartitionQuota.UNLIMITED))
                .getFirst()
                .error())
        .isEqualTo(Errors.POLICY_VIOLATION);
    image = Images.ofBrokers(1);
    assertRefused(new MirrorRequest.Create(MIRROR), "level 2");
  }

  @Test
  void aCopyWithUnknownSettingsKeepsAllAndALocalTopicIsLeftAlone() {
    assertThat(image.configsOf(Images.topicResource("t"))).containsEntry("retention.ms", "-1");
    image = Images.withTopic(image, "own", 1);
    long before = image.digest();
    assertThat(follow("own")).hasSize(1);
    assertThat(image.digest()).isEqualTo(before);
  }

  @Test
  void newCopiesAreTieredUnlessTheyAreCompacted() {
    assertThat(followTiered("events", Map.of())).isEqualTo(Map.of("remote.storage.enable", "true"));
    assertThat(followTiered("table", Map.of("cleanup.policy", "compact")))
        .isEqualTo(Map.of("cleanup.policy", "compact"));
  }

  @Test
  void aCompressionLevelFollowsOnceTheClusterStoresIt() {
    Map<String, String> tuned = Map.of("compression.zstd.level", "6", "segment.ms", "7000");
    assertThat(MirrorRules.whyLeftOut("compression.zstd.level", "6")).isEmpty();
    followTiered("events", Map.of());
    assertThat(followTiered("events", tuned))
        .containsEntry("segment.ms", "7000")
        .doesNotContainKey("compression.zstd.level");
    image = image.apply(List.of(new MetadataRecord.FeatureLevelSet(Features.RELEASE, (short) 3)));
    assertThat(followTiered("events", tuned)).containsAllEntriesOf(tuned);
  }

  @Test
  void aCopyThatCannotBeCompactedKeepsAllAndTakesTheOtherSettings() {
    followTiered("events", Map.of("retention.ms", "1000"));
    Map<String, String> compacted =
        Map.of("cleanup.policy", "compact", "retention.ms", "5", "segment.ms", "7000");
    assertThat(followTiered("events", compacted))
        .containsAllEntriesOf(MirrorRules.KEEPS_ALL)
        .containsEntry("segment.ms", "7000");
  }

  @Test
  void aPromotionIsNotCompletedAfterASettingHasChanged() {
    var completion = new AdvancePromotion(image, Map.of(ID, topic().promotedAt(List.of(7L))));
    var change =
        new MetadataRecord.ConfigChanged(
            Images.topicResource("t"), "retention.ms", Optional.of("1"));
    image = image.apply(List.of(change));
    assertThat(decide(completion)).isFalse();
  }

  @Test
  void aCancelledPromotionIsNotCompletedByAStepThatWasPlannedBefore() {
    direct(new MirrorRequest.Promote("m", List.of("t"), false));
    decide(
        new AdvancePromotion(
            image, Map.of(ID, topic().withPhase(Phase.SEALED, Promotion.PLANNED))));
    var completion = new AdvancePromotion(image, Map.of(ID, topic().promotedAt(List.of(7L))));
    direct(new MirrorRequest.CancelPromotion("m"));
    assertThat(decide(completion)).isFalse();
    assertThat(topic().phase()).isEqualTo(Phase.COPYING);
  }

  @Test
  void aWaiverOfMissedTombstonesLastsUntilItsPromotionIsCancelled() {
    var plain = new MirrorRequest.Promote("m", List.of("t"), false);
    direct(new MirrorRequest.Promote("m", List.of("t"), false, true));
    direct(plain);
    decide(new MarkEmptyAtSource(Map.of(ID, Set.of(0))));
    assertThat(topic().ignoresMissedTombstones()).isTrue();
    assertThat(topic().beginsAtZero(0)).isTrue();

    direct(new MirrorRequest.CancelPromotion("m"));
    direct(plain);
    assertThat(topic().ignoresMissedTombstones()).isFalse();
    assertThat(topic().beginsAtZero(0)).isTrue();
  }

  @Test
  void resumingRetriesAnInvalidBatchAndOutdatesItsStop() {
    var stop =
        new StopPartitions(
            List.of(
                new StopPartitions.Found(
                    new TopicIdPartition(ID, 0, "t"),
                    MirrorEpochs.firstEpochOfNextEra(3),
                    new MirrorStop(MirrorStop.Reason.INVALID_BATCH, 4, -1))));
    assertThat(decide(stop)).hasSize(1);
    assertRefused(new MirrorRequest.Promote("m", List.of("t"), false), "stopped partitions");
    direct(new MirrorRequest.Resume("m"));
    assertThat(decide(stop)).isEmpty();
    assertThat(topic().stopped()).isEmpty();
  }

  @Test
  void aTransactionWhoseMarkerWasMissedIsAbortedOnlyOnRequest() {
    finalizeUpgrade();
    var stop = new MirrorStop(MirrorStop.Reason.MARKER_MISSED, 4, 0);
    var found =
        new StopPartitions.Found(
            new TopicIdPartition(ID, 0, "t"), MirrorEpochs.firstEpochOfNextEra(3), stop);
    assertThat(decide(new StopPartitions(List.of(found)))).hasSize(1);
    var forced = new MirrorRequest.Promote("m", List.of("t"), true);
    var carrier = forced.keepingUnresolved().addTo(new AlterPartitionReassignmentsRequestData());
    assertRefused(MirrorRequest.in(carrier).orElseThrow(), "--abort-unresolved");

    // This is also what an earlier release's command sends for --abort-unresolved.
    direct(forced);
    assertThat(topic().isForced()).isTrue();
    direct(forced.keepingUnresolved());
  }

  @Test
  void onlyCopiedAclsAreRemovedAndNoneOnTheClusterIsCopied() {
    AclBinding own = acl(ResourceType.TOPIC, "own");
    AclBinding copied = acl(ResourceType.GROUP, "g");
    decide(new CreateAcls(List.of(own), ids));
    assertThat(
            decide(
                new FollowAcls(
                    "m",
                    List.of(own, copied, acl(ResourceType.CLUSTER, "kafka-cluster")),
                    _ -> true,
                    ids)))
        .hasSize(1);
    assertThat(image.security().acls().values()).containsExactlyInAnyOrder(own, copied);
    decide(new FollowAcls("m", List.of(), _ -> true, ids));
    assertThat(image.security().acls().values()).containsExactly(own);
  }

  private static AclBinding acl(ResourceType type, String name) {
    return new AclBinding(
        new ResourcePattern(type, name, PatternType.LITERAL),
        new AccessControlEntry("User:u", "*", AclOperation.ALL, AclPermissionType.ALLOW));
  }

  @Test
  void aQuotaThatWasChangedHereNoLongerFollows() {
    String key = "producer_byte_rate";
    var ann = new ClientQuotaEntity(Map.of("user", "ann"));
    var others = new ClientQuotaEntity(Collections.singletonMap("user", null));
    decide(new FollowQuotas("m", Map.of(ann, Map.of(key, 1.0), others, Map.of(key, 1.0))));
    assertThat(image.security().quotas()).hasSize(2);
    image = image.apply(List.of(new MetadataRecord.QuotaChanged(ann, key, Optional.of(2.0))));
    assertThat(decide(new FollowQuotas("m", Map.of(ann, Map.of(key, 3.0))))).hasSize(1);
    assertThat(image.security().quotas()).isEqualTo(Map.of(ann, Map.of(key, 2.0)));
  }

  @Test
  void theStoredOrdinalsNeverChange() {
    assertThat(Arrays.toString(Phase.values())).startsWith("[COPYING, SEALED, PROMOTED");
    assertThat(Arrays.toString(Promotion.values())).startsWith("[NONE, PLANNED, FORCED");
    assertThat(Arrays.toString(MirrorStop.Reason.values()))
        .startsWith("[TRUNCATED, RECREATED, DELETED_BEFORE_COPIED, INVALID_BATCH, MARKER_MISSED");
    assertThat(Arrays.toString(MirrorStatus.Kind.values()))
        .startsWith("[SOURCE, PROMOTION, LATE_WRITE, TOPIC, SETTING, GROUP, ACL, QUOTA, USER");
  }
}
