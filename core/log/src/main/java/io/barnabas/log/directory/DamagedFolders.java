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
 * The folders of a data directory with files that recovery or a truncation has set aside. They stay
 * until the operator removes them or their topic is deleted. If they take more than a tenth of the
 * disk, or a third in their first week, the oldest go first, but never the newest. A folder with an
 * unaccepted loss then loses only its records, so that the loss is still reported.
 *
 * <p>Only the housekeeper's thread may tidy, accept and remove; the rest is thread-safe.
 */
public final class DamagedFolders {
  private static final Logger LOG = LoggerFactory.getLogger(DamagedFolders.class);
  private static final int DISK_PARTS = 10;

  /** One event may set much aside at once, and the operator needs time to look at it. */
  private static final int YOUNG_DISK_PARTS = 3;

  private static final long YOUNG_MS = TimeUnit.DAYS.toMillis(7);

  /** With their reasons, so many take less than 16 MiB of heap. */
  private static final int MOST_FOLDERS = 10_000;

  private static final int MOST_REASON_BYTES = 500;
  private static final Pattern TOPIC_ID = Pattern.compile("[A-Za-z0-9_-]{22}");
  private static final String WITHOUT_REASON = "The replica was corrupt.";

  /**
   * One such folder.
   *
   * @param partition empty for a journal. A very long name of a topic lacks its end
   * @param reason sentences for the operator
   * @param isUnacceptedLoss whether it stands for acknowledged records that the partition no longer
   *     serves, and no operator has accepted that yet
   * @param topicId of an unaccepted loss; empty for other folders, and if the marker is corrupt
   * @param hasRecords whether it has a segment
   * @param unreadable the offsets that consumers cannot pass while the loss is not accepted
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
    /** Whether the topic's name may lack its end. */
    public boolean isNameCut() {
      return PartitionFolders.isCut(folder);
    }
  }

  private final World world;
  private final Disk disk;
  private final Path directory;
  private final PartitionFolders folders;
  private final ReservedSpace reserve;
  private final Map<Path, Damaged> known = new ConcurrentHashMap<>();

  /**
   * The folders with unreadable offsets. Every fetch of a consumer looks here, so it is an index.
   */
  private final Map<PartitionId, Set<Path>> withUnreadable = new ConcurrentHashMap<>();

  private record PartitionId(Uuid topicId, int partition) {}

  private boolean isSearched;

  /** Reads nothing yet. */
  public DamagedFolders(World world, Disk disk, Path directory, ReservedSpace reserve) {
    this.world = world;
    this.disk = disk;
    this.directory = directory;
    this.reserve = reserve;
    folders = new PartitionFolders(disk, directory);
  }

  /** The newest first. Never waits. */
  public List<Damaged> all() {
    return known.values().stream()
        .sorted(comparingLong(Damaged::timeMs).thenComparing(Damaged::folder).reversed())
        .toList();
  }

  /** The newest folder that was the whole log of a partition, if one is left. */
  public Optional<Path> newestLogOf(TopicIdPartition id) throws IOException {
    for (Damaged each : all()) {
      if (each.partition().filter(named -> named.partition() == id.partition()).isPresent()
          && folders.isOf(each.folder(), id)) {
        return Optional.of(each.folder());
      }
    }
    return Optional.empty();
  }

  /** A folder for a partition's files that does not exist yet. */
  public Path nextFolder(TopicIdPartition id) throws IOException {
    Path first = folders.damaged(id, id.topicId());
    return disk.exists(first) ? folders.damaged(id, unique()) : first;
  }

  private Uuid unique() {
    return new Uuid(world.randomness().nextLong(), world.randomness().nextLong());
  }

  /** Prepares to set some files of a partition aside. */
  public SetAsideFiles forPartition(TopicIdPartition id, String reason) throws IOException {
    return new SetAsideFiles(disk, reserve, nextFolder(id), reason, this::note);
  }

  /**
   * Like {@link #forPartition}, for acknowledged records that the partition will no longer serve.
   * The cluster's status reports the folder from {@link SetAsideFiles#finish} until an operator
   * accepts the loss. The folder need not get any records.
   *
   * @param reason sentences for the operator, which name the offsets
   */
  public SetAsideFiles forLoss(TopicIdPartition id, String reason) throws IOException {
    return forPartition(id, reason).asLossOf(id.topicId());
  }

  /** Prepares to set the files of a journal aside. */
  public SetAsideFiles forJournal(String reason) {
    return new SetAsideFiles(disk, reserve, folders.damagedJournal(unique()), reason, this::note);
  }

  /** Notes that a partition's whole folder has been renamed to {@link #nextFolder}. */
  public void renamed(Path folder, String reason) throws IOException {
    try {
      AtomicFiles.replace(disk, folder.resolve(SetAsideFiles.REASON), reason + "\n");
    } catch (NotWrittenException e) {
      LOG.warn("{} does not say why it was set aside: {}", folder, e.getMessage());
    }
    note(folder);
  }

  /**
   * The first skipped offsets from an offset on that consumers must not pass, because their loss is
   * not accepted. Never waits.
   */
  public Optional<OffsetRange> unreadableFrom(TopicIdPartition id, long offset) {
    if (withUnreadable.isEmpty()) {
      return Optional.empty();
    }
    return withUnreadable
        .getOrDefault(new PartitionId(id.topicId(), id.partition()), Set.of())
        .stream()
        .flatMap(folder -> Stream.ofNullable(known.get(folder)))
        .flatMap(folder -> folder.unreadable().stream())
        .filter(range -> range.toOffset() > offset)
        .min(comparingLong(OffsetRange::fromOffset));
  }

  private void index(Damaged folder) {
    if (!folder.unreadable().isEmpty()
        && folder.topicId().isPresent()
        && folder.partition().isPresent()) {
      withUnreadable.merge(
          new PartitionId(folder.topicId().get(), folder.partition().get().partition()),
          Set.of(folder.folder()),
          (some, more) ->
              Stream.concat(some.stream(), more.stream()).collect(Collectors.toUnmodifiableSet()));
    }
  }

  private boolean hasUnreadable(Path folder) {
    return Stream.ofNullable(known.get(folder)).anyMatch(it -> !it.unreadable().isEmpty());
  }

  private List<OffsetRange> unreadableIn(Path folder) throws IOException {
    Path file = folder.resolve(SetAsideFiles.UNREADABLE_OFFSETS);
    return disk.exists(file)
        ? textIn(file).lines().flatMap(line -> OffsetRange.parse(line).stream()).toList()
        : List.of();
  }

  private void note(Path folder) throws IOException {
    read(folder)
        .ifPresent(damaged -> {
          known.put(folder, damaged);
          index(damaged);
        });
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
              disk.exists(reason) ? textIn(reason) : WITHOUT_REASON,
              isLoss,
              isLoss ? topicIdIn(marker) : Optional.empty(),
              folders.hasSegments(folder),
              isLoss ? unreadableIn(folder) : List.of()));
    } catch (NoSuchFileException | NotDirectoryException e) {
      LOG.info("{} is no folder, or is being removed", folder);
      return Optional.empty();
    }
  }

  private Optional<Uuid> topicIdIn(Path marker) throws IOException {
    // The ID is there twice, so that a flipped bit cannot make it that of a deleted topic.
    List<String> copies = textIn(marker).lines().toList();
    if (copies.size() == 2
        && copies.getFirst().equals(copies.getLast())
        && TOPIC_ID.matcher(copies.getFirst()).matches()) {
      return Optional.of(Uuid.fromString(copies.getFirst()));
    }
    LOG.warn("{} is corrupt. The folder's name decides which topic has lost records", marker);
    return Optional.empty();
  }

  private String textIn(Path file) throws IOException {
    try (DiskFile opened = disk.openForRead(file)) {
      ByteBuffer text = ByteBuffer.allocate(MOST_REASON_BYTES);
      opened.read(text, 0);
      return StandardCharsets.UTF_8.decode(text.flip()).toString().strip();
    }
  }

  /** Durably removes the marker of an unaccepted loss, if there is one. The other files stay. */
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
      // By the name that the topic's folder would have, because a long one is cut.
      if (id.isPresent()
          && each.partition()
              .equals(
                  PartitionFolders.partitionOfDamaged(folders.damaged(id.get(), Uuid.ZERO_UUID)))) {
        remove(each.folder());
      }
    }
  }

  private void remove(Path folder) throws IOException {
    folders.remove(folder);
    known.remove(folder);
  }

  /** Forgets the folders that the operator has removed, and keeps the others within their bound. */
  public void tidy() throws IOException {
    withUnreadable.values().removeIf(some -> some.stream().noneMatch(this::hasUnreadable));
    if (isSearched && known.isEmpty()) {
      return;
    }
    Set<Path> gone = new HashSet<>(known.keySet());
    for (Path folder : folders.damaged()) {
      if (!gone.remove(folder) && !isSearched) {
        // Another thread may have completed the folder since it was read here.
        read(folder)
            .ifPresent(damaged -> {
              known.putIfAbsent(folder, damaged);
              index(damaged);
            });
      }
    }
    known.keySet().removeAll(gone);
    isSearched = true;
    limitFolders(all());
    limitBytes(all());
  }

  /**
   * Removes the oldest folders beyond the limit, and those with an unaccepted loss last. Each
   * partition keeps its newest loss, so their number is bounded by that of the partitions.
   */
  private void limitFolders(List<Damaged> newestFirst) throws IOException {
    if (newestFirst.size() <= MOST_FOLDERS) {
      return;
    }
    Set<List<Object>> losing = new HashSet<>();
    List<Damaged> removable = new ArrayList<>();
    for (Damaged each : newestFirst) {
      boolean isNewestLoss =
          each.isUnacceptedLoss() && losing.add(List.of(each.partition(), each.topicId()));
      if (!isNewestLoss && !each.equals(newestFirst.getFirst())) {
        removable.add(each);
      }
    }
    for (Damaged each :
        removable.reversed().stream()
            .sorted(comparing(Damaged::isUnacceptedLoss))
            .limit(newestFirst.size() - MOST_FOLDERS)
            .toList()) {
      LOG.warn(
          "{} is removed: the folders that were set aside are more than {}. {}",
          each.folder(),
          MOST_FOLDERS,
          each.reason());
      remove(each.folder());
    }
  }

  private void limitBytes(List<Damaged> newestFirst) throws IOException {
    long bytes = newestFirst.stream().mapToLong(Damaged::bytes).sum();
    for (int index = newestFirst.size() - 1; index > 0; index--) {
      Damaged oldest = newestFirst.get(index);
      if (oldest.isUnacceptedLoss() && !oldest.hasRecords()) {
        continue;
      }
      boolean isYoung = world.clock().wallTimeMillis() - oldest.timeMs() < YOUNG_MS;
      long mostBytes = disk.totalBytes(directory) / (isYoung ? YOUNG_DISK_PARTS : DISK_PARTS);
      if (bytes <= mostBytes) {
        return;
      }
      LOG.warn(
          "{} is {}: the folders that were set aside take more than {} bytes",
          oldest.folder(),
          oldest.isUnacceptedLoss() ? "emptied of its records" : "removed",
          mostBytes);
      if (oldest.isUnacceptedLoss()) {
        removeRecords(oldest.folder());
      } else {
        remove(oldest.folder());
      }
      bytes -= oldest.bytes();
    }
  }

  /** Leaves only the files that describe the loss in a folder. */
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
    note(folder);
  }
}
