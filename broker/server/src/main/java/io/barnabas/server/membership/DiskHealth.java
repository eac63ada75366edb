package io.barnabas.server.membership;

import io.barnabas.control.membership.BrokerLifecycle.Health;
import io.barnabas.world.Clock;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Judges the state of a broker's disks. For one thread. */
public final class DiskHealth implements Supplier<Health> {
  /**
   * A disk counts as healthy only this long after its last hang. It is likely to hang again soon,
   * and each hang moves all leaderships to other brokers and back. The time is a few times that of
   * the shortest hang, and not longer, because the partitions lack a replica meanwhile.
   */
  public static final long SOUND_AFTER_NANOS = TimeUnit.SECONDS.toNanos(5);

  private static final Logger LOG = LoggerFactory.getLogger(DiskHealth.class);

  /**
   * A disk that has not answered for this long keeps the broker from leading partitions that other
   * brokers can lead.
   */
  public static final long HUNG_NANOS = TimeUnit.MILLISECONDS.toNanos(1_500);

  private final Clock clock;
  private final Supplier<Set<Uuid>> failed;
  private final Supplier<Set<Uuid>> full;
  private final LongSupplier busyNanos;
  private final int directories;
  private boolean hung;
  private long hungAt;

  /**
   * Regards the disks as healthy at first.
   *
   * @param failed the failed data directories
   * @param full the data directories without room for more records
   * @param busyNanos the time for which a disk has not answered
   * @param directories the number of data directories
   */
  DiskHealth(
      Clock clock,
      Supplier<Set<Uuid>> failed,
      Supplier<Set<Uuid>> full,
      LongSupplier busyNanos,
      int directories) {
    this.clock = clock;
    this.failed = failed;
    this.full = full;
    this.busyNanos = busyNanos;
    this.directories = directories;
  }

  /** Whether a disk that has not answered for this long counts as hung. */
  public static boolean isHung(long busyNanos) {
    return busyNanos > HUNG_NANOS;
  }

  @Override
  public Health get() {
    List<Uuid> offline = failed.get().stream().sorted().toList();
    List<Uuid> withoutRoom = full.get().stream().sorted().toList();
    if (offline.size() == directories) {
      return new Health(true, offline, withoutRoom);
    }
    long now = clock.nanoTime();
    if (isHung(busyNanos.getAsLong())) {
      if (!hung) {
        LOG.warn(
            "The disk does not respond. Other brokers take over this broker's partitions where they"
                + " can");
      }
      hung = true;
      hungAt = now;
    } else if (hung && now - hungAt >= SOUND_AFTER_NANOS) {
      LOG.info("The disk responds again, so this broker may lead partitions again");
      hung = false;
    }
    return new Health(hung, offline, withoutRoom);
  }
}
