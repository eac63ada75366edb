package io.barnabas.admin.security;

import io.barnabas.admin.Blocking;
import io.barnabas.admin.groups.GroupDescriptions;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/**
 * What the ACLs let this client do with a resource, as the cluster reports it.
 *
 * @param operations none if the resource is missing, or the client may not describe it
 */
public record AllowedOperations(List<AclOperation> operations) {
  public static AllowedOperations onCluster(Admin admin) {
    DescribeClusterOptions options = new DescribeClusterOptions().includeAuthorizedOperations(true);
    return of(() -> Blocking.await(admin.describeCluster(options).authorizedOperations()));
  }

  public static AllowedOperations onTopic(Admin admin, String topic) {
    DescribeTopicsOptions options = new DescribeTopicsOptions().includeAuthorizedOperations(true);
    return of(() ->
        Blocking.await(admin.describeTopics(List.of(topic), options).topicNameValues(), topic)
            .authorizedOperations());
  }

  public static AllowedOperations onGroup(Admin admin, String group) {
    return of(() -> GroupDescriptions.of(admin, group).authorizedOperations());
  }

  private static AllowedOperations of(Supplier<Set<AclOperation>> reported) {
    try {
      return new AllowedOperations(reported.get().stream().sorted().toList());
    } catch (AuthorizationException
        | UnknownTopicOrPartitionException
        | InvalidTopicException
        | GroupIdNotFoundException e) {
      return new AllowedOperations(List.of());
    }
  }
}
