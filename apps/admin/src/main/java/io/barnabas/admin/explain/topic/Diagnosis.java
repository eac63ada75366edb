package io.barnabas.admin.explain.topic;

import io.barnabas.admin.ErrorMessages;
import io.barnabas.admin.cluster.ClusterAdvice;
import io.barnabas.admin.explain.ShellCommand;
import io.barnabas.admin.explain.Step;
import io.barnabas.admin.explain.TopicCause;
import io.barnabas.admin.topics.PartitionView.ReplicaPosition;
import io.barnabas.admin.units.Amounts;
import io.barnabas.reports.node.DiskState;
import io.barnabas.reports.replicas.RecoveryWait;
import java.util.List;
import java.util.Optional;

/** What is wrong with one replica now, and the remedy. */
record Diagnosis(TopicCause cause, String why, List<Step> steps) {
  /**
   * A lagging follower counts as not fetching after this time without a fetch. Normally it fetches
   * continuously, or backs off for a second.
   */
  private static final long NOT_FETCHING_MS = 5_000;

  private Diagnosis(TopicCause cause, String why, Step step) {
    this(cause, why, List.of(step));
  }

  /**
   * Diagnoses a replica that cannot work at all, because of its broker, its disk or its files.
   * Returns empty if none of them has a problem.
   */
  static Optional<Diagnosis> ofNode(ReplicaPosition replica, BrokerStates brokers) {
    int node = replica.node();
    if (!brokers.isRegistered(node)) {
      return Optional.of(
          new Diagnosis(
              TopicCause.BROKER_UNREGISTERED,
              "Node %s is not registered in the cluster.".formatted(node),
              Step.of(
                  "Start it, or else reassign its replicas to the other nodes. "
                      + ClusterAdvice.REMOVAL_NEEDS,
                  ShellCommand.of("cluster remove-broker", node))));
    }
    return ofDisk(node, replica.disk().orElse(DiskState.UNKNOWN))
        .or(() -> replica.offlineReason().map(reason -> ofOffline(replica, reason)))
        .or(() -> brokers.isFenced(node) ? Optional.of(ofFenced(node, brokers)) : Optional.empty());
  }

  private static Optional<Diagnosis> ofDisk(int node, DiskState disk) {
    String why = "The disk of the replica on node %s %s.";
    return switch (disk) {
      case OK, UNKNOWN -> Optional.empty();
      case FULL ->
          Optional.of(
              new Diagnosis(
                  TopicCause.DISK_FULL,
                  why.formatted(node, "is full"),
                  Step.of("See what fills it.", explain(node))));
      case HUNG ->
          Optional.of(
              new Diagnosis(
                  TopicCause.DISK_HUNG,
                  why.formatted(node, "does not respond"),
                  Step.of("See which disk, and check the kernel log there.", explain(node))));
      case FAILED ->
          Optional.of(
              new Diagnosis(
                  TopicCause.DISK_FAILED,
                  why.formatted(node, "has failed"),
                  Step.of("See which disk. Replace it, and restart the node.", explain(node))));
    };
  }

  private static Diagnosis ofOffline(ReplicaPosition replica, String reason) {
    int node = replica.node();
    return new Diagnosis(
        TopicCause.REPLICA_OFFLINE,
        "The replica on node %s is offline: %s".formatted(node, ErrorMessages.sentence(reason)),
        Step.of(
            replica.waitsFor(RecoveryWait.DIRECTORY_GONE)
                ? "Check the node's disks. If the data directory still exists, put it back and"
                    + " restart the node."
                : "See the node's log output, and check its disks.",
            explain(node)));
  }

  /** Why a working replica of a partition without a leader is not elected yet. */
  static Optional<Diagnosis> ofCandidate(ReplicaPosition replica) {
    return replica.waitsFor(RecoveryWait.COMPARISON)
        ? Optional.of(
            new Diagnosis(
                TopicCause.COMPARING_REPLICAS,
                "Node %s may have crashed, so the controller first compares the replicas' logs."
                    .formatted(replica.node()),
                Step.of(
                    "Wait a few seconds. replica.comparison.wait.ms limits the wait for replicas"
                        + " that are not running.")))
        : Optional.empty();
  }

