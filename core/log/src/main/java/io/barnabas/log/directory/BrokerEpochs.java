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
 * The broker epochs of a directory. One file has the epoch in which the directory was last used.
 * Kafka's file exists only after a clean stop and has the epoch of that stop. The epochs reveal a
 * copy from before the broker's newest registration, but no later copy. A broker can die before it
 * hears that the cluster has registered it, so the begun registrations are in the first file, too.
 */
public final class BrokerEpochs {
  static final long NONE = -1;

  /** Marks an older copy of a directory. No registration has this epoch. */
  private static final long OF_COPY = 0;

  private static final Logger LOG = LoggerFactory.getLogger(BrokerEpochs.class);
  private static final String LEFT = ".kafka_cleanshutdown";
  private static final String USED = "broker.epoch";

  /** Takes digits of any script: the first release wrote those of the machine's language. */
  private static final Pattern EPOCH =
      Pattern.compile("\"brokerEpoch\"\\s*:\\s*(-?\\p{Nd}{1,18})(?!\\p{Nd})");

  private static final Pattern BEGUN = Pattern.compile("\"begun:([A-Za-z0-9_-]{22})\"");

  /** A broker that dies again and again keeps this many begun registrations, the newest. */
  private static final int MOST_BEGUN = 64;

  private final Disk disk;
  private final Path directory;
  private final OptionalLong left;
  private final boolean restoredCopy;
  private volatile long used;
  private volatile List<Uuid> begun;

  /** The epoch that a clean stop writes now. */
  private volatile long leaving;

  /** Reads a directory's files, and removes the one of a clean stop. */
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

  /** As {@link #isLeft}, before the files are read. */
  public static boolean isLeftIn(Disk disk, Path directory) throws IOException {
    return disk.exists(directory.resolve(LEFT));
  }

  /** Removes the file of a clean stop that may be left from another copy of the directory. */
  public static void forgetCleanStop(Disk disk, Path directory) throws IOException {
    disk.delete(directory.resolve(LEFT));
    disk.fsyncDirectory(directory);
  }

  /** Whether a broker has registered with these files. A standalone node notes no registration. */
  public static boolean areIn(Disk disk, Path directory) throws IOException {
    return disk.exists(directory.resolve(USED));
  }

  /** The epoch in a file; empty if there is no file, {@link #NONE} if the file names none. */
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
   * Whether the directory is marked as restored from a backup. A backup of a running node can have
   * torn logs, and no other replica need have the records behind a torn end.
   */
  public boolean isRestoredCopy() {
    return restoredCopy;
  }

  /** Whether the last stop was clean. */
  public boolean isLeft() {
    return left.isPresent();
  }

  /** The epoch of the last clean stop; {@link #NONE} if the last stop was not clean. */
  public long left() {
    return left.orElse(NONE);
  }

  /** The epoch in which the directory was last used; {@link #NONE} if there was none. */
  public long used() {
    return used;
  }

  /** The broker's starts since the last use whose registrations have no known outcome. */
  public Set<Uuid> begun() {
    return Set.copyOf(begun);
  }

  /** Notes durably that a registration of this start of the broker begins. */
  public void begin(Uuid incarnation) throws IOException {
    if (!begun.contains(incarnation)) {
      List<Uuid> more = new ArrayList<>(begun);
      more.add(incarnation);
      List<Uuid> newest = more.subList(Math.max(0, more.size() - MOST_BEGUN), more.size());
      write(USED, used, newest);
      begun = List.copyOf(newest);
    }
  }

  /** Notes durably that the directory is used in an epoch. */
  public void use(long epoch) throws IOException {
    if (epoch != used || !begun.isEmpty()) {
      write(USED, epoch, List.of());
      used = epoch;
      begun = List.of();
    }
    leaving = epoch;
  }

  /**
   * Notes a clean stop. After a crash this needs a broker that has used the directory since: a
   * start that ended early has not checked the logs.
   */
  public void leave() throws IOException {
    boolean isAsAfterCrash = left.isEmpty() && leaving == NONE && used != NONE;
    if (!isAsAfterCrash) {
      write(LEFT, leaving, List.of());
    }
  }

  /** Marks the directory as an older copy. A clean stop stays a clean stop. */
  void becomeCopy() throws IOException {
    write(USED, OF_COPY, List.of());
    if (left.isPresent()) {
      write(LEFT, OF_COPY, List.of());
    }
  }
}
