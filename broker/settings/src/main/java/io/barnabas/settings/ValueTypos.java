package io.barnabas.settings;

import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Finds likely typos in values. A typo is no reason to refuse a valid value, because directories
 * and racks may have such names.
 */
public final class ValueTypos {
  /**
   * Characters that come along when a line is copied from a web page. They are invisible or look
   * like blanks.
   */
  private static final Pattern INVISIBLE = Pattern.compile("[\\u00A0\\u200B-\\u200F\\uFEFF]");

  /** Matches a path that begins with ~, which only a shell would expand to the home directory. */
  private static final Pattern HOME = Pattern.compile("(^|,)\\s*~(/|,|$)");

  private ValueTypos() {}

  /** A sentence about the typo in a value; empty if there is none. */
  public static Optional<String> in(String name, String value) {
    String text = value.trim();
    if (isQuoted(text, "\"") || isQuoted(text, "'")) {
      return sentence(
          "The setting %s has quotation marks around its value, which are part of it.", name);
    }
    if (text.contains(" #") || text.contains("\t#")) {
      return sentence("The setting %s has a comment behind its value, which is part of it.", name);
    }
    if (INVISIBLE.matcher(text).find()) {
      return sentence(
          "The setting %s has an invisible character in its value, which is part of it.", name);
    }
    if (text.contains("${")) {
      return sentence(
          "The setting %s has a placeholder in its value, which is taken as it is.", name);
    }
    if (HOME.matcher(text).find()) {
      return sentence("The setting %s has a ~, which is not the home directory here.", name);
    }
    return Optional.empty();
  }

  private static boolean isQuoted(String text, String mark) {
    return text.length() > 1 && text.startsWith(mark) && text.endsWith(mark);
  }

  private static Optional<String> sentence(String text, String name) {
    return Optional.of(text.formatted(name));
  }
}
