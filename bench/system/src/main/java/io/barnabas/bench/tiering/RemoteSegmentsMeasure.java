package io.barnabas.bench.tiering;

import io.barnabas.bench.meter.LiveHeap;
import io.barnabas.bench.meter.ProcessUsage;
import io.barnabas.bench.trial.Contender;
import io.barnabas.bench.trial.ContenderTurn;
import io.barnabas.bench.trial.FreshMeasure;
import io.barnabas.bench.trial.Trial;
import io.barnabas.harness.Directories;
import io.barnabas.harness.Offsets;
import io.barnabas.harness.Until;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * The memory of a node with many remote segments, each of one record. The node and its store are in
 * {@code /dev/shm}, because a disk would need ten fsyncs for each segment.
 */
public final class RemoteSegmentsMeasure implements FreshMeasure {
  private static final String TOPIC = "segments";
  private static final int PARTITIONS = 100;

  /** The most records of a partition that wait for their upload. */
  private static final int STEP = 10;

  @Override
  public String name() {
    return "remote-segments";
  }

  @Override
  public boolean concerns(Contender contender) {
    return contender.isDefault() && !contender.isKafka();
  }

  @Override
  public void take(ContenderTurn turn) throws Exception {
    Path memory = Files.createTempDirectory(Path.of("/dev/shm"), "barnabas-bench");
    Path store = memory.resolve("store");
    Map<String, String> settings =
        Map.of(
            "log.dirs",
            memory.resolve("data").toString(),
            "remote.log.storage.system.enable",
            "true",
            "remote.storage.directory",
            store.toString(),
            "remote.log.manager.task.interval.ms",
            "50",
            "log.retention.check.interval.ms",
            "500",
            "log.segment.delete.delay.ms",
            "0");
    try (Trial trial = Trial.start(turn, "node", settings)) {
      trial
          .broker()
          .clients()
          .createTopic(
              new NewTopic(TOPIC, PARTITIONS, (short) 1)
                  .configs(
                      Map.of(
                          "remote.storage.enable",
                          "true",
                          "segment.ms",
                          "1",
                          "local.retention.ms",
                          "1",
                          "retention.ms",
                          "-1")));
      int many = turn.sizes().veryManyPartitions();
      for (int segments : List.of(PARTITIONS, many, 10 * many)) {
        grow(trial, segments / PARTITIONS);
        String figure = count(store) + " remote segments: ";
        trial.add(figure + "resident, MiB", ProcessUsage.of(trial.broker().pid()).residentMiB());
        trial.add(
            figure + "live heap, MiB",
            LiveHeap.bytes(List.of(trial.broker())) / (double) (1 << 20));
      }
    } finally {
      Directories.delete(memory);
    }
  }

  /** The timestamps are further apart than segment.ms, so each record rolls a segment. */
  private static void grow(Trial trial, long endOffset) throws Exception {
    try (Admin admin = trial.admin();
        var producer = trial.broker().clients().producer(Map.of())) {
      for (long offset = Offsets.sum(admin, TOPIC, OffsetSpec.latest()) / PARTITIONS;
          offset < endOffset;
          offset++) {
        List<Future<?>> sent = new ArrayList<>();
        for (int partition = 0; partition < PARTITIONS; partition++) {
          sent.add(
              producer.send(
                  new ProducerRecord<>(TOPIC, partition, 10 * (offset + 1), null, new byte[1])));
        }
        for (Future<?> each : sent) {
          each.get();
        }
        await(admin, OffsetSpec.earliestPendingUpload(), offset - STEP);
      }
      await(admin, OffsetSpec.earliestLocal(), endOffset);
    }
  }

  private static void await(Admin admin, OffsetSpec kind, long offset)
      throws IOException, InterruptedException {
    Until.holds(
        "the segments move to the store",
        () -> Offsets.sum(admin, TOPIC, kind) >= offset * PARTITIONS);
  }

  private static long count(Path store) throws IOException {
    try (Stream<Path> files = Files.walk(store)) {
      return files.filter(file -> file.toString().endsWith(".manifest")).count();
    }
  }
}
