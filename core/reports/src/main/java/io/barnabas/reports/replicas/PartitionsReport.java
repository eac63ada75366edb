package io.barnabas.reports.replicas;

import io.barnabas.reports.json.Json;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * A page of partitions, as one node knows them.
 *
 * @param metadataVersion the version of the node's metadata; a higher version is newer
 * @param total the number of partitions that the query selects, on all pages
 * @param topic the totals of the query's topic; empty if the query names no existing topic
 */
public record PartitionsReport(
    long timeMs,
    long metadataVersion,
    int total,
    Optional<TopicReport> topic,
    List<Partition> partitions) {
  /**
   * A partition's state in the cluster metadata, with the reporting node's own replica of it.
   *
   * @param minIsr the number of in-sync replicas that acks=all needs
   * @param elr the eligible leader replicas (KIP-966)
   * @param corrupt the replicas that were found corrupt, and are not repaired yet
   * @param adding the replicas that a reassignment is adding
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
