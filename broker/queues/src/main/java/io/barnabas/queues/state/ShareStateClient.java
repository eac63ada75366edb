package io.barnabas.queues.state;

import io.barnabas.api.pipeline.InternalClient;
import io.barnabas.api.pipeline.TopicCreator;
import io.barnabas.control.FutureFailures;
import io.barnabas.coordinator.runtime.Coordinator;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.ShareStateTopic;
import io.barnabas.metadata.TopicImage;
import io.barnabas.net.peers.PeerLimits;
import io.barnabas.queues.settings.QueueDeclarations;
import io.barnabas.queues.state.CoordinatorQueue.Batch;
import io.barnabas.queues.state.StateMessages.Result;
import io.barnabas.reports.tags.TaggedField;
import io.barnabas.world.Clock;
import io.barnabas.world.World;
import io.barnabas.world.concurrent.Mutex;
import io.barnabas.world.heap.HeapAllowance;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.requests.ApiError;
import org.jspecify.annotations.Nullable;

/**
 * Sends calls to the share coordinators on this and other nodes, and creates their topic when it is
 * first needed. All calls are idempotent, so each is retried until its timeout. One timer serves
 * all calls, and runs only while any are pending. Thread-safe.
 */
public final class ShareStateClient implements ShareStateStore, AutoCloseable {
  private static final int TIMEOUT_MS = 5_000;
  private static final long TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS);

  /**
   * The network timeout of a request. It exceeds the coordinator's default write timeout, because a
   * timed-out request closes the connection.
   */
  private static final int REQUEST_TIMEOUT_MS = TIMEOUT_MS + 1_000;

  private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
  private static final long MAX_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  /** An upper estimate of the heap for a call without ranges. */
  private static final int CALL_BYTES = 500;

  private final Clock clock;
  private final Supplier<ClusterImage> images;
  private final InternalClient.Brokers brokers;
  private final TopicCreator creator;
  private final HeapAllowance summaries;
  private final Mutex lock = new Mutex();

  // Guarded by lock.
  private final Set<StateCall> calls = new LinkedHashSet<>();
  private final Map<Integer, CoordinatorQueue> queues = new TreeMap<>();
  private boolean ticking;
  private boolean closed;

  /** Creates the client, which opens no connection before the first call. */
  public ShareStateClient(World world, Supplier<ClusterImage> images, InternalClient client) {
    clock = world.clock();
    this.images = images;
    brokers = client.toBrokers("barnabas-share-state-", PeerLimits.forControl());
    creator = client.newTopicCreator();
    summaries = world.heap().of(QueueDeclarations.SHARE_SUMMARIES);
  }

  @Override
  public CompletableFuture<Void> initialize(
      SharePartitionKey key, int stateEpoch, long startOffset) {
    return call(key, StateMessages.initialize(key, stateEpoch, startOffset)).thenAccept(_ -> {});
  }

  @Override
  public CompletableFuture<StoredState> read(SharePartitionKey key, int leaderEpoch) {
    return call(key, StateMessages.read(key, leaderEpoch)).thenApply(StateMessages::stateIn);
  }

  @Override
  public CompletableFuture<OptionalInt> write(SharePartitionKey key, StateWrite write) {
    return call(key, StateMessages.write(key, write))
        .thenApply(TaggedField.DELIVERY_LIMIT::findInt);
  }

  @Override
  public CompletableFuture<Void> delete(SharePartitionKey key, int stateEpoch) {
    return call(key, StateMessages.delete(key, stateEpoch)).thenAccept(_ -> {});
  }

  /**
   * Reads a share partition's summary, or fails if too many such reads are pending. Only these
   * calls need a heap limit, because clients control their number.
   */
  @Override
  public CompletableFuture<StateSummary> summary(SharePartitionKey key) {
    if (!summaries.tryTake(CALL_BYTES)) {
      summaries.recordRefusal();
      return CompletableFuture.failedFuture(unavailable("Too many requests wait for it."));
    }
    return call(key, StateMessages.summary(key))
        .whenComplete((_, _) -> summaries.add(-CALL_BYTES))
        .thenApply(StateMessages::summaryIn);
  }

  private CompletableFuture<Message> call(SharePartitionKey key, ApiMessage request) {
    StateCall call = new StateCall(key, request, clock.nanoTime());
    Optional<TopicImage> topic = ShareStateTopic.find(images.get());
    OptionalInt broker = coordinator(topic, call);
    lock.lock();
    try {
      if (closed) {
        return CompletableFuture.failedFuture(unavailable("This node is stopping."));
      }
      calls.add(call);
      route(call, broker);
      scheduleTick();
    } finally {
      lock.unlock();
    }
    if (topic.isEmpty()) {
      creator.startCreating(ShareStateTopic.NAME);
    }
    broker.ifPresent(this::send);
    return call.result;
  }

  private static OptionalInt coordinator(Optional<TopicImage> topic, StateCall call) {
    int leader =
        topic
            .map(TopicImage::partitions)
            .map(all -> all.get(Coordinator.partitionOf(call.key.coordinatorKey(), all.size())))
            .map(PartitionImage::leader)
            .orElse(PartitionImage.NO_LEADER);
    return leader == PartitionImage.NO_LEADER ? OptionalInt.empty() : OptionalInt.of(leader);
  }

  private void route(StateCall call, OptionalInt broker) {
    if (broker.isPresent()) {
      call.routeTo(broker);
      queue(broker.getAsInt()).add(call);
    } else {
      scheduleRetry(
          call, "Its partition of " + ShareStateTopic.NAME + " is missing or has no leader.");
    }
  }

  private CoordinatorQueue queue(int broker) {
    return queues.computeIfAbsent(broker, CoordinatorQueue::new);
  }

  /** Schedules a failed call for a retry, after a delay that grows with the call's age. */
  private void scheduleRetry(StateCall call, String problem) {
    long nowNanos = clock.nanoTime();
    call.pause(problem, nowNanos + Math.min((nowNanos - call.beganNanos) / 4, MAX_PAUSE_NANOS));
  }

  private void send(int broker) {
    while (true) {
      Optional<Batch> next = lock.locked(() -> queue(broker).next(clock.nanoTime()));
      if (next.isEmpty()) {
        return;
      }
      Batch batch = next.get();
      ApiMessage request =
          StateMessages.combine(batch.calls().stream().map(call -> call.request).toList());
      CompletableFuture<?> ended =
          brokers
              .send(
                  broker,
                  ApiKeys.forId(request.apiKey()),
                  request.highestSupportedVersion(),
                  request,
                  REQUEST_TIMEOUT_MS)
              .thenApply(StateMessages::results)
              .whenComplete((results, failure) -> onRequestCompleted(batch, results, failure));
      // After an immediate outcome this loop continues, so that the stack does not grow.
      if (!ended.isDone()) {
        var _ = ended.whenComplete((_, _) -> send(broker));
      }
    }
  }

  private void onRequestCompleted(
      Batch batch, @Nullable List<Result> results, @Nullable Throwable failure) {
    List<Runnable> completions = new ArrayList<>();
    lock.lock();
    try {
      queue(batch.broker()).onRequestCompleted(batch);
      for (int i = 0; i < batch.calls().size(); i++) {
        StateCall call = batch.calls().get(i);
        if (!call.isRoutedTo(OptionalInt.of(batch.broker()))) {
          continue;
        }
        if (results == null || results.size() != batch.calls().size()) {
          scheduleRetry(
              call,
              failure == null
                  ? "Its response is incomplete."
                  : FutureFailures.cause(failure).toString());
        } else if (isTemporary(call, results.get(i).error().error())) {
          scheduleRetry(call, results.get(i).error().messageWithFallback());
        } else {
          Result result = results.get(i);
          forget(call);
          completions.add(() -> complete(call, result));
        }
      }
    } finally {
      lock.unlock();
    }
    completions.forEach(Runnable::run);
  }

  private boolean isTemporary(StateCall call, Errors error) {
    return switch (error) {
      case NOT_COORDINATOR, COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_NOT_AVAILABLE -> true;
      // One of the two nodes has an older metadata image.
      case UNKNOWN_TOPIC_OR_PARTITION ->
          images.get().partition(call.key.topicId(), call.key.partition()).isPresent();
      default -> false;
    };
  }

  private static void complete(StateCall call, Result result) {
    ApiError error = result.error();
    if (error.isSuccess()) {
      call.result.complete(result.partition());
    } else if (error.equals(ShareStateResult.NOT_INITIALIZED)
        || error.is(Errors.UNKNOWN_TOPIC_OR_PARTITION)) {
      Errors missing =
          call.api() == ApiKeys.WRITE_SHARE_GROUP_STATE
              ? Errors.FENCED_STATE_EPOCH
              : Errors.UNKNOWN_TOPIC_OR_PARTITION;
      call.result.completeExceptionally(missing.exception(error.message()));
    } else {
      call.result.completeExceptionally(error.exception());
    }
  }

  private void forget(StateCall call) {
    calls.remove(call);
    call.routeTo(OptionalInt.empty());
  }

  private void scheduleTick() {
    if (!ticking && !calls.isEmpty()) {
      ticking = true;
      clock.schedule(TICK_NANOS, this::tick);
    }
  }

  /**
   * Fails calls that have timed out, retries those whose delay has passed, and reroutes those whose
   * coordinator has changed.
   */
  private void tick() {
    Optional<TopicImage> topic = ShareStateTopic.find(images.get());
    long nowNanos = clock.nanoTime();
    List<StateCall> late = new ArrayList<>();
    boolean needsTopic = false;
    lock.lock();
    try {
      for (StateCall call : calls) {
        OptionalInt broker = coordinator(topic, call);
        if (nowNanos - call.beganNanos >= TIMEOUT_NANOS) {
          late.add(call);
        } else if (call.isDue(broker, nowNanos)) {
          route(call, broker);
          needsTopic = topic.isEmpty();
        }
      }
      late.forEach(this::forget);
      queues.values().forEach(queue -> queue.dropStale(nowNanos - TIMEOUT_NANOS));
      ticking = false;
      scheduleTick();
    } finally {
      lock.unlock();
    }
    if (needsTopic) {
      creator.startCreating(ShareStateTopic.NAME);
    }
    lock.locked(() -> List.copyOf(queues.keySet())).forEach(this::send);
    late.forEach(call -> call.result.completeExceptionally(unavailable(call.problem())));
  }

  private static ApiException unavailable(String reason) {
    return Errors.COORDINATOR_NOT_AVAILABLE.exception(
        "The share coordinator is not available. " + reason);
  }

  /** Fails the pending calls, and all later ones. */
  @Override
  public void close() {
    List<StateCall> left;
    lock.lock();
    try {
      closed = true;
      left = List.copyOf(calls);
      left.forEach(this::forget);
      queues.clear();
    } finally {
      lock.unlock();
    }
    left.forEach(call -> call.result.completeExceptionally(unavailable("This node is stopping.")));
    brokers.close();
  }
}
