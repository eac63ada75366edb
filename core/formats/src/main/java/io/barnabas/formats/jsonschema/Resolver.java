package io.barnabas.formats.jsonschema;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.barnabas.formats.json.JsonTrees;
import io.barnabas.formats.schema.Referenced;
import io.barnabas.formats.schema.SchemaLimits;
import io.barnabas.formats.schema.Steps;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLDecoder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;

/** Finds the subschemas of a schema and its references, and the target of each {@code $ref}. */
final class Resolver {
  static final List<String> REFS = List.of("$ref", "$dynamicRef", "$recursiveRef");
  static final List<String> DEFINITIONS = List.of("definitions", "$defs");

  private static final URI BASE = URI.create("schema://registry/");

  /** The name used for the only dynamic anchor of draft 2019-09, which has no name of its own. */
  private static final String RECURSIVE_ANCHOR = "";

  /**
   * A schema that has a reference.
   *
   * @param isAmbiguous whether the target depends on the path by which a validator gets here, or
   *     the schema has a second reference
   */
  record Link(ObjectNode schema, String ref, Optional<JsonNode> target, boolean isAmbiguous) {}

  /** The kind of file that a subschema is in. */
  private enum Origin {
    REGISTERED,
    META_SCHEMA,
    VOCABULARY
  }

  /**
   * A subschema with the resource to which its JSON pointers refer, and that resource's base
   * address.
   */
  private record Place(JsonNode schema, JsonNode resource, URI base, Draft draft, Origin origin) {
    Place at(JsonNode other) {
      return new Place(other, resource, base, draft, origin);
    }
  }

  private final JsonNode root;
  private final Map<String, Place> byName = new HashMap<>();
  private final Map<String, Place> byAddress = new HashMap<>();
  private final Map<String, Place> builtIn = new HashMap<>();
  private final IdentityHashMap<JsonNode, Map<String, Place>> anchors = new IdentityHashMap<>();

  /** The subschemas that declare dynamic anchors, by anchor name and then by enclosing resource. */
  private final Map<String, IdentityHashMap<JsonNode, JsonNode>> dynamicAnchors = new HashMap<>();

  private final IdentityHashMap<JsonNode, Place> seen = new IdentityHashMap<>();
  private final List<Place> places = new ArrayList<>();

