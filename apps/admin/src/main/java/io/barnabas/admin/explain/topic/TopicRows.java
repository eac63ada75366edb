package io.barnabas.admin.explain.topic;

import io.barnabas.admin.client.Answers;
import io.barnabas.admin.client.MissingNode;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.explain.Finding;
import io.barnabas.admin.explain.ShellCommand;
import io.barnabas.admin.explain.mirror.MirrorFindings;
import io.barnabas.admin.mirror.Mirrors;
import io.barnabas.admin.topics.TieringView;
import io.barnabas.admin.topics.TopicList;
import io.barnabas.admin.units.Times;
import io.barnabas.reports.json.Json;
import io.barnabas.reports.mirror.MirrorsQuery;
import io.barnabas.reports.replicas.TopicReport;
import io.barnabas.reports.tiering.TieredPartition;
import io.barnabas.reports.tiering.TieringReport;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** A {@link TopicList} in which each topic has its worst problem. */
public record TopicRows(int total, List<Row> topics, int omitted, List<MissingNode> missing) {
  /**
   * A topic.
   *
   * @param problem apart from those that the counts of its partitions show
   */
  public record Row(@Json.Inline TopicReport report, Optional<Finding> problem) {}

  /**
   * Asks all brokers.
   *
   * @throws RuntimeException as {@link Answers#orThrow}, if none reports
   */
  public static TopicRows read(Reports reports, TopicList.Selection selection) {
    return read(reports, selection, reports.askAll(TieringView.ALL));
  }

  /** The problems by topic. Apache Kafka reports none. */
  public static Map<String, Finding> problems(Reports reports) {
    Answers<TieringReport> tiering = reports.askAll(TieringView.ALL);
    if (tiering.byNode().isEmpty()) {
      return Map.of();
    }
    var worstFirst =
        new TopicList.Selection("", true, TopicList.Order.PROBLEMS, 0, TopicList.MAX_LIMIT);
    Map<String, Finding> problems = new HashMap<>();
    for (Row row : read(reports, worstFirst, tiering).topics()) {
      row.problem().ifPresent(problem -> problems.put(row.report().topic(), problem));
    }
    return problems;
  }

  private static TopicRows read(
      Reports reports, TopicList.Selection selection, Answers<TieringReport> tiering) {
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

  private static Map<String, Finding> ofTiering(Answers<TieringReport> tiering) {
    Map<String, Finding> problems = new HashMap<>();
    tiering.byNode().values().stream()
        .flatMap(report -> report.partitions().stream())
        .collect(Collectors.groupingBy(TieredPartition::topic))
        .forEach(
            (topic, partitions) ->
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
