package io.barnabas.chaos.scenario.limits;

import io.barnabas.chaos.clients.Latencies;
import io.barnabas.chaos.scenario.Report;
import io.barnabas.chaos.scenario.cluster.LoggedErrors;
import io.barnabas.harness.ClientAccess;
import io.barnabas.harness.ClusterProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;

/**
 * Measures a producer without a quota alone, and then beside users that want more than their
 * quotas. A quota holds for each node, so each user has one client for each node. For one thread.
 */
final class QuotasRun {
  static final int NODES = 3;

  private static final String FREE = "free";
  private static final String WRITTEN = "written";
  private static final String READ = "read";
  private static final List<Integer> PARTITIONS = List.of(0, 1, 2);

  /** Quotas also count the headers of records. These are a hundredth of such a record at most. */
  private static final int RECORD_BYTES = 10_000;

  private static final int READ_RECORDS = 400;

  /** A client may take a second's amount at once when it begins. That is over after this time. */
  private static final Duration SETTLING = Duration.ofSeconds(4);

  private static final int MOST_GROWTH_MIB = 16;
  private static final int PERCENT = 100;

  /**
   * What to measure, and the limits.
   *
   * @param slowerMs see {@link Latencies.Summary#isLike}
   */
  record Plan(Duration measured, int bytesPerSecond, double tolerancePercent, double slowerMs) {}

  private enum User {
    PRODUCER("Java producer", "producer_byte_rate"),
    CONSUMER("Java consumer", "consumer_byte_rate"),
    WRITER("writer that ignores throttle times", "producer_byte_rate"),
    READER("reader that ignores throttle times", "consumer_byte_rate");

    private final String client;
    private final String quota;

    User(String client, String quota) {
      this.client = client;
      this.quota = quota;
    }
  }

  private record Slowed(User user, int node, ThrottledClient client) {}

  /** What the producer without a quota saw in one period. */
  private record Period(long bytesPerSecond, Latencies.Summary latencies) {}

  private final ClusterProcess cluster;
  private final Plan plan;
  private final Report report;

  QuotasRun(ClusterProcess cluster, Plan plan, Report report) {
    this.cluster = cluster;
    this.plan = plan;
    this.report = report;
  }

  /** Of each node. */
  static Map<String, String> settings() {
    List<String> users =
        Stream.concat(Stream.of(FREE), Arrays.stream(User.values()).map(User::name)).toList();
    return Map.of(
        "listeners",
        "CLIENTS://127.0.0.1:{port},CONTROLLER://127.0.0.1:{controller}",
        "listener.security.protocol.map",
        "CLIENTS:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT",
        "sasl.enabled.mechanisms",
        ClientAccess.PLAIN,
        "sasl.mechanism.inter.broker.protocol",
        ClientAccess.PLAIN,
        "listener.name.clients.plain.sasl.jaas.config",
        ClientAccess.plainJaas(users));
  }

  private ClientAccess as(String user) {
    return ClientAccess.withLogin(
        cluster.bootstrapServers(), ClientAccess.PLAIN, user, ClientAccess.passwordOf(user));
  }

  void run() throws IOException, InterruptedException, ExecutionException {
    prepare();
    // It offers each node twice the quota of the others.
    Duration period =
        Duration.ofSeconds(RECORD_BYTES).dividedBy(2L * NODES * plan.bytesPerSecond());
    SteadyProducer free =
        new SteadyProducer(
            as(FREE), new SteadyProducer.Load(FREE, PARTITIONS, RECORD_BYTES, period));
    Thread.sleep(plan.measured().dividedBy(2));
    Period alone = watch(free, plan.measured().dividedBy(2));
    List<NodeMemory> before = memory();
    List<Slowed> slowed = startSlowed();
    Thread.sleep(SETTLING);
    long beganNanos = System.nanoTime();
    List<Long> begin = slowed.stream().map(each -> each.client().bytes()).toList();
    Period beside = watch(free, plan.measured());
    List<Long> rates =
        IntStream.range(0, slowed.size())
            .mapToObj(i -> perSecond(slowed.get(i).client().bytes() - begin.get(i), beganNanos))
            .toList();
    double throttleMs = free.longestThrottleMs();
    List<NodeMemory> after = memory();
    free.finish();
    for (Slowed each : slowed) {
      each.client().finish();
    }
    judgeRates(slowed, rates);
    judgeMemory(before, after);
    judgeFree(alone, beside, throttleMs);
  }

