package io.barnabas.groups;

import io.barnabas.api.audit.Auditor;
import io.barnabas.api.audit.Change;
import io.barnabas.api.audit.Change.Deed;
import io.barnabas.groups.offset.ResetResponse;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.TopicImage;
import io.barnabas.net.Call;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/** Lists deleted groups, and offsets that tools have deleted or reset, for the audit. */
final class GroupChanges implements Auditor {
  /**
   * Excludes offset commits by group members from the audit, because they are routine traffic and
   * not administrative changes.
   */
  @Override
  public boolean covers(ApiMessage request, Call call) {
    return !(request instanceof OffsetCommitRequestData commit) || commit.memberId().isEmpty();
  }

  @Override
  public Stream<Change> changes(ApiMessage request, ApiMessage response, ClusterImage before) {
    return switch (response) {
      case DeleteGroupsResponseData it ->
          it.results().stream()
              .map(each -> new Change(Deed.DELETE, "group " + each.groupId(), each.errorCode()));
      case OffsetDeleteResponseData it -> offsetDeletions((OffsetDeleteRequestData) request, it);
      case ResetResponse it -> offsetResets(before, (OffsetCommitRequestData) request, it);
      default -> Stream.empty();
    };
  }

  private static Stream<Change> offsetDeletions(
      OffsetDeleteRequestData request, OffsetDeleteResponseData response) {
    String group = "group " + Change.shortened(request.groupId());
    if (response.errorCode() != Errors.NONE.code()) {
      return Stream.of(new Change(Deed.DELETE_OFFSET, group, response.errorCode()));
    }
    return response.topics().stream()
        .flatMap(topic ->
            topic.partitions().stream()
                .map(each ->
                    new Change(
                        Deed.DELETE_OFFSET,
                        group,
                        " for the " + Change.partition(topic.name(), each.partitionIndex()),
                        Errors.forCode(each.errorCode()))));
  }

  private static Stream<Change> offsetResets(
      ClusterImage image, OffsetCommitRequestData commit, OffsetCommitResponseData response) {
    Map<String, Map<Integer, Long>> asked = new HashMap<>();
    for (var topic : commit.topics()) {
      var offsets =
          asked.computeIfAbsent(
              topicName(image, topic.name(), topic.topicId()), _ -> new HashMap<>());
      topic
          .partitions()
          .forEach(each -> offsets.put(each.partitionIndex(), each.committedOffset()));
    }
    String group = "group " + Change.shortened(commit.groupId());
    return response.topics().stream().flatMap(topic -> offsetResets(image, group, topic, asked));
  }

  private static Stream<Change> offsetResets(
      ClusterImage image,
      String group,
      OffsetCommitResponseData.OffsetCommitResponseTopic topic,
      Map<String, Map<Integer, Long>> asked) {
    String name = topicName(image, topic.name(), topic.topicId());
    Map<Integer, Long> offsets = asked.getOrDefault(name, Map.of());
    return topic.partitions().stream()
        .map(each -> {
          Long offset = offsets.get(each.partitionIndex());
          String partition = Change.partition(name, each.partitionIndex());
          return new Change(
              Deed.RESET_OFFSET,
              group,
              " for the " + partition + (offset == null ? "" : " to " + offset),
              Errors.forCode(each.errorCode()));
        });
  }

  private static String topicName(ClusterImage image, String given, Uuid id) {
    return given.isEmpty()
        ? image.topicById(id).map(TopicImage::name).orElse(id.toString())
        : given;
  }
}
