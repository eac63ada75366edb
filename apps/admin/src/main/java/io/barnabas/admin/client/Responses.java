package io.barnabas.admin.client;

import io.barnabas.admin.AdminException;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.apache.kafka.common.protocol.Errors;

/**
 * The reports of the nodes that were asked.
 *
 * @param missing the nodes that gave none, by id
 */
public record Responses<R>(SortedMap<Integer, R> byNode, List<MissingNode> missing) {
  public Responses {
    byNode = Collections.unmodifiableSortedMap(new TreeMap<>(byNode));
    missing = missing.stream().sorted(Comparator.comparingInt(MissingNode::node)).toList();
  }

  static <R> Responses<R> of(int node, R report) {
    return new Responses<>(new TreeMap<>(Map.of(node, report)), List.of());
  }

  static <R> Responses<R> of(MissingNode node) {
    return new Responses<>(new TreeMap<>(), List.of(node));
  }

  static <R> Responses<R> merge(List<Responses<R>> parts) {
    SortedMap<Integer, R> byNode = new TreeMap<>();
    parts.forEach(part -> byNode.putAll(part.byNode()));
    return new Responses<>(
        byNode, parts.stream().flatMap(part -> part.missing().stream()).toList());
  }

  /** The report of the node with the lowest id. */
  public Optional<R> first() {
    return byNode.values().stream().findFirst();
  }

  /**
   * Returns the report of the node with the lowest ID.
   *
   * @throws ApiException if there is no report, and a node has refused
   * @throws AdminException if there is no report for other reasons
   */
  public R firstOrThrow() {
    return first().orElseThrow(this::failure);
  }

  /**
   * Returns the node and the report for which the measure, such as the metadata version, is
   * highest.
   *
   * @throws RuntimeException if there is no report; see {@link #firstOrThrow}
   */
  public Map.Entry<Integer, R> highest(ToLongFunction<R> measure) {
    return byNode.entrySet().stream()
        .max(Comparator.comparingLong(each -> measure.applyAsLong(each.getValue())))
        .orElseThrow(this::failure);
  }

  private RuntimeException failure() {
    for (MissingNode node : missing) {
      if (!node.error().isEmpty()) {
        return Errors.valueOf(node.error()).exception(node.message());
      }
    }
    return new AdminException(
        missing.isEmpty()
            ? "The cluster has no broker to ask."
            : missing.stream().map(MissingNode::message).collect(Collectors.joining(" ")));
  }
}
