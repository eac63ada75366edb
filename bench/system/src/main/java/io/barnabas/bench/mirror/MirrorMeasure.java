package io.barnabas.bench.mirror;

import io.barnabas.bench.client.PipelinedProducer;
import io.barnabas.bench.client.Workers;
import io.barnabas.bench.meter.ProcessUsage;
import io.barnabas.bench.trial.Contender;
import io.barnabas.bench.trial.ContenderTurn;
import io.barnabas.bench.trial.FreshMeasure;
import io.barnabas.bench.trial.Trial;
import io.barnabas.harness.ChildProcess;
import io.barnabas.harness.Commands;
import io.barnabas.harness.JavaProcess;
import io.barnabas.harness.Offsets;
import io.barnabas.harness.Until;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;

/**
 * Copies a backlog from one Kafka broker: into Barnabas with a mirror, and into Kafka with
 * MirrorMaker 2. The clock starts when the first records have arrived, so start-up does not count.
 */
public final class MirrorMeasure implements FreshMeasure {
  private static final int RECORD_BYTES = 1_000;
  private static final String TOPIC = "backlog";
  private static final int PARTITIONS = 6;
  private static final int POLL_MS = 50;
  private static final int LIMIT_SECONDS = 600;

  /** MirrorMaker's defaults, one task and batches of 16 KiB, would make it slower. */
  private static final String MIRROR_MAKER =
      """
      clusters=old,new
      old->new.enabled=true
      replication.policy.class=org.apache.kafka.connect.mirror.IdentityReplicationPolicy
      new.producer.batch.size=524288
      new.producer.linger.ms=20
      old.consumer.max.poll.records=5000
      offset.lag.max=100000
      emit.heartbeats.enabled=false
      sync.topic.acls.enabled=false
      replication.factor=1
      checkpoints.topic.replication.factor=1
      heartbeats.topic.replication.factor=1
      offset-syncs.topic.replication.factor=1
      config.storage.replication.factor=1
      offset.storage.replication.factor=1
      status.storage.replication.factor=1
      new.plugin.discovery=service_load
      """;

  @Override
  public String name() {
    return "mirror";
  }

  @Override
  public boolean concerns(Contender contender) {
    return contender.isDefault();
  }

  @Override
  public void take(ContenderTurn turn) throws Exception {
    try (Trial source = Trial.start(turn.of(Contender.KAFKA), "source", Map.of());
        Trial target =
            Trial.start(turn, "target", Map.of("group.initial.rebalance.delay.ms", "0"))) {
      long records = fill(source);
      String from = source.broker().bootstrapServers();
      if (turn.contender().isKafka()) {
        try (ChildProcess mirrorMaker = launchMirrorMaker(from, target)) {
          watch(source, target, mirrorMaker.pid(), records);
        }
      } else {
        Workers.run(
            List.of(
                () -> watch(source, target, target.broker().pid(), records),
                () -> target.operator().run("mirror", "create", "bench", "--from", from)));
      }
    }
  }

  private long fill(Trial source) throws Exception {
    source.createTopic(TOPIC, PARTITIONS, Map.of());
    long records = source.sizes().rawRecords(RECORD_BYTES);
    PipelinedProducer.fill(source.client(), TOPIC, PARTITIONS, RECORD_BYTES, 65_536, records);
    // The writeback of the backlog would take the disk from the copy.
    Commands.run(List.of("sync", "--file-system", source.broker().dataDirectory().toString()));
    try (Admin admin = source.admin()) {
      return Offsets.sum(admin, TOPIC, OffsetSpec.latest());
    }
  }

  private static ChildProcess launchMirrorMaker(String from, Trial target) throws IOException {
    Path file = target.turn().directory().resolve("mirror-maker.properties");
    Files.writeString(
        file,
        MIRROR_MAKER
            + "old.bootstrap.servers=%s%nnew.bootstrap.servers=%s%ntasks.max=%s%n"
                .formatted(
                    from,
                    target.broker().bootstrapServers(),
                    Runtime.getRuntime().availableProcessors()));
    return new ChildProcess(
        JavaProcess.command(
            List.of("-Xms2g", "-Xmx2g", "-XX:+UseParallelGC"),
            ChildProcess.frameworks(),
            "org.apache.kafka.connect.mirror.MirrorMaker",
            List.of(file.toString())),
        target.turn().scratch().resolve("mirror-maker.log"));
  }

  private void watch(Trial source, Trial target, long copier, long records) throws Exception {
    Map<String, List<Long>> processes =
        new TreeMap<>(
            Map.of(
                "copying process",
                List.of(copier),
                "copying process and target",
                Stream.of(copier, target.broker().pid()).distinct().toList(),
                "source",
                List.of(source.broker().pid())));
    try (Admin admin = target.admin()) {
      await(admin, 1);
      long left = records - Offsets.sum(admin, TOPIC, OffsetSpec.latest());
      Map<String, Double> before = cpuSeconds(processes);
      long tookMs = await(admin, records);
      if (left == 0) {
        throw new IOException("The copy was too short to measure. Raise --raw-mib.");
      }
      double megabytes = left * RECORD_BYTES / 1e6;
      String figure = "mirror or MirrorMaker 2, " + RECORD_BYTES + " B: ";
      target.add(figure + "MB/s", megabytes * 1e3 / tookMs);
      cpuSeconds(processes)
          .forEach((who, after) ->
              target.add(
                  figure + who + ", CPU s/GB",
                  (after - before.getOrDefault(who, 0.0)) * 1e3 / megabytes));
    }
  }

  private static Map<String, Double> cpuSeconds(Map<String, List<Long>> processes)
      throws IOException {
    Map<String, Double> seconds = new TreeMap<>();
    for (var each : processes.entrySet()) {
      seconds.put(each.getKey(), ProcessUsage.cpuSeconds(each.getValue()));
    }
    return seconds;
  }

  private static long await(Admin admin, long records) throws IOException, InterruptedException {
    return Until.holds(
        records + " records are copied",
        LIMIT_SECONDS * 1_000L,
        () -> {
          Thread.sleep(POLL_MS);
          return Offsets.sum(admin, TOPIC, OffsetSpec.latest()) >= records;
        });
  }
}
