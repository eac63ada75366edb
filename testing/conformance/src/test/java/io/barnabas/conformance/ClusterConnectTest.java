package io.barnabas.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kafka Connect, in two workers that share the work, copies lines from one file to a topic and from
 * there to another file, while one node after the other is killed. The test with transactions also
 * kills workers. It runs only with {@code -Dexactly.once.connect=true}.
 */
@Tag("soak")
@OnEveryCluster
class ClusterConnectTest {
  private static final Map<Integer, List<Integer>> PARTITIONS =
      Map.of(0, List.of(1, 2, 3), 1, List.of(2, 3, 1));

  private static final int LINES = 200;
  private static final int KILLED_WORKERS = 2;

  private static final List<String> EXACTLY_ONCE =
      List.of(
          "exactly.once.source.support=enabled",
          // The workers and the sink's group soon notice that a worker is killed.
          "session.timeout.ms=6000",
          "heartbeat.interval.ms=1000",
          "consumer.session.timeout.ms=6000",
          "consumer.heartbeat.interval.ms=1000");

  private final ClusterSubject subject;
  private final List<String> written = new ArrayList<>();
  private final List<ConnectWorker> workers = new ArrayList<>();
  private int startedWorkers;
  @TempDir Path directory = Path.of("target");

  ClusterConnectTest(ClusterSubject subject) {
    this.subject = subject;
  }

  @AfterEach
  void stopWorkers() {
    workers.forEach(ConnectWorker::close);
  }

  @Test
  void aFileIsCopied() throws Exception {
    String topic = startCopying(List.of());
    for (int node : subject.cluster().ids()) {
      write(LINES);
      copyWithout(node, List.of(topic));
    }
    // Connect promises each line once at least.
    assertThat(new HashSet<>(Files.readAllLines(to()))).isEqualTo(new HashSet<>(written));
  }

  @Test
  void aSourceWithTransactionsWritesEachLineOnce() throws Exception {
    assumeTrue(Boolean.getBoolean("exactly.once.connect"));
    String topic = startCopying(EXACTLY_ONCE);
    for (int node : subject.cluster().ids()) {
      writeUntilATransactionIsOpen(topic);
      copyWithout(node, List.of(topic, "__consumer_offsets", "__transaction_state"));
    }
    for (int i = 0; i < KILLED_WORKERS; i++) {
      try (ConnectWorker worker = workerOfSource(topic)) {
        writeUntilATransactionIsOpen(topic);
        worker.kill();
        workers.remove(worker);
      }
      startWorker(topic, EXACTLY_ONCE);
      write(LINES);
      awaitCopied();
    }
    assertThat(committed(topic)).containsExactlyInAnyOrderElementsOf(written);
  }

  private Path from() {
    return directory.resolve("from.txt");
  }

  private Path to() {
    return directory.resolve("to.txt");
  }

  /** Starts two workers, and returns their topic when they have copied the first lines. */
  private String startCopying(List<String> settings) throws Exception {
    String topic = subject.newTopic(PARTITIONS, Map.of("min.insync.replicas", "2")).name();
    startWorker(topic, settings);
    startWorker(topic, settings);
    write(LINES);
    workers.getFirst().createSource(from(), topic);
    workers.getLast().createSink(topic, to());
    awaitCopied();
    return topic;
  }

  private void startWorker(String topic, List<String> more) throws IOException {
    String group = "connect-" + topic;
    List<String> settings = new ArrayList<>(more);
    settings.add("bootstrap.servers=" + subject.cluster().bootstrapServers());
    settings.add("group.id=" + group);
    String name = "%s-%s-%s".formatted(subject, topic, ++startedWorkers);
    workers.add(ConnectWorker.start(name, group, subject.cluster().size(), settings));
  }

  /** Kills a node, has more lines copied, and waits until the node is in the ISR again. */
  private void copyWithout(int node, List<String> topics) throws Exception {
    subject.cluster().node(node).kill();
    try {
      write(LINES);
      awaitCopied();
    } finally {
      subject.cluster().node(node).restart();
    }
    for (String topic : topics) {
      subject.awaitOnEveryNode(
          topic,
          told ->
              told.partitions().stream()
                  .allMatch(each -> each.isrNodes().size() == each.replicaNodes().size()));
    }
  }

  private ConnectWorker workerOfSource(String topic) throws Exception {
    List<ConnectWorker> found = new ArrayList<>();
    ClusterSubject.await(
        "a worker runs the source",
        () -> {
          for (ConnectWorker worker : workers) {
            if (worker.runsSource(topic)) {
              found.add(worker);
            }
          }
          return !found.isEmpty();
        });
    return found.getFirst();
  }

  private void write(int lines) throws IOException {
    List<String> more = new ArrayList<>();
    for (int i = 0; i < lines; i++) {
      more.add("line " + (written.size() + i));
    }
    Files.write(from(), more, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    written.addAll(more);
  }

  private void writeUntilATransactionIsOpen(String topic) throws Exception {
    String servers = subject.cluster().bootstrapServers();
    List<TopicPartition> partitions =
        PARTITIONS.keySet().stream().map(number -> new TopicPartition(topic, number)).toList();
    try (KafkaConsumer<String, String> all = IsolatedReads.consumer(servers, "read_uncommitted");
        KafkaConsumer<String, String> stable = IsolatedReads.consumer(servers, "read_committed")) {
      ClusterSubject.await(
          "a transaction is open",
          () -> {
            write(1);
            return sumOfEnds(all, partitions) > sumOfEnds(stable, partitions);
          });
    }
  }

  private static long sumOfEnds(KafkaConsumer<?, ?> consumer, List<TopicPartition> partitions) {
    return consumer.endOffsets(partitions).values().stream().mapToLong(Long::longValue).sum();
  }

  private void awaitCopied() throws Exception {
    ClusterSubject.await(
        "all lines have come",
        () -> {
          for (ConnectWorker worker : workers) {
            worker.check();
          }
          return Files.exists(to()) && new HashSet<>(Files.readAllLines(to())).containsAll(written);
        });
  }

  private List<String> committed(String topic) {
    String servers = subject.cluster().bootstrapServers();
    return IsolatedReads.values(servers, topic, PARTITIONS.size(), "read_committed").stream()
        .flatMap(List::stream)
        .toList();
  }
}
