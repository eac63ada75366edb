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
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.CoordinatorLoadInProgressException;
import org.apache.kafka.common.errors.NotCoordinatorException;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/**
 * Runs a state machine for each partition of an internal topic that this node leads. The state is
 * loaded when the node becomes the leader, and discarded when it stops leading. Thread-safe.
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

  // The lock guards the following fields.
  private final Map<TopicIdPartition, PartitionCoordinator<S, C>> coordinators = new HashMap<>();
  private @Nullable TopicImage topic;
  private boolean closed;

  /**
   * The newest metadata image. It is written under the lock, after the partitions' coordinators
   * have received it.
   */
  private volatile ClusterImage newest = ClusterImage.empty("");

  /**
   * Creates a coordinator for a state machine that needs no tasks on other nodes. It coordinates no
   * partition until {@link #accept} gives it a metadata image.
   */
  public Coordinator(
      World world,
      Replicas replicas,
      int nodeId,
      StateMachine<S, C, ?> machine,
      CoordinatorOptions options) {
    this(world, replicas, nodeId, new CoordinatorLogic<>(machine, RemoteTasks.none()), options);
  }

  /**
   * Creates a coordinator. It coordinates no partition until {@link #accept} gives it a metadata
   * image.
   */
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

  /**
   * Applies a new metadata image: starts coordinating the partitions that this node now leads,
   * stops coordinating the others, and passes on deleted topics. Never blocks.
   */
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
        Map<TopicIdPartition, Integer> led = leaderEpochsOfLedPartitions(now);
        removeResignedPartitions(led, gone);
        addNewlyLedPartitions(led, image, come);
      }
      Set<NamedTopic> deleted =
          image.topics().deletedSince(newest.topics()).stream()
              .map(each -> new NamedTopic(each.name(), each.id()))
              .collect(Collectors.toSet());
      coordinators.values().forEach(each -> each.accept(image, deleted));
      newest = image;
    } finally {
      lock.unlock();
    }
    gone.forEach(PartitionCoordinator::stop);
    come.forEach(each -> each.start(loads));
  }

  /**
   * Removes the coordinators of the partitions that this node no longer leads in the same leader
   * epoch, and adds them to {@code gone}.
   */
  private void removeResignedPartitions(
      Map<TopicIdPartition, Integer> led, List<PartitionCoordinator<S, C>> gone) {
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

  private void addNewlyLedPartitions(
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

  /**
   * Returns the newest metadata image that the state machines have. A command that was built from
   * it is decided with this image or a newer one.
   */
  public ClusterImage image() {
    return newest;
  }

  private Map<TopicIdPartition, Integer> leaderEpochsOfLedPartitions(@Nullable TopicImage image) {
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

  /**
   * Returns the partition of the internal topic that coordinates a name, such as a group ID; empty
   * if the topic does not exist yet.
   */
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

  /**
   * Returns the partition that coordinates a name, such as a group ID, by Kafka's rule: the name's
   * hash modulo the number of partitions.
   */
  public static int partitionOf(String name, int partitions) {
    return Utils.abs(name.hashCode()) % partitions;
  }

  /**
   * Submits a command to the partition that coordinates a name, such as a group ID.
   *
   * @param <A> the type of the state machine's response to this command
   * @return the response, or a failure with an {@link ApiException}: NOT_COORDINATOR,
   *     COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_NOT_AVAILABLE if the coordinator is overloaded or
   *     the outcome is unknown, or the reason why the log refused the records
   */
  public <A> CompletableFuture<A> submit(String name, C command) {
    return submit(name, command, Optional.empty());
  }

  /**
   * Submits a command on behalf of a user to the partition that coordinates a name. While the heap
   * is nearly full, the state's growth is charged to that user's ration.
   */
  public <A> CompletableFuture<A> submit(String name, C command, String user) {
    return submit(name, command, Optional.of(user));
  }

  @SuppressWarnings(
      "unchecked") // The state machine guarantees the type of each command's response.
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
   * Writes the marker that commits or aborts a transaction in a partition of the internal topic.
   *
   * @return completes when the marker is replicated; fails with the errors of {@link #submit}, or
   *     with the reason why the log refuses the marker
   */
  public CompletableFuture<Object> endTransaction(int partition, TransactionEnd end) {
    return find(partition)
        .map(each -> each.endTransaction(end))
        .orElseGet(() -> CompletableFuture.failedFuture(notCoordinator("partition " + partition)));
  }

  /**
   * Applies a function to the replicated state of the partition that coordinates a name, and
   * returns the result.
   *
   * @throws ApiException NOT_COORDINATOR or COORDINATOR_LOAD_IN_PROGRESS
   */
  public <R> R read(String name, Function<S, R> reader) {
    return find(name).orElseThrow(() -> notCoordinator(name)).read(reader);
  }

  /**
   * Applies a function to the newest state of the partition that coordinates a name. That state
   * includes unreplicated decisions, which a leader change may undo.
   *
   * @throws ApiException NOT_COORDINATOR or COORDINATOR_LOAD_IN_PROGRESS
   */
  public <R> R readNewest(String name, Function<S, R> reader) {
    return find(name).orElseThrow(() -> notCoordinator(name)).readNewest(reader);
  }

  /**
   * Returns how long ago a timer was last set in the partition that coordinates a name; empty if
   * the timer is not running.
   *
   * @throws ApiException NOT_COORDINATOR or COORDINATOR_LOAD_IN_PROGRESS
   */
  public OptionalLong timerAgeMs(String name, Object timer) {
    return find(name).orElseThrow(() -> notCoordinator(name)).timerAgeMs(timer);
  }

  /**
   * Applies a function to the replicated state of each partition that this node coordinates, and
   * returns the results.
   *
   * @throws ApiException if any partition cannot be read: COORDINATOR_LOAD_IN_PROGRESS or
   *     COORDINATOR_NOT_AVAILABLE if the client should retry, or UNKNOWN_SERVER_ERROR after a bug
   */
  public <R> List<R> readAll(Function<S, R> reader) {
    List<R> results = new ArrayList<>();
    List<PartitionCoordinator<S, C>> asked = partitionCoordinators();
    for (PartitionCoordinator<S, C> each : asked) {
      each.readUnlessEnded(reader).ifPresent(results::add);
    }
    // A partition coordinator that has ended may be followed by another one on this node.
    if (!new HashSet<>(asked).containsAll(partitionCoordinators())) {
      throw new CoordinatorLoadInProgressException(
          "This node has just become the leader of other partitions");
    }
    return results;
  }

  /**
   * Returns the replicated states of the partitions that this node has loaded, by partition number.
   */
  public SortedMap<Integer, S> loadedStates() {
    SortedMap<Integer, S> states = new TreeMap<>();
    partitionCoordinators()
        .forEach(each -> each.loadedState().ifPresent(state -> states.put(each.number(), state)));
    return states;
  }

  /**
   * Returns the ID of the node that coordinates a name, which is the leader of its partition of the
   * internal topic, or {@link PartitionImage#NO_LEADER} if there is none.
   */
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

  private List<PartitionCoordinator<S, C>> partitionCoordinators() {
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

  /** Stops coordinating all partitions, and fails the commands that are waiting. */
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
    left.forEach(PartitionCoordinator::stop);
  }
}
