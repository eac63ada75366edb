package io.barnabas.groups.reports;

import io.barnabas.coordinator.group.offset.DeletedTopics;
import io.barnabas.coordinator.group.share.ShareGroup;
import io.barnabas.coordinator.group.share.ShareReads;
import io.barnabas.coordinator.group.state.CommittedOffsets;
import io.barnabas.coordinator.group.state.GroupsState;
import io.barnabas.coordinator.runtime.Coordinator;
import io.barnabas.coordinator.share.ShareStateStore;
import io.barnabas.groups.share.SharePositions;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.replica.Replica;
import io.barnabas.replica.manager.Replicas;
import io.barnabas.reports.groups.GroupReport.Backlog;
import io.barnabas.reports.groups.LagSample;
import io.barnabas.world.Signal;
import io.barnabas.world.World;
import io.barnabas.world.WorldThread;
import io.barnabas.world.heap.HeapAllowance;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.ObjLongConsumer;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.ApiException;

/**
 * Samples the lag of the groups that this node coordinates. The samples are only in memory: a new
 * coordinator begins without any. Thread-safe.
 */
public final class LagSampler {
  private static final long MIN_PAUSE_MS = 10_000;
  private static final long MAX_PAUSE_MS = 60_000;
  private static final long LEADER_WAIT_NANOS = TimeUnit.SECONDS.toNanos(3);

  /** Bounds how long an unavailable share coordinator delays the samples of other groups. */
  private static final int MAX_LATE_GROUPS = 3;

  private final World world;
  private final Coordinator<GroupsState, ?> coordinator;
  private final Replicas replicas;
  private final ShareStateStore shareStates;
  private final HeapAllowance heap;

  /** Written by the sampling thread. */
  private volatile Map<String, LagSeries> byGroup = Map.of();

  /** The offsets from which the lag of one group counts. */
  private interface Positions {
    void forEach(ObjLongConsumer<TopicIdPartition> reader);
  }

  /**
   * Takes no sample before {@link #start}.
   *
   * @param heap the groups that do not fit into it have no samples
   */
  public LagSampler(
      World world,
      Coordinator<GroupsState, ?> coordinator,
      Replicas replicas,
      ShareStateStore shareStates,
      HeapAllowance heap) {
    this.world = world;
    this.coordinator = coordinator;
    this.replicas = replicas;
    this.shareStates = shareStates;
    this.heap = heap;
  }

  /**
   * Samples until the result is closed. A sample of many offsets is long work, which would keep a
   * carrier thread from the connections.
   */
  public AutoCloseable start() {
    Signal signal = new Signal(world);
    WorldThread thread = world.threads().startPlatform("barnabas-lag-samples", () -> run(signal));
    return () -> {
      signal.close();
      thread.join();
    };
  }

  LagSeries of(String group) {
    return byGroup.getOrDefault(group, LagSeries.NONE);
  }

  private void run(Signal signal) {
    long pauseMs = MIN_PAUSE_MS;
    while (signal.goesOnAfter(TimeUnit.MILLISECONDS.toNanos(pauseMs))) {
      try {
        // A millisecond of pause for each offset keeps the cost near a thousandth of a core.
        pauseMs = Math.clamp(sample(signal), MIN_PAUSE_MS, MAX_PAUSE_MS);
      } catch (ApiException e) {
        // A partition of the offsets is being loaded, so this sample is left out.
      }
    }
  }

  /** Returns the number of offsets that it looked at. */
  private long sample(Signal signal) {
    Map<String, Positions> shares = sharePositions(signal);
    List<CommittedOffsets> all = coordinator.readAll(GroupsState::offsets);
    ClusterImage image = coordinator.image();
    Set<TopicIdPartition> partitions = new LinkedHashSet<>();
    Map<String, Positions> groups = new LinkedHashMap<>();
    for (CommittedOffsets offsets : all) {
      for (String id : offsets.byGroup().keySet()) {
        groups.put(id, reader -> forEach(offsets, id, image, reader));
      }
    }
    groups.putAll(shares);
    groups.values().forEach(group -> group.forEach((each, _) -> partitions.add(each)));
    Map<TopicIdPartition, Long> ends = highWatermarks(partitions, image, signal);
    Map<String, LagSeries> next = new HashMap<>();
    long maxBytes = heap.limitBytes();
    long bytes = 0;
    long count = 0;
    for (Map.Entry<String, Positions> group : groups.entrySet()) {
      Sum sum = new Sum(of(group.getKey()), ends, world.clock().wallTimeMillis());
      group.getValue().forEach(sum::add);
      LagSeries series =
          sum.partitions == 0 && shares.containsKey(group.getKey()) ? sum.before : sum.series();
      count += sum.partitions;
      if (bytes + series.heapBytes(group.getKey()) <= maxBytes) {
        bytes += series.heapBytes(group.getKey());
        next.put(group.getKey(), series);
      }
    }
    heap.set(bytes);
    byGroup = next;
    return count;
  }

