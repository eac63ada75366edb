package io.barnabas.admin.explain.topic;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.client.MissingNode;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.client.Responses;
import io.barnabas.admin.explain.Finding;
import io.barnabas.admin.explain.ShellCommand;
import io.barnabas.admin.explain.TopicCause;
import io.barnabas.admin.explain.mirror.MirrorFindings;
import io.barnabas.admin.mirror.Mirrors;
import io.barnabas.admin.topics.TieringView;
import io.barnabas.admin.topics.TopicList;
import io.barnabas.admin.units.Amounts;
import io.barnabas.admin.units.Times;
import io.barnabas.reports.json.Json;
import io.barnabas.reports.mirror.MirrorsQuery;
import io.barnabas.reports.replicas.TopicReport;
import io.barnabas.reports.tiering.TieredPartition;
import io.barnabas.reports.tiering.TieringReport;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.kafka.common.errors.ApiException;

/** A {@link TopicList} in which each topic has its worst problem. */
public record TopicRows(int total, List<Row> topics, int omitted, List<MissingNode> missing) {
  /**
   * One topic in the list.
   *
   * @param problem its worst problem, apart from those that the counts of its partitions show
   */
  public record Row(@Json.Inline TopicReport report, Optional<Finding> problem) {}

  /**
   * Reads a page of topics, each with its worst problem, from all brokers.
   *
   * @throws RuntimeException if no broker reports; see {@link Responses#firstOrThrow}
   */
  public static TopicRows read(Reports reports, TopicList.Selection selection) {
    return read(reports, selection, reports.askAll(TieringView.ALL));
  }

  /**
   * The worst problem of each topic that has one.
   *
   * @param gaps sentences on the nodes that should have reported, and have not
   */
  public record Problems(Map<String, Finding> byTopic, List<String> gaps) {}

  /**
   * Returns the worst problem of each topic. A failure becomes a gap instead of an exception,
   * because a list of topics is useful without the problems. Apache Kafka reports none.
   */
  public static Problems problems(Reports reports) {
    try {
      return problems(reports, reports.askAll(TieringView.ALL));
    } catch (AdminException | ApiException e) {
      return new Problems(Map.of(), List.of(String.valueOf(e.getMessage())));
    }
  }

  private static Problems problems(Reports reports, Responses<TieringReport> tiering) {
    if (tiering.byNode().isEmpty()) {
      return new Problems(Map.of(), reports.unexpectedGaps(tiering.missing()));
    }
    var worstFirst =
        new TopicList.Selection("", true, TopicList.Order.PROBLEMS, 0, TopicList.MAX_LIMIT);
    Map<String, Finding> problems = new HashMap<>();
    TopicRows rows = read(reports, worstFirst, tiering);
    for (Row row : rows.topics()) {
      underMinIsr(row.report())
          .or(row::problem)
          .ifPresent(problem -> problems.put(row.report().topic(), problem));
    }
    List<MissingNode> missing = new ArrayList<>(tiering.missing());
    missing.addAll(rows.missing());
    return new Problems(problems, reports.unexpectedGaps(missing));
  }

  private static Optional<Finding> underMinIsr(TopicReport topic) {
    int count = topic.partitions().underMinIsr();
    String what =
        Amounts.countIs(count, "partition")
            + " below min.insync.replicas, and acks=all is refused.";
    return Optional.of(
            Finding.of(TopicCause.UNDER_MIN_ISR, what)
                .step("See why.", ShellCommand.of("explain topic", topic.topic())))
        .filter(_ -> count > 0);
  }

  private static TopicRows read(
      Reports reports, TopicList.Selection selection, Responses<TieringReport> tiering) {
    Map<String, Finding> problems = ofTiering(tiering);
    var all = new MirrorsQuery(Optional.empty(), Optional.empty(), "");
    Mirrors.readFrom(reports, tiering.byNode().keySet(), all)
        .mirrors()
        .forEach(mirror -> problems.putAll(MirrorFindings.byTopic(mirror)));
    TopicList list =
        TopicList.read(reports, selection, topic -> worst(topic, problems).isPresent());
    return new TopicRows(
        list.total(),
        list.topics().stream().map(topic -> new Row(topic, worst(topic, problems))).toList(),
        list.omitted(),
        list.missing());
  }

  private static Map<String, Finding> ofTiering(Responses<TieringReport> tiering) {
    Map<String, Finding> problems = new HashMap<>();
    tiering.byNode().values().stream()
        .flatMap(report -> report.partitions().stream())
        .collect(Collectors.groupingBy(TieredPartition::topic))
        .forEach((topic, partitions) ->
            TieringFindings.failure(TieringView.of(partitions, false), Times.nowMs())
                .ifPresent(finding -> problems.put(topic, finding)));
    return problems;
  }

  private static Optional<Finding> worst(TopicReport topic, Map<String, Finding> problems) {
    Optional<Finding> known = Optional.ofNullable(problems.get(topic.topic()));
    if (known.isPresent() || !topic.failsCompaction()) {
      return known;
    }
    return Optional.of(
        Finding.of(TopicCause.COMPACTION_FAILED, "The compaction of a replica has failed.")
            .step("See the reason.", ShellCommand.of("explain cluster")));
  }
}
