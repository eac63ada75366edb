package io.barnabas.clusters.simulation.suite;

import io.barnabas.clusters.simulation.disks.Damage;
import io.barnabas.log.partition.LogEpochs;
import io.barnabas.log.recovery.BatchJudge;
import io.barnabas.log.recovery.LogTail;
import io.barnabas.metadata.partition.Elections;
import io.barnabas.net.peers.PeerLimits;
import io.barnabas.replica.Replica;
import io.barnabas.replica.ReplicationState;
import io.barnabas.world.simulated.mutation.Mutation;
import io.barnabas.world.simulated.mutation.SafetyRule;
import java.util.List;
import java.util.stream.Stream;

/** The {@link SafetyRules} of damaged files, and of telling a slow node from a dead one. */
final class DamageRules {
  private DamageRules() {}

  static List<SafetyRule> all() {
    return List.of(
        ofDamage(
            "A replica whose folder is gone does not lead",
            emptyLogForLostFolder().and(noComparisonAfterCrash()),
            "lose a folder",
            "!lose the end of a log"),
        ofDamage(
            "A log that ends below its checkpointed high watermark is not taken for torn",
            Mutation.replace(LogTail.class, "end.endOffset() < evidence.highWatermark()", "false")
                .and(noComparisonAfterCrash()),
            "lose the end of a log",
            Damage.BELOW_CHECKPOINT),
        ofDamage(
            "No leader appends behind a batch of a later epoch",
            believedEpoch(),
            "flip a bit of an epoch"),
        ofDamage(
            "Crashed replicas are compared before one of them leads",
            noComparisonAfterCrash(),
            "lose the end of a log",
            "!" + Damage.BELOW_CHECKPOINT),
        SimulatedBugs.rule(
            "The last in-sync replica takes what it cannot read from the others",
            SafetyRules.LOSS + "|" + SafetyRules.ANY,
            Mutation.replaceBody("replica.recovery.BatchSearch", "fetchFrom", "return false;"),
            "!features",
            "!verdict",
            "damage",
            Damage.ON_SEVERAL_NODES,
            "no journal",
            "flip bits of old records"),
        SimulatedBugs.rule(
            "A broker that closes a connection after a late response is not taken for dead",
            "wrong cause: .*lost its connection",
            closeEndsSession(),
            "!features",
            "!verdict",
            "late responses"));
  }

  private static SafetyRule ofDamage(String text, Mutation bug, String... more) {
    String signs = SafetyRules.LOSS + "|" + SafetyRules.ANY;
    String[] hints =
        Stream.concat(Stream.of("!" + Damage.ON_SEVERAL_NODES, "no journal"), Stream.of(more))
            .toArray(String[]::new);
    return SimulatedBugs.rule(
        text, signs, bug.and(noProofFromFollowers()), SimulatedBugs.only(Damage.NAME, hints));
  }

  /**
   * Lets a crashed replica lead without a comparison of the logs. The comparison would elect the
   * longest log, and so hide other bugs that lose the end of one replica.
   */
  static Mutation noComparisonAfterCrash() {
    return Mutation.replace(
        Elections.class, "restart.crashed() && ReleaseLevels.hasReplicaHealth(image)", "false");
  }

  /** Lets a leader continue although a follower proves that it has lost acknowledged records. */
  static Mutation noProofFromFollowers() {
    return Mutation.replaceBody(Replica.class, "checkAgainstFollower", "");
  }

  private static Mutation emptyLogForLostFolder() {
    return Mutation.replace("log.LogRecovery", "opening.isReliedOn()", "false");
  }

  /** Recovery takes any higher epoch, and neither the replica nor its log compares epochs. */
  private static Mutation believedEpoch() {
    return Mutation.replace(
            BatchJudge.class, "Math.max(place.epoch, newestEpoch)", "Integer.MAX_VALUE")
        .and(
            Mutation.replaceBody(
                ReplicationState.class, "roleAllowedByLogEpoch", "return assigned;"))
        .and(Mutation.replaceBody(LogEpochs.class, "checkEpochNotBelowLog", ""));
  }

  /** The probe after a closed connection, the only one with several pauses, is not made. */
  private static Mutation closeEndsSession() {
    return Mutation.replaceBody(PeerLimits.class, "forHeartbeats", "return forControl();")
        .and(
            Mutation.replaceBody(
                "control.membership.PortProbe",
                "findRefusal",
                "if (pausesMs.size() > 1) { onRefusal.run(); }"));
  }
}
