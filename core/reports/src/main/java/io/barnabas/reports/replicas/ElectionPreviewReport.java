package io.barnabas.reports.replicas;

import io.barnabas.reports.json.Json;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/**
 * What an unclean election would do, and what each replica would lose as the leader.
 *
 * @param partitions in the order of the query. The last ones are left out if they do not fit
 */
public record ElectionPreviewReport(List<Partition> partitions) {
  /**
   * The preview of one partition's unclean election.
   *
   * @param isWaiting false if a leader serves the partition, so that the election would leave it
   *     alone
   * @param chosen the node that would lead; empty if the election would fail or is not needed
   * @param knownEndOffset the highest log end offset that a replica has, or is known to have had;
   *     empty if no replica has reported a log
   * @param replicas empty unless the partition is waiting for an election
   * @param refusal sentences that say why the topic allows no unclean election
   */
  public record Partition(
      String topic,
      int partition,
      boolean isWaiting,
      OptionalInt chosen,
      OptionalLong knownEndOffset,
      List<Replica> replicas,
      @Json.OmitEmpty Optional<String> refusal) {
    public Optional<Replica> chosenReplica() {
      return replicas.stream().filter(it -> chosen.equals(OptionalInt.of(it.node()))).findFirst();
    }
  }

  /**
   * The state of one replica, and what would be lost if it were elected. Its offsets are empty if
   * it has reported no log.
   *
   * @param isEligible whether it is in the ISR or the ELR, and so had all acknowledged records
   * @param lastReadableOffset also empty if the log has never had a record
   * @param unreadableOffsets how many offsets it lacks below the last readable one
   * @param lostOffsets how many offsets below the partition's known end it lacks. For a corrupt
   *     replica this is an upper bound, because it copies what the running replicas have before it
   *     leads
   */
  public record Replica(
      int node,
      State state,
      boolean isEligible,
      OptionalLong lastReadableOffset,
      OptionalLong unreadableOffsets,
      OptionalLong lostOffsets) {}

  /** What is known about a replica's log. */
  public enum State {
    INTACT,
    /** The log has lost records, or its folder is missing. */
    CORRUPT,
    /** The log ends in unreadable batches that may or may not have been acknowledged. */
    AMBIGUOUS_TAIL,
    /** The node runs without the replica's data directory, which has failed or was replaced. */
    DIRECTORY_GONE,
    /** The node is fenced or not registered. */
    NOT_RUNNING,
    /** The node is not fenced, but has not reported the log in time. */
    SILENT
  }
}
