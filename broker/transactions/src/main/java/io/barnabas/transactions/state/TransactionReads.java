package io.barnabas.transactions.state;

import com.google.re2j.Pattern;
import io.barnabas.coordinator.ClientRegex;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TopicData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TransactionState;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;

/** Read-only views of transactions, for clients. */
public final class TransactionReads {
  /**
   * The transaction states that only Kafka uses, briefly. They are valid in a filter, but never
   * match.
   */
  private static final Set<String> OTHER_STATES = Set.of("Dead", "PrepareEpochFence");

  private TransactionReads() {}

  /**
   * The filter of a ListTransactions request.
   *
   * @param statuses the state names to include; empty for all
   * @param producerIds the producer IDs to include; empty for all
   * @param minDurationMs how long a transaction must have been open; negative to include all, even
   *     completed ones
   */
  public record Filter(
      Set<String> statuses, Set<Long> producerIds, long minDurationMs, Optional<Pattern> ids) {
    public Filter {
      statuses = Set.copyOf(statuses);
      producerIds = Set.copyOf(producerIds);
    }

    /**
     * The filter of a request.
     *
     * @throws org.apache.kafka.common.errors.InvalidRegularExpression if the request's expression
     *     is invalid
     */
    public static Filter of(ListTransactionsRequestData request) {
      return new Filter(
          new HashSet<>(request.stateFilters()),
          new HashSet<>(request.producerIdFilters()),
          request.durationFilter(),
          Optional.ofNullable(request.transactionalIdPattern())
              .filter(regex -> !regex.isEmpty())
              .map(regex -> ClientRegex.compile("TransactionalIdPattern", regex)));
    }

    /** Returns the state names in the filter that are not valid transaction states. */
    public List<String> unknownStatuses() {
      return statuses.stream()
          .filter(name -> TransactionStatus.named(name).isEmpty() && !OTHER_STATES.contains(name))
          .sorted()
          .toList();
    }

    private boolean matches(Transaction transaction, long nowMs) {
      return (statuses.isEmpty() || statuses.contains(transaction.status().text()))
          && (producerIds.isEmpty() || producerIds.contains(transaction.producer().id()))
          && (minDurationMs < 0
              || (!transaction.status().isOver()
                  && nowMs - transaction.startedMs() > minDurationMs))
          && ids.map(pattern -> pattern.matches(transaction.id())).orElse(true);
    }
  }

  /** Builds the ListTransactions entries of the transactional IDs that match the filter. */
  public static List<ListTransactionsResponseData.TransactionState> list(
      TransactionsState state, Filter filter, long nowMs) {
    return state.transactions().values().stream()
        .filter(transaction -> filter.matches(transaction, nowMs))
        .map(transaction ->
            new ListTransactionsResponseData.TransactionState()
                .setTransactionalId(transaction.id())
                .setProducerId(transaction.producer().id())
                .setTransactionState(transaction.status().text()))
        .toList();
  }

  /**
   * Builds the DescribeTransactions entry of a transactional ID, or returns empty if it is unknown.
   * For an ending transaction it lists the partitions that still lack a marker.
   */
  public static Optional<TransactionState> describe(TransactionsState state, String id) {
    return state.find(id).map(TransactionReads::describe);
  }

  private static TransactionState describe(Transaction transaction) {
    TransactionState described =
        new TransactionState()
            .setTransactionalId(transaction.id())
            .setProducerId(transaction.producer().id())
            .setProducerEpoch(transaction.producer().epoch())
            .setTransactionState(transaction.status().text())
            .setTransactionTimeoutMs(transaction.timeoutMs())
            .setTransactionStartTimeMs(transaction.startedMs());
    transaction
        .partitions()
        .byTopic()
        .forEach((topic, numbers) ->
            described.topics().add(new TopicData().setTopic(topic).setPartitions(numbers)));
    return described;
  }
}
