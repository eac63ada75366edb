package io.barnabas.clusters.simulation.suite;

import io.barnabas.clusters.simulation.disks.TwoPassCopy;
import io.barnabas.clusters.simulation.records.Compaction;
import io.barnabas.log.journal.JournalReplay;
import io.barnabas.world.simulated.mutation.Mutation;
import io.barnabas.world.simulated.mutation.SafetyRule;
import java.util.List;

/** The {@link SafetyRules} of a data directory that was copied over an earlier copy. */
final class CopyRules {
  private CopyRules() {}

  static List<SafetyRule> all() {
    return List.of(
        ofCopy("The journal that a copy has left is not replayed", anyJournalIsReplayed()),
        ofCopy(
            "The segments that a copy has left are set aside",
            Mutation.replaceBody("log.LeftoverSegments", "setAsideLeftovers", "")));
  }

  private static SafetyRule ofCopy(String text, Mutation bug) {
    return SimulatedBugs.rule(
        text,
        "the first pass of a copy|wrong cause: .*corrupt",
        bug,
        SimulatedBugs.only(TwoPassCopy.NAME, Compaction.NAME, "!no journal"));
  }

  /** Recovery reads neither the mark nor the checkpoint, and so takes the files that it finds. */
  private static Mutation anyJournalIsReplayed() {
    return Mutation.replace(JournalReplay.class, "mark.state()", "JournalMarker.State.SET")
        .and(
            Mutation.replaceBody(
                "log.journal.JournalCheckpoint", "read", "return Optional.empty();"));
  }
}
