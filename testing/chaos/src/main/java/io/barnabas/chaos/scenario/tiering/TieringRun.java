package io.barnabas.chaos.scenario.tiering;

import io.barnabas.chaos.scenario.Report;
import io.barnabas.chaos.scenario.Testbed;
import io.barnabas.chaos.scenario.cluster.LoggedErrors;
import io.barnabas.chaos.scenario.tiering.Archive.Digests;
import io.barnabas.harness.BrokerProcess;
import io.barnabas.harness.ClusterProcess;
import io.barnabas.harness.Configs;
import io.barnabas.harness.Directories;
import io.barnabas.harness.Offsets;
import io.barnabas.harness.Operator;
import io.barnabas.harness.SeaweedFs;
import io.barnabas.harness.Until;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/** Writes a tiered topic under faults, reads it, adds a broker, and restores it from the bucket. */
final class TieringRun {
  private static final String TOPIC = Archive.TOPIC;
  private static final ConfigResource CONFIG = new ConfigResource(ConfigResource.Type.TOPIC, TOPIC);
  private static final String GROUP = "readers";
  private static final Map<TopicPartition, OffsetAndMetadata> COMMITTED =
      Map.of(new TopicPartition(TOPIC, 0), new OffsetAndMetadata(17));
  private static final int NEW_NODE = 4;
  private static final int STAGES = 10;
  private static final int POLL_MS = 200;
  private static final long IN_SYNC_LIMIT_MS = 10_000;
  private static final double LEAST_READ_RATIO = 0.9;

  private final SeaweedFs store;
  private final Archive archive;
  private final Report report;
  private final Map<String, String> settings;
  private final long bytes;
  private final long localBytesPerPartition;
  private final long segmentBytes;
  private final long beganNanos = System.nanoTime();

  TieringRun(SeaweedFs store, long bytes, Report report) {
    this.store = store;
    this.bytes = bytes;
    this.report = report;
    archive = new Archive(bytes);
    localBytesPerPartition = bytes / 50 / Archive.PARTITIONS;
    segmentBytes = Math.max(1 << 20, localBytesPerPartition / 2);
    settings = new HashMap<>(store.nodeSettings());
    settings.putAll(
        Map.of(
            "balancer.mode",
            "off",
            "log.retention.check.interval.ms",
            "1000",
            "log.segment.delete.delay.ms",
            "0",
            "remote.log.manager.task.interval.ms",
            "500",
            "remote.storage.backup.interval.ms",
            "5000"));
  }

  private Map<String, String> topicSettings() {
    return Map.of(
        "remote.storage.enable",
        "true",
        "min.insync.replicas",
        "2",
        "local.retention.bytes",
        Long.toString(localBytesPerPartition),
        "segment.bytes",
        Long.toString(segmentBytes));
  }

  void carryOut(Testbed bed) throws Exception {
    Digests digests;
    try (ClusterProcess cluster = bed.in("first").startCluster(3, settings);
        Admin admin = cluster.clients().admin()) {
      cluster
          .clients()
          .createTopic(new NewTopic(TOPIC, Archive.PARTITIONS, (short) 3).configs(topicSettings()));
      admin.alterConsumerGroupOffsets(GROUP, COMMITTED).all().get();
      digests = writeUnderFaults(cluster, admin);
      awaitLocalRetention(cluster);
      compareRates(cluster, admin, digests);
      readBack(cluster, digests);
      addBroker(cluster, admin);
      uploadTheRest(admin);
      LoggedErrors.check(cluster, report);
      cluster.killAll();
    }
    Directories.delete(bed.in("first").directory());
    step("all nodes are killed, and their disks deleted");
    restore(bed.in("restored"), digests);
  }

