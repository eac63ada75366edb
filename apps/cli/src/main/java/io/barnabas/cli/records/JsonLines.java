package io.barnabas.cli.records;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import io.barnabas.admin.AdminException;
import io.barnabas.reports.json.Json;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.jspecify.annotations.Nullable;

/**
 * Lines as {@link RecordPrinter} writes them for programs. Unknown fields are refused, and so is a
 * line without a value: a typo must not become a tombstone.
 */
final class JsonLines implements LineFormat {
  /** The longest line. The largest record fits in it in base 64. */
  static final int MAX_LINE_BYTES = 64 << 20;

  private final JsonFactory factory =
      JsonFactory.builder()
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .streamReadConstraints(
              StreamReadConstraints.builder().maxStringLength(MAX_LINE_BYTES).build())
          .build();
  private final String topic;

  /** Reads records for this topic, whichever the lines name. */
  JsonLines(String topic) {
    this.topic = topic;
  }

  @Override
  public Optional<ProducerRecord<byte[], byte[]>> record(byte[] line, long number) {
    try (JsonParser json = parser(line)) {
      if (json.nextToken() == null) {
        return Optional.empty();
      }
      ProducerRecord<byte[], byte[]> record = record(json);
      require(json.nextToken() == null, "it has more than one JSON value");
      return Optional.of(record);
    } catch (CharacterCodingException e) {
      throw new AdminException("Line %s has text that is not UTF-8.".formatted(number), e);
    } catch (JsonProcessingException e) {
      // The parser's own message quotes the input, control characters included.
      String where = e.getLocation() == null ? "" : " near column " + e.getLocation().getColumnNr();
      throw new AdminException(
          "Line %s is malformed%s: it must be one JSON object, with each field once."
              .formatted(number, where),
          e);
    } catch (IllegalArgumentException e) {
      throw new AdminException("Line %s is not a record: %s.".formatted(number, e.getMessage()), e);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Decodes the line itself: the parser would guess an encoding, and take malformed UTF-8. */
  private JsonParser parser(byte[] line) throws IOException {
    CharBuffer text = StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(line));
    int start = text.hasRemaining() && text.get(0) == '\uFEFF' ? 1 : 0;
    return factory.createParser(text.array(), start, text.limit() - start);
  }

  private ProducerRecord<byte[], byte[]> record(JsonParser json) throws IOException {
    require(json.isExpectedStartObjectToken(), "it must be a JSON object");
    Map<String, byte @Nullable []> bytes = new HashMap<>();
    List<Header> headers = List.of();
    Integer partition = null;
    Long timestamp = null;
    for (String field = json.nextFieldName(); field != null; field = json.nextFieldName()) {
      json.nextToken();
      switch (field) {
        case "key", "keyBase64", "value", "valueBase64" -> putBytes(json, field, bytes);
        case "headers" -> headers = headers(json);
        case "partition" -> {
          Long number = number(json, field, 0, Integer.MAX_VALUE);
          partition = number == null ? null : number.intValue();
        }
        case "timestamp" -> timestamp = number(json, field, -1, Long.MAX_VALUE);
        case "topic", "offset", "timestampType" -> json.skipChildren();
        default -> throw unknown(field);
      }
    }
    require(bytes.containsKey("value"), "it has no value. A tombstone has \"value\":null");
    // -1 stands for a record without a timestamp, which a producer cannot write.
    Long time = timestamp == null || timestamp < 0 ? null : timestamp;
    return new ProducerRecord<>(
        topic, partition, time, bytes.get("key"), bytes.get("value"), headers);
  }

  private static List<Header> headers(JsonParser json) throws IOException {
    List<Header> headers = new ArrayList<>();
    if (json.hasToken(JsonToken.VALUE_NULL)) {
      return headers;
    }
    require(json.isExpectedStartArrayToken(), "headers must be an array");
    while (json.nextToken() != JsonToken.END_ARRAY) {
      require(json.isExpectedStartObjectToken(), "each header must be an object");
      Map<String, byte @Nullable []> bytes = new HashMap<>();
      for (String field = json.nextFieldName(); field != null; field = json.nextFieldName()) {
        json.nextToken();
        switch (field) {
          case "name", "value", "valueBase64" -> putBytes(json, field, bytes);
          default -> throw unknown(field);
        }
      }
      byte[] name = bytes.get("name");
      if (name == null) {
        throw new IllegalArgumentException("a header has no name");
      }
      headers.add(new RecordHeader(new String(name, StandardCharsets.UTF_8), bytes.get("value")));
    }
    return headers;
  }

  /** Reads NAME or NAMEBase64, and puts the bytes under NAME. */
  private static void putBytes(JsonParser json, String field, Map<String, byte @Nullable []> bytes)
      throws IOException {
    String name = field.replace("Base64", "");
    require(!bytes.containsKey(name), "it has both " + name + " and " + name + "Base64");
    if (json.hasToken(JsonToken.VALUE_NULL)) {
      bytes.put(name, null);
      return;
    }
    require(json.hasToken(JsonToken.VALUE_STRING), field + " must be a string or null");
    bytes.put(name, name.equals(field) ? utf8(json.getText()) : base64(field, json.getText()));
  }

  /** Refuses half of a surrogate pair, which {@code getBytes} would turn into a question mark. */
  private static byte[] utf8(String text) throws CharacterCodingException {
    ByteBuffer encoded = StandardCharsets.UTF_8.newEncoder().encode(CharBuffer.wrap(text));
    byte[] bytes = new byte[encoded.remaining()];
    encoded.get(bytes);
    return bytes;
  }

  private static byte[] base64(String field, String text) {
    try {
      return Base64.getDecoder().decode(text);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(field + " is not in base 64", e);
    }
  }

  private static @Nullable Long number(JsonParser json, String field, long least, long most)
      throws IOException {
    if (json.hasToken(JsonToken.VALUE_NULL)) {
      return null;
    }
    require(
        json.hasToken(JsonToken.VALUE_NUMBER_INT)
            && json.getNumberType() != JsonParser.NumberType.BIG_INTEGER
            && json.getLongValue() >= least
            && json.getLongValue() <= most,
        field + " must be a whole number from " + least + " to " + most);
    return json.getLongValue();
  }

  private static IllegalArgumentException unknown(String field) {
    return new IllegalArgumentException("it has the unknown field " + Json.of(field));
  }

  private static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new IllegalArgumentException(otherwise);
    }
  }
}
