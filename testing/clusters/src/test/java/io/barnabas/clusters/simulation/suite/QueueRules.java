package io.barnabas.clusters.simulation.suite;

import io.barnabas.clusters.simulation.queues.QueueFailoverTest;
import io.barnabas.clusters.simulation.queues.QueueSettings;
import io.barnabas.queues.partition.FetchClaim;
import io.barnabas.queues.partition.SharePartition;
import io.barnabas.queues.state.RangeTags;
import io.barnabas.queues.state.ShareStateMachine;
import io.barnabas.queues.window.DeliveryWindow;
import io.barnabas.world.simulated.mutation.Mutation;
import io.barnabas.world.simulated.mutation.SafetyRule;
import java.util.List;
import java.util.stream.Stream;

/** The {@link SafetyRules} of queues. */
final class QueueRules {
  /** A confirmed acknowledgement did not last. */
  private static final String UNDONE =
      "delivered after its end|finished twice|delivery not counted|dead letter despite accept";

  private QueueRules() {}

  static List<SafetyRule> all() {
    return Stream.of(durability(), fencing(), deadLetters(), deliveries(), meetings())
        .flatMap(List::stream)
        .toList();
  }

  private static SafetyRule rule(String text, String signs, Mutation bug, String... hints) {
    return SimulatedBugs.rule(text, signs, bug, SimulatedBugs.only("queues", hints));
  }

  private static List<SafetyRule> durability() {
    return List.of(
        rule(
            "An acknowledgement is confirmed after its state write",
            UNDONE + "|held twice",
            Mutation.replaceBody(SharePartition.class, "awaitDurable", "return Optional.empty();"),
            "hold up a queue's writes"),
        SafetyRule.ofTest(
            "A back-off is stored",
            QueueFailoverTest.class,
            "aBackoffOutlastsItsLeaderAndHoldsUpNoOtherRecord",
            "back-off cut short",
            Mutation.replace(RangeTags.class, "range.notBeforeMs() != 0", "false")),
        SafetyRule.ofTest(
            "The changes of a failed state write join the next one",
            QueueFailoverTest.class,
            "anAcceptWhoseWriteFailedIsStoredWithTheNextOne",
            "the accept is stored",
            Mutation.replaceBody("queues.window.StateChanges", "restore", "")));
  }

  private static List<SafetyRule> fencing() {
    return List.of(
        rule(
            "The share coordinator refuses an earlier leader epoch",
            UNDONE + "|held twice",
            Mutation.replace(ShareStateMachine.class, "state.leaderEpoch() > leaderEpoch", "false"),
            "depose a stalled worker's leader",
            "!depose a queue's leader",
            "!slow fsyncs"),
        SafetyRule.ofTest(
            "A fetch gets records only after a state write has confirmed its leader",
            QueueFailoverTest.class,
            "aDeposedLeaderThatReachesNoShareCoordinatorDeliversNothing",
            "delivered after its end",
            Mutation.replace(FetchClaim.class, "writer.isConfirmed(ticket)", "true")));
  }

  private static List<SafetyRule> deadLetters() {
    return List.of(
        rule(
            "A record is archived only after its dead letter is acknowledged",
            "lost record|lost dead letter",
            archivingStoredAsArchived(),
            "hold up a queue's writes"),
        rule(
            "A dead letter is written only after its record is stored as archiving",
            "dead letter despite accept",
            Mutation.replace(
                "queues.partition.DeadLetterSender",
                "if (!writer.await(writer.flush(),"
                    + " context.world().clock().nanoTime() + MAX_PAUSE_NANOS * 30)) { continue; }",
                "writer.flush();"),
            "hold up a queue's writes",
            "hold up a queue's writes again"));
  }

  private static Mutation archivingStoredAsArchived() {
    return Mutation.replace(
        DeliveryWindow.class,
        "archiving.toStateRange(DeliveryState.ARCHIVING, 0)",
        "archiving.toStateRange(DeliveryState.ARCHIVED, 0)");
  }

  /** Where queues meet reassignments and transactions. */
  private static List<SafetyRule> meetings() {
    return List.of(
        rule(
            "Locks outlast a new epoch of the same leader",
            "held twice",
            Mutation.replace(SharePartition.class, "replica.leadsSince", "replica.leadsIn"),
            "drop a follower"),
        rule(
            "A redrive sends no aborted record back",
            "an aborted record is redriven",
            Mutation.replace(
                "admin.queues.SourceRecords", "transaction.orElse(\"unknown\")", "\"none\""),
            "transactions",
            "!committed jobs",
            "a last redrive"));
  }

  private static List<SafetyRule> deliveries() {
    return List.of(
        rule(
            "An acquired record is not acquired again before its lock ends",
            "held twice|too many locks",
            Mutation.replace(
                DeliveryWindow.class,
                "now.config().lockDurationMs()",
                QueueSettings.LOCK_MS + " / 4")),
        rule(
            "Only the holder of a record acknowledges it",
            "held twice|" + UNDONE,
            Mutation.replaceBody(DeliveryWindow.class, "check", ""),
            "stall a worker"),
        rule(
            "A partition has no more locks than its group allows",
            "too many locks",
            Mutation.replaceBody(DeliveryWindow.class, "freeLocks", "return 10_000;"),
            "!many locks"),
        rule(
            "With read_committed, aborted records are not delivered",
            "aborted read",
            Mutation.replaceBody(
                "queues.partition.BatchReader", "isAbortedAndSkipped", "return false;"),
            "transactions",
            "committed jobs"));
  }
}
