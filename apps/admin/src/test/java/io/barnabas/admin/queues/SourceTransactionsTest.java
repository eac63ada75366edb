package io.barnabas.admin.queues;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.admin.queues.SourceTransactions.Verdict;
import io.barnabas.admin.records.OffsetReader;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.junit.jupiter.api.Test;

class SourceTransactionsTest {
  private static final TopicPartition JOBS = new TopicPartition("jobs", 0);

  /** The redrive of a copied record needs no Read on its topic. */
  @Test
  void aTopicThatTheUserMayNotReadIsAskedOnceAndStopsNothing() {
    MockConsumer<byte[], byte[]> consumer = new MockConsumer<>("earliest");
    consumer.updateEndOffsets(Map.of(JOBS, 2L));
    consumer.setPollException(new TopicAuthorizationException(Set.of(JOBS.topic())));
    try (OffsetReader reader = new OffsetReader(consumer)) {
      SourceTransactions transactions = new SourceTransactions(reader, reader);
      assertThat(transactions.of(JOBS, 0)).isEqualTo(Verdict.UNKNOWN);
      assertThat(transactions.of(JOBS, 1)).isEqualTo(Verdict.UNKNOWN);
    }
  }
}
