package io.barnabas.bench.transactions;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.barnabas.bench.trial.ClusterTrial;
import io.barnabas.bench.trial.NodesTrial;
import io.barnabas.harness.ChildProcess;
import io.barnabas.harness.WordCounts;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * Words a second that Kafka Streams counts exactly once, and the CPU of all nodes for them. The
 * time runs from the first line that is written to the last count that is read as committed.
 */
final class CountedWords {
  private static final String LINES = WordCounts.LINES;
  private static final String COUNTS = WordCounts.COUNTS;
  private static final int DIFFERENT_WORDS = 1_000;
  private static final int WORDS_IN_LINE = 10;
  private static final String FIGURE = "Streams word count, exactly_once_v2: ";

  private final Producer<byte[], byte[]> producer;
  private final CommittedReader reader;
  private final Map<String, Long> written = new HashMap<>();
  private final Map<String, Long> counted = new HashMap<>();

  private CountedWords(Producer<byte[], byte[]> producer, CommittedReader reader) {
    this.producer = producer;
    this.reader = reader;
  }

  static void run(NodesTrial trial) throws Exception {
    trial.topics().create(LINES, NodesTrial.PARTITIONS);
    trial.topics().create(COUNTS, NodesTrial.PARTITIONS);
    int lines = trial.sizes().countedWords() / WORDS_IN_LINE;
    int words = lines * WORDS_IN_LINE;
    try (var _ = launch(trial);
        Producer<byte[], byte[]> producer = trial.producer(Map.of());
        CommittedReader reader = new CommittedReader(trial, COUNTS)) {
      CountedWords counts = new CountedWords(producer, reader);
      // The warm-up also covers the start of Kafka Streams and of its group.
      counts.secondsFor(lines / 2);
      double cpuBefore = trial.cpuSeconds();
      trial.add(FIGURE + "words/s", words / counts.secondsFor(lines));
      trial.add(
          FIGURE + "broker CPU for a million words, s",
          (trial.cpuSeconds() - cpuBefore) / (words / 1e6));
    }
  }

  private static ChildProcess launch(NodesTrial trial) throws IOException {
    return WordCounts.launch(
        trial.bootstrapServers(),
        trial.turn().directory().resolve("word-count"),
        trial.turn().scratch().resolve("word-count.log"),
        List.of(
            // The default of Kafka Streams with this guarantee.
            "commit.interval.ms=100",
            // The brokers' defaults for the topics of Kafka Streams differ.
            "replication.factor=" + trial.nodes().size(),
            "topic.min.insync.replicas=" + (trial.isCluster() ? ClusterTrial.MIN_IN_SYNC : "1")));
  }

  private double secondsFor(int lines) throws IOException {
    long beganNanos = System.nanoTime();
    for (int line = 0; line < lines; line++) {
      write(line);
    }
    long endedNanos = reader.read(lines * WORDS_IN_LINE, this::check);
    if (!counted.equals(written)) {
      throw new IOException("the counts are not those of the words that were written");
    }
    return (endedNanos - beganNanos) / 1e9;
  }

  /** The reader misses the counts of a line that has failed here. */
  private void write(int line) {
    StringJoiner text = new StringJoiner(" ");
    for (int i = 0; i < WORDS_IN_LINE; i++) {
      String word = "word" + (line * WORDS_IN_LINE + i) % DIFFERENT_WORDS;
      written.merge(word, 1L, Long::sum);
      text.add(word);
    }
    int partition = line % NodesTrial.PARTITIONS;
    var _ =
        producer.send(
            new ProducerRecord<>(LINES, partition, null, text.toString().getBytes(UTF_8)));
  }

  /** Each count of a word must be one more than the last. */
  private void check(ConsumerRecord<byte[], byte[]> record) throws IOException {
    String word = new String(record.key(), UTF_8);
    long count = ByteBuffer.wrap(record.value()).getLong();
    long expected = counted.merge(word, 1L, Long::sum);
    if (count != expected) {
      throw new IOException(word + " has the count " + count + " in place of " + expected);
    }
  }
}
