package io.barnabas.clusters.simulation.suite;

import io.barnabas.clusters.disks.RestoredClusterTest;
import io.barnabas.control.membership.LogComparison;
import io.barnabas.groups.state.ClassicGroup;
import io.barnabas.groups.state.GroupsState;
import io.barnabas.log.partition.LogProducers;
import io.barnabas.log.producer.ProducerStates;
import io.barnabas.metadata.partition.AlterPartition;
import io.barnabas.replica.ReplicationState;
import io.barnabas.replica.isr.LeaderState;
import io.barnabas.replica.isr.Role;
import io.barnabas.world.simulated.mutation.Mutation;
import io.barnabas.world.simulated.mutation.SafetyRule;
import java.util.List;
import java.util.stream.Stream;

/**
 * The rules that keep records, the commits of groups and transactions safe. Each entry has a rule,
 * the moment that the faults aim at, what the simulation says, and the bug that breaks the rule
 * where the program keeps it.
 *
 * <p>A simulation finds each bug of this class. Other classes have the other rules:
 *
 * <ul>
 *   <li>{@code ControllerMutationsTest}: the cluster metadata and its elections. Simulations of
 *       controllers find these bugs. {@code CommittedStateTest} finds the bug that takes in entries
 *       of a replaced controller.
 *   <li>{@code ReplicaMutationsTest}: rules that matter so rarely that single tests find their
 *       bugs:
 *       <ul>
 *         <li>{@code LeaderStateTest}: which followers join the in-sync replicas, and proposals
 *             without a known outcome
 *         <li>{@code IsrDoubtTest}: proposals of a leader whose log is opened anew
 *         <li>{@code ReplicasFaultTest}: producers that wait when a leadership ends
 *         <li>{@code LeaderFetcherTest}: logs that part more than once
 *         <li>{@code EarlierEpochTest}: writes in an earlier leader epoch, also by a restarted
 *             leader
 *       </ul>
 * </ul>
 */
final class SafetyRules {
  /** What was acknowledged is gone, or something else is in its place. */
  static final String LOSS =
      "lost-write|lost-read|unseen|inconsistent-offsets|a gap before|producers go on"
          // A consumer that read what is lost asks behind the log's end.
          + "|out-of-range";

  /** A reader of committed records saw too much or too little. */
  static final String WRONG_READ = "lost write|aborted read|torn|duplicate|deleted key";

  /** Not that a cluster cannot even begin. */
  static final String ANY = "anomalies|is whole again|producers go on|replicas are the same";

  private SafetyRules() {}

  /** Only the plain producers and consumers run, while faults aim at a moment. */
  private static SafetyRule rule(
      String text, String moment, String signs, Mutation bug, String... more) {
    String[] hints =
        Stream.concat(
                Stream.of("!features", "!verdict", "aim at " + moment, "consumer", "producer of b"),
                Stream.of(more))
            .toArray(String[]::new);
    return SimulatedBugs.rule(text, signs, bug, hints);
  }

  private static SafetyRule ofGroups(String text, String signs, Mutation bug, String... more) {
    String[] hints =
        Stream.concat(
                Stream.of("!features", "!verdict", "classic group", "consumer group"),
                Stream.of(more))
            .toArray(String[]::new);
    return SimulatedBugs.rule(text, signs, bug, hints);
  }

  private static SafetyRule ofTransactions(String text, String signs, Mutation bug) {
    return SimulatedBugs.rule(
        text, signs, bug, "!features", "!verdict", "transactions", "late markers");
  }

  static List<SafetyRule> all() {
    return Stream.of(
            highWatermark(),
            replication(),
            inSync(),
            epochs(),
            restore(),
            InvariantRules.all(),
            CauseMutations.all(),
            DamageRules.all(),
            CopyRules.all(),
            StreamRules.all(),
            groups(),
            transactions(),
            QueueRules.all(),
            MirroringRules.all(),
            TieringRules.all(),
            BalancerRules.all(),
            RegistryRules.all(),
            VerdictRules.all(),
            CompactionRules.all())
        .flatMap(List::stream)
        .toList();
  }

  // --- the high watermark