  /** Node n leads partition n - 1 of each topic. */
  private void prepare() throws InterruptedException, ExecutionException {
    Map<Integer, List<Integer>> replicas =
        Map.of(0, List.of(1, 2, 3), 1, List.of(2, 3, 1), 2, List.of(3, 1, 2));
    try (Admin admin = as(FREE).admin()) {
      admin
          .createTopics(
              Stream.of(FREE, WRITTEN, READ).map(name -> new NewTopic(name, replicas)).toList())
          .all()
          .get();
      admin.alterClientQuotas(Arrays.stream(User.values()).map(this::quota).toList()).all().get();
    }

    try (KafkaProducer<byte[], byte[]> producer = as(FREE).producer(Map.of())) {
      byte[] value = new byte[RECORD_BYTES];
      for (var sent :
          IntStream.range(0, NODES * READ_RECORDS)
              .mapToObj(i -> producer.send(new ProducerRecord<>(READ, i % NODES, null, value)))
              .toList()) {
        sent.get();
      }
    }
  }

  private ClientQuotaAlteration quota(User user) {
    return new ClientQuotaAlteration(
        new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, user.name())),
        List.of(new ClientQuotaAlteration.Op(user.quota, (double) plan.bytesPerSecond())));
  }

  private List<Slowed> startSlowed() throws IOException {
    List<Slowed> slowed = new ArrayList<>();
    for (User user : User.values()) {
      for (int id : cluster.ids()) {
        slowed.add(new Slowed(user, id, start(user, id)));
      }
    }
    return slowed;
  }

  private ThrottledClient start(User user, int id) throws IOException {
    TopicPartition written = new TopicPartition(WRITTEN, id - 1);
    TopicPartition read = new TopicPartition(READ, id - 1);
    return switch (user) {
      case PRODUCER -> ThrottledClient.producer(as(user.name()), written, RECORD_BYTES);
      case CONSUMER -> new CirclingConsumer(as(user.name()), read, READ_RECORDS);
      case WRITER -> HeedlessClient.writing(cluster.node(id).address(), user.name(), written);
      case READER -> HeedlessClient.reading(cluster.node(id).address(), user.name(), read);
    };
  }

  private static Period watch(SteadyProducer producer, Duration time) throws InterruptedException {
    long beganNanos = System.nanoTime();
    long before = producer.acknowledgedBytes();
    var _ = producer.latencies().take();
    Thread.sleep(time);
    return new Period(
        perSecond(producer.acknowledgedBytes() - before, beganNanos), producer.latencies().take());
  }

  private static long perSecond(long bytes, long sinceNanos) {
    return Math.round(bytes * 1e9 / (System.nanoTime() - sinceNanos));
  }

  private List<NodeMemory> memory() throws IOException, InterruptedException {
    List<NodeMemory> all = new ArrayList<>();
    for (int id : cluster.ids()) {
      all.add(NodeMemory.of(cluster.node(id)));
    }
    return all;
  }

  private void judgeRates(List<Slowed> slowed, List<Long> rates) {
    report.table("% of " + plan.bytesPerSecond() + " B/s", "node 1", "node 2", "node 3");
    for (int first = 0; first < slowed.size(); first += NODES) {
      List<String> cells = new ArrayList<>(List.of(slowed.get(first).user().client));
      for (int i = first; i < first + NODES; i++) {
        double percent = (double) PERCENT * rates.get(i) / plan.bytesPerSecond();
        cells.add(String.format(Locale.ROOT, "%.1f", percent));
        if (Math.abs(percent - PERCENT) > plan.tolerancePercent()) {
          report.complain(
              "node %s gave the %s %s B/s"
                  .formatted(slowed.get(i).node(), slowed.get(i).user().client, rates.get(i)));
        }
      }
      report.row(cells.toArray());
    }
  }

  private void judgeMemory(List<NodeMemory> before, List<NodeMemory> after) throws IOException {
    report.table(NodeMemory.HEADING, "before the slowed clients", "at their end");
    for (int id : cluster.ids()) {
      report.row("node " + id, before.get(id - 1), after.get(id - 1));
      long grownMib = after.get(id - 1).bytesMoreThan(before.get(id - 1)) / NodeMemory.MIB;
      if (grownMib > MOST_GROWTH_MIB) {
        report.complain("the memory of node %s grew by %s MiB".formatted(id, grownMib));
      }
      LoggedErrors.of(cluster.node(id))
          .forEach(line -> report.complain("node " + id + ": " + line));
    }
  }

  private void judgeFree(Period alone, Period beside, double throttleMs) {
    report.table("producer without a quota", "B/s", Latencies.HEADING);
    report.row("alone", alone.bytesPerSecond(), alone.latencies());
    report.row("beside the slowed clients", beside.bytesPerSecond(), beside.latencies());
    if (throttleMs > 0) {
      report.complain("the producer without a quota had to pause for " + throttleMs + " ms");
    }
    if (beside.bytesPerSecond()
        < alone.bytesPerSecond() * (1 - plan.tolerancePercent() / PERCENT)) {
      report.complain("the producer without a quota wrote less beside the slowed clients");
    }
    if (!beside.latencies().isLike(alone.latencies(), plan.slowerMs())) {
      report.complain("the producer without a quota waited longer beside the slowed clients");
    }
  }
}
