package io.barnabas.cli.options;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.admin.AdminException;
import io.barnabas.cli.options.PropertiesFile.Entry;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PropertiesFileTest {
  private static final String MARK = "\uFEFF";

  @TempDir Path directory = Path.of("target");

  private Path file(String text, Charset charset) throws IOException {
    return Files.write(directory.resolve("node.properties"), text.getBytes(charset));
  }

  @ParameterizedTest
  @ValueSource(strings = {"\n", "\r\n", "\r"})
  void settingsKnowTheirLines(String end) throws IOException {
    String text =
        String.join(
            end,
            "# one \\",
            "  node.id = 7",
            "",
            "log.dirs=/a,\\",
            "    /b",
            "! another",
            "broker.rack:a\\\\",
            "node.id=8");
    assertThat(PropertiesFile.entries(file(text, StandardCharsets.UTF_8)))
        .containsExactly(
            new Entry(2, "node.id", "7"),
            new Entry(4, "log.dirs", "/a,/b"),
            new Entry(7, "broker.rack", "a\\"),
            new Entry(8, "node.id", "8"));
    assertThat(PropertiesFile.read(directory.resolve("node.properties")))
        .containsEntry("node.id", "8")
        .hasSize(3);
  }

  @Test
  void commonEncodingsAndLineEndsAreRead() throws IOException {
    String text = "broker.rack=Köln\n";
    Entry expected = new Entry(1, "broker.rack", "Köln");
    assertThat(PropertiesFile.entries(file(text, StandardCharsets.UTF_8))).contains(expected);
    assertThat(PropertiesFile.entries(file(text, StandardCharsets.ISO_8859_1))).contains(expected);
    assertThat(PropertiesFile.entries(file(text, StandardCharsets.UTF_16))).contains(expected);
    assertThat(PropertiesFile.entries(file(MARK + text, StandardCharsets.UTF_8)))
        .contains(expected);
    assertThat(PropertiesFile.entries(file(MARK + text, StandardCharsets.UTF_16LE)))
        .contains(expected);
  }

  @Test
  void anUnreadableLineIsNamed() throws IOException {
    Path file = file("node.id=1\nlog.dirs=C:\\users\n", StandardCharsets.UTF_8);
    assertThatThrownBy(() -> PropertiesFile.entries(file))
        .isInstanceOf(AdminException.class)
        .hasMessageStartingWith(file + ":2: ");
  }
}