  private static List<SafetyRule> highWatermark() {
    return List.of(
        rule(
            "The high watermark counts only what is on the leader's disk",
            "append",
            LOSS,
            Mutation.replace(
                ReplicationState.class,
                "acknowledgedEnd = log.acknowledgedEnd()",
                "acknowledgedEnd = log.view().logEndOffset()"),
            "one replica",
            "producer with one ack",
            "slow fsyncs",
            "crash behind",
            "crash behind again"),
        rule(
            "A follower tells its leader only of what is on its disk",
            "fetch",
            LOSS,
            followerThatDoesNotFsync()
                .and(DamageRules.noComparisonAfterCrash())
                .and(DamageRules.noProofFromFollowers()),
            "slow fsyncs",
            "no journal",
            "crash behind",
            "crash behind again",
            "crash all"),
        rule(
            "The high watermark counts every in-sync replica",
            "fetch",
            LOSS,
            Mutation.replace(
                LeaderState.class,
                "least = ownEnd; for (int replica : role.isr())",
                "least = ownEnd; for (int replica : List.<Integer>of())")),
        rule(
            "The high watermark counts replicas that were proposed and may be in sync",
            "proposal",
            LOSS,
            Mutation.replace(
                LeaderState.class,
                "for (int replica : possiblyAddedToIsr)",
                "for (int replica : List.<Integer>of())")),
        rule(
            "Nothing is acknowledged while fewer than min.insync.replicas are in sync",
            "proposal",
            LOSS,
            Mutation.replaceBody(Role.class, "effectiveMinIsr", "return 1;"),
            "crash a leader that is alone in sync"));
  }

  private static Mutation followerThatDoesNotFsync() {
    return Mutation.replace(
            "replica.fetcher.LeaderFetcher",
            "partition.log().whenFlushed(view.logEndOffset(), this::onFlushed)",
            "onFlushed()")
        .and(
            Mutation.replace(
                "replica.fetcher.LeaderFetcher",
                "PartitionLog.flushForAcknowledgement(changed)",
                "changed.forEach(PartitionLog::scheduleFsync)"));
  }

  // --- what clients are told

  private static List<SafetyRule> replication() {
    return List.of(
        rule(
            "Consumers read no further than the high watermark",
            "fetch",
            "above-watermark",
            Mutation.replaceBody(
                "replica.ReplicaReads", "readableEndOffset", "return view.logEndOffset();")),
        rule(
            "A new leader tells no lower end of a partition than an earlier leader has told",
            "epoch",
            "stale-end|end-back",
            Mutation.replaceBody(
                ReplicationState.class, "hasHighWatermarkReachedEpochStart", "return true;"),
            "crash a leader whose high watermark is ahead"),
        new SafetyRule(
            "A deletion of records is answered only once every in-sync replica has made it",
            new SafetyRule.Guard(
                "io.barnabas.clusters.replication.DeletedRecordsTest",
                "theNextLeaderDoesNotHaveThem"),
            seed -> true,
            "expected: OFFSET_OUT_OF_RANGE",
            Mutation.replaceBody(LeaderState.class, "lowestLogStartInIsr", "return ownStart;")));
  }

  // --- in-sync replicas

  private static List<SafetyRule> inSync() {
    return List.of(
        rule(
            "A proposal that was made for an older state of the partition is refused",
            "proposal",
            "stale-change",
            Mutation.replace(
                    AlterPartition.class,
                    "change.partitionEpoch() < partition.partitionEpoch()",
                    "false")
                .and(
                    Mutation.replace(
                        AlterPartition.class,
                        "change.partitionEpoch() > partition.partitionEpoch()",
                        "false")),
            "late proposals"));
  }

  // --- leader epochs, and logs that part

  private static List<SafetyRule> epochs() {
    return List.of(
        rule(
            "A follower cuts its log where the leader's epochs say that they part",
            "epoch",
            ANY,
            Mutation.replaceBody(
                "replica.ReplicaReads", "findDivergingEpoch", "return Optional.empty();")),
        rule(
            "A leader answers only requests for its own epoch",
            "epoch",
            ANY,
            Mutation.replace(
                "replica.RoleChecks",
                "currentLeaderEpoch.orElse(role.leaderEpoch())",
                "role.leaderEpoch()")));
  }

  // --- after a restore

