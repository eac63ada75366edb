package io.barnabas.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.metadata.recovery.IsrTrust;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One number tells whether two nodes have the same image. */
class ImageDigestTest {
  private static final Uuid ID = new Uuid(1, 2);
  private static final PartitionImage STATE =
      new PartitionImage(
          List.of(1, 2),
          List.of(ID, ID),
          List.of(1),
          List.of(2),
          List.of(),
          List.of(2),
          List.of(),
          1,
          3,
          4,
          List.of(),
          IsrTrust.FULL);

  /** Nodes of two releases compare digests of one format: a change of this number needs another. */
  @Test
  void theDigestOfAStateNeverChangesInAFormat() {
    Random random = new Random(1);
    ClusterImage image = ClusterImage.empty("cluster");
    for (int i = 0; i < 300; i++) {
      image = image.apply(List.of(ImageCodecTest.randomRecord(random, image)));
    }
    assertThat(ImageDigest.FORMAT).isEqualTo((byte) 5);
    assertThat(image.digest()).isEqualTo(-7590101665019412959L);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void whateverHappenedItIsAsFromScratch(long seed) {
    Random random = new Random(seed);
    ClusterImage image = ClusterImage.empty("cluster");
    Set<Long> digests = new HashSet<>();
    for (int i = 0; i < 400; i++) {
      ClusterImage next = image.apply(List.of(ImageCodecTest.randomRecord(random, image)));
      assertThat(next.digest()).isEqualTo(ImageDigest.of(next));
      assertThat(next.digest() == image.digest())
          .isEqualTo(next.atVersion(0).equals(image.atVersion(0)));
      digests.add(next.digest());
      image = next;
    }
    assertThat(digests).hasSizeGreaterThan(250);
    ClusterImage read = ImageCodec.decode(ImageCodec.encode(image));
    assertThat(read.digest()).isEqualTo(image.digest());
  }

  @Test
  void noTwoOfTheseAreTheSame() {
    List<MetadataRecord> base = base();
    Set<Long> digests = new HashSet<>(Set.of(digest(base)));
    List<MetadataRecord> changes = changes();
    for (MetadataRecord change : changes) {
      ClusterImage image = ClusterImage.empty("cluster").apply(base).apply(List.of(change));
      assertThat(image.digest()).as(change.toString()).isEqualTo(ImageDigest.of(image));
      assertThat(digests.add(image.digest())).as(change.toString()).isTrue();
    }
    assertThat(digests.add(ClusterImage.empty("other").apply(base).digest())).isTrue();
  }

  @Test
  void itIsTheSameInEveryRelease() {
    assertThat(ClusterImage.empty("cluster").digest()).isEqualTo(0xbdd3200400d0be66L);
    assertThat(digest(base())).isEqualTo(0x57ddb06a2fd57f9aL);
  }

  @Test
  void theOrderOfWhatHappenedIsNoMatter() {
    List<MetadataRecord> base = base();
    List<MetadataRecord> reversed =
        List.of(base.get(7), base.get(6), base.get(0), base.get(3), base.get(1), base.get(2));
    List<MetadataRecord> ordered =
        List.of(base.get(0), base.get(1), base.get(2), base.get(3), base.get(6), base.get(7));
    assertThat(digest(reversed)).isEqualTo(digest(ordered));
  }

  private static long digest(List<MetadataRecord> records) {
    return ClusterImage.empty("cluster").apply(records).digest();
  }

  private static List<MetadataRecord> base() {
    return List.of(
        new MetadataRecord.TopicCreated("t", ID),
        new MetadataRecord.PartitionAdded(ID, 0, STATE),
        new MetadataRecord.ConfigChanged(Clusters.topicResource("t"), "a", Optional.of("1")),
        new MetadataRecord.BrokerRegistered(Clusters.broker(1, Optional.of("r"))),
        new MetadataRecord.FeatureLevelSet("f", (short) 1),
        new MetadataRecord.ControllerActivated(1, 1),
        acl("User:a"),
        new MetadataRecord.QuotaChanged(
            new ClientQuotaEntity(Map.of("user", "u")), "k", Optional.of(1.0)),
        credential(1));
  }

  private static MetadataRecord acl(String user) {
    return new MetadataRecord.AclAdded(
        ID,
        new AclBinding(
            new ResourcePattern(ResourceType.TOPIC, "t", PatternType.LITERAL),
            new AccessControlEntry(user, "*", AclOperation.ALL, AclPermissionType.ALLOW)));
  }

  private static MetadataRecord credential(int salt) {
    return new MetadataRecord.ScramCredentialChanged(
        new MetadataRecord.ScramUser("u", ScramMechanism.SCRAM_SHA_256),
        Optional.of(
            new SecurityImage.StoredScramCredential(
                new byte[] {(byte) salt}, new byte[] {2}, new byte[] {3}, 4096)));
  }

  private static List<MetadataRecord> changes() {
    ConfigResource topic = Clusters.topicResource("t");
    return List.of(
        new MetadataRecord.TopicDeleted(ID),
        new MetadataRecord.TopicCreated("s", new Uuid(1, 3)),
        new MetadataRecord.PartitionAdded(ID, 1, STATE),
        new MetadataRecord.LeadersChanged(
            ID,
            List.of(
                new MetadataRecord.LeaderAndIsr(0, 2, List.of(1), List.of(2), 3, 5, IsrTrust.FULL)),
            Causes.UNRECORDED),
        new MetadataRecord.LeadersChanged(
            ID,
            List.of(
                new MetadataRecord.LeaderAndIsr(0, 1, List.of(2), List.of(2), 3, 5, IsrTrust.FULL)),
            Causes.UNRECORDED),
        new MetadataRecord.LeadersChanged(
            ID,
            List.of(
                new MetadataRecord.LeaderAndIsr(0, 1, List.of(1), List.of(), 3, 5, IsrTrust.FULL)),
            Causes.UNRECORDED),
        new MetadataRecord.LeadersChanged(
            ID,
            List.of(
                new MetadataRecord.LeaderAndIsr(0, 1, List.of(1), List.of(2), 4, 5, IsrTrust.FULL)),
            Causes.UNRECORDED),
        new MetadataRecord.LeadersChanged(
            ID,
            List.of(
                new MetadataRecord.LeaderAndIsr(0, 1, List.of(1), List.of(2), 3, 6, IsrTrust.FULL)),
            Causes.UNRECORDED),
        new MetadataRecord.LeadersChanged(
            ID,
            List.of(
                new MetadataRecord.LeaderAndIsr(
                    0,
                    1,
                    List.of(1),
                    List.of(2),
                    3,
                    5,
                    IsrTrust.FULL.with(IsrTrust.Comparison.OLDER_FILES))),
            Causes.UNRECORDED),
        new MetadataRecord.ConfigChanged(topic, "a", Optional.of("2")),
        new MetadataRecord.ConfigChanged(topic, "a", Optional.empty()),
        new MetadataRecord.ConfigChanged(topic, "b", Optional.of("1")),
        new MetadataRecord.BrokerRegistered(Clusters.broker(1, Optional.of("s"))),
        new MetadataRecord.BrokerRegistered(Clusters.broker(2, Optional.of("r"))),
        new MetadataRecord.BrokerChanged(1, 1, true, false, false, Cause.UNRECORDED),
        new MetadataRecord.BrokerChanged(1, 1, false, true, false, Cause.UNRECORDED),
        new MetadataRecord.BrokerChanged(1, 1, false, false, true, Cause.UNRECORDED),
        new MetadataRecord.BrokerUnregistered(1, 1),
        new MetadataRecord.ControllerRegistered(
            new MetadataRecord.ControllerImage(1, ID, List.of(), List.of())),
        new MetadataRecord.ControllerActivated(1, 2),
        new MetadataRecord.ControllerActivated(2, 2),
        new MetadataRecord.FeatureLevelSet("f", (short) 2),
        new MetadataRecord.FeatureLevelSet("f", (short) 0),
        new MetadataRecord.FeatureLevelSet("g", (short) 1),
        new MetadataRecord.ProducerIdsAllocated(1),
        acl("User:b"),
        new MetadataRecord.AclRemoved(ID),
        new MetadataRecord.QuotaChanged(
            new ClientQuotaEntity(Map.of("user", "u")), "k", Optional.of(2.0)),
        new MetadataRecord.QuotaChanged(
            new ClientQuotaEntity(Map.of("user", "u")), "k", Optional.empty()),
        new MetadataRecord.QuotaChanged(
            new ClientQuotaEntity(Map.of("user", "v")), "k", Optional.of(1.0)),
        credential(2));
  }
}
