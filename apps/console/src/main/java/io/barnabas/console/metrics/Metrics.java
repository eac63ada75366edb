package io.barnabas.console.metrics;

import io.barnabas.log.LogDirectory;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord.BrokerImage;
import io.barnabas.metadata.history.ClusterEvent;
import io.barnabas.metadata.history.ClusterHistory;
import io.barnabas.metadata.history.Flapping;
import io.barnabas.metadata.history.StoredEvent;
import io.barnabas.net.http.Reply;
import io.barnabas.replica.TrafficCounters;
import io.barnabas.replica.fetcher.FetcherStats;
import io.barnabas.replica.manager.UnacceptedLoss;
import io.barnabas.server.NodeParts;
import io.barnabas.server.NodeWatch;
import io.barnabas.settings.NodeSettings;
import io.barnabas.world.Counters;
import io.barnabas.world.World;
import io.barnabas.world.tasks.CertificateExpiry;
import io.barnabas.world.tasks.TaskStatus.Outcomes;
import io.barnabas.world.tasks.TicketExpiry;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * Writes the {@code /metrics} page in Prometheus's text format. The page is streamed, so its length
 * costs no memory. Thread-safe.
 */
public final class Metrics {
  private static final double SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final World world;
  private final NodeSettings settings;
  private final NodeWatch watch;
  private final ClientMetrics clients;
  private final ProcessFiles files;
  private final List<NodeMetric> early;
  private final ReentrantLock lock = new ReentrantLock();

  // These three fields are guarded by lock.
  private final RequestMetrics requests;
  private final WorkTimes work;
  private final QuorumMetrics quorum;

  /**
   * Creates the metrics page without reading any values yet.
   *
   * @param clients the metrics that clients have pushed
   */
  public Metrics(World world, NodeSettings settings, NodeWatch watch, ClientMetrics clients) {
    this.world = world;
    this.settings = settings;
    this.watch = watch;
    this.clients = clients;
    files = new ProcessFiles(world.disk());
    early = EarlyMetrics.of(world, watch);
    LongSupplier clock = world.clock()::nanoTime;
    Counters counters = world.counters();
    RecentTimes recent = new RecentTimes(counters, clock);
    requests = new RequestMetrics(counters, recent);
    work = new WorkTimes(counters, recent);
    quorum = new QuorumMetrics(settings.nodeId(), counters, clock);
  }

  /** Writes all metrics. Must run on a platform thread, because that takes long. */
  public void write(Reply.Target target) throws IOException {
    MetricText text = new MetricText(target);
    writeNodeMetrics(text);
    writeTaskMetrics(text);
    writeCertificateExpiries(text);
    writeTicketExpiries(text);
    new ProcessMetrics(files, world.heap()).write(text);
    Optional<NodeParts> parts = watch.parts();
    if (parts.isPresent()) {
      write(parts.get(), text);
    }
    clients.write(text);
    text.flush();
  }

  private void write(NodeParts parts, MetricText text) throws IOException {
    PartitionMetrics partitions = new PartitionMetrics(settings.nodeId(), parts.replicas().all());
    ClusterCounts cluster = ClusterCounts.of(parts.controller());
    List<Row> topics = topics(parts.replicas().traffic(), parts.controller().image());
    for (NodeMetric each :
        NodeMetrics.ofPage(parts, world.counters(), partitions.counts(), cluster)) {
      write(each, topics, text);
    }
    FetcherStats following = parts.replicas().fetcherStats();
    writeFetcherMetrics(following, text);
    writeStreamMetrics(following, text);
    ConnectionMetrics.write(parts.clients(), world.counters(), text);
    QuotaMetrics.write(world.clock(), parts, text);
    writeDataDirectoryMetrics(parts, text);
    if (cluster.isActive()) {
      writeClusterMetrics(cluster, text);
      writeRecentBrokerFailures(parts.controller().history(), text);
    }
    BalancerMetrics.write(parts, settings.nodeId(), world.clock().wallTimeMillis(), text);
    GroupMetrics.write(parts, text);
    QueueMetrics.write(parts.queues(), text);
    QueueMetrics.writeLags(
        parts.queuePositions().get(),
        ids -> HighWatermarks.of(ids, parts.replicas(), parts.controller().image()),
        text);
    MirrorMetrics.write(parts.mirrors().get(), cluster.isActive(), text);
    if (parts.tiering().isPresent()) {
      TieringMetrics.write(parts.tiering().get(), text);
    }
    if (parts.schemas().isPresent()) {
      SchemaMetrics.write(parts.schemas().get().get(), world.counters(), text);
    }
    partitions.write(text);
  }

  /** The topics that have had traffic here and still exist. */
  private static List<Row> topics(TrafficCounters traffic, ClusterImage image) {
    List<Row> rows = new ArrayList<>();
    traffic.forEachTopic((name, numbers) -> {
      if (image.topicIds().containsKey(name)) {
        rows.add(new Row(Labels.NONE.andTopic(name), numbers));
      }
    });
    return rows;
  }

