package io.barnabas.bench.steady;

import io.barnabas.bench.client.Endpoint;
import io.barnabas.bench.meter.Figures;
import io.barnabas.bench.meter.Meter;
import io.barnabas.bench.traffic.Clients;
import io.barnabas.bench.traffic.JavaClients;
import io.barnabas.bench.traffic.RawClients;
import io.barnabas.bench.traffic.Shape;
import io.barnabas.bench.traffic.Traffic;
import io.barnabas.bench.trial.ContenderTurn;
import io.barnabas.harness.BrokerProcess;
import io.barnabas.harness.ClusterProcess;
import io.barnabas.harness.NodeHost;
import io.barnabas.harness.Offsets;
import io.barnabas.harness.Until;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.IntFunction;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;

/** One contender's nodes, which stay up for a whole measure. They have one topic at a time. */
final class WarmNodes implements Figures, AutoCloseable {
  /** A broker is warm once its CPU per GB falls by less, and its JIT takes less of that CPU. */
  private static final double FLAT_SHARE = 0.1;

  private static final String PROTOCOLS =
      "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,NODES:PLAINTEXT,SSL:SSL";

  private final ContenderTurn turn;
  private final ClusterProcess cluster;
  private final Admin admin;
  private final Meter meter;
  private int topics;

  WarmNodes(ContenderTurn turn, int size, IntFunction<Map<String, String>> settings, NodeHost host)
      throws IOException, InterruptedException {
    this.turn = turn;
    IntFunction<Map<String, String>> withDeletion =
        id -> {
          Map<String, String> all = new HashMap<>(settings.apply(id));
          all.put("listener.security.protocol.map", PROTOCOLS);
          all.put("log.segment.delete.delay.ms", "200");
          all.put("log.initial.task.delay.ms", "0");
          return all;
        };
    cluster = turn.startCluster(size, withDeletion, _ -> host);
    admin = cluster.clients().admin();
    meter = new Meter(nodes().stream().map(BrokerProcess::pid).toList(), turn.directory());
    Until.holds("all nodes", () -> admin.describeCluster().nodes().get().size() == size);
  }

  /** The value of {@code listeners} with one more listener. */
  static String listenersWith(String name, int port) {
    return "PLAINTEXT://127.0.0.1:{port},CONTROLLER://127.0.0.1:{controller},%s://127.0.0.1:%s"
        .formatted(name, port);
  }

  private List<BrokerProcess> nodes() {
    return cluster.ids().stream().map(cluster::node).toList();
  }

  ContenderTurn turn() {
    return turn;
  }

  Meter meter() {
    return meter;
  }

  @Override
  public void add(String figure, double value) {
    turn.add(figure, value);
  }

  String topic() {
    return "load" + topics;
  }

  /** Creates the next topic, with a replica on each node, and waits until its leaders serve. */
  void createTopic(int partitions, Map<String, String> settings) throws Exception {
    topics++;
    Map<String, String> all = new HashMap<>(turn.contender().topicSettings());
    all.putAll(settings);
    all.put("min.insync.replicas", Integer.toString(cluster.size() / 2 + 1));
    NewTopic topic = new NewTopic(topic(), partitions, (short) cluster.size()).configs(all);
    admin.createTopics(List.of(topic)).all().get();
    Until.holds("leaders for " + topic(), () -> sumOfOffsets(OffsetSpec.latest()) == 0);
  }

  long sumOfOffsets(OffsetSpec kind) throws Exception {
    return Offsets.sum(admin, topic(), kind);
  }

  /** The leader of the topic's first partition. */
  Endpoint leader() throws Exception {
    var partitions = cluster.clients().partitions(List.of(topic()));
    return Endpoint.plain(cluster.node(partitions.getFirst().leader().id()).address());
  }

  Traffic connect(Endpoint endpoint, Shape shape, boolean usesJavaClients) throws Exception {
    Clients clients =
        usesJavaClients
            ? new JavaClients(endpoint, topic(), shape)
            : new RawClients(endpoint, topic(), shape);
    return new Traffic(clients, shape);
  }

  /** Waits until the topic's files are gone, so that their deletion disturbs no measurement. */
  void deleteTopic() throws Exception {
    admin.deleteTopics(List.of(topic())).all().get();
    for (BrokerProcess node : nodes()) {
      Until.holds("the files of " + topic() + " are deleted", () -> !hasTopic(node));
    }
    meter.sync();
  }

  private boolean hasTopic(BrokerProcess node) throws IOException {
    try (DirectoryStream<Path> all =
        Files.newDirectoryStream(node.dataDirectory(), topic() + "-*")) {
      return all.iterator().hasNext();
    }
  }

  /**
   * Repeats a round until the CPU per GB was flat twice in a row, or the time is over.
   *
   * @param round returns how many bytes it has sent
   */
  void warmUp(String load, int limitSeconds, Callable<Long> round) throws Exception {
    long beganNanos = System.nanoTime();
    double lastCost = Double.POSITIVE_INFINITY;
    int flatRounds = 0;
    while (flatRounds < 2 && Until.millisSince(beganNanos) < limitSeconds * 1_000L) {
      double cpuBefore = meter.cpuSeconds();
      Meter.Threads compilersBefore = meter.compilers();
      double bytes = (double) round.call();
      double cpu = meter.cpuSeconds() - cpuBefore;
      boolean isCompiling = meter.compilers().since(compilersBefore) > FLAT_SHARE * cpu;
      flatRounds = isCompiling || cpu / bytes < (1 - FLAT_SHARE) * lastCost ? 0 : flatRounds + 1;
      lastCost = cpu / bytes;
    }
    add(load + ": warm-up ended flat, 1 if so", flatRounds < 2 ? 0 : 1);
    meter.sync();
  }

  /** Notes the rate and costs of a run at the highest rate, and returns the sustained MB/s. */
  double noteHighestRate(String load, Callable<Traffic.Outcome> run) throws Exception {
    var metered = meter.run(this, load, run, Traffic.Outcome::bytes);
    double megabytes = (double) metered.outcome().bytes() / 1e6;
    double seconds = metered.outcome().seconds();
    // In a long run the writeback overlaps with the load, so the busier of CPU and disk limits it.
    double sustained =
        megabytes / Math.max(seconds + metered.lateWritebackCpuSeconds(), metered.diskSeconds());
    add(load + ": MB/s", megabytes / seconds);
    add(load + ": sustained MB/s", sustained);
    return sustained;
  }

  /** Notes the latencies and costs of a run at a fixed rate. */
  void noteLatencies(String load, Callable<Traffic.Outcome> run) throws Exception {
    Traffic.Outcome outcome = meter.run(this, load, run, Traffic.Outcome::bytes).outcome();
    add(load + ": MB/s", (double) outcome.bytes() / 1e6 / outcome.seconds());
    outcome.acknowledged().report(this, load + ", acknowledgement", 0);
    outcome.endToEnd().report(this, load + ", end to end", 0);
  }

  @Override
  public void close() {
    admin.close();
    cluster.close();
  }
}
