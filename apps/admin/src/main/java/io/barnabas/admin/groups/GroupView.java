package io.barnabas.admin.groups;

import io.barnabas.admin.client.MissingNode;
import io.barnabas.admin.client.NodeClient;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.queues.QueueView;
import io.barnabas.admin.transactions.TransactionSummary;
import io.barnabas.reports.groups.GroupReport;
import io.barnabas.reports.groups.LagTrend;
import io.barnabas.reports.json.Json;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;

/**
 * A group: its members, and its progress in the topics that it reads or has committed offsets for.
 *
 * @param lag the sum over the partitions with a committed offset and a leader
 * @param members sorted by ID
 * @param recordsWithoutCommit the records of the other partitions, which the lag leaves out
 * @param generation the group's generation or epoch
 * @param lagMs the greatest age of a partition's first unread record
 * @param samples the last hour of the lag in offsets, oldest first
 * @param transactions the open transactions that hold up partitions with unread records
 * @param rebalances the recent ones, newest first
 * @param missing the nodes that gave no report, so that only the data of Kafka's own APIs is known
 *     from them
 * @param queue present for a share group. Its start offsets count as committed, its lag is its
 *     unfinished records, and its partitions have no owner
 */
public record GroupView(
    String group,
    GroupType type,
    GroupState state,
    String assignor,
    int coordinator,
    long lag,
    List<Member> members,
    long recordsWithoutCommit,
    List<Partition> partitions,
    OptionalInt generation,
    OptionalLong lagMs,
    Optional<LagTrend> trend,
    List<Sample> samples,
    List<TransactionSummary> transactions,
    List<GroupRebalance> rebalances,
    List<MissingNode> missing,
    @Json.OmitEmpty Optional<QueueView> queue,
    @Json.Ignore Optional<GroupReport> report) {
  /**
   * One member of a group.
   *
   * @param lastCommitMs the time of the last commit for any partition that it owns
   * @param awaited what a running rebalance waits for from this member
   */
  public record Member(
      String member,
      Optional<String> instance,
      String client,
      String host,
      Optional<Integer> epoch,
      List<TopicPartition> owns,
      OptionalLong lastHeartbeatMs,
      OptionalLong lastCommitMs,
      Optional<GroupReport.Awaited> awaited) {}

  /**
   * The progress of a group in a partition.
   *
   * @param end the high watermark; empty if no leader responds
   * @param lag see {@link UnreadRecords}; empty without a committed offset or an end
   * @param member the partition's owner
   * @param start the log start offset
   * @param lagMs the age of the first unread record, by its timestamp
   * @param pendingCommit whether an open transaction has committed an offset
   */
  public record Partition(
      @Json.Inline TopicPartition id,
      OptionalLong committed,
      OptionalLong end,
      OptionalLong lag,
      Optional<String> member,
      OptionalLong start,
      OptionalLong lagMs,
      OptionalLong lastCommitMs,
      boolean pendingCommit) {}

  public record Sample(long timeMs, long lag) {}

  /**
   * Reads a group's members, offsets and lag from the cluster.
   *
   * @throws AdminException if there is no such group
   */
  public static GroupView read(Admin admin, NodeClient client, Reports reports, String name) {
    return new GroupReader(
            admin,
            client,
            reports,
            GroupErrors.translateErrors(name, () -> GroupDescriptions.of(admin, name)))
        .view();
  }

  /** The committed offsets of a group; empty if there is no such group. */
  static Map<TopicPartition, Long> committed(Admin admin, String group) {
    return offsets(commits(admin, group));
  }

  static Map<TopicPartition, OffsetAndMetadata> commits(Admin admin, String group) {
    return GroupErrors.await(
        group, admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata());
  }

  static Map<TopicPartition, Long> offsets(Map<TopicPartition, OffsetAndMetadata> fetched) {
    return fetched.entrySet().stream()
        .filter(entry -> entry.getValue() != null)
        .collect(Collectors.toMap(Map.Entry::getKey, entry -> entry.getValue().offset()));
  }
}
