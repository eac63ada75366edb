package io.barnabas.bench.tables;

import java.util.List;

/** Draws a table as pairs of bars. Its columns are: figure, better, Kafka, Barnabas. */
final class Chart {
  private static final int LEGEND_HEIGHT = 48;
  private static final int ROW_HEIGHT = 66;
  private static final int LONGEST_BAR = 560;

  private Chart() {}

  static String of(String markdown) {
    List<List<String>> rows =
        markdown.lines().map(Cells::cells).filter(cells -> !cells.isEmpty()).skip(2).toList();
    StringBuilder pairs = new StringBuilder();
    int top = LEGEND_HEIGHT;
    for (List<String> row : rows) {
      double greatest = Math.max(number(row.get(2)), number(row.get(3)));
      String label = row.getFirst().replace("&", "&amp;").replace("<", "&lt;");
      pairs.append(
          "<text x=\"16\" y=\"%s\">%s <tspan class=\"note\">· %s is better</tspan></text>\n"
              .formatted(top + 12, label, row.get(1)));
      pairs.append(bar(top + 19, "Kafka", row.get(2), greatest));
      pairs.append(bar(top + 36, "Barnabas", row.get(3), greatest));
      top += ROW_HEIGHT;
    }
    return framed(top, pairs.toString());
  }

  /** The picture has its own background, because a page's theme may differ from the browser's. */
  private static String framed(int height, String pairs) {
    return """
    <svg xmlns="http://www.w3.org/2000/svg" width="760" height="%1$s" viewBox="0 0 760 %1$s">
    <title>Barnabas beside Kafka</title>
    <style>
    text { font: 14px system-ui, sans-serif; fill: #1f2328 }
    .note { fill: #59636e } .page { fill: #ffffff }
    .Kafka { fill: #9aa4ae } .Barnabas { fill: #0b62c4 }
    @media (prefers-color-scheme: dark) {
      text { fill: #e6edf3 }
      .note { fill: #9ea7b1 } .page { fill: #0d1117 }
      .Kafka { fill: #636c76 } .Barnabas { fill: #58a6ff }
    }
    </style>
    <rect class="page" width="760" height="%1$s" rx="6"/>
    <text class="note" x="16" y="28">Each pair has its own scale, which starts at zero.</text>
    %2$s</svg>
    """
        .formatted(height, pairs);
  }

  private static String bar(int top, String broker, String value, double greatest) {
    long width = Math.round(LONGEST_BAR * number(value) / greatest);
    return """
    <text class="note" x="16" y="%1$s">%2$s</text>
    <rect class="%2$s" x="96" y="%3$s" width="%4$s" height="14"/>
    <text x="%5$s" y="%1$s">%6$s</text>
    """
        .formatted(top + 12, broker, top, width, 102 + width, value);
  }

  private static double number(String cell) {
    return Double.parseDouble(cell.replace(",", ""));
  }
}
