package io.barnabas.console.api;

import io.barnabas.admin.InvalidArgumentException;
import io.barnabas.admin.explain.topic.TopicRows;
import io.barnabas.admin.topics.PartitionPage;
import io.barnabas.admin.topics.RetentionView;
import io.barnabas.admin.topics.TopicList;
import io.barnabas.console.endpoint.Endpoint;
import io.barnabas.reports.replicas.PartitionsQuery;
import io.barnabas.reports.replicas.RetentionQuery;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/** The endpoints that show topics and partitions. */
final class TopicEndpoints {
  private static final int TOPICS_PER_PAGE = 100;
  private static final int PARTITIONS_PER_PAGE = 50;

  private record TopicsInput(
      Optional<String> contains,
      boolean internal,
      Optional<TopicList.Order> sort,
      OptionalInt from,
      OptionalInt limit) {}

  private record TopicInput(
      String topic, boolean problemsOnly, OptionalInt from, OptionalInt limit) {}

  private record PartitionsInput(boolean problemsOnly, OptionalInt from, OptionalInt limit) {}

  private record PartitionInput(String topic, int partition) {}

  private TopicEndpoints() {}

  static List<Endpoint<?, ?>> all() {
    return List.of(
        Endpoint.state(
            "/topics",
            "A page of topics with their health, size and rates.",
            TopicsInput.class,
            TopicRows.class,
            (caller, input) ->
                TopicRows.read(
                    caller.reports(),
                    new TopicList.Selection(
                        input.contains().orElse(""),
                        input.internal(),
                        input.sort().orElse(TopicList.Order.NAME),
                        input.from().orElse(0),
                        input.limit().orElse(TOPICS_PER_PAGE)))),
        Endpoint.state(
            "/topics/{topic}",
            "A topic, and a page of its partitions with the position of each replica.",
            TopicInput.class,
            PartitionPage.class,
            (caller, input) ->
                PartitionPage.read(
                    caller.reports(),
                    query(
                        Optional.of(input.topic()),
                        input.problemsOnly(),
                        input.from(),
                        input.limit()))),
        Endpoint.state(
            "/topics/{topic}/partitions/{partition}",
            "One partition with the position of each replica.",
            PartitionInput.class,
            PartitionPage.class,
            (caller, input) ->
                PartitionPage.read(caller.reports(), input.topic(), input.partition())),
        Endpoint.state(
            "/topics/{topic}/retention",
            "What keeps the oldest records of a topic's partitions.",
            RetentionQuery.class,
            RetentionView.class,
            (caller, input) -> RetentionView.read(caller.reports(), input)),
        Endpoint.state(
            "/partitions",
            "A page of the partitions of all topics, or of those with problems.",
            PartitionsInput.class,
            PartitionPage.class,
            (caller, input) ->
                PartitionPage.read(
                    caller.reports(),
                    query(Optional.empty(), input.problemsOnly(), input.from(), input.limit()))));
  }

  private static PartitionsQuery query(
      Optional<String> topic, boolean problemsOnly, OptionalInt from, OptionalInt limit) {
    try {
      return new PartitionsQuery(
          topic, problemsOnly, from.orElse(0), limit.orElse(PARTITIONS_PER_PAGE));
    } catch (IllegalArgumentException e) {
      throw new InvalidArgumentException(String.valueOf(e.getMessage()));
    }
  }
}
