package io.barnabas.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A standalone node explains itself. Apache Kafka cannot, and the commands say so. */
@OnEverySubject
class ExplainOneNodeTest {
  private final Subject subject;

  @TempDir private Path directory = Path.of("none");

  ExplainOneNodeTest(Subject subject) {
    this.subject = subject;
  }

  @Test
  void aNewTopicHasNoProblemAndOneEvent() throws Exception {
    String topic = subject.newTopic(1, Map.of()).name();
    CommandLine.Result explained = run("explain", "topic", topic);
    CommandLine.Result events = run("events", "--topic", topic, "--since", "1h");
    if (subject.isBarnabas()) {
      assertThat(explained.exitCode()).as(explained.errors()).isZero();
      assertThat(explained.output()).startsWith("Topic " + topic + ": no problem found.");
      assertThat(events.output().lines()).singleElement().asString().contains("Created");
    } else {
      assertThat(List.of(explained, events))
          .allMatch(result -> result.exitCode() == 1)
          .allMatch(result -> result.errors().contains("an older release, or Apache Kafka."));
      assertThat(run("explain", "cluster").output()).contains("incomplete", "Apache Kafka");
      assertThat(run("topics", "describe", topic).exitCode()).isZero();
    }
  }

  private CommandLine.Result run(String... command) throws Exception {
    List<String> arguments = new ArrayList<>(List.of(command));
    arguments.addAll(List.of("-b", subject.broker().bootstrapServers()));
    return CommandLine.runProcess(directory, new byte[0], arguments);
  }
}
