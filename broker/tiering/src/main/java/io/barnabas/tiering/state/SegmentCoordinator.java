package io.barnabas.tiering.state;

import io.barnabas.api.InternalTopic;
import io.barnabas.api.Operation;
import io.barnabas.api.OperationAcl;
import io.barnabas.coordinator.runtime.Coordinator;
import io.barnabas.coordinator.runtime.CoordinatorOptions;
import io.barnabas.coordinator.runtime.StateMemory;
import io.barnabas.metadata.RemoteSegmentsTopic;
import io.barnabas.replica.manager.Replicas;
import io.barnabas.settings.NewTopicSettings;
import io.barnabas.settings.NodeSettings;
import io.barnabas.tiering.s3.TieringDeclarations;
import io.barnabas.tiering.state.SegmentRequests.Request;
import io.barnabas.tiering.state.SegmentRequests.Response;
import io.barnabas.tiering.state.SegmentRequests.Responses;
import io.barnabas.world.World;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.ApiException;

/** This node's coordinator for the partitions of {@code __remote_segments} that it leads. */
public record SegmentCoordinator(Coordinator<TieredLogs, SegmentCommand> runtime) {
  private static final int MAX_MESSAGE_BYTES = 1 << 20;
  private static final int SEGMENT_BYTES = 16 << 20;
  private static final int MAX_QUEUED = 10_000;

  /** Creates the coordinator, which coordinates nothing until its runtime gets a metadata image. */
  public static SegmentCoordinator of(World world, NodeSettings settings, Replicas replicas) {
    StateMemory memory =
        new StateMemory(world.clock(), world.heap(), TieringDeclarations.REMOTE_SEGMENTS);
    CoordinatorOptions options =
        new CoordinatorOptions(
            RemoteSegmentsTopic.NAME,
            settings.get(SegmentSettings.COMMIT_TIMEOUT_MS),
            MAX_MESSAGE_BYTES,
            MAX_QUEUED,
            MAX_MESSAGE_BYTES / 2,
            memory);
    return new SegmentCoordinator(
        new Coordinator<>(world, replicas, settings.nodeId(), new SegmentMachine(), options));
  }

  public static InternalTopic topic(NodeSettings settings) {
    return new InternalTopic(
        RemoteSegmentsTopic.NAME,
        settings.get(SegmentSettings.PARTITIONS),
        image -> NewTopicSettings.replicas(settings, SegmentSettings.REPLICATION_FACTOR, image),
        Map.of(
            "cleanup.policy",
            "compact",
            "compression.type",
            "producer",
            "unclean.leader.election.enable",
            "false",
            "max.message.bytes",
            Integer.toString(MAX_MESSAGE_BYTES),
            "segment.bytes",
            Integer.toString(SEGMENT_BYTES)));
  }

  /**
   * Submits a command, and completes with the partition's list of segments once the change is
   * replicated. Fails with an {@link ApiException}.
   */
  public CompletableFuture<TieredLog> submit(SegmentCommand command) {
    return runtime
        .submit(command.key().coordinatorKey(), command)
        .thenApply(response -> {
          if (response instanceof ApiException refusal) {
            throw refusal;
          }
          return (TieredLog) response;
        });
  }

  /** Returns the handler of the other nodes' requests to this coordinator. */
  public Operation operation() {
    return Operation.async(
        SegmentRequests.class,
        OperationAcl.NODES,
        (batch, _) -> {
          List<CompletableFuture<Response>> all =
              batch.requests().stream().map(this::serve).toList();
          return CompletableFuture.allOf(all.toArray(CompletableFuture<?>[]::new))
              .thenApply(_ -> new Responses(all.stream().map(CompletableFuture::join).toList()));
        });
  }

  /**
   * Executes a command or a search. The future never fails, because an error is returned in the
   * response.
   */
  CompletableFuture<Response> serve(Request request) {
    return CompletableFuture.completedFuture(request)
        .thenCompose(this::summary)
        .thenApply(Response::of)
        .exceptionally(Response::failed);
  }

  private CompletableFuture<LogSummary> summary(Request request) {
    return request
        .search()
        .map(search -> runtime.read(search.key().coordinatorKey(), search::in))
        .map(CompletableFuture::completedFuture)
        .orElseGet(() -> submit(request.command()).thenApply(TieredLog::summary));
  }
}
