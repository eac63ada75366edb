package io.barnabas.cli;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The arguments of {@code barnabas start}.
 *
 * @param settings the settings on the command line, by name; they override those of the file
 * @param takesOver whether to take over data directories that belong to a stopped Kafka broker
 * @param zooKeeperData ZooKeeper's data directory, if that Kafka broker did not use KRaft
 * @param applied the YAML file to apply once the node serves clients
 * @param createdTopics the topics to create then, as in {@code KAFKA_CREATE_TOPICS}
 */
record StartArguments(
    Optional<Path> file,
    Map<String, String> settings,
    boolean takesOver,
    Optional<Path> zooKeeperData,
    Optional<Path> applied,
    Optional<String> createdTopics) {

  /** The arguments of a node that applies nothing. */
  StartArguments(
      Optional<Path> file,
      Map<String, String> settings,
      boolean takesOver,
      Optional<Path> zooKeeperData) {
    this(file, settings, takesOver, zooKeeperData, Optional.empty(), Optional.empty());
  }

  /**
   * Parses the common forms of {@code barnabas start} without picocli. Returns empty for anything
   * else, including help and mistakes, so that picocli handles it.
   */
  static Optional<StartArguments> parse(String... given) {
    List<String> named = new ArrayList<>(List.of(given));
    // The container image passes this option on every startup, so the fast path must support it.
    boolean takesOver = named.indexOf("--take-over") == 1;
    if (takesOver) {
      named.remove(1);
    }
    // An argument that begins with @ is left to picocli, which reads further arguments from that
    // file.
    if (named.size() > 1 && !named.get(1).startsWith("-") && !named.get(1).startsWith("@")) {
      named.add(1, "--config");
    }
    String[] arguments = named.toArray(String[]::new);
    if (arguments.length % 2 == 0 || !arguments[0].equals("start")) {
      return Optional.empty();
    }
    Optional<Path> file = Optional.empty();
    Map<String, String> settings = new LinkedHashMap<>();
    for (int i = 1; i < arguments.length; i += 2) {
      String value = arguments[i + 1];
      int equals = value.indexOf('=');
      switch (arguments[i]) {
        case "-c", "--config" -> {
          if (file.isPresent() || value.startsWith("-")) {
            return Optional.empty();
          }
          try {
            file = Optional.of(Path.of(value));
          } catch (InvalidPathException e) {
            return Optional.empty();
          }
        }
        case "-o", "--setting", "--override" -> {
          if (equals <= 0) {
            return Optional.empty();
          }
          settings.put(value.substring(0, equals), value.substring(equals + 1));
        }
        default -> {
          return Optional.empty();
        }
      }
    }
    return Optional.of(new StartArguments(file, settings, takesOver, Optional.empty()));
  }
}
