package io.barnabas.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.metadata.BalancerImage.Mark;
import io.barnabas.metadata.BalancerImage.PartitionId;
import io.barnabas.metadata.ManagedMove.Pace;
import io.barnabas.metadata.recovery.IsrTrust;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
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

class RecordCodecTest {
  private static final Uuid ID = new Uuid(Long.MIN_VALUE, 2);
  private static final List<MetadataRecord> OF_FIRST_RELEASE =
      List.of(
          new MetadataRecord.TopicCreated("wörter", ID),
          new MetadataRecord.PartitionAdded(
              ID,
              300,
              new PartitionImage(List.of(1, 200, 3), List.of(3), -1, 7, Integer.MAX_VALUE)),
          new MetadataRecord.PartitionChanged(
              ID,
              0,
              new PartitionImage(
                  List.of(0, 2, 3),
                  List.of(ID, new Uuid(1, 2), PartitionImage.UNASSIGNED),
                  List.of(2),
                  List.of(0),
                  List.of(4),
                  List.of(3),
                  List.of(2, 0),
                  0,
                  1,
                  2,
                  List.of(),
                  IsrTrust.FULL.with(IsrTrust.Comparison.OLDER_FILES)),
              Causes.UNRECORDED),
          new MetadataRecord.LeadersChanged(
              ID,
              List.of(
                  new MetadataRecord.LeaderAndIsr(
                      0,
                      -1,
                      List.of(300),
                      List.of(0, 2),
                      0,
                      1,
                      IsrTrust.FULL.with(IsrTrust.Comparison.OLDER_FILES)),
                  new MetadataRecord.LeaderAndIsr(
                      128,
                      7,
                      List.of(7),
                      List.of(),
                      Integer.MAX_VALUE,
                      Integer.MAX_VALUE,
                      IsrTrust.FULL)),
              Causes.UNRECORDED),
          new MetadataRecord.TopicDeleted(ID),
          new MetadataRecord.ConfigChanged(
              new ConfigResource(ConfigResource.Type.TOPIC, "t"), "retention.ms", Optional.of("5")),
          new MetadataRecord.ConfigChanged(
              new ConfigResource(ConfigResource.Type.BROKER, ""), "x", Optional.empty()),
          new MetadataRecord.BrokerRegistered(
              new MetadataRecord.BrokerImage(
                  1,
                  Long.MAX_VALUE,
                  ID,
                  Optional.of("rack"),
                  List.of(
                      new MetadataRecord.Endpoint("PLAINTEXT", "PLAINTEXT", "localhost", 65_535)))),
          new MetadataRecord.BrokerRegistered(
              new MetadataRecord.BrokerImage(
                  2,
                  5,
                  ID,
                  Optional.empty(),
                  List.of(),
                  List.of(ID, new Uuid(8, 9)),
                  List.of(new MetadataRecord.FeatureRange("f", (short) 0, (short) 9)),
                  true,
                  false)),
          new MetadataRecord.BrokerRegistered(
              new MetadataRecord.BrokerImage(
                  3,
                  5,
                  ID,
                  Optional.empty(),
                  List.of(),
                  List.of(ID),
                  List.of(new MetadataRecord.FormerDirectory(new Uuid(8, 9), Long.MAX_VALUE)),
                  List.of(),
                  false,
                  false,
                  true,
                  List.of(ID),
                  List.of(ID, new Uuid(8, 9)))),
          new MetadataRecord.BrokerChanged(3, 7, true, false, false, Cause.UNRECORDED),
          new MetadataRecord.BrokerChanged(3, 7, false, true, false, Cause.UNRECORDED),
          new MetadataRecord.BrokerChanged(3, 7, false, false, true, Cause.UNRECORDED),
          new MetadataRecord.BrokerUnregistered(3, -1),
          new MetadataRecord.BrokerEpochsUsed(1L << 50),
          new MetadataRecord.ControllerRegistered(
              new MetadataRecord.ControllerImage(
                  4,
                  ID,
                  List.of(new MetadataRecord.Endpoint("A", "SSL", "::1", 1)),
                  List.of(new MetadataRecord.FeatureRange("g", (short) 1, (short) 2)))),
          new MetadataRecord.ControllerUnregistered(4),
          new MetadataRecord.ControllerActivated(4, Integer.MAX_VALUE),
          new MetadataRecord.AclAdded(
              ID,
              new AclBinding(
                  new ResourcePattern(ResourceType.TOPIC, "t", PatternType.PREFIXED),
                  new AccessControlEntry(
                      "User:ä", "10.0.0.0/8", AclOperation.READ, AclPermissionType.DENY))),
          new MetadataRecord.AclRemoved(ID),
          new MetadataRecord.QuotaChanged(
              new ClientQuotaEntity(entity()), "producer_byte_rate", Optional.of(0.1)),
          new MetadataRecord.QuotaChanged(
              new ClientQuotaEntity(Map.of("ip", "::1")), "rate", Optional.empty()),
          new MetadataRecord.ScramCredentialChanged(
              new MetadataRecord.ScramUser("u", ScramMechanism.SCRAM_SHA_512),
              Optional.of(
                  new SecurityImage.StoredScramCredential(
                      new byte[] {1}, new byte[] {2, 3}, new byte[0], 4096))),
          new MetadataRecord.ScramCredentialChanged(
              new MetadataRecord.ScramUser("u", ScramMechanism.SCRAM_SHA_256), Optional.empty()),
          new MetadataRecord.FeatureLevelSet("metadata.version", (short) 33),
          new MetadataRecord.ProducerIdsAllocated(1L << 40));

