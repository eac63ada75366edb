package io.barnabas.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.metadata.BalancerImage.Mark;
import io.barnabas.metadata.BalancerImage.PartitionId;
import io.barnabas.metadata.recovery.IsrTrust;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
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

class ImageCodecTest {
  private static final List<ConfigResource.Type> CONFIGURED =
      List.of(ConfigResource.Type.TOPIC, ConfigResource.Type.BROKER);

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void anImageComesBackAsItWas(long seed) {
    ClusterImage image = randomImage(new Random(seed), 300);
    byte[] bytes = ImageCodec.encode(image);
    ClusterImage decoded = ImageCodec.decode(bytes);
    assertThat(decoded).isEqualTo(image);
    assertThat(ImageCodec.encode(decoded)).isEqualTo(bytes);
  }

  @Test
  void anImageToWhichNothingHappenedComesBack() {
    ClusterImage image = ClusterImage.empty("cluster");
    assertThat(ImageCodec.decode(ImageCodec.encode(image))).isEqualTo(image);
  }

  @Test
  void theRandomImagesUseAllThatAnImageHas() throws ReflectiveOperationException {
    ClusterImage image = randomImage(new Random(1), 300);
    ClusterImage empty = ClusterImage.empty("");
    for (RecordComponent component : ClusterImage.class.getRecordComponents()) {
      assertThat(component.getAccessor().invoke(image))
          .as(component.getName())
          .isNotEqualTo(component.getAccessor().invoke(empty));
    }
  }

  @Test
  void bytesCutAnywhereOrTooLongAreRefused() {
    byte[] whole = ImageCodec.encode(randomImage(new Random(9), 40));
    for (int length = 0; length <= whole.length + 1; length++) {
      byte[] wrong = Arrays.copyOf(whole, length);
      if (length != whole.length) {
        assertThatThrownBy(() -> ImageCodec.decode(wrong))
            .isInstanceOf(UnreadableMetadataException.class);
      }
    }
  }

  @Test
  void aSnapshotOfALaterFormatIsRefused() {
    byte[] later = ImageCodec.encode(ClusterImage.empty("cluster"));
    later[0] = 2;
    assertThatThrownBy(() -> ImageCodec.decode(later))
        .isInstanceOf(UnreadableMetadataException.class)
        .hasMessageContaining("format 2");
  }

  @Test
  void metadataRecordsThatContradictEachOtherAreRefused() {
    MetadataRecord orphan =
        new MetadataRecord.PartitionAdded(
            new Uuid(1, 1), 0, new PartitionImage(List.of(1), List.of(1), 1, 0, 0));
    RecordOutput out = new RecordOutput();
    out.count(1);
    out.int64(7);
    out.string("cluster");
    out.blob(RecordCodec.encode(List.of(orphan), Features.newestRelease()));
    assertThatThrownBy(() -> ImageCodec.decode(out.toByteArray()))
        .isInstanceOf(UnreadableMetadataException.class)
        .hasMessageContaining("is inconsistent");
  }

  private static ClusterImage randomImage(Random random, int batches) {
    ClusterImage image = ClusterImage.empty("cluster-" + random.nextInt());
    for (int i = 0; i < batches; i++) {
      image = image.apply(List.of(randomRecord(random, image)));
      image = image.apply(List.of(randomBalancerChange(random, image).record()));
    }
    for (TopicImage topic : image.topics().values()) {
      MirrorTopic copy = MirrorTopic.copying("m", topic.name(), topic.id());
      image = image.apply(List.of(MirrorChange.of(topic.id(), copy).record()));
    }
    return image.apply(
        List.of(
            new MetadataRecord.FeatureLevelSet(Features.RELEASE, Features.newestRelease()),
            new MetadataRecord.DeletedTopicRemembered(new Uuid(9, random.nextLong()))));
  }

