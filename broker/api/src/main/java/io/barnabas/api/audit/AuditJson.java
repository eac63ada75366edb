package io.barnabas.api.audit;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.SerializableString;
import com.fasterxml.jackson.core.io.CharacterEscapes;
import com.fasterxml.jackson.core.io.SerializedString;
import io.barnabas.world.Printable;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.HexFormat;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Writes the fields of audit records with Jackson, which a node loads only for its first record.
 * Characters that could mislead a reader are escaped by number. So are surrogates, because a
 * shortened name may end in half a pair.
 */
final class AuditJson extends CharacterEscapes {
  private static final JsonFactory FACTORY =
      new JsonFactoryBuilder().characterEscapes(new AuditJson()).build();

  private final int[] ascii = standardAsciiEscapesForJSON();

  private AuditJson() {
    for (char letter = 0; letter < ascii.length; letter++) {
      if (Printable.needsEscape(letter)) {
        ascii[letter] = ESCAPE_CUSTOM;
      }
    }
  }

  /** Returns the fields as the members of a JSON object, without the enclosing braces. */
  static String fields(Map<String, String> fields) {
    StringWriter text = new StringWriter();
    try (JsonGenerator out = FACTORY.createGenerator(text)) {
      out.writeStartObject();
      for (Map.Entry<String, String> field : fields.entrySet()) {
        out.writeStringField(field.getKey(), field.getValue());
      }
      out.writeEndObject();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return text.getBuffer().substring(1, text.getBuffer().length() - 1);
  }

  @Override
  public int[] getEscapeCodesForAscii() {
    return ascii;
  }

  @Override
  public @Nullable SerializableString getEscapeSequence(int code) {
    char letter = (char) code;
    return Printable.needsEscape(letter) || Character.isSurrogate(letter)
        ? new SerializedString("\\u" + HexFormat.of().toHexDigits(letter))
        : null;
  }
}
