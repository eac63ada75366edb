package io.barnabas.world;

import java.util.HexFormat;

/**
 * Makes a client's text safe for logs and terminals. Characters that could end a line, move the
 * cursor or reorder the text become escapes of JSON. Backslashes stay, so a second pass changes
 * nothing, and JSON keeps its meaning.
 */
public final class Printable {
  private static final String CUT = "...";

  private Printable() {}

  public static String line(String text) {
    return escaped(text, false);
  }

  /** The text on one line of at most this length, with three more dots if it was longer. */
  public static String line(String text, int maxLength) {
    // The first cut bounds the work; the second is for the escapes.
    return shortened(line(shortened(text, maxLength)), maxLength);
  }

  /** The text with its line feeds and tabs. */
  public static String lines(String text) {
    return escaped(text, true);
  }

  /** The text up to this length, with three more dots if it was longer. Nothing is escaped. */
  public static String shortened(String text, int maxLength) {
    return text.length() <= maxLength ? text : text.substring(0, maxLength) + CUT;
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

  private static String escaped(String text, boolean keepsLayout) {
    StringBuilder out = new StringBuilder(0);
    int copied = 0;
    for (int i = 0; i < text.length(); i++) {
      char letter = text.charAt(i);
      if (needsEscape(letter) && !(keepsLayout && (letter == '\n' || letter == '\t'))) {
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
