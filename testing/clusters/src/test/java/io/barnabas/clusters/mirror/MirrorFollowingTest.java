package io.barnabas.clusters.mirror;

import static io.barnabas.clusters.fixtures.MirroredPair.MIRROR;
import static io.barnabas.clusters.fixtures.MirroredPair.TOPIC;
import static io.barnabas.clusters.fixtures.MirroredPair.apply;
import static io.barnabas.clusters.fixtures.MirroredPair.creation;
import static io.barnabas.clusters.fixtures.MirroredPair.id;
import static io.barnabas.clusters.fixtures.MirroredPair.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.clusters.fixtures.MirroredPair;
import io.barnabas.clusters.fixtures.SimulatedCluster;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.MirrorStatus.Kind;
import io.barnabas.metadata.MirrorStatus.Note;
import io.barnabas.metadata.MirrorStop;
import io.barnabas.metadata.MirrorTopic.Phase;
import io.barnabas.metadata.SecurityImage;
import io.barnabas.metadata.topic.CreatePartitions;
import io.barnabas.metadata.topic.PartitionQuota;
import io.barnabas.mirror.commands.ChangeMirrorStatus;
import io.barnabas.mirror.commands.MirrorRequest;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class MirrorFollowingTest {
  private static final ConfigResource RESOURCE =
      new ConfigResource(ConfigResource.Type.TOPIC, TOPIC);

  @Test
  void offsetsAreClampedAndNeverTakeBackWhatAGroupHasReadHere() {
    MirroredPair.run(
        1,
        1,
        pair -> {
          write(pair.source(), 0, "a", "b", "c");
          pair.create();
          pair.heartbeat("moved", 0);
          pair.commit(pair.source(), "moved", 1, 0);
          pair.commit(pair.source(), "staying", 9, 0);
          pair.awaitCommitted("staying", "3@-1");
          pair.awaitNote(Kind.GROUP, "has members");
          assertThat(pair.committed("moved")).isEmpty();

          pair.heartbeat("moved", -1);
          pair.commit(pair.target(), "moved", 3, 0);
          pair.commit(pair.source(), "staying", 2, 0);
          pair.awaitCommitted("staying", "2@0");
          assertThat(pair.committed("moved")).isEqualTo("3@0");
        });
  }

  @Test
  void topicIdsAreKeptAndARecreatedTopicStopsUntilItsCopyIsDeleted() {
    MirroredPair.run(
        2,
        1,
        pair -> {
          write(pair.source(), 0, "first");
          pair.create();
          pair.awaitCopied(1);
          assertThat(id(pair.target())).isEqualTo(id(pair.source()));

          apply(pair.source(), new MetadataRecord.TopicDeleted(id(pair.source())));
          pair.source().createTopic(TOPIC, 1, 1);
          write(pair.source(), 0, "second", "third");
          pair.await("the stop", () -> !pair.topic().orElseThrow().stopped().isEmpty());
          assertThat(pair.topic().orElseThrow().stopped())
              .containsValue(new MirrorStop(MirrorStop.Reason.RECREATED, 1, -1));
          assertThat(pair.values()).containsExactly("first");

          copyAnew(pair);
          assertThat(id(pair.target())).isEqualTo(id(pair.source()));
          copyAnew(pair);
          assertThat(id(pair.target())).isNotEqualTo(id(pair.source()));
        });
  }

  private static void copyAnew(MirroredPair pair) throws IOException {
    apply(pair.target(), new MetadataRecord.TopicDeleted(id(pair.target())));
    pair.awaitPhase(Phase.COPYING);
    pair.awaitCopied(2);
    assertThat(pair.values()).containsExactly("second", "third");
  }

  @Test
  void aMirrorKeepsItsOwnClusterIdAndFollowsOnlyTheClusterThatItFirstReached() {
    MirroredPair.run(
        3,
        1,
        pair -> {
          pair.direct(creation(pair.target().bootstrapServers(), Map.of(), ".*"));
          pair.awaitNote(Kind.SOURCE, "this cluster's id");
          pair.direct(
              new MirrorRequest.Update(
                  MIRROR,
                  Optional.of(pair.source().bootstrapServers()),
                  Optional.empty(),
                  Optional.empty(),
                  Optional.empty()));
          pair.awaitPhase(Phase.COPYING);
          assertThat(pair.target().newest().clusterId()).isEqualTo(SimulatedCluster.ID);
          assertThat(pair.target().newest().mirrors().status(MIRROR).sourceClusterId())
              .hasValue(SimulatedCluster.OTHER_ID);

          MirroredPair.decide(
              pair.target(), new ChangeMirrorStatus(MIRROR, status -> status.ofCluster("earlier")));
          pair.source().createTopic("foreign", 1, 1);
          pair.awaitNote(Kind.SOURCE, "not to earlier");
          assertThat(pair.target().newest().topicByName("foreign")).isEmpty();
        });
  }

  @Test
  void aclsAndQuotasComeAlongAndMissingScramUsersAreListed() {
    MirroredPair.run(
        4,
        1,
        pair -> {
          AclBinding acl =
              new AclBinding(
                  new ResourcePattern(ResourceType.TOPIC, TOPIC, PatternType.LITERAL),
                  new AccessControlEntry(
                      "User:ann", "*", AclOperation.READ, AclPermissionType.ALLOW));
          apply(
              pair.source(),
              user("ann"),
              user("bob"),
              new MetadataRecord.AclAdded(new Uuid(1, 1), acl),
              new MetadataRecord.QuotaChanged(
                  new ClientQuotaEntity(Map.of("user", "ann")),
                  "producer_byte_rate",
                  Optional.of(1e6)));
          apply(pair.target(), user("bob"));
          pair.create();

          pair.awaitNote(Kind.USER, "SCRAM-SHA-256");
          assertThat(pair.notes(Kind.USER)).extracting(Note::subject).containsExactly("ann");
          SecurityImage security = pair.target().newest().security();
          assertThat(security.acls().values()).containsExactly(acl);
          assertThat(security.quotas()).isEqualTo(pair.source().newest().security().quotas());
        });
  }

  private static MetadataRecord user(String name) {
    byte[] key = new byte[32];
    return new MetadataRecord.ScramCredentialChanged(
        new MetadataRecord.ScramUser(name, ScramMechanism.SCRAM_SHA_256),
        Optional.of(new SecurityImage.StoredScramCredential(key, key, key, 4096)));
  }

  @Test
  void settingsAndPartitionsFollowButNotThoseOfReplicationAndTiering() {
    MirroredPair.run(
        5,
        3,
        pair -> {
          apply(
              pair.source(),
              setting("segment.ms", "5000"),
              setting("leader.replication.throttled.replicas", "*"),
              setting("local.retention.ms", "7"));
          pair.create();
          pair.awaitNote(Kind.SETTING, "this cluster's own");
          assertThat(pair.notes(Kind.SETTING))
              .extracting(Note::subject)
              .containsExactly("leader.replication.throttled.replicas", "local.retention.ms");
          assertThat(MirroredPair.partition(pair.target(), TOPIC).replicas()).hasSize(3);
          assertThat(pair.target().newest().configsOf(RESOURCE))
              .isEqualTo(Map.of("segment.ms", "5000", "retention.ms", "-1"));

          apply(pair.target(), setting("local.retention.ms", "9"));
          apply(
              pair.source(),
              new MetadataRecord.ConfigChanged(RESOURCE, "segment.ms", Optional.empty()));
          MirroredPair.decide(
              pair.source(),
              new CreatePartitions(
                  List.of(new CreatePartitions.Growth(TOPIC, 2, Optional.empty())),
                  false,
                  PartitionQuota.UNLIMITED));
          pair.promote(false);
          pair.awaitPhase(Phase.PROMOTED);
          assertThat(pair.target().newest().configsOf(RESOURCE))
              .isEqualTo(Map.of("local.retention.ms", "9", "retention.ms", "-1"));
          assertThat(pair.topic().orElseThrow().endOffsets()).containsExactly(0L, 0L);
        });
  }

  private static MetadataRecord setting(String name, String value) {
    return new MetadataRecord.ConfigChanged(RESOURCE, name, Optional.of(value));
  }

  @Test
  void anInvalidSourceOrPatternIsRefusedWithASentence() {
    MirroredPair.run(
        6,
        1,
        pair -> {
          assertThat(pair.ask(1, creation("n11", Map.of(), ".*")).errorMessage())
              .contains("HOST:PORT");
          assertThat(pair.ask(1, creation("n11:9092", Map.of(), "(")).errorMessage())
              .contains("not a valid regular");
          assertThat(pair.ask(1, new MirrorRequest.Pause(MIRROR)).errorMessage())
              .isEqualTo("There is no mirror move.");
        });
  }

  @Test
  void aPlannedPromotionWaitsForOffsetsThatAGroupWithMembersRefuses() {
    MirroredPair.run(
        7,
        1,
        pair -> {
          write(pair.source(), 0, "a", "b");
          pair.create();
          pair.heartbeat("moved", 0);
          pair.commit(pair.source(), "moved", 1, 0);
          pair.promote(false);
          pair.awaitNote(Kind.PROMOTION, "not complete");
          pair.heartbeat("moved", -1);
          pair.awaitPhase(Phase.PROMOTED);
          assertThat(pair.committed("moved")).isEqualTo("1@0");
        });
  }

  @Test
  void aTopicThatIsCopiedAfterAPromotionGetsItsAcls() {
    MirroredPair.run(
        8,
        1,
        pair -> {
          promoteWithAcl(pair);
          apply(pair.source(), new MetadataRecord.AclRemoved(new Uuid(1, 1)));
          addSecretTopic(pair);
          awaitBothAcls(pair);
          pair.awaitNote(Kind.ACL, "first promotion");
        });
  }

  @Test
  void aNewMirrorOfTheSameNameLeavesTheAclsOfPromotedTopics() {
    MirroredPair.run(
        9,
        1,
        pair -> {
          promoteWithAcl(pair);
          pair.direct(new MirrorRequest.Delete(MIRROR));
          addSecretTopic(pair);
          pair.direct(creation(pair.source().bootstrapServers(), Map.of(), "secret"));
          awaitBothAcls(pair);
        });
  }

  private static void promoteWithAcl(MirroredPair pair) {
    apply(pair.source(), new MetadataRecord.AclAdded(new Uuid(1, 1), denial(TOPIC)));
    pair.create();
    pair.promote(false);
    pair.awaitPhase(Phase.PROMOTED);
  }

  private static void addSecretTopic(MirroredPair pair) throws IOException {
    apply(pair.source(), new MetadataRecord.AclAdded(new Uuid(2, 2), denial("secret")));
    pair.source().createTopic("secret", 1, 1);
  }

  private static void awaitBothAcls(MirroredPair pair) {
    pair.await(
        "the new ACL",
        () -> pair.target().newest().security().acls().containsValue(denial("secret")));
    assertThat(pair.target().newest().security().acls()).containsValue(denial(TOPIC));
  }

  private static AclBinding denial(String topic) {
    return new AclBinding(
        new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL),
        new AccessControlEntry("User:ann", "*", AclOperation.READ, AclPermissionType.DENY));
  }
}
