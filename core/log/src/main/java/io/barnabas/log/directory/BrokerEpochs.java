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
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The broker epochs that are recorded in a data directory. The file {@code broker.epoch} has the
 * epoch under which the directory was last used. Kafka's clean shutdown marker exists only after a
 * clean shutdown, and has the epoch at that time.
 *
 * <p>These epochs reveal a copy of the directory from before the broker began its last registration
 * with it, but not a later copy. A broker can die before it learns that it was registered, so
 * {@code broker.epoch} also lists the registrations that were begun. It lists the epochs of the
 * latest confirmed ones too, on behalf of another directory that failed before it could record its
 * epoch.
 */
public final class BrokerEpochs {
  static final long NONE = -1;

  /**
   * The broker epoch that marks a data directory as an older copy. No registration has this epoch.
   */
  private static final long OLDER_COPY_EPOCH = 0;

  private static final Logger LOG = LoggerFactory.getLogger(BrokerEpochs.class);
  private static final String CLEAN_SHUTDOWN_FILE = ".kafka_cleanshutdown";
  private static final String BROKER_EPOCH_FILE = "broker.epoch";

  /**
   * Matches the broker epoch in a file. It accepts digits of any script, because the first release
   * wrote those of the machine's locale.
   */
  private static final Pattern EPOCH =
      Pattern.compile("\"brokerEpoch\"\\s*:\\s*(-?\\p{Nd}{1,18})(?!\\p{Nd})");

  private static final Pattern BEGUN = Pattern.compile("\"begun:([A-Za-z0-9_-]{22})\"");
  private static final Pattern CONFIRMED =
      Pattern.compile("\"confirmed:([A-Za-z0-9_-]{22}):([0-9]{1,18})\"");

  /**
   * The maximum number of unconfirmed registrations that are kept, and of confirmed ones. The
   * oldest are dropped.
   */
  private static final int MAX_REGISTRATIONS = 64;

  /** A registration that the controller has accepted, with the broker epoch that it assigned. */
  private record Registration(Uuid incarnation, long epoch) {}

  private final Disk disk;
  private final Path directory;
  private final OptionalLong cleanShutdownEpoch;
  private final boolean restoredCopy;
  private volatile long lastUsedEpoch;
  private volatile List<Uuid> unconfirmedRegistrations;
  private volatile List<Registration> confirmedRegistrations;

  /** The broker epoch that a clean shutdown would write into its marker file now. */
  private volatile long shutdownEpoch;

  /** Reads the broker epochs of a data directory, and deletes its clean shutdown marker. */
  public BrokerEpochs(Disk disk, Path directory) throws IOException {
    this.disk = disk;
    this.directory = directory;
    cleanShutdownEpoch = read(CLEAN_SHUTDOWN_FILE);
    shutdownEpoch = cleanShutdownEpoch();
    lastUsedEpoch = read(BROKER_EPOCH_FILE).orElse(NONE);
    restoredCopy = disk.exists(directory.resolve(RestoredCopy.MARK));
    unconfirmedRegistrations = readRegistrations(BEGUN, found -> Uuid.fromString(found.group(1)));
    confirmedRegistrations =
        readRegistrations(
            CONFIRMED,
            found ->
                new Registration(Uuid.fromString(found.group(1)), Long.parseLong(found.group(2))));
    if (cleanShutdownEpoch.isPresent()) {
      disk.delete(directory.resolve(CLEAN_SHUTDOWN_FILE));
      disk.fsyncDirectory(directory);
    }
  }

  /**
   * Returns whether a data directory has a clean shutdown marker, without reading or deleting it.
   */
  public static boolean hasCleanShutdownMarker(Disk disk, Path directory) throws IOException {
    return disk.exists(directory.resolve(CLEAN_SHUTDOWN_FILE));
  }

  /**
   * Durably deletes a clean shutdown marker that may be left from another copy of the data
   * directory.
   */
  public static void deleteCleanShutdownMarker(Disk disk, Path directory) throws IOException {
    disk.delete(directory.resolve(CLEAN_SHUTDOWN_FILE));
    disk.fsyncDirectory(directory);
  }

