package io.barnabas.conformance;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A page of the users' manual.
 *
 * @param name the name of its file without the extension, which is unique among all folders
 * @param prose the text outside its code blocks
 * @param blocks its indented code blocks and those fenced as shell code
 */
record ManualPage(String name, String prose, List<Block> blocks) {
  private static final Path ROOT = Path.of("../..");

  /** The table of contents, and the pages whose commands measure and test Barnabas itself. */
  private static final Set<String> WITHOUT_TASKS = Set.of("README.md", "benchmarks.md", "chaos.md");

  private static final Pattern SHELL_FENCE = Pattern.compile("```(sh|bash|shell|console)");

  /** The start of a properties file, of YAML, of JSON or of a JAAS line. */
  private static final Pattern DATA = Pattern.compile("[a-z][\\w.-]*=|\\w+:( |$)|\\{|org\\.apache");

  private static final String PROMPT = "$ ";

  /**
   * A code block, without the output that it shows.
   *
   * @param statements commands or settings, each with its continuation lines
   */
  record Block(List<String> statements, boolean hasCommands) {
    private static Block of(List<String> lines) {
      List<String> statements = new ArrayList<>();
      for (String line : lines) {
        if (!statements.isEmpty() && isUnfinished(statements.getLast())) {
          statements.add(statements.removeLast() + "\n" + line);
        } else {
          statements.add(line);
        }
      }
      if (!lines.getFirst().startsWith(PROMPT)) {
        return new Block(statements, !DATA.matcher(lines.getFirst()).lookingAt());
      }
      statements.removeIf(it -> !it.startsWith(PROMPT));
      return new Block(statements.stream().map(it -> it.substring(PROMPT.length())).toList(), true);
    }

    private static boolean isUnfinished(String text) {
      return text.endsWith("\\")
          || text.endsWith("&&")
          || text.chars().filter(it -> it == '"').count() % 2 == 1
          || (text.contains("<<END") && !text.endsWith("\nEND"));
    }
  }

  static List<ManualPage> all() throws IOException {
    List<ManualPage> pages = new ArrayList<>(List.of(read(ROOT.resolve("README.md"))));
    try (Stream<Path> files = Files.walk(ROOT.resolve("docs"))) {
      for (Path file : files.sorted().toList()) {
        String name = file.getFileName().toString();
        if (name.endsWith(".md")
            && !WITHOUT_TASKS.contains(name)
            && !file.startsWith(ROOT.resolve("docs/internals"))) {
          pages.add(read(file));
        }
      }
    }
    return pages;
  }

  private static ManualPage read(Path file) throws IOException {
    StringBuilder prose = new StringBuilder();
    List<Block> blocks = new ArrayList<>();
    List<String> code = new ArrayList<>();
    String fence = "";
    String previous = "";
    for (String line : (Files.readString(file) + "\n.").lines().toList()) {
      boolean isIndented = line.startsWith("    ") && (previous.isBlank() || !code.isEmpty());
      if (line.startsWith("```")) {
        fence = fence.isEmpty() ? line : "";
      } else if (fence.isEmpty() ? isIndented : SHELL_FENCE.matcher(fence).matches()) {
        code.add(line.strip());
      } else if (fence.isEmpty() && !line.isBlank()) {
        code.removeIf(String::isEmpty);
        if (!code.isEmpty()) {
          blocks.add(Block.of(code));
          code.clear();
        }
        prose.append(line).append('\n');
      }
      previous = line;
    }
    return new ManualPage(
        file.getFileName().toString().replace(".md", ""), prose.toString(), blocks);
  }

  Stream<String> commands() {
    return blocks.stream().filter(Block::hasCommands).flatMap(it -> it.statements().stream());
  }

  /**
   * The statement that contains a text, and the rest of its block. If several contain the text, it
   * is the shortest that ends with it.
   */
  List<String> from(String part) {
    List<List<String>> found = new ArrayList<>();
    for (Block block : blocks) {
      List<String> all = block.statements();
      for (int i = 0; i < all.size(); i++) {
        if (all.get(i).contains(part)) {
          found.add(all.subList(i, all.size()));
        }
      }
    }
    if (found.size() > 1) {
      found.removeIf(it -> !it.getFirst().endsWith(part));
      found.sort(Comparator.comparingInt(it -> it.getFirst().length()));
    }
    if (found.isEmpty()) {
      throw new AssertionError("'%s' names no single statement of %s".formatted(part, name));
    }
    return found.getFirst();
  }
}
