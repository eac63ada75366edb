package io.barnabas.log.directory;

import static java.util.Comparator.comparing;
import static java.util.Comparator.comparingLong;

import io.barnabas.log.disk.AtomicFiles;
import io.barnabas.log.disk.NotWrittenException;
import io.barnabas.log.disk.ReservedSpace;
import io.barnabas.log.recovery.OffsetRange;
import io.barnabas.log.recovery.SetAsideFiles;
import io.barnabas.world.Disk;
import io.barnabas.world.DiskFile;
import io.barnabas.world.World;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the folders of a data directory into which recovery or a truncation has set files aside.
 * They stay until the operator removes them or their topic is deleted. If they use more than a
 * tenth of the disk, or a third in their first week, the oldest are removed, but never the newest.
 * A folder with an unaccepted loss then loses only its records, so that the loss is still reported.
 *
 * <p>Only the housekeeper's thread may tidy, accept losses and remove folders. The other methods
 * are thread-safe.
 */
public final class DamagedFolders {
  private static final Logger LOG = LoggerFactory.getLogger(DamagedFolders.class);
  private static final int DISK_PARTS = 10;

  /**
   * Set-aside folders may use one third of the disk in their first week. One event may set much
   * aside at once, and the operator needs time to inspect it.
   */
  private static final int YOUNG_DISK_PARTS = 3;

  private static final long YOUNG_MS = TimeUnit.DAYS.toMillis(7);

  /**
   * The maximum number of set-aside folders. With their reasons, that many need less than 16 MiB of
   * heap. A loss needs 28 more bytes for each range of unreadable offsets.
   */
  private static final int MAX_FOLDERS = 10_000;

  private static final int MAX_REASON_BYTES = 500;

  /** The longest line of {@code unreadable-offsets} has two offsets of 18 digits. */
  private static final int MAX_RANGE_BYTES = 41;

  private static final Pattern TOPIC_ID = Pattern.compile("[A-Za-z0-9_-]{22}");
  private static final String WITHOUT_REASON = "The replica was corrupt.";

  /**
   * The description of one folder with set-aside files.
   *
   * @param partition the partition of the files, or empty for a journal. A very long topic name is
   *     truncated
   * @param reason sentences that tell the operator why the files were set aside
   * @param isUnacceptedLoss whether the folder stands for acknowledged records that the partition
   *     no longer serves, and no operator has accepted that yet
   * @param topicId the topic of an unaccepted loss. Empty for other folders, and if the marker file
   *     is corrupt
   * @param hasRecords whether the folder contains a segment
   * @param unreadable the lost offsets that consumers cannot pass until the loss is accepted, as
   *     disjoint ranges in ascending order
   */
  public record Damaged(
      Path folder,
      Optional<TopicPartition> partition,
      long timeMs,
      long bytes,
      String reason,
      boolean isUnacceptedLoss,
      Optional<Uuid> topicId,
      boolean hasRecords,
      List<OffsetRange> unreadable) {
    /** Returns whether the topic's name may have been truncated to fit into the folder's name. */
    public boolean isTopicNameTruncated() {
      return PartitionFolders.isNameTruncated(folder);
    }

    /** Returns whether the topic in the folder's name is this one, or its truncated name. */
    public boolean isNamedAfter(String topic) {
      return partition
          .map(TopicPartition::topic)
          .filter(name -> isTopicNameTruncated() ? topic.startsWith(name) : topic.equals(name))
          .isPresent();
    }
  }

  private final World world;
  private final Disk disk;
  private final Path directory;
  private final PartitionFolders folders;
  private final ReservedSpace reserve;
  private final Map<Path, Damaged> known = new ConcurrentHashMap<>();

  /**
   * The set-aside folders of repairs that have skipped offsets, by partition. This index exists
   * because every consumer fetch consults it.
   */
  private final Map<PartitionId, Set<Path>> withUnreadable = new ConcurrentHashMap<>();

  /** The key of that index. Its topic ID is empty if the folder's marker file is corrupt. */
  private record PartitionId(Optional<Uuid> topicId, int partition) {}

  /** Creates an empty list of set-aside folders, which {@link #readExisting} fills. */
  public DamagedFolders(World world, Disk disk, Path directory, ReservedSpace reserve) {
    this.world = world;
    this.disk = disk;
    this.directory = directory;
    this.reserve = reserve;
    folders = new PartitionFolders(disk, directory);
  }

