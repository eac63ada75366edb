package io.barnabas.diagnostics;

import static io.barnabas.api.OperationAcl.BY_RESOURCE;
import static io.barnabas.api.OperationAcl.DESCRIBE_CLUSTER;

import io.barnabas.api.AccessChecks;
import io.barnabas.api.Feature;
import io.barnabas.api.Operation;
import io.barnabas.api.TaskReports;
import io.barnabas.control.Controller;
import io.barnabas.log.LogDirectory;
import io.barnabas.log.directory.DamagedFolders.Damaged;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.TopicImage;
import io.barnabas.net.Access;
import io.barnabas.net.Call;
import io.barnabas.reports.node.HeapUse;
import io.barnabas.reports.node.NodeQuery;
import io.barnabas.reports.node.NodeReport;
import io.barnabas.reports.node.NodeReport.Assignment;
import io.barnabas.reports.node.NodeReport.OverriddenSetting;
import io.barnabas.reports.node.NodeReport.TopicRates;
import io.barnabas.reports.node.PartitionCounts;
import io.barnabas.reports.node.Rates;
import io.barnabas.reports.node.SamplesQuery;
import io.barnabas.reports.node.TasksQuery;
import io.barnabas.reports.replicas.PartitionsQuery;
import io.barnabas.reports.replicas.RetentionQuery;
import io.barnabas.reports.replicas.SetAsideQuery;
import io.barnabas.reports.replicas.SetAsideReport;
import io.barnabas.reports.replicas.TopicsQuery;
import io.barnabas.settings.LiveSettings;
import io.barnabas.world.Signal;
import io.barnabas.world.World;
import io.barnabas.world.WorldThread;
import io.barnabas.world.heap.HeapAllowance;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;

/** Serves queries about this node's replicas, disks and traffic. It serves no API of its own. */
public final class DiagnosticsFeature implements Feature {
  private static final int MAX_BUSIEST_TOPICS = 10;

  private final World world;
  private final LiveSettings settings;
  private final Controller controller;
  private final NodeStorage storage;
  private final long startedMs;
  private final RecentTraffic traffic;
  private final DiskUsage disks;
  private final LastHour lastHour;
  private final DiskLatency latency;
  private final Signal stop;

  public DiagnosticsFeature(
      World world, LiveSettings settings, Controller controller, NodeStorage storage) {
    this.world = world;
    this.settings = settings;
    this.controller = controller;
    this.storage = storage;
    startedMs = world.clock().wallTimeMillis();
    traffic = new RecentTraffic(world.clock(), storage.replicas().traffic());
    disks = new DiskUsage(world, settings, storage);
    lastHour = new LastHour(world.clock(), world.counters(), storage.replicas());
    latency = new DiskLatency(world, storage.directories());
    stop = new Signal(world);
  }

  @Override
  public List<Operation> operations() {
    TopicReports topics =
        new TopicReports(world.clock(), settings, controller::image, storage, traffic);
    return List.of(
        Operation.of(TopicsQuery.class, BY_RESOURCE, topics::topics),
        Operation.of(PartitionsQuery.class, BY_RESOURCE, topics::partitions),
        Operation.of(RetentionQuery.class, BY_RESOURCE, topics::retention),
        Operation.of(SetAsideQuery.class, BY_RESOURCE, this::reportSetAsideFolders),
        new AcceptLossHandler(controller::image, storage.directories()).operation(),
        Operation.of(NodeQuery.class, DESCRIBE_CLUSTER, (_, call) -> reportNode(call.access())),
        Operation.of(
            TasksQuery.class,
            DESCRIBE_CLUSTER,
            (_, call) ->
                TaskReports.of(
                    world.tasks(),
                    storage.directories().all().stream().anyMatch(LogDirectory::keepsKafkaFiles),
                    call.access())),
        Operation.of(SamplesQuery.class, DESCRIBE_CLUSTER, (query, _) -> lastHour.report(query)),
        latency.operation());
  }

  /**
   * Starts a thread that samples traffic and disk usage until the result is closed. Without
   * sampling, reports have no samples of the last hour and no disk growth, and rates are averages
   * since startup.
   *
   * @param opened completes when the node has opened its logs. Disk usage is not sampled earlier,
   *     because opening logs would appear as growth.
   */
  public AutoCloseable beginSampling(CompletableFuture<?> opened) {
    WorldThread thread =
        world.threads().startPlatform("barnabas-samples", () -> takeSamples(opened));
    return () -> {
      stop.close();
      thread.join();
    };
  }

