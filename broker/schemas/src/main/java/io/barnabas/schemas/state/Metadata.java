package io.barnabas.schemas.state;

import java.security.MessageDigest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The tags and properties of a schema, and the names of its sensitive properties.
 *
 * @param json in canonical form, so that equal metadata has equal JSON
 */
public record Metadata(JsonObject json) {
  static final Metadata EMPTY = new Metadata(JsonObject.EMPTY);

  private static final String TAGS = "tags";
  private static final String PROPERTIES = "properties";
  private static final String SENSITIVE = "sensitive";

  public Metadata {
    json =
        json.withTransformedField(TAGS, CanonicalJson.eachValue(CanonicalJson::set))
            .withTransformedField(PROPERTIES, CanonicalJson.eachValue(CanonicalJson::text))
            .withTransformedField(SENSITIVE, CanonicalJson::set)
            .withoutEmptyFields();
  }

  public Optional<String> property(String name) {
    return properties().fields().get(name) instanceof String value
        ? Optional.of(value)
        : Optional.empty();
  }

  Metadata withProperty(String name, String value) {
    return new Metadata(json.with(PROPERTIES, properties().with(name, value).fields()));
  }

  Metadata withoutProperty(String name) {
    return new Metadata(json.with(PROPERTIES, properties().without(List.of(name)).fields()));
  }

  private JsonObject properties() {
    return objectIn(PROPERTIES);
  }

  private JsonObject objectIn(String name) {
    return json.fields().get(name) instanceof Map
        ? json.object(name).orElseThrow()
        : JsonObject.EMPTY;
  }

  /**
   * Merges two sets of metadata. Where tags or properties have the same name, those of {@code
   * other} are used.
   */
  Metadata overriddenBy(Metadata other) {
    return new Metadata(
        json.withAll(other.json)
            .with(TAGS, objectIn(TAGS).withAll(other.objectIn(TAGS)).fields())
            .with(PROPERTIES, properties().withAll(other.properties()).fields())
            .with(
                SENSITIVE,
                Stream.concat(json.elements(SENSITIVE), other.json.elements(SENSITIVE)).toList()));
  }

  void digest(MessageDigest md5) {
    for (String name : List.of(TAGS, PROPERTIES, SENSITIVE)) {
      CanonicalJson.digest(json.fields().get(name), md5);
    }
  }
}
