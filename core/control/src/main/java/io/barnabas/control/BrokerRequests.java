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
 * Requests of brokers for their partitions and producers, decided by this node's controller. The
 * response is NOT_CONTROLLER while that is not active. Thread-safe; never waits.
 */
public final class BrokerRequests {
  private final Controller controller;

  public BrokerRequests(Controller controller) {
    this.controller = controller;
  }

  /** The response to any of the requests below. */
  public CompletableFuture<? extends ApiMessage> respond(ApiMessage request) {
    return switch (request) {
      case AlterPartitionRequestData changes -> alterPartition(changes);
      case AssignReplicasToDirsRequestData assignments -> assignReplicasToDirs(assignments);
      case AllocateProducerIdsRequestData wanted -> allocateProducerIds(wanted);
      default -> throw new IllegalArgumentException("Not a broker request: " + request);
    };
  }

  /** A leader proposes the in-sync replicas of its partitions. */
  public CompletableFuture<AlterPartitionResponseData> alterPartition(
      AlterPartitionRequestData request) {
    return decide(
        PartitionChanges.command(request),
        PartitionChanges::toResponse,
        error -> new AlterPartitionResponseData().setErrorCode(error.code()));
  }

  /** A broker reports in which of its log directories its replicas are. */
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
