package io.barnabas.server.api;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.TopicImage;
import io.barnabas.server.api.Change.Deed;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.protocol.Errors;

/**
 * Lists the {@link Changes} of a tool's offset commit.
 *
 * @param image has the names of topics that a request gives by id
 */
record OffsetResets(ClusterImage image) {
  Stream<Change> of(OffsetCommitRequestData commit, OffsetCommitResponseData answer) {
    Map<String, Map<Integer, Long>> asked = new HashMap<>();
    for (var topic : commit.topics()) {
      var offsets =
          asked.computeIfAbsent(name(topic.name(), topic.topicId()), _ -> new HashMap<>());
      topic
          .partitions()
          .forEach(each -> offsets.put(each.partitionIndex(), each.committedOffset()));
    }
    String group = "group " + Change.shortened(commit.groupId());
    return answer.topics().stream().flatMap(topic -> resets(group, topic, asked));
  }

  private Stream<Change> resets(
      String group,
      OffsetCommitResponseData.OffsetCommitResponseTopic topic,
      Map<String, Map<Integer, Long>> asked) {
    String name = name(topic.name(), topic.topicId());
    Map<Integer, Long> offsets = asked.getOrDefault(name, Map.of());
    return topic.partitions().stream()
        .map(
            each -> {
              Long offset = offsets.get(each.partitionIndex());
              String partition = Change.partition(name, each.partitionIndex());
              return new Change(
                  Deed.RESET_OFFSET,
                  group,
                  " for the " + partition + (offset == null ? "" : " to " + offset),
                  Errors.forCode(each.errorCode()));
            });
  }

  private String name(String given, Uuid id) {
    return given.isEmpty()
        ? image.topicById(id).map(TopicImage::name).orElse(id.toString())
        : given;
  }
}