  private void takeSamples(CompletableFuture<?> opened) {
    lastHour.sample();
    while (stop.sleepUnlessClosed(untilNextSampleNanos())) {
      lastHour.sample();
      traffic.sample();
      world.heap().recount();
      if (opened.isDone()) {
        disks.sample();
      }
    }
  }

  /**
   * Returns the time until the next sample. Samples are aligned to multiples of the interval on the
   * wall clock, so that the charts of all nodes can be added up.
   */
  private long untilNextSampleNanos() {
    int intervalMs = LastHour.INTERVAL_MS;
    int leftMs = intervalMs - Math.floorMod(world.clock().wallTimeMillis(), intervalMs);
    return TimeUnit.MILLISECONDS.toNanos(leftMs < intervalMs / 2 ? leftMs + intervalMs : leftMs);
  }

  private SetAsideReport reportSetAsideFolders(SetAsideQuery query, Call call) {
    List<Damaged> all =
        storage.directories().all().stream()
            .flatMap(each -> each.setAsideFolders().stream())
            .toList();
    return new SetAsideReports(controller.image(), all).report(query, call.access());
  }

  private NodeReport reportNode(Access access) {
    ClusterImage image = controller.image();
    Predicate<String> shows = topic -> AccessChecks.showsTopic(access, topic);
    Map<String, Rates> rates = traffic.byTopic();
    Comparator<TopicRates> byBytes =
        Comparator.comparingDouble(
            each -> each.rates().bytesInPerSecond() + each.rates().bytesOutPerSecond());
    return new NodeReport(
        world.clock().wallTimeMillis(),
        startedMs,
        Optional.ofNullable(getClass().getPackage().getImplementationVersion()),
        summarizeCluster(image),
        rates.values().stream().reduce(Rates.NONE, Rates::plus),
        rates.entrySet().stream()
            .filter(each -> shows.test(each.getKey()))
            .map(each -> new TopicRates(each.getKey(), each.getValue()))
            .sorted(byBytes.reversed().thenComparing(TopicRates::topic))
            .limit(MAX_BUSIEST_TOPICS)
            .toList(),
        disks.report(image, shows),
        world.heap().all().stream().map(DiagnosticsFeature::useOf).toList(),
        overriddenSettings(access, image));
  }

  private List<OverriddenSetting> overriddenSettings(Access access, ClusterImage image) {
    if (!access.allowsInListing(
        AclOperation.DESCRIBE_CONFIGS, ResourceType.CLUSTER, Resource.CLUSTER_NAME)) {
      return List.of();
    }
    return settings.overridden(image).stream()
        .map(it -> new OverriddenSetting(it.name(), it.value(), it.atStart(), it.isOfAllNodes()))
        .toList();
  }

  private static HeapUse useOf(HeapAllowance heap) {
    return new HeapUse(
        heap.share().label(),
        heap.share().contents(),
        heap.share().atLimit(),
        heap.share().holdsUpClients(),
        heap.usedBytes(),
        heap.limitBytes(),
        heap.maxBytes(),
        heap.refusedMs());
  }

  private NodeReport.Cluster summarizeCluster(ClusterImage image) {
    TopicHealth health = new TopicHealth(image, settings);
    PartitionCounts partitions = PartitionCounts.NONE;
    Map<Integer, Integer> leads = new HashMap<>();
    Map<Integer, Integer> replicas = new TreeMap<>();
    for (TopicImage topic : image.topics().values()) {
      partitions = partitions.plus(health.count(topic));
      for (PartitionImage partition : topic.partitions().values()) {
        leads.merge(partition.leader(), 1, Integer::sum);
        partition.replicas().forEach(node -> replicas.merge(node, 1, Integer::sum));
      }
    }
    List<Assignment> assignments = new ArrayList<>();
    replicas.forEach(
        (node, count) -> assignments.add(new Assignment(node, leads.getOrDefault(node, 0), count)));
    return new NodeReport.Cluster(
        image.clusterId(),
        image.version(),
        controller.leadership().leaderId(),
        image.brokers().values().stream()
            .filter(each -> each.fenced())
            .map(each -> each.id())
            .collect(Collectors.toSet()),
        image.topics().size(),
        partitions,
        assignments);
  }
}
