package io.barnabas.bench.tiering;

import io.barnabas.bench.client.Endpoint;
import io.barnabas.bench.client.FirstRecord;
import io.barnabas.bench.client.PipelinedProducer;
import io.barnabas.bench.client.Workers;
import io.barnabas.bench.meter.Figures;
import io.barnabas.bench.traffic.JavaClients;
import io.barnabas.bench.traffic.RawReader;
import io.barnabas.bench.traffic.Shape;
import io.barnabas.bench.traffic.Traffic;
import io.barnabas.bench.trial.Contender;
import io.barnabas.bench.trial.ContenderTurn;
import io.barnabas.bench.trial.FreshMeasure;
import io.barnabas.harness.BrokerProcess;
import io.barnabas.harness.Commands;
import io.barnabas.harness.Configs;
import io.barnabas.harness.Directories;
import io.barnabas.harness.Offsets;
import io.barnabas.harness.SeaweedFs;
import io.barnabas.harness.Until;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.config.ConfigResource;

/**
 * A producer's latency on one node with SeaweedFS: alone, while a backlog is uploaded at 50 MB/s,
 * and while four readers sweep through it from the store.
 */
public final class TieringMeasure implements FreshMeasure {
  private static final String OLD = "old";
  private static final String NEW = "new";
  private static final int PARTITIONS = 4;
  private static final int RECORD_BYTES = Shape.RECORD_BYTES;
  private static final int RECORDS_PER_SECOND = 5_000;
  private static final int UPLOAD_BYTES_PER_SECOND = 50_000_000;
  private static final int SEGMENT_BYTES = 16 << 20;

  /**
   * A real store has disks of its own. On the node's disk, the kernel writes SeaweedFS's objects
   * back in bursts of hundreds of megabytes, for which the node's fsyncs wait.
   */
  private static final Path MEMORY = Path.of("/dev/shm");

  @Override
  public String name() {
    return "tiering";
  }

  @Override
  public boolean isTakenUnasked() {
    return SeaweedFs.isInstalled();
  }

  @Override
  public boolean concerns(Contender contender) {
    return contender.isDefault() && !contender.isKafka();
  }

  @Override
  public void take(ContenderTurn turn) throws Exception {
    boolean fits = MEMORY.toFile().getUsableSpace() > 2 * backlogBytes(turn);
    Path objects = Files.createTempDirectory(fits ? MEMORY : turn.scratch(), "barnabas-store");
    turn.add("tiering, the store shares the node's disk: 1 if so", fits ? 0 : 1);
    try {
      take(turn, objects);
    } finally {
      Directories.delete(objects);
    }
  }

  private static long backlogBytes(ContenderTurn turn) {
    return 2L * turn.sizes().fixedRateSeconds() * UPLOAD_BYTES_PER_SECOND;
  }

  private static void take(ContenderTurn turn, Path objects) throws Exception {
    try (SeaweedFs store = SeaweedFs.start(objects);
        BrokerProcess node = start(turn, store);
        Admin admin = node.clients().admin()) {
      Endpoint client = Endpoint.plain(node.address());
      long backlog = fill(turn, node);
      produce(turn, client, (_, _) -> {}, "warm-up");
      produce(turn, client, turn, "no uploads");

      Configs.set(admin, ConfigResource.Type.TOPIC, OLD, Map.of("remote.storage.enable", "true"));
      double seconds = produce(turn, client, turn, "uploads");
      long uploaded = Offsets.sum(admin, OLD, OffsetSpec.earliestPendingUpload());
      turn.add("tiering, uploads meanwhile: MB/s", uploaded * RECORD_BYTES / 1e6 / seconds);

      long closed = backlog - PARTITIONS * SEGMENT_BYTES / RECORD_BYTES;
      Until.holds(
          "the backlog leaves the disk",
          () -> Offsets.sum(admin, OLD, OffsetSpec.earliestLocal()) >= closed);
      // SeaweedFS does not fsync, and its writeback would count as the readers' cost.
      Commands.run(List.of("sync", "--file-system", turn.directory().toString()));
      produceBesideReaders(turn, client);
    }
  }

  private static BrokerProcess start(ContenderTurn turn, SeaweedFs store)
      throws IOException, InterruptedException {
    Map<String, String> settings = new HashMap<>(store.nodeSettings());
    settings.putAll(
        Map.of(
            "remote.log.manager.copy.max.bytes.per.second",
            Integer.toString(UPLOAD_BYTES_PER_SECOND),
            "remote.log.manager.task.interval.ms",
            "500",
            "log.retention.check.interval.ms",
            "1000",
            "log.segment.delete.delay.ms",
            "0"));
    return BrokerProcess.barnabas(
        SeaweedFs.withCredentials(List.of(turn.launcher().toString())),
        turn.directory().resolve("node"),
        settings);
  }

  /** Writes more than is uploaded during one load, and returns the number of records. */
  private static long fill(ContenderTurn turn, BrokerProcess node)
      throws IOException, InterruptedException {
    node.clients().createTopic(new NewTopic(NEW, PARTITIONS, (short) 1));
    node.clients()
        .createTopic(
            new NewTopic(OLD, PARTITIONS, (short) 1)
                .configs(
                    Map.of(
                        "segment.bytes",
                        Integer.toString(SEGMENT_BYTES),
                        "local.retention.ms",
                        "1")));
    Endpoint client = Endpoint.plain(node.address());
    FirstRecord.await(client, OLD, PARTITIONS);
    long records = backlogBytes(turn) / RECORD_BYTES;
    return PipelinedProducer.fill(client, OLD, PARTITIONS, RECORD_BYTES, 131_072, records);
  }

  private static void produceBesideReaders(ContenderTurn turn, Endpoint client) throws Exception {
    AtomicBoolean goOn = new AtomicBoolean(true);
    AtomicLong read = new AtomicLong();
    List<Workers.Job> jobs = new ArrayList<>();
    for (int partition : IntStream.range(0, PARTITIONS).toArray()) {
      jobs.add(() -> read.addAndGet(RawReader.sweep(client, OLD, partition, goOn::get)));
    }
    jobs.add(() -> {
      try {
        produce(turn, client, turn, PARTITIONS + " cold readers");
      } finally {
        goOn.set(false);
      }
    });
    long beganNanos = System.nanoTime();
    Workers.run(jobs);
    turn.add(
        "tiering, cold readers meanwhile: MB/s",
        read.get() * RECORD_BYTES / 1e3 / Until.millisSince(beganNanos));
  }

  /** Returns how many seconds it took. */
  private static double produce(ContenderTurn turn, Endpoint client, Figures figures, String beside)
      throws Exception {
    int seconds = turn.sizes().fixedRateSeconds();
    Shape shape = Shape.ofSingleRecords(1, PARTITIONS, 0);
    long beganNanos = System.nanoTime();
    try (Traffic traffic = new Traffic(new JavaClients(client, NEW, shape), shape)) {
      traffic
          .atRate(RECORDS_PER_SECOND, seconds * 4 / 3.0)
          .acknowledged()
          .report(
              figures,
              "tiering, 5000/s of 1000 B, acks=all, " + beside,
              seconds * RECORDS_PER_SECOND / 3);
    }
    return Until.millisSince(beganNanos) / 1e3;
  }
}
