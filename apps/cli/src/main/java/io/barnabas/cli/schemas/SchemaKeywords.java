package io.barnabas.cli.schemas;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.barnabas.admin.AdminException;
import java.io.IOException;
import java.util.HashSet;
import java.util.Set;

/**
 * Recognizes a file with other JSON than a schema, such as a registry's response or a sample
 * record. JSON Schema ignores unknown keywords, so a registry would take it as a schema that allows
 * everything.
 */
final class SchemaKeywords {
  /**
   * The keywords of JSON Schema, which also cover Avro's mandatory "type". Draft 4's "id" is left
   * out, because a registry's response has that field too.
   */
  private static final Set<String> KEYWORDS =
      Set.of(
          """
          $anchor $comment $defs $dynamicAnchor $dynamicRef $id $recursiveAnchor $recursiveRef $ref
          $schema $vocabulary additionalItems additionalProperties allOf anyOf const contains
          contentEncoding contentMediaType contentSchema default definitions dependencies
          dependentRequired dependentSchemas deprecated description else enum examples
          exclusiveMaximum exclusiveMinimum format if items maxContains maxItems maxLength
          maxProperties maximum minContains minItems minLength minProperties minimum multipleOf not
          oneOf pattern patternProperties prefixItems properties propertyNames readOnly required
          then title type unevaluatedItems unevaluatedProperties uniqueItems writeOnly
          """
              .split("\\s+"));

  private SchemaKeywords() {}

  /**
   * Checks that the text is not some other JSON than a schema.
   *
   * @throws AdminException if the text is a JSON object with fields, none of which is a schema
   *     keyword
   */
  static void rejectNonSchemaJson(String text) {
    Set<String> fields = fieldsOf(text);
    if (fields.isEmpty() || fields.stream().anyMatch(KEYWORDS::contains)) {
      return;
    }
    throw new AdminException(
        fields.contains("schema")
            ? "The file is not a schema, but has one in its field 'schema', as a registry's"
                + " responses do. Extract it, for example with 'jq -r .schema'."
            : "The file is not a schema: none of its fields is a keyword such as 'type'. The JSON"
                + " Schema that allows everything is {}.");
  }

  /** Returns the top-level field names if the text is a JSON object, otherwise an empty set. */
  private static Set<String> fieldsOf(String text) {
    Set<String> fields = new HashSet<>();
    try (JsonParser json = new JsonFactory().createParser(text)) {
      if (json.nextToken() == JsonToken.START_OBJECT) {
        while (json.nextToken() == JsonToken.FIELD_NAME) {
          fields.add(json.currentName());
          json.nextToken();
          json.skipChildren();
        }
      }
      return Set.copyOf(fields);
    } catch (IOException notJson) {
      // It may be Protobuf. Otherwise the registry says where the text is malformed.
      return Set.of();
    }
  }
}
