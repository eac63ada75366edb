package io.barnabas.conformance;

import static io.barnabas.conformance.ShareRequests.ack;
import static org.apache.kafka.clients.consumer.AcknowledgeType.ACCEPT;
import static org.apache.kafka.clients.consumer.AcknowledgeType.REJECT;
import static org.apache.kafka.clients.consumer.AcknowledgeType.RELEASE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.barnabas.conformance.Subject.Topic;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecordSerde;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordSerde;
import org.apache.kafka.coordinator.group.generated.ShareGroupCurrentMemberAssignmentValue;
import org.apache.kafka.coordinator.group.generated.ShareGroupMemberMetadataValue;
import org.apache.kafka.coordinator.group.generated.ShareGroupMetadataValue;
import org.apache.kafka.coordinator.group.generated.ShareGroupStatePartitionMetadataValue;
import org.apache.kafka.coordinator.group.generated.ShareGroupTargetAssignmentMemberValue;
import org.apache.kafka.coordinator.group.generated.ShareGroupTargetAssignmentMetadataValue;
import org.apache.kafka.coordinator.share.ShareCoordinatorRecordSerde;
import org.apache.kafka.coordinator.share.generated.ShareSnapshotKey;
import org.apache.kafka.coordinator.share.generated.ShareSnapshotValue;
import org.apache.kafka.coordinator.share.generated.ShareUpdateValue;
import org.junit.jupiter.api.Test;

/**
 * The records of share groups in the internal topics, as Apache Kafka's coordinators decode them.
 */
@OnEverySubject
class ShareRecordsTest {
  /** Barnabas's history of a group. Kafka skips the types that it does not know. */
  private static final short HISTORY_KEY_TYPE = 10_000;

  private final Subject subject;

  ShareRecordsTest(Subject subject) {
    this.subject = subject;
  }

  private List<CoordinatorRecord> decoded(
      WorkQueue queue, String name, CoordinatorRecordSerde serde) throws Exception {
    TopicDescription topic =
        queue
            .admin()
            .describeTopics(List.of(name))
            .allTopicNames()
            .get()
            .values()
            .iterator()
            .next();
    assertThat(topic.isInternal()).isTrue();
    List<CoordinatorRecord> records = new ArrayList<>();
    for (int partition = 0; partition < topic.partitions().size(); partition++) {
      for (Record record : subject.records(new Topic(name, topic.topicId()), partition)) {
        if (record.key().getShort() != HISTORY_KEY_TYPE
            && StandardCharsets.ISO_8859_1
                .decode(record.key())
                .toString()
                .contains(queue.group())) {
          records.add(serde.deserialize(record.key(), record.value()));
        }
      }
    }
    return records;
  }

  private static <T> T last(List<CoordinatorRecord> records, Class<T> type) {
    return records.stream()
        .filter(record -> record.value() != null)
        .map(record -> record.value().message())
        .filter(type::isInstance)
        .map(type::cast)
        .toList()
        .getLast();
  }

  @Test
  void theStateOfASharePartition() throws Exception {
    // A back-off adds a tagged field that Kafka does not know.
    String[] settings =
        subject.isBarnabas() ? new String[] {"share.release.backoff.mode=fixed"} : new String[0];
    try (WorkQueue queue = new WorkQueue(subject, settings)) {
      queue.append(10);
      queue
          .admin()
          .alterShareGroupOffsets(queue.group(), Map.of(queue.partition(), 2L))
          .all()
          .get();
      RawShareMember member = queue.member();
      assertThat(member.acquire(4)).isEqualTo("2-5#1");
      member.acknowledge(ack(3, 5, ACCEPT, RELEASE, REJECT));
      var serde = new ShareCoordinatorRecordSerde();
      var records = decoded(queue, "__share_group_state", serde);
      var key = new ShareSnapshotKey().setGroupId(queue.group()).setTopicId(queue.topic().id());
      assertThat(records.getFirst().key()).isEqualTo(key);
      ShareSnapshotValue snapshot = last(records, ShareSnapshotValue.class);
      assertThat(snapshot.startOffset()).isEqualTo(2);
      assertThat(snapshot.writeTimestamp()).isPositive();
      ShareUpdateValue update = last(records, ShareUpdateValue.class);
      assertThat(update.snapshotEpoch()).isEqualTo(snapshot.snapshotEpoch());
      assertThat(update.deliveryCompleteCount()).isEqualTo(2);
      assertThat(update.stateBatches())
          .map(each ->
              "%s-%s#%s state %s"
                  .formatted(
                      each.firstOffset(),
                      each.lastOffset(),
                      each.deliveryCount(),
                      each.deliveryState()))
          .containsExactly("3-3#1 state 2", "4-4#1 state 0", "5-5#1 state 4");
      member.leave();
      queue.admin().deleteShareGroups(List.of(queue.group())).all().get();
      assertThat(decoded(queue, "__share_group_state", serde).getLast())
          .isEqualTo(CoordinatorRecord.tombstone(key));
    }
  }

  @Test
  void theGroupAndItsMember() throws Exception {
    try (WorkQueue queue = new WorkQueue(subject)) {
      RawShareMember member = queue.member();
      var serde = new GroupCoordinatorRecordSerde();
      var records = decoded(queue, "__consumer_offsets", serde);
      var metadata = last(records, ShareGroupMemberMetadataValue.class);
      assertThat(metadata.clientId()).isEqualTo("conformance");
      assertThat(metadata.subscribedTopicNames()).containsExactly(queue.topic().name());
      var current = last(records, ShareGroupCurrentMemberAssignmentValue.class);
      assertThat(
              List.of(
                  current.memberEpoch(),
                  last(records, ShareGroupMetadataValue.class).epoch(),
                  last(records, ShareGroupTargetAssignmentMetadataValue.class).assignmentEpoch()))
          .containsOnly(member.memberEpoch());
      var partitions = tuple(queue.topic().id(), List.of(0));
      assertThat(current.assignedPartitions())
          .map(each -> tuple(each.topicId(), each.partitions()))
          .containsExactly(partitions);
      assertThat(last(records, ShareGroupTargetAssignmentMemberValue.class).topicPartitions())
          .map(each -> tuple(each.topicId(), each.partitions()))
          .containsExactly(partitions);
      assertThat(last(records, ShareGroupStatePartitionMetadataValue.class).initializedTopics())
          .map(each -> tuple(each.topicId(), each.partitions()))
          .containsExactly(partitions);
      member.leave();
      queue.admin().deleteShareGroups(List.of(queue.group())).all().get();
      Map<ApiMessage, CoordinatorRecord> compacted = new HashMap<>();
      decoded(queue, "__consumer_offsets", serde)
          .forEach(record -> compacted.put(record.key(), record));
      assertThat(compacted.values()).hasSize(6).allMatch(record -> record.value() == null);
    }
  }
}
