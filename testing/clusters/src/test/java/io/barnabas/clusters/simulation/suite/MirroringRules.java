package io.barnabas.clusters.simulation.suite;

import io.barnabas.admin.mirror.MirrorView;
import io.barnabas.log.producer.ProducerStates;
import io.barnabas.mirror.copy.Copiers;
import io.barnabas.replica.MirrorReplica;
import io.barnabas.world.simulated.mutation.Mutation;
import io.barnabas.world.simulated.mutation.SafetyRule;
import java.util.List;
import java.util.stream.Stream;

/** The {@link SafetyRules} of mirrors. */
final class MirroringRules {

  private MirroringRules() {}

  static List<SafetyRule> all() {
    return Stream.concat(copies().stream(), cutOver().stream()).toList();
  }

  private static List<SafetyRule> copies() {
    return List.of(
        rule(
            "A mirror appends every batch of a response",
            "record skipped|acknowledged write lost|hides committed records",
            appends("lastBatch")),
        rule(
            "A mirror leaves the source's timestamps unchanged",
            "not the source's record|a copy differs",
            appends("stamped")),
        rule(
            "A mirror's log start does not pass the source's",
            "log start beyond|hides committed records",
            Mutation.replace(
                "mirror.copy.CopiedPartition",
                "start = progress.sourceStart()",
                "start = progress.sourceEnd()")),
        rule(
            "A mirror's idle followers stay in sync when it skips to the source's log start",
            "wrong cause",
            Mutation.replace(
                    MirrorReplica.class,
                    "replica.replication().onAppended(); log.truncateFullyAndStartAt",
                    "log.truncateFullyAndStartAt")
                .and(
                    Mutation.replace(
                        MirrorReplica.class,
                        "onTruncated(); replica.replication().onAppended();",
                        "onTruncated();")),
            "trim before the mirror's first fetch",
            "!plain producer",
            "!copies are deleted",
            "!a name is taken at the mirror",
            "slow fsyncs",
            "!a mirror on one node",
            "!a fault at the mirror",
            "!another fault at the mirror"),
        rule(
            "A tiered source shows a truncation at and below its local start",
            "a copy differs from its source",
            hiddenTruncation(),
            "tiering",
            "unclean elections",
            "elect a replica that is behind",
            "producer of b",
            "the mirror misses a loss",
            "!the source is lost",
            "!force a promotion"),
        rule(
            "A selected topic without a copy is a problem",
            "a selected topic is not copied",
            Mutation.replaceBody(MirrorView.class, "isNotCopied", "return false;"),
            "a name is taken at the mirror"));
  }

  private static Mutation hiddenTruncation() {
    return Mutation.replace(
            "replica.TieredReads", "epoch != log.epochOf(localStart).value()", "false")
        .and(
            Mutation.replace(
                "replica.TieredReads",
                "tieredEpochs.findEpochEnd("
                    + "spec.lastFetchedEpoch().orElseThrow(), bounds.logStartOffset(), offset)",
                "Optional.of(new EpochEnd(spec.lastFetchedEpoch().orElseThrow(), offset))"));
  }

  private static List<SafetyRule> cutOver() {
    return List.of(
        rule(
            "After a promotion, no new producer gets an id of the source",
            "a new producer has the id",
            Mutation.replaceBody("transactions.ProducerIds", "dropSkipped", "")),
        rule(
            "A planned promotion waits for the source's retention",
            "promoted with another retention",
            Mutation.replaceBody(
                "mirror.control.TopicFollower", "obstacle", "return Optional.empty();"),
            "tiered copies",
            "the source changes its retention",
            "!the source is lost"),
        rule(
            "A promoted log forgets the source's producers",
            "producer writes|acknowledged write lost",
            Mutation.replaceBody(ProducerStates.class, "enterEraOf", "")),
        rule(
            "A forced promotion moves groups back to where their output is complete",
            "a group skips input",
            Mutation.replaceBody("mirror.control.OffsetHistory", "isCompleteFor", "return true;"),
            "a group moves to the mirror",
            "plain producer",
            "!copies are deleted",
            "!a name is taken at the mirror",
            "force a promotion",
            "the mirror lags before a forced promotion"),
        rule(
            "A forced promotion aborts open transactions",
            "the topics are promoted|each copy catches up",
            Mutation.replaceBody(Copiers.class, "abortOpenTransactions", ""),
            "transactions",
            "!copies are deleted",
            "force a promotion"));
  }

  private static SafetyRule rule(String text, String signs, Mutation bug, String... hints) {
    return SimulatedBugs.rule(text, signs, bug, SimulatedBugs.only("mirror", hints));
  }

  private static Mutation appends(String change) {
    return Mutation.replace(
        "mirror.copy.CopiedPartition",
        "batches.buffer()",
        PlantedCode.NAME + "." + change + "(batches)");
  }
}
