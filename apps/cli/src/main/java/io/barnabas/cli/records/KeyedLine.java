package io.barnabas.cli.records;

import io.barnabas.admin.AdminException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** An input line, split into a record's key and value. */
final class KeyedLine {
  private final byte @Nullable [] key;
  private final byte[] value;

  private KeyedLine(byte @Nullable [] key, byte[] value) {
    this.key = key;
    this.value = value;
  }

  /** Returns the key's bytes without copying them, or null if the line has no key. */
  byte @Nullable [] key() {
    return key;
  }

  /** Returns the value's bytes without copying them. */
  byte[] value() {
    return value;
  }

  /**
   * Splits a line at the first separator.
   *
   * @param separator null if there are no keys
   * @param lineNumber for the error message if the line has no separator
   */
  static KeyedLine split(byte[] line, byte @Nullable [] separator, long lineNumber) {
    if (separator == null || separator.length == 0) {
      return new KeyedLine(null, line);
    }
    for (int i = 0; i + separator.length <= line.length; i++) {
      if (Arrays.equals(line, i, i + separator.length, separator, 0, separator.length)) {
        return new KeyedLine(
            Arrays.copyOf(line, i), Arrays.copyOfRange(line, i + separator.length, line.length));
      }
    }
    throw new AdminException(
        "Line %s has no key: it does not contain '%s'."
            .formatted(lineNumber, new String(separator, StandardCharsets.UTF_8)));
  }
}
