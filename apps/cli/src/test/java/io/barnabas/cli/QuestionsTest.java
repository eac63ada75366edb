package io.barnabas.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Commands that destroy records, at a pseudo-terminal from util-linux's script. */
@Tag("soak")
class QuestionsTest {
  private static final Path SCRIPT = Path.of("/usr/bin/script");
  private static final String QUESTION = "[y/N]";

  @TempDir private static Path directory;
  private static ServedNode node;
  private static Terminal script;

  @BeforeAll
  static void start() throws Exception {
    node = ServedNode.start(directory.resolve("data"), Map.of());
    script = node.terminal();
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  private static void fill(String topic) throws Exception {
    script.output("topics create " + topic);
    script.output(
        "produce %s %s".formatted(topic, Files.writeString(directory.resolve("in"), "a\nb\nc\n")));
  }

  /** As at a prompt, the command leads its process group. */
  private static Process atTerminal(String command) throws Exception {
    return atTerminal("exec %s", command);
  }

  private static Process atTerminal(String shell, String command) throws Exception {
    assumeTrue(System.getProperty("os.name").equals("Linux") && Files.isExecutable(SCRIPT));
    String line =
        "'%s/bin/java' -XX:TieredStopAtLevel=1 %s %s -b %s"
            .formatted(
                System.getProperty("java.home"), Main.class.getName(), command, node.address());
    ProcessBuilder builder =
        new ProcessBuilder(SCRIPT.toString(), "-qec", shell.formatted(line), "/dev/null");
    builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
    return builder.redirectErrorStream(true).start();
  }

  /** Runs a command at a terminal, where a person types one line. */
  private static Terminal.Result typing(String answer, String command) throws Exception {
    return typing(answer, atTerminal(command));
  }

  private static Terminal.Result typing(String answer, Process process) throws Exception {
    try (OutputStream keys = process.getOutputStream()) {
      keys.write((answer + "\n").getBytes(UTF_8));
      keys.flush();
      String screen = new String(process.getInputStream().readAllBytes(), UTF_8);
      return new Terminal.Result(process.waitFor(), screen, "");
    }
  }

  private static Process untilAsked(String command) throws Exception {
    Process process = atTerminal(command);
    StringBuilder screen = new StringBuilder();
    while (screen.indexOf(QUESTION) < 0) {
      int next = process.getInputStream().read();
      assertThat(next).as("%s", screen).isNotNegative();
      screen.append((char) next);
    }
    return process;
  }

  @Test
  void aTopicThatIsFilledDuringTheQuestionStays() throws Exception {
    script.output("topics create fresh");
    Process process = untilAsked("topics delete fresh");
    script.output("produce fresh " + Files.writeString(directory.resolve("in"), "a\n"));

    Terminal.Result agreed = typing("y", process);

    assertThat(script.output("topics list")).contains("fresh");
    assertThat(agreed.exitCode()).isEqualTo(1);
    assertThat(agreed.output()).contains("fresh: The topic has up to 1 record.");
    script.output("topics delete fresh");
  }

  @Test
  void aPolicyIsNotChangedIfTheRetentionIsShortenedDuringTheQuestion() throws Exception {
    script.output("topics create table -c cleanup.policy=compact -c retention.ms=30d");
    Process process = untilAsked("topics config set table cleanup.policy=delete");
    script.output("topics config set table retention.ms=1h");

    assertThat(typing("y", process).output()).contains("Nothing was done", "older than 1 h");
    assertThat(script.output("topics config get table --own")).contains("compact");
    script.output("topics delete table");
  }

  @Test
  void theProgressOfRedrivesIsDeletedOnlyAfterAYes() throws Exception {
    script.output("topics create letters");
    script.output("groups reset jobs.redrive --share -t letters --to end --execute");

    assertThat(typing("n", "groups delete jobs.redrive").output())
        .containsSubsequence("progress of the redrives of jobs", QUESTION, "Nothing was changed.");
    assertThat(script.output("groups list")).contains("jobs.redrive");
    script.output("topics delete letters");
  }

  @Test
  void aTopicIsDeletedOnlyAfterAYes() throws Exception {
    fill("orders");
    script.output("consume orders --group billing --max 1");

    Terminal.Result declined = typing("", "topics delete orders");
    assertThat(declined.exitCode()).isEqualTo(1);
    assertThat(declined.output())
        .containsSubsequence("up to 3 records", "billing", QUESTION, "Nothing was changed.");
    assertThat(script.output("topics list")).contains("orders");

    assertThat(typing("y", "topics delete orders missing --if-exists").output())
        .containsSubsequence(QUESTION, "Deleted orders.");
    assertThat(script.output("topics list")).doesNotContain("orders");
  }

  @Test
  void aScriptThatInheritsTheTerminalIsNotAsked() throws Exception {
    fill("scripted");

    Terminal.Result result =
        typing("n", atTerminal("%s && echo goes on", "topics delete scripted"));

    assertThat(result.output()).contains("Deleted scripted.", "goes on").doesNotContain(QUESTION);
  }

  @Test
  void aTopicThatIsCreatedDuringTheQuestionStays() throws Exception {
    script.output("topics create early");
    Process process = untilAsked("topics delete early late");
    script.output("topics create late");

    Terminal.Result agreed = typing("y", process);

    assertThat(script.output("topics list")).contains("late", "early");
    assertThat(agreed.exitCode()).isEqualTo(1);
    assertThat(agreed.output()).contains("Nothing was done", "late: It is a new topic");
    script.output("topics delete early late");
  }

  @Test
  void onlyAChangeThatDeletesRecordsAsks() throws Exception {
    fill("events");

    assertThat(typing("no", "topics config set events cleanup.policy=compact").output())
        .containsSubsequence("Compaction keeps only", QUESTION, "Nothing was changed.");
    assertThat(typing("no", "topics config set events retention.ms=30d").output())
        .doesNotContain(QUESTION);
    assertThat(script.output("topics config get events --own"))
        .contains("retention.ms")
        .doesNotContain("cleanup.policy");

    assertThat(typing("yes", "topics config unset events retention.ms").output())
        .containsSubsequence("Records older than 7 d", QUESTION, "no settings of its own");
  }

  @Test
  void aShorterDefaultRetentionNamesTheTopicsThatInheritIt() throws Exception {
    script.output("topics create blank");
    fill("inherits");
    script.output("topics create own -c retention.ms=9d");

    assertThat(typing("n", "cluster config set log.retention.ms=1h").output())
        .containsSubsequence("blank: Records older than 1 h", QUESTION)
        .containsPattern("inherits: Records older than 1 h.* of 3 records")
        .doesNotContain("own");
    assertThat(script.output("cluster config get")).doesNotContain("log.retention.ms");
  }

  @Test
  void theOptionAndScriptsAreNotAsked() throws Exception {
    script.output("topics create first second third");

    assertThat(typing("n", "topics delete first --yes").output()).doesNotContain(QUESTION);
    assertThat(typing("n", "topics delete second --json").output()).doesNotContain(QUESTION);
    assertThat(script.output("topics delete third")).isEqualTo("Deleted third.\n");
    assertThat(script.output("topics list")).doesNotContain("first", "second", "third");
  }
}