  /**
   * Reads the set-aside folders that are on the disk. This must precede the first read of a log,
   * because a consumer could otherwise pass an unaccepted loss.
   */
  public void readExisting() throws IOException {
    for (Path folder : folders.listDamagedFolders()) {
      register(folder);
    }
  }

  /** Returns all known set-aside folders, the newest first. Never blocks. */
  public List<Damaged> all() {
    return known.values().stream()
        .sorted(comparingLong(Damaged::timeMs).thenComparing(Damaged::folder).reversed())
        .toList();
  }

  /**
   * Returns the newest set-aside folder that held a partition's whole log, or empty if there is
   * none.
   */
  public Optional<Path> newestLogOf(TopicIdPartition id) throws IOException {
    for (Damaged each : all()) {
      if (each.partition().filter(named -> named.partition() == id.partition()).isPresent()
          && folders.belongsTo(each.folder(), id)) {
        return Optional.of(each.folder());
      }
    }
    return Optional.empty();
  }

  /** Returns an unused path for a folder into which a partition's files can be set aside. */
  public Path unusedFolderPath(TopicIdPartition id) throws IOException {
    Path first = folders.damagedFolder(id, id.topicId());
    return disk.exists(first) ? folders.damagedFolder(id, randomUuid()) : first;
  }

  private Uuid randomUuid() {
    return new Uuid(world.randomness().nextLong(), world.randomness().nextLong());
  }

  /**
   * Returns a writer for a new folder into which some of a partition's files will be set aside,
   * without reporting a loss.
   */
  public SetAsideFiles forPartition(TopicIdPartition id, String reason) throws IOException {
    return new SetAsideFiles(disk, reserve, unusedFolderPath(id), reason, this::register);
  }

  /**
   * Returns a writer for a new set-aside folder that stands for acknowledged records which the
   * partition will no longer serve. The cluster's status reports the loss from {@link
   * SetAsideFiles#finish} until an operator accepts it. The folder need not receive any records.
   *
   * @param reason sentences for the operator, which name the lost offsets
   */
  public SetAsideFiles forLoss(TopicIdPartition id, String reason) throws IOException {
    return forPartition(id, reason).asLossOf(id.topicId());
  }

  /** Returns a writer for a new folder into which the journal's files will be set aside. */
  public SetAsideFiles forJournal(String reason) {
    return new SetAsideFiles(
        disk, reserve, folders.damagedJournalFolder(randomUuid()), reason, this::register);
  }

  /**
   * Registers a partition's whole folder after it was renamed to {@link #unusedFolderPath}, and
   * writes the reason into it.
   */
  public void registerRenamedFolder(Path folder, String reason) throws IOException {
    try {
      AtomicFiles.replace(disk, folder.resolve(SetAsideFiles.REASON), reason + "\n");
    } catch (NotWrittenException e) {
      LOG.warn("{} does not say why it was set aside: {}", folder, e.getMessage());
    }
    register(folder);
  }

  /**
   * Returns the first range of lost offsets that ends above the given offset and whose loss is not
   * accepted yet. Consumers must not read past such a range. Never blocks.
   */
  public Optional<OffsetRange> nextUnacceptedLoss(TopicIdPartition id, long offset) {
    if (withUnreadable.isEmpty()) {
      return Optional.empty();
    }
    return unacceptedSkipsOf(id)
        .flatMap(folder -> OffsetRange.firstEndingAbove(folder.unreadable(), offset).stream())
        .min(comparingLong(OffsetRange::fromOffset));
  }

  /**
   * Returns whether a repair has skipped offsets of a partition, even if only at its end, and that
   * loss is not accepted yet. Never blocks.
   */
  public boolean hasUnacceptedSkip(TopicIdPartition id) {
    return unacceptedSkipsOf(id).findAny().isPresent();
  }

  private Stream<Damaged> unacceptedSkipsOf(TopicIdPartition id) {
    return Stream.of(Optional.of(id.topicId()), Optional.<Uuid>empty())
        .map(topicId -> new PartitionId(topicId, id.partition()))
        .flatMap(key -> withUnreadable.getOrDefault(key, Set.of()).stream())
        .flatMap(folder -> Stream.ofNullable(known.get(folder)))
        .filter(Damaged::isUnacceptedLoss)
        .filter(folder -> folder.topicId().isPresent() || folder.isNamedAfter(id.topic()));
  }

