package io.barnabas.metadata.settings;

import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;

/** Finds the name that a person probably meant by an unknown name. */
public final class SimilarName {
  /** Names that differ more than that have nothing to do with each other. */
  private static final int MAX_EDITS = 3;

  private SimilarName() {}

  /** The nearest known name, if any is near. */
  public static Optional<String> of(String name, Collection<String> known) {
    return of(name, known, MAX_EDITS);
  }

  /** The nearest known name, if it takes few enough edits of single letters. */
  public static Optional<String> of(String name, Collection<String> known, int maxEdits) {
    return known.stream()
        // Each extra letter is one edit. So even a very long name is compared with few others.
        .filter(each -> Math.abs(name.length() - each.length()) <= maxEdits)
        .filter(each -> edits(name, each) <= maxEdits)
        .min(Comparator.comparingInt((String each) -> edits(name, each)).thenComparing(e -> e));
  }

  /** A sentence that says that no setting has this name, and suggests a similar name. */
  public static String noSetting(String name, Collection<String> known) {
    return "There is no setting named %s%s."
        .formatted(name, of(name, known).map(near -> " (" + near + "?)").orElse(""));
  }

  /** How many letters have to be put in, taken out or changed (Levenshtein's distance). */
  private static int edits(String from, String to) {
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
