package io.barnabas.formats.jsonschema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.barnabas.formats.schema.Steps;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;

/** Compares JSON values as a validator does: 1 equals 1.0, and properties have no order. */
final class JsonValues {
  private static final int CHARACTERS_PER_STEP = 64;
  private static final int DIGITS_PER_STEP = 4;

  private JsonValues() {}

  /** A text that two values share if, and only if, they are equal. */
  static String canonicalText(JsonNode value, Steps steps) {
    String text =
        switch (value.getNodeType()) {
          case NUMBER -> {
            steps.consume(value.decimalValue().precision() / DIGITS_PER_STEP);
            yield value.decimalValue().stripTrailingZeros().toString();
          }
          case ARRAY ->
              value
                  .valueStream()
                  .map(item -> canonicalText(item, steps))
                  .collect(Collectors.joining(",", "[", "]"));
          case OBJECT ->
              value
                  .propertyStream()
                  .sorted(Map.Entry.comparingByKey())
                  .map(each ->
                      new TextNode(each.getKey()) + ":" + canonicalText(each.getValue(), steps))
                  .collect(Collectors.joining(",", "{", "}"));
          default -> value.toString();
        };
    steps.consume(1 + text.length() / CHARACTERS_PER_STEP);
    return text;
  }

  static Map<String, JsonNode> byText(Iterable<JsonNode> values, Steps steps) {
    Map<String, JsonNode> byText = new LinkedHashMap<>();
    values.forEach(value -> byText.put(canonicalText(value, steps), value));
    return byText;
  }
}
