package io.barnabas.groups.reports;

import static io.barnabas.groups.reports.SampledPartition.NONE;

import io.barnabas.coordinator.runtime.Coordinator;
import io.barnabas.groups.machine.GroupExtension;
import io.barnabas.groups.machine.GroupProgress;
import io.barnabas.groups.offset.DeletedTopics;
import io.barnabas.groups.reports.SampledPartition.Observation;
import io.barnabas.groups.reports.SampledPartition.Owners;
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

  /**
   * After this many share groups have timed out on their positions, the rest are skipped in that
   * sample, so that other groups' samples are not delayed further.
   */
  private static final int MAX_LATE_GROUPS = 3;

  private final World world;
  private final Coordinator<GroupsState, ?> coordinator;
  private final Replicas replicas;
  private final Optional<GroupExtension> extension;
  private final HeapAllowance heap;

  /** The lag samples by group ID. Only the sampling thread replaces the map. */
  private volatile Map<String, LagSeries> byGroup = Map.of();

  /** The offsets, one for each partition, from which a group's lag is measured. */
  private interface Positions {
    void forEach(PositionReader reader);
  }

  /**
   * Receives a group's offset in one partition and the time of its commit. Either may be {@link
   * SampledPartition#NONE}.
   */
  private interface PositionReader {
    void accept(TopicIdPartition id, long offset, long committedMs);
  }

  private record Sampled(GroupsState state, Group group, Positions positions, Owners owners) {}

  private record Ends(long highWatermark, long lastStableOffset) {}

  /**
   * Creates a sampler, which is idle until {@link #start}.
   *
   * @param heap the memory limit for samples; groups beyond it get none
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
   * Starts the sampling thread, which runs until the returned handle is closed. It is a platform
   * thread, because sampling many offsets would block a carrier thread that connections need.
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
   * Returns the number of partitions in which each group is stuck, for the groups that have any. A
   * group in a crash loop also counts while it has no members.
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
        // Pausing one millisecond per sampled offset keeps the cost near a thousandth of a core.
        pauseMs = Math.clamp(sample(signal), MIN_PAUSE_MS, MAX_PAUSE_MS);
      } catch (ApiException e) {
        // A partition of the offsets is being loaded, so this sample is left out.
      }
    }
  }

  /**
   * Takes one lag sample of every group that this node coordinates, and returns the number of
   * offsets examined.
   */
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
            extended.getOrDefault(
                id, reader -> forEachCommittedOffset(state, group, image, reader));
        long changedMs = GroupEvent.membersChangedMs(state.histories().of(id).newestFirst());
        Owners owners = new Owners(changedMs, GroupProgress.pollIntervalMs(group));
        groups.put(id, new Sampled(state, group, positions, owners));
        positions.forEach((each, _, _) -> partitions.add(each));
      }
    }
    Map<TopicIdPartition, Ends> ends = fetchEndOffsets(partitions, image, signal);
    Map<String, LagSeries> next = new HashMap<>();
    Retentions retentions = new Retentions(replicas, image);
    long maxBytes = heap.limitBytes();
    long bytes = 0;
    long count = 0;
    for (Map.Entry<String, Sampled> group : groups.entrySet()) {
      SampleBuilder sum =
          new SampleBuilder(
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
   * Fetches the positions of the extension's (share) groups, one group at a time so as not to crowd
   * out other requests. A group whose response is late gets no positions, and keeps its earlier
   * samples.
   */
  private Map<String, Positions> positions(GroupExtension source, Signal signal) {
    List<Group> all =
        coordinator.readAll(GroupsState::groups).stream()
            .flatMap(groups -> groups.values().stream())
            .filter(group -> !group.supportsCommittedOffsets())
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

  /**
   * Passes each of a group's committed offsets to the reader, and {@code NONE} for each subscribed
   * partition without one.
   */
  private static void forEachCommittedOffset(
      GroupsState state, Group group, ClusterImage image, PositionReader reader) {
    var offsets = state.offsets().of(group.id());
    Set<String> subscribed =
        group.members().isEmpty() || !group.supportsCommittedOffsets()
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
            && !DeletedTopics.isForDifferentTopicId(offset.topicId(), topic.id())) {
          reader.accept(id, offset.offset(), offset.committedMs());
        } else if (isSubscribed) {
          reader.accept(id, NONE, NONE);
        }
      }
    }
  }

  /**
   * Returns each partition's high watermark and last stable offset, from a readable local replica
   * or else by asking the leader.
   */
  private Map<TopicIdPartition, Ends> fetchEndOffsets(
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
    elsewhere.forEach((leader, ids) -> responses.add(fetchEndOffsetsFromLeader(leader, ids)));
    responses.forEach(each -> signal.await(each, LEADER_WAIT_NANOS).ifPresent(ends::putAll));
    return ends;
  }

  /**
   * Asks a leader for the high watermarks and last stable offsets of partitions, and omits those
   * for which it does not return both.
   */
  private CompletableFuture<Map<TopicIdPartition, Ends>> fetchEndOffsetsFromLeader(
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

  /** Accumulates one group's next lag sample over its partitions. */
  private static final class SampleBuilder {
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

    SampleBuilder(LagSeries before, Owners owners, Map<TopicIdPartition, Ends> ends, long nowMs) {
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
        Observation seen =
            new Observation(
                nowMs, offset, committedMs, end.highWatermark(), end.lastStableOffset());
        SampledPartition last = before.tracks().get(id.topicPartition());
        tracks.put(
            id.topicPartition(),
            last == null ? SampledPartition.first(seen, owners) : last.next(seen, owners));
      }
    }

    /**
     * Returns the group's lag series with the new sample added. The sample is dropped if a
     * partition's high watermark is unknown, because a partial sum would look like falling lag.
     */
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
