package io.barnabas.balancer;

import static io.barnabas.balancer.ModelCluster.HEAL_AFTER_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.balancer.moves.ApplyBalancerRequest;
import io.barnabas.balancer.moves.BalancerRequest;
import io.barnabas.balancer.report.PinList;
import io.barnabas.metadata.Cause;
import io.barnabas.metadata.Features;
import io.barnabas.metadata.ManagedMove;
import io.barnabas.metadata.cluster.UnregisterBroker;
import io.barnabas.metadata.cluster.UpdateFeatures;
import io.barnabas.metadata.topic.AlterPartitionReassignments;
import io.barnabas.metadata.topic.AlterPartitionReassignments.Target;
import io.barnabas.metadata.topic.CreatePartitions;
import io.barnabas.metadata.topic.CreateTopics;
import io.barnabas.metadata.topic.PartitionQuota;
import io.barnabas.metadata.topic.TopicDefaults;
import io.barnabas.reports.balancer.PinsQuery;
import io.barnabas.reports.balancer.PinsReport;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.junit.jupiter.api.Test;

/** What an operator has placed stays, or returns after an emergency. */
class PinsTest {
  private static final Uuid TOPIC = new Uuid(7, 7);

  private final ModelCluster cluster = new ModelCluster(1);

  private void start(String... racks) {
    for (int i = 0; i < racks.length; i++) {
      cluster.start(i + 1, Optional.of(racks[i]));
    }
  }

  private void createOn(List<Integer> brokers) {
    var topic =
        new CreateTopics.NewTopic(
            "t", -1, -1, List.of(new CreateTopics.Assignment(0, brokers)), Map.of());
    cluster.submit(
        new CreateTopics(
            List.of(topic),
            false,
            new TopicDefaults(1, 1, Map.of()),
            () -> TOPIC,
            PartitionQuota.UNLIMITED));
  }

  private void reassign(Integer... brokers) {
    Target target = new Target(new TopicPartition("t", 0), Optional.of(List.of(brokers)));
    cluster.submit(new AlterPartitionReassignments(List.of(target), true));
  }

  private List<Integer> replicas(int partition) {
    Uuid topic = cluster.image().topicByName("t").orElseThrow().id();
    return cluster.image().partition(topic, partition).orElseThrow().replicas();
  }

  /** Rack c is lost under a partition that was reordered by hand. */
  private void healOntoRackA() {
    start("a", "b", "c", "a");
    cluster.createTopic("t", List.of(List.of(1, 2, 3)), 1);
    reassign(2, 1, 3);
    cluster.kill(3);
    cluster.pass(HEAL_AFTER_SECONDS + 10);
    assertThat(replicas(0)).containsExactly(2, 1, 4);
  }

  @Test
  void theAssignmentsOfNewTopicsAndPartitionsStay() {
    start("a", "a", "b");
    createOn(List.of(1, 2));
    var growth = new CreatePartitions.Growth("t", 2, Optional.of(List.of(List.of(2, 1))));
    cluster.submit(new CreatePartitions(List.of(growth), false, PartitionQuota.UNLIMITED));
    cluster.pass(60);
    assertThat(List.of(replicas(0), replicas(1))).containsExactly(List.of(1, 2), List.of(2, 1));
  }

  @Test
  void aReassignmentThatChangesNothingConfirmsThePlacement() {
    start("a", "a", "b");
    cluster.createTopic("t", List.of(List.of(1, 2), List.of(1, 2)), 1);
    reassign(1, 2);
    cluster.pass(60);
    assertThat(List.of(replicas(0), replicas(1))).containsExactly(List.of(1, 2), List.of(1, 3));
  }

  @Test
  void whatWasPlacedBeforeTheClusterHadABalancerStays() {
    cluster.setLevel(1);
    start("a", "a", "b");
    createOn(List.of(1, 2));
    Uuid offsets = cluster.createTopic("__consumer_offsets", List.of(List.of(1, 2)), 1);
    var update =
        new UpdateFeatures.Update(
            Features.RELEASE, Features.newestRelease(), FeatureUpdate.UpgradeType.UPGRADE);
    cluster.submit(new UpdateFeatures(1, List.of(update), false));
    cluster.pass(60);
    assertThat(replicas(0)).containsExactly(1, 2);
    assertThat(cluster.image().partition(offsets, 0).orElseThrow().replicas()).contains(3);
  }

