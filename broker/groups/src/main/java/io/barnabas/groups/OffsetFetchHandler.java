package io.barnabas.groups;

import io.barnabas.api.AccessChecks;
import io.barnabas.api.Handler;
import io.barnabas.groups.machine.GroupReads;
import io.barnabas.groups.state.CommittedOffset;
import io.barnabas.groups.state.GroupsState;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.TopicImage;
import io.barnabas.net.Access;
import io.barnabas.net.Call;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.OffsetFetchResponse;
import org.apache.kafka.common.resource.ResourceType;

/**
 * OffsetFetch, versions 1 to 10: how far groups have read, as far as that is replicated. A
 * partition for which nothing was committed has offset -1 and no error. Offsets of a deleted topic
 * with the same name do not count.
 *
 * <ul>
 *   <li>2: no list of topics means all; an error for the whole
 *   <li>3: a throttle time
 *   <li>5: leader epochs
 *   <li>6: compact encoding
 *   <li>7: a client may ask for stable offsets. UNSTABLE_OFFSET_COMMIT is the response for
 *       partitions that an open transaction may change
 *   <li>8: many groups in one request
 *   <li>9: members of groups of the consumer protocol, with their epochs
 *   <li>10: topic ids instead of names
 * </ul>
 *
 * A request for stable offsets first waits for the {@link CoordinatorCheck}. It does so on the
 * connection's thread, so that the request and its response count in the bounds of the heap. If the
 * check fails, the error is NOT_COORDINATOR, and the client looks for the coordinator again.
 */
final class OffsetFetchHandler extends Handler<OffsetFetchRequestData> {
  private static final int FIRST_WITH_MANY = 8;
  private static final int FIRST_WITH_TOPIC_IDS = 10;

  /**
   * Confirms that this node is still the coordinator of the given groups, and returns a predicate
   * that is true for each confirmed group ID. Implemented by {@link
   * CoordinatorCheck#confirmLeadership}.
   */
  interface Leadership {
    Predicate<String> confirm(Call call, ClusterImage image, Collection<String> groups);
  }

  private final Groups groups;
  private final Leadership leadership;

  OffsetFetchHandler(Groups groups, Leadership leadership) {
    super(ApiKeys.OFFSET_FETCH, 1, 10);
    this.groups = groups;
    this.leadership = leadership;
  }

  @Override
  public void handle(OffsetFetchRequestData request, Call call) {
    List<OffsetFetchRequestGroup> asked =
        call.version() >= FIRST_WITH_MANY
            ? request.groups()
            : List.of(toSingleGroupRequest(request));
    Set<String> allowed =
        asked.stream()
            .map(OffsetFetchRequestGroup::groupId)
            .filter(group -> AccessChecks.allowsGroup(call, AclOperation.DESCRIBE, group))
            .collect(Collectors.toSet());
    Predicate<String> isCurrent =
        request.requireStable()
            ? leadership.confirm(call, groups.coordinator().image(), allowed)
            : _ -> true;
    List<OffsetFetchResponseGroup> responses = new ArrayList<>();
    Set<String> askedWhole = new HashSet<>();
    for (OffsetFetchRequestGroup group : asked) {
      if (group.topics() == null && !askedWhole.add(group.groupId())) {
        // Repeated requests for all offsets of one group are skipped, or a small request could
        // cause a response of any size.
        continue;
      }
      if (!allowed.contains(group.groupId())) {
        responses.add(
            OffsetFetchResponse.groupError(
                group, Errors.GROUP_AUTHORIZATION_FAILED, call.version()));
        continue;
      }
      Predicate<String> mayDescribe = authorizeNamedTopics(group, call);
      if (!isCurrent.test(group.groupId())) {
        responses.add(
            OffsetFetchResponse.groupError(group, Errors.NOT_COORDINATOR, call.version()));
      } else {
        try {
          responses.add(read(group, call, mayDescribe, request.requireStable()));
        } catch (ApiException e) {
          responses.add(
              OffsetFetchResponse.groupError(group, Errors.forException(e), call.version()));
        }
      }
    }
    call.respond(new OffsetFetchResponse.Builder(responses).build(call.version()).data());
  }

  /**
   * Authorizes the topics that a request names before the group is looked up, as Kafka does. The
   * returned predicate keeps these verdicts, and checks a topic whose ID becomes known later.
   */
  private Predicate<String> authorizeNamedTopics(OffsetFetchRequestGroup group, Call call) {
    Map<String, Boolean> verdicts = new HashMap<>();
    Predicate<String> mayDescribe =
        topic ->
            verdicts.computeIfAbsent(
                topic, _ -> call.access().allows(AclOperation.DESCRIBE, ResourceType.TOPIC, topic));
    if (group.topics() != null) {
      CommittedTopics topics = currentTopics(call);
      group
          .topics()
          .forEach(asked ->
              refusal(topics.find(asked.name(), asked.topicId()), asked, topics, mayDescribe));
    }
    return mayDescribe;
  }

  private CommittedTopics currentTopics(Call call) {
    return new CommittedTopics(
        groups.coordinator().image(), call.version() >= FIRST_WITH_TOPIC_IDS);
  }

  /**
   * Reads a group's committed offsets from the replicated state. If stable offsets are required, a
   * partition counts as unstable if the newest or the replicated state has an open transaction for
   * it. The newest state is read first, so that a transaction that begins and commits between the
   * two reads has its offsets in the replicated state.
   */
  private OffsetFetchResponseGroup read(
      OffsetFetchRequestGroup group,
      Call call,
      Predicate<String> mayDescribe,
      boolean requireStable) {
    String id = group.groupId();
    if (!requireStable) {
      return groups.read(id, state -> toResponse(state, group, call, mayDescribe, Set.of()));
    }
    Set<TopicPartition> newest =
        groups
            .coordinator()
            .readNewest(id, state -> GroupReads.partitionsWithPendingOffsets(state, id));
    return groups.read(
        id,
        state -> {
          Set<TopicPartition> unstable =
              new HashSet<>(GroupReads.partitionsWithPendingOffsets(state, id));
          unstable.addAll(newest);
          return toResponse(state, group, call, mayDescribe, unstable);
        });
  }

