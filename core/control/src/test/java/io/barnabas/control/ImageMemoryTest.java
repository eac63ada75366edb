package io.barnabas.control;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.metadata.BalancerChange;
import io.barnabas.metadata.BalancerImage.PartitionId;
import io.barnabas.metadata.Cause;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.DelegationTokenImage;
import io.barnabas.metadata.ManagedMove;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.world.heap.HeapAccount;
import io.barnabas.world.heap.HeapAllowance;
import io.barnabas.world.heap.HeapShare;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import io.barnabas.world.simulated.fixtures.Heaps;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;

/** The bounds on the heap for the metadata image. */
class ImageMemoryTest {
  private static final int CONTROLLER = 1;
  private static final int OTHER_BROKER = 2;

  private int counts;
  private final Map<HeapShare, HeapAllowance> heap = new HashMap<>();
  private final ImageMemory memory =
      new ImageMemory(
          new SimulatedWorld(1, SimulationOptions.defaults()).clock(),
          share -> heap.computeIfAbsent(share, _ -> Heaps.of(share, 100_000)),
          this::count);
  private ClusterImage image =
      ClusterImage.empty("c").apply(List.of(new MetadataRecord.ControllerActivated(CONTROLLER, 1)));

  private long count(HeapShare share, ClusterImage counted) {
    counts++;
    return ImageBytes.of(share, counted);
  }

  private void change(List<MetadataRecord> records) {
    ClusterImage after = image.apply(records);
    memory.chargeGrowth(image, records, after);
    image = after;
  }

  private void assertRefused(List<MetadataRecord> records, String contents) {
    assertThatThrownBy(() -> change(records))
        .isInstanceOf(PolicyViolationException.class)
        .hasMessageContaining(contents);
  }

  private static Uuid id(String topic) {
    return new Uuid(1, topic.hashCode());
  }

  private static List<MetadataRecord> topic(String name, int partitions, int broker) {
    List<MetadataRecord> records =
        new ArrayList<>(List.of(new MetadataRecord.TopicCreated(name, id(name))));
    for (int i = 0; i < partitions; i++) {
      PartitionImage state = new PartitionImage(List.of(broker), List.of(broker), broker, 0, 0);
      records.add(new MetadataRecord.PartitionAdded(id(name), i, state));
    }
    return records;
  }

  private static List<MetadataRecord> config(String group, String value) {
    ConfigResource resource = new ConfigResource(ConfigResource.Type.GROUP, group);
    return List.of(new MetadataRecord.ConfigChanged(resource, "c", Optional.of(value)));
  }

  private static List<MetadataRecord> token(int number, long expiryMs) {
    List<String> renewers = Collections.nCopies(10, "\u0100" + "r".repeat(510));
    DelegationTokenImage token = new DelegationTokenImage("o", "o", renewers, 0, expiryMs, 9);
    return List.of(new MetadataRecord.DelegationTokenChanged("t" + number, Optional.of(token)));
  }

  @Test
  void replicasCountOnlyOnTheControllersOwnNodeAndDeletionsMakeSpace() {
    change(topic("elsewhere", 100, OTHER_BROKER));
    change(topic("a", 10, CONTROLLER));
    assertRefused(topic("b", 10, CONTROLLER), "topics, partitions");

    change(List.of(new MetadataRecord.TopicDeleted(id("a"))));
    change(topic("b", 10, CONTROLLER));
  }

  @Test
  void clientsThatRetryDoNotMakeTheControllerCountTheSameImageAgain() {
    image = image.apply(topic("a", 100, CONTROLLER));
    for (int i = 0; i < 3; i++) {
      assertRefused(topic("b" + i, 1, CONTROLLER), "topics, partitions");
    }
    assertThat(counts).isOne();
  }