  /**
   * Indexes a schema and its references. A referenced schema that names no draft gets the root's,
   * as in validators.
   */
  Resolver(JsonNode root, List<Referenced> references, Steps values) {
    this.root = root;
    Draft draft = Draft.of(root);
    URI base = visit(new Place(root, root, BASE, draft, Origin.REGISTERED)).base();
    for (Referenced each : references) {
      JsonNode tree = JsonTrees.parseSchema(each.text(), false, values);
      URI address = resolve(base, each.name()).orElse(BASE);
      Place place = visit(new Place(tree, tree, address, Draft.of(tree, draft), Origin.REGISTERED));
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

  /**
   * Indexes a subschema and all those within it. Returns its place with the base address that its
   * own identifier gives it.
   */
  private Place visit(Place given) {
    JsonNode schema = given.schema();
    if (!schema.isObject() || seen.containsKey(schema)) {
      return seen.getOrDefault(schema, given);
    }

    Place place = identify(given);
    seen.put(schema, place);
    places.add(place);
    for (String keyword : Keywords.WITH_SCHEMAS) {
      JsonNode value = schema.path(keyword);
      (value.isArray() ? value : List.of(value)).forEach(it -> visit(place.at(it)));
    }
    for (List<String> keywords : List.of(Keywords.WITH_NAMES, DEFINITIONS)) {
      keywords.forEach(keyword -> schema.path(keyword).forEach(it -> visit(place.at(it))));
    }
    return place;
  }

  private Place identify(Place given) {
    JsonNode schema = given.schema();
    String[] id = (schema.path(given.draft().idKeyword()).asText() + "#").split("#", -1);
    Place place =
        resolve(given.base(), id[0])
            .filter(_ -> !id[0].isEmpty())
            .map(base ->
                new Place(schema, schema, base, Draft.of(schema, given.draft()), given.origin()))
            .orElse(given);
    if (place.origin() == Origin.REGISTERED) {
      byAddress.putIfAbsent(place.base().toString(), place);
    }
    for (String anchor :
        List.of(id[1], schema.path("$anchor").asText(), schema.path("$dynamicAnchor").asText())) {
      if (!anchor.isEmpty()) {
        anchors.computeIfAbsent(place.resource(), _ -> new HashMap<>()).put(anchor, place);
      }
    }
    // A validator reaches a vocabulary through its meta-schema, whose anchor takes precedence.
    if (place.origin() != Origin.VOCABULARY) {
      dynamicAnchor(schema)
          .ifPresent(name ->
              dynamicAnchors
                  .computeIfAbsent(name, _ -> new IdentityHashMap<>(2))
                  .putIfAbsent(place.resource(), schema));
    }
    return place;
  }

  private static Optional<String> dynamicAnchor(JsonNode schema) {
    return schema.path("$recursiveAnchor").booleanValue()
        ? Optional.of(RECURSIVE_ANCHOR)
        : Optional.ofNullable(schema.path("$dynamicAnchor").textValue());
  }

  /**
   * Resolves every reference, and returns each schema that has one with its target. References
   * found within targets are included.
   */
  List<Link> links() {
    List<Link> links = new ArrayList<>();
    for (int i = 0; i < places.size(); i++) {
      Place place = places.get(i);
      List<String> refs =
          REFS.stream()
              .filter(keyword -> place.schema().path(keyword).isTextual())
              .filter(keyword -> !place.draft().laterKeywords().contains(keyword))
              .map(keyword -> place.schema().get(keyword).textValue())
              .toList();
      if (!refs.isEmpty()) {
        Optional<JsonNode> target = find(place, refs.getFirst()).map(it -> visit(it).schema());
        links.add(new Link((ObjectNode) place.schema(), refs.getFirst(), target, refs.size() > 1));
      }
    }
    return links.stream().map(this::withDynamicTarget).toList();
  }

  /**
   * Returns a link with the static target of its dynamic reference, or marked as ambiguous. Such a
   * reference leads to the outermost resource on the validator's path that has the anchor. That is
   * the same for all paths if the root has the anchor, or if only one resource has it.
   */
  private Link withDynamicTarget(Link link) {
    Optional<IdentityHashMap<JsonNode, JsonNode>> byResource =
        link.target()
            .filter(_ -> !link.isAmbiguous() && !link.schema().has("$ref"))
            .flatMap(Resolver::dynamicAnchor)
            .filter(name -> link.ref().endsWith("#" + name))
            .map(dynamicAnchors::get);
    if (byResource.isEmpty()) {
      return link;
    }
    Optional<JsonNode> target =
        byResource.get().size() == 1
            ? byResource.get().values().stream().findFirst()
            : Optional.ofNullable(byResource.get().get(root));
    return new Link(link.schema(), link.ref(), target.or(link::target), target.isEmpty());
  }

  private Optional<Place> find(Place from, String ref) {
    String[] parts = ref.split("#", 2);
    Optional<Place> resource =
        parts[0].isEmpty() ? Optional.of(from.at(from.resource())) : findResource(from, parts[0]);
    return resource
        .flatMap(it -> parts.length == 1 ? Optional.of(it) : within(it, parts[1]))
        .filter(it -> it.schema().isObject() || it.schema().isBoolean());
  }

  /**
   * Finds the schema resource with a name or address. A registered schema takes precedence over the
   * meta-schema with the same address.
   */
  private Optional<Place> findResource(Place from, String name) {
    Optional<String> address = resolve(from.base(), name).map(URI::toString);
    if (from.origin() != Origin.REGISTERED) {
      return address
          .flatMap(MetaSchemas::vocabularyFile)
          .map(file -> builtIn(file, Origin.VOCABULARY));
    }
    return Optional.ofNullable(byName.get(name))
        .or(() -> address.map(byAddress::get))
        .or(() -> MetaSchemas.file(name).map(file -> builtIn(file, Origin.META_SCHEMA)));
  }

  private Place builtIn(String file, Origin origin) {
    return builtIn.computeIfAbsent(
        file,
        _ -> {
          JsonNode tree = MetaSchemas.read(file);
          return visit(new Place(tree, tree, BASE, Draft.of(tree), origin));
        });
  }

  private Optional<Place> within(Place resource, String fragment) {
    if (!fragment.isEmpty() && !fragment.startsWith("/")) {
      return Optional.ofNullable(anchors.getOrDefault(resource.schema(), Map.of()).get(fragment));
    }
    try {
      String pointer =
          URLDecoder.decode(SchemaLimits.checkName(fragment).replace("+", "%2B"), UTF_8);
      return Optional.of(resource.at(resource.schema().at(pointer)));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  /** Visits each subschema that is an object, with its draft. */
  void forEachSchema(BiConsumer<ObjectNode, Draft> visitor) {
    places.forEach(place -> visitor.accept((ObjectNode) place.schema(), place.draft()));
  }
}
