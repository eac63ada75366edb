package io.barnabas.bench.steady;

import io.barnabas.bench.client.Endpoint;
import io.barnabas.bench.client.Workers;
import io.barnabas.bench.traffic.Shape;
import io.barnabas.bench.traffic.Traffic;
import io.barnabas.bench.trial.Contender;
import io.barnabas.bench.trial.ContenderTurn;
import io.barnabas.bench.trial.Sizes;
import io.barnabas.harness.NodeHost;
import io.barnabas.harness.TlsStores;
import io.barnabas.harness.faults.MemoryGroup;
import io.barnabas.harness.faults.Processors;
import io.barnabas.world.simulated.fixtures.FreePorts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.admin.OffsetSpec;

/**
 * One broker on one processor, and its clients on another. Each load finds every contender's
 * highest rate, and then their latencies at one rate that all of them sustain.
 */
public final class LoadsMeasure extends WarmMeasure<LoadsMeasure.Broker> {
  private static final int WARM_UP_RECORDS_PER_SECOND = 50_000;
  private static final long WARM_UP_BURST_BYTES = 32 << 20;

  /** This bounds the disk space of a run. */
  private static final long MAX_RUN_BYTES = 4L << 30;

  private static final int BACKLOG_PER_CACHE = 4;
  private static final int FILL_LIMIT_SECONDS = 300;

  record Broker(WarmNodes node, Endpoint tls, Optional<MemoryGroup> memory) {}

  private final boolean usesJavaClients;
  private final List<Load> loads;
  private final int ratePercent;

  /** The fixed rate is this percentage of the slowest contender's sustained rate. */
  public LoadsMeasure(boolean usesJavaClients, List<Load> loads, int ratePercent) {
    this.usesJavaClients = usesJavaClients;
    this.loads = List.copyOf(loads);
    this.ratePercent = ratePercent;
  }

  @Override
  public String name() {
    return usesJavaClients ? "java-loads" : "loads";
  }

  @Override
  public boolean concerns(Contender contender) {
    return contender.nodeSettings().isEmpty();
  }

  @Override
  Broker start(ContenderTurn turn, Deque<AutoCloseable> started) throws Exception {
    List<String> runner = new ArrayList<>(Processors.runnerOnLast());
    Optional<MemoryGroup> memory = Optional.empty();
    if (loads.contains(Load.BACKLOG)) {
      memory = Optional.of(MemoryGroup.create());
      started.push(memory.get());
      runner.addAll(memory.get().runner());
    }
    TlsStores stores = TlsStores.create(turn.directory().resolve("keys"));
    var tls = new InetSocketAddress(NodeHost.LOCAL.address(), FreePorts.one());
    Map<String, String> settings = new HashMap<>(stores.showing());
    settings.put("listeners", WarmNodes.listenersWith("SSL", tls.getPort()));
    settings.put("log.retention.check.interval.ms", "1000");
    var node = new WarmNodes(turn, 1, _ -> settings, new NodeHost(tls.getHostString(), runner));
    started.push(node);
    return new Broker(node, new Endpoint(tls, stores.trusting()), memory);
  }

  @Override
  void run(List<Broker> brokers) throws Exception {
    double diskRate = PlainWriter.megabytesPerSecond(brokers.getFirst().node.turn().scratch());
    brokers.forEach(each -> each.node.add("the disk's own synchronous rate, MB/s", diskRate));
    try (var _ = Processors.pinThisProcessToFirst()) {
      for (Load load : loads) {
        List<Running> all = new ArrayList<>();
        double slowest = Double.POSITIVE_INFINITY;
        for (Broker broker : brokers) {
          all.add(new Running(broker, load));
          slowest = Math.min(slowest, all.getLast().findHighestRate());
        }
        for (Running each : all) {
          each.measureLatencies(slowest * 1e6 / Shape.RECORD_BYTES * ratePercent / 100);
        }
        for (Running each : all) {
          each.finish();
        }
      }
    }
  }

  /** One load on one broker, from the creation of its topic to the deletion. */
  private final class Running {
    private final Broker broker;
    private final WarmNodes node;
    private final Sizes sizes;
    private final Load load;
    private final String title;
    private final Traffic traffic;

    Running(Broker broker, Load load) throws Exception {
      this.broker = broker;
      this.load = load;
      node = broker.node;
      sizes = node.turn().sizes();
      title = (usesJavaClients ? "Java clients, " : "") + load.title();
      node.createTopic(load.shape().partitions(), load.topicSettings());
      Endpoint endpoint = load.shape().has(Shape.Trait.TLS) ? broker.tls : node.leader();
      traffic = node.connect(endpoint, load.shape(), usesJavaClients);
    }

    double findHighestRate() throws Exception {
      var _ = traffic.atHighestRate(load.fillBytes(), FILL_LIMIT_SECONDS);
      node.warmUp(
          title,
          sizes.warmUpSeconds(),
          () ->
              traffic.atRate(WARM_UP_RECORDS_PER_SECOND, 0.5).bytes()
                  + traffic.atHighestRate(WARM_UP_BURST_BYTES, 0.5).bytes());
      String run = title + ", highest rate";
      return node.noteHighestRate(
          run, prepared(run, () -> traffic.atHighestRate(MAX_RUN_BYTES, sizes.loadSeconds())));
    }

    void measureLatencies(double recordsPerSecond) throws Exception {
      // The broker was idle during the others' turns, and may have closed its files.
      var _ = traffic.atRate(recordsPerSecond, 1);
      String run = title + ", fixed rate";
      node.noteLatencies(
          run, prepared(run, () -> traffic.atRate(recordsPerSecond, sizes.loadSeconds())));
    }

    private Callable<Traffic.Outcome> prepared(String run, Callable<Traffic.Outcome> live)
        throws IOException {
      if (load != Load.BACKLOG) {
        return live;
      }
      limitPageCache();
      return () -> besideDrain(run, live);
    }

    private Traffic.Outcome besideDrain(String run, Callable<Traffic.Outcome> live)
        throws Exception {
      CompletableFuture<Traffic.Outcome> outcome = new CompletableFuture<>();
      long beganNanos = System.nanoTime();
      Workers.run(
          List.of(
              () -> {
                try {
                  outcome.complete(live.call());
                } finally {
                  outcome.cancel(false);
                }
              },
              () -> {
                double bytes = (double) traffic.drain(load.fillBytes(), () -> !outcome.isDone());
                node.add(run + ": drained MB/s", bytes * 1e3 / (System.nanoTime() - beganNanos));
              },
              () -> {
                for (; !outcome.isDone(); Thread.sleep(100)) {
                  limitPageCache();
                }
              }));
      return outcome.get();
    }

    /** The limit follows the broker's own memory, so each contender has the same page cache. */
    private void limitPageCache() throws IOException {
      long residentBytes = (long) node.meter().residentMiB() << 20;
      broker.memory.orElseThrow().limit(residentBytes + load.fillBytes() / BACKLOG_PER_CACHE);
    }

    void finish() throws Exception {
      traffic.close();
      if (load == Load.BACKLOG) {
        broker.memory.orElseThrow().limit(Long.MAX_VALUE);
      }
      if (load == Load.RETENTION && node.sumOfOffsets(OffsetSpec.earliest()) == 0) {
        throw new IOException("retention has deleted nothing, so the load did not measure it");
      }
      node.deleteTopic();
      node.turn().saveResults();
    }
  }
}
