package io.barnabas.admin.groups;

import io.barnabas.admin.client.Answers;
import io.barnabas.admin.client.NodeClient;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.topics.LedPartitions;
import io.barnabas.admin.topics.PartitionOffsets;
import io.barnabas.admin.transactions.TransactionSummary;
import io.barnabas.reports.groups.GroupQuery;
import io.barnabas.reports.groups.GroupReport;
import io.barnabas.reports.groups.LagSample;
import io.barnabas.reports.groups.LagTrend;
import io.barnabas.reports.groups.RecordTimesQuery;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.MemberDescription;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/** Joins the responses of a group's coordinator and of its partitions' leaders to a view. */
final class GroupReader {
  private final Admin admin;
  private final Reports reports;
  private final ConsumerGroupDescription group;
  private final Answers<GroupReport> answers;
  private final Map<TopicPartition, Long> committed;
  private final UnreadRecords unread;
  private final Map<TopicPartition, String> owners = new HashMap<>();
  private final Map<TopicPartition, GroupReport.Commit> commits = new HashMap<>();
  private final Map<String, GroupReport.Member> reported = new HashMap<>();

  /** Asks for the offsets, the coordinator's report and the ends of the partitions. */
  GroupReader(Admin admin, NodeClient client, Reports reports, ConsumerGroupDescription group) {
    this.admin = admin;
    this.reports = reports;
    this.group = group;
    for (MemberDescription member : group.members()) {
      member.assignment().topicPartitions().forEach(id -> owners.put(id, member.consumerId()));
    }
    Map<TopicPartition, OffsetAndMetadata> offsets = GroupView.answers(admin, group.groupId());
    committed = GroupView.offsets(offsets);
    answers = reports.ask(group.coordinator().id(), new GroupQuery(group.groupId()));
    // Some clients commit a negative offset. Kafka's client then reports the partition without one.
    Set<TopicPartition> known = new HashSet<>(offsets.keySet());
    known.addAll(owners.keySet());
    Set<String> topics = new HashSet<>();
    known.forEach(id -> topics.add(id.topic()));
    for (GroupReport report : answers.byNode().values()) {
      topics.addAll(report.topics());
      report.members().forEach(member -> reported.put(member.id(), member));
      for (GroupReport.Commit commit : report.commits()) {
        commits.put(new TopicPartition(commit.topic(), commit.partition()), commit);
        topics.add(commit.topic());
      }
    }
    unread = UnreadRecords.read(admin, client, known, topics, committed);
  }

  GroupView view() {
    Map<TopicPartition, Long> agesMs = agesMs();
    List<GroupView.Partition> partitions =
        unread.partitions().stream()
            .sorted(PartitionOffsets.ORDER)
            .map(id -> partition(id, agesMs))
            .toList();
    Optional<GroupReport> report = answers.first();
    List<LagSample> samples = report.map(GroupReport::samples).orElse(List.of());
    LedPartitions mayBeHeld = unread.readable().only(id -> unreadIn(id) > 0);
    return new GroupView(
        group.groupId(),
        group.type(),
        group.groupState(),
        group.partitionAssignor(),
        group.coordinator().id(),
        committed.keySet().stream().mapToLong(this::unreadIn).sum(),
        group.members().stream()
            .map(this::member)
            .sorted(Comparator.comparing(GroupView.Member::member))
            .toList(),
        unread.partitions().stream()
            .filter(id -> !committed.containsKey(id))
            .mapToLong(this::unreadIn)
            .sum(),
        partitions,
        report.map(GroupReport::generation).orElse(OptionalInt.empty()),
        partitions.stream().flatMapToLong(each -> each.lagMs().stream()).max(),
        LagTrend.of(samples),
        samples.stream().map(each -> new GroupView.Sample(each.timeMs(), each.lag())).toList(),
        TransactionSummary.holdingUp(admin, mayBeHeld),
        GroupRebalance.of(group.groupId(), report.map(GroupReport::events).orElse(List.of())),
        answers.missing(),
        report);
  }

  private long unreadIn(TopicPartition id) {
    return unread.count(id, committed).orElse(0);
  }

  private GroupView.Partition partition(TopicPartition id, Map<TopicPartition, Long> agesMs) {
    OptionalLong lag =
        committed.containsKey(id) ? unread.count(id, committed) : OptionalLong.empty();
    GroupReport.Commit commit = commits.get(id);
    return new GroupView.Partition(
        id,
        PartitionOffsets.of(id, committed),
        PartitionOffsets.of(id, unread.ends()),
        lag,
        Optional.ofNullable(owners.get(id)),
        PartitionOffsets.of(id, unread.starts()),
        lag.equals(OptionalLong.of(0)) ? lag : PartitionOffsets.of(id, agesMs),
        lastCommitMs(id),
        commit != null && commit.pendingSinceMs().isPresent());
  }

  private OptionalLong lastCommitMs(TopicPartition id) {
    GroupReport.Commit commit = commits.get(id);
    return commit == null ? OptionalLong.empty() : commit.timeMs();
  }

  private GroupView.Member member(MemberDescription member) {
    List<TopicPartition> owns =
        member.assignment().topicPartitions().stream().sorted(PartitionOffsets.ORDER).toList();
    Optional<GroupReport.Member> more = Optional.ofNullable(reported.get(member.consumerId()));
    return new GroupView.Member(
        member.consumerId(),
        member.groupInstanceId(),
        member.clientId(),
        // Kafka's brokers put a slash before the host.
        member.host().replaceFirst("^/", ""),
        member.memberEpoch(),
        owns,
        more.map(GroupReport.Member::lastHeartbeatMs).orElse(OptionalLong.empty()),
        owns.stream().flatMapToLong(id -> lastCommitMs(id).stream()).max(),
        more.flatMap(GroupReport.Member::awaited));
  }

  /** The age of the first unread record, in the partitions with the most lag. */
  private Map<TopicPartition, Long> agesMs() {
    Map<String, Map<Integer, Long>> offsets = new HashMap<>();
    committed.keySet().stream()
        .filter(id -> unreadIn(id) > 0)
        .sorted(Comparator.comparingLong(this::unreadIn).reversed())
        .limit(RecordTimesQuery.MAX_PARTITIONS)
        .forEach(
            id ->
                offsets
                    .computeIfAbsent(id.topic(), _ -> new HashMap<>())
                    .put(id.partition(), unread.next(id, committed)));
    Map<TopicPartition, Long> agesMs = new HashMap<>();
    if (!offsets.isEmpty()) {
      for (RecordTimesQuery.Report leader :
          reports.askAll(new RecordTimesQuery(offsets)).byNode().values()) {
        for (var topic : leader.timestampsMs().entrySet()) {
          topic
              .getValue()
              .forEach(
                  (number, ms) ->
                      agesMs.put(
                          new TopicPartition(topic.getKey(), number),
                          Math.max(0, leader.timeMs() - ms)));
        }
      }
    }
    return agesMs;
  }
}
