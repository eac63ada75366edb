package io.barnabas.bench.tables;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.core.JsonToken;
import io.barnabas.bench.trial.Results;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.MathContext;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Looks up the text of a template's references.
 *
 * @param results has a directory for each finished measure
 * @param reports has the reports of the soak tier's runs
 */
record Cells(Path results, Path reports) {
  private static final Pattern FAILED = Pattern.compile("(?m)^(FAILED|There are anomalies)");

  /**
   * Returns the cells, with Markdown's bars between them.
   *
   * @throws IOException if a figure is missing
   */
  String of(Reference reference) throws IOException {
    if (reference.columns().isEmpty()) {
      return reported(reference);
    }
    List<String> cells = new ArrayList<>();
    for (String column : reference.columns()) {
      cells.add(measured(reference, column));
    }
    return String.join(" | ", cells);
  }

  private String measured(Reference reference, String column) throws IOException {
    if (column.endsWith("..")) {
      List<Double> values = values(reference, column.replace("..", ""));
      String least = rounded(Collections.min(values));
      String greatest = rounded(Collections.max(values));
      return least.equals(greatest) ? least : least + " to " + greatest;
    }
    String[] contenders = column.split("/", -1);
    double value = Results.median(values(reference, contenders[0]));
    if (contenders.length > 1) {
      value /= Results.median(values(reference, contenders[1]));
    }
    return rounded(value);
  }

  private List<Double> values(Reference reference, String contender) throws IOException {
    Path file = results.resolve(reference.source()).resolve("results.json");
    List<Double> values = new ArrayList<>();
    try (JsonParser json = new JsonFactory().createParser(read(file))) {
      for (JsonToken token = json.nextToken(); token != null; token = json.nextToken()) {
        if (token.isScalarValue()) {
          JsonStreamContext figure = json.getParsingContext().getParent();
          if (contender.equals(figure.getCurrentName())
              && reference.key().equals(figure.getParent().getCurrentName())) {
            values.add(Double.parseDouble(json.getText()));
          }
        }
      }
    }
    if (values.isEmpty()) {
      throw new IOException("%s has no \"%s\" of %s.".formatted(file, reference.key(), contender));
    }
    return values;
  }

  /** More than three digits would be noise. */
  private static String rounded(double value) throws IOException {
    if (!Double.isFinite(value)) {
      throw new IOException("A figure is " + value + ".");
    }
    BigDecimal number = new BigDecimal(value).round(new MathContext(value < 1 ? 2 : 3));
    return String.format(Locale.ROOT, "%,." + Math.max(0, number.scale()) + "f", number);
  }

  private String reported(Reference reference) throws IOException {
    Path file = reports.resolve(reference.source() + ".md");
    String report = read(file);
    if (FAILED.matcher(report).find()) {
      throw new IOException(file + " is of a run that failed.");
    }
    if (reference.key().equals("title")) {
      return report.lines().findFirst().orElse("").replaceFirst("^# (BARNABAS, )?", "");
    }
    List<String> headings = List.of();
    for (String line : report.lines().toList()) {
      List<String> cells = cells(line);
      if (cells.isEmpty() || headings.isEmpty()) {
        headings = cells;
        continue;
      }
      for (int i = 1; i < Math.min(cells.size(), headings.size()); i++) {
        String key = String.join(" / ", headings.getFirst(), cells.getFirst(), headings.get(i));
        if (key.equals(reference.key())) {
          return cells.get(i);
        }
      }
    }
    throw new IOException("%s has no \"%s\".".formatted(file, reference.key()));
  }

  /** The cells of a line of a Markdown table, and none for another line. */
  static List<String> cells(String line) {
    return line.startsWith("|")
        ? Pattern.compile("\\|").splitAsStream(line.substring(1)).map(String::strip).toList()
        : List.of();
  }

  private static String read(Path file) throws IOException {
    if (!Files.exists(file)) {
      throw new IOException(file + " is missing.");
    }
    return Files.readString(file);
  }
}
