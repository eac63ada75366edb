package io.barnabas.log.directory;

import static java.util.stream.Collectors.toSet;

import io.barnabas.log.disk.AtomicFiles;
import io.barnabas.log.disk.MalformedFileException;
import io.barnabas.log.disk.NotWrittenException;
import io.barnabas.world.Disk;
import io.barnabas.world.DiskFile.DiskFullException;
import io.barnabas.world.TooManyFilesException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The folders of a directory's partitions: their names, and the files that name their topics. */
public final class PartitionFolders {
  private static final Logger LOG = LoggerFactory.getLogger(PartitionFolders.class);
  private static final String METADATA = "partition.metadata";
  private static final String CORRUPT = "-damaged";
  private static final String FUTURE = "-future";
  private static final String STRAY = "-stray";

  /** Ends the name of a stray that the node deletes as soon as the metadata allows it. */
  private static final String OBSOLETE = "-obsolete" + STRAY;

  /** Replaces {@link #OBSOLETE} after a restore. It is as long, so {@link #isCut} still holds. */
  private static final String RESTORED = "-restored" + STRAY;

  /** The limit of file systems. The names here are ASCII. */
  private static final int MAX_NAME_BYTES = 255;

  private static final Pattern PARTITION = Pattern.compile("(.+)-(\\d{1,10})");
  private static final Pattern COPY =
      Pattern.compile("(.+)-(\\d{1,10})\\.[A-Za-z0-9_-]{22}" + FUTURE);
  private static final Pattern DAMAGED = Pattern.compile("(.+)\\.[A-Za-z0-9_-]{22}" + CORRUPT);
  private static final Pattern SET_ASIDE =
      Pattern.compile(
          "(.+)-(\\d{1,10})\\.[A-Za-z0-9_-]{22}(?:%s|%s|%s)".formatted(STRAY, OBSOLETE, RESTORED));

  private final Disk disk;
  private final Path directory;

  public PartitionFolders(Disk disk, Path directory) {
    this.disk = disk;
    this.directory = directory;
  }

  /** As {@code LogDirectory.stored}. */
  public List<StoredPartition> stored() throws IOException {
    return stored(PARTITION);
  }

  /** The partitions that have a folder, by its name alone. */
  public List<TopicPartition> named() throws IOException {
    return disk.list(directory).stream()
        .flatMap(name -> partitionNamed(name.toString()).stream())
        .toList();
  }

  /** As {@code LogDirectory.futures}. */
  public List<StoredPartition> futures() throws IOException {
    return stored(COPY);
  }

  /**
   * As {@code StrayFolders.setAside}, with the topics' names as far as a folder's name has space
   * for them.
   */
  public List<StoredPartition> setAside() throws IOException {
    return stored(SET_ASIDE);
  }

  /** The same by their names alone, and those that Kafka has set aside. */
  List<Path> strays() throws IOException {
    return disk.list(directory).stream()
        .filter(name -> name.toString().endsWith(STRAY))
        .sorted()
        .map(directory::resolve)
        .toList();
  }

  /** Copies that name no partition, because they were hardly begun or are corrupt. */
  public List<Path> unusableFutures() throws IOException {
    Set<Path> usable = futures().stream().map(StoredPartition::folder).collect(toSet());
    return disk.list(directory).stream()
        .filter(name -> name.toString().endsWith(FUTURE))
        .map(directory::resolve)
        .filter(folder -> !usable.contains(folder))
        .toList();
  }

  private List<StoredPartition> stored(Pattern pattern) throws IOException {
    List<StoredPartition> stored = new ArrayList<>();
    for (Path name : disk.list(directory)) {
      Path folder = directory.resolve(name);
      Matcher matcher = pattern.matcher(name.toString());
      if (matcher.matches() && isMarked(folder)) {
        try {
          int partition = Integer.parseInt(matcher.group(2));
          Uuid topicId = topicId(folder);
          stored.add(
              new StoredPartition(
                  new TopicIdPartition(topicId, partition, matcher.group(1)), folder));
        } catch (MalformedFileException | NumberFormatException e) {
          LOG.error("{} is left alone: {}", folder, e.getMessage());
        }
      }
    }
    return stored;
  }

