package io.barnabas.cli.records;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.barnabas.reports.json.Json;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.jspecify.annotations.Nullable;

/**
 * One JSON object as {@link RecordPrinter}, {@code kcat -J} or {@code rpk topic consume} prints it.
 * Unknown fields are refused, and so is an object without a value: a typo must not become a
 * tombstone. Each refusal is an {@link IllegalArgumentException} with a part of a sentence.
 */
final class JsonRecord {
  /**
   * The JSON fields that {@code barnabas consume --json} prints. They include all fields that rpk
   * prints.
   */
  private static final Set<String> OWN =
      Set.of(
          "topic",
          "partition",
          "offset",
          "timestamp",
          "timestampType",
          "headers",
          "key",
          "keyBase64",
          "value",
          "valueBase64",
          "keyJson",
          "keyProblem",
          "valueJson",
          "valueProblem");

  private static final Set<String> OF_KCAT =
      Set.of("topic", "partition", "offset", "tstype", "ts", "broker", "headers", "key", "payload");

  private static final List<String> LAST_OF_RPK = List.of("timestamp", "partition", "offset");
  private static final Set<String> OF_KAFKACTL = Set.of("Partition", "Offset", "Key", "Value");

  private final JsonParser json;
  private final Charset charset;
  private final List<String> fields = new ArrayList<>();
  private final Map<String, byte @Nullable []> bytes = new HashMap<>();
  private final List<Header> headers = new ArrayList<>();
  private boolean hasFlatHeaders;
  private boolean isTimeUnknown;
  private @Nullable Integer partition;
  private @Nullable Long timestamp;

  private JsonRecord(JsonParser json, Charset charset) {
    this.json = json;
    this.charset = charset;
  }

  /**
   * Reads the object that begins at the parser's token.
   *
   * @param charset by which the parser's text was decoded
   */
  static JsonRecord read(JsonParser json, Charset charset) throws IOException {
    require(json.isExpectedStartObjectToken(), "it must be a JSON object");
    JsonRecord record = new JsonRecord(json, charset);
    for (String field = json.nextFieldName(); field != null; field = json.nextFieldName()) {
      json.nextToken();
      record.readField(field);
    }
    record.check();
    return record;
  }

  boolean isKcatFormat() {
    return fields.contains("payload");
  }

  /**
   * Returns whether rpk printed this record, which can be recognized only by the order of its
   * fields.
   */
  boolean isRpkFormat() {
    int last = fields.size() - LAST_OF_RPK.size();
    return last > 0
        && fields.getFirst().equals("topic")
        && fields.subList(last, fields.size()).equals(LAST_OF_RPK);
  }

  ProducerRecord<byte[], byte[]> toProducerRecord(String topic) {
    // -1 stands for a record without a timestamp, which a producer cannot write.
    Long time = timestamp == null || timestamp < 0 || isTimeUnknown ? null : timestamp;
    byte[] value = bytes.get(isKcatFormat() ? "payload" : "value");
    return new ProducerRecord<>(topic, partition, time, bytes.get("key"), value, headers);
  }

  private void readField(String field) throws IOException {
    fields.add(field);
    switch (field) {
      case "key", "keyBase64", "value", "valueBase64", "payload" -> putBytes(field, bytes);
      case "headers" -> readHeaders();
      case "partition" -> {
        Long number = number(field, 0, Integer.MAX_VALUE);
        partition = number == null ? null : number.intValue();
      }
      case "timestamp", "ts" -> timestamp = number(field, -1, Long.MAX_VALUE);
      case "tstype" -> {
        require(json.hasToken(JsonToken.VALUE_STRING), "tstype must be a string");
        isTimeUnknown = json.getText().equals("unknown");
      }
      case "topic", "offset", "timestampType", "broker" -> json.skipChildren();
      // These decoded forms are skipped, because the raw key and value are what is imported.
      case "keyJson", "keyProblem", "valueJson", "valueProblem" -> json.skipChildren();
      default -> {
        require(
            !OF_KAFKACTL.contains(field),
            unknownFieldMessage("it", field)
                + ". kafkactl's dumps are not read: they do not say which values are in base 64");
        throw new IllegalArgumentException(unknownFieldMessage("it", field));
      }
    }
  }

