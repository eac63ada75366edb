package io.barnabas.cli.text;

import io.barnabas.admin.units.Amounts;
import io.barnabas.world.Printable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.stream.Collectors;

/**
 * Rows under a line of headings, in aligned columns. A heading that begins with {@code >} marks a
 * column of numbers, which is aligned to the right.
 */
public final class Table {
  private static final String GAP = "  ";

  private final List<String> headings = new ArrayList<>();
  private final boolean[] isNumeric;
  private final List<List<String>> rows = new ArrayList<>();

  public Table(String... columns) {
    isNumeric = new boolean[columns.length];
    for (int i = 0; i < columns.length; i++) {
      isNumeric[i] = columns[i].startsWith(">");
      headings.add(isNumeric[i] ? columns[i].substring(1) : columns[i]);
    }
  }

  /**
   * Adds a row.
   *
   * @param cells one for each column. An empty optional is a dash, and a list has commas
   */
  public void add(Object... cells) {
    if (cells.length != headings.size()) {
      throw new IllegalArgumentException(cells.length + " cells for " + headings);
    }
    rows.add(Arrays.stream(cells).map(Table::text).map(Printable::line).toList());
  }

  public static String text(Object cell) {
    return switch (cell) {
      case Optional<?> value -> value.map(String::valueOf).orElse("-");
      case OptionalInt id -> id.isPresent() ? Integer.toString(id.getAsInt()) : "-";
      case OptionalLong count -> count.isPresent() ? Amounts.count(count.getAsLong()) : "-";
      case List<?> list -> list.stream().map(String::valueOf).collect(Collectors.joining(","));
      default -> cell.toString();
    };
  }

  /** Formats the headings and rows as aligned lines, without a final line break. */
  @Override
  public String toString() {
    int[] widths = new int[headings.size()];
    widen(widths, headings);
    rows.forEach(row -> widen(widths, row));
    StringBuilder out = new StringBuilder(line(widths, headings));
    rows.forEach(row -> out.append('\n').append(line(widths, row)));
    return out.toString();
  }

  private static void widen(int[] widths, List<String> cells) {
    for (int i = 0; i < widths.length; i++) {
      widths[i] = Math.max(widths[i], cells.get(i).length());
    }
  }

  private String line(int[] widths, List<String> cells) {
    StringBuilder line = new StringBuilder();
    for (int i = 0; i < widths.length; i++) {
      String cell = cells.get(i);
      String padding = " ".repeat(widths[i] - cell.length());
      line.append(i == 0 ? "" : GAP);
      line.append(isNumeric[i] ? padding + cell : cell + padding);
    }
    return line.toString().stripTrailing();
  }
}