  @Test
  void aHealedPartitionReturnsToItsPinAlsoAfterASecondLossAndAFailover() {
    healOntoRackA();
    cluster.start(5, Optional.of("a"));
    cluster.kill(4);
    cluster.pass(HEAL_AFTER_SECONDS + 10);
    assertThat(replicas(0)).containsExactly(2, 1, 5);
    cluster.failOver();
    cluster.start(3, Optional.of("c"));
    cluster.pass(30);
    assertThat(replicas(0)).containsExactly(2, 1, 3);
  }

  @Test
  void aReturnThatLacksDiskSpaceSaysSo() {
    healOntoRackA();
    cluster.fill(3, 0.75);
    cluster.start(3, Optional.of("c"));
    cluster.pass(30);
    assertThat(replicas(0)).containsExactly(2, 1, 4);
    assertThat(cluster.image().balancer().stall()).contains(Cause.of(Cause.Type.NO_DISK_SPACE));
  }

  @Test
  void aLaterReassignmentReplacesThePin() {
    healOntoRackA();
    reassign(2, 1, 4);
    cluster.start(3, Optional.of("c"));
    cluster.pass(60);
    assertThat(replicas(0)).containsExactly(2, 1, 4);
  }

  @Test
  void aPinEndsWithTheRemovalOfItsLostBroker() {
    healOntoRackA();
    cluster.submit(new UnregisterBroker(3));
    cluster.start(5, Optional.of("c"));
    cluster.pass(60);
    assertThat(replicas(0)).containsExactly(2, 1, 5);
  }

  @Test
  void pinsAreListedReleasedAndAdded() {
    healOntoRackA();
    assertThat(pins())
        .containsExactly(new PinsReport.Pin("t", 0, List.of(2, 1, 3), List.of(2, 1, 4)));
    assertThat(
            PinList.of(cluster.image(), new PinsQuery(Optional.empty(), 0), _ -> false).selected())
        .isZero();
    setPins("t", true);
    assertThat(pins().getFirst().pinnedTo()).containsExactly(2, 1, 3);
    setPins("t", false);
    setPins("t", false);
    cluster.start(5, Optional.of("c"));
    cluster.pass(10);
    assertThat(pins()).isEmpty();
    setPins("t", true);
    assertThat(pins().getFirst().pinnedTo()).containsExactly(2, 1, 5);
    assertThatThrownBy(() -> setPins("other", true))
        .isInstanceOf(UnknownTopicOrPartitionException.class);
  }

  private List<PinsReport.Pin> pins() {
    return PinList.of(cluster.image(), new PinsQuery(Optional.empty(), 0), _ -> true).pins();
  }

  private void setPins(String topic, boolean isOn) {
    var request = new BalancerRequest.Pins(Optional.of(topic), Optional.empty(), isOn);
    var sent = BalancerRequest.in(request.addTo(new AlterPartitionReassignmentsRequestData()));
    cluster.submit(new ApplyBalancerRequest(sent.orElseThrow(), List.of()));
  }

  @Test
  void anOperatorsMoveUpdatesThePin() {
    healOntoRackA();
    cluster.start(5, Optional.of("b"));
    List<Integer> four = List.of(2, 1, 4, 5);
    var queue =
        new BalancerRequest.Queue(
            Cause.of(Cause.Type.REPLICAS_REQUESTED), new ManagedMove.Pace(0, 1), List.of(0L));
    Target target = new Target(new TopicPartition("t", 0), Optional.of(four));
    cluster.submit(new ApplyBalancerRequest(queue, List.of(target)));
    cluster.start(3, Optional.of("c"));
    cluster.pass(60);
    assertThat(pins()).containsExactly(new PinsReport.Pin("t", 0, four, four));
  }

  /** The model encodes each decision for the cluster's level. */
  @Test
  void belowLevelThreeHealingGoesOnAndReleasesThePin() {
    cluster.setLevel(2);
    healOntoRackA();
    cluster.start(3, Optional.of("c"));
    cluster.pass(60);
    assertThat(replicas(0)).containsExactly(2, 1, 3);
  }
}
