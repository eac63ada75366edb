package io.barnabas.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.world.simulated.fixtures.FreePorts;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Files with schemas and with records to encode, as people save them. */
@Tag("slow")
class SchemaInputTest {
  @TempDir private static Path directory;
  private static ServedNode node;
  private static Terminal terminal;

  @BeforeAll
  static void start() throws Exception {
    node =
        ServedNode.start(
            directory.resolve("data"),
            Map.of("schema.registry.listener", "http://127.0.0.1:" + FreePorts.one()));
    terminal = node.terminal();
  }

  @AfterAll
  static void stop() throws Exception {
    node.close();
  }

  /** Single quotes become double ones. */
  private static Path file(String name, String text) throws IOException {
    return Files.writeString(directory.resolve(name), text.replace('\'', '"'));
  }

  private static String register(String subject, String name, String text) throws IOException {
    return terminal.output("schemas register %s %s".formatted(subject, file(name, text)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void linesFromWindowsAreEncodedWithoutAWarning(Charset charset) throws Exception {
    register(charset + "-value", "text.avsc", "'string'");
    Map<String, String> inputs =
        Map.of(
            "-k |",
            "\uFEFFa|'\u00e4\u010a'\r\n\r\nb|'\ud83d\ude00'\r\n \r\n",
            "--format json",
            String.join(
                "\r\n",
                "\uFEFF{'key':'a','value':'\\'\u00e4\u010a\\''}",
                "",
                "{'key':'b','value':'\\'\ud83d\ude00\\''}"));
    terminal.output("topics create %s --partitions 1".formatted(charset));
    for (var each : inputs.entrySet()) {
      Path lines =
          Files.write(
              directory.resolve("lines"), each.getValue().replace('\'', '"').getBytes(charset));
      String produce = "produce %s %s --encode %s".formatted(charset, lines, each.getKey());
      assertThat(terminal.errors(0, produce)).isEmpty();
    }
    assertThat(terminal.output("consume %s --decode --keys".formatted(charset)))
        .isEqualTo("a\t\"\u00e4\u010a\"\nb\t\"\ud83d\ude00\"\n".repeat(2));
  }

  @Test
  void aSchemaWhoseLinesEndWithCarriageReturnsIsTheSameSchema() throws Exception {
    String text = "// A note.\nsyntax = 'proto3';\nmessage A {\n  int32 a = 1; // Another.\n}\n";
    assertThat(register("old-mac", "cr.proto", text.replace('\n', '\r')))
        .isEqualTo(register("old-mac", "lf.proto", text));
  }

  @Test
  void otherJsonDoesNotBecomeASchemaThatAllowsEverything() throws Exception {
    String response = "{'subject':'a','version':1,'id':1,'schemaType':'JSON','schema':'{}'}";
    for (String command : List.of("check", "register")) {
      String start = "schemas %s wrapped --type json ".formatted(command);
      assertThat(terminal.errors(1, start + file("w", response))).contains("jq -r .schema");
      assertThat(terminal.errors(1, start + file("w", "{'error_code':40401,'message':'No.'}")))
          .contains("is not a schema");
    }
    assertThat(terminal.output("schemas register wrapped --type json " + file("w", "{}")))
        .contains("version 1");
    Path exported = file("w", terminal.output("schemas get wrapped --json"));
    terminal.errors(1, "schemas register exported --type json " + exported);
    terminal.output(
        "schemas register stray --type json " + file("w", "{'schema':'x','type':'null'}"));
  }
}
