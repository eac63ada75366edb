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

/**
 * Names, lists, creates and removes the partition folders of a data directory, and handles the
 * {@code partition.metadata} file that holds each folder's topic ID.
 */
public final class PartitionFolders {
  private static final Logger LOG = LoggerFactory.getLogger(PartitionFolders.class);
  private static final String METADATA = "partition.metadata";
  private static final String CORRUPT = "-damaged";
  private static final String FUTURE = "-future";
  private static final String STRAY = "-stray";

  /**
   * The name suffix of a stray folder that the node deletes as soon as the metadata allows that.
   */
  private static final String OBSOLETE = "-obsolete" + STRAY;

  /**
   * The name suffix that replaces {@link #OBSOLETE} after a restore, so that the stray is kept. It
   * has the same length, so {@link #isNameTruncated} still works.
   */
  private static final String RESTORED = "-restored" + STRAY;

  /**
   * The maximum length of a file name on common file systems. The names here are ASCII, so bytes
   * equal characters.
   */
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

  /** Lists the partitions that have a regular folder with a valid {@code partition.metadata}. */
  public List<StoredPartition> listStored() throws IOException {
    return listStored(PARTITION);
  }

  /** Lists the partitions that have a regular folder, judging by the folder names alone. */
  public List<TopicPartition> listPartitionsByName() throws IOException {
    return disk.list(directory).stream()
        .flatMap(name -> partitionNamed(name.toString()).stream())
        .toList();
  }

  /**
   * Lists the partitions that have a future log: the copy from an unfinished move between data
   * directories.
   */
  public List<StoredPartition> listFutureLogs() throws IOException {
    return listStored(COPY);
  }

  /**
   * Lists the partitions whose folders were set aside as strays. A very long topic name is
   * truncated, as in the folder's name.
   */
  public List<StoredPartition> listStrayPartitions() throws IOException {
    return listStored(SET_ASIDE);
  }

  /**
   * Lists all stray folders by their name suffix alone, including those that Kafka has set aside.
   */
  List<Path> listStrayFolders() throws IOException {
    return disk.list(directory).stream()
        .filter(name -> name.toString().endsWith(STRAY))
        .sorted()
        .map(directory::resolve)
        .toList();
  }

  /**
   * Lists the folders of future logs that have no valid topic ID, because their creation was
   * interrupted or they are corrupt.
   */
  public List<Path> listUnusableFutureFolders() throws IOException {
    Set<Path> usable = listFutureLogs().stream().map(StoredPartition::folder).collect(toSet());
    return disk.list(directory).stream()
        .filter(name -> name.toString().endsWith(FUTURE))
        .map(directory::resolve)
        .filter(folder -> !usable.contains(folder))
        .toList();
  }

  private List<StoredPartition> listStored(Pattern pattern) throws IOException {
    List<StoredPartition> stored = new ArrayList<>();
    for (Path name : disk.list(directory)) {
      Path folder = directory.resolve(name);
      Matcher matcher = pattern.matcher(name.toString());
      if (matcher.matches() && hasMetadataFile(folder)) {
        try {
          int partition = Integer.parseInt(matcher.group(2));
          Uuid topicId = readTopicId(folder);
          stored.add(
              new StoredPartition(
                  new TopicIdPartition(topicId, partition, matcher.group(1)), folder));
        } catch (MalformedFileException | NumberFormatException e) {
          LOG.error("{} is ignored and not changed: {}", folder, e.getMessage());
        }
      }
    }
    return stored;
  }

  public Path folderOf(TopicIdPartition id) {
    return directory.resolve(id.topic() + "-" + id.partition());
  }

  /** Returns the path of a folder into which files of a partition are set aside. */
  Path damagedFolder(TopicIdPartition id, Uuid unique) {
    return withSuffix(folderOf(id), "." + unique + CORRUPT);
  }

