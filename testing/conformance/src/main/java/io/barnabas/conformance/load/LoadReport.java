package io.barnabas.conformance.load;

import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** The text that a program prints and leaves in a file, with its complaints. For one thread. */
final class LoadReport {
  private static final int MOST_COMPLAINTS = 100;

  private final Path directory;
  private final Path file;
  private final StringBuilder text = new StringBuilder();
  private final List<String> complaints = new ArrayList<>();

  /**
   * An empty report.
   *
   * @param name of the program, which names its directory and its file
   */
  LoadReport(Path target, String name) {
    directory = target.resolve(name);
    file = target.resolve(name + ".md");
  }

  /** Where the program's nodes keep their data and output. */
  Path directory() {
    return directory;
  }

  void tell(String more) {
    System.out.print(more);
    text.append(more);
  }

  /** Tells one row of a table. */
  void row(Object... cells) {
    tell(Arrays.stream(cells).map(String::valueOf).collect(joining(" | ", "| ", " |\n")));
  }

  /** Begins a table. */
  void table(String... headings) {
    tell("\n");
    row((Object[]) headings);
    tell("|---" + "|---:".repeat(headings.length - 1) + "|\n");
  }

  void complain(String sentence) {
    if (complaints.size() < MOST_COMPLAINTS) {
      complaints.add(sentence);
    }
  }

  boolean isGood() {
    return complaints.isEmpty();
  }

  /**
   * Writes the file, and deletes the nodes' directory unless there are complaints.
   *
   * @param shown the last sentence of a report without complaints
   * @return the program's exit code
   */
  int conclude(String shown) throws IOException {
    String end = isGood() ? shown : "COMPLAINTS, see " + directory;
    tell("\n" + end + "\n");
    complaints.forEach(complaint -> tell(complaint + "\n"));
    Files.writeString(file, text);
    if (isGood()) {
      LoadedBroker.delete(directory);
    }
    return isGood() ? 0 : 1;
  }
}
