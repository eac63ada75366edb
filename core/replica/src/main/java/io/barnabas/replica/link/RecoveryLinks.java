package io.barnabas.replica.link;

/**
 * What the recovery of damaged replicas needs from outside this module.
 *
 * @param reporter reports replicas' directories and corruption to the controller
 * @param logEnds asks other brokers for the ends of their logs
 * @param batches reads batches from other brokers' files
 * @param skipsLostRecords whether a partition continues without records that no replica has ({@code
 *     log.recovery.skip.lost.records})
 */
public record RecoveryLinks(
    DirectoryReporter reporter, LogEnds logEnds, PeerBatches batches, boolean skipsLostRecords) {
  /**
   * Returns the links of a node without a controller or other brokers, on which a damaged replica
   * stays offline.
   */
  public static RecoveryLinks none() {
    return new RecoveryLinks(DirectoryReporter.none(), LogEnds.none(), PeerBatches.none(), false);
  }
}
