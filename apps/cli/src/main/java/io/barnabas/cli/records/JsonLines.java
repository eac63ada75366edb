package io.barnabas.cli.records;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import io.barnabas.admin.AdminException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.regex.Pattern;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * Parses produce input that has one {@link JsonRecord} per line. A record may also be
 * pretty-printed between two lines that have only its braces, as rpk and jq print it.
 */
final class JsonLines implements LineFormat {
  /**
   * The maximum size of one JSON record in the input. The largest Kafka record fits in it when
   * Base64-encoded.
   */
  static final int MAX_LINE_BYTES = 64 << 20;

  /**
   * The Unicode replacement character. Go, and so rpk, writes it as an escape for each byte that is
   * not valid UTF-8, but writes a real U+FFFD unescaped, so the escape indicates lost data.
   */
  private static final int LOST_BYTE = 0xfffd;

  private static final int MAX_BRACE_LINE_BYTES = 16;
  private static final Pattern OPENING = Pattern.compile("\uFEFF?\\{\\s*");
  private static final Pattern CLOSING = Pattern.compile("}\\s*");

  private final JsonFactory factory =
      JsonFactory.builder()
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .streamReadConstraints(
              StreamReadConstraints.builder().maxStringLength(MAX_LINE_BYTES).build())
          .build();

  private final String topic;

  /** The lines read so far of a pretty-printed record that spans several lines. */
  private final ByteArrayOutputStream begun = new ByteArrayOutputStream();

  private long firstLine;

  /**
   * Creates a parser whose records all go to the given topic, regardless of the topic in the JSON.
   */
  JsonLines(String topic) {
    this.topic = topic;
  }

  @Override
  public Optional<ProducerRecord<byte[], byte[]>> parseLine(byte[] line, long number) {
    if (begun.size() == 0) {
      firstLine = number;
      if (!isLoneBrace(OPENING, line)) {
        return read(line);
      }
    }
    if (line.length >= MAX_LINE_BYTES - begun.size()) {
      throw new AdminException(
          "Line %s begins a record of more than %s bytes.".formatted(firstLine, MAX_LINE_BYTES));
    }
    begun.writeBytes(line);
    begun.write('\n');
    if (!isLoneBrace(CLOSING, line)) {
      return Optional.empty();
    }
    byte[] whole = begun.toByteArray();
    begun.reset();
    return read(whole);
  }

  private static boolean isLoneBrace(Pattern brace, byte[] line) {
    return line.length <= MAX_BRACE_LINE_BYTES && brace.matcher(new String(line, UTF_8)).matches();
  }

  @Override
  public void checkInputComplete() {
    if (begun.size() > 0) {
      throw new AdminException(
          "Line %s begins a record that does not end: no line has only its closing brace."
              .formatted(firstLine));
    }
  }

  private Optional<ProducerRecord<byte[], byte[]>> read(byte[] bytes) {
    try {
      return parseUtf8Record(bytes);
    } catch (CharacterCodingException e) {
      throw new AdminException("Line %s has text that is not UTF-8.".formatted(firstLine), e);
    } catch (JsonProcessingException e) {
      // The parser's own message quotes the input, control characters included.
      JsonLocation place = e.getLocation();
      throw new AdminException(
          "Line %s is malformed%s: it must be one JSON object, with each field once."
              .formatted(
                  place == null || !hasLineFeed(bytes)
                      ? firstLine
                      : firstLine + place.getLineNr() - 1,
                  place == null ? "" : " near column " + place.getColumnNr()),
          e);
    } catch (IllegalArgumentException e) {
      throw new AdminException(
          "Line %s is not a record: %s.".formatted(firstLine, e.getMessage()), e);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Returns whether the bytes end with a line feed, which only a multi-line record does. The JSON
   * parser's line number cannot tell that, because it also counts carriage returns.
   */
  private static boolean hasLineFeed(byte[] bytes) {
    return bytes[bytes.length - 1] == '\n';
  }

  /**
   * Parses the bytes as one JSON record, or returns empty if they are blank. It decodes the UTF-8
   * itself, because the JSON parser would guess an encoding and accept malformed UTF-8.
   */
  private Optional<ProducerRecord<byte[], byte[]>> parseUtf8Record(byte[] bytes)
      throws IOException {
    String text;
    try {
      text = UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
    } catch (CharacterCodingException e) {
      return Optional.of(parseBinaryKcatRecord(bytes, e).toProducerRecord(topic));
    }
    Optional<JsonRecord> read = parse(text.startsWith("\uFEFF") ? text.substring(1) : text, UTF_8);
    if (read.isPresent() && read.get().isRpkFormat() && hasEscape(text, it -> it == LOST_BYTE)) {
      throw new IllegalArgumentException(
          "rpk has replaced binary data with \\ufffd. Export it with 'barnabas consume --json'");
    }
    return read.isEmpty() ? Optional.empty() : Optional.of(read.get().toProducerRecord(topic));
  }

  /**
   * Parses a line that is not valid UTF-8 as the output of kcat, which escapes only ASCII
   * characters and prints all other bytes raw. Throws {@code notText} if the line is not from kcat.
   */
  private JsonRecord parseBinaryKcatRecord(byte[] bytes, CharacterCodingException notText)
      throws IOException {
    String text = new String(bytes, ISO_8859_1);
    try {
      return parse(text.replaceFirst("^\u00ef\u00bb\u00bf", ""), ISO_8859_1)
          .filter(read -> read.isKcatFormat() && !hasEscape(text, it -> it > Byte.MAX_VALUE))
          .orElseThrow(() -> notText);
    } catch (JsonProcessingException | IllegalArgumentException e) {
      notText.addSuppressed(e);
      throw notText;
    }
  }

  private Optional<JsonRecord> parse(String text, Charset charset) throws IOException {
    try (JsonParser json = factory.createParser(text)) {
      if (json.nextToken() == null) {
        return Optional.empty();
      }
      JsonRecord record = JsonRecord.read(json, charset);
      if (json.nextToken() != null) {
        throw new IllegalArgumentException("it has more than one JSON value");
      }
      return Optional.of(record);
    }
  }

  /**
   * Returns whether the valid JSON text contains a four-digit Unicode escape whose character
   * matches the predicate.
   */
  private static boolean hasEscape(String json, IntPredicate character) {
    for (int at = json.indexOf('\\'); at >= 0; at = json.indexOf('\\', at + 2)) {
      if (json.charAt(at + 1) == 'u'
          && character.test(Integer.parseInt(json, at + 2, at + 6, 16))) {
        return true;
      }
    }
    return false;
  }
}
