package io.barnabas.chaos.scenario.mirror;

import io.barnabas.chaos.scenario.Report;
import io.barnabas.harness.ClientAccess;
import io.barnabas.harness.Offsets;
import io.barnabas.harness.Until;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.IsolationLevel;

/** Updates and deletes the keys of a topic that is compacted every few seconds. */
final class Profiles implements Application {
  static final String TOPIC = "profiles";

  private static final int KEYS = 300;
  private static final int UPDATES = 50;

  private final Loop loop = new Loop();
  private final Random random = new Random(0);
  private final Map<String, Optional<String>> written = new HashMap<>();

  @Override
  public List<NewTopic> topics() {
    return List.of(
        Application.topic(TOPIC)
            .configs(
                Map.of(
                    "cleanup.policy",
                    "compact",
                    "segment.ms",
                    "3000",
                    "min.cleanable.dirty.ratio",
                    "0.01")));
  }

  @Override
  public void start(ClientAccess cluster) {
    loop.start(cluster.producer(Map.of("compression.type", "lz4")), this::update);
  }

  private void update(Producer<byte[], byte[]> producer)
      throws InterruptedException, ExecutionException {
    List<ProducerRecord<byte[], byte[]>> records = new ArrayList<>();
    for (int i = 0; i < UPDATES; i++) {
      String key = "user-" + random.nextInt(KEYS);
      Optional<String> value = i == 0 ? Optional.empty() : Optional.of("v" + random.nextLong());
      written.put(key, value);
      records.add(Records.of(TOPIC, key, value));
    }
    Records.send(producer, records);
  }

  /** Waits until compaction has left gaps. */
  static void awaitGaps(ClientAccess cluster, Admin admin)
      throws IOException, InterruptedException {
    Until.holds(
        TOPIC + " is compacted",
        () -> {
          Thread.sleep(1_000);
          long offsets = Offsets.sum(admin, TOPIC, OffsetSpec.latest());
          return Records.read(cluster, TOPIC, IsolationLevel.READ_UNCOMMITTED).size() < offsets;
        });
  }

  @Override
  public void stop() throws InterruptedException, ExecutionException {
    loop.stop();
  }

  @Override
  public void check(ClientAccess target, Report report) throws IOException, InterruptedException {
    Map<String, Optional<String>> read = new HashMap<>();
    Records.read(target, TOPIC, IsolationLevel.READ_UNCOMMITTED)
        .forEach(each -> read.put(each.key(), each.value()));
    if (!read.equals(written)) {
      report.complain("the profiles do not have their latest values");
    }
  }
}
