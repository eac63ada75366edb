package io.barnabas.server.api;

import io.barnabas.control.Failures;
import io.barnabas.coordinator.group.GroupCommand;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.TransactionTopic;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;

/**
 * Checks for one request that this node still coordinates its groups. A node that is cut off from
 * the cluster does not hear of its successor. With its old offsets a program would process records
 * again that a transaction has committed. For one thread.
 */
final class LeadershipChecks {
  private final Groups groups;

  /** One check serves all groups of a partition of {@code __consumer_offsets}. */
  private final Map<Integer, CompletableFuture<Errors>> byPartition = new HashMap<>();

  LeadershipChecks(Groups groups) {
    this.groups = groups;
  }

  /**
   * Checks the coordinator of a group, if an old offset could break a transaction's promise.
   *
   * @return the error for the client; NONE if the group may be read now. Never fails
   */
  CompletableFuture<Errors> of(String group) {
    OptionalInt partition = groups.coordinator().partitionOf(group);
    return partition.isPresent() && needsCheck(partition.getAsInt())
        ? byPartition.computeIfAbsent(partition.getAsInt(), _ -> check(group))
        : CompletableFuture.completedFuture(Errors.NONE);
  }

  /**
   * A check is a write, and fails where a commit would. So a cluster without transactions makes
   * none. A partition's only replica has no successor.
   */
  private boolean needsCheck(int partition) {
    ClusterImage image = groups.coordinator().image();
    return TransactionTopic.find(image).isPresent()
        && image
            .topicByName(Topic.GROUP_METADATA_TOPIC_NAME)
            .map(topic -> topic.partitions().get(partition))
            .map(found -> found.replicas().size() > 1)
            .orElse(true);
  }

  private CompletableFuture<Errors> check(String group) {
    return groups
        .coordinator()
        .<Errors>submit(group, new GroupCommand.ConfirmLeadership())
        .exceptionally(failure -> forClients(Failures.error(failure)));
  }

  /** Older Java consumers give up if OffsetFetch is answered COORDINATOR_NOT_AVAILABLE. */
  private static Errors forClients(Errors error) {
    return error == Errors.COORDINATOR_NOT_AVAILABLE ? Errors.NOT_COORDINATOR : error;
  }
}
