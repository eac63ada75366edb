package io.barnabas.chaos.scenario.mirror;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.barnabas.chaos.scenario.Report;
import io.barnabas.harness.ChildProcess;
import io.barnabas.harness.ClientAccess;
import io.barnabas.harness.WordCounts;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.IsolationLevel;

/** A Kafka Streams word count. At the target it restores its state from the mirrored changelog. */
public final class Words implements Application {
  private static final int DIFFERENT_WORDS = 50;
  private static final List<String> SETTINGS =
      List.of(
          "commit.interval.ms=1000",
          "session.timeout.ms=15000",
          // Purging the repartition topic would delete records that a lagging mirror has yet to
          // copy.
          "repartition.purge.interval.ms=86400000");

  private record Running(ClientAccess cluster, ChildProcess process) {}

  private final Path directory;
  private final List<String> settings;
  private final Loop loop = new Loop();
  private Optional<Running> running = Optional.empty();
  private int written;

  Words(Path directory) {
    this(directory, SETTINGS);
  }

  /** With other settings of Kafka Streams, as name=value. */
  public Words(Path directory, List<String> settings) {
    this.directory = directory;
    this.settings = List.copyOf(settings);
  }

  @Override
  public List<NewTopic> topics() {
    return List.of(Application.topic(WordCounts.LINES), Application.topic(WordCounts.COUNTS));
  }

  @Override
  public void start(ClientAccess cluster) throws IOException {
    Path state = Files.createTempDirectory(directory, "word-count");
    running =
        Optional.of(
            new Running(
                cluster,
                WordCounts.launch(
                    cluster.bootstrapServers(),
                    state,
                    directory.resolve("word-count.log"),
                    settings)));
    loop.start(cluster.producer(Map.of()), this::write);
  }

  private void write(Producer<byte[], byte[]> producer)
      throws InterruptedException, ExecutionException {
    String line =
        IntStream.range(0, DIFFERENT_WORDS)
            .mapToObj(i -> "word" + i)
            .collect(Collectors.joining(" "));
    Records.send(
        producer, List.of(Records.of(WordCounts.LINES, "line-" + written, Optional.of(line))));
    written += DIFFERENT_WORDS;
  }

  @Override
  public void stop() throws IOException, InterruptedException, ExecutionException {
    loop.stop();
    try (ChildProcess process = running.orElseThrow().process()) {
      process.await(
          "all words are counted",
          () -> {
            Thread.sleep(1_000);
            return counts(running.orElseThrow().cluster()).size() >= written;
          });
    }
  }

  private static List<Records.Seen> counts(ClientAccess cluster)
      throws IOException, InterruptedException {
    return Records.read(cluster, WordCounts.COUNTS, IsolationLevel.READ_COMMITTED);
  }

  @Override
  public void check(ClientAccess target, Report report) throws IOException, InterruptedException {
    Map<String, Long> counted = new HashMap<>();
    for (Records.Seen record : counts(target)) {
      long count = ByteBuffer.wrap(record.value().orElseThrow().getBytes(ISO_8859_1)).getLong();
      long expected = counted.merge(record.key(), 1L, Long::sum);
      if (count != expected) {
        report.complain(record.key() + " has the count " + count + " in place of " + expected);
        return;
      }
    }
    long sum = counted.values().stream().mapToLong(Long::longValue).sum();
    report.tell("- Kafka Streams counted %s of %s words", sum, written);
    if (sum != written) {
      report.complain("Kafka Streams did not count each word once");
    }
  }
}