  private static void write(NodeMetric metric, List<Row> topics, MetricText text)
      throws IOException {
    MetricType type = metric.name().isCounter() ? MetricType.COUNTER : MetricType.GAUGE;
    double value = metric.value().getAsDouble();
    for (String name : metric.namesInPrometheus()) {
      text.writeSingleSample(name, type, metric.meaning(), value);
      if (metric.byTopic().isPresent()) {
        text.samples(topics, metric.byTopic().get().index());
      }
    }
  }

  /**
   * Writes the metrics of the node's state, requests and disk I/O, which are available even while
   * it is starting.
   */
  private void writeNodeMetrics(MetricText text) throws IOException {
    for (NodeMetric each : early) {
      double value = each.value().getAsDouble();
      for (String name : each.namesInPrometheus()) {
        text.writeSingleSample(name, MetricType.GAUGE, each.meaning(), value);
      }
    }
    lock.lock();
    try {
      requests.write(text);
      work.write(text);
      Optional<NodeParts> parts = watch.parts();
      if (parts.isPresent()) {
        quorum.write(parts.get(), text);
      }
    } finally {
      lock.unlock();
    }
    writeDiskIoBytes(
        text, "read", "Bytes that the process has read from disks.", files.diskReadBytes());
    writeDiskIoBytes(
        text, "write", "Bytes that the process has written to disks.", files.diskWriteBytes());
  }

  private static void writeDiskIoBytes(
      MetricText text, String way, String meaning, OptionalLong bytes) throws IOException {
    if (bytes.isPresent()) {
      text.writeSingleSample(
          "kafka_server_kafkaserver_linux_disk_" + way + "_bytes",
          MetricType.GAUGE,
          meaning,
          (double) bytes.getAsLong());
    }
  }

  private static void writeFetcherMetrics(FetcherStats following, MetricText text)
      throws IOException {
    writeFetcherGauge(
        "maxlag",
        "Most records that a follower here lacked after its last fetch.",
        (double) following.maxLagRecords(),
        text);
    writeFetcherGauge(
        "minfetchrate",
        "Fetches in a second from the leader that responds least often.",
        following.minFetchesPerSecond(),
        text);
  }

  private void writeStreamMetrics(FetcherStats following, MetricText text) throws IOException {
    text.writeSingleSample(
        "barnabas_replication_streamed_partitions",
        MetricType.GAUGE,
        "Followers here that receive their records in a stream instead of fetching them.",
        following.streamedPartitions());
    text.writeSingleSample(
        "barnabas_replication_streamed_bytes_total",
        MetricType.COUNTER,
        "Bytes of batches received from leaders in streams.",
        (double) world.counters().count(TrafficCounters.STREAMED_IN).sum());
    text.writeSingleSample(
        "barnabas_replication_stream_fallbacks_total",
        MetricType.COUNTER,
        "Times that a follower here returned from a stream to Fetch without a new leader epoch.",
        (double) world.counters().count(TrafficCounters.STREAM_FALLBACKS).sum());
  }

  /**
   * Writes one gauge of the replica fetchers. Its label is spelled {@code clientid}, because only
   * the dashboards of jmx-monitoring-stacks read it.
   */
  private static void writeFetcherGauge(String name, String meaning, double value, MetricText text)
      throws IOException {
    text.begin("kafka_server_replicafetchermanager_" + name, MetricType.GAUGE, meaning);
    text.sample(Labels.of("clientid", "Replica"), value);
  }

  private void writeDataDirectoryMetrics(NodeParts parts, MetricText text) throws IOException {
    text.begin(
        "barnabas_log_directory_unanswered_seconds",
        MetricType.GAUGE,
        "Time for which the disk of a data directory has been hung.");
    for (LogDirectory each : parts.directories().all()) {
      text.sample(labels(each), each.oldestDiskCallNanos() / SECOND_NANOS);
    }
    text.begin(
        "barnabas_log_directory_stray_folders",
        MetricType.GAUGE,
        "Folders of partitions that the cluster does not have on this node.");
    for (LogDirectory each : parts.directories().all()) {
      text.sample(labels(each), each.strays().folders());
    }
    text.begin(
        "barnabas_log_directory_unaccepted_losses",
        MetricType.GAUGE,
        "Set-aside folders that stand for lost records, whose loss no operator has accepted.");
    for (LogDirectory each : parts.directories().all()) {
      text.sample(
          labels(each),
          UnacceptedLoss.findIn(each.setAsideFolders(), parts.controller().image()).size());
    }
    if (!parts.isDiskHung()) {
      text.begin(
          "barnabas_log_directory_free_bytes",
          MetricType.GAUGE,
          "Free disk space of a data directory.");
      writeDiskSizes(parts, text, world.disk()::usableBytes);
      text.begin(
          "barnabas_log_directory_size_bytes",
          MetricType.GAUGE,
          "Size of the disk of a data directory.");
      writeDiskSizes(parts, text, world.disk()::totalBytes);
    }
  }

