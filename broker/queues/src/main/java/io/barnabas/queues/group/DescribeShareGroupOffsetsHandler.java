package io.barnabas.queues.group;

import io.barnabas.api.AccessChecks;
import io.barnabas.api.Futures;
import io.barnabas.api.Handler;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.net.Access;
import io.barnabas.net.Call;
import io.barnabas.queues.state.ShareStateStore;
import io.barnabas.queues.state.StateSummary;
import io.barnabas.replica.Replica;
import io.barnabas.replica.manager.Replicas;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;

/**
 * DescribeShareGroupOffsets, versions 0 and 1: the start offsets of share groups. A partition
 * without one has -1 and no error, also in an unknown topic or group. Version 1 has the lag, which
 * is -1 if the partition's leader does not respond.
 */
final class DescribeShareGroupOffsetsHandler extends Handler<DescribeShareGroupOffsetsRequestData> {
  private final ShareGroups groups;
  private final ShareStateStore store;
  private final Replicas replicas;

  /**
   * One group's part of the response with its stored positions, before the start offsets and lags
   * are filled in.
   */
  private record Draft(
      DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup group,
      SharePositions positions) {}

  DescribeShareGroupOffsetsHandler(ShareGroups groups, ShareStateStore store, Replicas replicas) {
    super(ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS, 0, 1);
    this.groups = groups;
    this.store = store;
    this.replicas = replicas;
  }

  @Override
  public void handle(DescribeShareGroupOffsetsRequestData request, Call call) {
    // With repeated groups, a short request could have a response of any size.
    Set<String> askedWhole = new HashSet<>();
    List<CompletableFuture<Draft>> drafts = new ArrayList<>();
    for (var asked : request.groups()) {
      if (asked.topics() != null || askedWhole.add(asked.groupId())) {
        drafts.add(draft(asked, call));
      }
    }
    Futures.respond(
        call,
        all(drafts)
            .thenCompose(read -> highWatermarks(read).thenApply(ends -> response(read, ends))));
  }

  private CompletableFuture<Draft> draft(
      DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup asked, Call call) {
    String id = asked.groupId();
    boolean isFromNode = ShareGroupTopics.isFromNode(call);
    Errors error = isFromNode ? Errors.NONE : groups.check(call, AclOperation.DESCRIBE, id);
    if (error != Errors.NONE) {
      return CompletableFuture.completedFuture(refused(id, error));
    }
    Access access = isFromNode ? Access.UNLIMITED : call.access();
    var named =
        Optional.ofNullable(asked.topics())
            .map(all ->
                all.stream().map(it -> topic(it.topicName(), it.partitions(), access)).toList());
    Map<Uuid, ShareTopic> known;
    try {
      known = groups.coordinator().read(id, state -> ShareReads.topics(state, id));
    } catch (ApiException e) {
      return CompletableFuture.completedFuture(refused(id, Errors.forException(e)));
    }
    if (known.values().stream().anyMatch(ShareTopic::hasPendingOffsets)) {
      return CompletableFuture.completedFuture(refused(id, Errors.COORDINATOR_LOAD_IN_PROGRESS));
    }
    var group =
        new DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup()
            .setGroupId(id)
            .setTopics(named.orElseGet(() -> allTopics(known.values(), access)));
    List<TopicIdPartition> stored = new ArrayList<>();
    for (var topic : group.topics()) {
      ShareTopic shared = known.get(topic.topicId());
      for (var each : topic.partitions()) {
        if (shared != null && shared.initialized().contains(each.partitionIndex())) {
          stored.add(new TopicIdPartition(shared.id(), each.partitionIndex(), shared.name()));
        }
      }
    }
    return SharePositions.read(store, id, stored)
        .thenApply(positions -> new Draft(group, positions))
        .exceptionally(_ -> refused(id, Errors.COORDINATOR_NOT_AVAILABLE));
  }

  private static Draft refused(String id, Errors error) {
    return new Draft(
        new DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup()
            .setGroupId(id)
            .setErrorCode(error.code())
            .setErrorMessage(error.message()),
        new SharePositions(Map.of()));
  }

