package io.barnabas.admin.explain;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.world.Printable;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ShellCommandTest {
  private static final String LETTERS = "ab17 '\"\\$`!*?;&|<>(){}[]#~=%\n\t\r\033é\u202e";

  @Test
  void plainWordsHaveNoQuotes() {
    assertThat(ShellCommand.of("topics config set", "orders", "segment.ms=1h").flag("--json"))
        .hasToString("barnabas topics config set orders segment.ms=1h --json");
  }

  @Test
  void aNameIsNeitherAnOptionNorAFileOfArguments() {
    assertThat(ShellCommand.of("groups reset", "--execute").option("--to", -10))
        .hasToString("barnabas groups reset --to=-10 -- --execute");
    assertThat(ShellCommand.of("groups describe", "@notes"))
        .hasToString("barnabas groups describe @@notes");
  }

  @Test
  void theShellPassesOnAnyName(@TempDir Path directory) throws Exception {
    SplittableRandom random = new SplittableRandom(1);
    List<String> names = Stream.generate(() -> name(random)).limit(2_000).toList();
    List<String> lines = names.stream().map(name -> ShellCommand.of("x", name).toString()).toList();
    assertThat(lines).allSatisfy(line -> assertThat(Printable.line(line)).isEqualTo(line));
    Path script = directory.resolve("script");
    Files.writeString(
        script, "barnabas() { shift; printf '%s\\0' \"$@\"; }\n" + String.join("\n", lines));
    Process bash =
        new ProcessBuilder("bash", script.toString())
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .start();
    assertThat(new String(bash.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
        .isEqualTo(names.stream().map(name -> name + "\0").collect(Collectors.joining()));
    assertThat(bash.waitFor()).isZero();
  }

  private static String name(SplittableRandom random) {
    return random
        .ints(random.nextInt(8), 0, LETTERS.length())
        .mapToObj(i -> LETTERS.substring(i, i + 1))
        .collect(Collectors.joining());
  }
}
