package io.barnabas.clusters.simulation.suite;

import io.barnabas.clusters.replication.ReplacedRecordsTest;
import io.barnabas.clusters.simulation.invariants.Invariants;
import io.barnabas.clusters.simulation.records.Streams;
import io.barnabas.replica.FollowerSubscription;
import io.barnabas.world.simulated.mutation.Mutation;
import io.barnabas.world.simulated.mutation.SafetyRule;
import java.util.List;

/** The rules of streamed replication, each with the bug that breaks it. */
final class StreamRules {
  private static final String FOLLOWED_PARTITION = "replica.fetcher.FollowedPartition";

  private StreamRules() {}

  static List<SafetyRule> all() {
    return List.of(
        SimulatedBugs.rule(
            "A stream reports only what is on the follower's disk",
            SafetyRules.LOSS,
            reportBeforeFsync()
                .and(DamageRules.noComparisonAfterCrash())
                .and(DamageRules.noProofFromFollowers()),
            SimulatedBugs.only(Streams.NAME, "consumer", "no journal", "lose power in mid-stream")),
        SimulatedBugs.rule(
            "A stream's report from an earlier leader epoch is ignored",
            "replica lacks committed records|replicas differ below",
            reportFromEarlierEpoch(),
            SimulatedBugs.only(
                Streams.NAME,
                Invariants.NAME,
                "elect a leader again behind its reports",
                "!slow fsyncs",
                "!two fetchers")),
        SimulatedBugs.rule(
            "A follower refuses a stream with a gap",
            SafetyRules.LOSS + "|replicas are the same",
            droppedEntry()
                .and(Mutation.replace(FOLLOWED_PARTITION, "previousEnd != logEnd", "false")),
            SimulatedBugs.only(Streams.NAME, "consumer", "crash a leader")),
        SafetyRule.ofTest(
            "A follower refuses streamed batches of a later leader epoch",
            ReplacedRecordsTest.class,
            "aStreamedFollowerRefusesThem",
            "the follower's last leader epoch",
            Mutation.replaceBody(FOLLOWED_PARTITION, "checkWrittenByThisLeader", "")
                .and(
                    Mutation.replace(
                        "log.partition.LogAppender", "epoch > leaderEpoch", "false"))));
  }

  private static Mutation reportBeforeFsync() {
    return Mutation.replaceBody(
        "replica.fetcher.StreamFetcher", "flush", "logs.forEach(PartitionLog::scheduleFsync);");
  }

  /** A subscription outlives its epoch. It sends nothing more, but its reports still count. */
  private static Mutation reportFromEarlierEpoch() {
    return Mutation.replace(
            FollowerSubscription.class, "&& leader.leaderEpoch() == leaderEpoch", "")
        .and(
            Mutation.replace(
                FollowerSubscription.class,
                "Role role = requireActive(replica.replication().role());",
                "if (!isEnded && !replica.leadsIn(leaderEpoch)) {"
                    + " return new Batches(new ReplicaRead(io.barnabas.log.segment.LogSlice.EMPTY,"
                    + " -1, -1, 0, sentEnd, java.util.Optional.empty()), sentEnd, sentEnd); }"
                    + " Role role = requireActive(replica.replication().role());"))
        .and(
            Mutation.replace(
                FollowerSubscription.class,
                "return replica.log().view().logEndOffset() > sentEnd;",
                "return replica.leadsIn(leaderEpoch) && replica.view().logEndOffset() > sentEnd;"));
  }

  /** The leader leaves the records of some entries out, but counts them as sent. */
  private static Mutation droppedEntry() {
    return Mutation.replace(
        "records.stream.StreamedPartition",
        "subscription.markSent(batches);",
        "subscription.markSent(batches);"
            + " if (batches.previousEnd() % 7 == 3) { read.close(); return Optional.empty(); }");
  }
}
