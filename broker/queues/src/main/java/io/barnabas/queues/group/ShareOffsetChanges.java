package io.barnabas.queues.group;

import io.barnabas.api.audit.Auditor;
import io.barnabas.api.audit.Change;
import io.barnabas.api.audit.Change.Deed;
import io.barnabas.metadata.ClusterImage;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/** Lists the offsets of share groups that were reset or deleted, for the audit. */
final class ShareOffsetChanges implements Auditor {
  @Override
  public Stream<Change> changes(ApiMessage request, ApiMessage response, ClusterImage before) {
    return switch (response) {
      case AlterShareGroupOffsetsResponseData it ->
          resets((AlterShareGroupOffsetsRequestData) request, it);
      case DeleteShareGroupOffsetsResponseData it ->
          deletions((DeleteShareGroupOffsetsRequestData) request, it);
      default -> Stream.empty();
    };
  }

  /**
   * Lists the offset resets of an AlterShareGroupOffsets request for the audit. It matches request
   * and response entries by position, because both have the same order, including duplicates.
   */
  private static Stream<Change> resets(
      AlterShareGroupOffsetsRequestData request, AlterShareGroupOffsetsResponseData response) {
    String group = "group " + Change.shortened(request.groupId());
    if (response.errorCode() != Errors.NONE.code()) {
      return Stream.of(new Change(Deed.RESET_OFFSET, group, response.errorCode()));
    }
    var asked = List.copyOf(request.topics());
    var results = List.copyOf(response.responses());
    return IntStream.range(0, results.size())
        .boxed()
        .flatMap(i -> resets(group, asked.get(i), results.get(i)));
  }

  private static Stream<Change> resets(
      String group,
      AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic topic,
      AlterShareGroupOffsetsResponseData.AlterShareGroupOffsetsResponseTopic result) {
    return IntStream.range(0, result.partitions().size())
        .mapToObj(i -> {
          var asked = topic.partitions().get(i);
          String partition = Change.partition(topic.topicName(), asked.partitionIndex());
          return new Change(
              Deed.RESET_OFFSET,
              group,
              " for the " + partition + " to " + asked.startOffset(),
              Errors.forCode(result.partitions().get(i).errorCode()));
        });
  }

  private static Stream<Change> deletions(
      DeleteShareGroupOffsetsRequestData request, DeleteShareGroupOffsetsResponseData response) {
    String group = "group " + Change.shortened(request.groupId());
    if (response.errorCode() != Errors.NONE.code()) {
      return Stream.of(new Change(Deed.DELETE_OFFSET, group, response.errorCode()));
    }
    return response.responses().stream()
        .map(it ->
            new Change(
                Deed.DELETE_OFFSET,
                group,
                " for the topic " + Change.shortened(it.topicName()),
                Errors.forCode(it.errorCode())));
  }
}
