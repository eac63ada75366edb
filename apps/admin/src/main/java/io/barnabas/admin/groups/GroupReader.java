package io.barnabas.admin.groups;

import io.barnabas.admin.client.MissingNode;
import io.barnabas.admin.client.NodeClient;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.client.Responses;
import io.barnabas.admin.queues.DeadLetterTopic;
import io.barnabas.admin.queues.QueueProgress;
import io.barnabas.admin.queues.QueueView;
import io.barnabas.admin.topics.LedPartitions;
import io.barnabas.admin.topics.PartitionOffsets;
import io.barnabas.admin.transactions.TransactionSummary;
import io.barnabas.reports.groups.GroupQuery;
import io.barnabas.reports.groups.GroupReport;
import io.barnabas.reports.groups.LagSample;
import io.barnabas.reports.groups.LagTrend;
import io.barnabas.reports.groups.RecordTimesQuery;
import io.barnabas.reports.queues.QueuePartition;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.MemberDescription;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;

/** Joins the responses of a group's coordinator and of its partitions' leaders to a view. */
final class GroupReader {
  private final Admin admin;
  private final Reports reports;
  private final ConsumerGroupDescription group;
  private final Responses<GroupReport> responses;
  private final Map<TopicPartition, Long> committed;
  private final UnreadRecords unread;
  private final Optional<QueueProgress> queue;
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
    Map<TopicPartition, Long> before;
    Set<TopicPartition> known = new HashSet<>(owners.keySet());
    if (group.type() == GroupType.SHARE) {
      QueueProgress progress = QueueProgress.read(admin, reports, group.groupId());
      queue = Optional.of(progress);
      before = progress.offsets().starts();
      known.addAll(progress.offsets().partitions());
    } else {
      queue = Optional.empty();
      Map<TopicPartition, OffsetAndMetadata> offsets = GroupView.commits(admin, group.groupId());
      before = GroupView.offsets(offsets);
      // Some clients commit a negative offset. Kafka's client reports such a partition without one.
      known.addAll(offsets.keySet());
    }
    responses = reports.ask(group.coordinator().id(), new GroupQuery(group.groupId()));
    Set<String> topics = new HashSet<>();
    known.forEach(id -> topics.add(id.topic()));
    for (GroupReport report : responses.byNode().values()) {
      topics.addAll(report.topics());
      report.members().forEach(member -> reported.put(member.id(), member));
      for (GroupReport.Commit commit : report.commits()) {
        commits.put(new TopicPartition(commit.topic(), commit.partition()), commit);
        topics.add(commit.topic());
      }
    }
    unread = UnreadRecords.read(admin, client, known, topics, before);
    committed = queue.isPresent() ? before : rereadOffsetsBelowLogStart(before);
  }

  /**
   * Returns the committed offsets, and reads again those that are below the log start offset. Kafka
   * Streams deletes records after committing them, so an offset that was read a moment earlier can
   * falsely appear out of range.
   */
  private Map<TopicPartition, Long> rereadOffsetsBelowLogStart(Map<TopicPartition, Long> before) {
    List<TopicPartition> overtaken =
        before.keySet().stream()
            .filter(id ->
                PartitionOffsets.of(id, before).orElseThrow()
                    < unread.starts().getOrDefault(id, 0L))
            .toList();
    if (overtaken.isEmpty()) {
      return before;
    }
    Map<TopicPartition, Long> now = GroupView.offsets(GroupView.commits(admin, group.groupId()));
    Map<TopicPartition, Long> offsets = new HashMap<>(before);
    for (TopicPartition id : overtaken) {
      long end = unread.ends().getOrDefault(id, Long.MAX_VALUE);
      PartitionOffsets.of(id, now).ifPresent(offset -> offsets.put(id, Math.min(offset, end)));
    }
    return offsets;
  }

  GroupView view() {
    Map<TopicPartition, Long> agesMs = agesMs();
    List<GroupView.Partition> partitions =
        unread.partitions().stream()
            .sorted(PartitionOffsets.ORDER)
            .map(id -> partition(id, agesMs))
            .toList();
    Optional<GroupReport> report = responses.first();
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
        missing(),
        queue.map(progress -> queueView(progress, partitions)),
        report);
  }

  private List<MissingNode> missing() {
    Map<Integer, MissingNode> byNode = new TreeMap<>();
    queue.ifPresent(progress -> progress.missing().forEach(each -> byNode.put(each.node(), each)));
    responses.missing().forEach(each -> byNode.put(each.node(), each));
    return List.copyOf(byNode.values());
  }

  private QueueView queueView(QueueProgress progress, List<GroupView.Partition> partitions) {
    // A request without this operation would be refused, and audited as a refusal.
    Set<AclOperation> allowed = group.authorizedOperations();
    boolean seesSettings = allowed != null && allowed.contains(AclOperation.DESCRIBE_CONFIGS);
    Optional<String> topic =
        seesSettings ? DeadLetterTopic.of(admin, group.groupId()) : Optional.empty();
    return QueueView.of(
        partitions.stream().map(each -> queuePartition(progress, each)).toList(),
        topic,
        progress.isComplete(),
        topic
            .map(it -> DeadLetterTopic.countWaiting(admin, group.groupId(), it))
            .orElse(OptionalLong.empty()));
  }

  private QueueView.Partition queuePartition(
      QueueProgress progress, GroupView.Partition partition) {
    Optional<QueuePartition> loaded = Optional.ofNullable(progress.loaded().get(partition.id()));
    int taken = loaded.map(it -> it.inFlight() + it.pendingDeadLetters()).orElse(0);
    boolean hasOldest = partition.lag().orElse(0) > 0;
    return new QueueView.Partition(
        partition.id(),
        partition.lag().stream().map(lag -> Math.max(0, lag - taken)).findFirst(),
        hasOldest
            ? OptionalLong.of(unread.firstUnreadOffset(partition.id(), committed))
            : OptionalLong.empty(),
        hasOldest ? partition.lagMs() : OptionalLong.empty(),
        loaded);
  }

  private long unreadIn(TopicPartition id) {
    long count = unread.count(id, committed).orElse(0);
    return queue.map(progress -> progress.offsets().unfinished(id, count)).orElse(count);
  }

  private GroupView.Partition partition(TopicPartition id, Map<TopicPartition, Long> agesMs) {
    OptionalLong lag =
        committed.containsKey(id) && unread.ends().containsKey(id)
            ? OptionalLong.of(unreadIn(id))
            : OptionalLong.empty();
    GroupReport.Commit commit = commits.get(id);
    return new GroupView.Partition(
        id,
        PartitionOffsets.of(id, committed),
        PartitionOffsets.of(id, unread.ends()),
        lag,
        Optional.ofNullable(owners.get(id)).filter(_ -> queue.isEmpty()),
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

  /** Returns the age of the first unread record for each of the partitions with the most lag. */
  private Map<TopicPartition, Long> agesMs() {
    Map<String, Map<Integer, Long>> offsets = new HashMap<>();
    committed.keySet().stream()
        .filter(id -> unreadIn(id) > 0)
        .sorted(Comparator.comparingLong(this::unreadIn).reversed())
        .limit(RecordTimesQuery.MAX_PARTITIONS)
        .forEach(id ->
            offsets
                .computeIfAbsent(id.topic(), _ -> new HashMap<>())
                .put(id.partition(), unread.firstUnreadOffset(id, committed)));
    Map<TopicPartition, Long> agesMs = new HashMap<>();
    if (!offsets.isEmpty()) {
      for (RecordTimesQuery.Report leader :
          reports.askAll(new RecordTimesQuery(offsets)).byNode().values()) {
        for (var topic : leader.timestampsMs().entrySet()) {
          topic
              .getValue()
              .forEach((number, ms) ->
                  agesMs.put(
                      new TopicPartition(topic.getKey(), number),
                      Math.max(0, leader.timeMs() - ms)));
        }
      }
    }
    return agesMs;
  }
}
