package io.barnabas.world;

import java.util.HexFormat;

/**
 * Makes a client's text safe for logs and terminals. Characters that could end a line, move the
 * cursor or reorder the text are replaced by JSON escapes. Backslashes are not escaped, so escaping
 * twice changes nothing, and JSON text keeps its meaning.
 */
public final class Printable {
  private static final String ELLIPSIS = "...";

  private Printable() {}

  public static String line(String text) {
    return escaped(text, false);
  }

  /**
   * Returns the text escaped to one line. If that is longer than {@code maxLength}, it is truncated
   * and "..." is appended.
   */
  public static String line(String text, int maxLength) {
    // The first truncation bounds the work. The second is needed because escapes make the text
    // longer.
    return shortened(line(shortened(text, maxLength)), maxLength);
  }

  /** Escapes the control characters of a text, but keeps its line feeds and tabs. */
  public static String lines(String text) {
    return escaped(text, true);
  }

  /**
   * Truncates a text that is longer than {@code maxLength}, and appends "..." to it. Nothing is
   * escaped.
   */
  public static String shortened(String text, int maxLength) {
    return text.length() <= maxLength ? text : text.substring(0, maxLength) + ELLIPSIS;
  }

  /** Whether a character is a control character, a line separator or a bidirectional control. */
  public static boolean needsEscape(char letter) {
    return Character.isISOControl(letter)
        || letter == 0x061c
        || letter == 0x200e
        || letter == 0x200f
        || (letter >= 0x2028 && letter <= 0x202e)
        || (letter >= 0x2066 && letter <= 0x2069);
  }

  private static String escaped(String text, boolean keepsLineFeedsAndTabs) {
    StringBuilder out = new StringBuilder(0);
    int copied = 0;
    for (int i = 0; i < text.length(); i++) {
      char letter = text.charAt(i);
      if (needsEscape(letter) && !(keepsLineFeedsAndTabs && (letter == '\n' || letter == '\t'))) {
        out.append(text, copied, i).append(escape(letter));
        copied = i + 1;
      }
    }
    return copied == 0 ? text : out.append(text, copied, text.length()).toString();
  }

  private static String escape(char letter) {
    return switch (letter) {
      case '\n' -> "\\n";
      case '\r' -> "\\r";
      case '\t' -> "\\t";
      default -> "\\u" + HexFormat.of().toHexDigits(letter);
    };
  }
}