  private OffsetFetchResponseGroup toResponse(
      GroupsState state,
      OffsetFetchRequestGroup group,
      Call call,
      Predicate<String> mayDescribe,
      Set<TopicPartition> unstable) {
    Errors refusal =
        GroupReads.checkFetchingMember(
            state, group.groupId(), Optional.ofNullable(group.memberId()), group.memberEpoch());
    if (refusal != Errors.NONE) {
      return OffsetFetchResponse.groupError(group, refusal, call.version());
    }
    // The image is read after the group's state, so it has every existing topic for which the
    // state has offsets.
    CommittedTopics topics = currentTopics(call);
    Committed committed = new Committed(state, group.groupId(), unstable);
    return group.topics() == null
        ? fetchAllOffsets(committed, topics, call.access())
        : fetchRequestedOffsets(committed, group, topics, mayDescribe);
  }

  private static OffsetFetchRequestGroup toSingleGroupRequest(OffsetFetchRequestData request) {
    OffsetFetchRequestGroup group = new OffsetFetchRequestGroup().setGroupId(request.groupId());
    if (request.topics() == null) {
      return group.setTopics(null);
    }
    request
        .topics()
        .forEach(topic ->
            group
                .topics()
                .add(
                    new OffsetFetchRequestTopics()
                        .setName(topic.name())
                        .setPartitionIndexes(topic.partitionIndexes())));
    return group;
  }

  /** A group's committed offsets, and the partitions that an open transaction may change. */
  private record Committed(GroupsState state, String group, Set<TopicPartition> unstable) {
    OffsetFetchResponsePartitions responseFor(TopicIdPartition partition) {
      return unstable.contains(partition.topicPartition())
          ? unstable(partition.partition())
          : GroupReads.offset(state, group, partition)
              .map(offset -> offsetEntry(partition.partition(), offset))
              .orElseGet(() -> noOffsetEntry(partition.partition()));
    }

    private static OffsetFetchResponsePartitions unstable(int number) {
      return noOffsetEntry(number).setErrorCode(Errors.UNSTABLE_OFFSET_COMMIT.code());
    }
  }

  private static OffsetFetchResponseGroup fetchRequestedOffsets(
      Committed committed,
      OffsetFetchRequestGroup group,
      CommittedTopics topics,
      Predicate<String> mayDescribe) {
    OffsetFetchResponseGroup response = new OffsetFetchResponseGroup().setGroupId(group.groupId());
    for (OffsetFetchRequestTopics asked : group.topics()) {
      Optional<TopicImage> topic = topics.find(asked.name(), asked.topicId());
      OffsetFetchResponseTopics topicResponse =
          new OffsetFetchResponseTopics().setName(asked.name()).setTopicId(asked.topicId());
      Errors refusal = refusal(topic, asked, topics, mayDescribe);
      for (int number : asked.partitionIndexes()) {
        topicResponse
            .partitions()
            .add(
                refusal != Errors.NONE
                    ? noOffsetEntry(number).setErrorCode(refusal.code())
                    : topic
                        .map(known -> new TopicIdPartition(known.id(), number, known.name()))
                        .map(committed::responseFor)
                        .orElseGet(() -> noOffsetEntry(number)));
      }
      response.topics().add(topicResponse);
    }
    return response;
  }

  private static Errors refusal(
      Optional<TopicImage> topic,
      OffsetFetchRequestTopics asked,
      CommittedTopics topics,
      Predicate<String> mayDescribe) {
    if (topics.byId() && topic.isEmpty()) {
      return topics.unknownTopicError();
    }
    String name = topic.map(TopicImage::name).orElse(asked.name());
    return mayDescribe.test(name) ? Errors.NONE : Errors.TOPIC_AUTHORIZATION_FAILED;
  }

  private static OffsetFetchResponseGroup fetchAllOffsets(
      Committed committed, CommittedTopics topics, Access access) {
    Map<String, OffsetFetchResponseTopics> byName = new TreeMap<>();
    GroupReads.offsets(committed.state(), committed.group(), topics.image())
        .forEach((topic, offsets) -> {
          OffsetFetchResponseTopics topicResponse =
              new OffsetFetchResponseTopics().setName(topic.name()).setTopicId(topic.id());
          for (int number : offsets.keySet()) {
            TopicIdPartition id = new TopicIdPartition(topic.id(), number, topic.name());
            topicResponse.partitions().add(committed.responseFor(id));
          }
          if (AccessChecks.showsTopicInLoggedListing(access, topic.name())) {
            byName.put(topic.name(), topicResponse);
          }
        });
    return new OffsetFetchResponseGroup()
        .setGroupId(committed.group())
        .setTopics(List.copyOf(byName.values()));
  }

  private static OffsetFetchResponsePartitions offsetEntry(int number, CommittedOffset offset) {
    return new OffsetFetchResponsePartitions()
        .setPartitionIndex(number)
        .setCommittedOffset(offset.offset())
        .setCommittedLeaderEpoch(offset.leaderEpoch())
        .setMetadata(offset.metadata());
  }

  private static OffsetFetchResponsePartitions noOffsetEntry(int number) {
    return new OffsetFetchResponsePartitions()
        .setPartitionIndex(number)
        .setCommittedOffset(OffsetFetchResponse.INVALID_OFFSET)
        .setMetadata(OffsetFetchResponse.NO_METADATA);
  }
}
