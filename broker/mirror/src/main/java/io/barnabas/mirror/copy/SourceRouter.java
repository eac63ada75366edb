package io.barnabas.mirror.copy;

import io.barnabas.mirror.source.SourceClient;
import io.barnabas.mirror.source.SourceConnector;
import io.barnabas.mirror.source.SourceMetadata;
import io.barnabas.world.Signal;
import io.barnabas.world.World;
import io.barnabas.world.WorldThread;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/**
 * Finds the source's leaders of the partitions that this node copies for one mirror, and keeps a
 * fetcher for each leader. It has a thread of its own.
 */
final class SourceRouter {
  private static final long REFRESH_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final long MIN_BACKOFF_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
  private static final long MAX_BACKOFF_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final World world;
  private final SourceConnector source;
  private final SourceClient client;
  private final Optional<String> clusterId;
  private final FetchLimits limits;
  private final Signal signal;
  private final WorldThread thread;
  private volatile List<CopiedPartition> partitions = List.of();

  // Used only by the router's thread.
  private final Map<InetSocketAddress, SourceFetcher> fetchers = new LinkedHashMap<>();
  private final List<WorldThread> fetcherThreads = new ArrayList<>();
  private long refreshes;

  SourceRouter(World world, SourceConnector source, Optional<String> clusterId) {
    this.world = world;
    this.source = source;
    this.clusterId = clusterId;
    client = source.client();
    limits = new FetchLimits(world.clock());
    signal = new Signal(world);
    thread = world.threads().startPlatform("barnabas-mirror-route", this::run);
  }

  void update(List<CopiedPartition> led, long bytesPerSecond, int mirrors) {
    limits.configure(bytesPerSecond, mirrors);
    if (!led.equals(partitions)) {
      partitions = led;
      signal.wake();
    }
  }

  private void run() {
    long backoffNanos = MIN_BACKOFF_NANOS;
    signal.pause();
    while (!signal.isClosed()) {
      List<CopiedPartition> led = partitions;
      refresh(led);
      long refreshedNanos = world.clock().nanoTime();
      signal.sleepUnlessClosed(backoffNanos);
      if (led.stream().allMatch(each -> each.route().isPresent() || !each.isActive())) {
        signal.pause(REFRESH_NANOS);
      }
      boolean wasQuiet = world.clock().nanoTime() - refreshedNanos > 2 * backoffNanos;
      backoffNanos = wasQuiet ? MIN_BACKOFF_NANOS : Math.min(2 * backoffNanos, MAX_BACKOFF_NANOS);
    }
    fetchers.values().forEach(SourceFetcher::stop);
    fetcherThreads.forEach(WorldThread::join);
  }

  private void refresh(List<CopiedPartition> led) {
    try {
      SourceMetadata metadata =
          client.metadata(led.stream().map(each -> each.name().topic()).distinct().toList());
      if (!clusterId.map(metadata.clusterId()::equals).orElse(true)) {
        led.forEach(each -> each.dropRoute("Another cluster responds at the source's address"));
        return;
      }
      refreshes++;
      led.forEach(each -> route(each, metadata));
      assign(led);
      fetchSourceEndOffsets(
          led.stream().filter(each -> !each.isActive() && each.route().isPresent()).toList(),
          metadata);
    } catch (IOException e) {
      led.forEach(each -> each.noteNoRoute(String.valueOf(e.getMessage())));
    }
  }

  private void route(CopiedPartition partition, SourceMetadata metadata) {
    SourceMetadata.Topic topic = metadata.topics().get(partition.name().topic());
    Optional<SourceMetadata.Leader> leader = metadata.leader(partition.name());
    if (topic != null && topic.error() != Errors.NONE) {
      partition.noteNoRoute("The source responds with " + topic.error());
    } else if (topic == null || leader.isEmpty()) {
      partition.noteNoRoute("The partition has no leader at the source");
    } else if (!partition.sourceId().equals(Uuid.ZERO_UUID)
        && !partition.sourceId().equals(topic.id())) {
      partition.dropRoute("The source has another topic of this name");
    } else {
      InetSocketAddress address =
          Objects.requireNonNull(metadata.brokers().get(leader.get().broker()));
      partition.routeTo(new SourceRoute(address, leader.get().epoch(), signal, refreshes));
    }
  }

  private void assign(List<CopiedPartition> led) {
    Map<InetSocketAddress, List<CopiedPartition>> byLeader = new LinkedHashMap<>();
    for (CopiedPartition each : led) {
      each.route()
          .ifPresent(
              route -> byLeader.computeIfAbsent(route.address(), _ -> new ArrayList<>()).add(each));
    }
    fetchers.forEach((address, fetcher) -> {
      if (!byLeader.containsKey(address)) {
        fetcher.stop();
      }
    });
    fetchers.keySet().retainAll(byLeader.keySet());
    fetcherThreads.removeIf(each -> !each.isAlive());
    limits.shareAmong(byLeader.size());
    byLeader.forEach(this::assign);
  }

  private void assign(InetSocketAddress leader, List<CopiedPartition> led) {
    if (fetchers.containsKey(leader) || fetcherThreads.size() < FetchLimits.MAX_FETCHERS) {
      fetchers.computeIfAbsent(leader, this::startFetcher).assign(led);
    } else {
      String why =
          "A node fetches from at most %s brokers for one mirror"
              .formatted(FetchLimits.MAX_FETCHERS);
      led.forEach(each -> each.dropRoute(why));
    }
  }

  private SourceFetcher startFetcher(InetSocketAddress leader) {
    SourceFetcher fetcher = new SourceFetcher(world, source, leader, limits);
    fetcherThreads.add(fetcher.thread());
    return fetcher;
  }

  /**
   * Fetches the source's end offsets of paused and stopped partitions, so that their lag stays
   * current.
   */
  private void fetchSourceEndOffsets(List<CopiedPartition> inactive, SourceMetadata metadata)
      throws IOException {
    Map<TopicPartition, Long> ends =
        client.offsets(
            metadata,
            inactive.stream().map(CopiedPartition::name).toList(),
            ListOffsetsRequest.LATEST_TIMESTAMP,
            IsolationLevel.READ_UNCOMMITTED);
    for (CopiedPartition each : inactive) {
      Long end = ends.get(each.name());
      if (end != null && !each.isActive()) {
        each.progress().setSourceEnd(end);
      }
    }
  }

  /** Ends the thread and the fetchers soon. */
  void stop() {
    signal.close();
    client.close();
  }

  WorldThread thread() {
    return thread;
  }
}
