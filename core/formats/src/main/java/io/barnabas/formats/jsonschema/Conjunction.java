package io.barnabas.formats.jsonschema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.barnabas.formats.schema.Steps;
import java.math.BigDecimal;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Conditions that a written value is known to meet, all at once. Ignoring one of them can make a
 * proof fail, but never makes it wrong. An instance does not change once a method has returned it.
 */
final class Conjunction {
  /** A condition that holds in one of several ways. A proof can treat each as a separate case. */
  sealed interface Choice {}

  private record AnyOf(JsonNode alternatives) implements Choice {}

  private record OneOf(JsonNode alternatives) implements Choice {}

  private record Conditional(JsonNode schema) implements Choice {}

  /**
   * The value fits one alternative of a {@code oneOf}, and therefore none of the others.
   *
   * @param counts the number of alternatives in each class of equal schemas
   */
  private record Chosen(JsonNode alternatives, int index, Map<Integer, Long> counts) {}

  /**
   * The limit on the total size of all conjunctions that are in use at once, which corresponds to
   * about 1 MiB.
   */
  static final int MAX_SIZE = 30_000;

  /**
   * The number of a name's characters that count as one step, because finding a name in a set or
   * among properties compares all of them.
   */
  private static final int NAME_CHARACTERS_PER_STEP = 256;

  private static final Set<JsonType> ALL_TYPES = Set.of(JsonType.values());

  private final SchemaGraph graph;
  private final Patterns patterns;
  private final Steps steps;

  /**
   * The equivalence classes, in the {@link SchemaGraph}, of the schemas that are known to accept
   * the value.
   */
  private final Set<Integer> classes = new HashSet<>();

  /**
   * The schemas whose plain keywords, which check the value directly instead of combining other
   * schemas, are known to hold.
   */
  private final List<JsonNode> parts = new ArrayList<>();

  private final List<Choice> choices = new ArrayList<>();
  private final List<JsonNode> negated = new ArrayList<>();
  private final List<Chosen> chosen = new ArrayList<>();
  private final Set<JsonType> types = EnumSet.allOf(JsonType.class);

  /**
   * The number of entries in the implied schemas that this instance has created itself, counted for
   * its size. Its copies share them.
   */
  private int impliedNames;

  /** Creates a conjunction without conditions, which every value meets. */
  Conjunction(SchemaGraph graph, Patterns patterns, Steps steps) {
    this.graph = graph;
    this.patterns = patterns;
    this.steps = steps;
  }

  private Conjunction copy() {
    steps.consume(1 + size() / 8);
    Conjunction copy = new Conjunction(graph, patterns, steps);
    copy.classes.addAll(classes);
    copy.parts.addAll(parts);
    copy.choices.addAll(choices);
    copy.negated.addAll(negated);
    copy.chosen.addAll(chosen);
    copy.types.retainAll(types);
    return copy;
  }

  /** The number of conditions, which determines the heap that this takes. */
  int size() {
    return classes.size() + parts.size() + impliedNames;
  }

  /**
   * Returns a new conjunction of only these schemas' conditions, to describe a property or an item
   * of this value.
   */
  Conjunction of(List<JsonNode> schemas) {
    return new Conjunction(graph, patterns, steps).add(schemas);
  }

  Conjunction and(List<JsonNode> schemas) {
    return copy().add(schemas);
  }

  Conjunction and(JsonNode schema) {
    return and(List.of(schema));
  }

  Conjunction restrictedToTypes(Set<JsonType> kept) {
    Conjunction copy = copy();
    copy.types.retainAll(kept);
    return copy;
  }

  /**
   * Returns a copy that assumes that an {@code if} condition holds or fails, with the matching
   * {@code then} or {@code else} of each known conditional that has an equal condition.
   */
  Conjunction assuming(JsonNode condition, boolean holds) {
    Conjunction copy = copy();
    List<JsonNode> consequences = new ArrayList<>(List.of(holds ? condition : not(condition)));
    for (JsonNode conditional : conditionalsOn(condition)) {
      consequences.add(conditional.path(holds ? "then" : "else"));
    }
    copy.choices.removeIf(choice -> dependsOn(choice, condition));
    return copy.add(consequences);
  }

  /** The undecided conditionals whose {@code if} equals this one. */
  List<JsonNode> conditionalsOn(JsonNode condition) {
    return choices.stream()
        .filter(choice -> dependsOn(choice, condition))
        .map(choice -> ((Conditional) choice).schema())
        .toList();
  }

  private boolean dependsOn(Choice choice, JsonNode condition) {
    return choice instanceof Conditional(JsonNode schema)
        && graph.areEqual(schema.path("if"), condition);
  }

  static JsonNode not(JsonNode schema) {
    return JsonNodeFactory.instance.objectNode().set("not", schema);
  }