  private void indexIfSkipped(Damaged folder) throws IOException {
    if (folder.isUnacceptedLoss()
        && folder.partition().isPresent()
        && disk.exists(folder.folder().resolve(SetAsideFiles.UNREADABLE_OFFSETS))) {
      withUnreadable.merge(
          new PartitionId(folder.topicId(), folder.partition().get().partition()),
          Set.of(folder.folder()),
          (some, more) ->
              Stream.concat(some.stream(), more.stream()).collect(Collectors.toUnmodifiableSet()));
    }
  }

  private boolean isUnacceptedLoss(Path folder) {
    return Stream.ofNullable(known.get(folder)).anyMatch(Damaged::isUnacceptedLoss);
  }

  private List<OffsetRange> readUnreadableOffsets(Path folder) throws IOException {
    Path file = folder.resolve(SetAsideFiles.UNREADABLE_OFFSETS);
    if (!disk.exists(file)) {
      return List.of();
    }
    List<String> lines =
        readText(file, SetAsideFiles.MAX_UNREADABLE_RANGES * MAX_RANGE_BYTES).lines().toList();
    List<OffsetRange> ranges =
        lines.stream().flatMap(line -> OffsetRange.parse(line).stream()).toList();
    if (ranges.size() < lines.size()) {
      LOG.warn("{} is corrupt. Consumers may pass some lost offsets without an error", file);
    }
    return OffsetRange.disjoint(ranges);
  }

  private void register(Path folder) throws IOException {
    Optional<Damaged> damaged = read(folder);
    if (damaged.isPresent()) {
      known.put(folder, damaged.get());
      indexIfSkipped(damaged.get());
    }
  }

  private Optional<Damaged> read(Path folder) throws IOException {
    try {
      long bytes = 0;
      long timeMs = 0;
      for (Path name : disk.list(folder)) {
        Path file = folder.resolve(name);
        if (!disk.isDirectory(file)) {
          bytes += disk.size(file);
          timeMs = Math.max(timeMs, disk.lastModifiedMillis(file));
        }
      }
      Path reason = folder.resolve(SetAsideFiles.REASON);
      Path marker = folder.resolve(SetAsideFiles.UNACCEPTED_LOSS);
      boolean isLoss = disk.exists(marker);
      return Optional.of(
          new Damaged(
              folder,
              PartitionFolders.partitionOfDamaged(folder),
              timeMs,
              bytes,
              disk.exists(reason) ? readText(reason, MAX_REASON_BYTES) : WITHOUT_REASON,
              isLoss,
              isLoss ? readTopicId(marker) : Optional.empty(),
              folders.hasSegments(folder),
              isLoss ? readUnreadableOffsets(folder) : List.of()));
    } catch (NoSuchFileException | NotDirectoryException e) {
      LOG.info("{} is no folder, or is being removed", folder);
      return Optional.empty();
    }
  }

  private Optional<Uuid> readTopicId(Path marker) throws IOException {
    // The file has the ID twice, so that a flipped bit cannot make the loss look like that of a
    // deleted topic.
    List<String> copies = readText(marker, MAX_REASON_BYTES).lines().toList();
    if (copies.size() == 2
        && copies.getFirst().equals(copies.getLast())
        && TOPIC_ID.matcher(copies.getFirst()).matches()) {
      return Optional.of(Uuid.fromString(copies.getFirst()));
    }
    LOG.warn("{} is corrupt. The folder's name decides which topic has lost records", marker);
    return Optional.empty();
  }

  private String readText(Path file, int maxBytes) throws IOException {
    try (DiskFile opened = disk.openForRead(file)) {
      ByteBuffer text = ByteBuffer.allocate((int) Math.min(opened.size(), maxBytes));
      opened.read(text, 0);
      return StandardCharsets.UTF_8.decode(text.flip()).toString().strip();
    }
  }

  /**
   * Durably removes a folder's marker file for an unaccepted loss, if it has one. The other files
   * stay.
   */
  public void acceptLoss(Path folder) throws IOException {
    try {
      disk.delete(folder.resolve(SetAsideFiles.UNACCEPTED_LOSS));
      disk.fsyncDirectory(folder);
    } catch (NoSuchFileException e) {
      LOG.info("{} has been removed, which also accepts its loss", folder);
    }
    read(folder).ifPresentOrElse(damaged -> known.put(folder, damaged), () -> known.remove(folder));
  }

