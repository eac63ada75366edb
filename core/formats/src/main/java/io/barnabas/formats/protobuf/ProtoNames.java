package io.barnabas.formats.protobuf;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.TextFormat;
import io.barnabas.formats.schema.InvalidSchemaException;
import io.barnabas.formats.schema.SchemaLimits;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Locale;

/**
 * Derives Protobuf's names, such as full names, JSON names and map entry types, and converts its
 * string literals.
 */
final class ProtoNames {
  private ProtoNames() {}

  /**
   * Joins a scope and a name into a full name.
   *
   * @throws InvalidSchemaException if the full name is too long
   */
  static String qualifiedName(String scope, String name) {
    return SchemaLimits.checkName(scope.isEmpty() ? name : scope + "." + name);
  }

  static String scalarTypeName(FieldDescriptorProto.Type type) {
    return type.name().substring("TYPE_".length()).toLowerCase(Locale.ROOT);
  }

  /** A field's name in JSON, unless it declares another. */
  static String jsonName(String field) {
    StringBuilder name = new StringBuilder();
    for (int i = 0; i < field.length(); i++) {
      char letter = field.charAt(i);
      if (letter != '_') {
        name.append(i > 0 && field.charAt(i - 1) == '_' ? Character.toUpperCase(letter) : letter);
      }
    }
    return name.toString();
  }

  /** The message type that holds a key and a value of a map. */
  static String mapEntryName(String field) {
    return jsonName("_" + field) + "Entry";
  }

  /** The text of a string that Wire has read as bytes. */
  static String text(String bytes) {
    return new String(bytes.getBytes(StandardCharsets.ISO_8859_1), UTF_8);
  }

  /** The literal of a string that Wire has read as bytes, which need not be UTF-8. */
  static String literal(String bytes) {
    ByteString value = ByteString.copyFrom(bytes, StandardCharsets.ISO_8859_1);
    return value.isValidUtf8()
        ? quoted(value.toStringUtf8())
        : "\"" + TextFormat.escapeBytes(value) + "\"";
  }

  static String quoted(String text) {
    StringBuilder literal = new StringBuilder("\"");
    for (int i = 0; i < text.length(); i++) {
      char letter = text.charAt(i);
      switch (letter) {
        case '"', '\\' -> literal.append('\\').append(letter);
        case '\n' -> literal.append("\\n");
        default ->
            literal.append(
                letter < ' ' ? "\\x" + HexFormat.of().toHexDigits((byte) letter) : letter);
      }
    }
    return literal.append('"').toString();
  }

  static InvalidSchemaException unsupportedGroupError(String message) {
    return new InvalidSchemaException(
        "%s has a group, which is not supported: use a nested message.".formatted(message));
  }
}
