package io.barnabas.groups.reports;

import static io.barnabas.groups.reports.SampledPartition.NONE;

import io.barnabas.coordinator.runtime.Coordinator;
import io.barnabas.groups.machine.GroupExtension;
import io.barnabas.groups.machine.GroupProgress;
import io.barnabas.groups.offset.DeletedTopics;
import io.barnabas.groups.reports.SampledPartition.Owners;
import io.barnabas.groups.reports.SampledPartition.Seen;
import io.barnabas.groups.state.CommittedOffset;
import io.barnabas.groups.state.Group;
import io.barnabas.groups.state.GroupsState;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.TopicImage;
import io.barnabas.replica.Replica;
import io.barnabas.replica.manager.Replicas;
import io.barnabas.reports.groups.GroupEvent;
import io.barnabas.reports.groups.GroupReport.Course;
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
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;

/**
 * Samples the lag of the groups that this node coordinates. The samples are only in memory: a new
 * coordinator begins without any. Thread-safe.
 */
public final class LagSampler {
  private static final long MIN_PAUSE_MS = 10_000;
  private static final long MAX_PAUSE_MS = 60_000;
  private static final long LEADER_WAIT_NANOS = TimeUnit.SECONDS.toNanos(3);

  /** Bounds how long the late positions of the extension delay the samples of other groups. */
  private static final int MAX_LATE_GROUPS = 3;

  private final World world;
  private final Coordinator<GroupsState, ?> coordinator;
  private final Replicas replicas;
  private final Optional<GroupExtension> extension;
  private final HeapAllowance heap;

  /** Written by the sampling thread. */
  private volatile Map<String, LagSeries> byGroup = Map.of();

  /** The offsets from which the lag of one group counts. */
  private interface Positions {
    void forEach(PositionReader reader);
  }

  /** The offset and its time may be {@link SampledPartition#NONE}. */
  private interface PositionReader {
    void accept(TopicIdPartition id, long offset, long committedMs);
  }

  private record Sampled(GroupsState state, Group group, Positions positions, Owners owners) {}

  private record Ends(long highWatermark, long lastStableOffset) {}

