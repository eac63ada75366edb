package io.barnabas.balancer.handlers;

import io.barnabas.api.audit.Auditor;
import io.barnabas.api.audit.Change;
import io.barnabas.api.audit.Change.Deed;
import io.barnabas.balancer.moves.BalancerRequest;
import io.barnabas.metadata.ClusterImage;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** Lists reassignments and requests to the balancer for the audit. */
public final class ReassignmentChanges implements Auditor {
  /** The maximum number of a move's target brokers that an audit entry lists. */
  private static final int MAX_BROKERS = 20;

  @Override
  public Stream<Change> changes(ApiMessage request, ApiMessage response, ClusterImage before) {
    var asked = (AlterPartitionReassignmentsRequestData) request;
    var result = (AlterPartitionReassignmentsResponseData) response;
    return Stream.concat(balancerRequestChange(asked, result), reassignmentChange(asked, result));
  }

  /**
   * Returns the audit entry for a request to the balancer, such as a pause. A request that queues
   * moves has none, because its moves are audited like other reassignments.
   */
  private static Stream<Change> balancerRequestChange(
      AlterPartitionReassignmentsRequestData request,
      AlterPartitionReassignmentsResponseData response) {
    Errors error = Errors.forCode(response.errorCode());
    try {
      return BalancerRequest.in(request)
          .flatMap(asked -> balancerRequestChange(asked, error))
          .stream();
    } catch (InvalidRequestException e) {
      return Stream.of(new Change(Deed.CONFIGURE, "balancer", ": an unreadable request", error));
    }
  }

  private static Optional<Change> balancerRequestChange(BalancerRequest asked, Errors error) {
    return switch (asked) {
      case BalancerRequest.Queue _ -> Optional.empty();
      case BalancerRequest.Pause() ->
          Optional.of(new Change(Deed.CONFIGURE, "balancer", ": pause", error));
      case BalancerRequest.Resume() ->
          Optional.of(new Change(Deed.CONFIGURE, "balancer", ": resume", error));
      case BalancerRequest.Cancel() ->
          Optional.of(new Change(Deed.CANCEL_MOVE, "partitions of the balancer", "", error));
      case BalancerRequest.Pins(Optional<String> topic, Optional<Integer> number, boolean isOn) -> {
        String what = topic.orElse("all topics") + number.map(each -> "-" + each).orElse("");
        yield Optional.of(
            new Change(Deed.CONFIGURE, "balancer", (isOn ? ": pin " : ": release ") + what, error));
      }
      case BalancerRequest.Maintenance(int broker, boolean isOn) ->
          Optional.of(
              new Change(
                  Deed.CONFIGURE,
                  "broker " + broker,
                  isOn ? ": maintenance on" : ": maintenance off",
                  error));
    };
  }

  private static Stream<Change> reassignmentChange(
      AlterPartitionReassignmentsRequestData request,
      AlterPartitionReassignmentsResponseData response) {
    Map<String, Map<Integer, ReassignablePartition>> asked = new HashMap<>();
    for (var topic : request.topics()) {
      var wishes = asked.computeIfAbsent(topic.name(), _ -> new HashMap<>());
      topic.partitions().forEach(each -> wishes.put(each.partitionIndex(), each));
    }
    return response.responses().stream()
        .flatMap(topic -> {
          var wishes = asked.getOrDefault(topic.name(), Map.of());
          return topic.partitions().stream()
              .map(each ->
                  reassignmentChange(
                      Change.partition(topic.name(), each.partitionIndex()),
                      wishes.get(each.partitionIndex()),
                      Errors.forCode(
                          response.errorCode() == 0 ? each.errorCode() : response.errorCode())));
        });
  }

  private static Change reassignmentChange(
      String what, @Nullable ReassignablePartition asked, Errors error) {
    return asked == null || asked.replicas() == null
        ? new Change(Deed.CANCEL_MOVE, what, "", error)
        : new Change(
            Deed.MOVE,
            what,
            " to the brokers " + asked.replicas().stream().limit(MAX_BROKERS).toList(),
            error);
  }
}