  @Test
  void aStoredImageBeyondTheBoundsCanBeChangedAndGetsItsInternalTopics() {
    image = image.apply(topic("a", 100, CONTROLLER)).apply(config("\u0100".repeat(32_000), "1"));
    assertRefused(topic("b", 1, CONTROLLER), "topics, partitions");
    assertRefused(config("h", "1"), "configs");

    change(config("\u0100".repeat(32_000), "86400000"));
    change(topic(Topic.GROUP_METADATA_TOPIC_NAME, 50, CONTROLLER));
    assertThat(image.topicIds()).containsOnlyKeys("a", Topic.GROUP_METADATA_TOPIC_NAME);
  }

  private static List<MetadataRecord> queue(String topic, int partitions, int atOnce) {
    var pace = new ManagedMove.Pace(0, atOnce);
    var move =
        new ManagedMove(List.of(2), List.of(3), Cause.UNRECORDED, 0, 0, pace, ManagedMove.QUEUED);
    return IntStream.range(0, partitions)
        .mapToObj(i -> new PartitionId(id(topic), i))
        .map(id -> new BalancerChange.MoveChanged(id, Optional.of(move)).record())
        .toList();
  }

  @Test
  void anOperatorsQueueIsBoundedButAFullImageCanStillBeMovedAndHealed() {
    image = image.apply(topic("a", 100, CONTROLLER));
    change(queue("a", 10, 1));
    assertRefused(queue("a", 100, 1), "queued moves");
    change(queue("a", 100, 0));
  }

  @Test
  void pinsCountWithTheirPartitions() {
    List<MetadataRecord> pinned = new ArrayList<>(topic("a", 220, OTHER_BROKER));
    for (int i = 0; i < 220; i++) {
      pinned.add(new BalancerChange.Pinned(new PartitionId(id("a"), i), true).record());
    }
    assertRefused(pinned, ControlDeclarations.PARTITIONS.contents());
    change(topic("a", 220, OTHER_BROKER));
  }

  @Test
  void tokensDisplaceNothingElseAndCanBeRenewed() {
    for (int i = 0; i < 4; i++) {
      change(token(i, 1));
    }
    assertRefused(token(4, 1), "delegation tokens");

    change(token(0, 2));
    change(config("\u0100".repeat(20_000), "1"));
  }

  @Test
  void everyNodeCountsItsOwnReplicasAndNoticesDeletions() {
    image = image.apply(topic("a", 100, OTHER_BROKER));
    HeapAccount account = Heaps.with(ControlDeclarations.PARTITIONS, 100_000);
    ImageMemory.registerHeapCounters(OTHER_BROKER, account, () -> image);
    assertThat(account.of(ControlDeclarations.PARTITIONS).usedBytes()).isGreaterThan(100 * 4_500);

    image = image.apply(List.of(new MetadataRecord.TopicDeleted(id("a"))));
    account.recount();
    assertThat(account.of(ControlDeclarations.PARTITIONS).usedBytes()).isZero();
  }

  @Test
  void theChangesOfAnotherControllerCount() {
    change(topic("a", 1, CONTROLLER));
    image = image.apply(topic("b", 100, CONTROLLER));
    image = image.apply(List.of(new MetadataRecord.ControllerActivated(CONTROLLER, 3)));
    assertRefused(topic("c", 1, CONTROLLER), "topics, partitions");
  }

  @Test
  void settingsOfGroupsLeaveSpaceForTheMeansToStopTheirUser() {
    assertThatThrownBy(() -> IntStream.range(0, 1_000).forEach(i -> change(config("g" + i, "1"))))
        .isInstanceOf(PolicyViolationException.class);

    var everyGroup = new ResourcePattern(ResourceType.GROUP, "*", PatternType.LITERAL);
    var denial = new AccessControlEntry("User:a", "*", AclOperation.ALL, AclPermissionType.DENY);
    var user = new ClientQuotaEntity(Map.of("user", "a"));
    change(List.of(new MetadataRecord.AclAdded(id("acl"), new AclBinding(everyGroup, denial))));
    change(List.of(new MetadataRecord.QuotaChanged(user, "request_percentage", Optional.of(1.0))));
    var brokers = new ConfigResource(ConfigResource.Type.BROKER, "");
    change(List.of(new MetadataRecord.ConfigChanged(brokers, "c", Optional.of("1"))));
    assertRefused(config("another", "1"), "configs");
  }
}