  /**
   * Returns the path of a folder into which a journal's files are set aside. Its name does not
   * begin with {@code journal}, so that patterns for journal files do not match it.
   */
  Path damagedJournalFolder(Uuid unique) {
    return directory.resolve("write-ahead." + unique + CORRUPT);
  }

  /** Lists all folders with set-aside files of partitions or journals. */
  List<Path> listDamagedFolders() throws IOException {
    return disk.list(directory).stream()
        .filter(name -> name.toString().endsWith(CORRUPT))
        .filter(name -> DAMAGED.matcher(name.toString()).matches())
        .map(directory::resolve)
        .toList();
  }

  /**
   * Returns the partition in the name of a set-aside folder, or empty if the folder holds a
   * journal.
   */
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

  public Path futureFolderOf(TopicIdPartition id) {
    return withSuffix(folderOf(id), "." + id.topicId() + FUTURE);
  }

  /**
   * Returns whether a folder is that of the partition's future log, the copy that a move between
   * data directories writes.
   */
  boolean isFutureFolder(TopicIdPartition id, Path folder) {
    return folder.toString().endsWith(FUTURE) && folder.equals(futureFolderOf(id));
  }

  /** Returns the path to which a partition's folder is renamed when it is set aside as a stray. */
  public Path strayPath(Path folder, Uuid unique) {
    return withSuffix(folder, "." + unique + STRAY);
  }

  /**
   * Returns the path to which a partition's folder is renamed when it becomes an obsolete stray,
   * which the node deletes later.
   */
  public Path obsoleteStrayPath(Path folder, Uuid unique) {
    return withSuffix(folder, "." + unique + OBSOLETE);
  }

  /**
   * Returns whether a stray folder's name marks it as obsolete, so that the node will delete it.
   */
  public static boolean isObsolete(Path stray) {
    return stray.toString().endsWith(OBSOLETE);
  }

  /**
   * Returns the path to which an obsolete stray is renamed after a restore, so that it is not
   * deleted.
   */
  public Path restoredStrayPath(Path obsolete) {
    String name = obsolete.getFileName().toString();
    return directory.resolve(name.substring(0, name.length() - OBSOLETE.length()) + RESTORED);
  }

  /**
   * Returns whether a folder's {@code partition.metadata} names this partition's topic. A corrupt
   * file counts as a match, and a missing file does not.
   */
  public boolean belongsTo(Path folder, TopicIdPartition id) throws IOException {
    return belongsTo(folder, id.topicId());
  }

  private boolean belongsTo(Path folder, Uuid topicId) throws IOException {
    try {
      if (!hasMetadataFile(folder)) {
        return false;
      }
      if (hasMetadataFor(folder, topicId)) {
        return true;
      }
      Uuid owner = readTopicId(folder);
      return owner.equals(topicId) || differsInOneCharacter(owner, topicId);
    } catch (MalformedFileException e) {
      LOG.warn("{} is assumed to belong to topic {}: {}", folder, topicId, e.getMessage());
      return true;
    }
  }

  /**
   * Returns whether a folder belongs to a topic, or has segments but has lost its {@code
   * partition.metadata}. A journal replay also writes into such a folder, because the journal is
   * gone by the time that file is restored.
   */
  public boolean mayBelongTo(Path folder, Uuid topicId) throws IOException {
    return belongsTo(folder, topicId) || (!hasMetadataFile(folder) && hasSegments(folder));
  }

  public boolean hasSegments(Path folder) throws IOException {
    return disk.isDirectory(folder)
        && disk.list(folder).stream().anyMatch(name -> name.toString().endsWith(".log"));
  }

  /** Deletes a folder with its files, if it exists. */
  public void remove(Path folder) throws IOException {
    Disk.deleteWithFiles(disk, folder);
  }

