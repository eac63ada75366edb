package io.barnabas.balancer.handlers;

import io.barnabas.api.Futures;
import io.barnabas.api.Handler;
import io.barnabas.balancer.moves.ApplyBalancerRequest;
import io.barnabas.balancer.moves.BalancerRequest;
import io.barnabas.control.Controller;
import io.barnabas.metadata.Command;
import io.barnabas.metadata.topic.AlterPartitionReassignments;
import io.barnabas.metadata.topic.AlterPartitionReassignments.Result;
import io.barnabas.metadata.topic.AlterPartitionReassignments.Target;
import io.barnabas.net.Call;
import io.barnabas.world.World;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignableTopic;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles AlterPartitionReassignments, which moves partitions to other brokers or cancels such
 * moves. It responds when the controller has decided, and the brokers copy the data afterwards. A
 * request with a tagged field is a {@link BalancerRequest}.
 *
 * <p>Versions 0 and 1. Version 1 can forbid a change of the replication factor.
 *
 * <p>Replicas that are being added do not count for min.insync.replicas until all of them are in
 * the ISR. Kafka counts them from the start, so in Kafka a partition with fewer replicas than that
 * minimum refuses acks=all until the copies are done.
 */
public final class AlterPartitionReassignmentsHandler
    extends Handler<AlterPartitionReassignmentsRequestData> {
  private final World world;
  private final Controller controller;

  public AlterPartitionReassignmentsHandler(World world, Controller controller) {
    super(ApiKeys.ALTER_PARTITION_REASSIGNMENTS, 0, 1);
    this.world = world;
    this.controller = controller;
  }

  @Override
  public void handle(AlterPartitionReassignmentsRequestData request, Call call) {
    Command<List<Result>> command = (image, nowMs) -> command(request).decide(image, nowMs);
    Futures.respondWithReason(
        call,
        Futures.within(world, request.timeoutMs(), controller.submit(command, request.timeoutMs())),
        results -> toResponse(request, results),
        (error, reason) -> refusal(request, error, reason));
  }

  private static Command<List<Result>> command(AlterPartitionReassignmentsRequestData request) {
    Optional<BalancerRequest> toBalancer = BalancerRequest.in(request);
    return toBalancer.isPresent()
        ? new ApplyBalancerRequest(toBalancer.get(), targets(request))
        : new AlterPartitionReassignments(targets(request), request.allowReplicationFactorChange());
  }

  /**
   * Builds the response for a request that failed as a whole. It repeats the error for every
   * partition, because Kafka's admin client reports a bug if they are missing.
   */
  private static AlterPartitionReassignmentsResponseData refusal(
      AlterPartitionReassignmentsRequestData request, Errors error, String reason) {
    List<Result> results =
        targets(request).stream()
            .map(target -> new Result(target.partition(), error, Optional.of(reason)))
            .toList();
    return toResponse(request, results).setErrorCode(error.code()).setErrorMessage(reason);
  }

  private static List<Target> targets(AlterPartitionReassignmentsRequestData request) {
    List<Target> targets = new ArrayList<>();
    for (ReassignableTopic topic : request.topics()) {
      topic
          .partitions()
          .forEach(partition ->
              targets.add(
                  new Target(
                      new TopicPartition(topic.name(), partition.partitionIndex()),
                      Optional.ofNullable(partition.replicas()).map(List::copyOf))));
    }
    return targets;
  }

  private static AlterPartitionReassignmentsResponseData toResponse(
      AlterPartitionReassignmentsRequestData request, List<Result> results) {
    AlterPartitionReassignmentsResponseData response =
        new AlterPartitionReassignmentsResponseData()
            .setErrorMessage(null)
            .setAllowReplicationFactorChange(request.allowReplicationFactorChange());
    Iterator<Result> next = results.iterator();
    for (ReassignableTopic asked : request.topics()) {
      var topic =
          new AlterPartitionReassignmentsResponseData.ReassignableTopicResponse()
              .setName(asked.name());
      for (int i = 0; i < asked.partitions().size(); i++) {
        topic.partitions().add(response(next.next()));
      }
      response.responses().add(topic);
    }
    return response;
  }

  private static AlterPartitionReassignmentsResponseData.ReassignablePartitionResponse response(
      Result result) {
    return new AlterPartitionReassignmentsResponseData.ReassignablePartitionResponse()
        .setPartitionIndex(result.partition().partition())
        .setErrorCode(result.error().code())
        .setErrorMessage(result.message().orElse(null));
  }
}
