package io.barnabas.console.jmx;

import static io.barnabas.console.metrics.BeanKind.Gauge.DOUBLE;
import static io.barnabas.console.metrics.BeanKind.Gauge.INTEGER;
import static io.barnabas.console.metrics.BeanKind.Gauge.LONG;

import io.barnabas.api.quotas.ThrottledConnections;
import io.barnabas.console.metrics.ProcessFiles;
import io.barnabas.console.metrics.QuorumMetrics;
import io.barnabas.log.settings.LogDeclarations;
import io.barnabas.net.server.ClientServer;
import io.barnabas.replica.manager.Replicas;
import io.barnabas.server.NodeParts;
import io.barnabas.world.Clock;
import io.barnabas.world.Counters;
import io.barnabas.world.World;
import io.barnabas.world.concurrent.Mutex;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.Stream;
import javax.management.ObjectName;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * The MBeans of a node's requests, listeners and quorum. Clients cannot raise their number beyond
 * that of the protocol's APIs, versions and error codes.
 */
final class NodeBeans {
  private static final String REQUESTS = "kafka.network:type=RequestMetrics,name=";

  /** Kafka's names of a request's times, and the counters that hold them. */
  private static final Map<String, String> TIMES =
      Map.of(
          "TotalTimeMs", "request-time",
          "LocalTimeMs", "request-local-time",
          "RemoteTimeMs", "request-remote-time",
          "RequestQueueTimeMs", "request-queue-time",
          "ResponseQueueTimeMs", "answer-queue-time",
          "ResponseSendTimeMs", "answer-send-time");

  /**
   * The APIs whose timing MBeans are registered before their first request, because monitoring
   * agents rarely scan for new MBeans.
   */
  private static final List<String> FREQUENT = List.of("Produce", "Fetch", "Metadata");

  private static final List<String> FETCHES = List.of("FetchConsumer", "FetchFollower");

  private final World world;
  private final int nodeId;
  private final NodeParts parts;
  private final Counters counters;
  private final Clock clock;
  private final ProcessFiles files;

  NodeBeans(World world, int nodeId, NodeParts parts) {
    this.world = world;
    this.nodeId = nodeId;
    this.parts = parts;
    counters = world.counters();
    clock = world.clock();
    files = new ProcessFiles(world.disk());
  }

  /** The MBeans that should exist now. */
  List<BeanSet> current() {
    List<BeanSet> all = new ArrayList<>();
    all.add(new BeanSet("release", () -> AppInfo.beans(nodeId)));
    all.add(new BeanSet("coordinators", new CoordinatorBeans(world, parts)::all));
    all.add(new BeanSet("reassignments", () -> List.of(reassigningPartitions())));
    all.add(new BeanSet("queues", this::requestQueueBeans));
    all.add(new BeanSet("fetches", this::fetchBeans));
    all.add(new BeanSet("disks", this::diskBeans));
    all.add(new BeanSet("quorum", this::quorumBeans));
    Stream.of(
            FREQUENT.stream(),
            FETCHES.stream(),
            counters.durationsOf("request-time").keySet().stream()
                .map(it -> it.labels().getFirst()))
        .flatMap(each -> each)
        .distinct()
        .forEach(api -> all.add(new BeanSet(List.of("times", api), () -> requestTimeBeans(api))));
    if (sinceCompactionMs().isPresent()) {
      all.add(new BeanSet("compaction", () -> List.of(lastCompaction())));
    }
    all.addAll(counts("requests", "RequestsPerSec", "version"));
    all.addAll(counts("request-errors", "ErrorsPerSec", "error"));
    for (String listener : parts.clients().connectionsByListener().keySet()) {
      all.add(new BeanSet(List.of("listener", listener), () -> List.of(listener(listener))));
    }
    return all;
  }

  private List<Bean> requestTimeBeans(String api) {
    List<Bean> all = new ArrayList<>();
    TIMES.forEach((name, counter) ->
        all.add(
            new Histogram(REQUESTS + name + ",request=" + api, counters.durations(counter, api))));
    return all;
  }

  private List<BeanSet> counts(String counter, String metric, String secondKey) {
    return counters.countsOf(counter).keySet().stream()
        .map(key -> new BeanSet(key, () -> List.of(count(key, metric, secondKey))))
        .toList();
  }

  private Bean count(Counters.Name key, String metric, String secondKey) {
    String api = key.labels().getFirst();
    String second = key.labels().getLast();
    String name = "%s%s,request=%s,%s=%s".formatted(REQUESTS, metric, api, secondKey, second);
    return Meter.ofNewCount(name, "requests", counters.count(key.kind(), api, second)::sum, clock);
  }