  private List<DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseTopic>
      allTopics(Collection<ShareTopic> known, Access access) {
    ClusterImage image = groups.coordinator().image();
    return known.stream()
        .filter(it -> !it.initialized().isEmpty() && image.topicById(it.id()).isPresent())
        .filter(it -> AccessChecks.showsTopicInLoggedListing(access, it.name()))
        .map(it -> topic(it.name(), it.initialized(), access))
        .toList();
  }

  private DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseTopic topic(
      String name, Collection<Integer> numbers, Access access) {
    var topic =
        new DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseTopic()
            .setTopicName(name);
    for (int number : numbers) {
      topic
          .partitions()
          .add(
              new DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponsePartition()
                  .setPartitionIndex(number));
    }
    if (access.allows(AclOperation.DESCRIBE, ResourceType.TOPIC, name)) {
      return topic.setTopicId(
          groups.coordinator().image().topicIds().getOrDefault(name, Uuid.ZERO_UUID));
    }
    Errors error = Errors.TOPIC_AUTHORIZATION_FAILED;
    topic
        .partitions()
        .forEach(it -> it.setErrorCode(error.code()).setErrorMessage(error.message()));
    return topic;
  }

  /**
   * Gets the high watermarks of the groups' partitions from their leaders, with one request per
   * leader. A follower's high watermark could be behind acknowledged records.
   */
  private CompletableFuture<Map<TopicIdPartition, Long>> highWatermarks(List<Draft> drafts) {
    Set<TopicIdPartition> partitions = new LinkedHashSet<>();
    drafts.forEach(draft -> partitions.addAll(draft.positions().knownPositions().keySet()));
    ClusterImage image = groups.coordinator().image();
    Map<TopicIdPartition, Long> ends = new HashMap<>();
    Map<Integer, List<TopicIdPartition>> elsewhere = new TreeMap<>();
    for (TopicIdPartition id : partitions) {
      Optional<Replica> here = replicas.get(id).filter(Replica::isLeader);
      if (here.isPresent()) {
        ends.put(id, here.get().highWatermark());
      } else {
        image
            .partition(id.topicId(), id.partition())
            .ifPresent(
                it -> elsewhere.computeIfAbsent(it.leader(), _ -> new ArrayList<>()).add(id));
      }
    }
    elsewhere.remove(PartitionImage.NO_LEADER);
    List<CompletableFuture<Map<TopicIdPartition, Long>>> asked = new ArrayList<>();
    elsewhere.forEach((leader, ids) ->
        asked.add(replicas.highWatermarks(leader, ids).exceptionally(_ -> Map.of())));
    return all(asked)
        .thenApply(responses -> {
          responses.forEach(ends::putAll);
          return ends;
        });
  }

  private static ApiMessage response(List<Draft> drafts, Map<TopicIdPartition, Long> ends) {
    drafts.forEach(
        it -> it.group().topics().forEach(topic -> fillOffsetsAndLag(topic, it.positions(), ends)));
    return new DescribeShareGroupOffsetsResponseData()
        .setGroups(drafts.stream().map(Draft::group).toList());
  }

  private static void fillOffsetsAndLag(
      DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseTopic topic,
      SharePositions positions,
      Map<TopicIdPartition, Long> ends) {
    for (var partition : topic.partitions()) {
      var id = new TopicIdPartition(topic.topicId(), partition.partitionIndex(), topic.topicName());
      StateSummary summary = positions.summary(id);
      partition.setStartOffset(summary.startOffset()).setLeaderEpoch(summary.leaderEpoch());
      Long end = ends.get(id);
      if (end != null) {
        positions.position(id).ifPresent(offset -> partition.setLag(Math.max(0, end - offset)));
      }
    }
  }

  private static <T> CompletableFuture<List<T>> all(List<CompletableFuture<T>> futures) {
    return CompletableFuture.allOf(futures.toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> futures.stream().map(CompletableFuture::join).toList());
  }
}
