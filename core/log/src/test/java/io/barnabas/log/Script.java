package io.barnabas.log;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** The steps of a run, which an error message shows. */
final class Script {
  private record Line(String format, List<Object> values) {
    String text() {
      return format.formatted(values.toArray());
    }
  }

  private final List<Line> lines = new ArrayList<>();

  /**
   * Adds a step. The values must be immutable, because they become text only when the script is
   * shown.
   */
  void add(String format, Object... values) {
    lines.add(new Line(format, List.of(values)));
  }

  /** The number of steps with a format. */
  long count(String format) {
    return lines.stream().filter(line -> line.format.equals(format)).count();
  }

  @Override
  public String toString() {
    return lines.stream().map(line -> "\n  " + line.text()).collect(Collectors.joining());
  }
}
