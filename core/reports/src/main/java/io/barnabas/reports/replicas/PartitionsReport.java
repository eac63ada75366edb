package io.barnabas.reports.replicas;

import io.barnabas.reports.json.Json;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * A page of partitions, as one node knows them.
 *
 * @param metadataVersion of two nodes, that with the higher one has the newer metadata
 * @param total the partitions that the query selects, on all pages
 * @param topic the sums of the query's topic; empty if it names none, or one that does not exist
 */
public record PartitionsReport(
    long timeMs,
    long metadataVersion,
    int total,
    Optional<TopicReport> topic,
    List<Partition> partitions) {
  /**
   * A partition in the cluster metadata.
   *
   * @param minIsr the in-sync replicas that acks=all needs
   * @param elr the eligible leader replicas (KIP-966)
   * @param corrupt the replicas that were found corrupt, and are not repaired yet
   * @param adding the replicas that a reassignment adds
   * @param log this node's replica, if it is open
   * @param offlineReason why this node cannot open its replica
   * @param recoveryWait what keeps this node's replica from leading
   */
  public record Partition(
      String topic,
      int partition,
      OptionalInt leader,
      int leaderEpoch,
      int minIsr,
      List<Integer> replicas,
      List<Integer> isr,
      List<Integer> elr,
      List<Integer> corrupt,
      List<Integer> adding,
      List<Integer> removing,
      Optional<ReplicaReport> log,
      Optional<String> offlineReason,
      @Json.OmitEmpty Optional<RecoveryWait> recoveryWait) {}
}