  private static List<SafetyRule> restore() {
    return List.of(
        SafetyRule.ofTest(
            "After a restore the replica with the newest records leads",
            RestoredClusterTest.class,
            "aNodeThatWasNotRestoredIsComparedToo",
            "to contain exactly",
            Mutation.replace(
                LogComparison.class, "max(ReplicaLog.BY_NEWEST_RECORD)", "findFirst()")));
  }

  // --- groups

  private static List<SafetyRule> groups() {
    return List.of(
        ofGroups(
            "A coordinator remembers nothing that it could not append",
            // Members wait for others that only the coordinator's memory has.
            "groups are settled|lost: |went back|two in one epoch|refused, and there"
                + "|but since then|impossible: UNKNOWN_SERVER_ERROR",
            coordinatorThatRemembersTooMuch(),
            "starve a group's followers"),
        new SafetyRule(
            "A coordinator that cannot load its log for now tries again",
            new SafetyRule.Guard(
                "io.barnabas.clusters.diagnostics.FailingTasksTest",
                "aCoordinatorCannotReadItsState"),
            seed -> true,
            "task=COORDINATOR_LOADS, [^,]*, failedAttempts=1, failures=\\[]",
            coordinatorThatGivesUp()),
        ofGroups(
            "A member commits only in the present generation of its group",
            "commit, ",
            Mutation.replaceBody(ClassicGroup.class, "commitError", "return Errors.NONE;")),
        ofGroups(
            "A partition is assigned only after its last owner has given it up",
            "was heard of|but since then",
            Mutation.replaceBody("groups.consumer.Reconciliation", "removeHeld", "")),
        SimulatedBugs.rule(
            "A converted group protects the partitions that classic members are still revoking",
            "was heard of|but since then",
            Mutation.replaceBody(
                "groups.consumer.GroupUpgrade", "reportedPartitions", "return new TreeSet<>();"),
            SimulatedBugs.only(
                "mixed group",
                "convert a group while a member revokes",
                "!crash a group's coordinator",
                "!slow fsyncs")),
        ofGroups(
            "A coordinator answers only what is replicated",
            // The next coordinator may give away what a member was told before.
            "lost: |went back|two in one epoch|refused, and there|but since then",
            Mutation.replace(
                "coordinator.runtime.UnreplicatedStates", "endOffset.isPresent()", "false")));
  }

  private static Mutation coordinatorThatGivesUp() {
    return Mutation.replace(
        "coordinator.runtime.PartitionCoordinator",
        "if (e instanceof KafkaStorageException)",
        "stop(); if (e instanceof KafkaStorageException)");
  }

  private static Mutation coordinatorThatRemembersTooMuch() {
    return Mutation.replace(
        "coordinator.runtime.CommandProcessor",
        "return Optional.of(e);",
        "state = attempt.state; return Optional.of(e);");
  }

  // --- transactions

  private static List<SafetyRule> transactions() {
    return List.of(
        ofTransactions(
            "The marker of one transaction never ends the next one",
            "offsets of|" + WRONG_READ,
            Mutation.replaceBody(ProducerStates.class, "checkMarker", "return false;")),
        ofTransactions(
            "A coordinator may repeat a marker",
            "a producer begins|producers commit|have compacted|clients end|holds up|are stable",
            refusedRepetition()),
        SimulatedBugs.rule(
            "A transaction begins in a partition only with the word of its coordinator",
            "holds up|have compacted|" + WRONG_READ,
            unaskedCoordinator(),
            SimulatedBugs.only("transactions", "a write after its transaction")),
        ofTransactions(
            "The offsets of a committed transaction count",
            "offsets of",
            Mutation.replace(GroupsState.class, "counts.isPresent()", "false")));
  }

  /** The coordinator is only asked if it is to add the partitions. */
  private static Mutation unaskedCoordinator() {
    return Mutation.replace(
        "records.produce.VerifiedBatches",
        "asked.isEmpty() ||",
        "asked.isEmpty() || !told.adds() ||");
  }

  /** The coordinator hears of an error that it does not know, and tries again for ever. */
  private static Mutation refusedRepetition() {
    return Mutation.replace(
        LogProducers.class,
        "return new Appended(last, last, -1, segments.state().startOffset(), true);",
        "throw new org.apache.kafka.common.errors.InvalidTxnStateException(\"repeated\");");
  }
}
