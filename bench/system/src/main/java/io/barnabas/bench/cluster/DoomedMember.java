package io.barnabas.bench.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.barnabas.harness.JavaProcess;
import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/** A {@link BusyMember} in a process of its own, which can be killed without a word to anybody. */
final class DoomedMember implements Closeable {
  private static final List<String> JVM =
      List.of("-XX:+UseSerialGC", "-Xmx256m", "-Dorg.slf4j.simpleLogger.defaultLogLevel=error");

  private final Process process;
  private final String topic;
  private volatile Set<TopicPartition> assignment = Set.of();

  /** Joins. */
  DoomedMember(String bootstrapServers, String protocol, String group, String topic, Path log)
      throws IOException {
    this.topic = topic;
    process =
        new ProcessBuilder(
                JavaProcess.command(
                    JVM,
                    System.getProperty("java.class.path"),
                    DoomedMember.class.getName(),
                    List.of(bootstrapServers, protocol, group, topic)))
            .redirectError(log.toFile())
            .start();
    Thread.ofPlatform().daemon().name("doomed-member").start(this::read);
  }

  /** Each line has the numbers of its partitions. */
  private void read() {
    try (BufferedReader lines = process.inputReader(UTF_8)) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        assignment =
            Arrays.stream(line.split(" ", -1))
                .filter(number -> !number.isEmpty())
                .map(number -> new TopicPartition(topic, Integer.parseInt(number)))
                .collect(Collectors.toUnmodifiableSet());
      }
    } catch (IOException e) {
      throw new UncheckedIOException("a member that is gone says nothing", e);
    }
  }

  Set<TopicPartition> assignment() {
    return assignment;
  }

  /** SIGKILL; gone when this returns. */
  void kill() throws InterruptedException {
    process.destroyForcibly().waitFor();
  }

  @Override
  public void close() {
    process.destroyForcibly();
  }

  /** Where to join, the protocol, the group and the topic; ends with its standard input. */
  @SuppressWarnings("SystemOut")
  public static void main(String[] args) throws IOException {
    try (BusyMember member = new BusyMember(args[0], args[1], args[2], args[3])) {
      Thread.ofPlatform().daemon().name("told").start(() -> tell(member, System.out));
      while (System.in.read() >= 0) {
        // Whoever started it is there.
      }
    }
  }

  private static void tell(BusyMember member, PrintStream out) {
    Set<TopicPartition> told = Set.of();
    while (!out.checkError()) {
      Set<TopicPartition> now = member.assignment();
      if (!now.equals(told)) {
        out.println(
            now.stream()
                .map(each -> Integer.toString(each.partition()))
                .collect(Collectors.joining(" ")));
        told = now;
      }
      LockSupport.parkNanos(GroupsMeasure.LOOK_NANOS);
    }
  }
}
