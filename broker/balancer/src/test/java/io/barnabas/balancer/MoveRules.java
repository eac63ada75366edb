package io.barnabas.balancer;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.metadata.BalancerImage.PartitionId;
import io.barnabas.metadata.Cause;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.ManagedMove;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.PartitionImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** What must hold for each decision of the balancer, and for each growth of an ISR. */
final class MoveRules {
  private record Replica(PartitionId partition, int broker) {}

  /** What the balancer has moved away since anything else last happened to the cluster, and why. */
  private final Map<Replica, Cause.Type> movedAway = new HashMap<>();

  /** The same for whole assignments, with their preferred leaders. */
  private final Map<PartitionId, List<List<Integer>>> orders = new HashMap<>();

  private final Map<PartitionId, List<Integer>> placed = new HashMap<>();
  private final List<ManagedMove> started = new ArrayList<>();
  private final Set<Cause> causes = new HashSet<>();
  private final StringBuilder journal = new StringBuilder();

  /** Until then, moves begin that were planned for another state of the cluster. */
  private boolean isInformed;

  /** Notes a fault or an operator's change, after which a replica may have reason to go back. */
  void disturbed() {
    movedAway.clear();
    orders.clear();
    isInformed = false;
    journal.setLength(0);
  }

  /** Notes that the balancer has queued a plan that knows of all that has happened. */
  void planned() {
    isInformed = true;
  }

  /** All moves that have begun. */
  List<ManagedMove> started() {
    return started;
  }

  /** The causes with which partitions were changed. */
  Set<Cause> causes() {
    return causes;
  }

  /**
   * Checks one decision.
   *
   * @param isFromLeader whether a leader has proposed a larger ISR
   */
  void check(ClusterImage first, List<MetadataRecord> records, boolean isFromLeader) {
    Map<PartitionId, PartitionImage> now = new HashMap<>();
    for (MetadataRecord record : records) {
      if (record instanceof MetadataRecord.PartitionChanged changed) {
        PartitionId id = new PartitionId(changed.topicId(), changed.partition());
        PartitionImage before =
            now.getOrDefault(id, first.partition(id.topicId(), id.partition()).orElseThrow());
        now.put(id, changed.state());
        causes.add(changed.causes().general());
        checkIsr(before, changed.state(), isFromLeader);
        ManagedMove queued = first.balancer().queued().get(id);
        if (queued != null && !before.replicas().equals(changed.state().replicas())) {
          checkStart(first, id, queued);
        }
      }
    }
  }

  private static void checkIsr(PartitionImage before, PartitionImage after, boolean isFromLeader) {
    long inSync = before.isr().stream().filter(id -> !before.addingReplicas().contains(id)).count();
    assertThat((long) after.isr().size())
        .as("in-sync replicas, from %s to %s", before, after)
        .isGreaterThanOrEqualTo(inSync);
    if (after.leader() != before.leader() && !before.isr().contains(after.leader())) {
      assertThat(before.leader()).as("a leader has let %s catch up", after).isNotNegative();
      assertThat(isFromLeader).as("a clean election, from %s to %s", before, after).isTrue();
    }
  }

  private void checkStart(ClusterImage image, PartitionId id, ManagedMove move) {
    started.add(move);
    journal.append(
        "%n%s: %s to %s, %s".formatted(id, move.from(), move.to(), move.cause().inWords()));
    assertThat(image.balancer().isPaused()).as("paused at %s", move).isFalse();
    if (move.isRequested()) {
      disturbed();
      return;
    }
    assertThat(image.topicById(id.topicId()).orElseThrow().name()).doesNotStartWith("kept");
    checkPin(image, id, move);
    checkFailuresSurvived(image, move);
    assertThat(move.to().size()).isGreaterThanOrEqualTo(move.from().size());
    checkFewAreAway(image);
    List<List<Integer>> earlier = orders.computeIfAbsent(id, _ -> new ArrayList<>());
    assertThat(move.isHealing() || move.isReturnToPin() || !earlier.contains(move.to()))
        .as("no return in %s", journal)
        .isTrue();
    if (isInformed) {
      earlier.add(move.from());
    }
    boolean isNeeded =
        move.isHealing() || move.isReturnToPin() || move.to().size() > move.from().size();
    for (int broker : move.added()) {
      assertThat(isNeeded ? null : movedAway.get(new Replica(id, broker)))
          .as("why the replica left that the last of these moves brings back: %s", journal)
          .isNull();
    }
    move.from().stream()
        .filter(broker -> isInformed && !move.to().contains(broker))
        .forEach(broker -> movedAway.put(new Replica(id, broker), move.cause().type()));
  }

  /** Notes the replicas that an operator has named. */
  void placed(PartitionId id, List<Integer> replicas) {
    placed.put(id, replicas);
  }

  /** Notes that an operator has handed a partition back to the balancer. */
  void released(PartitionId id) {
    placed.remove(id);
  }

  Map<PartitionId, List<Integer>> placed() {
    return placed;
  }

  private void checkPin(ClusterImage image, PartitionId id, ManagedMove move) {
    if (!move.isHealing() && placed.containsKey(id)) {
      assertThat(move.to()).as("%s keeps an operator's placement", move).isEqualTo(placed.get(id));
    }
    assertThat(
            move.isHealing() || move.isReturnToPin() || !image.balancer().pinned().containsKey(id))
        .as("%s keeps a pin", move)
        .isTrue();
  }

  /** An operator's own placement may survive less than the healed one. */
  private static void checkFailuresSurvived(ClusterImage image, ManagedMove move) {
    if (move.isHealing() || move.isReturnToPin() || move.to().size() > move.from().size()) {
      return;
    }
    assertThat(racks(image, move.to()))
        .as("racks after %s", move)
        .isGreaterThanOrEqualTo(racks(image, move.from()));
    if (move.cause().type() == Cause.Type.BROKER_FILL) {
      assertThat(move.to()).as("the only copy in %s", move).hasSizeGreaterThan(1);
    }
  }

  private static long racks(ClusterImage image, List<Integer> brokers) {
    return brokers.stream().map(id -> image.broker(id).orElseThrow().rack()).distinct().count();
  }

  private static void checkFewAreAway(ClusterImage image) {
    Set<Integer> away = new HashSet<>();
    image.topics().values().stream()
        .flatMap(topic -> topic.partitions().values().stream())
        .flatMap(partition -> partition.replicas().stream())
        .filter(id -> image.broker(id).orElseThrow().fenced())
        .forEach(away::add);
    long running = image.brokers().values().stream().filter(each -> !each.fenced()).count();
    assertThat(away.size() <= 1 || 2L * away.size() < running)
        .as("%s are away, %s run", away, running)
        .isTrue();
  }
}
