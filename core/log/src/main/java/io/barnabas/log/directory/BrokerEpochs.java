package io.barnabas.log.directory;

import static java.util.stream.Collectors.joining;

import io.barnabas.log.disk.AtomicFiles;
import io.barnabas.world.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The broker epochs that are recorded in a data directory. The file {@code broker.epoch} has the
 * epoch under which the directory was last used. Kafka's clean shutdown marker exists only after a
 * clean shutdown, and has the epoch at that time.
 *
 * <p>These epochs reveal a copy of the directory from before the broker's newest registration, but
 * not a later copy. A broker can die before it learns that it was registered, so {@code
 * broker.epoch} also lists the registrations that were begun.
 */
public final class BrokerEpochs {
  static final long NONE = -1;

  /**
   * The broker epoch that marks a data directory as an older copy. No registration has this epoch.
   */
  private static final long OF_COPY = 0;

  private static final Logger LOG = LoggerFactory.getLogger(BrokerEpochs.class);
  private static final String LEFT = ".kafka_cleanshutdown";
  private static final String USED = "broker.epoch";

  /**
   * Matches the broker epoch in a file. It accepts digits of any script, because the first release
   * wrote those of the machine's locale.
   */
  private static final Pattern EPOCH =
      Pattern.compile("\"brokerEpoch\"\\s*:\\s*(-?\\p{Nd}{1,18})(?!\\p{Nd})");

  private static final Pattern BEGUN = Pattern.compile("\"begun:([A-Za-z0-9_-]{22})\"");

  /**
   * The maximum number of unconfirmed registrations that are kept for a broker that crashes
   * repeatedly. The oldest are dropped.
   */
  private static final int MOST_BEGUN = 64;

  private final Disk disk;
  private final Path directory;
  private final OptionalLong left;
  private final boolean restoredCopy;
  private volatile long used;
  private volatile List<Uuid> begun;

  /** The broker epoch that a clean shutdown would write into its marker file now. */
  private volatile long leaving;

  /** Reads the broker epochs of a data directory, and deletes its clean shutdown marker. */
  public BrokerEpochs(Disk disk, Path directory) throws IOException {
    this.disk = disk;
    this.directory = directory;
    left = read(LEFT);
    leaving = left();
    used = read(USED).orElse(NONE);
    restoredCopy = disk.exists(directory.resolve(RestoredCopy.MARK));
    begun = readBegun();
    if (left.isPresent()) {
      disk.delete(directory.resolve(LEFT));
      disk.fsyncDirectory(directory);
    }
  }

  /**
   * Returns whether a data directory has a clean shutdown marker, without reading or deleting it.
   */
  public static boolean isLeftIn(Disk disk, Path directory) throws IOException {
    return disk.exists(directory.resolve(LEFT));
  }

  /**
   * Durably deletes a clean shutdown marker that may be left from another copy of the data
   * directory.
   */
  public static void forgetCleanStop(Disk disk, Path directory) throws IOException {
    disk.delete(directory.resolve(LEFT));
    disk.fsyncDirectory(directory);
  }

  /**
   * Returns whether a broker has recorded a registration in a data directory. A standalone node
   * records none.
   */
  public static boolean areIn(Disk disk, Path directory) throws IOException {
    return disk.exists(directory.resolve(USED));
  }

  /**
   * Reads the broker epoch from a file. Returns empty if the file is missing, and {@link #NONE} if
   * it has no valid epoch.
   */
  private OptionalLong read(String name) throws IOException {
    Path file = directory.resolve(name);
    if (!disk.exists(file)) {
      return OptionalLong.empty();
    }
    Matcher matcher = EPOCH.matcher(String.join("\n", AtomicFiles.readLines(disk, file)));
    if (!matcher.find()) {
      LOG.warn("{} has no valid broker epoch", file);
      return OptionalLong.of(NONE);
    }
    return OptionalLong.of(Long.parseLong(matcher.group(1)));
  }

  private List<Uuid> readBegun() throws IOException {
    Path file = directory.resolve(USED);
    return disk.exists(file)
        ? BEGUN
            .matcher(String.join("\n", AtomicFiles.readLines(disk, file)))
            .results()
            .map(found -> Uuid.fromString(found.group(1)))
            .toList()
        : List.of();
  }

  private void write(String name, long epoch, List<Uuid> incarnations) throws IOException {
    String names =
        incarnations.stream().map(id -> "\"begun:%s\"".formatted(id)).collect(joining(","));
    String others = names.isEmpty() ? "" : ",\"registrations\":[" + names + "]";
    AtomicFiles.replace(
        disk,
        directory.resolve(name),
        "{\"version\":0,\"brokerEpoch\":%s%s}".formatted(epoch, others));
  }

  /**
   * Returns whether the directory is marked as restored from a backup. A backup of a running node
   * can have torn logs, and it is possible that no other replica has the records after a torn tail.
   */
  public boolean isRestoredCopy() {
    return restoredCopy;
  }

  /** Returns whether the last shutdown was clean. */
  public boolean isLeft() {
    return left.isPresent();
  }

  /**
   * Returns the broker epoch at the last shutdown, or {@link #NONE} if that shutdown was not clean.
   */
  public long left() {
    return left.orElse(NONE);
  }

  /**
   * Returns the broker epoch under which the directory was last used, or {@link #NONE} if there was
   * none.
   */
  public long used() {
    return used;
  }

  /**
   * Returns the incarnation IDs of the registrations that were begun after the last recorded broker
   * epoch, and whose outcome is unknown.
   */
  public Set<Uuid> begun() {
    return Set.copyOf(begun);
  }

  /** Durably records that this incarnation of the broker is about to register. */
  public void begin(Uuid incarnation) throws IOException {
    if (!begun.contains(incarnation)) {
      List<Uuid> more = new ArrayList<>(begun);
      more.add(incarnation);
      List<Uuid> newest = more.subList(Math.max(0, more.size() - MOST_BEGUN), more.size());
      write(USED, used, newest);
      begun = List.copyOf(newest);
    }
  }

  /**
   * Durably records the broker epoch under which the directory is now used, and clears the
   * unconfirmed registrations.
   */
  public void use(long epoch) throws IOException {
    if (epoch != used || !begun.isEmpty()) {
      write(USED, epoch, List.of());
      used = epoch;
      begun = List.of();
    }
    leaving = epoch;
  }

  /**
   * Writes the clean shutdown marker. After a crash it is written only if the broker has registered
   * since, because an aborted startup has not checked the logs.
   */
  public void leave() throws IOException {
    boolean isAsAfterCrash = left.isEmpty() && leaving == NONE && used != NONE;
    if (!isAsAfterCrash) {
      write(LEFT, leaving, List.of());
    }
  }

  /**
   * Marks the data directory as an older copy by overwriting its broker epochs. A clean shutdown
   * marker is preserved.
   */
  void becomeCopy() throws IOException {
    write(USED, OF_COPY, List.of());
    if (left.isPresent()) {
      write(LEFT, OF_COPY, List.of());
    }
  }
}
