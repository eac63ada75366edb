package io.barnabas.admin.changes;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;

import io.barnabas.admin.changes.Effect.Part;
import io.barnabas.admin.client.MissingNode;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.client.Responses;
import io.barnabas.admin.cluster.RecordLosses;
import io.barnabas.reports.replicas.AcceptLossRequest;
import io.barnabas.reports.replicas.Losses;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;

/**
 * Accepts the losses of acknowledged records in some partitions, so that the status stops reporting
 * them. All brokers are asked, because a replica that has moved away leaves its folders behind.
 * Only the losses that the preview has found are accepted. For one thread and one use.
 */
public final class LossAcceptance {
  /**
   * The result of accepting record losses.
   *
   * @param unlisted the number of accepted losses beyond those listed
   * @param missing the nodes that did not confirm, and may still report a loss in these partitions
   */
  public record Outcome(
      List<RecordLosses.OnNode> accepted, long unlisted, List<MissingNode> missing) {}

  /** The losses of one topic on one node, and the request that accepts them. */
  private record Found(int node, AcceptLossRequest request, RecordLosses losses) {}

  private final Reports reports;
  private final List<Found> found = new ArrayList<>();
  private final SortedMap<Integer, MissingNode> missing = new TreeMap<>();

  private LossAcceptance(Reports reports) {
    this.reports = reports;
  }

  /**
   * Asks the brokers for their record losses in these partitions, and changes nothing.
   *
   * @throws RuntimeException if no broker reports its losses; see {@link Responses#firstOrThrow}
   */
  public static LossAcceptance preview(Reports reports, Collection<TopicPartition> partitions) {
    LossAcceptance acceptance = new LossAcceptance(reports);
    Map<String, List<Integer>> byTopic =
        partitions.stream()
            .collect(
                groupingBy(
                    TopicPartition::topic,
                    TreeMap::new,
                    mapping(TopicPartition::partition, toList())));
    byTopic.forEach(acceptance::find);
    return acceptance;
  }

  private void find(String topic, List<Integer> partitions) {
    List<Integer> nodes =
        reports.brokers().stream().map(Node::id).filter(id -> !missing.containsKey(id)).toList();
    Responses<AcceptLossRequest.Response> responses =
        reports.ask(nodes, new AcceptLossRequest(topic, partitions, OptionalLong.empty()));
    AcceptLossRequest.Response _ = responses.firstOrThrow();
    responses.missing().forEach(each -> missing.put(each.node(), each));
    responses
        .byNode()
        .forEach((node, response) -> {
          OptionalLong newestMs =
              response.losses().newest().stream().mapToLong(Losses.Loss::timeMs).max();
          if (newestMs.isPresent()) {
            found.add(
                new Found(
                    node,
                    new AcceptLossRequest(topic, response.partitions(), newestMs),
                    RecordLosses.of(node, response.losses())));
          }
        });
  }

  /** The losses that {@link #accept} will accept. */
  public RecordLosses losses() {
    return found.stream().map(Found::losses).reduce(RecordLosses.NONE, RecordLosses::plus);
  }

  public Effect effect() {
    RecordLosses losses = losses();
    List<Part> parts = new ArrayList<>();
    for (RecordLosses.OnNode each : losses.listed()) {
      String kind = "%s %s %s".formatted(each.id(), each.node(), each.loss().timeMs());
      parts.add(Part.of(kind, "%s has lost records. %s".formatted(each.id(), each.sentence())));
    }
    parts.add(Part.atMost("unlisted", "More records are lost than are listed.", losses.unlisted()));
    return new Effect(parts);
  }

  /**
   * Accepts the previewed record losses on each node. If a node fails, it is listed as missing and
   * the other nodes are still asked.
   */
  public Outcome accept() {
    RecordLosses accepted = RecordLosses.NONE;
    for (Found each : found) {
      List<MissingNode> failed = reports.askOne(each.node(), each.request()).missing();
      failed.forEach(node -> missing.putIfAbsent(node.node(), node));
      // A request that arrives twice finds nothing the second time, so the preview is reported.
      accepted = failed.isEmpty() ? accepted.plus(each.losses()) : accepted;
    }
    return new Outcome(accepted.listed(), accepted.unlisted(), List.copyOf(missing.values()));
  }
}
