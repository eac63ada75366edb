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

/** Kafka's files in one data directory, wherever a takeover has put them so far. Only reads. */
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

  /** The partition whose folder has this name. */
  public static Optional<TopicPartition> partitionOf(String name) {
    Matcher matcher = PARTITION.matcher(name);
    return matcher.matches()
        ? Optional.of(new TopicPartition(matcher.group(1), Integer.parseInt(matcher.group(2))))
        : Optional.empty();
  }

  /** The name of the folder that a copy on its way from another disk was to replace. */
  static Optional<String> originalOfFuture(String name) {
    Matcher matcher = LEFTOVER.matcher(name);
    return matcher.matches() && matcher.group(2).equals("future")
        ? Optional.of(matcher.group(1))
        : Optional.empty();
  }

  static boolean isFolderName(String name) {
    return PARTITION.matcher(name).matches() || LEFTOVER.matcher(name).matches();
  }

  /** The entries of a directory that a takeover moves: all of Kafka's but the identity and lock. */
  static List<String> movable(Disk disk, Path directory) throws IOException {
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

  /** Where Kafka's files are kept. */
  Path kept() {
    return path.resolve(KafkaFiles.FOLDER);
  }

  /** The names of Kafka's folders and small files. */
  List<String> names() throws IOException {
    return switch (stage) {
      case UNUSED, OWN -> List.of();
      case KAFKAS -> movable(disk, path);
      case MOVING ->
          Stream.concat(movable(disk, path).stream(), movable(disk, kept()).stream())
              .distinct()
              .toList();
      case BUILDING, TAKEN_OVER -> movable(disk, kept());
    };
  }

  /** The topics that have a partition's folder here, each perhaps several times. */
  public List<String> topics() throws IOException {
    return names().stream()
        .flatMap(name -> partitionOf(name).stream())
        .map(TopicPartition::topic)
        .toList();
  }

  /** Where one of Kafka's folders or files is now. */
  Path resolve(String name) throws IOException {
    boolean isInPlace =
        stage == TakeoverStage.KAFKAS
            || (stage == TakeoverStage.MOVING
                && !name.equals(KafkaIdentity.FILE)
                && !disk.exists(kept().resolve(name)));
    return (isInPlace ? path : kept()).resolve(name);
  }

  /** Empty if Kafka has not used the directory. */
  public Optional<KafkaIdentity> identity() throws IOException {
    Path file = resolve(KafkaIdentity.FILE);
    return stage != TakeoverStage.UNUSED && disk.exists(file)
        ? Optional.of(KafkaIdentity.read(disk, file))
        : Optional.empty();
  }

  /** The entries of a checkpoint. A crash may have left it empty, which says nothing. */
  public Map<TopicPartition, Long> offsets(String checkpoint) throws IOException {
    Path file = resolve(checkpoint);
    return disk.exists(file) && disk.size(file) > 0
        ? AtomicFiles.readOffsets(disk, file)
        : Map.of();
  }

  boolean wasStoppedCleanly() throws IOException {
    return disk.exists(resolve(CLEAN_STOP));
  }

  /** The broker's epoch at its clean stop, which Kafka notes since 3.7. */
  OptionalLong epochOfCleanStop() throws IOException {
    Matcher epoch = BROKER_EPOCH.matcher(AtomicFiles.readText(disk, resolve(CLEAN_STOP)));
    return epoch.find() ? OptionalLong.of(Long.parseLong(epoch.group(1))) : OptionalLong.empty();
  }
}
