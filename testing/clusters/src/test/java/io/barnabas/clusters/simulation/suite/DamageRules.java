package io.barnabas.clusters.simulation.suite;

import io.barnabas.clusters.simulation.disks.Damage;
import io.barnabas.world.simulated.mutation.Mutation;
import io.barnabas.world.simulated.mutation.SafetyRule;
import java.lang.classfile.CodeBuilder;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.util.List;

/** The {@link SafetyRules} of damaged files, and of telling a slow node from a dead one. */
public final class DamageRules {
  private static final String LOG = "io.barnabas.log.";
  private static final String SESSIONS = "io.barnabas.control.membership.BrokerSessions";
  private static final ClassDesc OFFSETS = ClassDesc.of(LOG + "recovery.CheckpointedOffsets");
  private static final ClassDesc LIMITS = ClassDesc.of("io.barnabas.net.peers.PeerLimits");

  private DamageRules() {}

  static List<SafetyRule> all() {
    return List.of(
        ofDamage(
            "A replica whose folder is gone does not lead",
            "lose a folder",
            emptyLogForLostFolder()),
        ofDamage(
            "A log that ends below its checkpointed high watermark is not taken for torn",
            "lose the end of a log",
            Mutation.call(
                LOG + "recovery.LogTail",
                "giveUp",
                OFFSETS,
                "highWatermark",
                code -> code.pop().lconst_0())),
        ofDamage(
            "No leader appends behind a batch of a later epoch",
            "flip a bit of an epoch",
            believedEpoch()),
        ofDamage(
            "Crashed replicas are compared before one of them leads",
            "lose the end of a log",
            Mutation.call(
                "io.barnabas.metadata.partition.Elections",
                "afterRestart",
                ClassDesc.of("io.barnabas.metadata.ReleaseLevels"),
                "hasReplicaHealth",
                code -> code.pop().iconst_0())),
        SimulatedBugs.rule(
            "The last in-sync replica takes what it cannot read from the others",
            SafetyRules.LOSS + "|" + SafetyRules.ANY,
            Mutation.body(
                "io.barnabas.replica.recovery.BatchSearch",
                "fetchFrom",
                code -> code.iconst_0().ireturn()),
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

  private static SafetyRule ofDamage(String text, String action, Mutation bug) {
    String signs = SafetyRules.LOSS + "|" + SafetyRules.ANY;
    // A follower that has more would otherwise make the leader give way.
    Mutation unwarned =
        Mutation.body("io.barnabas.replica.Replica", "checkAgainstFollower", CodeBuilder::return_);
    return SimulatedBugs.rule(
        text,
        signs,
        bug.and(unwarned),
        "!features",
        "!verdict",
        "damage",
        "!" + Damage.ON_SEVERAL_NODES,
        "no journal",
        action);
  }

  private static Mutation emptyLogForLostFolder() {
    return Mutation.call(
        LOG + "LogRecovery",
        "load",
        ClassDesc.of(LOG + "recovery.Opening"),
        "isReliedOn",
        code -> code.pop().iconst_0());
  }

  /** Recovery takes any higher epoch, and neither the replica nor its log compares epochs. */
  private static Mutation believedEpoch() {
    return Mutation.call(
            LOG + "recovery.BatchJudge",
            "hasItsEpoch",
            ClassDesc.of("java.lang.Math"),
            "max",
            code -> code.pop2().loadConstant(Integer.MAX_VALUE))
        .and(
            Mutation.body(
                "io.barnabas.replica.ReplicationState",
                "unlessLogIsAhead",
                code -> code.aload(1).areturn()))
        .and(Mutation.body(LOG + "partition.LogEpochs", "checkNotBehind", CodeBuilder::return_));
  }

  private static Mutation closeEndsSession() {
    MethodTypeDesc trust =
        MethodTypeDesc.ofDescriptor(
            "(Ljava/lang/Object;Ljava/lang/Object;Ljava/util/List;"
                + "Ljava/lang/Object;Ljava/lang/Runnable;)V");
    return Mutation.body(
            "io.barnabas.net.peers.PeerLimits",
            "forHeartbeats",
            code -> code.invokestatic(LIMITS, "forControl", MethodTypeDesc.of(LIMITS)).areturn())
        .and(
            Mutation.call(
                SESSIONS,
                "probe",
                ClassDesc.of("io.barnabas.control.membership.PortProbe"),
                "findRefusal",
                code ->
                    code.invokestatic(
                        ClassDesc.of(DamageRules.class.getName()), "trustClose", trust)));
  }

  /** Planted in place of the probe. Only the one after a closed connection has several pauses. */
  public static void trustClose(
      Object probe, Object address, List<Integer> pausesMs, Object isNeeded, Runnable onRefusal) {
    if (pausesMs.size() > 1) {
      onRefusal.run();
    }
  }
}
