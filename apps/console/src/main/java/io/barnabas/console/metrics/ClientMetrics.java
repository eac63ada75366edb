package io.barnabas.console.metrics;

import io.barnabas.api.SharedDeclarations;
import io.barnabas.cluster.telemetry.ClientMetricsReceiver;
import io.barnabas.cluster.telemetry.PushingClient;
import io.barnabas.console.otlp.OtlpMetrics;
import io.barnabas.world.Clock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;

/** The metrics that clients have pushed to this node, until the clients are gone. Thread-safe. */
public final class ClientMetrics implements ClientMetricsReceiver {
  /**
   * The most values that the node reads from one push. A producer with all of its metrics has some
   * 300.
   */
  static final int MAX_SAMPLES = 1_000;

  private static final int MAX_BYTES = 16 << 20;

  /** The bytes charged against the limit for each client, even if it has pushed no values. */
  static final int CLIENT_BYTES = 1_000;

  /**
   * The bytes for the space, the number and the line break of a sample. Some samples need fewer.
   */
  private static final int NUMBER_BYTES = 24;

  /** A metric of one client. */
  private record Name(String metric, Labels labels) {}

  private record Sample(Name name, double value, boolean onlyGrows) {}

  private record Pushed(List<Sample> samples, int bytes, long untilNanos) {}

  private final Clock clock;
  private final int maxBytes;
  private final ReentrantLock lock = new ReentrantLock();

  // These three fields are guarded by lock.
  private final Map<Uuid, Pushed> clients = new HashMap<>();
  private long bytes;
  private long omitted;

  public ClientMetrics(Clock clock) {
    this(clock, (int) Math.min(MAX_BYTES, SharedDeclarations.CLIENT_METRICS.bytes()));
  }

  /**
   * Creates an empty store of client metrics.
   *
   * @param maxBytes the most bytes that all clients' metrics together may add to the metrics page
   */
  ClientMetrics(Clock clock, int maxBytes) {
    this.clock = clock;
    this.maxBytes = maxBytes;
  }

  @Override
  public void receive(
      PushingClient client, ByteBuffer metrics, Predicate<String> isWanted, long forNanos) {
    Reading reading = new Reading(client, isWanted);
    OtlpMetrics.read(metrics, reading::accept);
    long now = clock.nanoTime();
    lock.lock();
    try {
      forgetGone(now);
      remove(client.instanceId());
      if (bytes + reading.bytes > maxBytes) {
        omitted++;
        return;
      }
      bytes += reading.bytes;
      clients.put(
          client.instanceId(),
          new Pushed(List.copyOf(reading.samples), reading.bytes, now + forNanos));
    } finally {
      lock.unlock();
    }
  }

  private void remove(Uuid client) {
    Pushed before = clients.remove(client);
    bytes -= before == null ? 0 : before.bytes();
  }

  private void forgetGone(long now) {
    List<Uuid> gone = new ArrayList<>();
    clients.forEach((client, pushed) -> {
      if (now - pushed.untilNanos() > 0) {
        gone.add(client);
      }
    });
    gone.forEach(this::remove);
  }

  void write(MetricText text) throws IOException {
    Map<String, List<Sample>> byMetric = new TreeMap<>();
    long omittedSoFar;
    lock.lock();
    try {
      forgetGone(clock.nanoTime());
      for (Pushed each : clients.values()) {
        for (Sample sample : each.samples()) {
          byMetric.computeIfAbsent(sample.name().metric(), _ -> new ArrayList<>()).add(sample);
        }
      }
      omittedSoFar = omitted;
    } finally {
      lock.unlock();
    }
    text.writeSingleSample(
        "barnabas_client_metrics_omitted_total",
        MetricType.COUNTER,
        "Pushes of client metrics that exceeded this page's limit.",
        (double) omittedSoFar);
    for (Map.Entry<String, List<Sample>> each : byMetric.entrySet()) {
      boolean onlyGrows = each.getValue().getFirst().onlyGrows();
      text.begin(
          each.getKey(),
          onlyGrows ? MetricType.COUNTER : MetricType.GAUGE,
          "A metric that clients push.");
      for (Sample sample : each.getValue()) {
        text.sample(sample.name().labels(), sample.value());
      }
    }
  }

  /**
   * Collects the samples of one metrics push while it is parsed. Samples with equal labels share
   * one labels object.
   */
  private static final class Reading {
    private final Map<String, String> ofClient;
    private final Predicate<String> isWanted;
    private final Map<Map<String, String>, Labels> labels = new HashMap<>();
    private final Set<Name> names = new HashSet<>();
    private final List<Sample> samples = new ArrayList<>();
    private int values;
    private int bytes = CLIENT_BYTES;

    Reading(PushingClient client, Predicate<String> isWanted) {
      this.isWanted = isWanted;
      ofClient = ClientNames.labels(client);
    }

    /**
     * Adds a sample unless it is unwanted or a duplicate, which Prometheus would reject. Returns
     * false once the push has reached the limit of samples.
     */
    boolean accept(String metric, Map<String, String> attributes, double value, boolean onlyGrows) {
      values++;
      if (!isWanted.test(metric)) {
        return values < MAX_SAMPLES;
      }
      Map<String, String> all = ClientNames.labels(ofClient, attributes);
      Name name = new Name(ClientNames.metric(metric), labels.computeIfAbsent(all, Labels::of));
      if (names.add(name)) {
        samples.add(new Sample(name, value, onlyGrows));
        bytes += name.metric().length() + name.labels().bytes().length + NUMBER_BYTES;
      }
      return values < MAX_SAMPLES;
    }
  }
}
