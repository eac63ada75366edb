package io.barnabas.replica.link;

/**
 * What the recovery of damaged replicas needs from outside this module.
 *
 * @param reporter receives the directories of replicas, and reports of corruption
 * @param logEnds asks other brokers for the ends of their logs
 * @param batches reads from other brokers' files
 * @param skipsLostRecords whether a partition goes on without records that no replica has
 *     (log.recovery.skip.lost.records)
 */
public record RecoveryLinks(
    DirectoryReporter reporter, LogEnds logEnds, PeerBatches batches, boolean skipsLostRecords) {
  /** For a node without a controller or other brokers. A damaged replica stays offline. */
  public static RecoveryLinks none() {
    return new RecoveryLinks(DirectoryReporter.none(), LogEnds.none(), PeerBatches.none(), false);
  }
}