  /** Each fault comes in the middle of a stage of the writing, and lasts to the stage's end. */
  private Digests writeUnderFaults(ClusterProcess cluster, Admin admin) throws Exception {
    Semaphore permits = new Semaphore(0);
    FutureTask<Digests> writer = new FutureTask<>(() -> archive.write(cluster.clients(), permits));
    Thread.ofPlatform().daemon().start(writer);
    int perStage = Math.toIntExact(Math.ceilDiv(archive.records(), STAGES));
    for (int stage = 1; stage <= STAGES; stage++) {
      long end = (long) stage * perStage;
      permits.release(perStage);
      awaitWritten(writer, end - perStage / 2);
      if (stage == STAGES / 2) {
        store.kill();
        awaitWritten(writer, end);
        store.restart();
        step("the store was killed, and producers went on");
      } else if (stage % 3 == 0) {
        BrokerProcess node = cluster.node(stage / 3);
        LoggedErrors.of(node).forEach(report::complain);
        node.kill();
        awaitWritten(writer, end);
        node.restart();
        await("all replicas are in sync", () -> cluster.clients().areInSync(List.of(TOPIC)));
        step("node " + stage / 3 + " was killed, and is in sync again");
      }
      // Without this, a slow store would leave the whole topic on three disks.
      await("uploads keep up", () -> uploaded(admin) >= end - 3L * perStage);
    }
    return writer.get();
  }

  private void awaitWritten(Future<?> writer, long records) throws Exception {
    Until.holds("the producer goes on", () -> writer.isDone() || archive.acknowledged() >= records);
    if (writer.isDone()) {
      writer.get();
    }
  }

  /**
   * The leader deletes whole segments. A follower takes the leader's local start, which may lie
   * inside one more segment of its own.
   */
  private void awaitLocalRetention(ClusterProcess cluster)
      throws IOException, InterruptedException {
    long limit = Archive.PARTITIONS * (localBytesPerPartition + 2 * segmentBytes);
    for (int id : cluster.ids()) {
      await(
          "node " + id + " keeps at most " + limit + " bytes",
          () -> bytesOnDisk(cluster.node(id)) <= limit);
      step(
          "node %s keeps %s of %s MB"
              .formatted(id, bytesOnDisk(cluster.node(id)) / 1_000_000, bytes / 1_000_000));
    }
  }

  private static long bytesOnDisk(BrokerProcess node) throws IOException {
    long sum = 0;
    for (int partition = 0; partition < Archive.PARTITIONS; partition++) {
      try (var segments =
          Files.newDirectoryStream(
              node.dataDirectory().resolve(TOPIC + "-" + partition), "*.log")) {
        for (Path segment : segments) {
          sum += segment.toFile().length();
        }
      }
    }
    return sum;
  }

  private void readBack(ClusterProcess cluster, Digests written)
      throws InterruptedException, ExecutionException {
    expect("the partitions' SHA-256", written.sha256(), Archive.readSha256(cluster.clients()));
    step("all is read back");
  }

  /** The records that are still on the leaders' disks do not cross the link, and do not count. */
  private void compareRates(ClusterProcess cluster, Admin admin, Digests written) throws Exception {
    double remoteBytes =
        (double) Offsets.sum(admin, TOPIC, OffsetSpec.earliestLocal()) * Archive.RECORD_BYTES;
    double cpuBeforeSeconds = cpuSeconds(cluster);
    long readNanos = System.nanoTime();
    expect("the partitions' CRC-32C", written.crc32c(), Archive.readCrc32c(cluster.clients()));
    double consumed = remoteBytes * 1e3 / Until.millisSince(readNanos);
    double cpuSeconds = cpuSeconds(cluster) - cpuBeforeSeconds;
    double downloaded = Archive.downloadRate(store);
    report.table("cold reads", "value");
    report.row("a direct download, MB/s", downloaded / 1e6);
    report.row("consumers, MB/s", consumed / 1e6);
    report.row("ratio", String.format(Locale.ROOT, "%.2f", consumed / downloaded));
    report.row("CPU of all nodes, s/GB", cpuSeconds * 1e9 / bytes);
    report.tell("");
    if (consumed < LEAST_READ_RATIO * downloaded) {
      report.complain("consumers read at less than " + LEAST_READ_RATIO + " of the store's rate");
    }
  }

