package io.barnabas.conformance;

import static io.barnabas.conformance.Requests.error;
import static io.barnabas.conformance.ShareRequests.ack;
import static org.apache.kafka.clients.consumer.AcknowledgeType.ACCEPT;
import static org.apache.kafka.clients.consumer.AcknowledgeType.REJECT;
import static org.apache.kafka.clients.consumer.AcknowledgeType.RELEASE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.conformance.Subject.Topic;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListGroupsOptions;
import org.apache.kafka.clients.admin.ShareGroupDescription;
import org.apache.kafka.clients.admin.ShareMemberDescription;
import org.apache.kafka.clients.admin.SharePartitionOffsetInfo;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/** The members of share groups, and what administrators see and change. */
@OnEverySubject
class ShareGroupsTest {
  private final Subject subject;

  ShareGroupsTest(Subject subject) {
    this.subject = subject;
  }

  private static ShareGroupDescription describe(WorkQueue queue) throws Exception {
    return queue
        .admin()
        .describeShareGroups(List.of(queue.group()))
        .all()
        .get()
        .values()
        .iterator()
        .next();
  }

  private static List<GroupListing> listed(WorkQueue queue, ListGroupsOptions options)
      throws Exception {
    return queue.admin().listGroups(options).all().get().stream()
        .filter(each -> each.groupId().equals(queue.group()))
        .toList();
  }

  private static void assertFails(Future<?> result, Errors expected) {
    assertThatThrownBy(result::get).hasCauseInstanceOf(expected.exception().getClass());
  }

  @Test
  void describedAndListed() throws Exception {
    try (WorkQueue queue = new WorkQueue(subject)) {
      assertThatThrownBy(() -> describe(queue)).hasCauseInstanceOf(GroupIdNotFoundException.class);
      RawShareMember one = queue.member();
      RawShareMember two = queue.member();
      ShareGroupDescription group = describe(queue);
      assertThat(group.groupState()).isEqualTo(GroupState.STABLE);
      assertThat(List.of(group.groupEpoch(), group.targetAssignmentEpoch()))
          .containsOnly(two.memberEpoch());
      assertThat(group.members())
          .allSatisfy(member -> {
            assertThat(member.clientId()).isEqualTo("conformance");
            assertThat(member.host()).isEqualTo("/127.0.0.1");
            assertThat(member.assignment().topicPartitions()).containsExactly(queue.partition());
          })
          .extracting(ShareMemberDescription::consumerId)
          .containsExactlyInAnyOrder(one.id(), two.id());
      assertThat(one.describe().assignorName()).isEqualTo("simple");
      assertThat(listed(queue, ListGroupsOptions.forShareGroups()))
          .containsExactly(
              new GroupListing(
                  queue.group(),
                  Optional.of(GroupType.SHARE),
                  "share",
                  Optional.of(GroupState.STABLE)));
      assertThat(listed(queue, ListGroupsOptions.forConsumerGroups())).isEmpty();
      one.leave();
      two.leave();
      assertThat(describe(queue).groupState()).isEqualTo(GroupState.EMPTY);
    }
  }

  @Test
  void aFencedMemberRejoinsWithEpochZero() throws Exception {
    try (WorkQueue queue = new WorkQueue(subject)) {
      queue.append(1);
      RawShareMember member = queue.member();
      assertThat(member.heartbeat(member.heartbeatRequest(member.memberEpoch() + 1)))
          .isEqualTo(Errors.FENCED_MEMBER_EPOCH);
      member.join();
      assertThat(describe(queue).members()).hasSize(1);
      assertThat(member.acquire(1)).isEqualTo("0#1");
    }
  }

