package io.barnabas.formats.jsonschema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import io.barnabas.formats.schema.Incompatibility;
import java.util.List;

/**
 * The proofs that the rules for keywords need about subschemas. No problems and {@code true} mean
 * that a statement is proven. Otherwise it may hold or not. A missing schema accepts every value.
 */
interface Subschemas {
  /** The path of a whole schema. */
  String TOP = "#";

  /**
   * Checks that the reader's schema accepts each value that all of the writer's schemas accept.
   * Only for the schemas of a property, a property's name or an item.
   */
  List<Incompatibility> compare(JsonNode read, List<JsonNode> written, String path);

  /**
   * Checks that a reader's subschema, which applies to the compared value itself, accepts every
   * value that meets the writer's conditions. Returns the problems otherwise.
   */
  List<Incompatibility> compareInPlace(JsonNode read, Conjunction written, String path);

  /** Whether a subschema that applies to the value itself accepts none of the written values. */
  boolean refuses(JsonNode schema, Conjunction written);

  /** Whether no value meets all of the conditions. */
  boolean isEmpty(Conjunction written);

  /** Whether no property or item can be valid for all of these schemas. */
  default boolean isEmpty(List<JsonNode> written) {
    return fits(BooleanNode.FALSE, written);
  }

  default boolean fits(JsonNode read, List<JsonNode> written) {
    return compare(read, written, TOP).isEmpty();
  }

  default boolean fitsInPlace(JsonNode read, Conjunction written) {
    return compareInPlace(read, written, TOP).isEmpty();
  }
}