  private static double cpuSeconds(ClusterProcess cluster) {
    long millis = 0;
    for (int id : cluster.ids()) {
      ProcessHandle node = ProcessHandle.of(cluster.node(id).pid()).orElseThrow();
      millis += node.info().totalCpuDuration().orElseThrow().toMillis();
    }
    return millis / 1e3;
  }

  private void addBroker(ClusterProcess cluster, Admin admin) throws Exception {
    Map<String, String> own = new HashMap<>(settings);
    own.put("process.roles", "broker");
    own.put("listeners", "PLAINTEXT://127.0.0.1:{port}");
    BrokerProcess node = cluster.launch(NEW_NODE, own);
    node.awaitReady();
    long movedNanos = System.nanoTime();
    admin
        .alterPartitionReassignments(
            IntStream.range(0, Archive.PARTITIONS)
                .boxed()
                .collect(
                    Collectors.toMap(
                        number -> new TopicPartition(TOPIC, number),
                        _ -> Optional.of(new NewPartitionReassignment(List.of(NEW_NODE, 1, 2))))))
        .all()
        .get();
    await(
        "the new broker is in sync",
        () ->
            cluster.clients().partitions(List.of(TOPIC)).stream()
                .allMatch(each -> each.isr().stream().anyMatch(it -> it.id() == NEW_NODE)));
    long tookMs = Until.millisSince(movedNanos);
    step(
        "a new broker is in sync %s ms after the reassignment, %s ms after its launch, with %s MB"
            .formatted(tookMs, node.uptimeMs(), bytesOnDisk(node) / 1_000_000));
    if (tookMs > IN_SYNC_LIMIT_MS) {
      report.complain("the new broker took more than " + IN_SYNC_LIMIT_MS + " ms");
    }
  }

  /** Only closed segments are uploaded, so the idle partitions must roll. */
  private void uploadTheRest(Admin admin) throws Exception {
    Configs.set(admin, ConfigResource.Type.TOPIC, TOPIC, Map.of("segment.ms", "1000"));
    await("all records are uploaded", () -> uploaded(admin) == archive.records());
  }

  private static long uploaded(Admin admin) throws InterruptedException, ExecutionException {
    return Offsets.sum(admin, TOPIC, OffsetSpec.earliestPendingUpload());
  }

  private void restore(Testbed bed, Digests digests) throws Exception {
    try (ClusterProcess cluster = bed.startCluster(3, settings);
        Admin admin = cluster.clients().admin()) {
      Operator operator = new Operator(bed.launcher(), cluster.bootstrapServers(), bed.directory());
      report.tell("%n%s", operator.run("restore", "--from-bucket", "--execute").indent(4));
      step("an empty cluster is restored from the bucket");
      readBack(cluster, digests);
      for (Config config : admin.describeConfigs(List.of(CONFIG)).all().get().values()) {
        topicSettings().forEach((name, value) -> expect(name, value, config.get(name).value()));
      }
      expect(
          "the group's offset",
          COMMITTED,
          admin.listConsumerGroupOffsets(GROUP).partitionsToOffsetAndMetadata().get());
      try (var producer = cluster.clients().producer(Map.of())) {
        expect(
            "the first new offset",
            archive.records() / Archive.PARTITIONS,
            producer.send(new ProducerRecord<>(TOPIC, 0, null, new byte[1])).get().offset());
      }
      LoggedErrors.check(cluster, report);
    }
  }

  private <T> void expect(String what, T expected, T actual) {
    if (!expected.equals(actual)) {
      report.complain("%s is %s in place of %s".formatted(what, actual, expected));
    }
  }

  private static void await(String what, Callable<Boolean> condition)
      throws IOException, InterruptedException {
    Until.holds(
        what,
        () -> {
          Thread.sleep(POLL_MS);
          return condition.call();
        });
  }

  private void step(String what) {
    report.tell("- %s s: %s", Until.millisSince(beganNanos) / 1_000, what);
  }
}
