package io.barnabas.cli.logging;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;

/** No text of a client becomes a line of its own in the log. */
class LogTextTest {
  private static final String FORGED =
      "a\r\nINFO AuditLog - forged\u001b[2K\u0085\u009b\u2028\u2029\u202e\u2066 ü";
  private static final String ESCAPED =
      "a\\r\\nINFO AuditLog - forged\\u001b[2K\\u0085\\u009b\\u2028\\u2029\\u202e\\u2066 ";

  /** The lines that one logger writes, with their stack traces. */
  private static List<String> logged(Consumer<Logger> logging) throws IOException {
    Logger logger = new NodeLoggers(Map.of()).getLogger("test");
    logger.info("The log is open");
    Path file = Path.of(System.getProperty("org.slf4j.simpleLogger.logFile"));
    int before = Math.toIntExact(Files.size(file));
    logging.accept(logger);
    byte[] all = Files.readAllBytes(file);
    return new String(all, before, all.length - before, StandardCharsets.UTF_8).lines().toList();
  }

  @Test
  void messagesAndArgumentsAreEscapedAndShortened() throws IOException {
    assertThat(
            logged(logger -> {
              logger.info(FORGED);
              logger.info("The id {} and {}", FORGED, "{}");
              logger.info("{}", "\u0001".repeat(500_000));
            }))
        .satisfiesExactly(
            line -> assertThat(line).contains(ESCAPED),
            line -> assertThat(line).contains("The id " + ESCAPED).endsWith(" and {}"),
            line -> assertThat(line).hasSizeLessThan(8_200).endsWith("..."));
  }

  @Test
  void theMessagesInAStackTraceAreEscaped() throws IOException {
    IOException cause = new IOException(FORGED);
    IllegalStateException failure = new IllegalStateException(FORGED, cause);
    failure.addSuppressed(new IllegalArgumentException(FORGED));
    cause.initCause(failure);

    List<String> lines = logged(logger -> logger.warn("It failed for {}", "x", failure));

    assertThat(lines).noneMatch(line -> line.startsWith("INFO AuditLog"));
    assertThat(String.join("\n", lines))
        .contains(
            "\njava.lang.IllegalStateException: " + ESCAPED,
            "\tSuppressed: java.lang.IllegalArgumentException: " + ESCAPED,
            "\nCaused by: java.io.IOException: " + ESCAPED,
            "\tat io.barnabas.cli.logging.LogTextTest");
  }
}