  public Path of(TopicIdPartition id) {
    return directory.resolve(id.topic() + "-" + id.partition());
  }

  /** The name of a folder for files of a partition that are set aside. */
  Path damaged(TopicIdPartition id, Uuid unique) {
    return renamed(of(id), "." + unique + CORRUPT);
  }

  /**
   * The same for a journal's. It does not begin like them, so that no pattern for those takes it.
   */
  Path damagedJournal(Uuid unique) {
    return directory.resolve("write-ahead." + unique + CORRUPT);
  }

  /** All folders of these two kinds. */
  List<Path> damaged() throws IOException {
    return disk.list(directory).stream()
        .filter(name -> name.toString().endsWith(CORRUPT))
        .filter(name -> DAMAGED.matcher(name.toString()).matches())
        .map(directory::resolve)
        .toList();
  }

  /** The partition of such a folder; empty for a journal's. */
  static Optional<TopicPartition> partitionOfDamaged(Path folder) {
    Matcher matcher = DAMAGED.matcher(folder.getFileName().toString());
    return matcher.matches() ? partitionNamed(matcher.group(1)) : Optional.empty();
  }

  private static Optional<TopicPartition> partitionNamed(String name) {
    Matcher matcher = PARTITION.matcher(name);
    return matcher.matches() && Long.parseLong(matcher.group(2)) <= Integer.MAX_VALUE
        ? Optional.of(new TopicPartition(matcher.group(1), Integer.parseInt(matcher.group(2))))
        : Optional.empty();
  }

  public Path future(TopicIdPartition id) {
    return renamed(of(id), "." + id.topicId() + FUTURE);
  }

  /** Whether a folder is that one. */
  boolean isFuture(TopicIdPartition id, Path folder) {
    return folder.toString().endsWith(FUTURE) && folder.equals(future(id));
  }

  /** The new name of a partition's folder that is in the way. */
  public Path aside(Path folder, Uuid unique) {
    return renamed(folder, "." + unique + STRAY);
  }

  /** The same for a folder that the node is to delete later. */
  public Path asideAsObsolete(Path folder, Uuid unique) {
    return renamed(folder, "." + unique + OBSOLETE);
  }

  /** Whether a stray has a name from {@link #asideAsObsolete}. */
  public static boolean isObsolete(Path stray) {
    return stray.toString().endsWith(OBSOLETE);
  }

  /** The name under which an obsolete stray is kept after all. */
  public Path asRestored(Path obsolete) {
    String name = obsolete.getFileName().toString();
    return directory.resolve(name.substring(0, name.length() - OBSOLETE.length()) + RESTORED);
  }

  /**
   * Whether a folder belongs to a partition. A folder with a corrupt file counts as the
   * partition's.
   */
  public boolean isOf(Path folder, TopicIdPartition id) throws IOException {
    return isOf(folder, id.topicId());
  }

  private boolean isOf(Path folder, Uuid topicId) throws IOException {
    try {
      if (!isMarked(folder)) {
        return false;
      }
      if (isMarkedAs(folder, topicId)) {
        return true;
      }
      Uuid owner = topicId(folder);
      return owner.equals(topicId) || isMisspelt(owner, topicId);
    } catch (MalformedFileException e) {
      LOG.warn("{} is taken for a folder of topic {}: {}", folder, topicId, e.getMessage());
      return true;
    }
  }

  /**
   * As {@link #isOf}, but also if the folder has records and has lost the file that names its
   * topic. A replay writes into such a folder: the journal is gone when that file is put back.
   */
  public boolean mayBeOf(Path folder, Uuid topicId) throws IOException {
    return isOf(folder, topicId) || (!isMarked(folder) && hasSegments(folder));
  }

