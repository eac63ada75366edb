package io.barnabas.coordinator.runtime;

import io.barnabas.coordinator.NamedTopic;
import io.barnabas.coordinator.RemoteTasks;
import io.barnabas.coordinator.StateMachine;
import io.barnabas.log.partition.TransactionEnd;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.TopicImage;
import io.barnabas.replica.manager.Replicas;
import io.barnabas.world.World;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.CoordinatorLoadInProgressException;
import org.apache.kafka.common.errors.NotCoordinatorException;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;
import org.pcollections.PMap;

/**
 * Runs a state machine for each partition of an internal topic that this node leads. The state is
 * loaded when the leadership comes, and forgotten when it goes. Thread-safe.
 *
 * @param <S> the state of one partition
 */
public final class Coordinator<S, C> implements AutoCloseable {
  private final World world;
  private final Replicas replicas;
  private final int nodeId;
  private final CoordinatorLogic<S, C> logic;
  private final CoordinatorOptions options;
  private final LoadThreads loads;
  private final ReentrantLock lock = new ReentrantLock();

  // Under the lock.
  private final Map<TopicIdPartition, PartitionCoordinator<S, C>> coordinators = new HashMap<>();
  private @Nullable TopicImage topic;
  private boolean closed;

  /** Written under the lock, after the coordinators have the image. */
  private volatile ClusterImage newest = ClusterImage.empty("");

  /** Runs a state machine without tasks on other nodes. Has nothing until {@link #accept}. */
  public Coordinator(
      World world,
      Replicas replicas,
      int nodeId,
      StateMachine<S, C, ?> machine,
      CoordinatorOptions options) {
    this(world, replicas, nodeId, new CoordinatorLogic<>(machine, RemoteTasks.none()), options);
  }

  /** Coordinates no partition until {@link #accept}. */
  public Coordinator(
      World world,
      Replicas replicas,
      int nodeId,
      CoordinatorLogic<S, C> logic,
      CoordinatorOptions options) {
    this.world = world;
    this.replicas = replicas;
    this.nodeId = nodeId;
    this.logic = logic;
    this.options = options;
    loads = new LoadThreads(world, "barnabas-load-" + options.topic());
  }

  /** Takes the next image. Waits for nothing. */
  public void accept(ClusterImage image) {
    List<PartitionCoordinator<S, C>> gone = new ArrayList<>();
    List<PartitionCoordinator<S, C>> come = new ArrayList<>();
    lock.lock();
    try {
      if (closed) {
        return;
      }
      TopicImage now = image.topicByName(options.topic()).orElse(null);
      if (!Objects.equals(now, topic)) {
        topic = now;
        Map<TopicIdPartition, Integer> led = ledHere(now);
        end(led, gone);
        begin(led, image, come);
      }
      Set<NamedTopic> deleted = deletedBetween(newest.topicIds(), image.topicIds());
      coordinators.values().forEach(each -> each.accept(image, deleted));
      newest = image;
    } finally {
      lock.unlock();
    }
    gone.forEach(PartitionCoordinator::end);
    come.forEach(each -> each.start(loads));
  }

  /** Forgets the coordinators that this node does not lead any more, or leads in another epoch. */
  private void end(Map<TopicIdPartition, Integer> led, List<PartitionCoordinator<S, C>> gone) {
    coordinators
        .entrySet()
        .removeIf(entry -> {
          Integer epoch = led.get(entry.getKey());
          boolean stays = epoch != null && epoch == entry.getValue().leaderEpoch();
          if (!stays) {
            gone.add(entry.getValue());
          }
          return !stays;
        });
  }

  private void begin(
      Map<TopicIdPartition, Integer> led,
      ClusterImage image,
      List<PartitionCoordinator<S, C>> come) {
    led.forEach((id, epoch) ->
        coordinators.computeIfAbsent(
            id,
            _ -> {
              PartitionCoordinator<S, C> each = create(id, epoch, image);
              come.add(each);
              return each;
            }));
  }

  /** The deleted topics, including those whose name belongs to a new topic now. */
  @SuppressWarnings("ReferenceEquality") // Images share what has not changed.
  private static Set<NamedTopic> deletedBetween(PMap<String, Uuid> before, PMap<String, Uuid> now) {
    Set<NamedTopic> deleted = new HashSet<>();
    if (before != now) {
      before.forEach((name, id) -> {
        if (!id.equals(now.get(name))) {
          deleted.add(new NamedTopic(name, id));
        }
      });
    }
    return deleted;
  }

  /**
   * The newest image that the state machines know. A command that was made from it is decided with
   * this image or a newer one.
   */
  public ClusterImage image() {
    return newest;
  }

  private Map<TopicIdPartition, Integer> ledHere(@Nullable TopicImage image) {
    Map<TopicIdPartition, Integer> led = new HashMap<>();
    if (image != null) {
      image
          .partitions()
          .forEach((number, partition) -> {
            if (partition.leader() == nodeId) {
              led.put(
                  new TopicIdPartition(image.id(), number, image.name()), partition.leaderEpoch());
            }
          });
    }
    return led;
  }

  private PartitionCoordinator<S, C> create(
      TopicIdPartition id, int leaderEpoch, ClusterImage image) {
    return new PartitionCoordinator<>(
        world,
        logic,
        options,
        new PartitionCoordinator.Place(id.topicPartition(), () -> replicas.get(id), leaderEpoch),
        image);
  }

  /** The partition that coordinates a name; empty if there is no topic yet. */
  public OptionalInt partitionOf(String name) {
    lock.lock();
    try {
      return topic == null
          ? OptionalInt.empty()
          : OptionalInt.of(partitionOf(name, topic.partitions().size()));
    } finally {
      lock.unlock();
    }
  }

