package io.barnabas.admin.groups;

import io.barnabas.admin.Blocking;
import io.barnabas.admin.InvalidArgumentException;
import io.barnabas.admin.Outcomes;
import io.barnabas.admin.client.Answers;
import io.barnabas.admin.client.MissingNode;
import io.barnabas.admin.client.NodeClient;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.queues.ShareOffsets;
import io.barnabas.reports.groups.GroupsQuery;
import io.barnabas.reports.groups.GroupsReport;
import io.barnabas.reports.groups.LagTrend;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsResult;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.RecordTooLargeException;

/**
 * A page of groups with their lag. The coordinators summarize all groups; only those of the page
 * cost requests to the leaders of their partitions.
 *
 * @param total the matching groups on all pages
 * @param omitted further ones, which a coordinator's report had no room for. A search finds them
 * @param missing the nodes whose groups are not listed
 */
public record GroupList(int total, List<Row> groups, int omitted, List<MissingNode> missing) {
  private static final int DEFAULT_LIMIT = 50;
  private static final int MAX_LIMIT = 200;

  public enum Order {
    /** The most lag first, as of the last sample. */
    LAG,
    NAME
  }

  /**
   * Selects a page.
   *
   * @param search a part of the group id, in any case
   * @param topic only the groups of this topic, with their lag in it
   * @param offset how many groups are skipped
   */
  public record Page(
      Optional<String> search,
      Optional<String> topic,
      Optional<Order> sort,
      OptionalInt offset,
      OptionalInt limit) {}

  /**
   * A group.
   *
   * @param topics the first few by name
   * @param lag as in {@link GroupView}; empty without a committed offset in a partition with a
   *     leader
   * @param trend of the lag in all topics
   * @param recentRebalances in the last ten minutes
   */
  public record Row(
      String group,
      GroupType type,
      GroupState state,
      int coordinator,
      int members,
      List<String> topics,
      OptionalLong lag,
      Optional<LagTrend> trend,
      OptionalLong lastRebalanceMs,
      int recentRebalances) {}

  private record Listed(int coordinator, GroupsReport.Summary summary) {
    String group() {
      return summary.group();
    }

    boolean isShare() {
      return GroupType.parse(summary.type()) == GroupType.SHARE;
    }
  }

  public static GroupList read(Admin admin, NodeClient client, Reports reports, Page page) {
    int offset = page.offset().orElse(0);
    int limit = page.limit().orElse(DEFAULT_LIMIT);
    if (offset < 0 || limit < 1 || limit > MAX_LIMIT) {
      throw new InvalidArgumentException(
          "A page begins at 0 or later, and has 1 to %s groups.".formatted(MAX_LIMIT));
    }
    Optional<String> topic = page.topic().filter(name -> !name.isEmpty());
    Answers<GroupsReport> answers = reports.askAll(new GroupsQuery(page.search(), topic));
    // While a coordinator moves, two nodes may list a group.
    Map<String, Listed> byName = new TreeMap<>();
    answers
        .byNode()
        .forEach(
            (node, report) ->
                report.groups().forEach(each -> byName.put(each.group(), new Listed(node, each))));
    List<Listed> all = new ArrayList<>(byName.values());
    if (page.sort().orElse(Order.LAG) == Order.LAG) {
      all.sort(Comparator.comparingLong(each -> -each.summary().sampledLag()));
    }
    List<Listed> shown = all.stream().skip(offset).limit(limit).toList();
    return new GroupList(
        all.size(),
        shown.isEmpty() ? List.of() : rows(admin, client, shown, topic),
        answers.byNode().values().stream().mapToInt(GroupsReport::omitted).sum(),
        answers.missing());
  }

  private static List<Row> rows(
      Admin admin, NodeClient client, List<Listed> groups, Optional<String> topic) {
    Map<String, ListConsumerGroupOffsetsSpec> specs = new HashMap<>();
    groups.stream()
        .filter(each -> !each.isShare())
        .forEach(each -> specs.put(each.group(), new ListConsumerGroupOffsetsSpec()));
    ListConsumerGroupOffsetsResult responses = admin.listConsumerGroupOffsets(specs);
    Map<String, ShareOffsets> queues = queues(admin, groups);
    Map<String, Map<TopicPartition, Long>> committed = new HashMap<>();
    Map<TopicPartition, Long> lowest = new HashMap<>();
    for (Listed each : groups) {
      Map<TopicPartition, Long> offsets =
          each.isShare()
              ? new HashMap<>(queues.getOrDefault(each.group(), ShareOffsets.NONE).starts())
              : committed(responses, each.group());
      topic.ifPresent(name -> offsets.keySet().removeIf(id -> !id.topic().equals(name)));
      offsets.forEach((id, offset) -> lowest.merge(id, offset, Math::min));
      committed.put(each.group(), offsets);
    }
    UnreadRecords unread = UnreadRecords.read(admin, client, lowest.keySet(), Set.of(), lowest);
    return groups.stream()
        .map(
            each ->
                row(
                    each,
                    committed.getOrDefault(each.group(), Map.of()),
                    queues.getOrDefault(each.group(), ShareOffsets.NONE),
                    unread))
        .toList();
  }

  private static Map<String, ShareOffsets> queues(Admin admin, List<Listed> groups) {
    List<String> names = groups.stream().filter(Listed::isShare).map(Listed::group).toList();
    Outcomes<ShareOffsets> responses = ShareOffsets.ask(admin, names);
    Map<String, ShareOffsets> queues = new HashMap<>();
    for (String name : names) {
      try {
        queues.put(name, responses.await(name));
      } catch (ApiException e) {
        // A coordinator has gone meanwhile. The group's row has no lag.
      }
    }
    return queues;
  }

  private static Map<TopicPartition, Long> committed(
      ListConsumerGroupOffsetsResult responses, String group) {
    try {
      return new HashMap<>(
          GroupView.offsets(Blocking.await(responses.partitionsToOffsetAndMetadata(group))));
    } catch (RecordTooLargeException e) {
      // The coordinator has refused the offsets of all its groups on this page.
      throw e;
    } catch (ApiException e) {
      // The group or its coordinator has gone meanwhile. Its row has no lag.
      return new HashMap<>();
    }
  }

  private static Row row(
      Listed listed,
      Map<TopicPartition, Long> committed,
      ShareOffsets queue,
      UnreadRecords unread) {
    GroupsReport.Summary summary = listed.summary();
    return new Row(
        summary.group(),
        GroupType.parse(summary.type()),
        GroupState.parse(summary.state()),
        listed.coordinator(),
        summary.members(),
        summary.topics(),
        committed.keySet().stream()
            .flatMapToLong(
                id ->
                    unread.count(id, committed).stream().map(count -> queue.unfinished(id, count)))
            .reduce(Long::sum),
        summary.trend(),
        summary.lastRebalanceMs(),
        summary.recentRebalances());
  }
}
