package io.barnabas.records.stream;

import io.barnabas.net.Call;
import io.barnabas.records.stream.Pacing.Urgency;
import io.barnabas.replica.Replica;
import io.barnabas.replica.manager.Replicas;
import io.barnabas.reports.tags.TaggedField;
import io.barnabas.world.Monitor;
import io.barnabas.world.World;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchRequestData.ForgottenTopic;
import org.apache.kafka.common.message.FetchRequestData.ReplicaState;
import org.apache.kafka.common.message.FetchResponseData;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A leader's stream to one fetcher of a follower. The connection's thread applies subscriptions and
 * reports as the requests arrive. The stream's own thread reads the logs and answers the oldest
 * request, so entries are sent in the order of their reads.
 *
 * <p>Threads that append or fsync take the monitor to mark a partition as changed. It is therefore
 * never held during a call to a replica or a connection.
 */
final class FollowerStream {
  private static final Logger LOG = LoggerFactory.getLogger(FollowerStream.class);

  /** The stream ends if the follower has sent no request for this long, plus the longest wait. */
  private static final long MAX_SILENCE_NANOS = TimeUnit.SECONDS.toNanos(30);

  /**
   * The interval at which all partitions are checked. That finds changes without a notification,
   * such as a log start offset that retention has raised.
   */
  private static final long FULL_CHECK_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** The stream ends if this many refusals wait to be sent, because nothing else bounds them. */
  private static final int MAX_UNSENT_REFUSALS = 10 * StreamResponses.MAX_ENTRIES;

  private record Key(Uuid topicId, int partition) {
    static Key of(StreamedPartition.Id id) {
      return new Key(id.topicId(), id.partition());
    }
  }

  private record Waiting(Call call, long arrivedNanos) {}

  /** What has happened since the previous response was filled. */
  private record Work(
      Set<StreamedPartition> changed, List<StreamedPartition.Id> refused, long finished) {}

  private final World world;
  private final Replicas replicas;
  private final ReplicaState follower;
  private final Monitor monitor;

  // The following fields are guarded by the monitor.
  private final Map<Key, StreamedPartition> partitions = new LinkedHashMap<>();
  private final Deque<Waiting> waiting = new ArrayDeque<>();
  private final Deque<StreamedPartition.Id> refused = new ArrayDeque<>();
  private Set<StreamedPartition> changed = new LinkedHashSet<>();
  private Urgency urgency = Urgency.AT_ONCE;
  private Pacing pacing = Pacing.of(0, 0);
  private long finishedResponses;
  private long lastRequestNanos;
  private boolean isEnded;

  /** Whether records wait for the window, so that a finished response must wake the thread. */
  private boolean isWaitingForWindow;

  /** When the stream's thread will wake by itself. A change that can wait so long is no reason. */
  private long wakeNanos;

  /** Only the stream's thread writes it, under the monitor. */
  private long lastResponseNanos;

  /** Only the connection's thread uses it. */
  private long lastFullCheckNanos;

  /** Only the stream's thread uses it. */
  private final StreamResponses responses;

  FollowerStream(World world, Replicas replicas, ReplicaState follower, int windowBytes) {
    this.world = world;
    this.replicas = replicas;
    this.follower = follower;
    monitor = world.threads().newMonitor();
    responses = new StreamResponses(windowBytes, replicas.traffic(), this::onReadFailed);
    lastRequestNanos = now();
    lastFullCheckNanos = lastRequestNanos;
    wakeNanos = lastRequestNanos;
    // The first response is overdue, because the follower waits for it before it subscribes.
    lastResponseNanos = lastRequestNanos - MAX_SILENCE_NANOS;
  }

  private long now() {
    return world.clock().nanoTime();
  }

  ReplicaState follower() {
    return follower;
  }

  /** Starts the stream's thread, which runs the callback when the stream has ended. */
  void start(Runnable onEnded) {
    world.threads().startVirtual("barnabas-stream-to-" + follower.replicaId(), () -> run(onEnded));
  }

  /** Ends all subscriptions and answers all requests, on the stream's thread. It never waits. */
  void end() {
    monitor.update(() -> isEnded = true);
  }

  // --- the connection's thread

  void handle(FetchRequestData request, Call call) {
    for (ForgottenTopic topic : request.forgottenTopicsData()) {
      for (int partition : topic.partitions()) {
        find(new Key(topic.topicId(), partition)).ifPresent(this::remove);
      }
    }
    for (FetchTopic topic : request.topics()) {
      for (FetchPartition position : topic.partitions()) {
        StreamedPartition.Id id = StreamedPartition.Id.of(topic.topicId(), position);
        if (TaggedField.SUBSCRIBES.isIn(position)) {
          subscribe(id, position);
        } else {
          find(Key.of(id)).filter(it -> it.id().equals(id)).ifPresent(it -> report(it, position));
        }
      }
    }
    long now = now();
    if (now - lastFullCheckNanos >= FULL_CHECK_INTERVAL_NANOS) {
      lastFullCheckNanos = now;
      for (StreamedPartition partition : allPartitions()) {
        partition.repeatLastReport();
        markChanged(partition);
      }
    }
    call.onDisconnect(this::end);
    call.onDrain(this::end);
    if (!monitor.locked(() -> tryEnqueue(request, new Waiting(call, now)))) {
      call.respond(new FetchResponseData());
    }
  }

  private boolean tryEnqueue(FetchRequestData request, Waiting call) {
    if (isEnded) {
      return false;
    }
    waiting.add(call);
    lastRequestNanos = call.arrivedNanos();
    pacing = Pacing.of(TaggedField.SPACING.findLong(request).orElse(0), request.maxWaitMs());
    long finished = TaggedField.FINISHED_RESPONSES.findLong(request).orElse(0);
    if (finished > finishedResponses) {
      finishedResponses = finished;
      urgency = isWaitingForWindow ? Urgency.AT_ONCE : urgency;
    }
    wakeIfDueSooner();
    return true;
  }