  private static final List<MetadataRecord> OF_TOKENS =
      List.of(
          new MetadataRecord.DelegationTokenChanged(
              "i", Optional.of(new DelegationTokenImage("o", "q", List.of("r"), 1, 2, 3))),
          new MetadataRecord.DelegationTokenChanged("i", Optional.empty()),
          new MetadataRecord.DelegationTokensUsed());

  private static final PartitionId MOVED = new PartitionId(new Uuid(1, 2), 3);

  private static final List<MetadataRecord> OF_BALANCER =
      Stream.of(
              new BalancerChange.Marked(new Mark(Mark.Kind.VOTER_CHOSEN, 4), true),
              new BalancerChange.Pinned(MOVED, true),
              new BalancerChange.MoveChanged(
                  MOVED,
                  Optional.of(
                      new ManagedMove(
                          List.of(1), List.of(2), Cause.UNRECORDED, 5, 6, new Pace(7, 8), 9))),
              new BalancerChange.Stalled(Optional.empty()))
          .map(BalancerChange::record)
          .toList();

  private static final List<MetadataRecord> OF_MIRRORS =
      List.of(
          MirrorChange.of(ID, MirrorTopic.copying("m", "t", ID).promotedAt(List.of(7L))).record(),
          MirrorChange.of(
                  "m",
                  MirrorStatus.NEW
                      .ofCluster("c")
                      .withNotes(List.of(new MirrorStatus.Note(MirrorStatus.Kind.USER, "u", "s"))))
              .record());

  private static final MetadataRecord DELETED =
      new MetadataRecord.DeletedTopicRemembered(new Uuid(1, 2));

  private static final List<MetadataRecord> ONE_OF_EACH =
      Stream.of(OF_FIRST_RELEASE, OF_TOKENS, OF_BALANCER, OF_MIRRORS, List.of(DELETED))
          .flatMap(List::stream)
          .toList();

  /** A client of any name, used by one user. */
  private static Map<String, String> entity() {
    Map<String, String> entity = new HashMap<>();
    entity.put(ClientQuotaEntity.USER, "u");
    entity.put(ClientQuotaEntity.CLIENT_ID, null);
    return entity;
  }

  @Test
  void everyKindOfMetadataRecordComesBackAsItWas() {
    assertThat(ONE_OF_EACH.stream().map(Object::getClass).distinct())
        .containsExactlyInAnyOrder(MetadataRecord.class.getPermittedSubclasses());
    assertThat(RecordCodec.decode(RecordCodec.encode(ONE_OF_EACH, Features.newestRelease())))
        .isEqualTo(ONE_OF_EACH);
  }

  @Test
  void theBytesOfAMetadataRecordNeverChange() {
    assertThat(
            RecordCodec.encode(
                List.of(new MetadataRecord.TopicCreated("a", new Uuid(1, 2))),
                Features.newestRelease()))
        .containsExactly(2, 1, 1, 0, 18, 1, 'a', 0, 0, 0, 0, 0, 0, 0, 1, 0, 0, 0, 0, 0, 0, 0, 2);
  }

  @Test
  void theRecordsOfTheBalancerHaveTheseBytesAndWaitForTheirLevel() {
    String partition = "0000000000000001" + "0000000000000002" + "03";
    assertThat(HexFormat.of().formatHex(RecordCodec.encode(OF_BALANCER, (short) 2)))
        .isEqualTo(
            "0204"
                + "160007"
                + "0005"
                + "00000004"
                + "01"
                + "160013"
                + "01"
                + partition
                + "01"
                + "160035"
                + "02"
                + partition
                + "01"
                + "0101"
                + "0102"
                + "00000000"
                + "05"
                + "0000000000000006"
                + "0000000000000007"
                + "08"
                + "0000000000000009"
                + "160002"
                + "0300");
    assertThat(Stream.of(Mark.Kind.values()).map(Mark.Kind::name))
        .startsWith("UPGRADED", "PAUSED", "MAINTENANCE", "FILLING", "VOTER_LOST", "VOTER_CHOSEN");
    assertThatThrownBy(() -> RecordCodec.encode(OF_BALANCER, (short) 1))
        .isInstanceOf(IllegalStateException.class);
  }

