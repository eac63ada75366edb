package io.barnabas.formats.jsonschema;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Arrays;
import java.util.List;

/** The versions of JSON Schema. */
enum Draft {
  DRAFT_4("draft-04"),
  DRAFT_6("draft-06"),
  DRAFT_7("draft-07"),
  DRAFT_2019_09("2019-09"),
  DRAFT_2020_12("2020-12");

  private final String inAddress;

  Draft(String inAddress) {
    this.inAddress = inAddress;
  }

  /**
   * Returns the draft that a schema names in {@code $schema}. A missing or unknown one means draft
   * 7, as in other registries.
   */
  static Draft of(JsonNode schema) {
    return of(schema, DRAFT_7);
  }

  static Draft of(JsonNode schema, Draft ifUnknown) {
    String address = schema.path("$schema").asText();
    return Arrays.stream(values())
        .filter(draft -> address.contains(draft.inAddress))
        .findFirst()
        .orElse(ifUnknown);
  }

  String idKeyword() {
    return this == DRAFT_4 ? "id" : "$id";
  }

  boolean ignoresKeywordsBesideRef() {
    return compareTo(DRAFT_7) <= 0;
  }

  /** The keywords of later drafts, which a validator ignores in a schema of this one. */
  List<String> laterKeywords() {
    return Arrays.stream(values())
        .filter(draft -> draft.compareTo(this) > 0)
        .flatMap(draft -> draft.newKeywords().stream())
        .toList();
  }

  private List<String> newKeywords() {
    return switch (this) {
      case DRAFT_4 -> List.of();
      case DRAFT_6 -> List.of("const", "contains", "propertyNames");
      case DRAFT_7 -> List.of("if", "then", "else");
      case DRAFT_2019_09 ->
          List.of(
              "$recursiveRef",
              "dependentRequired",
              "dependentSchemas",
              "minContains",
              "maxContains",
              "unevaluatedProperties",
              "unevaluatedItems");
      case DRAFT_2020_12 -> List.of("$dynamicRef", "prefixItems");
    };
  }
}