  /**
   * Asks for one group at a time, so that samples leave the share coordinator room for writes. A
   * group that is late has no positions, and keeps its samples.
   */
  private Map<String, Positions> sharePositions(Signal signal) {
    List<ShareGroup> all =
        coordinator.readAll(ShareReads::all).stream().flatMap(List::stream).toList();
    Map<String, Positions> groups = new LinkedHashMap<>();
    int late = 0;
    for (ShareGroup group : all) {
      Optional<SharePositions> read =
          late < MAX_LATE_GROUPS
              ? signal.await(
                  SharePositions.read(shareStates, group.id(), group.initialized()),
                  LEADER_WAIT_NANOS)
              : Optional.empty();
      late += read.isEmpty() ? 1 : 0;
      groups.put(group.id(), reader -> read.ifPresent(it -> it.forEach(reader)));
    }
    return groups;
  }

  private static void forEach(
      CommittedOffsets offsets,
      String group,
      ClusterImage image,
      ObjLongConsumer<TopicIdPartition> reader) {
    for (var topic : offsets.of(group).entrySet()) {
      Uuid id = image.topicIds().get(topic.getKey());
      for (var each : topic.getValue().entrySet()) {
        long offset = each.getValue().offset();
        if (id != null && offset >= 0 && !DeletedTopics.isOther(each.getValue().topicId(), id)) {
          reader.accept(new TopicIdPartition(id, each.getKey(), topic.getKey()), offset);
        }
      }
    }
  }

  /** Asks the leaders about the partitions of which this node has no in-sync replica. */
  private Map<TopicIdPartition, Long> highWatermarks(
      Set<TopicIdPartition> partitions, ClusterImage image, Signal signal) {
    Map<TopicIdPartition, Long> ends = new HashMap<>();
    Map<Integer, Set<TopicIdPartition>> elsewhere = new TreeMap<>();
    for (TopicIdPartition id : partitions) {
      Optional<Replica> here = replicas.get(id).filter(Replica::isReadable);
      if (here.isPresent()) {
        ends.put(id, here.get().highWatermark());
      } else {
        image
            .partition(id.topicId(), id.partition())
            .map(PartitionImage::leader)
            .filter(leader -> leader != PartitionImage.NO_LEADER)
            .ifPresent(leader -> elsewhere.computeIfAbsent(leader, _ -> new HashSet<>()).add(id));
      }
    }
    List<CompletableFuture<Map<TopicIdPartition, Long>>> responses = new ArrayList<>();
    elsewhere.forEach((leader, ids) -> responses.add(replicas.highWatermarks(leader, ids)));
    responses.forEach(each -> signal.await(each, LEADER_WAIT_NANOS).ifPresent(ends::putAll));
    return ends;
  }

  /** The next sample of one group, while it is summed up. */
  private static final class Sum {
    private final LagSeries before;
    private final Map<TopicIdPartition, Long> ends;
    private final long nowMs;
    private final Map<TopicPartition, Backlog> backlogs = new HashMap<>();
    private long lag;
    private long committed;
    private int partitions;
    private boolean lacksEnd;

    Sum(LagSeries before, Map<TopicIdPartition, Long> ends, long nowMs) {
      this.before = before;
      this.ends = ends;
      this.nowMs = nowMs;
    }

    void add(TopicIdPartition id, long offset) {
      Long end = ends.get(id);
      partitions++;
      lacksEnd |= end == null;
      committed += offset;
      if (end != null && offset < end) {
        lag += end - offset;
        backlogs.put(id.topicPartition(), before.backlog(id.topicPartition(), offset, end, nowMs));
      }
    }

    /** A sum without some partitions would look like a drop of the lag. */
    LagSeries series() {
      return lacksEnd
          ? before
          : before.with(new LagSample(nowMs, lag, committed, partitions), backlogs);
    }
  }
}
