package io.barnabas.admin.schemas;

import io.barnabas.formats.schema.SchemaType;
import java.util.Optional;

/**
 * A record's key or value decoded to JSON, or the reason why it could not be decoded.
 *
 * @param json as text, so that a browser does not round its numbers
 * @param isTruncated whether only the start of the JSON is included
 * @param schema the ID or the GUID that the record names
 * @param problem a sentence on why decoding failed
 */
public record Decoded(
    Optional<String> json,
    boolean isTruncated,
    Optional<String> schema,
    Optional<SchemaType> type,
    Optional<String> problem) {

  /**
   * Returns the decoded field for display: its JSON, without quotes if it is a UUID or a number
   * rather than data with a schema.
   */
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
