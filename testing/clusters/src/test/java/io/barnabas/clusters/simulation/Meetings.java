package io.barnabas.clusters.simulation;

import static java.util.Objects.requireNonNull;

import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Which features and actions of a seed have met. An action meets a feature if it takes effect after
 * that feature has begun to work. Two features meet if they have worked on the same topic.
 */
final class Meetings {
  private final Map<SimulatedFeature.Kind, SimulatedFeature> features;
  private final Set<Outcome.Pair> chances = new HashSet<>();
  private final Set<Outcome.Pair> met = new HashSet<>();

  Meetings(Map<SimulatedFeature.Kind, SimulatedFeature> features) {
    this.features = features;
  }

  /** Every seed has the others, so they meet everything. */
  private List<SimulatedFeature.Kind> optional() {
    return features.keySet().stream().filter(kind -> kind.percent() < 100).toList();
  }

  private Set<String> topicsAtWork(SimulatedFeature.Kind kind) {
    return requireNonNull(features.get(kind)).topicsAtWork();
  }

  List<String> atWork() {
    return optional().stream()
        .filter(kind -> !topicsAtWork(kind).isEmpty())
        .map(SimulatedFeature.Kind::name)
        .toList();
  }

  int idleCount() {
    return optional().size() - atWork().size();
  }

  void noteChance(SimulatedFeature.Kind owner, Action action) {
    optional().stream()
        .filter(kind -> !kind.equals(owner) && canMeet(kind, owner))
        .filter(kind -> !kind.neverMeets().contains(action.name()))
        .forEach(kind -> chances.add(new Outcome.Pair(kind.name(), action.name())));
  }

  void noteAction(List<String> atWork, Action action) {
    atWork.forEach(feature -> met.add(new Outcome.Pair(feature, action.name())));
  }

  void noteFeatures() {
    List<SimulatedFeature.Kind> kinds = optional();
    for (SimulatedFeature.Kind one : kinds) {
      for (SimulatedFeature.Kind other : kinds.subList(kinds.indexOf(one) + 1, kinds.size())) {
        Outcome.Pair pair = new Outcome.Pair(one.name(), other.name());
        if (canMeet(one, other)) {
          chances.add(pair);
        }
        if (!Collections.disjoint(topicsAtWork(one), topicsAtWork(other))) {
          met.add(pair);
        }
      }
    }
  }

  private static boolean canMeet(SimulatedFeature.Kind one, SimulatedFeature.Kind other) {
    return !one.neverMeets().contains(other.name()) && !other.neverMeets().contains(one.name());
  }

  Set<Outcome.Pair> chances() {
    return chances;
  }

  Set<Outcome.Pair> met() {
    return met;
  }
}