  /**
   * Throws if the record has no value field, or mixes kcat's fields with those of Barnabas and rpk.
   */
  private void check() {
    require(
        isKcatFormat() || bytes.containsKey("value") || !fields.contains("tstype"),
        "it has no payload. A tombstone has \"payload\":null");
    Set<String> known = isKcatFormat() ? OF_KCAT : OWN;
    for (String field : fields) {
      if (!known.contains(field)) {
        throw new IllegalArgumentException(unknownFieldMessage("it", field));
      }
    }
    if (!isKcatFormat()) {
      require(!hasFlatHeaders, "each header must be an object");
      require(
          bytes.containsKey("value"),
          isRpkFormat()
              ? "it has no value. rpk leaves out both an empty value and a tombstone's: add"
                  + " \"value\":\"\" or \"value\":null"
              : "it has no value. A tombstone has \"value\":null");
    }
  }

  private void readHeaders() throws IOException {
    if (json.hasToken(JsonToken.VALUE_NULL)) {
      return;
    }
    require(json.isExpectedStartArrayToken(), "headers must be an array");
    while (json.nextToken() != JsonToken.END_ARRAY) {
      headers.add(json.hasToken(JsonToken.VALUE_STRING) ? flatHeader() : header());
    }
  }

  /** Reads one header in kcat's format, in which the array alternates between names and values. */
  private Header flatHeader() throws IOException {
    hasFlatHeaders = true;
    byte[] name = encode(json.getText());
    JsonToken value = json.nextToken();
    require(
        value == JsonToken.VALUE_STRING || value == JsonToken.VALUE_NULL,
        "headers must be objects, or names and values in turn");
    return header(name, value == JsonToken.VALUE_NULL ? null : encode(json.getText()));
  }

  private Header header() throws IOException {
    require(json.isExpectedStartObjectToken(), "each header must be an object");
    Map<String, byte @Nullable []> parts = new HashMap<>();
    for (String field = json.nextFieldName(); field != null; field = json.nextFieldName()) {
      json.nextToken();
      switch (field) {
        case "name", "key", "value", "valueBase64" -> putBytes(field, parts);
        default -> throw new IllegalArgumentException(unknownFieldMessage("a header", field));
      }
    }
    require(
        !parts.containsKey("name") || !parts.containsKey("key"), "a header has both name and key");
    byte[] name = parts.get(parts.containsKey("key") ? "key" : "name");
    if (name == null) {
      throw new IllegalArgumentException("a header has no name");
    }
    return header(name, parts.get("value"));
  }

  private static Header header(byte[] name, byte @Nullable [] value)
      throws CharacterCodingException {
    return new RecordHeader(
        StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(name)).toString(), value);
  }

  /** Reads NAME or NAMEBase64, and puts the bytes under NAME. */
  private void putBytes(String field, Map<String, byte @Nullable []> target) throws IOException {
    String name = field.replace("Base64", "");
    require(!target.containsKey(name), "it has both " + name + " and " + name + "Base64");
    if (json.hasToken(JsonToken.VALUE_NULL)) {
      target.put(name, null);
      return;
    }
    require(json.hasToken(JsonToken.VALUE_STRING), field + " must be a string or null");
    target.put(name, name.equals(field) ? encode(json.getText()) : base64(field, json.getText()));
  }

  /**
   * Encodes the text in the input's charset. Throws for an unpaired surrogate, which {@code
   * getBytes} would turn into a question mark.
   */
  private byte[] encode(String text) throws CharacterCodingException {
    ByteBuffer encoded = charset.newEncoder().encode(CharBuffer.wrap(text));
    byte[] all = new byte[encoded.remaining()];
    encoded.get(all);
    return all;
  }

  private static byte[] base64(String field, String text) {
    try {
      return Base64.getDecoder().decode(text);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(field + " is not in base 64", e);
    }
  }

  private @Nullable Long number(String field, long least, long most) throws IOException {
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

  private static String unknownFieldMessage(String owner, String field) {
    return owner + " has the unknown field " + Json.of(field);
  }

  private static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new IllegalArgumentException(otherwise);
    }
  }
}