  private static BalancerChange randomBalancerChange(Random random, ClusterImage image) {
    List<Uuid> topics = new ArrayList<>(image.topics().keySet());
    PartitionId id =
        new PartitionId(
            topics.isEmpty() ? Uuid.ZERO_UUID : topics.get(random.nextInt(topics.size())),
            random.nextInt(3));
    Cause cause = Cause.of(Cause.Type.BROKER_FILL, random.nextInt(9));
    boolean isSet = random.nextInt(3) > 0;
    return switch (random.nextInt(topics.isEmpty() ? 3 : 6)) {
      case 0 -> new BalancerChange.Marked(new Mark(Mark.Kind.FILLING, random.nextInt(9)), isSet);
      case 1 -> new BalancerChange.Stalled(Optional.of(cause).filter(_ -> isSet));
      case 2 ->
          new BalancerChange.VoterSilent(
              random.nextInt(3),
              Optional.of(new BalancerImage.Silence(id.topicId(), 5)).filter(_ -> isSet));
      case 3 -> new BalancerChange.Pinned(id, isSet);
      case 4 -> new BalancerChange.Displaced(id, List.of(random.nextInt(9)));
      default -> {
        ManagedMove.Pace pace = new ManagedMove.Pace(random.nextInt(9), random.nextInt(2));
        ManagedMove move =
            new ManagedMove(List.of(1), List.of(2), cause, 0, 9, pace, random.nextInt(3) - 1);
        yield new BalancerChange.MoveChanged(id, Optional.of(move).filter(_ -> isSet));
      }
    };
  }

  @Test
  void theOldestDeletedTopicIsForgottenFirstAlsoAfterASnapshot() {
    List<MetadataRecord> records = new ArrayList<>();
    for (int i = ClusterImage.MAX_DELETED_TOPICS; i > 0; i--) {
      records.add(new MetadataRecord.DeletedTopicRemembered(new Uuid(7, i)));
    }
    records.add(records.getLast());
    records.add(new MetadataRecord.FeatureLevelSet(Features.RELEASE, ReleaseLevels.DELETED_TOPICS));
    ClusterImage full =
        ImageCodec.decode(ImageCodec.encode(ClusterImage.empty("c").apply(records)));

    ClusterImage next =
        full.apply(List.of(new MetadataRecord.DeletedTopicRemembered(new Uuid(8, 8))));

    assertThat(next.deletedTopics()).hasSize(ClusterImage.MAX_DELETED_TOPICS);
    assertThat(full.deletedTopics().minusAll(next.deletedTopics()))
        .containsExactly(new Uuid(7, ClusterImage.MAX_DELETED_TOPICS));
    assertThat(next.digest()).isEqualTo(ImageDigest.of(next));
  }

  @Test
  void theBalancerAndMirrorsForgetADeletedTopic() {
    ClusterImage image = randomImage(new Random(1), 300);
    assertThat(image.balancer().hasMoves()).isTrue();
    ClusterImage emptied =
        image.apply(
            image.topics().keySet().stream()
                .<MetadataRecord>map(MetadataRecord.TopicDeleted::new)
                .toList());
    assertThat(emptied.balancer().hasMoves()).isFalse();
    assertThat(emptied.balancer().pinned()).isEmpty();
    assertThat(emptied.mirrors().topics()).isEmpty();
    assertThat(emptied.digest()).isEqualTo(ImageDigest.of(emptied));
  }

