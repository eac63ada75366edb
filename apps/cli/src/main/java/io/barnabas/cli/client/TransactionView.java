package io.barnabas.cli.client;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeTransactionsResult;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.common.errors.TransactionalIdNotFoundException;

/**
 * A transaction, and the partitions that it holds up.
 *
 * @param id the transactional id; empty if no coordinator knows the transaction
 * @param state as Kafka names it
 * @param sinceMs when it began; for a transaction that no coordinator knows, when its producer last
 *     wrote
 * @param partitions how many it has
 */
record TransactionView(
    Optional<String> id,
    String state,
    long producerId,
    OptionalLong sinceMs,
    int partitions,
    List<HeldUpPartition> heldUp) {
  /** The state of a transaction that is open in partitions and unknown to all coordinators. */
  static final String HANGING = "Hanging";

  private static final Set<TransactionState> ENDED =
      Set.of(
          TransactionState.EMPTY,
          TransactionState.COMPLETE_COMMIT,
          TransactionState.COMPLETE_ABORT);

  /**
   * The transactions of the cluster, the longest open one first.
   *
   * @param withEnded whether to include the ids without an open transaction
   */
  static List<TransactionView> all(Admin admin, boolean withEnded) {
    List<HeldUpPartition> unknown = new ArrayList<>(HeldUpPartition.all(admin));
    List<TransactionView> all = new ArrayList<>();
    for (TransactionListing listing : Cluster.await(admin.listTransactions().all())) {
      if (!hasEnded(listing.state())) {
        describe(admin, listing.transactionalId())
            .ifPresent(
                description -> {
                  List<HeldUpPartition> own =
                      unknown.stream().filter(each -> each.isPartOf(description)).toList();
                  unknown.removeAll(own);
                  all.add(of(listing.transactionalId(), description, own));
                });
      } else if (withEnded) {
        all.add(
            new TransactionView(
                Optional.of(listing.transactionalId()),
                listing.state().toString(),
                listing.producerId(),
                OptionalLong.empty(),
                0,
                List.of()));
      }
    }
    HeldUpPartition.stillHeld(admin, unknown).stream()
        .collect(Collectors.groupingBy(each -> each.producer().producerId()))
        .forEach((producerId, partitions) -> all.add(hanging(producerId, partitions)));
    all.sort(
        Comparator.comparingLong((TransactionView each) -> each.sinceMs().orElse(Long.MAX_VALUE)));
    return all;
  }

  /** Whether an id in this state has no transaction that is open or ending. */
  static boolean hasEnded(TransactionState state) {
    return ENDED.contains(state);
  }

  /** Empty if the coordinator has forgotten it meanwhile. */
  static Optional<TransactionDescription> describe(Admin admin, String id) {
    DescribeTransactionsResult answer = admin.describeTransactions(List.of(id));
    try {
      return Optional.of(Cluster.await(answer.description(id)));
    } catch (TransactionalIdNotFoundException e) {
      return Optional.empty();
    }
  }

  static TransactionView of(
      String id, TransactionDescription description, List<HeldUpPartition> heldUp) {
    return new TransactionView(
        Optional.of(id),
        description.state().toString(),
        description.producerId(),
        description.transactionStartTimeMs(),
        description.topicPartitions().size(),
        heldUp);
  }

  private static TransactionView hanging(long producerId, List<HeldUpPartition> partitions) {
    return new TransactionView(
        Optional.empty(),
        HANGING,
        producerId,
        partitions.stream().mapToLong(each -> each.producer().lastTimestamp()).min(),
        partitions.size(),
        partitions);
  }
}
