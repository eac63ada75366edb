package io.barnabas.formats.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import io.barnabas.formats.schema.MismatchException;
import io.barnabas.formats.schema.SchemaLimits;
import java.io.IOException;
import java.io.Writer;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;

/** Writes the JSON of a record, up to a limit. */
public final class JsonOutput {
  /** Writes one value. */
  @FunctionalInterface
  public interface Content {
    void writeTo(JsonGenerator out) throws IOException;
  }

  private static final JsonFactory FACTORY =
      JsonFactory.builder()
          .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
          .streamReadConstraints(
              StreamReadConstraints.builder().maxNestingDepth(SchemaLimits.MAX_DEPTH).build())
          .build();

  private JsonOutput() {}

  /**
   * Runs the content's writer and returns the JSON that it produced.
   *
   * @throws MismatchException if the JSON is too long, or the content cannot be read
   */
  public static String write(int maxCharacters, Content content) {
    LimitedText text = new LimitedText(maxCharacters);
    try {
      // After a failure the generator is not closed, which would write and fail again.
      JsonGenerator out = FACTORY.createGenerator(text);
      content.writeTo(out);
      out.close();
    } catch (JsonProcessingException e) {
      throw malformed(e);
    } catch (IOException e) {
      throw new MismatchException("it is malformed, or was written with another schema");
    }
    return text.written.toString();
  }

  public static MismatchException tooLarge(int maxCharacters) {
    return new MismatchException(
        "its JSON would exceed %s characters".formatted(maxCharacters), true);
  }

  /** Copies one value. Its numbers stay as they are written. */
  public static void copy(String json, JsonGenerator out) throws IOException {
    try (JsonParser in = FACTORY.createParser(json)) {
      do {
        JsonToken token = in.nextToken();
        if (token == null) {
          throw new MismatchException("it is empty");
        } else if (token.isNumeric()) {
          out.writeNumber(in.getText());
        } else {
          out.copyCurrentEvent(in);
        }
      } while (!in.getParsingContext().inRoot());
      if (in.nextToken() != null) {
        throw new MismatchException("it has more than one JSON value");
      }
    }
  }

  /**
   * Reads the rest of a buffer as text.
   *
   * @throws MismatchException if it is not UTF-8
   */
  public static String decodeUtf8(ByteBuffer bytes) {
    try {
      return UTF_8.newDecoder().decode(bytes).toString();
    } catch (CharacterCodingException e) {
      throw new MismatchException("it has a string that is not UTF-8");
    }
  }

  /** Writes the rest of a buffer in base 64. */
  public static void writeBase64(ByteBuffer bytes, JsonGenerator out) throws IOException {
    byte[] copy = new byte[bytes.remaining()];
    bytes.get(copy);
    out.writeBinary(copy);
  }

  /**
   * Converts a JSON parser's failure into an exception for users. The parser's own messages are not
   * used, because they name its classes and options.
   */
  static MismatchException malformed(IOException failure) {
    if (failure instanceof StreamConstraintsException) {
      return new MismatchException(
          "it is nested more than %s levels deep, has too many values, or a huge name or number"
              .formatted(SchemaLimits.MAX_DEPTH));
    }
    JsonLocation place = failure instanceof JsonProcessingException e ? e.getLocation() : null;
    return new MismatchException(
        place == null
            ? "it is not JSON"
            : "it is not JSON near line %s, column %s"
                .formatted(place.getLineNr(), place.getColumnNr()));
  }

  private static final class LimitedText extends Writer {
    private final StringBuilder written = new StringBuilder();
    private final int maxCharacters;

    LimitedText(int maxCharacters) {
      this.maxCharacters = maxCharacters;
    }

    @Override
    public void write(char[] characters, int offset, int length) {
      if (length > maxCharacters - written.length()) {
        throw tooLarge(maxCharacters);
      }
      written.append(characters, offset, length);
    }

    @Override
    public void flush() {}

    @Override
    public void close() {}
  }
}
