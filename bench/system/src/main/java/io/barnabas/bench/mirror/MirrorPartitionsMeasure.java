package io.barnabas.bench.mirror;

import io.barnabas.bench.client.PipelinedProducer;
import io.barnabas.bench.meter.LiveHeap;
import io.barnabas.bench.meter.ProcessUsage;
import io.barnabas.bench.trial.Contender;
import io.barnabas.bench.trial.ContenderTurn;
import io.barnabas.bench.trial.FreshMeasure;
import io.barnabas.bench.trial.Trial;
import io.barnabas.harness.Offsets;
import io.barnabas.harness.Until;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;

/** Time and memory of a mirror of many partitions with 10 kB each, between two single nodes. */
public final class MirrorPartitionsMeasure implements FreshMeasure {
  private static final int TOPIC_PARTITIONS = 100;

  @Override
  public String name() {
    return "mirror-partitions";
  }

  @Override
  public boolean concerns(Contender contender) {
    return contender.isDefault() && !contender.isKafka();
  }

  @Override
  public void take(ContenderTurn turn) throws Exception {
    Map<String, Long> records = new LinkedHashMap<>();
    try (Trial source = Trial.start(turn, "source", Map.of());
        Admin admin = source.admin()) {
      for (int partitions :
          new TreeSet<>(List.of(turn.sizes().partitions(), turn.sizes().veryManyPartitions()))) {
        while (records.size() * TOPIC_PARTITIONS < partitions) {
          String topic = "topic-" + records.size();
          source.createTopic(topic, TOPIC_PARTITIONS, Map.of());
          PipelinedProducer.run(
              source.client(),
              new PipelinedProducer.Load(topic, TOPIC_PARTITIONS, 1_000, 10_100, (short) -1, 1),
              1,
              60);
          records.put(topic, Offsets.sum(admin, topic, OffsetSpec.latest()));
        }
        try (Trial target = Trial.start(turn, "target-" + partitions, Map.of())) {
          mirror(source, target, records);
        }
      }
    }
  }

  private static void mirror(Trial source, Trial target, Map<String, Long> records)
      throws Exception {
    String figure = "mirror of " + records.size() * TOPIC_PARTITIONS + " partitions: ";
    long beganNanos = System.nanoTime();
    target
        .operator()
        .run("mirror", "create", "bench", "--from", source.broker().bootstrapServers());
    try (Admin admin = target.admin()) {
      for (var topic : records.entrySet()) {
        Until.holds(
            topic.getKey() + " is copied",
            () -> Offsets.sum(admin, topic.getKey(), OffsetSpec.latest()) == topic.getValue());
      }
    }
    target.add(figure + "created and copied, s", Until.millisSince(beganNanos) / 1e3);
    ProcessUsage before = ProcessUsage.of(target.broker().pid());
    Thread.sleep(Duration.ofSeconds(target.sizes().idleSeconds()));
    ProcessUsage after = ProcessUsage.of(target.broker().pid());
    target.add(
        figure + "CPU right after, % of a core",
        100 * (after.cpuSeconds() - before.cpuSeconds()) / target.sizes().idleSeconds());
    target.add(figure + "resident, MiB", after.residentMiB());
    target.add(figure + "live heap, MiB", heapMiB(target));
    beganNanos = System.nanoTime();
    target.operator().run("mirror", "promote", "bench", "--execute");
    target.add(figure + "promoted, s", Until.millisSince(beganNanos) / 1e3);
    target.add(figure + "live heap after the promotion, MiB", heapMiB(target));
  }

  private static double heapMiB(Trial node) throws IOException, InterruptedException {
    return LiveHeap.bytes(List.of(node.broker())) / (double) (1 << 20);
  }
}
