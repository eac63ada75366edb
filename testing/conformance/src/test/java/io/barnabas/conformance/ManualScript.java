package io.barnabas.conformance;

import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A file that refers to the manual's code blocks. {@code <<cluster: remove-broker>>} stands for the
 * statement of that page which contains this text, as one word of the shell. With {@code ...} at
 * the end, the rest of its block follows.
 *
 * @param text with the statements in place of the references
 */
record ManualScript(String text, List<String> statements) {
  static final Path DIRECTORY = Path.of("src/test/resources/io/barnabas/conformance/manual");

  private static final Pattern REFERENCE = Pattern.compile("<<([\\w-]+): (.+?)(\\.\\.\\.)?>>");

  /** The scripts that {@link ManualWalkTest} runs. */
  static List<String> walks() {
    return List.of(
        "node.sh",
        "apply.sh",
        "features.sh",
        "cluster.sh",
        "security.sh",
        "kafka.sh",
        "repairs.sh",
        "kerberos.sh");
  }

  static ManualScript read(String name, List<ManualPage> pages) throws IOException {
    List<String> statements = new ArrayList<>();
    String text =
        REFERENCE
            .matcher(Files.readString(DIRECTORY.resolve(name)))
            .replaceAll(reference -> {
              List<String> rest = page(pages, reference.group(1)).from(reference.group(2));
              List<String> meant = reference.group(3) == null ? rest.subList(0, 1) : rest;
              statements.addAll(meant);
              return Matcher.quoteReplacement(words(meant));
            });
    return new ManualScript(text, statements);
  }

  private static ManualPage page(List<ManualPage> pages, String name) {
    return pages.stream()
        .filter(it -> it.name().equals(name))
        .findFirst()
        .orElseThrow(() -> new AssertionError("there is no page " + name));
  }

  /** Quotes each text for the shell. */
  static String words(List<String> texts) {
    return texts.stream().map(it -> "'" + it.replace("'", "'\\''") + "'").collect(joining(" "));
  }
}
