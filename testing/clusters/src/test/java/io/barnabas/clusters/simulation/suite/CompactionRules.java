package io.barnabas.clusters.simulation.suite;

import io.barnabas.log.producer.TransactionIndexLoader;
import io.barnabas.replica.CompactedEnds;
import io.barnabas.world.simulated.mutation.Mutation;
import io.barnabas.world.simulated.mutation.SafetyRule;
import java.util.List;

/** The {@link SafetyRules} of compaction and of index files. */
final class CompactionRules {
  private CompactionRules() {}

  static List<SafetyRule> all() {
    return List.of(
        ofAbsences(
            "An abort leaves the transaction index before its marker is emptied",
            SafetyRules.WRONG_READ,
            entryOfEmptiedMarker()),
        ofAbsences(
            "A tombstone stays until all replicas have compacted past it",
            "deleted key",
            Mutation.replaceBody(
                CompactedEnds.class, "compactedEndOfOtherReplicas", "return Long.MAX_VALUE;")),
        SimulatedBugs.rule(
            "A lost transaction index is rebuilt from the batches",
            "aborted read|torn",
            Mutation.replaceBody(TransactionIndexLoader.class, "scan", ""),
            "!features",
            "!verdict",
            "transactions",
            "lose index files"));
  }

  private static SafetyRule ofAbsences(String text, String signs, Mutation bug) {
    return SimulatedBugs.rule(
        text, signs, bug, "!features", "!verdict", "transactions", "compaction", "aimed absence");
  }

  private static Mutation entryOfEmptiedMarker() {
    return Mutation.replace(
        "log.compaction.SegmentRewriter",
        "batches.wasMarkerOfNonEmptyTransaction()",
        PlantedCode.NAME + ".keepsIndexEntry(collected, batch)");
  }
}
