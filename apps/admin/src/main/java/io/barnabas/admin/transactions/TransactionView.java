package io.barnabas.admin.transactions;

import io.barnabas.admin.topics.LedPartitions;
import io.barnabas.admin.topics.PartitionOffsets;
import java.util.List;
import java.util.OptionalLong;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.common.TopicPartition;

/** The current transaction of a transactional id, as its coordinator describes it. */
public record TransactionView(
    String transaction,
    TransactionState state,
    long producer,
    int epoch,
    int coordinator,
    long timeoutMs,
    OptionalLong startMs,
    List<TopicPartition> partitions,
    List<HeldUpPartition> holdsUp) {
  /** Asks the coordinator, and the leaders of the transaction's partitions. */
  public static TransactionView read(Admin admin, String id) {
    TransactionDescription it = Transactions.describe(admin, id);
    return new TransactionView(
        id,
        it.state(),
        it.producerId(),
        it.producerEpoch(),
        it.coordinatorId(),
        it.transactionTimeoutMs(),
        it.transactionStartTimeMs(),
        it.topicPartitions().stream().sorted(PartitionOffsets.ORDER).toList(),
        HeldUpPartition.of(admin, LedPartitions.find(admin, it.topicPartitions())).stream()
            .filter(each -> each.producer().producerId() == it.producerId())
            .toList());
  }
}
