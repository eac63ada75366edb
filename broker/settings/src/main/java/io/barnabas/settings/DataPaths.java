package io.barnabas.settings;

import static org.apache.kafka.common.config.ConfigDef.Importance.HIGH;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The directories in which a node keeps its partitions and its metadata.
 *
 * @param logDirs the data directories; at least one, without duplicates
 * @param metadataLogDir the directory of the cluster metadata, usually one of the data directories
 */
record DataPaths(List<Path> logDirs, Path metadataLogDir) {
  private static final Declarations.Builder DECLARE = new Declarations.Builder();

  private static final Setting<List<String>> LOG_DIRS =
      DECLARE
          .ofList("log.dirs", "./data")
          .alias("log.dir")
          .doc(
              HIGH,
              "The data directories, one for each disk (JBOD). A new partition goes into the"
                  + " directory with the fewest partitions. A directory that fails takes only its"
                  + " own partitions offline.");
  static final Setting<List<String>> CORDONED =
      DECLARE
          .ofList("cordoned.log.dirs", "")
          .live()
          .doc(
              "The data directories of log.dirs that take no new partitions; * means all. Their"
                  + " partitions stay, and can be moved away.");
  private static final Setting<String> METADATA_DIR =
      DECLARE
          .ofString("metadata.log.dir", "")
          .doc(
              HIGH,
              "The directory of the cluster metadata. The node cannot run without it. Empty means"
                  + " the first of log.dirs.");

  static final Declarations ALL = DECLARE.build(reader -> reader.keep(read(reader.values())));

  private static DataPaths read(Values values) throws SettingsException {
    List<Path> logDirs = paths(LOG_DIRS, values.get(LOG_DIRS));
    if (logDirs.isEmpty()) {
      throw new SettingsException("The setting log.dirs must name a directory.");
    }
    for (String each : values.get(CORDONED)) {
      if (logDirs.stream().noneMatch(directory -> isNamed(each, directory))) {
        throw new SettingsException(
            "The setting %s names %s, which is not in log.dirs.".formatted(CORDONED, each));
      }
    }
    return new DataPaths(logDirs, metadataLogDir(values.text(METADATA_DIR), logDirs));
  }

  /**
   * Returns the metadata directory: the configured one, or else the first data directory. If
   * log.dirs contains the same directory, the path is spelled as there.
   */
  private static Path metadataLogDir(Optional<String> said, List<Path> logDirs)
      throws SettingsException {
    if (said.isEmpty()) {
      return logDirs.getFirst();
    }
    Path path = paths(METADATA_DIR, List.of(said.get())).getFirst();
    return logDirs.stream()
        .filter(each -> normalize(each).equals(normalize(path)))
        .findFirst()
        .orElse(path);
  }

  /**
   * Returns whether a comma-separated list of paths contains a directory. The entry * matches every
   * directory.
   */
  static boolean isNamed(String list, Path directory) {
    return Arrays.stream(list.split(",", -1))
        .map(String::trim)
        .anyMatch(each -> each.equals("*") || (!each.isEmpty() && isPathOf(each, directory)));
  }

  private static boolean isPathOf(String text, Path directory) {
    try {
      return normalize(Path.of(text)).equals(normalize(directory));
    } catch (InvalidPathException e) {
      return false;
    }
  }

  private static Path normalize(Path path) {
    return path.toAbsolutePath().normalize();
  }

  private static List<Path> paths(Setting<?> setting, List<String> texts) throws SettingsException {
    List<Path> paths = new ArrayList<>();
    Set<Path> seen = new HashSet<>();
    for (String text : texts) {
      try {
        paths.add(Path.of(text));
      } catch (InvalidPathException e) {
        throw new SettingsException("The setting %s: %s.".formatted(setting, e.getMessage()));
      }
      if (text.isEmpty() || !seen.add(normalize(paths.getLast()))) {
        throw new SettingsException(
            text.isEmpty()
                ? "The setting %s has a comma without a directory.".formatted(setting)
                : "The setting %s names %s twice.".formatted(setting, text));
      }
    }
    return List.copyOf(paths);
  }
}
