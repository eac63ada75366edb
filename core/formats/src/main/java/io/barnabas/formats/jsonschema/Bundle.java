package io.barnabas.formats.jsonschema;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.barnabas.formats.json.JsonTrees;
import io.barnabas.formats.schema.InvalidSchemaException;
import io.barnabas.formats.schema.Referenced;
import io.barnabas.formats.schema.SchemaLimits;
import io.barnabas.formats.schema.Steps;
import io.barnabas.world.Printable;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLDecoder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A schema and its references as one document. Each {@code $ref} is rewritten to an entry in a list
 * of targets, and identifiers are removed. A dynamic reference is read as a static one. Nothing
 * changes after the constructor.
 */
final class Bundle {
  /** The validator ignores keywords with this prefix. */
  private static final String TARGETS = "x-targets";

  private static final URI BASE = URI.create("schema://registry/");

  private static final List<String> REFS = List.of("$ref", "$dynamicRef", "$recursiveRef");
  private static final List<String> IDS =
      List.of("$schema", "$id", "id", "$anchor", "$dynamicAnchor", "$recursiveAnchor");

  /** The keywords whose value is a schema, or an array of them. */
  private static final List<String> WITH_SCHEMAS =
      List.of(
          "allOf",
          "anyOf",
          "oneOf",
          "not",
          "if",
          "then",
          "else",
          "items",
          "prefixItems",
          "additionalItems",
          "unevaluatedItems",
          "contains",
          "additionalProperties",
          "unevaluatedProperties",
          "propertyNames");

  /** The keywords whose value has a schema for each name. */
  private static final List<String> WITH_NAMES =
      List.of(
          "properties",
          "patternProperties",
          "dependencies",
          "dependentSchemas",
          "definitions",
          "$defs");

  /** A subschema, the schema to which its pointers refer, and the address of that. */
  private record Place(JsonNode schema, JsonNode resource, URI base, Draft draft) {
    Place at(JsonNode other) {
      return new Place(other, resource, base, draft);
    }
  }

  private final Draft draft;
  private final JsonNode root;
  private final ObjectNode document = JsonNodeFactory.instance.objectNode();

  /** By the node of the rewritten {@code $ref}. */
  private final IdentityHashMap<JsonNode, JsonNode> targets = new IdentityHashMap<>();