  static ObjectNode requiring(String name) {
    ObjectNode schema = JsonNodeFactory.instance.objectNode();
    schema.putArray("required").add(name);
    return schema;
  }

  /**
   * Returns a copy restricted to the objects that have a property, including the conditions that
   * depend on that property.
   */
  Conjunction withProperty(String name) {
    List<JsonNode> schemas = new ArrayList<>(List.of(requiring(name)));
    for (String keyword : Keywords.DEPENDENCIES) {
      for (JsonNode dependencies : valuesOfKeyword(keyword)) {
        JsonNode each = dependencies.path(name);
        schemas.add(
            each.isArray() ? JsonNodeFactory.instance.objectNode().set("required", each) : each);
      }
    }
    return and(schemas);
  }

  private Conjunction add(List<JsonNode> schemas) {
    int before = parts.size();
    Deque<JsonNode> due = new ArrayDeque<>(schemas);
    while (!due.isEmpty()) {
      steps.consume(1);
      JsonNode schema = graph.resolve(due.remove());
      if (Keywords.isFalse(schema)) {
        types.clear();
      } else if (schema.isObject() && isNew(schema)) {
        graph.target(schema).ifPresent(due::add);
        schema.path("allOf").forEach(due::add);
        addOwnKeywords(schema);
      }
      if (size() > MAX_SIZE) {
        throw new Steps.ExhaustedException();
      }
    }
    if (parts.size() > before) {
      values()
          .ifPresent(values -> {
            Set<JsonType> listed = EnumSet.noneOf(JsonType.class);
            values.values().forEach(value -> listed.addAll(JsonType.of(value)));
            types.retainAll(listed);
          });
    }
    return this;
  }

  private boolean isNew(JsonNode node) {
    return graph.classOf(node).map(classes::add).orElse(true);
  }

  private void addOwnKeywords(JsonNode schema) {
    if (Keywords.hasPlainKeyword(schema)) {
      parts.add(schema);
      steps.consume(schema.path("type").size() / 8);
      types.retainAll(JsonType.declaredBy(schema, ALL_TYPES));
      for (JsonNode implied : Evaluator.impliedBy(schema, graph, steps)) {
        parts.add(implied);
        impliedNames += implied.valueStream().mapToInt(JsonNode::size).sum();
      }
    }
    if (schema.path("anyOf").isArray() && isNew(schema.get("anyOf"))) {
      choices.add(new AnyOf(schema.get("anyOf")));
    }
    if (schema.path("oneOf").isArray() && isNew(schema.get("oneOf"))) {
      choices.add(new OneOf(schema.get("oneOf")));
    }
    if (schema.has("if") && (schema.has("then") || schema.has("else"))) {
      choices.add(new Conditional(schema));
    }
    if (schema.has("not")) {
      negated.add(schema.get("not"));
    }
  }

  /** The choices that have not been split into cases. */
  List<Choice> choices() {
    return Collections.unmodifiableList(choices);
  }

  Conjunction withChoices(List<Choice> kept) {
    Conjunction copy = copy();
    copy.choices.clear();
    copy.choices.addAll(kept);
    return copy;
  }

  /**
   * Splits this conjunction into one case for each way in which a choice can hold. Every value that
   * meets the conditions and the choice is in one of the cases.
   */
  Stream<Conjunction> cases(Choice choice) {
    return switch (choice) {
      case AnyOf(JsonNode alternatives) -> alternatives.valueStream().map(this::and);
      case OneOf(JsonNode alternatives) -> exclusiveCases(alternatives);
      case Conditional(JsonNode schema) ->
          Stream.of(true, false)
              .map(holds ->
                  assuming(schema.path("if"), holds)
                      .add(List.of(schema.path(holds ? "then" : "else"))));
    };
  }

  private Stream<Conjunction> exclusiveCases(JsonNode alternatives) {
    steps.consume(alternatives.size() / 4);
    Map<Integer, Long> counts =
        alternatives
            .valueStream()
            .flatMap(alternative -> graph.classOf(alternative).stream())
            .collect(Collectors.groupingBy(Function.identity(), Collectors.counting()));
    return IntStream.range(0, alternatives.size())
        .mapToObj(index -> {
          Conjunction each = and(alternatives.get(index));
          each.chosen.add(new Chosen(alternatives, index, counts));
          return each;
        });
  }

  /** Whether an equal schema, or an equal list of alternatives, is known to accept the value. */
  boolean includes(JsonNode node) {
    return graph.classOf(node).filter(classes::contains).isPresent();
  }

  /** Whether an equal schema is known to refuse the value. */
  boolean excludes(JsonNode schema) {
    steps.consume(1 + (negated.size() + chosen.size()) / 8);
    return negated.stream().anyMatch(each -> graph.areEqual(each, schema))
        || chosen.stream()
            .anyMatch(each ->
                graph.classOf(schema).map(each.counts()::get).orElse(0L)
                    > (graph.areEqual(each.alternatives().get(each.index()), schema) ? 1 : 0));
  }

