package io.barnabas.conformance;

import static io.barnabas.conformance.Requests.error;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.conformance.Subject.Topic;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData.AcquiredRecords;
import org.apache.kafka.common.protocol.Errors;

/** The bodies of the requests of share groups, and what tests look at in the responses. */
final class ShareRequests {
  static final byte BATCH_OPTIMIZED = 0;
  static final byte RECORD_LIMIT = 1;

  private ShareRequests() {}

  /** An acknowledgement of a range, with one type for all offsets or one for each. */
  record Ack(long firstOffset, long lastOffset, List<Byte> types) {}

  static Ack ack(long firstOffset, long lastOffset, AcknowledgeType... types) {
    return new Ack(firstOffset, lastOffset, Stream.of(types).map(type -> type.id).toList());
  }

  /** A fetch that does not wait. It lacks the group, the member and the epoch. */
  static ShareFetchRequestData fetch(Topic topic, int partition, int maxRecords, Ack... acks) {
    var fetched = new ShareFetchRequestData.FetchPartition().setPartitionIndex(partition);
    for (Ack ack : acks) {
      fetched
          .acknowledgementBatches()
          .add(
              new ShareFetchRequestData.AcknowledgementBatch()
                  .setFirstOffset(ack.firstOffset())
                  .setLastOffset(ack.lastOffset())
                  .setAcknowledgeTypes(ack.types()));
    }
    var ofTopic = new ShareFetchRequestData.FetchTopic().setTopicId(topic.id());
    ofTopic.partitions().add(fetched);
    var request =
        new ShareFetchRequestData()
            .setMinBytes(1)
            .setMaxBytes(10_000_000)
            .setMaxRecords(maxRecords)
            .setBatchSize(maxRecords)
            .setShareAcquireMode(RECORD_LIMIT);
    request.topics().add(ofTopic);
    return request;
  }

  /** Acknowledgements in partition 0. They lack the group, the member and the epoch. */
  static ShareAcknowledgeRequestData acknowledge(Topic topic, Ack... acks) {
    var partition = new ShareAcknowledgeRequestData.AcknowledgePartition();
    for (Ack ack : acks) {
      partition
          .acknowledgementBatches()
          .add(
              new ShareAcknowledgeRequestData.AcknowledgementBatch()
                  .setFirstOffset(ack.firstOffset())
                  .setLastOffset(ack.lastOffset())
                  .setAcknowledgeTypes(ack.types()));
    }
    var ofTopic = new ShareAcknowledgeRequestData.AcknowledgeTopic().setTopicId(topic.id());
    ofTopic.partitions().add(partition);
    var request = new ShareAcknowledgeRequestData();
    request.topics().add(ofTopic);
    return request;
  }

  static ShareFetchResponseData.PartitionData only(ShareFetchResponseData response) {
    assertThat(error(response.errorCode())).isEqualTo(Errors.NONE);
    assertThat(response.responses()).hasSize(1);
    return response.responses().iterator().next().partitions().getFirst();
  }

  /** The ranges in a response, which must have no error. */
  static List<AcquiredRecords> acquired(ShareFetchResponseData response) {
    assertThat(error(response.errorCode())).isEqualTo(Errors.NONE);
    List<AcquiredRecords> ranges = new ArrayList<>();
    for (var topic : response.responses()) {
      for (var partition : topic.partitions()) {
        assertThat(error(partition.errorCode()))
            .as(partition.errorMessage())
            .isEqualTo(Errors.NONE);
        assertThat(error(partition.acknowledgeErrorCode())).isEqualTo(Errors.NONE);
        ranges.addAll(partition.acquiredRecords());
      }
    }
    return ranges;
  }

  static List<Long> offsets(List<AcquiredRecords> ranges) {
    return ranges.stream()
        .flatMap(range -> LongStream.rangeClosed(range.firstOffset(), range.lastOffset()).boxed())
        .toList();
  }

  /** Offsets with their delivery counts, as in "2#2 5-9#1". Adjoining ranges are merged. */
  static String text(List<AcquiredRecords> ranges) {
    List<AcquiredRecords> merged = new ArrayList<>();
    for (AcquiredRecords range : ranges) {
      if (!merged.isEmpty()
          && merged.getLast().lastOffset() + 1 == range.firstOffset()
          && merged.getLast().deliveryCount() == range.deliveryCount()) {
        merged.getLast().setLastOffset(range.lastOffset());
      } else {
        merged.add(range.duplicate());
      }
    }
    return merged.stream().map(ShareRequests::text).collect(Collectors.joining(" "));
  }

  private static String text(AcquiredRecords range) {
    String last = range.lastOffset() == range.firstOffset() ? "" : "-" + range.lastOffset();
    return range.firstOffset() + last + "#" + range.deliveryCount();
  }

  static AlterShareGroupOffsetsRequestData alterOffset(
      String group, String topic, int partition, long offset) {
    var changed =
        new AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestPartition()
            .setPartitionIndex(partition)
            .setStartOffset(offset);
    var request = new AlterShareGroupOffsetsRequestData().setGroupId(group);
    request
        .topics()
        .add(
            new AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic()
                .setTopicName(topic)
                .setPartitions(List.of(changed)));
    return request;
  }

  static DescribeShareGroupOffsetsRequestData describeOffset(String group, String topic) {
    var ofTopic =
        new DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestTopic()
            .setTopicName(topic)
            .setPartitions(List.of(0));
    return new DescribeShareGroupOffsetsRequestData()
        .setGroups(
            List.of(
                new DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup()
                    .setGroupId(group)
                    .setTopics(List.of(ofTopic))));
  }

  static DeleteShareGroupOffsetsRequestData deleteOffsets(String group, String topic) {
    return new DeleteShareGroupOffsetsRequestData()
        .setGroupId(group)
        .setTopics(
            List.of(
                new DeleteShareGroupOffsetsRequestData.DeleteShareGroupOffsetsRequestTopic()
                    .setTopicName(topic)));
  }
}
