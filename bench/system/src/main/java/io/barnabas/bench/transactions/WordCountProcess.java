package io.barnabas.bench.transactions;

import io.barnabas.bench.trial.ClusterTrial;
import io.barnabas.bench.trial.NodesTrial;
import io.barnabas.harness.JavaProcess;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The word count of the module {@code frameworks} with {@code exactly_once_v2}, in a process of its
 * own with the libraries of Kafka Streams. Its output goes to {@code word-count.log}.
 */
final class WordCountProcess implements AutoCloseable {
  /** From the root of the sources, where {@code bench/run} starts this program. */
  private static final Path FRAMEWORKS = Path.of("testing/conformance/frameworks/target");

  private final Process process;
  private final Thread atExit;

  WordCountProcess(NodesTrial trial, String from, String to) throws IOException {
    Path state = Files.createDirectories(trial.turn().directory().resolve("word-count"));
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
        List.of(
            trial.bootstrapServers(),
            "word-count",
            from,
            to,
            state.toString(),
            "processing.guarantee=exactly_once_v2",
            // The default of Kafka Streams with this guarantee.
            "commit.interval.ms=100",
            // On a busy machine the default of ten seconds would abort work again and again.
            "producer.transaction.timeout.ms=60000",
            // Each count is written, not only the last one before a commit.
            "statestore.cache.max.bytes=0",
            // The brokers' defaults for the topics of Kafka Streams differ.
            "replication.factor=" + trial.nodes().size(),
            "topic.min.insync.replicas=" + (trial.isCluster() ? ClusterTrial.MIN_IN_SYNC : "1"));
    process =
        new ProcessBuilder(
                JavaProcess.command(
                    jvm, classPath(), "io.barnabas.frameworks.WordCount", arguments))
            .redirectErrorStream(true)
            .redirectOutput(trial.turn().scratch().resolve("word-count.log").toFile())
            .start();
    atExit = new Thread(process::destroyForcibly, "kill-word-count");
    Runtime.getRuntime().addShutdownHook(atExit);
  }

  private static String classPath() throws IOException {
    return FRAMEWORKS.resolve("classes")
        + File.pathSeparator
        + Files.readString(FRAMEWORKS.resolve("frameworks.classpath")).strip();
  }

  /** SIGKILL; the process is gone when this returns. */
  @Override
  public void close() {
    Process _ = process.destroyForcibly().onExit().join();
    Runtime.getRuntime().removeShutdownHook(atExit);
  }
}
