package io.barnabas.harness.released;

import io.barnabas.harness.Operator;
import io.barnabas.harness.Until;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;

/**
 * A mirror of one topic. It is left paused, because another program may have its source's port when
 * the data is opened again.
 */
public final class SampleMirror {
  static final String TOPIC = "mirrored";
  private static final String NAME = "standby";
  private static final List<String> KEYS = List.of("a", "b", "c");

  private SampleMirror() {}

  /** Writes the topic to a standalone source, and has the operator's cluster copy it. */
  static void write(Operator target, String source)
      throws IOException, InterruptedException, ExecutionException {
    SampleData.writeKeys(source, 1, TOPIC, Map.of("retention.ms", "-1"), KEYS);
    target.run("mirror", "create", NAME, "--from", source, "--no-acls");
    var _ = awaitRecords(target, KEYS.size());
    target.run("mirror", "pause", NAME);
  }

  /** Appends a record at the source, resumes the mirror, and returns the records of the copy. */
  public static List<String> copyMore(Operator target, String source)
      throws IOException, InterruptedException, ExecutionException {
    SampleData.append(source, TOPIC, List.of("new"));
    target.run("mirror", "update", NAME, "--from", source);
    target.run("mirror", "resume", NAME);
    return awaitRecords(target, KEYS.size() + 1);
  }

  private static List<String> awaitRecords(Operator target, int count)
      throws IOException, InterruptedException {
    String servers = target.bootstrapServers();
    Until.holds("the mirror copies", () -> SampleData.records(servers, TOPIC, 1).size() >= count);
    return SampleData.records(servers, TOPIC, 1);
  }
}