  static MetadataRecord randomRecord(Random random, ClusterImage image) {
    List<Uuid> topics = new ArrayList<>(image.topics().keySet());
    int kind = random.nextInt(11);
    if (topics.isEmpty() || kind == 0) {
      Uuid id = new Uuid(random.nextLong(), random.nextLong());
      return new MetadataRecord.TopicCreated("topic-" + id, id);
    }
    Uuid topic = topics.get(random.nextInt(topics.size()));
    return switch (kind) {
      case 1 ->
          random.nextInt(3) == 0
              ? new MetadataRecord.TopicDeleted(topic)
              : put(image, topic, random.nextInt(20), random);
      case 2 -> put(image, topic, random.nextInt(1 << 20), random);
      case 3 ->
          new MetadataRecord.ConfigChanged(
              new ConfigResource(CONFIGURED.get(random.nextInt(2)), "r" + random.nextInt(9)),
              "setting-" + random.nextInt(5),
              random.nextBoolean() ? Optional.of("välue " + random.nextInt()) : Optional.empty());
      case 4 -> new MetadataRecord.BrokerRegistered(randomBroker(random));
      case 5 ->
          new MetadataRecord.FeatureLevelSet("f" + random.nextInt(5), (short) random.nextInt(4));
      case 6 ->
          new MetadataRecord.ControllerRegistered(
              new MetadataRecord.ControllerImage(
                  random.nextInt(9),
                  new Uuid(random.nextLong(), random.nextLong()),
                  List.of(),
                  List.of()));
      case 7 ->
          new MetadataRecord.ControllerActivated(
              random.nextInt(9), image.activeController().epoch() + 1);
      case 8 -> randomSecurity(random);
      case 9 ->
          new MetadataRecord.ScramCredentialChanged(
              new MetadataRecord.ScramUser("u" + random.nextInt(3), ScramMechanism.SCRAM_SHA_256),
              Optional.of(
                  new SecurityImage.StoredScramCredential(
                      new byte[] {(byte) random.nextInt()}, new byte[2], new byte[3], 4096)));
      default -> new MetadataRecord.ProducerIdsAllocated(random.nextLong());
    };
  }

  private static MetadataRecord put(ClusterImage image, Uuid topic, int partition, Random random) {
    return image
        .partition(topic, partition)
        .<MetadataRecord>map(before ->
            new MetadataRecord.PartitionChanged(
                topic,
                partition,
                new PartitionImage(
                    before.replicas(),
                    List.of(new Uuid(1, random.nextLong())),
                    List.of(),
                    before.replicas(),
                    List.of(1),
                    List.of(2),
                    List.of(3),
                    -1,
                    before.leaderEpoch() + 1,
                    before.partitionEpoch() + 1,
                    List.of(),
                    random.nextBoolean()
                        ? IsrTrust.FULL.with(IsrTrust.Comparison.OLDER_FILES)
                        : IsrTrust.FULL),
                Causes.UNRECORDED))
        .orElseGet(
            () -> new MetadataRecord.PartitionAdded(topic, partition, randomPartition(random)));
  }

  private static MetadataRecord randomSecurity(Random random) {
    return random.nextBoolean()
        ? new MetadataRecord.QuotaChanged(
            new ClientQuotaEntity(Map.of("user", "u" + random.nextInt(3))),
            "k" + random.nextInt(3),
            random.nextInt(3) == 0 ? Optional.empty() : Optional.of(random.nextDouble()))
        : new MetadataRecord.AclAdded(
            new Uuid(1, random.nextInt(5)),
            new AclBinding(
                new ResourcePattern(
                    ResourceType.TOPIC, "t" + random.nextInt(5), PatternType.LITERAL),
                new AccessControlEntry("User:a", "*", AclOperation.ALL, AclPermissionType.ALLOW)));
  }

  private static PartitionImage randomPartition(Random random) {
    List<Integer> replicas = random.ints(1 + random.nextInt(5), 0, 1 << 30).boxed().toList();
    return new PartitionImage(
        replicas,
        replicas.subList(0, random.nextInt(replicas.size() + 1)),
        random.nextBoolean() ? replicas.getFirst() : -1,
        random.nextInt(1_000),
        random.nextInt(1_000));
  }

  private static MetadataRecord.BrokerImage randomBroker(Random random) {
    return new MetadataRecord.BrokerImage(
        random.nextInt(9),
        random.nextLong(),
        new Uuid(random.nextLong(), random.nextLong()),
        random.nextBoolean() ? Optional.of("rack-" + random.nextInt()) : Optional.empty(),
        List.of(
            new MetadataRecord.Endpoint(
                "L" + random.nextInt(), "SSL", "h", random.nextInt(65_536))));
  }
}
