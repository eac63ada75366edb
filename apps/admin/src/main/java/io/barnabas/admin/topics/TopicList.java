package io.barnabas.admin.topics;

import io.barnabas.admin.InvalidArgumentException;
import io.barnabas.admin.client.MissingNode;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.client.Responses;
import io.barnabas.reports.node.PartitionCounts;
import io.barnabas.reports.replicas.TopicReport;
import io.barnabas.reports.replicas.TopicsQuery;
import io.barnabas.reports.replicas.TopicsReport;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * A page of topics, with the sums of all brokers that respond.
 *
 * @param total the topics that pass the filters, on all pages
 * @param omitted further topics, last by name, that were too many to be read and sorted
 */
public record TopicList(
    int total, List<TopicReport> topics, int omitted, List<MissingNode> missing) {
  public static final int MAX_LIMIT = 10_000;

  /** Reading stops once it has this many topics. */
  private static final int MAX_TOPICS = 20_000;

  /**
   * The sort order of a list of topics. NAME is ascending; the others put the highest value first.
   */
  public enum Order {
    NAME,
    PROBLEMS,
    PARTITIONS,
    BYTES,
    TRAFFIC
  }

  /**
   * Which topics to list.
   *
   * @param contains a part of the name, in any case; may be empty
   * @param from how many topics are skipped
   */
  public record Selection(
      String contains, boolean includesInternal, Order order, int from, int limit) {
    public Selection {
      if (from < 0 || limit < 1 || limit > MAX_LIMIT) {
        throw new InvalidArgumentException(
            "A page begins at 0 or later, and has 1 to %s topics.".formatted(MAX_LIMIT));
      }
    }
  }

  /**
   * Reads a sorted page of topics, with totals from all brokers.
   *
   * @param hasOtherProblem whether a topic has a problem beyond the state of its partitions, for
   *     sorting by problems
   * @throws RuntimeException if no broker reports; see {@link Responses#firstOrThrow}
   */
  public static TopicList read(
      Reports reports, Selection selection, Predicate<TopicReport> hasOtherProblem) {
    List<TopicReport> all = new ArrayList<>();
    Map<Integer, MissingNode> missing = new TreeMap<>();
    Responses<TopicsReport> responses = reports.askAll(new TopicsQuery(selection.contains(), ""));
    while (true) {
      responses.missing().forEach(each -> missing.put(each.node(), each));
      Map.Entry<Integer, TopicsReport> newest = responses.highest(TopicsReport::metadataVersion);
      all.addAll(sums(responses, newest.getKey(), newest.getValue()));
      int omitted = newest.getValue().omitted();
      if (omitted == 0 || all.size() >= MAX_TOPICS) {
        return page(all, selection, hasOtherProblem, omitted, List.copyOf(missing.values()));
      }
      responses =
          reports.ask(
              responses.byNode().keySet(),
              new TopicsQuery(selection.contains(), all.getLast().topic()));
    }
  }

  private static Collection<TopicReport> sums(
      Responses<TopicsReport> responses, int newestNode, TopicsReport newest) {
    Map<String, TopicReport> sums = new LinkedHashMap<>();
    newest.topics().forEach(each -> sums.put(each.topic(), each));
    responses
        .byNode()
        .forEach((node, report) -> {
          if (node != newestNode) {
            report
                .topics()
                .forEach(
                    share -> sums.computeIfPresent(share.topic(), (_, sum) -> sum.plus(share)));
          }
        });
    return sums.values();
  }

  private static TopicList page(
      List<TopicReport> all,
      Selection selection,
      Predicate<TopicReport> hasOtherProblem,
      int omitted,
      List<MissingNode> missing) {
    List<TopicReport> selected =
        all.stream()
            .filter(each -> selection.includesInternal() || !each.isInternal())
            .sorted(
                ascending(selection.order(), hasOtherProblem)
                    .reversed()
                    .thenComparing(TopicReport::topic))
            .toList();
    return new TopicList(
        selected.size(),
        selected.stream().skip(selection.from()).limit(selection.limit()).toList(),
        omitted,
        missing);
  }

  private static Comparator<TopicReport> ascending(
      Order order, Predicate<TopicReport> hasOtherProblem) {
    return switch (order) {
      case NAME -> (_, _) -> 0;
      case PROBLEMS ->
          Comparator.comparing(
                  TopicReport::partitions,
                  Comparator.comparingInt(PartitionCounts::offline)
                      .thenComparingInt(PartitionCounts::underMinIsr)
                      .thenComparingInt(PartitionCounts::underReplicated))
              .thenComparing(hasOtherProblem::test);
      case PARTITIONS -> Comparator.comparingInt(each -> each.partitions().total());
      case BYTES -> Comparator.comparingLong(TopicReport::bytes);
      case TRAFFIC ->
          Comparator.comparingDouble(
              each -> each.rates().bytesInPerSecond() + each.rates().bytesOutPerSecond());
    };
  }
}
