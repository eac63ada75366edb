package io.barnabas.chaos.scenario.mirror;

import io.barnabas.chaos.clients.Ledger;
import io.barnabas.chaos.clients.NumberedProducer;
import io.barnabas.chaos.scenario.Report;
import io.barnabas.harness.ClientAccess;
import java.io.IOException;
import java.util.List;
import org.apache.kafka.clients.admin.NewTopic;

/** An idempotent producer for each codec, on one topic without gaps in its offsets. */
final class Orders implements Application {
  static final String TOPIC = "orders";

  private static final List<String> CODECS = List.of("none", "gzip", "snappy", "lz4", "zstd");

  private final Ledger ledger = new Ledger(TOPIC, PARTITIONS, 0);
  private final int perSecond;
  private List<NumberedProducer> producers = List.of();

  Orders(int perSecond) {
    this.perSecond = perSecond;
  }

  @Override
  public List<NewTopic> topics() {
    return List.of(Application.topic(TOPIC));
  }

  @Override
  public void start(ClientAccess cluster) {
    int each = Math.ceilDiv(perSecond, CODECS.size());
    producers = CODECS.stream().map(codec -> ledger.startProducer(cluster, each, codec)).toList();
  }

  /** The records of the present producers may be missing at the target. */
  void allowLoss() {
    producers.forEach(NumberedProducer::allowLoss);
  }

  @Override
  public void stop() throws IOException, InterruptedException {
    for (NumberedProducer producer : producers) {
      producer.awaitProgress();
      producer.finish();
    }
  }

  @Override
  public void check(ClientAccess target, Report report) throws IOException, InterruptedException {
    ledger.conclude(target, report);
  }
}