  private interface DiskSize {
    long of(Path directory) throws IOException;
  }

  private static void writeDiskSizes(NodeParts parts, MetricText text, DiskSize size)
      throws IOException {
    for (LogDirectory each : parts.directories().all()) {
      long bytes;
      try {
        bytes = size.of(each.path());
      } catch (IOException e) {
        // A directory that is gone has no size. OfflineLogDirectoryCount reports it.
        continue;
      }
      text.sample(labels(each), bytes);
    }
  }

  private static Labels labels(LogDirectory directory) {
    return Labels.of("directory", directory.path().toString());
  }

  /**
   * Writes the cluster-wide metrics that only the active controller reports: kafka_exporter's
   * brokers and topics, and the offline partitions.
   */
  private static void writeClusterMetrics(ClusterCounts cluster, MetricText text)
      throws IOException {
    text.writeSingleSample(
        "kafka_brokers", MetricType.GAUGE, "Brokers of the cluster.", cluster.brokers().size());
    text.begin("kafka_broker_info", MetricType.GAUGE, "1 for each broker, with its first address.");
    for (BrokerImage broker : cluster.brokers()) {
      text.sample(Labels.of("address", address(broker), "id", String.valueOf(broker.id())), 1);
    }
    text.gauge("kafka_topic_partitions", "Partitions of a topic.", cluster.topics(), 0);
    text.gauge(
        "barnabas_partition_offline",
        "1 for each partition without a leader.",
        cluster.offline(),
        0);
  }

  private void writeTaskMetrics(MetricText text) throws IOException {
    List<Outcomes> tasks = world.tasks().outcomes();
    text.begin(
        "barnabas_task_failing", MetricType.GAUGE, "1 while a background task keeps failing.");
    for (Outcomes each : tasks) {
      text.sample(ofTask(each), each.isFailing() ? 1 : 0);
    }
    text.begin("barnabas_task_failures_total", MetricType.COUNTER, "Failed attempts of a task.");
    for (Outcomes each : tasks) {
      text.sample(ofTask(each), each.failedAttempts());
    }
    text.begin(
        "barnabas_task_success_age_seconds", MetricType.GAUGE, "Time since a task last succeeded.");
    for (Outcomes each : tasks) {
      if (each.successAgeMs().isPresent()) {
        text.sample(ofTask(each), each.successAgeMs().getAsLong() / 1e3);
      }
    }
  }

  private void writeCertificateExpiries(MetricText text) throws IOException {
    text.begin(
        "barnabas_certificate_expiry_timestamp_seconds",
        MetricType.GAUGE,
        "When the first certificate in a listener's chain expires, in seconds since 1970.");
    for (CertificateExpiry each : world.tasks().certificates()) {
      text.sample(Labels.of("listener", each.listener()), each.expiresMs() / 1_000);
    }
  }

  private void writeTicketExpiries(MetricText text) throws IOException {
    text.begin(
        "barnabas_kerberos_ticket_expiry_timestamp_seconds",
        MetricType.GAUGE,
        "When the node's Kerberos ticket for a listener or for mirrors expires, in seconds since"
            + " 1970.");
    for (TicketExpiry each : world.tasks().tickets()) {
      text.sample(Labels.of("purpose", each.purpose()), each.expiresMs() / 1_000);
    }
  }

  private static Labels ofTask(Outcomes outcomes) {
    return Labels.of("task", outcomes.task().name());
  }

  private void writeRecentBrokerFailures(ClusterHistory history, MetricText text)
      throws IOException {
    long sinceMs = world.clock().wallTimeMillis() - Flapping.WINDOW_MS;
    Map<Integer, List<ClusterEvent>> recent =
        history
            .nodeEvents()
            .map(StoredEvent::event)
            .filter(it -> it.timeMs() >= sinceMs)
            .collect(Collectors.groupingBy(ClusterEvent::node));
    text.begin(
        "barnabas_broker_recent_failures",
        MetricType.GAUGE,
        "Crashes or unplanned fencings of a broker in the last ten minutes.");
    for (Map.Entry<Integer, List<ClusterEvent>> node : new TreeMap<>(recent).entrySet()) {
      text.sample(
          Labels.of("broker", String.valueOf(node.getKey())),
          Flapping.failures(node.getValue(), it -> it.kind().name(), it -> it.cause().type().name())
              .size());
    }
  }

  private static String address(BrokerImage broker) {
    if (broker.endpoints().isEmpty()) {
      return "";
    }
    var first = broker.endpoints().getFirst();
    return first.host() + ":" + first.port();
  }
}
