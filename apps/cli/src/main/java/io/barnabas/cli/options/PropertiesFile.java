package io.barnabas.cli.options;

import io.barnabas.admin.AdminException;
import java.io.IOException;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.regex.Pattern;

/**
 * Reads settings from Java's properties files. Accepts UTF-8 and UTF-16, with or without a byte
 * order mark, and Latin-1. Accepts all kinds of line ends.
 */
public final class PropertiesFile {
  private static final char BYTE_ORDER_MARK = '\uFEFF';
  private static final Pattern LINE_END = Pattern.compile("\r\n|\r|\n");

  private PropertiesFile() {}

  /**
   * One setting.
   *
   * @param line the line where the setting begins; the first is 1
   */
  public record Entry(int line, String name, String value) {}

  /**
   * The settings of a file.
   *
   * @throws AdminException if the file cannot be read
   */
  public static Properties read(Path file) {
    Properties properties = new Properties();
    entries(file).forEach(entry -> properties.setProperty(entry.name(), entry.value()));
    return properties;
  }

  /**
   * All settings of a file in their order, including those that a later line overrides.
   *
   * @throws AdminException if the file cannot be read
   */
  public static List<Entry> entries(Path file) {
    try {
      return parse(file, text(Files.readAllBytes(file)));
    } catch (NoSuchFileException e) {
      throw new AdminException("There is no file " + file + ".", e);
    } catch (AccessDeniedException e) {
      throw new AdminException("This user may not read the file " + file + ".", e);
    } catch (IOException e) {
      throw new AdminException(
          "The file %s cannot be read: %s.".formatted(file, e.getMessage()), e);
    }
  }

  /** Decodes the bytes of a file, without a byte order mark. */
  public static String text(byte[] bytes) {
    boolean isUtf16 = bytes.length > 1 && (bytes[0] & 0xff) + (bytes[1] & 0xff) == 0xfe + 0xff;
    String text = isUtf16 ? new String(bytes, StandardCharsets.UTF_16) : decodeUtf8OrLatin1(bytes);
    return !text.isEmpty() && text.charAt(0) == BYTE_ORDER_MARK ? text.substring(1) : text;
  }

  private static String decodeUtf8OrLatin1(byte[] bytes) {
    try {
      return decode(bytes, StandardCharsets.UTF_8);
    } catch (CharacterCodingException e) {
      // Apache Kafka reads all files as Latin-1.
      return new String(bytes, StandardCharsets.ISO_8859_1);
    }
  }

  private static String decode(byte[] bytes, Charset charset) throws CharacterCodingException {
    return charset.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
  }

  /** Passes each setting to the JDK's parser alone, so that its line number is known. */
  private static List<Entry> parse(Path file, String text) throws IOException {
    List<Entry> entries = new ArrayList<>();
    String[] lines = LINE_END.split(text, -1);
    for (int i = 0; i < lines.length; i++) {
      int begin = i;
      StringBuilder whole = new StringBuilder(lines[i]);
      while (!isComment(lines[begin]) && hasLineContinuation(lines[i]) && i + 1 < lines.length) {
        i++;
        whole.append('\n').append(lines[i]);
      }
      Properties one = new Properties();
      try {
        one.load(new StringReader(whole.toString()));
      } catch (IllegalArgumentException e) {
        throw new AdminException(
            "%s:%s: This line cannot be read: %s.".formatted(file, begin + 1, e.getMessage()), e);
      }
      one.forEach((name, value) ->
          entries.add(new Entry(begin + 1, String.valueOf(name), String.valueOf(value))));
    }
    return List.copyOf(entries);
  }

  private static boolean isComment(String line) {
    String text = line.stripLeading();
    return text.startsWith("#") || text.startsWith("!");
  }

  /** Whether the line ends in a backslash that is not escaped. */
  private static boolean hasLineContinuation(String line) {
    int backslashes = 0;
    while (backslashes < line.length() && line.charAt(line.length() - 1 - backslashes) == '\\') {
      backslashes++;
    }
    return backslashes % 2 == 1;
  }
}
