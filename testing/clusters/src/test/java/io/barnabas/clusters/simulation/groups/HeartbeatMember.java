package io.barnabas.clusters.simulation.groups;

import io.barnabas.clusters.simulation.Client;
import io.barnabas.clusters.simulation.groups.GroupHistory.Asked;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/** A member that joins, learns its assignment and leaves with heartbeats alone. */
abstract class HeartbeatMember extends GroupMember {
  /** The response to a heartbeat. The assignment is empty if it has not changed. */
  record Beat(Errors error, int epoch, Optional<Set<TopicPartition>> assignment) {}

  private static final int LEAVES = -1;
  private static final int LEAVES_FOR_A_WHILE = -2;

  private final ApiKeys api;
  private String id = "";
  private int epoch;
  private boolean saysAll = true;

  /** What it has said that it has, if that was heard. */
  private Set<TopicPartition> reported = Set.of();

  HeartbeatMember(Groups run, Client client, String group, boolean isStatic, ApiKeys api) {
    super(run, client, group, isStatic);
    this.api = api;
  }

  /**
   * Sends a heartbeat. Empty if there was no response.
   *
   * @param saysAll whether it repeats what it has said before
   * @param owned the partitions by topic, if it is to report them
   */
  abstract Optional<Beat> send(
      int node, int epoch, boolean saysAll, Optional<Map<String, List<Integer>>> owned);

  @Override
  void begin() {
    id = client().name() + "-" + lives();
    rejoin();
  }

  private void rejoin() {
    loseAll();
    epoch = 0;
    saysAll = true;
    hurry();
  }

  @Override
  String memberId() {
    return id;
  }

  @Override
  int epoch() {
    return epoch;
  }

  @Override
  boolean isIn() {
    return epoch > 0;
  }

  @Override
  void beat(int node) {
    // Whoever does not say that it has given something up is taken out of the group.
    boolean reports = saysAll || !held().equals(reported) || client().below(2) == 0;
    reported = Set.copyOf(held());
    boolean saidAll = saysAll;
    Asked asked = cluster().asking(node, group());
    Optional<Beat> response = send(node, epoch, saysAll, Optional.of(owned()).filter(_ -> reports));
    if (response.isEmpty()) {
      saysAll = true;
      forgetCoordinator();
      return;
    }
    if (!saidAll && response.get().error() == Errors.NONE) {
      hasGivenUp();
    }
    take(response.get(), asked);
  }

  private Map<String, List<Integer>> owned() {
    Map<String, List<Integer>> topics = new TreeMap<>();
    held()
        .forEach(
            it -> topics.computeIfAbsent(it.topic(), _ -> new ArrayList<>()).add(it.partition()));
    return topics;
  }

  private void take(Beat response, Asked asked) {
    Errors error = response.error();
    switch (error) {
      case NONE -> {
        if (epoch > 0) {
          confirmed(asked);
        }
        epoch = response.epoch();
        saysAll = false;
        if (response.assignment().isPresent()) {
          has(response.assignment().get(), asked);
          hurry();
        }
      }
      case FENCED_MEMBER_EPOCH, UNKNOWN_MEMBER_ID, GROUP_ID_NOT_FOUND -> rejoin();
      case UNRELEASED_INSTANCE_ID -> saysAll = true;
      case FENCED_INSTANCE_ID -> end();
      default -> {
        saysAll = true;
        if (!isLost(error)) {
          impossible(api, error);
        }
      }
    }
  }

  @Override
  void leave(int node) {
    boolean forAWhile = instance() != null && client().below(2) == 0;
    var _ = send(node, forAWhile ? LEAVES_FOR_A_WHILE : LEAVES, false, Optional.empty());
  }
}
