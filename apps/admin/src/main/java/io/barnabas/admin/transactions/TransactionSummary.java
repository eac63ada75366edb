package io.barnabas.admin.transactions;

import io.barnabas.admin.Blocking;
import io.barnabas.admin.topics.LedPartitions;
import io.barnabas.admin.units.Times;
import io.barnabas.reports.json.Json;
import io.barnabas.world.Printable;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeTransactionsResult;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.TransactionalIdNotFoundException;

/**
 * A transaction, and the partitions that it holds up.
 *
 * @param transaction the transactional id; empty if no coordinator knows the transaction
 * @param state as Kafka names it
 * @param sinceMs when it began; for a transaction that no coordinator knows, when its producer last
 *     wrote
 * @param openForMs the time from then until this summary
 * @param partitions how many it has
 */
public record TransactionSummary(
    Optional<String> transaction,
    String state,
    @Json.Ignore OptionalLong sinceMs,
    OptionalLong openForMs,
    long producer,
    int partitions,
    List<HeldUpPartition> holdsUp) {
  /** The state of a transaction that is open in partitions and unknown to all coordinators. */
  static final String HANGING = "Hanging";

  private static final int MAX_SHOWN_ID_LENGTH = 200;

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
  public static List<TransactionSummary> all(Admin admin, boolean withEnded) {
    List<HeldUpPartition> unknown = new ArrayList<>(HeldUpPartition.all(admin));
    List<TransactionSummary> all = new ArrayList<>();
    for (TransactionListing listing : Blocking.await(admin.listTransactions().all())) {
      if (!hasEnded(listing.state())) {
        describeAndAttributePartitions(admin, listing, unknown).ifPresent(all::add);
      } else if (withEnded) {
        all.add(
            new TransactionSummary(
                Optional.of(listing.transactionalId()),
                listing.state().toString(),
                OptionalLong.empty(),
                OptionalLong.empty(),
                listing.producerId(),
                0,
                List.of()));
      }
    }
    all.addAll(byProducer(HeldUpPartition.stillHeld(admin, unknown), HANGING));
    all.sort(
        Comparator.comparingLong(
            (TransactionSummary each) -> each.sinceMs().orElse(Long.MAX_VALUE)));
    return all;
  }

  /**
   * The transactions that hold up any of these partitions. One that no coordinator shows to this
   * user has the state Unknown: it hangs, the user may not describe its id, or a coordinator does
   * not respond.
   */
  public static List<TransactionSummary> holdingUp(Admin admin, LedPartitions partitions) {
    return holdingUpKnownPartitions(admin, HeldUpPartition.of(admin, partitions));
  }

  /**
   * Returns the transactions that hold up these partitions, which are already known to be held up;
   * see {@link #holdingUp}.
   */
  static List<TransactionSummary> holdingUpKnownPartitions(
      Admin admin, List<HeldUpPartition> held) {
    if (held.isEmpty()) {
      return List.of();
    }
    ListTransactionsOptions options =
        new ListTransactionsOptions()
            .filterProducerIds(held.stream().map(each -> each.producer().producerId()).toList());
    List<HeldUpPartition> unknown = new ArrayList<>(held);
    List<TransactionSummary> all = new ArrayList<>();
    try {
      for (TransactionListing listing : Blocking.await(admin.listTransactions(options).all())) {
        describeAndAttributePartitions(admin, listing, unknown)
            .filter(it -> !it.holdsUp().isEmpty())
            .ifPresent(all::add);
      }
      unknown = HeldUpPartition.stillHeld(admin, unknown);
    } catch (ApiException e) {
      // The list needs every broker. Without it, the producers' ids name the transactions.
    }
    all.addAll(byProducer(unknown, TransactionState.UNKNOWN.toString()));
    return List.copyOf(all);
  }

  /**
   * Returns a phrase that names the transaction in a message, such as {@code the transaction
   * billing-1}.
   */
  public String inWords() {
    return transaction
        .map(id -> "the transaction " + Printable.shortened(id, MAX_SHOWN_ID_LENGTH))
        .orElse("a transaction of producer " + producer);
  }

  /**
   * Describes a listed transaction, and removes the partitions that it holds up from {@code
   * unknown}, the partitions not yet attributed to any transaction.
   */
  private static Optional<TransactionSummary> describeAndAttributePartitions(
      Admin admin, TransactionListing listing, List<HeldUpPartition> unknown) {
    return describe(admin, listing.transactionalId())
        .map(description -> {
          List<HeldUpPartition> own =
              unknown.stream().filter(each -> each.isPartOf(description)).toList();
          unknown.removeAll(own);
          return of(listing.transactionalId(), description, own);
        });
  }

  private static List<TransactionSummary> byProducer(List<HeldUpPartition> held, String state) {
    return held.stream()
        .collect(Collectors.groupingBy(each -> each.producer().producerId()))
        .entrySet()
        .stream()
        .map(each -> withoutId(each.getKey(), each.getValue(), state))
        .toList();
  }

  /** Whether an id in this state has no transaction that is open or ending. */
  static boolean hasEnded(TransactionState state) {
    return ENDED.contains(state);
  }

  /**
   * Describes the transaction of a transactional ID, or returns empty if its coordinator no longer
   * has that ID.
   */
  static Optional<TransactionDescription> describe(Admin admin, String id) {
    DescribeTransactionsResult response = admin.describeTransactions(List.of(id));
    try {
      return Optional.of(Blocking.await(response.description(id)));
    } catch (TransactionalIdNotFoundException e) {
      return Optional.empty();
    }
  }

  private static TransactionSummary of(
      String id, TransactionDescription description, List<HeldUpPartition> heldUp) {
    return new TransactionSummary(
        Optional.of(id),
        description.state().toString(),
        description.transactionStartTimeMs(),
        age(description.transactionStartTimeMs()),
        description.producerId(),
        description.topicPartitions().size(),
        heldUp);
  }

  private static TransactionSummary withoutId(
      long producerId, List<HeldUpPartition> partitions, String state) {
    OptionalLong sinceMs =
        partitions.stream().mapToLong(each -> each.producer().lastTimestamp()).min();
    return new TransactionSummary(
        Optional.empty(), state, sinceMs, age(sinceMs), producerId, partitions.size(), partitions);
  }

  private static OptionalLong age(OptionalLong sinceMs) {
    return sinceMs.isPresent() ? OptionalLong.of(Times.nowMs() - sinceMs.getAsLong()) : sinceMs;
  }
}