  /**
   * Takes no sample before {@link #start}.
   *
   * @param heap the groups that do not fit into it have no samples
   */
  public LagSampler(
      World world,
      Coordinator<GroupsState, ?> coordinator,
      Replicas replicas,
      Optional<GroupExtension> extension,
      HeapAllowance heap) {
    this.world = world;
    this.coordinator = coordinator;
    this.replicas = replicas;
    this.extension = extension;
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

  /**
   * How many partitions are stuck, for each group that has some. A group in a crash loop counts
   * also while it has no members.
   */
  public Map<String, Long> overduePartitions() {
    Map<String, Long> counts = new TreeMap<>();
    byGroup.forEach((group, series) -> {
      boolean hasMembers = series.owners().pollIntervalMs().isPresent();
      series.backlogs().values().stream()
          .filter(backlog -> hasMembers ? backlog.isStuck() : backlog.is(Course.RESTARTING))
          .forEach(_ -> counts.merge(group, 1L, Long::sum));
    });
    return counts;
  }

  private void run(Signal signal) {
    long pauseMs = MIN_PAUSE_MS;
    while (signal.sleepUnlessClosed(TimeUnit.MILLISECONDS.toNanos(pauseMs))) {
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
    Map<String, Positions> extended = extension.map(it -> positions(it, signal)).orElse(Map.of());
    List<GroupsState> states = coordinator.readAll(state -> state);
    ClusterImage image = coordinator.image();
    Set<TopicIdPartition> partitions = new LinkedHashSet<>();
    Map<String, Sampled> groups = new LinkedHashMap<>();
    for (GroupsState state : states) {
      for (String id : new TreeSet<>(state.ids())) {
        Group group = state.group(id).orElseThrow();
        Positions positions =
            extended.getOrDefault(id, reader -> forEach(state, group, image, reader));
        long changedMs = GroupEvent.membersChangedMs(state.histories().of(id).newestFirst());
        Owners owners = new Owners(changedMs, GroupProgress.pollIntervalMs(group));
        groups.put(id, new Sampled(state, group, positions, owners));
        positions.forEach((each, _, _) -> partitions.add(each));
      }
    }
    Map<TopicIdPartition, Ends> ends = ends(partitions, image, signal);
    Map<String, LagSeries> next = new HashMap<>();
    Retentions retentions = new Retentions(replicas, image);
    long maxBytes = heap.limitBytes();
    long bytes = 0;
    long count = 0;
    for (Map.Entry<String, Sampled> group : groups.entrySet()) {
      Sum sum =
          new Sum(
              of(group.getKey()), group.getValue().owners(), ends, world.clock().wallTimeMillis());
      group.getValue().positions().forEach(sum::add);
      LagSeries series =
          sum.partitions == 0 && extended.containsKey(group.getKey()) ? sum.before : sum.series();
      series =
          series.with(
              Standstills.of(
                  group.getValue().state(), group.getValue().group(), series, retentions));
      count += sum.looks;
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
   * Asks for one group at a time, so that samples do not crowd out other requests. A group that is
   * late has no positions, and keeps its samples.
   */
  private Map<String, Positions> positions(GroupExtension source, Signal signal) {
    List<Group> all =
        coordinator.readAll(GroupsState::groups).stream()
            .flatMap(groups -> groups.values().stream())
            .filter(group -> !group.takesOffsets())
            .toList();
    Map<String, Positions> groups = new LinkedHashMap<>();
    int late = 0;
    for (Group group : all) {
      Optional<Map<TopicIdPartition, Long>> read =
          late < MAX_LATE_GROUPS
              ? signal.await(source.positions(group), LEADER_WAIT_NANOS)
              : Optional.empty();
      late += read.isEmpty() ? 1 : 0;
      groups.put(
          group.id(),
          reader ->
              read.ifPresent(it -> it.forEach((id, offset) -> reader.accept(id, offset, NONE))));
    }
    return groups;
  }

  /** The committed offsets, and the partitions that members subscribe to without one. */
  private static void forEach(
      GroupsState state, Group group, ClusterImage image, PositionReader reader) {
    var offsets = state.offsets().of(group.id());
    Set<String> subscribed =
        group.members().isEmpty() || !group.takesOffsets()
            ? Set.of()
            : group.subscribedTopics().orElse(Set.of());
    Set<String> names = new TreeSet<>(offsets.keySet());
    names.addAll(subscribed);
    for (TopicImage topic : names.stream().flatMap(it -> image.topicByName(it).stream()).toList()) {
      Map<Integer, CommittedOffset> committed =
          Objects.requireNonNullElse(offsets.get(topic.name()), Map.of());
      boolean isSubscribed = subscribed.contains(topic.name());
      for (int number : isSubscribed ? topic.partitions().keySet() : committed.keySet()) {
        TopicIdPartition id = new TopicIdPartition(topic.id(), number, topic.name());
        CommittedOffset offset = committed.get(number);
        if (offset != null
            && offset.offset() >= 0
            && !DeletedTopics.isOther(offset.topicId(), topic.id())) {
          reader.accept(id, offset.offset(), offset.committedMs());
        } else if (isSubscribed) {
          reader.accept(id, NONE, NONE);
        }
      }
    }
  }

  /** Asks the leaders about the partitions of which this node has no in-sync replica. */
  private Map<TopicIdPartition, Ends> ends(
      Set<TopicIdPartition> partitions, ClusterImage image, Signal signal) {
    Map<TopicIdPartition, Ends> ends = new HashMap<>();
    Map<Integer, Set<TopicIdPartition>> elsewhere = new TreeMap<>();
    for (TopicIdPartition id : partitions) {
      Optional<Replica> here = replicas.get(id).filter(Replica::isReadable);
      if (here.isPresent()) {
        ends.put(id, new Ends(here.get().highWatermark(), here.get().lastStableOffset()));
      } else {
        image
            .partition(id.topicId(), id.partition())
            .map(PartitionImage::leader)
            .filter(leader -> leader != PartitionImage.NO_LEADER)
            .ifPresent(leader -> elsewhere.computeIfAbsent(leader, _ -> new HashSet<>()).add(id));
      }
    }
    List<CompletableFuture<Map<TopicIdPartition, Ends>>> responses = new ArrayList<>();
    elsewhere.forEach((leader, ids) -> responses.add(ask(leader, ids)));
    responses.forEach(each -> signal.await(each, LEADER_WAIT_NANOS).ifPresent(ends::putAll));
    return ends;
  }

  /** Leaves out the partitions of which the leader does not give both ends. */
  private CompletableFuture<Map<TopicIdPartition, Ends>> ask(
      int leader, Set<TopicIdPartition> ids) {
    return replicas
        .highWatermarks(leader, ids)
        .thenCombine(
            replicas.lastStableOffsets(leader, ids),
            (highWatermarks, lastStableOffsets) -> {
              Map<TopicIdPartition, Ends> ends = new HashMap<>();
              highWatermarks.forEach((id, highWatermark) -> {
                Long lastStableOffset = lastStableOffsets.get(id);
                if (lastStableOffset != null) {
                  ends.put(id, new Ends(highWatermark, lastStableOffset));
                }
              });
              return ends;
            });
  }

  /** The next sample of one group, while it is summed up. */
  private static final class Sum {
    private final LagSeries before;
    private final Owners owners;
    private final Map<TopicIdPartition, Ends> ends;
    private final long nowMs;
    private final Map<TopicPartition, SampledPartition> tracks = new HashMap<>();
    private long lag;
    private long committed;
    private int partitions;
    private int looks;
    private boolean lacksEnd;

    Sum(LagSeries before, Owners owners, Map<TopicIdPartition, Ends> ends, long nowMs) {
      this.before = before;
      this.owners = owners;
      this.ends = ends;
      this.nowMs = nowMs;
    }

    void add(TopicIdPartition id, long offset, long committedMs) {
      Ends end = ends.get(id);
      looks++;
      if (offset != NONE) {
        partitions++;
        committed += offset;
        lacksEnd |= end == null;
        lag += end == null ? 0 : Math.max(0, end.highWatermark() - offset);
      }
      if (end != null) {
        Seen seen =
            new Seen(nowMs, offset, committedMs, end.highWatermark(), end.lastStableOffset());
        SampledPartition last = before.tracks().get(id.topicPartition());
        tracks.put(
            id.topicPartition(),
            last == null ? SampledPartition.first(seen, owners) : last.next(seen, owners));
      }
    }

    /** A sum without some partitions would look like a drop of the lag. */
    LagSeries series() {
      boolean isBusy =
          !before.samples().isEmpty() && before.samples().getLast().committed() != committed;
      tracks.values().removeIf(track -> !track.isWorthKeeping(isBusy));
      return lacksEnd
          ? before
          : before.with(new LagSample(nowMs, lag, committed, partitions), tracks, owners);
    }
  }
}