  public void removeAllOf(String topic) throws IOException {
    for (Damaged each : known.values()) {
      Optional<TopicIdPartition> id =
          each.partition()
              .map(named -> new TopicIdPartition(Uuid.ZERO_UUID, named.partition(), topic));
      // Compares with the name that the topic's folder would have, because a long topic name is
      // truncated there.
      if (id.isPresent()
          && each.partition()
              .equals(
                  PartitionFolders.partitionOfDamaged(
                      folders.damagedFolder(id.get(), Uuid.ZERO_UUID)))) {
        remove(each.folder());
      }
    }
  }

  private void remove(Path folder) throws IOException {
    folders.remove(folder);
    known.remove(folder);
  }

  /**
   * Forgets the set-aside folders that the operator has removed, and enforces the limits on the
   * number and size of the others.
   */
  public void refreshAndEnforceLimits() throws IOException {
    withUnreadable.values().removeIf(some -> some.stream().noneMatch(this::isUnacceptedLoss));
    if (known.isEmpty()) {
      return;
    }
    Set<Path> gone = new HashSet<>(known.keySet());
    folders.listDamagedFolders().forEach(gone::remove);
    known.keySet().removeAll(gone);
    enforceFolderLimit(all());
    enforceSizeLimit(all());
  }

  /**
   * Removes the oldest set-aside folders beyond the limit on their number, those with an unaccepted
   * loss last. Each partition keeps its newest loss, and every loss at which consumers stop. Only
   * repairs create such losses, so they are few.
   */
  private void enforceFolderLimit(List<Damaged> newestFirst) throws IOException {
    if (newestFirst.size() <= MAX_FOLDERS) {
      return;
    }
    Set<List<Object>> losing = new HashSet<>();
    List<Damaged> removable = new ArrayList<>();
    for (Damaged each : newestFirst) {
      boolean isNewestLoss =
          each.isUnacceptedLoss() && losing.add(List.of(each.partition(), each.topicId()));
      if (!isNewestLoss && each.unreadable().isEmpty() && !each.equals(newestFirst.getFirst())) {
        removable.add(each);
      }
    }
    for (Damaged each :
        removable.reversed().stream()
            .sorted(comparing(Damaged::isUnacceptedLoss))
            .limit(newestFirst.size() - MAX_FOLDERS)
            .toList()) {
      LOG.warn(
          "{} is removed: the folders that were set aside are more than {}. {}",
          each.folder(),
          MAX_FOLDERS,
          each.reason());
      remove(each.folder());
    }
  }

  private void enforceSizeLimit(List<Damaged> newestFirst) throws IOException {
    long bytes = newestFirst.stream().mapToLong(Damaged::bytes).sum();
    for (int index = newestFirst.size() - 1; index > 0; index--) {
      Damaged oldest = newestFirst.get(index);
      if (oldest.isUnacceptedLoss() && !oldest.hasRecords()) {
        continue;
      }
      boolean isYoung = world.clock().wallTimeMillis() - oldest.timeMs() < YOUNG_MS;
      long maxBytes = disk.totalBytes(directory) / (isYoung ? YOUNG_DISK_PARTS : DISK_PARTS);
      if (bytes <= maxBytes) {
        return;
      }
      LOG.warn(
          "{} is {}: the folders that were set aside take more than {} bytes",
          oldest.folder(),
          oldest.isUnacceptedLoss() ? "emptied of its records" : "removed",
          maxBytes);
      if (oldest.isUnacceptedLoss()) {
        removeRecords(oldest.folder());
      } else {
        remove(oldest.folder());
      }
      bytes -= oldest.bytes();
    }
  }

  /** Deletes the records in a set-aside folder, and keeps only the files that describe the loss. */
  private void removeRecords(Path folder) throws IOException {
    try {
      for (Path name : disk.list(folder)) {
        if (!Set.of(
                SetAsideFiles.REASON,
                SetAsideFiles.UNACCEPTED_LOSS,
                SetAsideFiles.UNREADABLE_OFFSETS)
            .contains(name.toString())) {
          disk.delete(folder.resolve(name));
        }
      }
    } catch (NoSuchFileException e) {
      LOG.info("{} has been removed already", folder);
    }
    register(folder);
  }
}
