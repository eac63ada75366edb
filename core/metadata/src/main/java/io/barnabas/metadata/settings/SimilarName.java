package io.barnabas.metadata.settings;

import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;

/** Finds the name that a person probably meant by an unknown name. */
public final class SimilarName {
  /** The maximum edit distance at which a known name is still suggested for an unknown one. */
  private static final int MAX_EDITS = 3;

  private SimilarName() {}

  /** Returns the known name that is closest to the given one, if it is at most three edits away. */
  public static Optional<String> of(String name, Collection<String> known) {
    return of(name, known, MAX_EDITS);
  }

  /**
   * Returns the known name that is closest to the given one, if its edit distance is at most {@code
   * maxEdits}.
   */
  public static Optional<String> of(String name, Collection<String> known, int maxEdits) {
    return known.stream()
        // Each extra letter is one edit. So even a very long name is compared with few others.
        .filter(each -> Math.abs(name.length() - each.length()) <= maxEdits)
        .filter(each -> editDistance(name, each) <= maxEdits)
        .min(
            Comparator.comparingInt((String each) -> editDistance(name, each))
                .thenComparing(e -> e));
  }

  /**
   * Returns an error message that says that no setting has this name, and suggests a similar name
   * if there is one.
   */
  public static String unknownSettingMessage(String name, Collection<String> known) {
    return "There is no setting named %s%s."
        .formatted(name, of(name, known).map(near -> " (" + near + "?)").orElse(""));
  }

  /**
   * Returns the Levenshtein distance: how many characters must be inserted, removed or replaced to
   * turn one text into the other.
   */
  private static int editDistance(String from, String to) {
    int[] row = new int[to.length() + 1];
    for (int j = 0; j <= to.length(); j++) {
      row[j] = j;
    }
    for (int i = 1; i <= from.length(); i++) {
      int diagonal = row[0];
      row[0] = i;
      for (int j = 1; j <= to.length(); j++) {
        int changed = diagonal + (from.charAt(i - 1) == to.charAt(j - 1) ? 0 : 1);
        diagonal = row[j];
        row[j] = Math.min(changed, 1 + Math.min(row[j], row[j - 1]));
      }
    }
    return row[to.length()];
  }
}
