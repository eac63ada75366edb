package io.barnabas.formats.jsonschema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.barnabas.formats.schema.InvalidSchemaException;
import io.barnabas.formats.schema.Referenced;
import io.barnabas.formats.schema.Steps;
import io.barnabas.world.Printable;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;

/**
 * A schema and its references as one document. Each {@code $ref} is rewritten to an entry in a list
 * of targets, and identifiers are removed. A dynamic reference becomes a static one. Nothing
 * changes after the constructor.
 */
final class Bundle {
  /** The validator ignores keywords with this prefix. */
  private static final String TARGETS = "x-targets";

  private static final List<String> IDS =
      List.of("$schema", "$id", "id", "$anchor", "$dynamicAnchor", "$recursiveAnchor");

  private final Draft draft;
  private final JsonNode root;
  private final ObjectNode document = JsonNodeFactory.instance.objectNode();
  private final Optional<String> ambiguousRef;

  /**
   * The target schema of each {@code $ref}, keyed by the identity of the rewritten {@code $ref}'s
   * node.
   */
  private final IdentityHashMap<JsonNode, JsonNode> targets = new IdentityHashMap<>();

  /**
   * Resolves a schema's references, and rewrites its tree in place.
   *
   * @param values the budget for the JSON values of the references
   * @param isStrict whether a {@code $ref} without a target is refused, rather than accepting any
   *     value
   */
  Bundle(JsonNode root, List<Referenced> references, Steps values, boolean isStrict) {
    this.draft = Draft.of(root);
    this.root = root;
    Resolver resolver = new Resolver(root, references, values);
    List<Resolver.Link> links = resolver.links();
    ambiguousRef =
        links.stream().filter(Resolver.Link::isAmbiguous).map(Resolver.Link::ref).findFirst();
    ArrayNode list = document.put("$ref", "#/" + TARGETS + "/0").putArray(TARGETS).add(root);
    IdentityHashMap<JsonNode, TextNode> pointers = new IdentityHashMap<>();
    for (Resolver.Link link : links) {
      JsonNode target = link.target().orElseGet(() -> unresolved(link.ref(), isStrict));
      TextNode pointer =
          pointers.computeIfAbsent(
              target, _ -> new TextNode("#/" + TARGETS + "/" + (list.add(target).size() - 1)));
      link.schema().remove(Resolver.REFS).set("$ref", pointer);
      targets.put(pointer, target);
    }
    resolver.forEachSchema(this::simplify);
  }

  private JsonNode unresolved(String ref, boolean isStrict) {
    if (isStrict) {
      throw new InvalidSchemaException(
          ("The $ref '%s' leads to no schema. Addresses are never fetched: register the other"
                  + " schema, and add a reference of that name.")
              .formatted(Printable.shortened(ref, 200)));
    }
    return document.objectNode().put(Keywords.UNRESOLVED, ref);
  }

  /**
   * Removes the keywords that have no effect any more, or none in the schema's draft. Adds keywords
   * for what else differs between drafts, and the keyword that counts the validator's steps.
   */
  private void simplify(ObjectNode schema, Draft own) {
    schema.remove(IDS).remove(Resolver.DEFINITIONS).remove(own.laterKeywords());
    schema.remove(Keywords.INTERNAL).remove(Keywords.malformedKeywords(schema));
    if (schema.has("$ref") && own.ignoresKeywordsBesideRef()) {
      schema.retain("$ref");
    }
    if (own == Draft.DRAFT_4 && Keywords.namesInteger(schema)) {
      schema.put(Keywords.STRICT_INTEGERS, true);
    }
    if (own == Draft.DRAFT_2020_12 && schema.has("contains")) {
      schema.put(Keywords.CONTAINS_EVALUATES, true);
    }
    if (draft != Draft.DRAFT_4) {
      useNumericExclusive(schema, "minimum", "exclusiveMinimum");
      useNumericExclusive(schema, "maximum", "exclusiveMaximum");
    }
    if (Keywords.hasPlainKeyword(schema)) {
      ObjectNode rest = schema.objectNode().setAll(schema);
      schema.removeAll().put(CountingKeyword.NAME, true).setAll(rest);
    }
  }

  /**
   * Rewrites draft 4's boolean exclusive bound to the numeric form of later drafts. The validator
   * uses the root's draft throughout, even for a referenced schema of draft 4.
   */
  private static void useNumericExclusive(ObjectNode schema, String inclusive, String exclusive) {
    if (schema.path(exclusive).isBoolean()
        && schema.remove(exclusive).booleanValue()
        && schema.has(inclusive)) {
      schema.set(exclusive, schema.remove(inclusive));
    }
  }

  Draft draft() {
    return draft;
  }

  JsonNode root() {
    return root;
  }

  JsonNode document() {
    return document;
  }

  /**
   * Returns the schema to which a {@code $ref} node points, or empty if the node belongs to another
   * bundle.
   */
  Optional<JsonNode> target(JsonNode ref) {
    return Optional.ofNullable(targets.get(ref));
  }

  /**
   * Returns a reference that does not have exactly one static target, such as some dynamic
   * references, if the bundle has any.
   */
  Optional<String> ambiguousRef() {
    return ambiguousRef;
  }
}
