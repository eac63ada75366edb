package io.barnabas.clusters.simulation.suite;

import io.barnabas.clusters.simulation.Outcome;
import io.barnabas.clusters.simulation.Outcome.Pair;
import io.barnabas.clusters.simulation.SimulatedFeature.Kind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** What many seeds came to: their failures by kind, their sums, and the pairs that met. */
final class Totals {
  /** A pair that should have met so often, and never did, is not tested although it seems so. */
  private static final int DUE_MEETINGS = 10;

  private final Map<String, List<Long>> failures = new TreeMap<>();
  private final Map<String, Long> counts = new TreeMap<>();
  private final Map<Pair, Integer> chances = new HashMap<>();
  private final Map<Pair, Integer> met = new HashMap<>();

  /** Returns whether it is the first failure of its kind. */
  boolean add(Outcome outcome) {
    outcome.counts().forEach((what, count) -> counts.merge(what, count, Long::sum));
    outcome.chances().forEach(pair -> chances.merge(pair, 1, Integer::sum));
    outcome.met().forEach(pair -> met.merge(pair, 1, Integer::sum));
    if (outcome.failure().isEmpty()) {
      return false;
    }
    List<Long> seeds =
        failures.computeIfAbsent(outcome.failure().get().kind(), _ -> new ArrayList<>());
    seeds.add(outcome.plan().seed());
    return seeds.size() == 1;
  }

  Map<String, List<Long>> failures() {
    return failures;
  }

  Map<String, Long> counts() {
    return counts;
  }

  List<String> neverMet() {
    return overdue().stream().map(pair -> pair.feature() + " and " + pair.other()).toList();
  }

  /** The pairs that have not met, although the counts of the others suggest that they should. */
  List<Pair> overdue() {
    return chances.keySet().stream()
        .filter(pair -> !hasMet(pair) && dueMeetings(pair) >= DUE_MEETINGS)
        .sorted(Comparator.comparing(Pair::feature).thenComparing(Pair::other))
        .toList();
  }

  boolean hasMet(Pair pair) {
    return met.containsKey(pair);
  }

  /** Some features begin to work late and seldom, and some actions seldom take effect. */
  private double dueMeetings(Pair pair) {
    return chances.getOrDefault(pair, 0) * share(pair.feature()) * share(pair.other());
  }

  /**
   * Of its chances that a feature or an action has used. One that has met nothing has no excuse.
   */
  private double share(String name) {
    int meetings = sum(met, name);
    return meetings == 0 ? 1 : Math.min(1, (double) meetings / sum(chances, name));
  }

  private static int sum(Map<Pair, Integer> counts, String name) {
    return counts.entrySet().stream()
        .filter(it -> it.getKey().feature().equals(name) || it.getKey().other().equals(name))
        .mapToInt(Map.Entry::getValue)
        .sum();
  }

  /** In Markdown: in how many seeds a pair met. It has a dash if no seed could let it. */
  String table() {
    List<String> features =
        Features.ALL.stream().filter(kind -> kind.percent() < 100).map(Kind::name).toList();
    List<String> rows = new ArrayList<>(features);
    chances.keySet().stream()
        .map(Pair::other)
        .distinct()
        .sorted()
        .filter(it -> !features.contains(it))
        .forEach(rows::add);
    StringBuilder table = new StringBuilder("| | " + String.join(" | ", features) + " |\n");
    table.append("| --- ".repeat(features.size() + 1)).append("|\n");
    for (String row : rows) {
      table.append(
          features.stream()
              .map(feature -> cell(new Pair(feature, row)))
              .collect(Collectors.joining(" | ", "| " + row + " | ", " |\n")));
    }
    return table.toString();
  }

  private String cell(Pair pair) {
    return chances.containsKey(pair) ? met.getOrDefault(pair, 0).toString() : "-";
  }
}
