package io.barnabas.harness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Starts the Kafka Streams application of the module {@code frameworks}, with exactly-once. */
public final class WordCounts {
  /** The topic that it reads. */
  public static final String LINES = "lines";

  /** The topic to which it writes every new count of a word. */
  public static final String COUNTS = "counts";

  private WordCounts() {}

  /**
   * Launches it.
   *
   * @param state a directory for its state stores
   * @param settings of Kafka Streams, as name=value
   */
  public static ChildProcess launch(
      String bootstrapServers, Path state, Path output, List<String> settings) throws IOException {
    Files.createDirectories(state);
    List<String> jvm =
        List.of(
            "-Xms512m",
            "-Xmx512m",
            "-XX:+UseSerialGC",
            "--enable-native-access=ALL-UNNAMED",
            // RocksDB unpacks its library there, and a killed process leaves the file behind.
            "-Djava.io.tmpdir=" + state,
            "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn");
    List<String> arguments =
        new ArrayList<>(
            List.of(
                bootstrapServers,
                "word-count",
                LINES,
                COUNTS,
                state.toString(),
                "processing.guarantee=exactly_once_v2",
                // On a busy machine the default of ten seconds would abort work again and again.
                "producer.transaction.timeout.ms=60000",
                // Each count is written, not only the last one before a commit.
                "statestore.cache.max.bytes=0"));
    arguments.addAll(settings);
    return new ChildProcess(
        JavaProcess.command(
            jvm, ChildProcess.frameworks(), "io.barnabas.frameworks.WordCount", arguments),
        output);
  }
}
