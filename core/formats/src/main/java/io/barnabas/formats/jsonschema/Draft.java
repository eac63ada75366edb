package io.barnabas.formats.jsonschema;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Arrays;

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

  /** A schema that names none, or an unknown one, is of draft 7, as in other registries. */
  static Draft of(JsonNode schema) {
    String address = schema.path("$schema").asText();
    return Arrays.stream(values())
        .filter(draft -> address.contains(draft.inAddress))
        .findFirst()
        .orElse(DRAFT_7);
  }

  String idKeyword() {
    return this == DRAFT_4 ? "id" : "$id";
  }

  boolean ignoresKeywordsBesideRef() {
    return compareTo(DRAFT_7) <= 0;
  }
}
