package io.barnabas.formats.jsonschema;

import com.fasterxml.jackson.databind.JsonNode;
import com.networknt.schema.ExecutionContext;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaContext;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.keyword.AbstractKeywordValidator;
import com.networknt.schema.keyword.Keyword;
import com.networknt.schema.keyword.KeywordValidator;
import com.networknt.schema.path.NodePath;
import io.barnabas.formats.schema.Steps;

/**
 * A validator keyword that charges the work budget by the size of the value that a subschema is
 * about to check. {@link Bundle} puts it before the other keywords, because only a keyword has
 * access to that value.
 */
record CountingKeyword(Steps steps) implements Keyword {
  static final String NAME = "x-steps";

  private static final int CHARACTERS_PER_STEP = 256;

  /**
   * The number of comparisons for uniqueItems that count as one step. Elements with equal hash
   * codes are compared pair by pair.
   */
  private static final int PAIRS_PER_STEP = 256;

  @Override
  public String getValue() {
    return NAME;
  }

  @Override
  public KeywordValidator newValidator(
      SchemaLocation location, JsonNode own, Schema parent, SchemaContext context) {
    JsonNode schema = parent.getSchemaNode();
    boolean isUnique = schema.path("uniqueItems").asBoolean();
    boolean comparesWhole = isUnique || schema.has("enum") || schema.has("const");
    return new AbstractKeywordValidator(NAME, own, location) {
      @Override
      public void validate(ExecutionContext run, JsonNode value, JsonNode root, NodePath place) {
        long weight = weight(value, comparesWhole);
        steps.consume(weight + (isUnique ? weight * value.size() / PAIRS_PER_STEP : 0));
      }
    };
  }

  private static long weight(JsonNode value, boolean isDeep) {
    if (value.isTextual()) {
      return value.textValue().length() / CHARACTERS_PER_STEP;
    }
    return value.size()
        + (isDeep ? value.valueStream().mapToLong(it -> weight(it, true)).sum() : 0);
  }
}
