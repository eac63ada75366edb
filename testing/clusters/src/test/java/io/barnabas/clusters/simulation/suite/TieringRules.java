package io.barnabas.clusters.simulation.suite;

import io.barnabas.clusters.simulation.tiering.TieringStoreFaultsTest;
import io.barnabas.tiering.upload.Sweep;
import io.barnabas.world.simulated.mutation.Mutation;
import io.barnabas.world.simulated.mutation.SafetyRule;
import java.util.List;

/** The {@link SafetyRules} of tiered storage. */
final class TieringRules {
  private static final String LOST = "lost|no object is lost|can be read";

  private TieringRules() {}

  static List<SafetyRule> all() {
    return List.of(
        SafetyRule.ofTest(
            "An upload that a sweep has fenced is not committed",
            TieringStoreFaultsTest.class,
            "anUploadThatTheSweepOvertakesIsRepeated",
            LOST,
            Mutation.replaceBody("tiering.state.SegmentMachine", "checkSession", "")),
        rule(
            "The sweep removes failed uploads",
            "no orphan stays",
            Mutation.replaceBody(Sweep.class, "run", "")),
        rule(
            "Retention raises the log start before it deletes objects",
            LOST,
            Mutation.replace(
                "tiering.upload.SegmentUploader",
                "commit(partition, new SegmentCommand.RaiseStart("
                    + "partition.key(), partition.leaderEpoch(), oldest.endOffset()));",
                ""),
            "retention"),
        rule(
            "Retention by size counts each byte once",
            "lost records",
            Mutation.replace(
                "tiering.upload.TieringPolicy", "log.sizeBytes()", "2 * log.sizeBytes()"),
            "retention",
            "retention by size",
            "producer of b"),
        rule(
            "A restored cluster takes no new producer for one of its source",
            "after (a|the) restore",
            keptProducers(),
            "a restore",
            "a trial before the restore"),
        rule(
            "A failing backup is reported",
            "healthy although the store",
            Mutation.replace(
                    "tiering.BackgroundTasks",
                    "failed(name, StoreFailures.reason(e))",
                    "markNotDue(name)")
                .and(
                    Mutation.replace(
                        "tiering.BackgroundTasks",
                        "failed(name, e.toString())",
                        "markNotDue(name)")),
            "the store denies listings for long"));
  }

  /** The counter only passes the source's ids, and the logs remember its producers. */
  private static Mutation keptProducers() {
    return Mutation.replaceBody(
            "tiering.backup.Restore", "nextEra", "return sourceEpoch + SKIPPED_EPOCHS;")
        .and(
            Mutation.replace(
                "tiering.backup.Restore",
                "SkippedEpochsAndIds.skipProducerIdsRecord(Math.max(image.nextProducerId(),"
                    + " ofSource), nowMs)",
                "new MetadataRecord.ProducerIdsAllocated("
                    + "Math.max(image.nextProducerId(), ofSource))"));
  }

  private static SafetyRule rule(String text, String signs, Mutation bug, String... hints) {
    return SimulatedBugs.rule(text, signs, bug, SimulatedBugs.only("tiering", hints));
  }
}