  /**
   * Returns whether a broker has recorded a registration in a data directory. A standalone node
   * records none.
   */
  public static boolean hasRegistrationIn(Disk disk, Path directory) throws IOException {
    return disk.exists(directory.resolve(BROKER_EPOCH_FILE));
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

  private <T> List<T> readRegistrations(Pattern pattern, Function<MatchResult, T> parser)
      throws IOException {
    Path file = directory.resolve(BROKER_EPOCH_FILE);
    return disk.exists(file)
        ? pattern
            .matcher(String.join("\n", AtomicFiles.readLines(disk, file)))
            .results()
            .map(parser)
            .toList()
        : List.of();
  }

  private void write(String name, long epoch) throws IOException {
    write(name, epoch, List.of(), List.of());
  }

  private void write(String name, long epoch, List<Uuid> begun, List<Registration> confirmed)
      throws IOException {
    String names =
        Stream.concat(
                begun.stream().map(id -> "\"begun:%s\"".formatted(id)),
                confirmed.stream()
                    .map(each -> "\"confirmed:%s:%s\"".formatted(each.incarnation(), each.epoch())))
            .collect(joining(","));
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
  public boolean wasShutdownClean() {
    return cleanShutdownEpoch.isPresent();
  }

  /**
   * Returns the broker epoch at the last shutdown, or {@link #NONE} if that shutdown was not clean.
   */
  public long cleanShutdownEpoch() {
    return cleanShutdownEpoch.orElse(NONE);
  }

  /**
   * Returns the broker epoch under which the directory was last used, or {@link #NONE} if there was
   * none.
   */
  public long lastUsedEpoch() {
    return lastUsedEpoch;
  }

  /**
   * Returns the incarnation IDs of the registrations that were begun after the last recorded broker
   * epoch, and whose outcome is unknown.
   */
  public Set<Uuid> unconfirmedRegistrations() {
    return Set.copyOf(unconfirmedRegistrations);
  }

  /** Durably records that this incarnation of the broker is about to register. */
  public void recordRegistrationAttempt(Uuid incarnation) throws IOException {
    if (!unconfirmedRegistrations.contains(incarnation)) {
      List<Uuid> begun = withNewest(unconfirmedRegistrations, incarnation);
      write(BROKER_EPOCH_FILE, lastUsedEpoch, begun, confirmedRegistrations);
      unconfirmedRegistrations = begun;
    }
  }

  private static <T> List<T> withNewest(List<T> registrations, T newest) {
    List<T> more = new ArrayList<>(registrations);
    more.add(newest);
    return List.copyOf(more.subList(Math.max(0, more.size() - MAX_REGISTRATIONS), more.size()));
  }

  /** Returns the broker epochs of these incarnations, as far as this directory remembers them. */
  public List<Long> epochsOf(Set<Uuid> incarnations) {
    return confirmedRegistrations.stream()
        .filter(each -> incarnations.contains(each.incarnation()))
        .map(Registration::epoch)
        .toList();
  }

  /**
   * Durably records the broker epoch under which the directory is now used. This confirms the
   * registration that was begun last, and clears the other unconfirmed ones.
   */
  public void recordEpoch(long epoch) throws IOException {
    if (epoch != lastUsedEpoch || !unconfirmedRegistrations.isEmpty()) {
      List<Registration> confirmed =
          unconfirmedRegistrations.isEmpty()
              ? confirmedRegistrations
              : withNewest(
                  confirmedRegistrations,
                  new Registration(unconfirmedRegistrations.getLast(), epoch));
      write(BROKER_EPOCH_FILE, epoch, List.of(), confirmed);
      confirmedRegistrations = confirmed;
      lastUsedEpoch = epoch;
      unconfirmedRegistrations = List.of();
    }
    shutdownEpoch = epoch;
  }

  /**
   * Writes the clean shutdown marker. After a crash it is written only if the broker has registered
   * since, because an aborted startup has not checked the logs.
   */
  public void writeCleanShutdownMarker() throws IOException {
    boolean isAsAfterCrash =
        cleanShutdownEpoch.isEmpty() && shutdownEpoch == NONE && lastUsedEpoch != NONE;
    if (!isAsAfterCrash) {
      write(CLEAN_SHUTDOWN_FILE, shutdownEpoch);
    }
  }

  /**
   * Marks the data directory as an older copy by overwriting its broker epochs. A clean shutdown
   * marker is preserved.
   */
  void markAsOlderCopy() throws IOException {
    write(BROKER_EPOCH_FILE, OLDER_COPY_EPOCH);
    if (cleanShutdownEpoch.isPresent()) {
      write(CLEAN_SHUTDOWN_FILE, OLDER_COPY_EPOCH);
    }
  }
}
