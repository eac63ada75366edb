package io.barnabas.conformance;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs of Kafka's TransactionalMessageCopier from the topic input to output, one after the other,
 * with one transactional ID. Each aborts a third of its transactions.
 */
final class Copiers implements AutoCloseable {
  static final String TRANSACTIONAL_ID = "copier";

  private final Path directory;
  private final String group;
  private final List<CheckingTool> started = new ArrayList<>();

  Copiers(Path directory, String group) {
    this.directory = directory;
    this.group = group;
  }

  /** Kills the one that runs. */
  void startNext(String bootstrapServers) throws IOException {
    close();
    started.add(
        new CheckingTool(
            "TransactionalMessageCopier",
            directory,
            "--broker-list %s --consumer-group %s --transactional-id %s"
                    .formatted(bootstrapServers, group, TRANSACTIONAL_ID)
                + " --input-topic input --input-partition 0 --output-topic output"
                + " --transaction-size 5 --enable-random-aborts"));
  }

  CheckingTool current() {
    return started.getLast();
  }

  List<CheckingTool> all() {
    return List.copyOf(started);
  }

  @Override
  public void close() {
    started.forEach(CheckingTool::close);
  }
}
