package io.barnabas.clusters.simulation.schemas;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The model: an ID never changes its schema, whichever node has named it and whenever. */
final class SchemaIds {
  /** An acknowledged version of a subject that is never deleted. */
  record Kept(String subject, String text, int id) {}

  private final Map<Integer, String> texts = new TreeMap<>();
  private final List<Kept> kept = new ArrayList<>();
  private int drawn;

  /** A schema that no other is equal to, in the form that the registry stores. */
  String fresh() {
    return "{\"type\":\"fixed\",\"name\":\"F\",\"size\":%s}".formatted(++drawn);
  }

  /** Takes what a response has said. */
  void note(int id, String text) {
    String known = texts.computeIfAbsent(id, _ -> text);
    if (!known.equals(text)) {
      throw new AssertionError(
          "an ID has changed its schema: %s was %s, and is %s".formatted(id, known, text));
    }
  }

  void keep(Kept version) {
    kept.add(version);
  }

  List<Kept> kept() {
    return List.copyOf(kept);
  }

  int count() {
    return texts.size();
  }

  /** The ID names the schema, and the schema leads to the ID. Returns whether both were told. */
  boolean confirm(Kept version, RegistryClient registry) {
    return registry
        .demand("GET", "/schemas/ids/%s/schema".formatted(version.id()), "")
        .flatMap(text -> {
          note(version.id(), text);
          return registry.register(version.subject(), text);
        })
        .map(id -> {
          if (id != version.id()) {
            throw new AssertionError(
                "a schema has changed its ID: %s has %s".formatted(version, id));
          }
          return id;
        })
        .isPresent();
  }
}
