package io.barnabas.replica.link;

import io.barnabas.metadata.Cause;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.protocol.Errors;

/** Sends a leader's proposals for in-sync replicas to the active controller. Thread-safe. */
@FunctionalInterface
public interface IsrProposals {
  /**
   * Proposes changes for many partitions. Must not block.
   *
   * @param brokerEpoch the epoch of this node's registration
   * @return one response for each proposal, in order; fails if the outcome is unknown
   */
  CompletableFuture<List<IsrResponse>> propose(long brokerEpoch, List<IsrProposal> proposals);

  /**
   * The in-sync replicas that a leader proposes for one partition.
   *
   * @param partitionEpoch the version of the partition's state that the proposal changes
   * @param removals why followers leave the ISR
   */
  record IsrProposal(
      TopicIdPartition id,
      int leaderEpoch,
      int partitionEpoch,
      List<IsrMember> isr,
      List<Cause> removals) {
    public List<Integer> brokers() {
      return isr.stream().map(IsrMember::broker).toList();
    }
  }

  /**
   * An in-sync replica.
   *
   * @param brokerEpoch the broker epoch in its last fetch
   */
  record IsrMember(int broker, long brokerEpoch) {}

  /**
   * The outcome of a proposal.
   *
   * @param error NONE, or the reason for which nothing has changed; the other fields are then
   *     without meaning
   */
  record IsrResponse(Errors error, int leaderEpoch, List<Integer> isr, int partitionEpoch) {
    /** A refused proposal, which has changed nothing. */
    public static IsrResponse refused(Errors error) {
      return new IsrResponse(error, -1, List.of(), -1);
    }
  }
}
