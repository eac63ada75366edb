package io.barnabas.bench.schemas;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.barnabas.bench.client.Workers;
import io.barnabas.bench.meter.LiveHeap;
import io.barnabas.bench.meter.ProcessClock;
import io.barnabas.bench.trial.Contender;
import io.barnabas.bench.trial.ContenderTurn;
import io.barnabas.bench.trial.FreshMeasure;
import io.barnabas.bench.trial.Trial;
import io.barnabas.harness.BrokerProcess;
import io.barnabas.harness.Until;
import io.barnabas.world.simulated.fixtures.FreePorts;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;

/** A registry's load time, heap and rates, with Avro schemas of ten fields in ten versions each. */
public final class RegistryMeasure implements FreshMeasure {
  private static final String TOPIC = "_schemas";
  private static final int VERSIONS = 10;
  private static final int CONNECTIONS = 4;
  private static final int LOOK_UPS = 5_000;
  private static final int REGISTRATIONS = 200;

  private interface Step {
    void run(RegistryClient client, int number) throws IOException;
  }

  @Override
  public String name() {
    return "schemas";
  }

  @Override
  public boolean concerns(Contender contender) {
    return contender.isDefault() && !contender.isKafka();
  }

  @Override
  public void take(ContenderTurn turn) throws Exception {
    int port = FreePorts.one();
    try (Trial trial = Trial.start(turn, "node", RegistryClient.nodeSettings(port))) {
      trial
          .broker()
          .clients()
          .createTopic(
              new NewTopic(TOPIC, 1, (short) 1).configs(Map.of("cleanup.policy", "compact")));
      int many = turn.sizes().veryManyPartitions();
      int stored = 0;
      for (int count : List.of(1, many, 10 * many)) {
        store(trial, stored, count);
        stored = count;
        load(trial, port, count);
        if (count > 1) {
          rate(
              trial,
              port,
              count + " schemas: look-ups by ID",
              LOOK_UPS,
              (client, n) -> client.expectSuccess("GET /schemas/ids/" + (1 + n % count), ""));
          rate(
              trial,
              port,
              count + " schemas: look-ups by schema",
              LOOK_UPS,
              (client, n) -> client.expectSuccess("POST " + path(n % count), body(n % count)));
        }
      }
      try (RegistryClient client = new RegistryClient(port)) {
        client.expectSuccess("PUT /mode?force=true", "{\"mode\":\"READWRITE\"}");
      }
      rate(
          trial,
          port,
          stored + " schemas: registrations",
          REGISTRATIONS,
          (client, n) ->
              client.expectSuccess(
                  "POST " + path(10 * many + n) + "/versions", body(10 * many + n)));
    }
  }

  private static String path(int number) {
    return "/subjects/" + subject(number);
  }

  private static String subject(int number) {
    return "topic-" + number / VERSIONS + "-value";
  }

  private static String body(int number) {
    return "{" + schemaField(number) + "}";
  }

  private static String schemaField(int number) {
    String fields =
        IntStream.range(0, 10)
            .mapToObj(i ->
                "{'name':'field_%s','type':'long','default':%s}".formatted(i, number % VERSIONS))
            .collect(Collectors.joining(","));
    String schema =
        "{'type':'record','name':'Record%s','fields':[%s]}".formatted(number / VERSIONS, fields);
    return "\"schema\":\"" + schema.replace("'", "\\\"") + "\"";
  }

  /** Writes the topic as another registry would, which is quicker than registering. */
  private static void store(Trial trial, int from, int to) throws Exception {
    List<Future<?>> sent = new ArrayList<>();
    try (var producer = trial.broker().clients().producer(Map.of())) {
      for (int n = from; n < to; n++) {
        String named = "\"subject\":\"%s\",\"version\":%s".formatted(subject(n), 1 + n % VERSIONS);
        String key = "{\"keytype\":\"SCHEMA\",%s,\"magic\":1}".formatted(named);
        String value =
            "{%s,\"id\":%s,%s,\"deleted\":false}".formatted(named, n + 1, schemaField(n));
        sent.add(
            producer.send(new ProducerRecord<>(TOPIC, key.getBytes(UTF_8), value.getBytes(UTF_8))));
      }
    }
    for (Future<?> each : sent) {
      each.get();
    }
  }

  private static void load(Trial trial, int port, int count) throws Exception {
    BrokerProcess node = trial.broker();
    node.stop();
    node.restart();
    Until.holds(
        "the registry has loaded",
        () -> {
          try (RegistryClient client = new RegistryClient(port)) {
            return client.send("GET /schemas/ids/" + count, "").status() == 200;
          }
        });
    String figure = count + " schemas: ";
    trial.add(
        figure + "launch to first look-up, s", (System.nanoTime() - node.launchedNanos()) / 1e9);
    trial.add(figure + "launch to first look-up, CPU s", ProcessClock.cpuNanos(node.pid()) / 1e9);
    trial.add(figure + "live heap, MiB", LiveHeap.bytes(List.of(node)) / (double) (1 << 20));
  }

  /** Measures the second of two equal rounds. */
  private static void rate(Trial trial, int port, String figure, int requests, Step step)
      throws Exception {
    send(port, 0, requests, step);
    long cpuNanos = ProcessClock.cpuNanos(trial.broker().pid());
    long beganNanos = System.nanoTime();
    send(port, requests, 2 * requests, step);
    trial.add(figure + " per s", requests * 1e9 / (double) (System.nanoTime() - beganNanos));
    trial.add(
        figure + ", broker CPU µs each",
        (ProcessClock.cpuNanos(trial.broker().pid()) - cpuNanos) / 1e3 / requests);
  }

  private static void send(int port, int from, int to, Step step) throws Exception {
    AtomicInteger next = new AtomicInteger(from);
    Workers.Job job =
        () -> {
          try (RegistryClient client = new RegistryClient(port)) {
            for (int n = next.getAndIncrement(); n < to; n = next.getAndIncrement()) {
              step.run(client, n);
            }
          }
        };
    Workers.run(Collections.nCopies(CONNECTIONS, job));
  }
}
