package io.barnabas.admin.schemas;

import io.barnabas.admin.units.Amounts;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.stream.Stream;

/** The lines in which two schemas differ, with a few lines around them. */
public final class SchemaDiff {
  private static final int CONTEXT_LINES = 3;

  /**
   * The maximum edit distance that is searched, which bounds time and memory. Beyond it, all lines
   * between the first and the last change are shown as replaced.
   */
  private static final int MAX_EDITS = 500;

  private static final int MAX_LINES = 5_000;

  public enum Kind {
    SAME,
    ADDED,
    REMOVED,
    /** Stands for lines that are left out. */
    SKIPPED
  }

  public record Line(Kind kind, String text) {}

  private SchemaDiff() {}

  /**
   * Returns the changed lines between two schemas, with context. The list is empty if the schemas
   * and their references are the same.
   */
  public static List<Line> of(SchemaText before, SchemaText after) {
    return withContext(lines(linesOf(before), linesOf(after)));
  }

  /**
   * Returns the changed lines between two versions of a subject, including their metadata and
   * rules, which may be the only difference.
   */
  static List<Line> of(SubjectVersion before, SubjectVersion after) {
    return withContext(lines(linesOf(before), linesOf(after)));
  }

  private static List<String> linesOf(SubjectVersion version) {
    return Stream.concat(linesOf(version.text()).stream(), version.contract().indented().lines())
        .toList();
  }

  private static List<String> linesOf(SchemaText schema) {
    Stream<String> references =
        schema.references().stream()
            .map(
                it -> "// %s is version %s of %s".formatted(it.name(), it.version(), it.subject()));
    return Stream.concat(references, schema.indented().lines()).toList();
  }

  /** Returns the full diff of two texts: every line, marked as unchanged, added or removed. */
  static List<Line> lines(List<String> before, List<String> after) {
    int shorter = Math.min(before.size(), after.size());
    int head = 0;
    while (head < shorter && before.get(head).equals(after.get(head))) {
      head++;
    }
    int tail = 0;
    while (head + tail < shorter
        && before.reversed().get(tail).equals(after.reversed().get(tail))) {
      tail++;
    }
    List<Line> lines = new ArrayList<>(markLines(Kind.SAME, before.subList(0, head)));
    lines.addAll(
        shortestDiff(
            before.subList(head, before.size() - tail), after.subList(head, after.size() - tail)));
    lines.addAll(markLines(Kind.SAME, before.subList(before.size() - tail, before.size())));
    return lines;
  }

  private static List<Line> markLines(Kind kind, List<String> texts) {
    return texts.stream().map(text -> new Line(kind, text)).toList();
  }

  /**
   * Computes a shortest diff with Myers's algorithm. There is one row for each number of edits; it
   * holds, for each number of removals among them, how many lines of the earlier text they consume.
   */
  private static List<Line> shortestDiff(List<String> before, List<String> after) {
    List<int[]> rows = new ArrayList<>();
    for (int edits = 0; edits <= MAX_EDITS; edits++) {
      int[] row = new int[edits + 1];
      for (int removals = 0; removals <= edits; removals++) {
        int x = edits == 0 ? 0 : start(rows.getLast(), removals);
        int y = x + edits - 2 * removals;
        for (; x < before.size() && y < after.size() && before.get(x).equals(after.get(y)); x++) {
          y++;
        }
        row[removals] = x;
        if (x == before.size() && y == after.size()) {
          rows.add(row);
          return retrace(rows, removals, before, after);
        }
      }
      rows.add(row);
    }
    return Stream.concat(
            markLines(Kind.REMOVED, before).stream(), markLines(Kind.ADDED, after).stream())
        .toList();
  }

  private static boolean isRemoval(int[] previous, int removals) {
    return removals == previous.length
        || (removals > 0 && previous[removals - 1] >= previous[removals]);
  }

  private static int start(int[] previous, int removals) {
    return isRemoval(previous, removals) ? previous[removals - 1] + 1 : previous[removals];
  }

  private static List<Line> retrace(
      List<int[]> rows, int allRemovals, List<String> before, List<String> after) {
    List<Line> backward = new ArrayList<>();
    int removals = allRemovals;
    for (int edits = rows.size() - 1; edits > 0; edits--) {
      int[] previous = rows.get(edits - 1);
      int x = start(previous, removals);
      backward.addAll(
          markLines(Kind.SAME, before.subList(x, rows.get(edits)[removals])).reversed());
      if (isRemoval(previous, removals)) {
        backward.add(new Line(Kind.REMOVED, before.get(x - 1)));
        removals--;
      } else {
        backward.add(new Line(Kind.ADDED, after.get(x + edits - 2 * removals - 1)));
      }
    }
    return backward.reversed();
  }

  private static List<Line> withContext(List<Line> lines) {
    BitSet shown = new BitSet();
    for (int i = 0; i < lines.size(); i++) {
      if (lines.get(i).kind() != Kind.SAME) {
        shown.set(Math.max(0, i - CONTEXT_LINES), Math.min(lines.size(), i + CONTEXT_LINES + 1));
      }
    }
    List<Line> kept = new ArrayList<>();
    int next = 0;
    for (int i : shown.stream().limit(MAX_LINES).toArray()) {
      if (i > next) {
        kept.add(skipped(i - next));
      }
      kept.add(lines.get(i));
      next = i + 1;
    }
    if (next > 0 && next < lines.size()) {
      kept.add(skipped(lines.size() - next));
    }
    return kept;
  }

  private static Line skipped(int count) {
    return new Line(Kind.SKIPPED, Amounts.count(count, "line") + " not shown");
  }
}
