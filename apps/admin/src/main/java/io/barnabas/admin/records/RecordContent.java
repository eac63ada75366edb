package io.barnabas.admin.records;

import io.barnabas.reports.json.Json;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * The key, value and headers of a record, for JSON. JSON has no bytes: those that are not UTF-8 are
 * written in base 64, under a name that says so.
 */
public record RecordContent(
    @Json.Inline Map<String, Optional<String>> key,
    @Json.Inline Map<String, Optional<String>> value,
    List<HeaderContent> headers) {
  public record HeaderContent(String name, @Json.Inline Map<String, Optional<String>> value) {}

  public static RecordContent of(byte @Nullable [] key, byte @Nullable [] value, Header[] headers) {
    List<HeaderContent> contents = new ArrayList<>(headers.length);
    for (Header header : headers) {
      contents.add(new HeaderContent(header.key(), field("value", header.value())));
    }
    return new RecordContent(field("key", key), field("value", value), contents);
  }

  /** The bytes as text, if they are UTF-8. */
  public static Optional<String> text(byte[] bytes) {
    try {
      return Optional.of(
          StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString());
    } catch (CharacterCodingException e) {
      return Optional.empty();
    }
  }

  private static Map<String, Optional<String>> field(String name, byte @Nullable [] bytes) {
    Optional<String> text = bytes == null ? Optional.empty() : text(bytes);
    return bytes == null || text.isPresent()
        ? Map.of(name, text)
        : Map.of(name + "Base64", Optional.of(Base64.getEncoder().encodeToString(bytes)));
  }
}
