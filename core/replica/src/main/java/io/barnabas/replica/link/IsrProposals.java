package io.barnabas.replica.link;

import io.barnabas.metadata.Cause;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.protocol.Errors;

/**
 * Sends leaders' proposals for ISR changes to the active controller, as AlterPartition requests.
 * Thread-safe.
 */
@FunctionalInterface
public interface IsrProposals {
  /**
   * Sends the proposals of many partitions in one request. It must not block.
   *
   * @param brokerEpoch this node's broker epoch
   * @return one response for each proposal, in the same order; the future fails if the outcome is
   *     unknown
   */
  CompletableFuture<List<IsrResponse>> propose(long brokerEpoch, List<IsrProposal> proposals);

  /**
   * The new ISR that a leader proposes for one partition.
   *
   * @param partitionEpoch the partition epoch on which the proposal is based; the controller
   *     refuses it in any other
   * @param removals the cause for each follower that leaves the ISR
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
   * A member of a proposed ISR.
   *
   * @param brokerEpoch the broker epoch in that replica's last fetch, by which the controller
   *     detects that it has restarted since
   */
  record IsrMember(int broker, long brokerEpoch) {}

  /**
   * The controller's response to one ISR proposal.
   *
   * @param error NONE, or the reason why the proposal was refused, in which case the other
   *     components have no meaning
   */
  record IsrResponse(Errors error, int leaderEpoch, List<Integer> isr, int partitionEpoch) {
    /** Returns the response for a proposal that was refused and has changed nothing. */
    public static IsrResponse refused(Errors error) {
      return new IsrResponse(error, -1, List.of(), -1);
    }
  }
}
