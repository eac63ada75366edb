package io.barnabas.bench.tables;

import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * A template's place for figures: <code>{{SOURCE COLUMNS: KEY}}</code>.
 *
 * @param source a measure, or without columns a report of the soak tier
 * @param columns one for each cell: {@code KAFKA} is that contender's median, {@code KAFKA..} its
 *     range, and {@code BARNABAS/KAFKA} the ratio of two medians
 * @param key the name of a measure's figure. In a report it is {@code title}, or a cell as {@code
 *     FIRST HEADING / ROW / COLUMN}.
 */
public record Reference(String source, List<String> columns, String key) {
  static final Pattern PATTERN = Pattern.compile("\\{\\{([a-z0-9-]+)((?: [A-Z_/.]+)*): (.+?)}}");

  public Reference {
    columns = List.copyOf(columns);
  }

  /** All that a template has. */
  public static List<Reference> in(String template) {
    return PATTERN.matcher(template).results().map(Reference::of).toList();
  }

  static Reference of(MatchResult match) {
    String columns = match.group(2).strip();
    return new Reference(
        match.group(1),
        columns.isEmpty() ? List.of() : List.of(columns.split(" ", -1)),
        match.group(3));
  }
}
