package io.barnabas.console.api;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** The filter of a list, which ignores case as the filters in the browser do. */
final class ListFilter {
  private ListFilter() {}

  /** Returns whether one of the texts contains the search text. An empty search matches all. */
  static boolean matches(Optional<String> search, String... texts) {
    String wanted = search.orElse("").toLowerCase(Locale.ROOT);
    return Arrays.stream(texts).anyMatch(it -> it.toLowerCase(Locale.ROOT).contains(wanted));
  }
}