  @Test
  void whatTheBalancerRemembersHasTheseBytesAndWaitsForItsLevel() {
    Cause back = Cause.of(Cause.Type.PIN_RESTORED);
    List<MetadataRecord> records =
        Stream.of(
                new BalancerChange.Displaced(MOVED, List.of(2, 1)),
                new BalancerChange.VoterSilent(
                    3, Optional.of(new BalancerImage.Silence(new Uuid(1, 2), 9))),
                new BalancerChange.Marked(new Mark(Mark.Kind.VOTER_DUE, 3), true),
                new BalancerChange.Marked(new Mark(Mark.Kind.VOTER_INTERIM, 4), true),
                new BalancerChange.MoveChanged(
                    MOVED,
                    Optional.of(
                        new ManagedMove(List.of(1), List.of(2), back, 0, 0, new Pace(0, 0), 0))))
            .map(BalancerChange::record)
            .toList();
    String id = "0000000000000001" + "0000000000000002";
    assertThat(HexFormat.of().formatHex(RecordCodec.encode(records.subList(0, 4), (short) 3)))
        .isEqualTo(
            "0204"
                + ("18001504" + id + "03020201")
                + ("18001b050301" + id + "0000000000000009")
                + "18000700060000000301"
                + "18000700070000000401");
    assertThat(RecordCodec.decode(RecordCodec.encode(records, (short) 3))).isEqualTo(records);
    for (MetadataRecord record : records) {
      assertThatThrownBy(() -> RecordCodec.encode(List.of(record), (short) 2))
          .hasMessageContaining("may not be written at level 2");
    }
  }

  @Test
  void theRecordsOfTokensHaveTheseBytesAndWaitForTheirLevel() {
    assertThat(HexFormat.of().formatHex(RecordCodec.encode(OF_TOKENS, (short) 1)))
        .isEqualTo(
            "0203"
                + "140022016901016f0171010172000000000000000100000000000000020000000000000003"
                + "140003016900"
                + "150000");
    for (MetadataRecord metadataRecord : OF_TOKENS) {
      assertThatThrownBy(() -> RecordCodec.encode(List.of(metadataRecord), (short) 0))
          .hasMessageContaining("may not be written at level 0");
    }
  }

  @Test
  void brokersAreReadAsTheyWereWrittenBeforeTheirDisksWereTold() {
    byte[] changed = {2, 1, 9, 0, 14, 0, 0, 0, 3, 0, 0, 0, 0, 0, 0, 0, 7, 0, 1};
    assertThat(RecordCodec.decode(changed))
        .containsExactly(
            new MetadataRecord.BrokerChanged(3, 7, false, true, false, Cause.UNRECORDED));
    byte[] registered = new byte[5 + 34];
    registered[0] = 2;
    registered[1] = 1;
    registered[2] = 5;
    registered[4] = 34;
    registered[5 + 3] = 3;
    registered[5 + 11] = 7;
    registered[5 + 27] = 9;
    registered[5 + 32] = 1;
    assertThat(RecordCodec.decode(registered))
        .containsExactly(
            new MetadataRecord.BrokerRegistered(
                new MetadataRecord.BrokerImage(
                    3,
                    7,
                    new Uuid(0, 9),
                    Optional.empty(),
                    List.of(),
                    List.of(),
                    List.of(),
                    true,
                    false)));
  }

  @Test
  void anUnknownMetadataRecordIsRefusedByName() {
    assertThatThrownBy(() -> RecordCodec.decode(new byte[] {2, 1, 99, 0, 0}))
        .isInstanceOf(UnreadableMetadataException.class)
        .hasMessageContaining("kind 99, layout 0, is unknown to this release");
    assertThatThrownBy(() -> RecordCodec.decode(new byte[] {2, 1, 1, 4, 0}))
        .isInstanceOf(UnreadableMetadataException.class)
        .hasMessageContaining("layout 4");
    assertThatThrownBy(() -> RecordCodec.decode(new byte[] {3, 0}))
        .isInstanceOf(UnreadableMetadataException.class)
        .hasMessageContaining("format 2");
  }

  @Test
  void bytesCutAnywhereOrTooLongAreRefused() {
    byte[] whole = RecordCodec.encode(ONE_OF_EACH, Features.newestRelease());
    for (int length = 0; length <= whole.length + 1; length++) {
      byte[] wrong = Arrays.copyOf(whole, length);
      if (length != whole.length) {
        assertThatThrownBy(() -> RecordCodec.decode(wrong))
            .isInstanceOf(UnreadableMetadataException.class);
      }
    }
  }

  @Test
  void aHugeCountAllocatesNothing() {
    byte[] huge = {1, -1, -1, -1, -1, 7};
    assertThatThrownBy(() -> RecordCodec.decode(huge))
        .isInstanceOf(UnreadableMetadataException.class);
  }

  /** The sum is of what that release (commit 3c26858) makes of the same records. */
  @Test
  void nodesOfTheFirstReleaseReadWhatIsWrittenAtTheirLevel() throws NoSuchAlgorithmException {
    byte[] bytes = RecordCodec.encode(OF_FIRST_RELEASE, (short) 0);
    assertThat(HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes)))
        .isEqualTo("1947f2e794ee9e67204d3b6790a92cf035d10e799b36e980f2997df117dc5815");
  }
}
