package io.barnabas.cli.config;

import io.barnabas.cli.options.PropertiesFile;
import io.barnabas.cli.options.PropertiesFile.Entry;
import io.barnabas.cli.text.Output;
import io.barnabas.cli.text.Table;
import io.barnabas.console.ConsoleSettings;
import io.barnabas.settings.GivenSetting;
import io.barnabas.settings.GivenSetting.Use;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "check",
    description = {
      "Show the effect of each line of a settings file, such as Apache Kafka's"
          + " server.properties.",
      "The exit code is 0 if the file is valid and has no unknown settings, and 1" + " otherwise."
    })
final class ConfigCheck implements Callable<Integer> {
  private static final int REFUSED = 1;

  @Parameters(index = "0", paramLabel = "FILE", description = "A properties file.")
  private Path file = Path.of("");

  @Option(names = "--json", description = "Print JSON.")
  private boolean json;

  /**
   * One line of the settings file, with the effect that its setting has.
   *
   * @param number the line number, or 0 if it is unknown
   */
  private record Line(int number, GivenSetting setting) {}

  /**
   * The JSON output of {@code config check}. Programs read {@code starts} as the result of the
   * check, so it is also false if a setting's name is unknown.
   */
  private record Verdict(boolean starts, List<JsonLine> settings) {}

  private record JsonLine(Optional<Integer> line, String name, String use, String sentence) {}

  @Override
  public Integer call() {
    List<Line> lines = lines(PropertiesFile.entries(file));
    boolean starts = lines.stream().allMatch(line -> line.setting().use().starts());
    boolean passes = starts && lines.stream().noneMatch(ConfigCheck::isUnknown);
    Output out = new Output(System.out, json);
    if (json) {
      out.json(new Verdict(passes, lines.stream().map(ConfigCheck::json).toList()));
    } else {
      print(lines, out);
      out.line(verdict(lines, starts, passes));
    }
    out.flush();
    return passes ? 0 : REFUSED;
  }

  private static String verdict(List<Line> lines, boolean starts, boolean passes) {
    if (passes) {
      return "A node starts with this file.";
    }
    if (starts) {
      return "A node starts with a warning, and ignores these lines. Correct or remove them: %s."
          .formatted(joinLineNumbers(lines, ConfigCheck::isUnknown));
    }
    String refused = joinLineNumbers(lines, line -> !line.setting().use().starts());
    return refused.isEmpty()
        ? "No node starts with this file before the errors above are corrected."
        : "No node starts with this file before these lines are changed or taken out: %s."
            .formatted(refused);
  }

  private static boolean isUnknown(Line line) {
    return line.setting().use() == Use.UNKNOWN;
  }

  private static String joinLineNumbers(List<Line> lines, Predicate<Line> wanted) {
    return String.join(
        ", ",
        lines.stream()
            .filter(line -> wanted.test(line) && line.number() > 0)
            .map(line -> Integer.toString(line.number()))
            .toList());
  }

  private static List<Line> lines(List<Entry> entries) {
    Map<String, String> settings = new HashMap<>();
    Map<String, Integer> last = new HashMap<>();
    for (Entry entry : entries) {
      settings.put(entry.name(), entry.value());
      last.put(entry.name(), entry.line());
    }
    List<Line> lines = new ArrayList<>();
    for (GivenSetting setting : ConsoleSettings.CATALOG.verdicts(settings)) {
      lines.add(new Line(last.getOrDefault(setting.name(), 0), setting));
    }
    for (Entry entry : entries) {
      int other = last.getOrDefault(entry.name(), entry.line());
      if (other != entry.line()) {
        String sentence = "Line %s sets it again, and overrides this line.".formatted(other);
        lines.add(new Line(entry.line(), new GivenSetting(entry.name(), Use.LEFT_OVER, sentence)));
      }
    }
    lines.sort(Comparator.comparingInt(Line::number));
    return lines;
  }

  private static void print(List<Line> lines, Output out) {
    for (Use use : List.of(Use.values()).reversed()) {
      List<Line> some = lines.stream().filter(line -> line.setting().use() == use).toList();
      if (!some.isEmpty()) {
        out.line(heading(use) + " (" + some.size() + ")");
        Table table = new Table(">line", "setting", "");
        some.forEach(line ->
            table.add(
                line.number() == 0 ? "-" : line.number(),
                ConsoleSettings.CATALOG.shownName(line.setting().name()),
                use == Use.WITHOUT_EFFECT ? "" : line.setting().sentence()));
        out.line(table);
        out.line("");
      }
    }
  }

  private static String heading(Use use) {
    return switch (use) {
      case WRONG -> "Refused: the value is invalid";
      case UNKNOWN -> "Ignored: the name is unknown";
      case NOT_HERE -> "Refused: you may rely on it, and it is not here";
      case LEFT_OVER -> "Changes nothing: left over, or true anyway";
      case WITHOUT_EFFECT -> "Changes nothing: it tunes Apache Kafka";
      case FOR_PLUGINS -> "Passed to the plug-ins, which may or may not know the name";
      case OTHER_NAME -> "In use, under another name";
      case IN_USE -> "In use";
    };
  }

  private static JsonLine json(Line line) {
    Use use = isUnknown(line) ? Use.WRONG : line.setting().use();
    return new JsonLine(
        Optional.of(line.number()).filter(number -> number > 0),
        ConsoleSettings.CATALOG.shownName(line.setting().name()),
        use.name().toLowerCase(Locale.ROOT).replace('_', ' '),
        line.setting().sentence());
  }
}
