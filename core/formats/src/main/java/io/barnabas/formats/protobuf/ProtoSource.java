package io.barnabas.formats.protobuf;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.InvalidProtocolBufferException;
import io.barnabas.formats.schema.InvalidSchemaException;
import io.barnabas.formats.schema.Steps;
import java.math.BigInteger;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Prepares a schema for Wire's parser, which bounds nothing, and whose time grows with the square
 * of the number of comments and of types. For one use.
 */
final class ProtoSource {
  /** The maximum number of declarations in a file and all its imports. */
  static final int MAX_DECLARATIONS = 20_000;

  private static final int MAX_BLOCKS = 5_000;
  private static final int MAX_OPTION_VALUES = 20_000;
  private static final int MAX_DEPTH = 32;
  private static final Pattern UNICODE =
      Pattern.compile(".(?:u\\p{XDigit}{4}|U00(?:0\\p{XDigit}|10)\\p{XDigit}{4})");

  /** A name or a number. A number's exponent may have a sign. */
  private static final Pattern WORD = Pattern.compile("[\\d.]++[eE][-+]\\d++|[\\w.]++");

  /** The largest integer, of 64 bits, has 22 octal digits. */
  private static final Pattern OCTAL = Pattern.compile("0+([0-7]{1,22})");

  private final String text;
  private final Steps declarations;
  private final Steps blocks = new Steps(MAX_BLOCKS);
  private final Steps optionValues = new Steps(MAX_OPTION_VALUES);
  private final StringBuilder kept = new StringBuilder();
  private final Matcher unicode;
  private final Matcher word;
  private int next;
  private int depth;

  private ProtoSource(String text, Steps declarations) {
    this.text = text;
    this.unicode = UNICODE.matcher(text);
    this.word = WORD.matcher(text);
    this.declarations = declarations;
  }

  /**
   * Returns whether a schema's text is a file descriptor in base 64, rather than Protobuf source.
   */
  static boolean isDescriptor(String text) {
    String stripped = text.strip();
    return !stripped.startsWith("/") && stripped.matches("[A-Za-z0-9+/]++={0,2}");
  }

  static Optional<FileDescriptorProto> descriptor(String text) {
    if (!isDescriptor(text)) {
      return Optional.empty();
    }
    try {
      FileDescriptorProto proto = FileDescriptorProto.parseFrom(decoded(text));
      return Optional.of(proto.toBuilder().setSyntax(syntax(proto)).build());
    } catch (InvalidProtocolBufferException e) {
      throw neitherTextNorDescriptor();
    }
  }

  static byte[] decoded(String descriptor) {
    try {
      return Base64.getDecoder().decode(descriptor.strip());
    } catch (IllegalArgumentException e) {
      throw neitherTextNorDescriptor();
    }
  }

  private static InvalidSchemaException neitherTextNorDescriptor() {
    return new InvalidSchemaException(
        "The schema is neither Protobuf's text nor a file descriptor in base 64.");
  }

  static String syntax(FileDescriptorProto file) {
    return file.getSyntax().isEmpty() ? "proto2" : file.getSyntax();
  }

  /**
   * Returns Protobuf source without its comments and with the same line numbers. Non-ASCII
   * characters in strings become escaped UTF-8 bytes, which Wire reads as one character each.
   *
   * @throws InvalidSchemaException if the source has too many parts
   */
  static String withoutComments(String text, Steps declarations) {
    ProtoSource source =
        new ProtoSource(text.startsWith("\uFEFF") ? text.substring(1) : text, declarations);
    try {
      while (source.next < source.text.length()) {
        source.readOne();
      }
    } catch (Steps.ExhaustedException e) {
      throw tooManyParts();
    }
    return source.kept.toString();
  }

  static InvalidSchemaException tooManyParts() {
    return new InvalidSchemaException(
        ("A Protobuf file may have %s blocks and %s values of options, and %s declarations with"
                + " its imports; fewer if their names are long.")
            .formatted(MAX_BLOCKS, MAX_OPTION_VALUES, MAX_DECLARATIONS));
  }

  private void readOne() {
    char letter = text.charAt(next);
    if (text.startsWith("//", next)) {
      int end = text.indexOf('\n', next);
      next = end < 0 ? text.length() : end;
    } else if (text.startsWith("/*", next)) {
      int end = text.indexOf("*/", next + 2);
      if (end < 0) {
        throw new InvalidSchemaException("The Protobuf schema has a comment that does not end.");
      }
      for (; next < end + 2; next++) {
        kept.append(text.charAt(next) == '\n' ? '\n' : ' ');
      }
    } else if (letter == '"' || letter == '\'') {
      readString(letter);
    } else if (word.region(next, text.length()).lookingAt()) {
      readWord();
    } else {
      count(letter);
      kept.append(letter);
      next++;
    }
  }

  /**
   * Copies a name or a number, converting octal integers to decimal. An integer that begins with 0
   * is octal in Protobuf, but Wire would read it as decimal.
   */
  private void readWord() {
    Matcher octal = OCTAL.matcher(word.group());
    kept.append(octal.matches() ? new BigInteger(octal.group(1), 8) : word.group());
    next = word.end();
  }

  /**
   * Copies a string literal, converting Unicode escapes and non-ASCII characters to escaped UTF-8
   * bytes. Wire reads no Unicode escapes, and cannot tell an escaped byte from a letter.
   */
  private void readString(char quote) {
    kept.append(quote);
    next++;
    while (next < text.length() && text.charAt(next) != quote) {
      int letter = text.codePointAt(next);
      if (letter == '\\' && unicode.region(next, text.length()).lookingAt()) {
        appendBytes(Integer.parseInt(text, next + 2, unicode.end(), 16));
        next = unicode.end();
      } else if (letter > Byte.MAX_VALUE) {
        appendBytes(letter);
        next += Character.charCount(letter);
      } else {
        int end = Math.min(text.length(), next + (letter == '\\' ? 2 : 1));
        kept.append(text, next, end);
        next = end;
      }
    }
    if (next++ < text.length()) {
      kept.append(quote);
    }
  }

  private void appendBytes(int letter) {
    for (byte each : Character.toString(letter).getBytes(UTF_8)) {
      kept.append("\\x").append(HexFormat.of().toHexDigits(each));
    }
  }

  private void count(char letter) {
    switch (letter) {
      case '{', '[', '<' -> depth++;
      case '}', ']', '>' -> depth--;
      case ',', ':' -> optionValues.consume(1);
      case ';' -> declarations.consume(1);
      default -> {}
    }
    if (letter == '{') {
      blocks.consume(1);
      declarations.consume(1);
    }
    if (depth > MAX_DEPTH) {
      throw new InvalidSchemaException(
          "A Protobuf schema may be nested %s levels deep.".formatted(MAX_DEPTH));
    }
  }
}
