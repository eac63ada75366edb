package io.barnabas.formats.jsonschema;

import io.barnabas.formats.schema.Steps;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * Divides the nodes of a graph, which may have cycles, into equivalence classes by partition
 * refinement. Two nodes end up in the same class if they start in the same one, and their children
 * are pairwise in the same class too. An instance is used once.
 */
final class Partition {
  private final Steps steps;
  private final List<Integer> classes = new ArrayList<>();
  private final List<List<Integer>> children = new ArrayList<>();

  /** The number of nodes in each class. */
  private final List<Integer> sizes = new ArrayList<>();

  Partition(Steps steps) {
    this.steps = steps;
  }

  /** Adds the next node. Nodes and classes are numbered from 0 in the order of their first use. */
  void add(int firstClass, List<Integer> itsChildren) {
    if (firstClass == sizes.size()) {
      sizes.add(0);
    }
    sizes.set(firstClass, sizes.get(firstClass) + 1);
    classes.add(firstClass);
    children.add(List.copyOf(itsChildren));
  }

  /**
   * Splits the classes until they are stable, and returns each node's class. A round visits only
   * the parents of the nodes that moved in the round before.
   */
  int[] refine() {
    List<List<Integer>> parents = new ArrayList<>();
    classes.forEach(_ -> parents.add(new ArrayList<>(1)));
    for (int node = 0; node < classes.size(); node++) {
      for (int child : children.get(node)) {
        parents.get(child).add(node);
      }
    }
    Collection<Integer> due = IntStream.range(0, classes.size()).boxed().toList();
    while (!due.isEmpty()) {
      Set<Integer> next = new TreeSet<>();
      for (Map<String, List<Integer>> groups : groupByClassAndChildren(due)) {
        split(List.copyOf(groups.values())).forEach(moved -> next.addAll(parents.get(moved)));
      }
      due = next;
    }
    return classes.stream().mapToInt(Integer::intValue).toArray();
  }

  private Collection<Map<String, List<Integer>>> groupByClassAndChildren(Collection<Integer> due) {
    Map<Integer, Map<String, List<Integer>>> groups = new LinkedHashMap<>();
    for (int node : due) {
      steps.consume(1L + children.get(node).size());
      if (sizes.get(classes.get(node)) > 1) {
        String key = children.get(node).stream().map(classes::get).toList().toString();
        groups
            .computeIfAbsent(classes.get(node), _ -> new LinkedHashMap<>(2))
            .computeIfAbsent(key, _ -> new ArrayList<>(2))
            .add(node);
      }
    }
    return groups.values();
  }

  /**
   * Moves groups of one class into new classes, and returns the moved nodes. The nodes that were
   * not visited stay in the class. If all were visited, the largest group stays.
   */
  private List<Integer> split(List<List<Integer>> groups) {
    int old = classes.get(groups.getFirst().getFirst());
    boolean areAllVisited = groups.stream().mapToInt(List::size).sum() == sizes.get(old);
    List<List<Integer>> leaving =
        groups.stream()
            .sorted(Comparator.comparingInt(group -> -group.size()))
            .skip(areAllVisited ? 1 : 0)
            .toList();
    for (List<Integer> group : leaving) {
      group.forEach(node -> classes.set(node, sizes.size()));
      sizes.add(group.size());
      sizes.set(old, sizes.get(old) - group.size());
    }
    return leaving.stream().flatMap(List::stream).toList();
  }
}
