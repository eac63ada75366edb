package io.barnabas.admin;

import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the characters that make two different names look the same, such as a trailing space or a
 * zero-width space. They usually come from pasting a name.
 */
public final class VisibleText {
  /**
   * A space at either end, a control or format character, any space but the ordinary one, or one of
   * the fillers and selectors that fonts draw as nothing.
   */
  private static final Pattern INVISIBLE =
      Pattern.compile(
          "\\A | \\z|[\\p{Cc}\\p{Cf}\\p{Z}&&[^ ]]"
              + "|[\\u034f\\u115f\\u1160\\u2800\\u3164\\ufe00-\\ufe0f\\uffa0]");

  private VisibleText() {}

  public static boolean isVisible(String name) {
    return !INVISIBLE.matcher(name).find();
  }

  /** Returns a name as it is, or in quotes and with escapes if it has invisible characters. */
  public static String show(String name) {
    if (isVisible(name)) {
      return name;
    }
    return '"' + INVISIBLE.matcher(name).replaceAll(found -> escape(found.group())) + '"';
  }

  private static String escape(String invisible) {
    StringBuilder escapes = new StringBuilder();
    invisible.chars().forEach(it -> escapes.append("\\u" + HexFormat.of().toHexDigits((char) it)));
    return invisible.equals(" ") ? invisible : Matcher.quoteReplacement(escapes.toString());
  }

  /**
   * Says in a sentence that a name has invisible characters; empty if it has none.
   *
   * @param noun what the name is, such as "user name"
   */
  public static Optional<String> defect(String noun, String name) {
    return isVisible(name)
        ? Optional.empty()
        : Optional.of(
            "The %s %s has a leading or trailing space, or an invisible character. Remove it."
                .formatted(noun, show(name)));
  }
}