  private static Diagnosis ofFenced(int node, BrokerStates brokers) {
    return new Diagnosis(
        TopicCause.BROKER_FENCED,
        brokers.whyFenced(node),
        Step.of(ClusterAdvice.restartAdvice(List.of(node))));
  }

  static Diagnosis ofSilent() {
    return new Diagnosis(
        TopicCause.LEADER_SILENT,
        "The node is not fenced. It may have just failed, be unreachable only from this machine, or"
            + " there is no active controller to replace it.",
        Step.of("See the state of the controllers.", ShellCommand.of("explain cluster")));
  }

  /** What keeps a follower on a working node out of the ISR. */
  static Diagnosis ofFollower(ReplicaPosition replica) {
    int node = replica.node();
    Step seeLog = Step.of("See the log output of node %s.".formatted(node));
    if (replica.fetchError().isPresent()) {
      return new Diagnosis(
          TopicCause.FOLLOWER_FETCH_FAILS,
          "Node %s cannot fetch from the leader: %s"
              .formatted(node, ErrorMessages.sentence(replica.fetchError().get())),
          seeLog);
    }
    if (replica.isRefusing()) {
      return new Diagnosis(
          TopicCause.FOLLOWER_STUCK,
          "Node %s fetches the same records again and again, and does not store them."
              .formatted(node),
          seeLog);
    }
    String behind =
        replica.lag().isPresent()
            ? "Node %s is %s behind the leader"
                .formatted(node, Amounts.count(replica.lag().get(), "offset"))
            : "Node %s has not caught up with the leader".formatted(node);
    long sinceFetchMs = replica.sinceFetchMs().orElse(0L);
    if (sinceFetchMs > NOT_FETCHING_MS && !replica.isThrottled()) {
      return new Diagnosis(
          TopicCause.FOLLOWER_NOT_FETCHING,
          "%s, and has not fetched for %s.".formatted(behind, Amounts.duration(sinceFetchMs)),
          Step.of(
              "Check that node %s can reach the leader, and see its log output.".formatted(node)));
    }
    if (replica.isAdding()) {
      return new Diagnosis(
          TopicCause.REASSIGNING,
          behind + (replica.isThrottled() ? ", and its replication is throttled." : "."),
          Step.of("See all reassignments.", ShellCommand.of("cluster moves")));
    }
    if (replica.isThrottled()) {
      ShellCommand unset =
          ShellCommand.of("cluster config unset", "follower.replication.throttled.rate");
      return new Diagnosis(
          TopicCause.FOLLOWER_THROTTLED,
          behind + ", and its replication is throttled.",
          List.of(
              Step.of(
                  "If no reassignment needs the throttle, remove it.",
                  unset.option("--node", node)),
              Step.of("The throttle may also be set for all nodes. Remove it there too.", unset)));
    }
    if (replica.sinceFetchMs().isPresent() && replica.lag().orElse(0L) > 0) {
      return new Diagnosis(
          TopicCause.FOLLOWER_BEHIND,
          behind + ", and is fetching.",
          Step.of("Wait. If the lag does not shrink, see what loads the node.", explain(node)));
    }
    return new Diagnosis(
        TopicCause.REPLICA_OUT_OF_SYNC,
        replica.lag().orElse(-1L) == 0
            ? "Node %s has all records, but the controller has not added it to the ISR."
                .formatted(node)
            : "The leader reports no fetch of node %s.".formatted(node),
        Step.of("Ask again in a moment. If it stays so, see the node.", explain(node)));
  }

  private static ShellCommand explain(int node) {
    return ShellCommand.of("explain node", node);
  }
}