  @Test
  void heartbeatsThatAreRefused() throws Exception {
    try (WorkQueue queue = new WorkQueue(subject)) {
      RawShareMember member = queue.stranger();
      member.awaitCoordinator();
      assertThat(member.heartbeat(member.heartbeatRequest(3))).isEqualTo(Errors.GROUP_ID_NOT_FOUND);
      for (var bad :
          List.of(
              member.heartbeatRequest(0).setGroupId(""),
              member.heartbeatRequest(0).setMemberId(""),
              member.heartbeatRequest(0).setRackId(""),
              member.heartbeatRequest(0).setSubscribedTopicNames(null),
              member.heartbeatRequest(0).setSubscribedTopicNames(List.of()),
              member.heartbeatRequest(-2))) {
        assertThat(member.heartbeat(bad)).as("%s", bad).isEqualTo(Errors.INVALID_REQUEST);
      }
      queue.member();
      assertThat(member.heartbeat(member.heartbeatRequest(3))).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
      assertThat(member.heartbeat(member.heartbeatRequest(-1))).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
      for (int i = 1; i < Subject.MAX_SHARE_GROUP_SIZE; i++) {
        queue.member();
      }
      assertThat(member.heartbeat(member.heartbeatRequest(0)))
          .isEqualTo(Errors.GROUP_MAX_SIZE_REACHED);
    }
  }

  @Test
  void aGroupIdBelongsToOneTypeOfGroup() throws Exception {
    try (WorkQueue queue = new WorkQueue(subject)) {
      RawShareMember member = queue.member();
      member.leave();
      Admin admin = queue.admin();
      var offsets = Map.of(queue.partition(), new OffsetAndMetadata(0));
      assertFails(
          admin.alterConsumerGroupOffsets(queue.group(), offsets).all(), Errors.GROUP_ID_NOT_FOUND);
      assertFails(
          admin.describeConsumerGroups(List.of(queue.group())).all(), Errors.GROUP_ID_NOT_FOUND);
      String classic = "classic-" + queue.group();
      admin.alterConsumerGroupOffsets(classic, offsets).all().get();
      assertThat(member.heartbeat(member.heartbeatRequest(0).setGroupId(classic)))
          .isEqualTo(Errors.GROUP_ID_NOT_FOUND);
      assertFails(admin.describeShareGroups(List.of(classic)).all(), Errors.GROUP_ID_NOT_FOUND);
    }
  }

  @Test
  void lagCountsUnfinishedRecords() throws Exception {
    try (WorkQueue queue = new WorkQueue(subject)) {
      queue.append(10);
      RawShareMember member = queue.member();
      assertThat(queue.offsets()).isEmpty();
      assertThat(member.acquire(6)).isEqualTo("0-5#1");
      member.acknowledge(ack(0, 1, ACCEPT));
      member.acknowledge(ack(3, 5, ACCEPT, RELEASE, REJECT));
      assertThat(queue.offsets())
          .contains(new SharePartitionOffsetInfo(2, Optional.of(0), Optional.of(6L)));
      var old = describeOffset(member, 0, queue.group(), queue.topic().name());
      assertThat(List.of(old.startOffset(), old.lag())).containsExactly(2L, -1L);
      queue.append(5);
      queue.awaitLag(11);
    }
  }

  private static DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponsePartition
      describeOffset(RawShareMember client, int version, String group, String topic)
          throws IOException {
    var described =
        client
            .call(
                version,
                ShareRequests.describeOffset(group, topic),
                DescribeShareGroupOffsetsResponseData.class)
            .groups()
            .getFirst();
    assertThat(error(described.errorCode())).isEqualTo(Errors.NONE);
    var partition = described.topics().getFirst().partitions().getFirst();
    assertThat(error(partition.errorCode())).isEqualTo(Errors.NONE);
    return partition;
  }

  /** A member that has accepted offsets 0 to 3 of five, and released the last. */
  private static RawShareMember afterSomeWork(WorkQueue queue) throws Exception {
    queue.append(5);
    RawShareMember member = queue.member();
    assertThat(member.acquire(5)).isEqualTo("0-4#1");
    member.acknowledge(ack(0, 4, ACCEPT, ACCEPT, ACCEPT, ACCEPT, RELEASE));
    return member;
  }

  /** Kafka's leader keeps the old state until the connection of the member that left has ended. */
  private RawShareMember successorOf(RawShareMember left, WorkQueue queue) throws Exception {
    if (!subject.isBarnabas()) {
      left.close();
    }
    return queue.member();
  }

