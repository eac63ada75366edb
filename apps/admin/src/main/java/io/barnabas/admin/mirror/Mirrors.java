package io.barnabas.admin.mirror;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.InvalidArgumentException;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.client.Responses;
import io.barnabas.mirror.commands.MirrorRules;
import io.barnabas.reports.mirror.MirrorsQuery;
import io.barnabas.reports.mirror.MirrorsReport;
import io.barnabas.reports.mirror.MirrorsReport.Led;
import io.barnabas.reports.mirror.MirrorsReport.MirrorState;
import io.barnabas.reports.mirror.MirrorsReport.TopicState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/** The mirrors of a cluster, by the newest metadata that a broker has. */
public record Mirrors(List<MirrorView> mirrors) {
  /**
   * Reads the selected mirrors from all brokers.
   *
   * @throws RuntimeException if no broker reports; see {@link Responses#firstOrThrow}
   */
  public static Mirrors read(Reports reports, MirrorsQuery query) {
    Responses<MirrorsReport> responses = reports.askAll(query);
    MirrorsReport _ = responses.firstOrThrow();
    return of(reports, query, responses);
  }

  /**
   * Reads the selected mirrors from the given brokers. The result is empty, rather than an error,
   * if none of them reports.
   */
  public static Mirrors readFrom(Reports reports, Collection<Integer> nodes, MirrorsQuery query) {
    return of(reports, query, reports.ask(nodes, query));
  }

  /**
   * Asks all brokers for one mirror.
   *
   * @throws AdminException if there is no such mirror
   */
  public static MirrorView named(Reports reports, String name) {
    return read(reports, query(name)).mirrors().stream()
        .findFirst()
        .orElseThrow(() -> new AdminException("There is no mirror %s.".formatted(name)));
  }

  /**
   * Returns a predicate for the topic names that match the regular expression in full, excluding
   * internal topics.
   */
  static Predicate<String> selection(String regex) {
    try {
      return Pattern.compile(regex).asMatchPredicate().and(name -> !MirrorRules.isInternal(name));
    } catch (PatternSyntaxException e) {
      throw new InvalidArgumentException(
          "'%s' is not a regular expression: %s.".formatted(regex, e.getDescription()));
    }
  }

  static MirrorsQuery query(String name) {
    return new MirrorsQuery(Optional.of(name), Optional.empty(), "");
  }

  private static Mirrors of(
      Reports reports, MirrorsQuery query, Responses<MirrorsReport> firstPages) {
    List<MirrorsReport> whole = new ArrayList<>();
    firstPages
        .byNode()
        .forEach((node, first) -> whole.add(withAllPages(reports, node, query, first)));
    return of(whole);
  }

  static Mirrors of(List<MirrorsReport> all) {
    if (all.isEmpty()) {
      return new Mirrors(List.of());
    }
    Map<String, List<Led>> leaders = new HashMap<>();
    all.stream()
        .flatMap(report -> report.topics().stream())
        .forEach(it -> leaders.computeIfAbsent(it.name(), _ -> new ArrayList<>()).add(it.led()));
    MirrorsReport newest =
        Collections.max(all, Comparator.comparingLong(MirrorsReport::metadataVersion));
    List<MirrorView> views = new ArrayList<>();
    for (MirrorState mirror : newest.mirrors()) {
      List<TopicState> topics =
          newest.topics().stream().filter(it -> it.mirror().equals(mirror.name())).toList();
      views.add(MirrorView.of(mirror, topics, leaders));
    }
    return new Mirrors(views);
  }

  private static MirrorsReport withAllPages(
      Reports reports, int node, MirrorsQuery query, MirrorsReport first) {
    List<TopicState> topics = new ArrayList<>(first.topics());
    for (MirrorsReport page = first; page.hasMore() && !page.topics().isEmpty(); ) {
      page =
          reports
              .ask(node, new MirrorsQuery(query.mirror(), query.topic(), topics.getLast().name()))
              .firstOrThrow();
      topics.addAll(page.topics());
    }
    return new MirrorsReport(first.metadataVersion(), first.mirrors(), topics, false);
  }
}
