package io.barnabas.cli;

import io.barnabas.admin.InvalidArgumentException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code barnabas start}: runs a node until the process ends. */
@Command(
    name = "start",
    description = {
      "Run a node in the foreground until Ctrl-C or SIGTERM.",
      "Without settings it listens on 127.0.0.1:9092 and keeps its data in ./data."
    })
final class StartCommand implements Callable<Integer> {
  @Parameters(
      arity = "0..1",
      paramLabel = "FILE",
      description = "The same as --config FILE, for compatibility with kafka-server-start.sh.")
  private @Nullable Path plainFile;

  @Option(
      names = {"-c", "--config"},
      paramLabel = "FILE",
      description = "A properties file with the node's settings, which have Kafka's names.")
  private @Nullable Path file;

  @Option(
      names = {"-o", "--setting"},
      paramLabel = "NAME=VALUE",
      description = "A setting, which overrides the file. May be repeated.")
  private Map<String, String> settings = new LinkedHashMap<>();

  @Option(
      names = "--override",
      paramLabel = "NAME=VALUE",
      description = "The same as --setting, for compatibility with kafka-server-start.sh.")
  void override(Map<String, String> given) {
    settings.putAll(given);
  }

  @Option(
      names = "--take-over",
      description =
          "If the data directories are those of a stopped single Kafka node, take them over first."
              + " See 'barnabas takeover --help'.")
  private boolean takesOver;

  @Option(
      names = "--zookeeper-data",
      paramLabel = "DIR",
      description = "With --take-over: the dataDir of that node's ZooKeeper, which is only read.")
  private @Nullable Path zooKeeperData;

  @Option(
      names = "--apply",
      paramLabel = "FILE",
      description =
          "Apply this YAML file, as 'barnabas apply' does, before the node says that it is ready."
              + " With TLS or SASL, $BARNABAS_CLIENT_CONFIG must name a client's settings.")
  private @Nullable Path applied;

  @Option(
      names = "--create-topics",
      paramLabel = "LIST",
      description =
          "Create these topics unless they exist, each as NAME:PARTITIONS:REPLICAS and optionally"
              + " :CLEANUP_POLICY, with commas between them.")
  private @Nullable String createdTopics;

  @Override
  public Integer call() {
    if (zooKeeperData != null && !takesOver) {
      throw new InvalidArgumentException("The option --zookeeper-data needs --take-over.");
    }
    if (file != null && plainFile != null) {
      throw new InvalidArgumentException("Name one file with settings, not two.");
    }
    return ForegroundNode.run(
        new StartArguments(
            Optional.ofNullable(file == null ? plainFile : file),
            settings,
            takesOver,
            Optional.ofNullable(zooKeeperData),
            Optional.ofNullable(applied),
            Optional.ofNullable(createdTopics)));
  }
}
