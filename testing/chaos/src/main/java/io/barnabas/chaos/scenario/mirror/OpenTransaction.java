package io.barnabas.chaos.scenario.mirror;

import io.barnabas.chaos.scenario.Report;
import io.barnabas.harness.ClientAccess;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.IsolationLevel;

/** A transaction with one record that stays open at the source until the cut-over. */
final class OpenTransaction implements AutoCloseable {
  static final String TOPIC = "pending";

  private final Producer<byte[], byte[]> producer;

  OpenTransaction(ClientAccess source)
      throws IOException, InterruptedException, ExecutionException {
    source.createTopic(new NewTopic(TOPIC, Optional.of(1), Optional.empty()));
    producer =
        source.producer(Map.of("transactional.id", TOPIC, "transaction.timeout.ms", "900000"));
    producer.initTransactions();
    producer.beginTransaction();
    Records.send(producer, List.of(Records.of(TOPIC, "open", Optional.of(""))));
  }

  /** Complains unless read_committed gives exactly these keys. */
  static void expect(ClientAccess cluster, List<String> keys, Report report)
      throws IOException, InterruptedException {
    List<String> read =
        Records.read(cluster, TOPIC, IsolationLevel.READ_COMMITTED).stream()
            .map(Records.Seen::key)
            .toList();
    if (!read.equals(keys)) {
      report.complain("read_committed gives %s in place of %s".formatted(read, keys));
    }
  }

  void commit() {
    producer.commitTransaction();
  }

  @Override
  public void close() {
    producer.close(Duration.ZERO);
  }
}
