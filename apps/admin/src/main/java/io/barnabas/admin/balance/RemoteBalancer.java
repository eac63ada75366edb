package io.barnabas.admin.balance;

import io.barnabas.admin.Blocking;
import io.barnabas.admin.balance.BalancerClient.PolledState;
import io.barnabas.admin.client.ControllerRequests;
import io.barnabas.admin.client.MissingNode;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.client.Responses;
import io.barnabas.admin.cluster.BalancerView;
import io.barnabas.balancer.moves.ApplyBalancerRequest;
import io.barnabas.balancer.moves.BalancerRequest;
import io.barnabas.balancer.plan.BalancePlan.Move;
import io.barnabas.metadata.Cause;
import io.barnabas.metadata.ManagedMove.Pace;
import io.barnabas.reports.balancer.BalancerQuery;
import io.barnabas.reports.balancer.BalancerReport;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignableTopic;
import org.apache.kafka.common.protocol.Errors;

/** The balancer of a real cluster. For use by one thread. */
final class RemoteBalancer implements BalancerClient {
  /** The errors which mean that the plan is outdated, so that planning again avoids them. */
  private static final Set<Errors> OUTDATED =
      EnumSet.of(Errors.REASSIGNMENT_IN_PROGRESS, Errors.UNKNOWN_TOPIC_OR_PARTITION);

  private final Reports reports;
  private final Pace pace;
  private long seenVersion;

  RemoteBalancer(Reports reports, Pace pace) {
    this.reports = reports;
    this.pace = pace;
  }

  @Override
  public Set<TopicPartition> queue(Cause cause, List<Move> moves) {
    Set<TopicPartition> refused = new HashSet<>();
    for (int from = 0; from < moves.size(); from += ApplyBalancerRequest.MAX_TARGETS) {
      int to = Math.min(moves.size(), from + ApplyBalancerRequest.MAX_TARGETS);
      var response = new ControllerRequests(reports).send(request(cause, moves.subList(from, to)));
      for (var topic : response.responses()) {
        for (var partition : topic.partitions()) {
          Errors error = Errors.forCode(partition.errorCode());
          if (OUTDATED.contains(error)) {
            refused.add(new TopicPartition(topic.name(), partition.partitionIndex()));
          } else if (error != Errors.NONE) {
            throw error.exception(partition.errorMessage());
          }
        }
      }
    }
    return refused;
  }

  /**
   * Builds the request that queues the moves. Moves start in the order of the request, so a topic
   * may appear several times.
   */
  private AlterPartitionReassignmentsRequestData request(Cause cause, List<Move> moves) {
    AlterPartitionReassignmentsRequestData request = new AlterPartitionReassignmentsRequestData();
    List<ReassignableTopic> topics = request.topics();
    for (Move move : moves) {
      if (topics.isEmpty() || !topics.getLast().name().equals(move.id().topic())) {
        topics.add(new ReassignableTopic().setName(move.id().topic()));
      }
      topics
          .getLast()
          .partitions()
          .add(
              new ReassignablePartition()
                  .setPartitionIndex(move.id().partition())
                  .setReplicas(move.to()));
    }
    return new BalancerRequest.Queue(cause, pace, moves.stream().map(Move::bytes).toList())
        .addTo(request);
  }

  @Override
  public Optional<PolledState> pollState(List<TopicPartition> partitions) {
    Responses<BalancerReport> responses =
        reports.askAll(
            BalancerQuery.watching(
                partitions.stream()
                    .map(id -> new BalancerQuery.Name(id.topic(), id.partition()))
                    .toList()));
    if (responses.byNode().isEmpty()
        && responses.missing().stream().allMatch(MissingNode::isSilent)) {
      return Optional.empty();
    }
    BalancerReport newest = responses.highest(BalancerReport::metadataVersion).getValue();
    if (newest.metadataVersion() < seenVersion) {
      return Optional.empty();
    }
    seenVersion = newest.metadataVersion();
    Map<TopicPartition, BalancerReport.Watched> watched = new HashMap<>();
    newest.watched().forEach(it -> watched.put(new TopicPartition(it.topic(), it.partition()), it));
    return BalancerView.of(responses.byNode()).map(view -> new PolledState(view, watched));
  }

  @Override
  public void sleepBetweenPolls() {
    Blocking.sleep(PAUSE_MS);
  }
}
