package io.barnabas.control;

import io.barnabas.metadata.Command;
import io.barnabas.metadata.cluster.AllocateProducerIds;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.message.AllocateProducerIdsRequestData;
import org.apache.kafka.common.message.AllocateProducerIdsResponseData;
import org.apache.kafka.common.message.AlterPartitionRequestData;
import org.apache.kafka.common.message.AlterPartitionResponseData;
import org.apache.kafka.common.message.AssignReplicasToDirsRequestData;
import org.apache.kafka.common.message.AssignReplicasToDirsResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles the brokers' AlterPartition, AssignReplicasToDirs and AllocateProducerIds requests by
 * submitting them to this node's controller. The response is NOT_CONTROLLER while this controller
 * is not active. Thread-safe; never blocks.
 */
public final class BrokerRequests {
  private final Controller controller;

  public BrokerRequests(Controller controller) {
    this.controller = controller;
  }

  /**
   * Handles an AlterPartition, AssignReplicasToDirs or AllocateProducerIds request, and returns the
   * future of its response.
   */
  public CompletableFuture<? extends ApiMessage> respond(ApiMessage request) {
    return switch (request) {
      case AlterPartitionRequestData changes -> alterPartition(changes);
      case AssignReplicasToDirsRequestData assignments -> assignReplicasToDirs(assignments);
      case AllocateProducerIdsRequestData wanted -> allocateProducerIds(wanted);
      default -> throw new IllegalArgumentException("Not a broker request: " + request);
    };
  }

  /** Handles AlterPartition, by which a leader proposes new ISRs for its partitions. */
  public CompletableFuture<AlterPartitionResponseData> alterPartition(
      AlterPartitionRequestData request) {
    return decide(
        PartitionChanges.command(request),
        PartitionChanges::toResponse,
        error -> new AlterPartitionResponseData().setErrorCode(error.code()));
  }

  /**
   * Handles AssignReplicasToDirs, by which a broker reports the data directory of each of its
   * replicas.
   */
  public CompletableFuture<AssignReplicasToDirsResponseData> assignReplicasToDirs(
      AssignReplicasToDirsRequestData request) {
    return decide(
        DirectoryAssignments.command(request),
        DirectoryAssignments::toResponse,
        error -> new AssignReplicasToDirsResponseData().setErrorCode(error.code()));
  }

  public CompletableFuture<AllocateProducerIdsResponseData> allocateProducerIds(
      AllocateProducerIdsRequestData request) {
    return decide(
        new AllocateProducerIds(request.brokerId(), request.brokerEpoch()),
        block ->
            new AllocateProducerIdsResponseData()
                .setErrorCode(block.error().code())
                .setProducerIdStart(block.firstId())
                .setProducerIdLen(block.length()),
        error -> new AllocateProducerIdsResponseData().setErrorCode(error.code()));
  }

  private <A, R> CompletableFuture<R> decide(
      Command<A> command, Function<A, R> response, Function<Errors, R> refusal) {
    return controller
        .submit(command)
        .handle((result, failure) ->
            failure == null
                ? response.apply(result)
                : refusal.apply(FutureFailures.error(failure)));
  }
}
