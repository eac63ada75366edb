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
 * @param settings by name; they override the settings of the file
 * @param takesOver whether directories of Kafka become the node's
 * @param zooKeeperData where such a broker has its metadata, if not in KRaft
 */
record StartArguments(
    Optional<Path> file,
    Map<String, String> settings,
    boolean takesOver,
    Optional<Path> zooKeeperData) {
  StartArguments(Optional<Path> file, Map<String, String> settings) {
    this(file, settings, false, Optional.empty());
  }

  /** Reads the usual forms; empty for everything else, help and mistakes included. */
  static Optional<StartArguments> parse(String... given) {
    List<String> named = new ArrayList<>(List.of(given));
    // A container has the option at every start.
    boolean takesOver = named.indexOf("--take-over") == 1;
    if (takesOver) {
      named.remove(1);
    }
    // The command line library reads arguments from a file whose name follows an @.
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