  /** The schemas that refuse the value because of a {@code not} or an {@code else}. */
  Stream<JsonNode> negated() {
    return negated.stream();
  }

  /** The schemas that refuse the value because it fits another alternative of their oneOf. */
  Stream<JsonNode> unchosenAlternatives() {
    return chosen.stream()
        .flatMap(each ->
            IntStream.range(0, each.alternatives().size())
                .filter(index -> index != each.index())
                .mapToObj(each.alternatives()::get));
  }

  /** Forgets which schemas refuse the value. */
  Conjunction withoutNegations() {
    Conjunction copy = copy();
    copy.negated.clear();
    copy.chosen.clear();
    return copy;
  }

  List<JsonNode> parts() {
    steps.consume(parts.size() / 4);
    return Collections.unmodifiableList(parts);
  }

  /** Returns all values that the known schemas have for a keyword. */
  List<JsonNode> valuesOfKeyword(String keyword) {
    return parts().stream().filter(it -> it.has(keyword)).map(it -> it.get(keyword)).toList();
  }

  Set<JsonType> types() {
    return Collections.unmodifiableSet(types);
  }

  Optional<Bound> bound(String keyword) {
    return Bound.strictest(parts(), keyword);
  }

  Set<String> required() {
    Set<String> names = new LinkedHashSet<>();
    for (JsonNode list : valuesOfKeyword("required")) {
      steps.consume(list.size() / 4);
      for (JsonNode name : list) {
        steps.consume(name.asText().length() / NAME_CHARACTERS_PER_STEP);
        names.add(name.asText());
      }
    }
    return names;
  }

  /**
   * Returns the number of leading array items for which any known schema has a positional schema.
   */
  int tupleSize() {
    return parts().stream().mapToInt(part -> Keywords.tuple(part).size()).max().orElse(0);
  }

  List<JsonNode> schemasOfItem(int index) {
    return parts().stream().map(part -> Keywords.item(part, index)).toList();
  }

  /**
   * Returns the schemas that certainly apply to a property of this name. Those of patterns that
   * cannot be evaluated are left out.
   */
  List<JsonNode> schemasOfProperty(String name) {
    List<JsonNode> schemas = new ArrayList<>();
    for (JsonNode part : parts()) {
      steps.consume(name.length() / NAME_CHARACTERS_PER_STEP);
      boolean isAdditional = !part.path("properties").has(name);
      schemas.add(part.path("properties").path(name));
      for (Map.Entry<String, JsonNode> pattern : part.path("patternProperties").properties()) {
        Optional<Boolean> matches = patterns.finds(pattern.getKey(), name);
        isAdditional &= !matches.orElse(true);
        if (matches.orElse(false)) {
          schemas.add(pattern.getValue());
        }
      }
      if (isAdditional) {
        schemas.add(part.path("additionalProperties"));
      }
    }
    schemas.removeIf(graph::acceptsAll);
    return schemas;
  }

  /** The possible values by their text, if an {@code enum} or a {@code const} lists them. */
  Optional<Map<String, JsonNode>> values() {
    Optional<Map<String, JsonNode>> values =
        parts().stream()
            .flatMap(part -> Keywords.listsOfValues(part).stream())
            .map(list -> JsonValues.byText(list, steps))
            .reduce((common, next) -> {
              common.keySet().retainAll(next.keySet());
              return common;
            });
    values.ifPresent(this::removeImpossible);
    return values;
  }

  /** Removes the listed values that a type, a bound or a pattern refuses. */
  private void removeImpossible(Map<String, JsonNode> byText) {
    List<Bound> numbers = bounds("minimum", "maximum");
    List<Bound> lengths = bounds("minLength", "maxLength");
    List<JsonNode> regexes = valuesOfKeyword("pattern");
    byText
        .values()
        .removeIf(value -> {
          if (Collections.disjoint(types, JsonType.of(value))) {
            return true;
          }
          if (!value.isTextual()) {
            return value.isNumber() && !admit(numbers, value.decimalValue());
          }
          String text = value.textValue();
          return !admit(lengths, BigDecimal.valueOf(text.codePointCount(0, text.length())))
              || regexes.stream().anyMatch(it -> !patterns.finds(it.asText(), text).orElse(true));
        });
  }

  private List<Bound> bounds(String lower, String upper) {
    return Stream.concat(bound(lower).stream(), bound(upper).stream()).toList();
  }

  private static boolean admit(List<Bound> bounds, BigDecimal number) {
    return bounds.stream().allMatch(bound -> bound.admits(number));
  }
}
