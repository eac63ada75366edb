package io.barnabas.chaos.scenario.mirror;

import io.barnabas.chaos.scenario.Report;
import io.barnabas.harness.ClientAccess;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.IsolationLevel;

/** A transactional producer that aborts every third transaction. It keeps its id when it moves. */
final class Payments implements Application {
  private static final String TOPIC = "payments";
  private static final int RECORDS = 10;

  private final Loop loop = new Loop();
  private final List<String> committed = new ArrayList<>();
  private int transactions;

  @Override
  public List<NewTopic> topics() {
    return List.of(Application.topic(TOPIC));
  }

  @Override
  public void start(ClientAccess cluster) {
    var producer = cluster.producer(Map.of("transactional.id", TOPIC));
    producer.initTransactions();
    loop.start(producer, this::pay);
  }

  private void pay(Producer<byte[], byte[]> producer)
      throws InterruptedException, ExecutionException {
    transactions++;
    List<String> keys = IntStream.range(0, RECORDS).mapToObj(i -> transactions + "-" + i).toList();
    var records = keys.stream().map(key -> Records.of(TOPIC, key, Optional.of("paid"))).toList();
    records.forEach(record -> record.headers().add("receipt", record.key()));
    producer.beginTransaction();
    Records.send(producer, records);
    if (transactions % 3 == 0) {
      producer.abortTransaction();
    } else {
      producer.commitTransaction();
      committed.addAll(keys);
    }
  }

  @Override
  public void stop() throws InterruptedException, ExecutionException {
    loop.stop();
  }

  @Override
  public void check(ClientAccess target, Report report) throws IOException, InterruptedException {
    List<String> read =
        Records.read(target, TOPIC, IsolationLevel.READ_COMMITTED).stream()
            .map(Records.Seen::key)
            .sorted()
            .toList();
    report.tell(
        "- %s transactions: %s records committed, %s read",
        transactions, committed.size(), read.size());
    if (!read.equals(committed.stream().sorted().toList())) {
      report.complain("read_committed does not give exactly the committed payments");
    }
  }
}
