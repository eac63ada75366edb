package io.barnabas.log.directory;

import static java.util.Comparator.comparingLong;

import io.barnabas.log.disk.AtomicFiles;
import io.barnabas.log.disk.NotWrittenException;
import io.barnabas.log.disk.ReservedSpace;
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
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The folders of a data directory with files that recovery or a truncation has set aside. They stay
 * until the operator removes them or their topic is deleted. If they take more than a tenth of the
 * disk, or a third in their first week, the oldest go first, but never the newest. Only the
 * housekeeper's thread may tidy and remove; the rest is thread-safe.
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
  private static final String WITHOUT_REASON = "The replica was corrupt.";

  /**
   * One such folder.
   *
   * @param partition empty for a journal. A very long name of a topic lacks its end
   * @param reason sentences for the operator
   * @param isUnacceptedLoss whether it stands for acknowledged records that the partition no longer
   *     serves, and no operator has accepted that yet
   */
  public record Damaged(
      Path folder,
      Optional<TopicPartition> partition,
      long timeMs,
      long bytes,
      String reason,
      boolean isUnacceptedLoss) {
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

  private void note(Path folder) throws IOException {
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
      Path file = folder.resolve(SetAsideFiles.REASON);
      known.put(
          folder,
          new Damaged(
              folder,
              PartitionFolders.partitionOfDamaged(folder),
              timeMs,
              bytes,
              disk.exists(file) ? reasonIn(file) : WITHOUT_REASON,
              disk.exists(folder.resolve(SetAsideFiles.UNACCEPTED_LOSS))));
    } catch (NoSuchFileException | NotDirectoryException e) {
      LOG.info("{} is no folder, or is being removed", folder);
    }
  }

  private String reasonIn(Path file) throws IOException {
    try (DiskFile opened = disk.openForRead(file)) {
      ByteBuffer text = ByteBuffer.allocate(MOST_REASON_BYTES);
      opened.read(text, 0);
      return StandardCharsets.UTF_8.decode(text.flip()).toString().strip();
    }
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
    if (isSearched && known.isEmpty()) {
      return;
    }
    Set<Path> gone = new HashSet<>(known.keySet());
    for (Path folder : folders.damaged()) {
      if (!gone.remove(folder) && !isSearched) {
        note(folder);
      }
    }
    known.keySet().removeAll(gone);
    isSearched = true;
    limit();
  }

  private void limit() throws IOException {
    List<Damaged> all = all();
    long bytes = all.stream().mapToLong(Damaged::bytes).sum();
    for (int count = all.size(); count > 1; count--) {
      Damaged oldest = all.get(count - 1);
      boolean isYoung = world.clock().wallTimeMillis() - oldest.timeMs() < YOUNG_MS;
      long mostBytes = disk.totalBytes(directory) / (isYoung ? YOUNG_DISK_PARTS : DISK_PARTS);
      if (count <= MOST_FOLDERS && bytes <= mostBytes) {
        return;
      }
      LOG.warn(
          "{} is removed: the folders that were set aside are more than {}, or take more than {}"
              + " bytes",
          oldest.folder(),
          MOST_FOLDERS,
          mostBytes);
      remove(oldest.folder());
      bytes -= oldest.bytes();
    }
  }
}
