package io.barnabas.tiering.state;

import io.barnabas.api.pipeline.InternalClient;
import io.barnabas.api.pipeline.TopicCreator;
import io.barnabas.control.FutureFailures;
import io.barnabas.coordinator.runtime.Coordinator;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.RemoteSegmentsTopic;
import io.barnabas.net.peers.PeerLimits;
import io.barnabas.reports.OperationRequest;
import io.barnabas.reports.json.Json;
import io.barnabas.reports.tags.OperationFields;
import io.barnabas.settings.NodeSettings;
import io.barnabas.tiering.state.SegmentRequests.Request;
import io.barnabas.tiering.state.SegmentRequests.Response;
import io.barnabas.world.Monitor;
import io.barnabas.world.World;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.CoordinatorNotAvailableException;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * Sends requests to the coordinators of remote segments, each at most once. Requests gather while
 * one batch to their node is under way, so that a failover takes few round trips. Thread-safe;
 * never waits.
 */
public final class SegmentClient implements AutoCloseable {
  private static final short VERSION = 2;
  private static final int MAX_WAITING = 10_000;

  private record Waiting(Request request, CompletableFuture<Response> response) {}

  private final SegmentCoordinator local;
  private final InternalClient.Brokers brokers;
  private final TopicCreator creator;
  private final int nodeId;
  private final int timeoutMs;
  private final Monitor lock;

  /**
   * The waiting requests by node ID. A node has an entry exactly while a batch to it is in flight.
   * Guarded by lock.
   */
  private final Map<Integer, List<Waiting>> queues = new HashMap<>();

  public SegmentClient(
      World world, NodeSettings settings, InternalClient client, SegmentCoordinator local) {
    this.local = local;
    brokers = client.toBrokers("barnabas-tiering-", PeerLimits.forControl());
    creator = client.newTopicCreator();
    nodeId = settings.nodeId();
    timeoutMs = settings.get(SegmentSettings.COMMIT_TIMEOUT_MS) * 3 / 2;
    lock = world.threads().newMonitor();
  }

  /**
   * Sends a command that changes a partition's list of remote segments to its coordinator.
   *
   * @return completes in bounded time. After an {@link ApiException} the command may still have
   *     taken effect
   */
  public CompletableFuture<LogSummary> submit(SegmentCommand command) {
    return send(command.key(), Request.of(command));
  }

  CompletableFuture<LogSummary> send(LogKey key, Request request) {
    ClusterImage image = local.runtime().image();
    if (image.topicByName(RemoteSegmentsTopic.NAME).isEmpty()) {
      creator.startCreating(RemoteSegmentsTopic.NAME);
    }
    int node = Coordinator.nodeOf(image, RemoteSegmentsTopic.NAME, key.coordinatorKey());
    if (node == PartitionImage.NO_LEADER) {
      return CompletableFuture.failedFuture(unavailable("it has no leader"));
    }
    return (node == nodeId ? local.serve(request) : enqueue(node, request))
        .thenApply(Response::orThrow);
  }

  private CompletableFuture<Response> enqueue(int node, Request request) {
    Waiting waiting = new Waiting(request, new CompletableFuture<>());
    boolean isIdle;
    lock.lock();
    try {
      isIdle = !queues.containsKey(node);
      List<Waiting> queue = queues.computeIfAbsent(node, _ -> new ArrayList<>());
      if (queue.size() >= MAX_WAITING) {
        return CompletableFuture.failedFuture(unavailable("too many requests wait"));
      }
      queue.add(waiting);
    } finally {
      lock.unlock();
    }
    if (isIdle) {
      sendNext(node);
    }
    return waiting.response();
  }

  private void sendNext(int node) {
    List<Waiting> batch = lock.locked(() -> takeBatch(node));
    if (batch.isEmpty()) {
      return;
    }
    SegmentRequests sent = new SegmentRequests(batch.stream().map(Waiting::request).toList());
    var message = OperationFields.toDescribeClusterRequest(sent);
    var _ =
        brokers
            .send(node, ApiKeys.DESCRIBE_CLUSTER, VERSION, message, timeoutMs)
            .thenAccept(reply -> complete(batch, sent, (DescribeClusterResponseData) reply))
            .whenComplete((_, failure) -> {
              if (failure == null) {
                sendNext(node);
              } else {
                failAll(node, batch, FutureFailures.cause(failure));
              }
            });
  }

  private List<Waiting> takeBatch(int node) {
    List<Waiting> queue = Objects.requireNonNull(queues.get(node));
    if (queue.isEmpty()) {
      queues.remove(node);
    }
    List<Request> requests = queue.stream().map(Waiting::request).toList();
    List<Waiting> first =
        queue.subList(0, Json.prefixThatFits(requests, OperationRequest.MAX_BYTES / 2).size());
    List<Waiting> batch = List.copyOf(first);
    first.clear();
    return batch;
  }

  private static void complete(
      List<Waiting> batch, SegmentRequests sent, DescribeClusterResponseData reply) {
    List<Response> responses =
        OperationFields.response(reply, sent)
            .orElseThrow(() ->
                new ApiException(
                    reply.errorCode() == Errors.UNSUPPORTED_VERSION.code()
                        ? "set remote.log.storage.system.enable there"
                        : reply.errorMessage()))
            .responses();
    for (int i = 0; i < batch.size(); i++) {
      batch.get(i).response().complete(responses.get(i));
    }
  }

  /**
   * Fails a batch and all other requests that wait for the same node, because their coordinator has
   * probably moved.
   */
  private void failAll(int node, List<Waiting> batch, Throwable cause) {
    List<Waiting> all = new ArrayList<>(batch);
    lock.runLocked(() -> all.addAll(Objects.requireNonNull(queues.remove(node))));
    ApiException reason = unavailable("node %s: %s".formatted(node, cause.getMessage()));
    all.forEach(each -> each.response().completeExceptionally(reason));
  }

  private static ApiException unavailable(String why) {
    return new CoordinatorNotAvailableException(
        "%s is not available: %s".formatted(RemoteSegmentsTopic.NAME, why));
  }

  @Override
  public void close() {
    brokers.close();
  }
}
