package io.barnabas.takeover.directory;

import io.barnabas.control.identity.TakeoverStage;
import io.barnabas.log.directory.KafkaFiles;
import io.barnabas.log.disk.AtomicFiles;
import io.barnabas.takeover.source.KafkaIdentity;
import io.barnabas.world.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * Read-only access to Kafka's files in one data directory, whether or not a takeover has already
 * moved them aside.
 */
public record KafkaDirectory(Disk disk, Path path, TakeoverStage stage) {
  public static final String RECOVERY_POINTS = "recovery-point-offset-checkpoint";
  public static final String CLEAN_STOP = ".kafka_cleanshutdown";
  static final String LOG_STARTS = "log-start-offset-checkpoint";
  static final String HIGH_WATERMARKS = "replication-offset-checkpoint";
  static final String CLEANED = "cleaner-offset-checkpoint";

  private static final Pattern PARTITION = Pattern.compile("([\\w.-]+)-([0-9]{1,9})");
  private static final Pattern LEFTOVER =
      Pattern.compile("(.+-[0-9]+)\\.[\\w-]+-(delete|future|stray)");
  private static final Pattern OTHER =
      Pattern.compile(
          "([a-z-]+-checkpoint|bootstrap\\.checkpoint|\\.kafka_cleanshutdown)(\\.tmp)?"
              + "|remote-log-index-cache");
  private static final Pattern BROKER_EPOCH =
      Pattern.compile("\"brokerEpoch\"\\s*:\\s*(-?[0-9]{1,18})");

  public static KafkaDirectory at(Disk disk, Path path) throws IOException {
    return new KafkaDirectory(disk, path, TakeoverStage.of(disk, path));
  }

  /**
   * Parses a folder name such as {@code orders-3}. Returns empty if it is not the name of a
   * partition's folder.
   */
  public static Optional<TopicPartition> partitionOf(String name) {
    Matcher matcher = PARTITION.matcher(name);
    return matcher.matches()
        ? Optional.of(new TopicPartition(matcher.group(1), Integer.parseInt(matcher.group(2))))
        : Optional.empty();
  }

  /**
   * For a {@code -future} folder, which Kafka creates while it moves a replica between disks,
   * returns the name of the original folder. Returns empty for other names.
   */
  static Optional<String> originalOfFuture(String name) {
    Matcher matcher = LEFTOVER.matcher(name);
    return matcher.matches() && matcher.group(2).equals("future")
        ? Optional.of(matcher.group(1))
        : Optional.empty();
  }

  static boolean isFolderName(String name) {
    return PARTITION.matcher(name).matches() || LEFTOVER.matcher(name).matches();
  }

  /**
   * Returns the names of the entries that a takeover moves aside: all of Kafka's except
   * meta.properties and the lock file.
   */
  static List<String> movableEntries(Disk disk, Path directory) throws IOException {
    List<String> names = new ArrayList<>();
    for (Path entry : disk.list(directory)) {
      String name = entry.toString();
      if (OTHER.matcher(name).matches()
          || (isFolderName(name) && disk.isDirectory(directory.resolve(name)))) {
        names.add(name);
      }
    }
    return names;
  }

  /** Returns the folder in which a takeover retains Kafka's files. */
  Path keptFolder() {
    return path.resolve(KafkaFiles.FOLDER);
  }

  /**
   * Returns the names of Kafka's partition folders and checkpoint files, whether or not they have
   * been moved aside.
   */
  List<String> names() throws IOException {
    return switch (stage) {
      case UNUSED, OWN -> List.of();
      case KAFKAS -> movableEntries(disk, path);
      case MOVING ->
          Stream.concat(
                  movableEntries(disk, path).stream(), movableEntries(disk, keptFolder()).stream())
              .distinct()
              .toList();
      case BUILDING, TAKEN_OVER -> movableEntries(disk, keptFolder());
    };
  }

  /**
   * Returns the topic of each partition folder in this directory, so a topic may occur several
   * times.
   */
  public List<String> topics() throws IOException {
    return names().stream()
        .flatMap(name -> partitionOf(name).stream())
        .map(TopicPartition::topic)
        .toList();
  }

  /**
   * Returns the current path of one of Kafka's folders or files, which depends on whether it has
   * been moved aside.
   */
  Path resolve(String name) throws IOException {
    boolean isInPlace =
        stage == TakeoverStage.KAFKAS
            || (stage == TakeoverStage.MOVING
                && !name.equals(KafkaIdentity.FILE)
                && !disk.exists(keptFolder().resolve(name)));
    return (isInPlace ? path : keptFolder()).resolve(name);
  }

  /** Reads Kafka's meta.properties. Returns empty if Kafka has not used the directory. */
  public Optional<KafkaIdentity> identity() throws IOException {
    Path file = resolve(KafkaIdentity.FILE);
    return stage != TakeoverStage.UNUSED && disk.exists(file)
        ? Optional.of(KafkaIdentity.read(disk, file))
        : Optional.empty();
  }

  /**
   * Reads the offsets in one of Kafka's checkpoint files. Returns none if the file is missing, or
   * empty as after a crash.
   */
  public Map<TopicPartition, Long> readCheckpoint(String checkpoint) throws IOException {
    Path file = resolve(checkpoint);
    return disk.exists(file) && disk.size(file) > 0
        ? AtomicFiles.readOffsets(disk, file)
        : Map.of();
  }

  boolean wasStoppedCleanly() throws IOException {
    return disk.exists(resolve(CLEAN_STOP));
  }

  /**
   * Returns the broker epoch in Kafka's clean shutdown file, or empty if there is none. Kafka
   * writes it since 3.7.
   */
  OptionalLong epochOfCleanStop() throws IOException {
    Matcher epoch = BROKER_EPOCH.matcher(AtomicFiles.readText(disk, resolve(CLEAN_STOP)));
    return epoch.find() ? OptionalLong.of(Long.parseLong(epoch.group(1))) : OptionalLong.empty();
  }
}
