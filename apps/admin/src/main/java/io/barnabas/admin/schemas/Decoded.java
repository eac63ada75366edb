package io.barnabas.admin.schemas;

import io.barnabas.formats.schema.SchemaType;
import java.util.Optional;

/**
 * A key or a value as JSON, or the reason why it stays bytes.
 *
 * @param json as text, so that a browser does not round its numbers
 * @param isTruncated whether only the start of the JSON is here
 * @param schema the ID or the GUID that the record names
 * @param problem a sentence
 */
public record Decoded(
    Optional<String> json,
    boolean isTruncated,
    Optional<String> schema,
    Optional<SchemaType> type,
    Optional<String> problem) {

  /** The JSON, and a UUID without its quotes. */
  public Optional<String> text() {
    return schema.isPresent() ? json : json.map(it -> it.replace("\"", ""));
  }

  public Decoded truncatedTo(int maxCharacters) {
    String whole = json.orElse("");
    if (whole.length() <= maxCharacters) {
      return this;
    }
    boolean splitsLetter = Character.isLowSurrogate(whole.charAt(maxCharacters));
    String start = whole.substring(0, maxCharacters - (splitsLetter ? 1 : 0));
    return new Decoded(Optional.of(start), true, schema, type, problem);
  }
}
