package io.barnabas.server.membership;

import io.barnabas.control.membership.BrokerLifecycle.Health;
import io.barnabas.world.RareLog;
import io.barnabas.world.World;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Determines the health of a broker's disks: which data directories have failed or are full, and
 * whether a hung disk should cost the broker its leaderships. Not thread-safe.
 */
public final class DiskHealth implements Supplier<Health> {
  /**
   * A disk counts as healthy again only this long after its last hang, because it is likely to hang
   * again and each hang moves all leaderships away and back. The time is kept short, because the
   * partitions lack a replica meanwhile.
   */
  public static final long SOUND_AFTER_NANOS = TimeUnit.SECONDS.toNanos(5);

  private static final Logger LOG = LoggerFactory.getLogger(DiskHealth.class);

  /**
   * A disk that has not responded for this long is hung. If other brokers' disks are faster, this
   * broker then stops leading the partitions that they can lead.
   */
  public static final long HUNG_NANOS = TimeUnit.MILLISECONDS.toNanos(1_500);

  /**
   * After a disk has stalled for this long, other brokers are asked for their disk latencies, so
   * that the responses are there when the disk counts as hung.
   */
  private static final long SUSPECT_NANOS = HUNG_NANOS / 3;

  /**
   * Another broker's disk counts as faster if its slowest recent call was shorter than this disk's
   * stall by this factor.
   */
  private static final int BETTER_FACTOR = 4;

  /**
   * During a shorter hang, leaderships move only if most other brokers' disks are faster, because
   * an ISR that loses several replicas accepts no records at all. After this time, one faster
   * broker is enough.
   */
  private static final long LONG_HANG_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final World world;
  private final RareLog complaints;
  private final LongFunction<List<OptionalLong>> peerLatenciesNanos;
  private final Supplier<Set<Uuid>> failed;
  private final Supplier<Set<Uuid>> full;
  private final LongSupplier busyNanos;
  private final int directories;
  private boolean hung;
  private long hungAt;

  /**
   * Creates a check that initially regards the disks as healthy.
   *
   * @param failed supplies the failed data directories
   * @param full supplies the data directories without free space for records
   * @param busyNanos supplies the longest time for which a disk has not responded
   * @param peerLatenciesNanos returns the disk latencies that other brokers have reported since a
   *     given time
   * @param directories the number of data directories
   */
  DiskHealth(
      World world,
      Supplier<Set<Uuid>> failed,
      Supplier<Set<Uuid>> full,
      LongSupplier busyNanos,
      LongFunction<List<OptionalLong>> peerLatenciesNanos,
      int directories) {
    this.world = world;
    this.peerLatenciesNanos = peerLatenciesNanos;
    complaints = new RareLog(world.clock(), TimeUnit.MINUTES.toNanos(1), 1);
    this.failed = failed;
    this.full = full;
    this.busyNanos = busyNanos;
    this.directories = directories;
  }

  /** Whether a disk that has not responded for this long counts as hung. */
  public static boolean isHung(long busyNanos) {
    return busyNanos > HUNG_NANOS;
  }

  @Override
  public Health get() {
    List<Uuid> offline = failed.get().stream().sorted().toList();
    List<Uuid> fullIds = full.get().stream().sorted().toList();
    if (offline.size() == directories) {
      return new Health(true, offline, fullIds);
    }
    long now = world.clock().nanoTime();
    if (isHungWhilePeersAreFaster(busyNanos.getAsLong(), now)) {
      if (!hung) {
        log(
            Level.WARN,
            "The disk does not respond. Other brokers take over this broker's partitions where they"
                + " can");
      }
      hung = true;
      hungAt = now;
    } else if (hung && now - hungAt >= SOUND_AFTER_NANOS) {
      log(
          Level.INFO,
          "The disk responds again or is no slower than others, so this broker may lead again");
      hung = false;
    }
    return new Health(hung, offline, fullIds);
  }

  /**
   * Returns whether a disk is hung while enough other brokers have faster disks, so that
   * leaderships should move to them.
   */
  private boolean isHungWhilePeersAreFaster(long stalledNanos, long nowNanos) {
    if (stalledNanos < SUSPECT_NANOS) {
      return false;
    }
    long sinceNanos = nowNanos - stalledNanos;
    if (hung && isHung(stalledNanos) && sinceNanos - hungAt < 0) {
      return true;
    }
    List<OptionalLong> peers = peerLatenciesNanos.apply(sinceNanos);
    if (!isHung(stalledNanos)) {
      return false;
    }
    long better =
        peers.stream()
            .flatMapToLong(OptionalLong::stream)
            .filter(nanos -> nanos < stalledNanos / BETTER_FACTOR)
            .count();
    // Without peers no partition can move, so reporting the hang only records an event.
    if (peers.isEmpty()
        || 2 * better > peers.size()
        || (better > 0 && stalledNanos > LONG_HANG_NANOS)) {
      return true;
    }
    if (!hung && complaints.isDue("")) {
      log(
          Level.WARN,
          "The disk is very slow, but the other brokers' disks are not known to do better. This"
              + " broker keeps its leaderships");
    }
    return false;
  }

  /** Logs on a separate thread, because the log output may go to the hung disk. */
  private void log(Level level, String sentence) {
    world.threads().startPlatform("barnabas-disk-log", () -> LOG.atLevel(level).log(sentence));
  }
}