  private void subscribe(StreamedPartition.Id id, FetchPartition position) {
    find(Key.of(id)).ifPresent(this::remove);
    try {
      Replica replica = replicas.require(id.topicId(), id.partition());
      StreamedPartition partition = new StreamedPartition(id, replica, follower, position);
      partition.listen(this::markChanged);
      if (monitor.locked(() -> !isEnded && partitions.put(Key.of(id), partition) == null)) {
        markChanged(partition);
      } else {
        partition.close();
      }
    } catch (ApiException e) {
      LOG.debug("Node {} cannot subscribe to {}: {}", follower.replicaId(), id, e.getMessage());
      monitor.update(() -> {
        isEnded |= refused.size() >= MAX_UNSENT_REFUSALS;
        if (!isEnded) {
          refused.add(id);
          urgency = Urgency.AT_ONCE;
        }
      });
    }
  }

  private void report(StreamedPartition partition, FetchPartition position) {
    partition.report(position);
    // The report may have ended the subscription, or may ask for the high watermark.
    if (partition.urgency() != Urgency.WITH_NEXT_RESPONSE) {
      markChanged(partition);
    }
  }

  // --- any thread

  private Optional<StreamedPartition> find(Key key) {
    return monitor.locked(() -> Optional.ofNullable(partitions.get(key)));
  }

  private List<StreamedPartition> allPartitions() {
    return monitor.locked(() -> List.copyOf(partitions.values()));
  }

  private void remove(StreamedPartition partition) {
    monitor.runLocked(() -> {
      partitions.remove(Key.of(partition.id()), partition);
      changed.remove(partition);
    });
    partition.close();
  }

  private void markChanged(StreamedPartition partition) {
    Urgency needed = partition.urgency();
    monitor.runLocked(() -> {
      if (partition.equals(partitions.get(Key.of(partition.id())))) {
        changed.add(partition);
        urgency = urgency.max(needed);
        wakeIfDueSooner();
      }
    });
  }

  private void wakeIfDueSooner() {
    OptionalLong pause = pacing.pauseNanos(waiting.size(), urgency);
    if (pause.isPresent() && lastResponseNanos + pause.getAsLong() - wakeNanos < 0) {
      monitor.signalAll();
    }
  }

  // --- the stream's thread

  private void run(Runnable onEnded) {
    try {
      for (Optional<Work> work = awaitWork(); work.isPresent(); work = awaitWork()) {
        long finished = work.get().finished();
        boolean hasEntries = responses.fill(work.get().changed(), work.get().refused(), finished);
        monitor
            .locked(() -> takeCallIfNeeded(hasEntries, finished))
            .ifPresent(call -> call.respondOnCurrentThread(responses.take()));
      }
    } finally {
      end();
      responses.discard();
      allPartitions().forEach(this::remove);
      onEnded.run();
      for (Waiting each : monitor.locked(() -> List.copyOf(waiting))) {
        each.call().excludeFromRequestTime(lastResponseNanos - each.arrivedNanos());
        each.call().respond(new FetchResponseData());
      }
    }
  }

  /** Waits until a response is due. The result is empty when the stream has ended. */
  private Optional<Work> awaitWork() {
    monitor.lock();
    try {
      while (!isEnded) {
        OptionalLong pause = pacing.pauseNanos(waiting.size(), urgency);
        long silentNanos = lastRequestNanos + pacing.maxWaitNanos() + MAX_SILENCE_NANOS;
        wakeNanos = pause.isPresent() ? lastResponseNanos + pause.getAsLong() : silentNanos;
        long now = now();
        if (now - silentNanos >= 0) {
          break;
        }
        if (now - wakeNanos >= 0) {
          return Optional.of(takeWork());
        }
        monitor.awaitUntil(wakeNanos);
      }
      return Optional.empty();
    } finally {
      monitor.unlock();
    }
  }

  private Work takeWork() {
    List<StreamedPartition.Id> some = new ArrayList<>(0);
    while (!refused.isEmpty() && some.size() < StreamResponses.MAX_ENTRIES) {
      some.add(refused.removeFirst());
    }
    Work work = new Work(changed, some, finishedResponses);
    changed = new LinkedHashSet<>();
    urgency = refused.isEmpty() ? Urgency.WITH_NEXT_RESPONSE : Urgency.AT_ONCE;
    return work;
  }

  /**
   * Removes the oldest request if the filled response is to be sent, and schedules what is left.
   *
   * @param finished the number of finished responses with which it was filled
   */
  private Optional<Call> takeCallIfNeeded(boolean hasEntries, long finished) {
    isWaitingForWindow = responses.isWaitingForWindow();
    if (responses.hasMore() || (isWaitingForWindow && finishedResponses > finished)) {
      urgency = Urgency.AT_ONCE;
    }
    long now = now();
    if (!hasEntries && !pacing.needsEmptyResponse(waiting.size(), now - lastResponseNanos)) {
      return Optional.empty();
    }
    Waiting oldest = waiting.removeFirst();
    oldest.call().excludeFromRequestTime(lastResponseNanos - oldest.arrivedNanos());
    lastResponseNanos = now;
    return Optional.of(oldest.call());
  }

  private void onReadFailed(StreamedPartition partition, ApiException reason) {
    LOG.debug(
        "The subscription {} of node {} ends: {}",
        partition.id(),
        follower.replicaId(),
        reason.getMessage());
    remove(partition);
  }
}
