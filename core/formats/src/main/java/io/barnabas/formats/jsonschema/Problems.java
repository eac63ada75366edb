package io.barnabas.formats.jsonschema;

import io.barnabas.formats.schema.Incompatibility;
import java.util.ArrayList;
import java.util.List;

/** The first problems of a comparison, each once. Not thread-safe. */
final class Problems {
  private final List<Incompatibility> found = new ArrayList<>(0);

  void add(Incompatibility problem) {
    if (!isFull() && !found.contains(problem)) {
      found.add(problem);
    }
  }

  void addAll(List<Incompatibility> problems) {
    problems.forEach(this::add);
  }

  boolean isFull() {
    return found.size() >= Incompatibility.MAX_COUNT;
  }

  List<Incompatibility> list() {
    return List.copyOf(found);
  }
}
