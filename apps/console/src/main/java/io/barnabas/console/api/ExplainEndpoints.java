package io.barnabas.console.api;

import io.barnabas.admin.client.NodeClient;
import io.barnabas.admin.events.EventFeed;
import io.barnabas.admin.events.EventFilter;
import io.barnabas.admin.events.EventList;
import io.barnabas.admin.events.EventSubject;
import io.barnabas.admin.explain.Explanation;
import io.barnabas.admin.explain.client.ClientExplainer;
import io.barnabas.admin.explain.cluster.ClusterExplainer;
import io.barnabas.admin.explain.group.GroupExplainer;
import io.barnabas.admin.explain.topic.TopicExplainer;
import io.barnabas.console.endpoint.Caller;
import io.barnabas.console.endpoint.Endpoint;
import io.barnabas.console.endpoint.Endpoint.Handler;
import io.barnabas.console.endpoint.Endpoint.NoInput;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/** The endpoints of {@code barnabas explain} and {@code barnabas events}. */
final class ExplainEndpoints {
  record ExplainedNode(int node) {}

  record ExplainedTopic(String topic) {}

  record ExplainedPartition(String topic, int partition) {}

  record ExplainedGroup(String group) {}

  record ExplainedClient(String client) {}

  /**
   * The query parameters that select cluster events. Except for the limit, they become an {@link
   * EventFilter}.
   */
  record EventSelection(
      Optional<EventSubject> subject,
      Optional<String> topic,
      OptionalInt partition,
      OptionalInt node,
      Optional<String> group,
      OptionalLong sinceMs,
      OptionalLong untilMs,
      OptionalInt limit) {}

  private ExplainEndpoints() {}

  static List<Endpoint<?, ?>> all() {
    return List.of(
        Endpoint.state(
            "/events",
            "The latest changes of partitions, nodes and groups, with their causes, oldest first.",
            EventSelection.class,
            EventList.class,
            ExplainEndpoints::events),
        explain(
            "cluster",
            "the cluster",
            NoInput.class,
            (caller, _) ->
                ClusterExplainer.cluster(caller.probe(), caller.admin(), caller.reports())),
        explain(
            "node",
            "a node",
            ExplainedNode.class,
            (caller, in) -> ClusterExplainer.node(caller.probe(), caller.reports(), in.node())),
        explain(
            "client",
            "the clients with an id, or at an address",
            ExplainedClient.class,
            (caller, in) -> ClientExplainer.explain(caller.admin(), caller.reports(), in.client())),
        explain("group", "a group", ExplainedGroup.class, ExplainEndpoints::group),
        explain(
            "topic",
            "a topic",
            ExplainedTopic.class,
            (caller, in) -> TopicExplainer.topic(caller.admin(), caller.reports(), in.topic())),
        explain(
            "partition",
            "a partition",
            ExplainedPartition.class,
            (caller, in) ->
                TopicExplainer.partition(
                    caller.admin(), caller.reports(), in.topic(), in.partition())));
  }

  private static Explanation group(Caller caller, ExplainedGroup in) {
    try (NodeClient client = new NodeClient(caller.clientProperties(), true)) {
      return GroupExplainer.explain(caller.admin(), client, caller.reports(), in.group());
    }
  }

  private static EventList events(Caller caller, EventSelection in) {
    EventFilter filter =
        new EventFilter(
            in.subject(),
            in.topic(),
            in.partition(),
            in.node(),
            in.group(),
            in.sinceMs(),
            in.untilMs());
    return new EventFeed(caller.reports(), filter)
        .latest(in.limit().orElse(EventFeed.DEFAULT_LIMIT));
  }

  private static <I extends Record> Endpoint<I, Explanation> explain(
      String path, String subject, Class<I> input, Handler<I, Explanation> handler) {
    return Endpoint.state(
        "/explain/" + path,
        "What is wrong with %s, since when, why, and what to do.".formatted(subject),
        input,
        Explanation.class,
        handler);
  }
}
