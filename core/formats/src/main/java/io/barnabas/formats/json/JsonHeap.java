package io.barnabas.formats.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import io.barnabas.formats.schema.SchemaLimits;
import java.io.IOException;
import java.util.List;
import java.util.Set;

/** Estimates the heap that is built from JSON texts, without building it. For one use. */
public final class JsonHeap {
  private static final int BYTES_PER_OBJECT = 700;
  private static final int BYTES_PER_VALUE = 250;

  /**
   * The JSON keys whose values count as names. Each type, alias and subschema may have copies of a
   * namespace or an address.
   */
  private static final Set<String> NAMES = Set.of("name", "namespace", "$id", "id");

  private static final int COPIES_OF_NAME = 4;

  /**
   * The heap for one draft's meta-schema. A JSON Schema gets a copy of each one that it refers to.
   */
  private static final int BYTES_PER_META_SCHEMA = 300 << 10;

  private static final int META_SCHEMAS = 5;
  private static final Set<String> REFS = Set.of("$ref", "$dynamicRef", "$recursiveRef");

  private static final JsonFactory FACTORY =
      JsonFactory.builder()
          .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
          .enable(JsonReadFeature.ALLOW_JAVA_COMMENTS)
          .streamReadConstraints(
              StreamReadConstraints.builder().maxNestingDepth(SchemaLimits.MAX_DEPTH).build())
          .build();

  private long objects;
  private long values;
  private long strings;
  private int longestName;
  private long metaSchemaRefs;

  private JsonHeap() {}

  /**
   * Estimates the heap in bytes that parsing these JSON texts takes, not counting the characters
   * themselves.
   */
  public static long estimateBytes(List<String> texts) {
    JsonHeap heap = new JsonHeap();
    for (String text : texts) {
      if (!heap.count(text)) {
        break;
      }
    }
    return heap.objects * BYTES_PER_OBJECT
        + heap.values * BYTES_PER_VALUE
        + Math.min(heap.metaSchemaRefs, META_SCHEMAS) * BYTES_PER_META_SCHEMA
        + heap.strings
            * COPIES_OF_NAME
            * Math.min(heap.longestName, SchemaLimits.MAX_NAME_CHARACTERS);
  }

  /**
   * Adds a text's values to the counts. Returns false if it is malformed, which the real parser
   * will report.
   */
  private boolean count(String text) {
    try (JsonParser parser = FACTORY.createParser(text)) {
      for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
        values += token.isScalarValue() || token.isStructStart() ? 1 : 0;
        objects += token == JsonToken.START_OBJECT ? 1 : 0;
        if (token == JsonToken.VALUE_STRING) {
          strings++;
          String key = String.valueOf(parser.currentName());
          if (NAMES.contains(key)) {
            longestName = Math.max(longestName, parser.getTextLength());
          } else if (REFS.contains(key) && parser.getText().contains("//json-schema.org/")) {
            metaSchemaRefs++;
          }
        }
      }
      return true;
    } catch (IOException _) {
      return false;
    }
  }
}
