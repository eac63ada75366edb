package io.barnabas.cluster.discovery;

import io.barnabas.api.AccessChecks;
import io.barnabas.api.AuthorizedOperations;
import io.barnabas.api.Handler;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.TopicImage;
import io.barnabas.net.Access;
import io.barnabas.net.Call;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData.TopicRequest;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData.Cursor;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Handles DescribeTopicPartitions, which lists topics and their partitions page by page, ordered by
 * topic name and partition number.
 *
 * <p>Version 0. An empty list of topics means all topics.
 */
final class DescribeTopicPartitionsHandler extends Handler<DescribeTopicPartitionsRequestData> {
  /** The maximum number of partitions in one response, even if the client requests more. */
  private static final int MAX_PARTITIONS = 2000;

  private final ListenerView.Source views;

  DescribeTopicPartitionsHandler(ListenerView.Source views) {
    super(ApiKeys.DESCRIBE_TOPIC_PARTITIONS, 0, 0);
    this.views = views;
  }

  @Override
  public void handle(DescribeTopicPartitionsRequestData request, Call call) {
    DescribeTopicPartitionsRequestData.Cursor cursor = request.cursor();
    if (cursor != null && cursor.partitionIndex() < 0) {
      call.close("The cursor of a DescribeTopicPartitions request has a negative partition");
      return;
    }
    ListenerView view = views.of(call);
    SortedSet<String> names = names(request.topics(), view.image());
    List<DescribeTopicPartitionsResponseData.DescribeTopicPartitionsResponseTopic> forbidden =
        new ArrayList<>();
    boolean all = request.topics().isEmpty();
    names.removeIf(name -> !isVisible(name, all, call.access(), forbidden));
    int first = 0;
    if (cursor != null) {
      names = names.tailSet(cursor.topicName());
      first = names.contains(cursor.topicName()) ? cursor.partitionIndex() : 0;
    }
    int limit = Math.clamp(request.responsePartitionLimit(), 1, MAX_PARTITIONS);
    DescribeTopicPartitionsResponseData response = page(names, first, limit, view, call.access());
    forbidden.forEach(response.topics()::add);
    call.respond(response);
  }

  /**
   * Whether the client may see a topic. A hidden topic gets an error only if the client has named
   * it.
   */
  private static boolean isVisible(
      String name,
      boolean all,
      Access access,
      List<DescribeTopicPartitionsResponseData.DescribeTopicPartitionsResponseTopic> forbidden) {
    if (all) {
      return AccessChecks.showsTopicInLoggedListing(access, name);
    }
    boolean isAllowed = access.allows(AclOperation.DESCRIBE, ResourceType.TOPIC, name);
    if (!isAllowed) {
      forbidden.add(
          new DescribeTopicPartitionsResponseData.DescribeTopicPartitionsResponseTopic()
              .setName(name)
              .setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code()));
    }
    return isAllowed;
  }

  private static SortedSet<String> names(List<TopicRequest> asked, ClusterImage image) {
    SortedSet<String> names = new TreeSet<>();
    if (asked.isEmpty()) {
      names.addAll(image.topicIds().keySet());
    }
    asked.forEach(topic -> names.add(topic.name()));
    return names;
  }

  private static DescribeTopicPartitionsResponseData page(
      SortedSet<String> names, int firstPartition, int limit, ListenerView view, Access access) {
    DescribeTopicPartitionsResponseData response = new DescribeTopicPartitionsResponseData();
    int first = firstPartition;
    int remaining = limit;
    for (String name : names) {
      if (remaining == 0) {
        return response.setNextCursor(new Cursor().setTopicName(name).setPartitionIndex(0));
      }
      Optional<TopicImage> topic = view.image().topicByName(name);
      if (topic.isEmpty()) {
        response.topics().add(unknownTopicResponse(name, access));
        continue;
      }
      List<ListenerView.PartitionView> all = view.partitions(topic.get());
      int from = Math.min(first, all.size());
      int to = Math.min(all.size(), from + remaining);
      response.topics().add(describeTopic(topic.get(), all.subList(from, to), access));
      if (to < all.size()) {
        return response.setNextCursor(new Cursor().setTopicName(name).setPartitionIndex(to));
      }
      remaining -= to - from;
      first = 0;
    }
    return response;
  }

  private static DescribeTopicPartitionsResponseData.DescribeTopicPartitionsResponseTopic
      unknownTopicResponse(String name, Access access) {
    Errors error =
        Topic.isValid(name) ? Errors.UNKNOWN_TOPIC_OR_PARTITION : Errors.INVALID_TOPIC_EXCEPTION;
    return new DescribeTopicPartitionsResponseData.DescribeTopicPartitionsResponseTopic()
        .setName(name)
        .setIsInternal(TopicImage.isInternal(name))
        .setTopicAuthorizedOperations(AuthorizedOperations.onTopic(access, name))
        .setErrorCode(error.code());
  }

  private static DescribeTopicPartitionsResponseData.DescribeTopicPartitionsResponseTopic
      describeTopic(TopicImage topic, List<ListenerView.PartitionView> partitions, Access access) {
    DescribeTopicPartitionsResponseData.DescribeTopicPartitionsResponseTopic response =
        new DescribeTopicPartitionsResponseData.DescribeTopicPartitionsResponseTopic()
            .setName(topic.name())
            .setTopicId(topic.id())
            .setIsInternal(TopicImage.isInternal(topic.name()))
            .setTopicAuthorizedOperations(AuthorizedOperations.onTopic(access, topic.name()));
    for (ListenerView.PartitionView partition : partitions) {
      response
          .partitions()
          .add(
              new DescribeTopicPartitionsResponseData.DescribeTopicPartitionsResponsePartition()
                  .setPartitionIndex(partition.index())
                  .setErrorCode(partition.error().code())
                  .setLeaderId(partition.leader())
                  .setLeaderEpoch(partition.state().leaderEpoch())
                  .setReplicaNodes(partition.state().replicas())
                  .setIsrNodes(partition.state().isr())
                  .setEligibleLeaderReplicas(partition.state().elr())
                  .setLastKnownElr(partition.state().lastKnownElr())
                  .setOfflineReplicas(partition.offline()));
    }
    return response;
  }
}