  /**
   * Removes a partition's folder whose creation was interrupted before its first file was complete.
   * No record can be lost that way, because the system removes only an empty directory, and never a
   * mount point.
   */
  public void removeIfUnfinished(TopicPartition partition) {
    Path folder = directory.resolve(partition.toString());
    Path draft = Path.of(METADATA + ".tmp");
    try {
      // A symbolic link, or another user's directory, may be meant for a disk that is not mounted.
      if (disk.isDirectory(folder)
          && !disk.isSymbolicLink(folder)
          && disk.isWritable(folder)
          && disk.list(folder).stream().allMatch(draft::equals)) {
        disk.delete(folder.resolve(draft));
        disk.delete(folder);
        LOG.info("{} was empty, and is removed", folder);
      }
    } catch (IOException e) {
      LOG.warn("{} is ignored and not changed: {}", folder, e.getMessage());
    }
  }

  /**
   * Creates a partition's folder.
   *
   * @throws NotWrittenException if the disk is full, or too many files are open
   */
  public void createFolder(Path folder) throws IOException {
    try {
      disk.createDirectories(folder);
    } catch (DiskFullException | TooManyFilesException e) {
      throw new NotWrittenException(folder, e);
    }
  }

  /** Returns whether a folder has a {@code partition.metadata} file. */
  public boolean hasMetadataFile(Path folder) throws IOException {
    return disk.exists(metadataFile(folder));
  }

  public Path metadataFile(Path folder) {
    return folder.resolve(METADATA);
  }

  /** Durably writes a folder's {@code partition.metadata} with the partition's topic ID. */
  public void writeMetadataFile(Path folder, TopicIdPartition id) throws IOException {
    AtomicFiles.replace(disk, metadataFile(folder), metadataText(id.topicId()));
  }

  private static String metadataText(Uuid topicId) {
    return "version: 0\ntopic_id: " + topicId;
  }

  /**
   * Returns whether a folder's {@code partition.metadata} has exactly the text that Barnabas writes
   * for this topic ID.
   */
  public boolean hasMetadataFor(Path folder, Uuid topicId) throws IOException {
    return AtomicFiles.readText(disk, metadataFile(folder)).equals(metadataText(topicId));
  }

  /**
   * Returns whether a folder's {@code partition.metadata} differs from this partition's correct
   * text in exactly one character.
   */
  public boolean differsInOneCharacter(Path folder, TopicIdPartition id) throws IOException {
    return differsInOneCharacter(
        String.join("\n", AtomicFiles.readLines(disk, metadataFile(folder))),
        metadataText(id.topicId()));
  }

  /**
   * Returns whether two topic IDs differ in exactly one character, as after a flipped bit. IDs are
   * random, so those of two topics differ in more.
   */
  static boolean differsInOneCharacter(Uuid one, Uuid other) {
    return differsInOneCharacter(one.toString(), other.toString());
  }

  private static boolean differsInOneCharacter(String text, String right) {
    return text.length() == right.length()
        && IntStream.range(0, text.length()).filter(i -> text.charAt(i) != right.charAt(i)).count()
            == 1;
  }

  public Uuid readTopicId(Path folder) throws IOException {
    for (String line : AtomicFiles.readLines(disk, metadataFile(folder))) {
      if (line.startsWith("topic_id: ")) {
        try {
          return Uuid.fromString(line.substring("topic_id: ".length()));
        } catch (IllegalArgumentException e) {
          throw new MalformedFileException(metadataFile(folder) + " has no topic id");
        }
      }
    }
    throw new MalformedFileException(metadataFile(folder) + " has no topic id");
  }

  /**
   * Returns whether a renamed folder's name has the maximum length, so that its topic name may be
   * truncated.
   */
  public static boolean isNameTruncated(Path folder) {
    return folder.getFileName().toString().length() == MAX_NAME_BYTES;
  }

  /**
   * Returns a partition folder's path with a suffix appended. The topic name is truncated if the
   * name would be too long.
   */
  public Path withSuffix(Path folder, String suffix) {
    String name = folder.getFileName().toString();
    int dash = name.lastIndexOf('-');
    String end = name.substring(dash) + suffix;
    return directory.resolve(
        name.substring(0, Math.min(dash, MAX_NAME_BYTES - end.length())) + end);
  }
}