  /** The partition that coordinates a name, by Kafka's rule. */
  public static int partitionOf(String name, int partitions) {
    return Utils.abs(name.hashCode()) % partitions;
  }

  /**
   * Has a command decided by the partition that coordinates a name.
   *
   * @param <A> the state machine's response to such a command
   * @return fails with an {@link ApiException}: NOT_COORDINATOR, COORDINATOR_LOAD_IN_PROGRESS,
   *     COORDINATOR_NOT_AVAILABLE if the coordinator is overloaded or the outcome is unknown, or
   *     the reason why the log refused the records
   */
  public <A> CompletableFuture<A> submit(String name, C command) {
    return submit(name, command, Optional.empty());
  }

  /** The same for a user, whose growth is rationed while the heap is scarce. */
  public <A> CompletableFuture<A> submit(String name, C command, String user) {
    return submit(name, command, Optional.of(user));
  }

  @SuppressWarnings("unchecked") // A command's response is the state machine's promise.
  private <A> CompletableFuture<A> submit(String name, C command, Optional<String> user) {
    return (CompletableFuture<A>)
        find(name)
            .map(each ->
                options
                    .memory()
                    .backlog()
                    .submit(
                        command,
                        logic.machine().backlogBytes(command),
                        asked -> each.submit(asked, user)))
            .orElseGet(() -> CompletableFuture.failedFuture(notCoordinator(name)));
  }

  /**
   * Writes the marker that ends a transaction in a partition.
   *
   * @return fails as {@link #submit}, or with the reason why the log refuses the marker
   */
  public CompletableFuture<Object> endTransaction(int partition, TransactionEnd end) {
    return find(partition)
        .map(each -> each.endTransaction(end))
        .orElseGet(() -> CompletableFuture.failedFuture(notCoordinator("partition " + partition)));
  }

  /**
   * Looks at the replicated state of the partition that coordinates a name.
   *
   * @throws ApiException NOT_COORDINATOR or COORDINATOR_LOAD_IN_PROGRESS
   */
  public <R> R read(String name, Function<S, R> reader) {
    return find(name).orElseThrow(() -> notCoordinator(name)).read(reader);
  }

  /**
   * Looks at the newest state of the partition that coordinates a name. Another leader may take it
   * back.
   *
   * @throws ApiException as {@link #read}
   */
  public <R> R readNewest(String name, Function<S, R> reader) {
    return find(name).orElseThrow(() -> notCoordinator(name)).readNewest(reader);
  }

  /**
   * How long ago the partition that coordinates a name last set a timer; empty if it does not run.
   *
   * @throws ApiException as {@link #read}
   */
  public OptionalLong timerAgeMs(String name, Object timer) {
    return find(name).orElseThrow(() -> notCoordinator(name)).timerAgeMs(timer);
  }

  /**
   * Looks at the replicated state of each partition that this node coordinates.
   *
   * @throws ApiException if one of them does not respond. COORDINATOR_LOAD_IN_PROGRESS or
   *     COORDINATOR_NOT_AVAILABLE while a client should ask again, UNKNOWN_SERVER_ERROR after a
   *     defect
   */
  public <R> List<R> readAll(Function<S, R> reader) {
    List<R> results = new ArrayList<>();
    List<PartitionCoordinator<S, C>> asked = all();
    for (PartitionCoordinator<S, C> each : asked) {
      each.readUnlessEnded(reader).ifPresent(results::add);
    }
    // A partition coordinator that has ended may be followed by another one on this node.
    if (!new HashSet<>(asked).containsAll(all())) {
      throw new CoordinatorLoadInProgressException(
          "This node has just become the leader of other partitions");
    }
    return results;
  }

  /** The replicated states that this node has loaded, by partition. */
  public SortedMap<Integer, S> loadedStates() {
    SortedMap<Integer, S> states = new TreeMap<>();
    all().forEach(each -> each.loadedState().ifPresent(state -> states.put(each.number(), state)));
    return states;
  }

  /** The node that coordinates a name in a topic, or {@link PartitionImage#NO_LEADER}. */
  public static int nodeOf(ClusterImage image, String topic, String name) {
    return image
        .topicByName(topic)
        .map(TopicImage::partitions)
        .map(all -> all.get(partitionOf(name, all.size())))
        .map(PartitionImage::leader)
        .orElse(PartitionImage.NO_LEADER);
  }

  private Optional<PartitionCoordinator<S, C>> find(String name) {
    OptionalInt partition = partitionOf(name);
    return partition.isPresent() ? find(partition.getAsInt()) : Optional.empty();
  }

  private Optional<PartitionCoordinator<S, C>> find(int partition) {
    lock.lock();
    try {
      TopicImage now = topic;
      return now == null
          ? Optional.empty()
          : Optional.ofNullable(
              coordinators.get(new TopicIdPartition(now.id(), partition, now.name())));
    } finally {
      lock.unlock();
    }
  }

  private List<PartitionCoordinator<S, C>> all() {
    lock.lock();
    try {
      return List.copyOf(coordinators.values());
    } finally {
      lock.unlock();
    }
  }

  private static NotCoordinatorException notCoordinator(String name) {
    return new NotCoordinatorException("This node does not coordinate " + name);
  }

  /** Coordinates nothing any more. Commands that wait fail. */
  @Override
  public void close() {
    List<PartitionCoordinator<S, C>> left;
    lock.lock();
    try {
      closed = true;
      left = List.copyOf(coordinators.values());
      coordinators.clear();
    } finally {
      lock.unlock();
    }
    left.forEach(PartitionCoordinator::end);
  }
}