  @Test
  void offsetsOfAnEmptyGroupAreAltered() throws Exception {
    try (WorkQueue queue = new WorkQueue(subject)) {
      RawShareMember member = afterSomeWork(queue);
      var offsets = Map.of(queue.partition(), 2L);
      assertFails(
          queue.admin().alterShareGroupOffsets(queue.group(), offsets).all(),
          Errors.NON_EMPTY_GROUP);
      member.leave();
      queue.admin().alterShareGroupOffsets(queue.group(), offsets).all().get();
      assertThat(queue.offsets().orElseThrow().startOffset()).isEqualTo(2);
      queue.awaitLag(3);
      assertThat(successorOf(member, queue).acquire(3)).isEqualTo("2-4#1");
    }
  }

  @Test
  void offsetsOfAnEmptyGroupAreDeleted() throws Exception {
    try (WorkQueue queue = new WorkQueue(subject)) {
      Set<String> topics = Set.of(queue.topic().name());
      assertFails(
          queue.admin().deleteShareGroupOffsets(queue.group(), topics).all(),
          Errors.GROUP_ID_NOT_FOUND);
      RawShareMember member = afterSomeWork(queue);
      assertFails(
          queue.admin().deleteShareGroupOffsets(queue.group(), topics).all(),
          Errors.NON_EMPTY_GROUP);
      member.leave();
      queue.admin().deleteShareGroupOffsets(queue.group(), topics).all().get();
      assertThat(queue.offsets()).isEmpty();
      assertThat(successorOf(member, queue).acquire(5)).isEqualTo("0-4#1");
    }
  }

  @Test
  void anEmptyGroupIsDeletedWithItsState() throws Exception {
    try (WorkQueue queue = new WorkQueue(subject)) {
      RawShareMember member = afterSomeWork(queue);
      List<String> group = List.of(queue.group());
      assertFails(queue.admin().deleteShareGroups(group).all(), Errors.NON_EMPTY_GROUP);
      member.leave();
      queue.admin().deleteShareGroups(group).all().get();
      assertThat(listed(queue, new ListGroupsOptions())).isEmpty();
      assertFails(queue.admin().deleteShareGroups(group).all(), Errors.GROUP_ID_NOT_FOUND);
      assertThat(describeOffset(member, 1, queue.group(), queue.topic().name()).startOffset())
          .isEqualTo(-1);
      assertThat(successorOf(member, queue).acquire(5)).isEqualTo("0-4#1");
    }
  }

  @Test
  void offsetsOfUnknownTopicsAndPartitions() throws Exception {
    try (WorkQueue queue = new WorkQueue(subject)) {
      RawShareMember member = queue.member();
      member.leave();
      String unknown = subject.newTopicName();
      assertThat(describeOffset(member, 1, queue.group(), unknown).startOffset()).isEqualTo(-1);
      for (String topic : List.of(unknown, queue.topic().name())) {
        var altered =
            member.call(
                0,
                ShareRequests.alterOffset(queue.group(), topic, 7, 0),
                AlterShareGroupOffsetsResponseData.class);
        assertThat(error(altered.responses().find(topic).partitions().getFirst().errorCode()))
            .isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
      }
      for (String topic : List.of(unknown, subject.newTopic(1, Map.of()).name())) {
        var deleted =
            member.call(
                0,
                ShareRequests.deleteOffsets(queue.group(), topic),
                DeleteShareGroupOffsetsResponseData.class);
        assertThat(error(deleted.responses().getFirst().errorCode()))
            .isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
      }
    }
  }

  @Test
  void offsetsAreSetBeforeAGroupWithColonsExists() throws Exception {
    Topic topic = subject.newTopic(1, Map.of());
    subject.append(topic, "a", "b", "c");
    String group = "team:" + topic.name() + ":7";
    try (Admin admin = subject.admin();
        RawShareMember member = new RawShareMember(subject.connect(), group, topic)) {
      admin
          .alterShareGroupOffsets(group, Map.of(new TopicPartition(topic.name(), 0), 1L))
          .all()
          .get();
      assertThat(member.describe().groupState()).isEqualTo("Empty");
      member.join();
      assertThat(member.acquire(2)).isEqualTo("1-2#1");
      member.acknowledge(ack(1, 2, ACCEPT));
      assertThat(describeOffset(member, 1, group, topic.name()).lag()).isZero();
    }
  }
}
