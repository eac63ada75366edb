package io.barnabas.chaos.scenario.quorum;

import io.barnabas.chaos.scenario.Report;
import io.barnabas.chaos.scenario.cluster.QuorumFiles;
import io.barnabas.harness.BrokerProcess;
import io.barnabas.harness.ClusterProcess;
import io.barnabas.harness.Until;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;

/** An observer of the quorum is away while very much changes, and comes back. */
final class ObserverAway {
  /** Its node id. */
  static final int OBSERVER = 4;

  private static final int CLIENTS = 8;

  private final Journey journey;
  private final Report report;

  ObserverAway(Journey journey) {
    this.journey = journey;
    this.report = journey.report();
  }

  void run() throws IOException, InterruptedException, ExecutionException {
    ClusterProcess cluster = journey.cluster();
    report.tell("## An observer is away during %,d changes%n", journey.plan().changes());
    Map<String, String> settings = new HashMap<>(Journey.settings());
    settings.put("process.roles", "broker");
    BrokerProcess observer = cluster.launch(OBSERVER, settings);
    observer.awaitReady();
    report.tell(
        "- node %s, only a broker: ready %,d ms after its first start",
        OBSERVER, observer.uptimeMs());
    try (Admin admin = journey.cluster().clients().admin()) {
      Until.holds(
          "node 4 follows",
          () ->
              Journey.quorum(admin).observers().stream().anyMatch(o -> o.replicaId() == OBSERVER));
      if (Journey.quorum(admin).voters().stream().anyMatch(v -> v.replicaId() == OBSERVER)) {
        report.complain("node 4 is a voter");
      }
      observer.kill();
      changeMuch(admin);
    }
    comeBack(cluster, observer);
    journey.check();
  }

  private void changeMuch(Admin admin) throws InterruptedException, ExecutionException {
    long entriesBefore = Journey.quorum(admin).highWatermark();
    AtomicInteger wanted = new AtomicInteger(journey.plan().changes());
    List<BulkChanger> changers =
        IntStream.range(0, CLIENTS)
            .mapToObj(id ->
                new BulkChanger(
                    id,
                    journey.cluster().node(id % 3 + 1).bootstrapServers(),
                    wanted,
                    journey.plan().batch(),
                    journey.plan().seed() * 1_000 + id))
            .toList();
    long began = System.nanoTime();
    List<Thread> threads = new ArrayList<>();
    changers.forEach(changer -> threads.add(Thread.ofPlatform().daemon().start(changer)));
    for (Thread thread : threads) {
      thread.join();
    }
    long tookMs = Until.millisSince(began);
    int settings = changers.stream().mapToInt(BulkChanger::settingsChangedCount).sum();
    int created = changers.stream().mapToInt(BulkChanger::createdCount).sum();
    int deleted = changers.stream().mapToInt(BulkChanger::deletedCount).sum();
    changers.forEach(changer -> changer.topics().forEach(journey::expect));
    changers.forEach(changer -> changer.complaints().forEach(report::complain));
    int all = settings + created + deleted;
    if (all < journey.plan().changes()) {
      report.complain("only " + all + " changes were made");
    }
    report.tell(
        "- %,d settings changed, %,d topics created and %,d deleted by %s clients, %s settings in a"
            + " request: %,d changes in %,d ms (%,d in a second), %,d entries in the quorum's log",
        settings,
        created,
        deleted,
        CLIENTS,
        journey.plan().batch(),
        all,
        tookMs,
        all * 1_000L / Math.max(1, tookMs),
        Journey.quorum(admin).highWatermark() - entriesBefore);
  }

  private void comeBack(ClusterProcess cluster, BrokerProcess observer)
      throws IOException, InterruptedException {
    QuorumFiles had = QuorumFiles.of(observer);
    for (int id : List.of(1, 2, 3)) {
      QuorumFiles files = QuorumFiles.of(cluster.node(id));
      report.tell(
          "- node %s took %s snapshots, the last of %,d KiB up to Raft entry %,d; its log begins at"
              + " %,d; %,d KiB in all",
          id,
          QuorumFiles.said(cluster.node(id), "has all up to entry"),
          files.snapshotBytes() >> 10,
          files.snapshotEntry(),
          files.logStart(),
          files.bytes() >> 10);
    }
    observer.restart();
    long readyMs = observer.uptimeMs();
    QuorumFiles has = QuorumFiles.of(observer);
    long received = QuorumFiles.said(observer, "was received");
    report.tell(
        "- node %s was away with %,d KiB and the snapshot up to %,d; ready %,d ms after its start,"
            + " %s snapshots received, now of %,d KiB up to %,d; %,d KiB in all",
        OBSERVER,
        had.bytes() >> 10,
        had.snapshotEntry(),
        readyMs,
        received,
        has.snapshotBytes() >> 10,
        has.snapshotEntry(),
        has.bytes() >> 10);
    if (journey.plan().snapshot() && received == 0) {
      report.complain("node 4 needed no snapshot");
    }
  }
}
