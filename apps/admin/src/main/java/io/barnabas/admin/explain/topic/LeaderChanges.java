package io.barnabas.admin.explain.topic;

import io.barnabas.admin.client.Reports;
import io.barnabas.admin.topics.TopicView;
import io.barnabas.admin.units.Amounts;
import io.barnabas.reports.events.Event;
import io.barnabas.reports.events.EventKind;
import io.barnabas.reports.events.EventsQuery;
import io.barnabas.reports.events.EventsReport;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/** Since when and why the partitions of a topic have their leaders, in a few lines. */
public final class LeaderChanges {
  private static final int MAX_LINES = 3;

  private final Reports reports;
  private final List<String> topics;
  private Optional<List<Event>> events = Optional.empty();

  /**
   * Prepares the descriptions for these topics. Their events are read with a single query, when
   * first needed.
   */
  public LeaderChanges(Reports reports, List<String> topics) {
    this.reports = reports;
    this.topics = List.copyOf(topics);
  }

  private List<Event> events() {
    if (events.isEmpty()) {
      EventsQuery all =
          EventsQuery.latest(EventsQuery.MAX_LIMIT)
              .ofKinds(Set.of(EventKind.LEADER_CHANGED))
              .current();
      EventsQuery query =
          topics.size() == 1 ? all.ofTopic(topics.getFirst(), OptionalInt.empty()) : all;
      events =
          Optional.of(reports.askAny(query).first().map(EventsReport::events).orElse(List.of()));
    }
    return events.orElseThrow();
  }

  /**
   * Returns up to three lines on since when and why the topic's partitions have their leaders, the
   * latest first. There are none if no leader has changed, or the cluster has no history.
   */
  public List<String> of(TopicView topic) {
    Map<Integer, Integer> leaders = new HashMap<>();
    topic.partitions().forEach(each -> leaders.put(each.partition(), each.leader()));
    Map<String, List<TopicPartition>> alike = new LinkedHashMap<>();
    for (Event event : events()) {
      int partition = event.partition().orElse(-1);
      event
          .change()
          .filter(_ -> event.topic().equals(Optional.of(topic.topic())))
          .filter(change -> change.leader() == leaders.getOrDefault(partition, Integer.MIN_VALUE))
          .map(change ->
              "%s since %s, because %s."
                  .formatted(
                      change.leader() < 0 ? "no leader" : "leader " + change.leader(),
                      Amounts.timestampToSecond(event.timeMs()),
                      event.reason()))
          .ifPresent(text ->
              alike
                  .computeIfAbsent(text, _ -> new ArrayList<>())
                  .add(new TopicPartition(topic.topic(), partition)));
    }
    return List.copyOf(alike.entrySet()).reversed().stream()
        .limit(MAX_LINES)
        .map(each -> new PartitionNames(each.getValue()) + ": " + each.getKey())
        .toList();
  }
}
