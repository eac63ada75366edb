package io.barnabas.cli.text;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.admin.ErrorMessages;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.function.Consumer;
import org.apache.kafka.common.errors.InvalidGroupIdException;
import org.junit.jupiter.api.Test;

/** Names that clients choose cannot control the operator's terminal. */
class TerminalTextTest {
  private static final String TERMINAL = "barnabas.stdout.terminal";
  private static final String NAME = "a\r\u001b[2K\u009b\u202eü";
  private static final String ESCAPED = "a\\r\\u001b[2K\\u009b\\u202eü";

  private static byte[] printed(Consumer<Output> printing) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    Output out = new Output(bytes, false);
    printing.accept(out);
    assertThat(out.flush()).isTrue();
    return bytes.toByteArray();
  }

  @Test
  void tablesLinesJsonAndErrorsAreEscaped() {
    Table table = new Table("GROUP", "STATE");
    table.add("a\nb\tc", NAME);

    assertThat(printed(out -> out.line(table)))
        .asString(UTF_8)
        .isEqualTo("GROUP    STATE\na\\nb\\tc  " + ESCAPED + "\n");
    assertThat(printed(out -> out.line(NAME))).asString(UTF_8).isEqualTo(ESCAPED + "\n");
    assertThat(printed(out -> out.line("Deleted a\nb.")))
        .asString(UTF_8)
        .isEqualTo("Deleted a\\nb.\n");
    assertThat(printed(out -> out.json(NAME))).asString(UTF_8).isEqualTo("\"" + ESCAPED + "\"\n");
    assertThat(ErrorMessages.of(new InvalidGroupIdException(NAME))).startsWith(ESCAPED);
  }

  @Test
  void warningsAreEscaped() {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    PrintStream before = System.err;
    System.setErr(new PrintStream(bytes, true, UTF_8));
    try {
      assertThat(printed(out -> out.warn(NAME))).isEmpty();
    } finally {
      System.setErr(before);
    }
    assertThat(bytes.toString(UTF_8).lines()).contains(ESCAPED);
  }

  @Test
  void recordsAreExactInAPipeAndEscapedOnATerminal() {
    byte[] binary = {0, 0x1b, '\r', (byte) 0x9b, (byte) 0xff};
    assertThat(printed(out -> out.bytes(binary))).isEqualTo(binary);

    System.setProperty(TERMINAL, "true");
    try {
      assertThat(printed(out -> out.bytes((NAME + "\t\n").getBytes(UTF_8))))
          .asString(UTF_8)
          .isEqualTo(ESCAPED + "\t\n");
    } finally {
      System.clearProperty(TERMINAL);
    }
  }
}