  public boolean hasSegments(Path folder) throws IOException {
    return disk.isDirectory(folder)
        && disk.list(folder).stream().anyMatch(name -> name.toString().endsWith(".log"));
  }

  /** Removes a folder with its files, if it exists. */
  public void remove(Path folder) throws IOException {
    Disk.deleteWithFiles(disk, folder);
  }

  /**
   * Removes a partition's folder whose creation has ended before its first file was in place. No
   * record can be lost by that: the system removes only an empty directory, and no mount point.
   */
  public void removeIfUnfinished(TopicPartition partition) {
    Path folder = directory.resolve(partition.toString());
    Path draft = Path.of(METADATA + ".tmp");
    try {
      // A link, or a directory of another user, may wait for a disk that is not mounted.
      if (disk.isDirectory(folder)
          && !disk.isSymbolicLink(folder)
          && disk.isWritable(folder)
          && disk.list(folder).stream().allMatch(draft::equals)) {
        disk.delete(folder.resolve(draft));
        disk.delete(folder);
        LOG.info("{} was empty, and is removed", folder);
      }
    } catch (IOException e) {
      LOG.warn("{} is left alone: {}", folder, e.getMessage());
    }
  }

  /**
   * Makes a folder.
   *
   * @throws NotWrittenException if the disk is full
   */
  public void make(Path folder) throws IOException {
    try {
      disk.createDirectories(folder);
    } catch (DiskFullException | TooManyFilesException e) {
      throw new NotWrittenException(folder, e);
    }
  }

  public boolean isMarked(Path folder) throws IOException {
    return disk.exists(mark(folder));
  }

  public Path mark(Path folder) {
    return folder.resolve(METADATA);
  }

  /** Writes that file, durably. */
  public void mark(Path folder, TopicIdPartition id) throws IOException {
    AtomicFiles.replace(disk, mark(folder), marking(id.topicId()));
  }

  private static String marking(Uuid topicId) {
    return "version: 0\ntopic_id: " + topicId;
  }

  /** Whether a folder's file is just as {@link #mark} writes it for this topic. */
  public boolean isMarkedAs(Path folder, Uuid topicId) throws IOException {
    return AtomicFiles.readText(disk, mark(folder)).equals(marking(topicId));
  }

  /** Whether a folder's file names this partition with one wrong letter. */
  public boolean isMisspelt(Path folder, TopicIdPartition id) throws IOException {
    return isMisspelt(
        String.join("\n", AtomicFiles.readLines(disk, mark(folder))), marking(id.topicId()));
  }

  /**
   * Whether two ids differ in one letter, as after a flipped bit. Ids are random, so those of two
   * topics differ in more.
   */
  static boolean isMisspelt(Uuid one, Uuid other) {
    return isMisspelt(one.toString(), other.toString());
  }

  private static boolean isMisspelt(String text, String right) {
    return text.length() == right.length()
        && IntStream.range(0, text.length()).filter(i -> text.charAt(i) != right.charAt(i)).count()
            == 1;
  }

  public Uuid topicId(Path folder) throws IOException {
    for (String line : AtomicFiles.readLines(disk, mark(folder))) {
      if (line.startsWith("topic_id: ")) {
        try {
          return Uuid.fromString(line.substring("topic_id: ".length()));
        } catch (IllegalArgumentException e) {
          throw new MalformedFileException(mark(folder) + " has no topic id");
        }
      }
    }
    throw new MalformedFileException(mark(folder) + " has no topic id");
  }

  /** Whether the new name of a folder may lack the end of the topic's name. */
  public static boolean isCut(Path folder) {
    return folder.getFileName().toString().length() == MAX_NAME_BYTES;
  }

  /** A partition's folder under a new name, without the end of a long topic's name. */
  public Path renamed(Path folder, String suffix) {
    String name = folder.getFileName().toString();
    int dash = name.lastIndexOf('-');
    String end = name.substring(dash) + suffix;
    return directory.resolve(
        name.substring(0, Math.min(dash, MAX_NAME_BYTES - end.length())) + end);
  }
}
