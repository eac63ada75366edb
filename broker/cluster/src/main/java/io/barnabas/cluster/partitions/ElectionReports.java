package io.barnabas.cluster.partitions;

import io.barnabas.api.AccessChecks;
import io.barnabas.api.Feature;
import io.barnabas.api.Operation;
import io.barnabas.api.OperationAcl;
import io.barnabas.control.membership.LogComparison;
import io.barnabas.control.membership.ReplicaEndOffsets;
import io.barnabas.log.recovery.ReplicaLog;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.net.Call;
import io.barnabas.replica.manager.Replicas;
import io.barnabas.reports.replicas.ElectionPreviewQuery;
import io.barnabas.reports.replicas.ElectionPreviewReport;
import io.barnabas.reports.replicas.WaitingLeadersQuery;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Serves the queries about the partitions that an unclean election would change.
 *
 * @param replicaEnds asks other brokers for their logs; empty on a standalone node
 */
public record ElectionReports(
    int nodeId,
    Supplier<ClusterImage> images,
    Replicas replicas,
    Optional<ReplicaEndOffsets> replicaEnds)
    implements Feature {
  @Override
  public List<Operation> operations() {
    return List.of(
        Operation.async(ElectionPreviewQuery.class, OperationAcl.BY_RESOURCE, this::preview),
        Operation.of(WaitingLeadersQuery.class, OperationAcl.BY_RESOURCE, this::waitingLeaders));
  }

  /**
   * Reports what an unclean election of the queried partitions would do. Like a real election, it
   * first requests and compares the replicas' log ends, except on a standalone node.
   */
  CompletableFuture<ElectionPreviewReport> preview(ElectionPreviewQuery query, Call call) {
    ClusterImage image = images.get();
    List<TopicPartition> names = query.partitions();
    for (TopicPartition name : names) {
      if (!call.access().allows(AclOperation.DESCRIBE, ResourceType.TOPIC, name.topic())) {
        throw new TopicAuthorizationException("This needs DESCRIBE on the topic.");
      }
      if (ElectionPreview.find(image, name).isEmpty()) {
        throw new UnknownTopicOrPartitionException("There is no such partition.");
      }
    }
    if (replicaEnds.isEmpty()) {
      Map<TopicPartition, Map<Integer, ReplicaLog>> logs = new HashMap<>();
      names.forEach(name -> logs.put(name, unservedLog(name)));
      return CompletableFuture.completedFuture(
          ElectionPreview.of(image, names, logs, Optional.empty()));
    }
    return replicaEnds
        .get()
        .requestLogsForUncleanElection(image, Optional.of(names))
        .thenApply(logs ->
            ElectionPreview.of(
                image, names, logs, Optional.of(LogComparison.forUncleanElection(image, logs))));
  }

  private WaitingLeadersQuery.Report waitingLeaders(WaitingLeadersQuery query, Call call) {
    ClusterImage image = images.get();
    return new WaitingLeadersQuery.Report(
        replicas.offline().keySet().stream()
            .filter(name ->
                ElectionPreview.find(image, name)
                    .filter(it -> isLeaderWithUnservedLog(name, it))
                    .isPresent())
            .filter(name -> AccessChecks.showsTopic(call.access(), name.topic()))
            .sorted(
                Comparator.comparing(TopicPartition::topic)
                    .thenComparingInt(TopicPartition::partition))
            .limit(WaitingLeadersQuery.MAX_PARTITIONS)
            .toList());
  }

  private boolean isLeaderWithUnservedLog(TopicPartition name, PartitionImage partition) {
    return partition.leader() == nodeId && LogComparison.isUnserved(partition, unservedLog(name));
  }

  private Map<Integer, ReplicaLog> unservedLog(TopicPartition name) {
    return replicas.unservedLog(name).map(log -> Map.of(nodeId, log)).orElse(Map.of());
  }
}
