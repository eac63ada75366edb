package io.barnabas.console.api;

import io.barnabas.admin.explain.Explanation;
import io.barnabas.admin.explain.cluster.ClusterExplainer;
import io.barnabas.admin.explain.topic.TopicExplainer;
import io.barnabas.console.endpoint.Endpoint;
import io.barnabas.console.endpoint.Endpoint.Handler;
import io.barnabas.console.endpoint.Endpoint.NoInput;
import java.util.List;

/** The endpoints of {@code barnabas explain} and {@code barnabas events}. */
final class ExplainEndpoints {
  record ExplainedNode(int node) {}

  record ExplainedTopic(String topic) {}

  record ExplainedPartition(String topic, int partition) {}

  private ExplainEndpoints() {}

  static List<Endpoint<?, ?>> all() {
    return List.of(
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
