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
  /** States that only Kafka has. A transactional id is in them for a moment there. */
  private static final Set<String> OTHER_STATES = Set.of("Dead", "PrepareEpochFence");

  private TransactionReads() {}

  /**
   * Which transactions a request wants to hear of.
   *
   * @param statuses by name; empty for all
   * @param producerIds empty for all
   * @param minDurationMs that a transaction must have been open for; negative for all, also those
   *     that are over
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

    /** The statuses that no transaction can have. */
    public List<String> unknownStatuses() {
      return statuses.stream()
          .filter(name -> TransactionStatus.named(name).isEmpty() && !OTHER_STATES.contains(name))
          .sorted()
          .toList();
    }

    private boolean takes(Transaction transaction, long nowMs) {
      return (statuses.isEmpty() || statuses.contains(transaction.status().text()))
          && (producerIds.isEmpty() || producerIds.contains(transaction.producer().id()))
          && (minDurationMs < 0
              || (!transaction.status().isOver()
                  && nowMs - transaction.startedMs() > minDurationMs))
          && ids.map(pattern -> pattern.matches(transaction.id())).orElse(true);
    }
  }

  /** The transactions of a partition that a filter takes. */
  public static List<ListTransactionsResponseData.TransactionState> list(
      TransactionsState state, Filter filter, long nowMs) {
    return state.transactions().values().stream()
        .filter(transaction -> filter.takes(transaction, nowMs))
        .map(transaction ->
            new ListTransactionsResponseData.TransactionState()
                .setTransactionalId(transaction.id())
                .setProducerId(transaction.producer().id())
                .setTransactionState(transaction.status().text()))
        .toList();
  }

  /** A transaction with its partitions; while it ends, those without a marker. */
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
