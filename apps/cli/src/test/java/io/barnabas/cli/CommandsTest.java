package io.barnabas.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What commands print and return that need no node. */
class CommandsTest {
  private final PrintStream usualOut = System.out;
  private final PrintStream usualErr = System.err;
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();

  @BeforeEach
  void listen() {
    System.setOut(new PrintStream(out, true, StandardCharsets.UTF_8));
    System.setErr(new PrintStream(err, true, StandardCharsets.UTF_8));
  }

  @AfterEach
  void restore() {
    System.setOut(usualOut);
    System.setErr(usualErr);
  }

  private String err() {
    return err.toString(StandardCharsets.UTF_8).strip();
  }

  @Test
  void helpIsACommandToo() {
    assertThat(Commands.run("help")).isZero();
    assertThat(out.toString(StandardCharsets.UTF_8)).contains("Usage: barnabas", "topics");
    out.reset();
    assertThat(Commands.run("help", "topics", "create")).isZero();
    assertThat(out.toString(StandardCharsets.UTF_8))
        .contains("Usage: barnabas topics create")
        .as("an example in one piece, as people copy it")
        .contains("retention.ms=7d");
  }

  @ParameterizedTest
  @ValueSource(strings = {"topic", "group", "user", "acl", "quota", "token", "transaction"})
  void aCommandMayBeNamedInTheSingular(String name) {
    assertThat(Commands.run(name, "list", "--help")).isZero();
    assertThat(out.toString(StandardCharsets.UTF_8)).contains("Usage: barnabas " + name + "s list");
  }

  @Test
  void invalidArgumentsAreUsageErrors() {
    assertThat(Commands.run("consume", "t", "--from", "nowhere")).isEqualTo(2);
    assertThat(err())
        .contains("'nowhere' is not a position in a log", "See barnabas consume --help.");
    err.reset();
    assertThat(Commands.run("topics", "list", "-b", "foo")).isEqualTo(2);
    assertThat(err()).startsWith("The address 'foo' is not like host:port.");
    err.reset();
    assertThat(Commands.run("start", "-o", "x")).isEqualTo(2);
    assertThat(err()).startsWith("The value of option '--setting' should be like NAME=VALUE");
  }

  @Test
  void kafkasWaysToFormatAndStartAreUnderstood() {
    for (String command : List.of("format -t id -c file", "storage random-uuid")) {
      assertThat(Commands.run(command.split(" ", -1))).isEqualTo(2);
      assertThat(err()).contains("No formatting is needed");
      err.reset();
    }
    assertThat(Commands.run("start", "--override", "node.id=2", "nowhere")).isEqualTo(1);
    assertThat(err()).isEqualTo("There is no file nowhere.");
    assertThat(Commands.run("start", "one", "--config", "two")).isEqualTo(2);
  }

  @Test
  void anInvalidNodeCountIsAUsageError() {
    for (String nodes : List.of("0", "6")) {
      assertThat(Commands.run("--help", "dev", "--nodes", nodes)).isEqualTo(2);
      assertThat(err()).isEqualTo("There can be 1 to 5 nodes.\nSee barnabas dev --help.");
      err.reset();
    }
  }

  @ParameterizedTest
  @CsvSource(
      quoteCharacter = '"',
      value = {
        "status, 'barnabas cluster status' or 'barnabas mirror status'",
        "doctor, 'barnabas cluster status' or 'barnabas mirror status'",
        "reset, 'barnabas groups reset'",
        "delete, 'barnabas topics delete' or 'barnabas groups delete'"
            + " or 'barnabas schemas delete' or 'barnabas users delete' or 'barnabas acls delete'"
            + " or 'barnabas mirror delete'",
        "strat, 'barnabas start'",
        "--verison, '--version'",
        "topics rm, 'barnabas topics delete'",
        "topic consume x, 'barnabas consume'",
        "topics ls, 'barnabas topics list'",
        "topics --list, 'barnabas topics list'",
        "topics create --topic x, 'barnabas topics create TOPIC'",
        "consume --topic x, 'barnabas consume TOPIC'",
        "topics list --bootstrap-servers x:1, '--bootstrap' or '--bootstrap-server'",
      })
  void similarCommandsAreSuggested(String arguments, String meant) {
    assertThat(Commands.run(arguments.split(" ", -1))).isEqualTo(2);
    assertThat(err()).startsWith("Unknown ").contains("\nDid you mean " + meant + "?\n");
  }

  @ParameterizedTest
  @ValueSource(strings = {"stop", "version", "topics erase"})
  void noCommandIsSuggestedIfNoneIsSimilar(String arguments) {
    assertThat(Commands.run(arguments.split(" ", -1))).isEqualTo(2);
    assertThat(err()).startsWith("Unknown argument: ").doesNotContain("mean");
  }

  @Test
  void programsGetTheErrorAsJson() {
    assertThat(Commands.run("topics", "list", "--json", "-b", "foo")).isEqualTo(2);
    assertThat(err()).isEqualTo("{\"error\":\"The address 'foo' is not like host:port.\"}");
  }
}
