package io.barnabas.diagnostics;

import io.barnabas.api.AccessChecks;
import io.barnabas.log.LogDirectory;
import io.barnabas.log.LogView;
import io.barnabas.log.recovery.ReplicaLog;
import io.barnabas.log.segment.LogCondition;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord.BrokerImage;
import io.barnabas.metadata.MirrorTopic;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.RemoteSegmentsTopic;
import io.barnabas.metadata.TopicImage;
import io.barnabas.metadata.partition.Elections;
import io.barnabas.metadata.recovery.ReplicaHealth;
import io.barnabas.net.Access;
import io.barnabas.net.Call;
import io.barnabas.replica.Replica;
import io.barnabas.replica.isr.FollowerPosition;
import io.barnabas.replica.isr.LogBounds;
import io.barnabas.replica.isr.Role;
import io.barnabas.reports.Query;
import io.barnabas.reports.json.Json;
import io.barnabas.reports.node.Rates;
import io.barnabas.reports.replicas.PartitionRetention;
import io.barnabas.reports.replicas.PartitionsQuery;
import io.barnabas.reports.replicas.PartitionsReport;
import io.barnabas.reports.replicas.RecoveryWait;
import io.barnabas.reports.replicas.ReplicaReport;
import io.barnabas.reports.replicas.RetentionQuery;
import io.barnabas.reports.replicas.RetentionReport;
import io.barnabas.reports.replicas.TopicReport;
import io.barnabas.reports.replicas.TopicsQuery;
import io.barnabas.reports.replicas.TopicsReport;
import io.barnabas.settings.LiveSettings;
import io.barnabas.world.Clock;
import io.barnabas.world.Printable;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/** Serves the queries about topics and partitions, from memory. Thread-safe. */
record TopicReports(
    Clock clock,
    LiveSettings settings,
    Supplier<ClusterImage> images,
    NodeStorage storage,
    RecentTraffic traffic) {
  /**
   * The maximum JSON size of a report's list of partitions, which leaves space for the report's
   * other fields.
   */
  private static final int MAX_LIST_BYTES = Query.MAX_REPORT_BYTES - (16 << 10);

  /**
   * The maximum number of topics in one report. So many always fit, even with the longest names, so
   * the reports of all nodes end at the same topic.
   */
  private static final int MAX_TOPICS = 3_000;

  private static final int MAX_RETENTIONS = 200;
  private static final int MAX_REASON_LENGTH = 500;

  /**
   * If a disk call has been pending for this long, a report does not wait for a replica's lock,
   * whose holder may be blocked on that disk.
   */
  private static final long SLOW_DISK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private record Selected(TopicImage topic, int number, PartitionImage partition) {}

  TopicsReport topics(TopicsQuery query, Call call) {
    ClusterImage image = images.get();
    TopicHealth health = new TopicHealth(image, settings);
    String part = query.contains().toLowerCase(Locale.ROOT);
    List<TopicImage> selected =
        visibleTopics(image, call.access())
            .filter(topic -> topic.name().compareTo(query.after()) > 0)
            .filter(topic -> topic.name().toLowerCase(Locale.ROOT).contains(part))
            .toList();
    Map<String, Rates> rates = traffic.byTopic();
    List<TopicReport> topics =
        selected.stream()
            .limit(MAX_TOPICS)
            .map(topic -> summarizeTopic(image, topic, health, rates))
            .toList();
    return new TopicsReport(image.version(), topics, selected.size() - topics.size());
  }

  private static Stream<TopicImage> visibleTopics(ClusterImage image, Access access) {
    return image.topics().values().stream()
        .filter(topic -> AccessChecks.showsTopic(access, topic.name()))
        .sorted(Comparator.comparing(TopicImage::name));
  }

  private TopicReport summarizeTopic(
      ClusterImage image, TopicImage topic, TopicHealth health, Map<String, Rates> rates) {
    long bytes = 0;
    long offsets = 0;
    boolean failsCompaction = false;
    for (Replica replica : replicasOf(topic)) {
      failsCompaction |= storage.directories().of(replica.log()).isUncleanable(replica.log());
      bytes += replica.log().sizeBytes();
      if (isLeader(replica)) {
        offsets += Math.max(0, replica.highWatermark() - replica.view().logStartOffset());
      }
    }
    return new TopicReport(
        topic.name(),
        TopicImage.isInternal(topic.name()),
        topic.partitions().values().stream()
            .mapToInt(TopicHealth::replicationFactor)
            .min()
            .orElse(0),
        health.count(topic),
        bytes,
        offsets,
        rates.getOrDefault(topic.name(), Rates.NONE),
        health.isCompacted(topic),
        RemoteSegmentsTopic.generation(image, topic.id()).isPresent(),
        image.mirrors().topic(topic.id()).filter(MirrorTopic::isReadOnly).isPresent(),
        failsCompaction);
  }

  private List<Replica> replicasOf(TopicImage topic) {
    List<Replica> replicas = new ArrayList<>();
    for (int number = 0; number < topic.partitions().size(); number++) {
      replica(topic, number).ifPresent(replicas::add);
    }
    return replicas;
  }

  private Optional<Replica> replica(TopicImage topic, int number) {
    return storage.replicas().get(new TopicIdPartition(topic.id(), number, topic.name()));
  }

  private static boolean isLeader(Replica replica) {
    return replica.replication().role() instanceof Role.Leader;
  }

  PartitionsReport partitions(PartitionsQuery query, Call call) {
    query
        .topic()
        .ifPresent(name -> ReportAcls.requireTopic(call.access(), AclOperation.DESCRIBE, name));
    ClusterImage image = images.get();
    TopicHealth health = new TopicHealth(image, settings);
    Optional<TopicImage> named = query.topic().flatMap(image::topicByName);
    List<Selected> page = new ArrayList<>();
    int total = 0;
    for (TopicImage topic :
        (query.topic().isPresent() ? named.stream() : visibleTopics(image, call.access()))
            .toList()) {
      for (int number = 0; number < topic.partitions().size(); number++) {
        PartitionImage partition = topic.partitions().get(number);
        if (partition != null && (!query.problemsOnly() || TopicHealth.hasProblem(partition))) {
          if (total >= query.from() && page.size() < query.limit()) {
            page.add(new Selected(topic, number, partition));
          }
          total++;
        }
      }
    }
    // The texts of errors may name files and other nodes' addresses.
    boolean showsErrors = AccessChecks.showsCluster(call.access());
    UnaryOperator<String> reason =
        text ->
            showsErrors
                ? Printable.shortened(text, MAX_REASON_LENGTH)
                : "The reason needs DESCRIBE on the cluster.";
    Map<TopicPartition, String> offline = storage.replicas().offline();
    return new PartitionsReport(
        clock.wallTimeMillis(),
        image.version(),
        total,
        named.map(topic -> summarizeTopic(image, topic, health, traffic.byTopic())),
        Json.prefixThatFits(
            page.stream().map(each -> partition(each, health, offline, reason)).toList(),
            MAX_LIST_BYTES));
  }

  private PartitionsReport.Partition partition(
      Selected selected,
      TopicHealth health,
      Map<TopicPartition, String> offline,
      UnaryOperator<String> reason) {
    TopicImage topic = selected.topic();
    PartitionImage partition = selected.partition();
    return new PartitionsReport.Partition(
        topic.name(),
        selected.number(),
        partition.leader() == PartitionImage.NO_LEADER
            ? OptionalInt.empty()
            : OptionalInt.of(partition.leader()),
        partition.leaderEpoch(),
        TopicHealth.minIsr(partition, health.minInsyncReplicas(topic)),
        partition.replicas(),
        partition.isr(),
        partition.elr(),
        partition.replicas().stream().filter(partition::needsRepair).toList(),
        partition.addingReplicas(),
        partition.removingReplicas(),
        replica(topic, selected.number()).map(replica -> report(replica, reason)),
        Optional.ofNullable(offline.get(new TopicPartition(topic.name(), selected.number())))
            .map(reason),
        recoveryWait(new TopicPartition(topic.name(), selected.number()), partition));
  }

  private Optional<RecoveryWait> recoveryWait(TopicPartition name, PartitionImage partition) {
    int self = settings.atStart().nodeId();
    if (partition.needsRepair(self)) {
      return Optional.empty();
    }
    List<Uuid> directories =
        images.get().broker(self).map(BrokerImage::directories).orElse(List.of());
    if (Elections.isDirectoryGone(partition.directoryOf(self), directories)) {
      return Optional.of(RecoveryWait.DIRECTORY_GONE);
    }
    Optional<LogCondition> unserved =
        storage.replicas().unservedLog(name).map(ReplicaLog::condition);
    if (unserved.equals(Optional.of(LogCondition.AMBIGUOUS_TAIL))
        && partition.healthOf(self) == ReplicaHealth.INTACT) {
      return Optional.of(RecoveryWait.AMBIGUOUS_TAIL);
    }
    return partition.leader() == PartitionImage.NO_LEADER
            && partition.trust().crashed().contains(self)
            && !partition.trust().mayHaveOlderFiles()
        ? Optional.of(RecoveryWait.COMPARISON)
        : Optional.empty();
  }

  /**
   * Reports the offsets, size and followers of one local replica. The lower offsets are read first,
   * so that the reported offsets are in order even while the log grows.
   */
  private ReplicaReport report(Replica replica, UnaryOperator<String> reason) {
    LogDirectory directory = storage.directories().of(replica.log());
    long lastStableOffset = replica.lastStableOffset();
    long highWatermark = replica.highWatermark();
    List<FollowerPosition> followers =
        replica.replication().followers(directory.oldestDiskCallNanos() < SLOW_DISK_NANOS);
    long localStart = replica.log().view().logStartOffset();
    LogView view = replica.view();
    return new ReplicaReport(
        isLeader(replica),
        replica.leaderEpoch(),
        view.logStartOffset(),
        Optional.of(localStart).filter(offset -> offset > view.logStartOffset()),
        lastStableOffset,
        highWatermark,
        view.logEndOffset(),
        replica.log().sizeBytes(),
        storage.stateOf(directory),
        replica.followerThrottle().applies(),
        replica.replication().fetchError().map(reason),
        followers.stream().map(position -> follower(replica, position)).toList());
  }

  private static ReplicaReport.Follower follower(Replica leader, FollowerPosition position) {
    LogBounds log = position.log();
    return new ReplicaReport.Follower(
        position.node(),
        log.start() < 0 ? OptionalLong.empty() : OptionalLong.of(log.start()),
        log.end() < 0 ? OptionalLong.empty() : OptionalLong.of(log.end()),
        log.end() < 0 || position.isAtEnd()
            ? OptionalLong.empty()
            : OptionalLong.of(TimeUnit.NANOSECONDS.toMillis(position.sinceFetchNanos())),
        TimeUnit.NANOSECONDS.toMillis(position.sinceCaughtUpNanos()),
        position.isStuck(),
        leader.isStreamedTo(position.node()));
  }

  RetentionReport retention(RetentionQuery query, Call call) {
    ReportAcls.requireTopic(call.access(), AclOperation.DESCRIBE, query.topic());
    ReportAcls.requireTopic(call.access(), AclOperation.DESCRIBE_CONFIGS, query.topic());
    TopicImage topic =
        images
            .get()
            .topicByName(query.topic())
            .orElseThrow(() -> new UnknownTopicOrPartitionException("There is no such topic."));
    List<PartitionRetention> all =
        replicasOf(topic).stream()
            .filter(TopicReports::isLeader)
            .filter(replica ->
                query.partition().stream().allMatch(number -> number == replica.id().partition()))
            .map(replica -> storage.directories().of(replica.log()).explainRetention(replica.log()))
            .sorted(Comparator.comparingLong(PartitionRetention::bytes).reversed())
            .toList();
    List<PartitionRetention> largest = all.stream().limit(MAX_RETENTIONS).toList();
    return new RetentionReport(clock.wallTimeMillis(), largest, all.size() - largest.size());
  }
}