  /**
   * Takes the tree for itself.
   *
   * @param values that the references may have
   * @param isStrict whether a {@code $ref} without a target is refused, or takes any value
   */
  Bundle(JsonNode root, List<Referenced> references, Steps values, boolean isStrict) {
    this.draft = Draft.of(root);
    this.root = root;
    Resolver resolver = new Resolver(root, references, values);
    ArrayNode list = document.put("$ref", "#/" + TARGETS + "/0").putArray(TARGETS).add(root);
    IdentityHashMap<JsonNode, TextNode> pointers = new IdentityHashMap<>();
    for (Map.Entry<ObjectNode, Optional<JsonNode>> link : resolver.links(isStrict)) {
      JsonNode target = link.getValue().orElseGet(document::objectNode);
      TextNode pointer =
          pointers.computeIfAbsent(
              target, _ -> new TextNode("#/" + TARGETS + "/" + (list.add(target).size() - 1)));
      link.getKey().remove(REFS).set("$ref", pointer);
      targets.put(pointer, target);
    }
    resolver.finish();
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

  /** Empty if the {@code $ref} is of another bundle. */
  Optional<JsonNode> target(JsonNode ref) {
    return Optional.ofNullable(targets.get(ref));
  }

  /** Finds the subschemas, their addresses, and the targets of their references. */
  private static final class Resolver {
    private final Map<String, Place> byName = new HashMap<>();
    private final Map<String, Place> byAddress = new HashMap<>();
    private final IdentityHashMap<JsonNode, Map<String, Place>> anchors = new IdentityHashMap<>();
    private final IdentityHashMap<JsonNode, Place> seen = new IdentityHashMap<>();
    private final List<Place> places = new ArrayList<>();

    Resolver(JsonNode root, List<Referenced> references, Steps values) {
      URI base = visit(new Place(root, root, BASE, Draft.of(root))).base();
      for (Referenced each : references) {
        JsonNode tree = JsonTrees.schema(each.text(), false, values);
        URI address = resolve(base, each.name()).orElse(BASE);
        Place place = visit(new Place(tree, tree, address, Draft.of(tree)));
        byName.put(each.name(), place);
        byAddress.putIfAbsent(address.toString(), place);
      }
    }

    private static Optional<URI> resolve(URI base, String address) {
      try {
        return Optional.of(base.resolve(new URI(address)))
            .filter(it -> it.toString().length() <= SchemaLimits.MAX_NAME_CHARACTERS);
      } catch (URISyntaxException e) {
        return Optional.empty();
      }
    }

    /** Returns the place with the base that its own identifier gives it. */
    private Place visit(Place given) {
      JsonNode schema = given.schema();
      if (!schema.isObject() || seen.containsKey(schema)) {
        return seen.getOrDefault(schema, given);
      }

      Place place = identify(given);
      seen.put(schema, place);
      places.add(place);
      for (String keyword : WITH_SCHEMAS) {
        JsonNode value = schema.path(keyword);
        (value.isArray() ? value : List.of(value)).forEach(it -> visit(place.at(it)));
      }
      WITH_NAMES.forEach(keyword -> schema.path(keyword).forEach(it -> visit(place.at(it))));
      return place;
    }

    private Place identify(Place given) {
      JsonNode schema = given.schema();
      String[] id = (schema.path(given.draft().idKeyword()).asText() + "#").split("#", -1);
      Place place =
          resolve(given.base(), id[0])
              .filter(_ -> !id[0].isEmpty())
              .map(base -> new Place(schema, schema, base, given.draft()))
              .orElse(given);
      byAddress.putIfAbsent(place.base().toString(), place);
      for (String anchor :
          List.of(id[1], schema.path("$anchor").asText(), schema.path("$dynamicAnchor").asText())) {
        if (!anchor.isEmpty()) {
          anchors.computeIfAbsent(place.resource(), _ -> new HashMap<>()).put(anchor, place);
        }
      }
      return place;
    }

    /** Each schema that has a reference, with its target. A target may bring more of them. */
    List<Map.Entry<ObjectNode, Optional<JsonNode>>> links(boolean isStrict) {
      List<Map.Entry<ObjectNode, Optional<JsonNode>>> links = new ArrayList<>();
      for (int i = 0; i < places.size(); i++) {
        Place place = places.get(i);
        Optional<String> ref = ref(place.schema());
        if (ref.isPresent()) {
          Optional<JsonNode> target = find(place, ref.get()).map(it -> visit(it).schema());
          if (target.isEmpty() && isStrict) {
            throw new InvalidSchemaException(
                ("The $ref '%s' leads to no schema. Addresses are never fetched: register the other"
                        + " schema, and add a reference of that name.")
                    .formatted(Printable.shortened(ref.get(), 200)));
          }
          links.add(Map.entry((ObjectNode) place.schema(), target));
        }
      }
      return links;
    }

    private static Optional<String> ref(JsonNode schema) {
      return REFS.stream()
          .map(schema::path)
          .filter(JsonNode::isTextual)
          .map(JsonNode::textValue)
          .findFirst();
    }

    private Optional<Place> find(Place from, String ref) {
      String[] parts = ref.split("#", 2);
      Optional<Place> resource =
          parts[0].isEmpty()
              ? Optional.of(from.at(from.resource()))
              : Optional.ofNullable(byName.get(parts[0]))
                  .or(() -> resolve(from.base(), parts[0]).map(it -> byAddress.get(it.toString())));
      return resource
          .flatMap(it -> parts.length == 1 ? Optional.of(it) : within(it, parts[1]))
          .filter(it -> it.schema().isObject() || it.schema().isBoolean());
    }

    private Optional<Place> within(Place resource, String fragment) {
      if (!fragment.isEmpty() && !fragment.startsWith("/")) {
        return Optional.ofNullable(anchors.getOrDefault(resource.schema(), Map.of()).get(fragment));
      }
      try {
        String pointer = URLDecoder.decode(SchemaLimits.name(fragment).replace("+", "%2B"), UTF_8);
        return Optional.of(resource.at(resource.schema().at(pointer)));
      } catch (IllegalArgumentException e) {
        return Optional.empty();
      }
    }

    /** Removes the keywords that have done their job or have none, and adds the counting one. */
    void finish() {
      for (Place place : places) {
        ObjectNode schema = (ObjectNode) place.schema();
        schema.remove(IDS).remove(List.of("definitions", "$defs"));
        if (schema.has("$ref") && place.draft().ignoresKeywordsBesideRef()) {
          schema.retain("$ref", "default");
        }
        if (place.draft().compareTo(Draft.DRAFT_2019_09) < 0) {
          schema.remove(List.of("unevaluatedProperties", "unevaluatedItems"));
        }
        if (JsonKeywords.constrains(schema)) {
          ObjectNode rest = schema.objectNode().setAll(schema);
          schema.removeAll().put(CountingKeyword.NAME, true).setAll(rest);
        }
      }
    }
  }
}
