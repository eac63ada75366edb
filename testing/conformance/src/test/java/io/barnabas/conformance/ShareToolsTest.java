package io.barnabas.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.harness.ClassPaths;
import io.barnabas.harness.JavaProcess;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Kafka's command line tools for share groups, unmodified. */
@OnEverySubject
class ShareToolsTest {
  private final Subject subject;

  @TempDir Path directory = Path.of("target");

  ShareToolsTest(Subject subject) {
    this.subject = subject;
  }

  private List<String> arguments(String line) {
    return List.of(
        (line + " --bootstrap-server " + subject.broker().bootstrapServers()).split(" ", -1));
  }

  private String groups(String line) {
    Tools.Result result =
        Tools.run("org.apache.kafka.tools.consumer.group.ShareGroupCommand", arguments(line));
    assertThat(result.exitCode()).as(result.output()).isZero();
    return result.output().replaceAll(" +", " ");
  }

  /** Consumers add shutdown hooks, so they get processes of their own. */
  private String consume(String tool, WorkQueue queue, String line) throws Exception {
    JavaProcess.Result result =
        JavaProcess.run(
            ClassPaths.ofBuild().kafka(),
            "org.apache.kafka.tools." + tool,
            arguments(line + " --topic " + queue.topic().name()),
            directory.resolve("tool.log").toFile());
    assertThat(result.exitCode()).as(result.output()).isZero();
    return result.output();
  }

  @Test
  void shareGroups() throws Exception {
    try (WorkQueue queue = new WorkQueue(subject)) {
      queue.append(10);
      RawShareMember member = queue.member();
      String group = " --group " + queue.group();
      String topic = group + " --topic " + queue.topic().name();
      String row = queue.group() + " " + queue.topic().name() + " 0 ";
      assertThat(groups("--list --state")).contains(queue.group() + " Stable");
      assertThat(groups("--describe --members" + group))
          .contains(member.id(), queue.topic().name() + ":0");
      member.leave();
      assertThat(groups("--describe --state" + group)).contains("Empty 0");
      assertThat(groups("--reset-offsets --to-latest --execute" + topic)).contains(row + "10");
      assertThat(groups("--describe" + group)).contains(row + "10 0");
      assertThat(groups("--reset-offsets --to-earliest --all-topics --execute" + group))
          .contains(row + "0");
      assertThat(groups("--describe" + group)).contains(row + "0 10");
      assertThat(groups("--delete-offsets" + topic)).contains(queue.topic().name() + " Successful");
      assertThat(groups("--delete" + group)).contains("was successful");
      assertThat(groups("--list").lines()).doesNotContain(queue.group());
    }
  }

  @Test
  void consoleConsumer() throws Exception {
    try (WorkQueue queue = new WorkQueue(subject)) {
      queue.append(3);
      assertThat(
              consume(
                      "consumer.ConsoleShareConsumer",
                      queue,
                      "--max-messages 3 --group " + queue.group())
                  .lines())
          .containsSubsequence("job 0", "job 1", "job 2");
      queue.awaitLag(0);
    }
  }

  @Test
  void verifiableConsumer() throws Exception {
    try (WorkQueue queue = new WorkQueue(subject)) {
      queue.append(3);
      assertThat(
              consume(
                  "VerifiableShareConsumer",
                  queue,
                  "--max-messages 3 --verbose --acknowledgement-mode sync --group-id "
                      + queue.group()))
          .contains(
              "job 0", "job 2", "offsets_acknowledged", "\"success\":true", "shutdown_complete")
          .doesNotContain("\"success\":false");
      queue.awaitLag(0);
    }
  }

  @Test
  void performanceConsumer() throws Exception {
    try (WorkQueue queue = new WorkQueue(subject)) {
      for (int i = 0; i < 10; i++) {
        queue.append(500);
      }
      assertThat(
              consume(
                  "ShareConsumerPerformance",
                  queue,
                  "--num-records 5000 --timeout 60000 --group " + queue.group()))
          .contains(", 5000, ")
          .doesNotContain("WARNING: Exiting");
      queue.awaitLag(0);
    }
  }
}