  private List<Bean> requestQueueBeans() {
    String channel = "kafka.network:type=RequestChannel,name=";
    ClientServer clients = parts.clients();
    List<Bean> all = new ArrayList<>();
    all.add(
        new Gauge(channel + "RequestQueueSize", INTEGER, counters.count("queued-requests")::sum));
    all.add(new Gauge(channel + "ResponseQueueSize", INTEGER, clients::waitingResponses));
    ThrottledConnections throttled = parts.quotas().throttledForRequestTime();
    all.add(
        new MetricGroup(
            "kafka.server:type=Request", () -> Map.of("queue-size", (double) throttled.count())));
    for (ApiKeys api : List.of(ApiKeys.PRODUCE, ApiKeys.FETCH)) {
      String name =
          "kafka.server:type=DelayedOperationPurgatory,name=PurgatorySize,delayedOperation=";
      all.add(new Gauge(name + api.name, INTEGER, () -> clients.openRequests(api)));
    }
    return all;
  }

  private List<Bean> fetchBeans() {
    String fetchers = "kafka.server:type=ReplicaFetcherManager,name=";
    Replicas replicas = parts.replicas();
    List<Bean> all = new ArrayList<>();
    all.add(
        new Gauge(
            fetchers + "MaxLag,clientId=Replica",
            LONG,
            () -> (double) replicas.fetcherStats().maxLagRecords()));
    all.add(
        new Gauge(
            fetchers + "MinFetchRate,clientId=Replica",
            DOUBLE,
            () -> replicas.fetcherStats().minFetchesPerSecond()));
    for (String kind : FETCHES) {
      String name = REQUESTS + "RequestsPerSec,request=" + kind;
      all.add(
          Meter.ofNewCount(
              name, "requests", counters.durations("request-time", kind)::count, clock));
    }
    for (String fetcher : List.of("consumer", "follower")) {
      String name = "kafka.server:type=DelayedFetchMetrics,name=ExpiresPerSec,fetcherType=";
      all.add(
          Meter.ofNewCount(
              name + fetcher, "requests", counters.count("expired-fetches", fetcher)::sum, clock));
    }
    return all;
  }

  /**
   * Creates the MBean that counts the partitions which this node leads while they are reassigned.
   */
  private Bean reassigningPartitions() {
    return new Gauge(
        "kafka.server:type=ReplicaManager,name=ReassigningPartitions",
        INTEGER,
        () ->
            (double)
                parts.controller().image().topics().values().stream()
                    .flatMap(topic -> topic.partitions().values().stream())
                    .filter(partition -> partition.leader() == nodeId && partition.isReassigning())
                    .count());
  }

  /** Returns the time since the log cleaner has last checked the logs without a failure. */
  private OptionalLong sinceCompactionMs() {
    return world.tasks().outcomes().stream()
        .filter(each -> each.task().equals(LogDeclarations.COMPACTION))
        .flatMapToLong(each -> each.successAgeMs().stream())
        .findAny();
  }

  private Bean lastCompaction() {
    return new Gauge(
        "kafka.log:type=LogCleanerManager,name=time-since-last-run-ms",
        LONG,
        () -> (double) sinceCompactionMs().orElseThrow());
  }

  private List<Bean> diskBeans() {
    String flushes = "kafka.log:type=LogFlushStats,name=LogFlushRateAndTimeMs";
    List<Bean> all = new ArrayList<>();
    all.add(new Timer(flushes, counters.durations("journal-write-time"), clock));
    if (files.diskReadBytes().isPresent()) {
      String disk = "kafka.server:type=KafkaServer,name=linux-disk-";
      all.add(
          new Gauge(disk + "read-bytes", LONG, () -> (double) files.diskReadBytes().orElse(-1)));
      all.add(
          new Gauge(disk + "write-bytes", LONG, () -> (double) files.diskWriteBytes().orElse(-1)));
    }
    return all;
  }

  private List<Bean> quorumBeans() {
    QuorumMetrics quorum = new QuorumMetrics(nodeId, counters, clock::nanoTime);
    Mutex reading = new Mutex();
    String events = "kafka.controller:type=ControllerEventManager,name=EventQueue";
    return List.of(
        new MetricGroup(
            "kafka.server:type=raft-metrics", () -> reading.locked(() -> quorum.attributes(parts))),
        new MetricGroup("kafka.server:type=raft-channel-metrics", quorum::channelAttributes),
        new Histogram(events + "TimeMs", counters.durations("controller-queue-time")),
        new Histogram(
            events + "ProcessingTimeMs", counters.durations("controller-processing-time")));
  }

  /**
   * Creates the socket-server-metrics MBean of a listener. A node has no network processors, so it
   * always reports processor 0.
   */
  private Bean listener(String listener) {
    ClientServer clients = parts.clients();
    return new MetricGroup(
        "kafka.server:type=socket-server-metrics,listener=%s,networkProcessor=0"
            .formatted(listener.matches("[\\w.-]+") ? listener : ObjectName.quote(listener)),
        () ->
            Map.of(
                "connection-count",
                (double) clients.connectionsByListener().getOrDefault(listener, 0),
                "connection-close-rate",
                clients.closedConnectionsPerSecond(listener),
                "failed-authentication-total",
                (double) counters.count("failed-authentications", listener).sum()));
  }
}
