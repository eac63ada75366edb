package io.barnabas.formats.jsonschema;

import com.fasterxml.jackson.databind.JsonNode;
import io.barnabas.formats.schema.Incompatibility;
import java.util.List;

/** Compares a subschema of the reader with one of the writer. A missing one takes every value. */
@FunctionalInterface
interface Subschemas {
  List<Incompatibility> compare(JsonNode reader, JsonNode writer, String path);
}
