package io.barnabas.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the command says before and after it brings partitions back. */
class StraysCommandTest {
  private final PrintStream usualOut = System.out;
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();

  @TempDir private Path data;

  @BeforeEach
  void listen() {
    System.setOut(new PrintStream(out, true, StandardCharsets.UTF_8));
  }

  @AfterEach
  void listenNoMore() {
    System.setOut(usualOut);
  }

  private String run(String... arguments) {
    out.reset();
    assertThat(Commands.run(arguments)).isZero();
    return out.toString(StandardCharsets.UTF_8);
  }

  @Test
  void changesNothingWithoutExecute() throws IOException {
    Files.writeString(
        data.resolve("meta.properties"),
        "cluster.id=iyTk3ZqORyeKZjkWMZsPDg\nnode.id=1\nversion=1\n");
    Path stray = Files.createDirectory(data.resolve("notes-0.FXbMCkGqXK32Rw45QQboog-stray"));
    Files.writeString(
        stray.resolve("partition.metadata"), "version: 0\ntopic_id: 7U9NtpIhQ6i-OEetePV9tw");

    assertThat(run("strays", data.toString()))
        .contains("notes           1  comes back; its settings are lost", "Nothing was changed.");
    assertThat(stray).exists();
    assertThat(run("strays", "--execute", data.toString())).contains("Done. Start the node.");
    assertThat(stray).doesNotExist();
    assertThat(data.resolve("notes-0")).exists();
    assertThat(run("strays", "--execute", data.toString()))
        .isEqualTo("There is nothing to bring back.%n".formatted());
  }
}
