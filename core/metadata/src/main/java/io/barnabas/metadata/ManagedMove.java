package io.barnabas.metadata;

import java.util.List;

/**
 * A queued or running reassignment of one partition, which the active controller starts in its
 * turn, throttles, and tracks until it ends.
 *
 * @param from the replicas for which it was planned; it does not start if the partition has others
 * @param to the target replicas, the preferred leader first
 * @param rank its position in its plan; lower ranks start first
 * @param bytes the amount of data that it was expected to copy
 * @param startedMs when it started, in milliseconds since 1970-01-01 UTC; {@link #QUEUED} until
 *     then
 */
public record ManagedMove(
    List<Integer> from,
    List<Integer> to,
    Cause cause,
    int rank,
    long bytes,
    Pace pace,
    long startedMs) {
  public static final long QUEUED = -1;

  /** The heap that a move takes in the metadata image, and in a snapshot that is being written. */
  public static final int HEAP_BYTES = 500;

  /**
   * The limits on the speed of a plan's moves.
   *
   * @param bytesPerSecond the maximum rate at which a node sends or receives data for them, in
   *     addition to the partitions' write rate; 0 for no limit
   * @param atOnce how many moves may run in the cluster at once, as an operator has requested; 0
   *     for the balancer's own moves, which are limited per broker instead
   */
  public record Pace(long bytesPerSecond, int atOnce) {
    public Pace {
      if (bytesPerSecond < 0 || atOnce < 0) {
        throw new IllegalArgumentException(
            "%s bytes a second, %s at once".formatted(bytesPerSecond, atOnce));
      }
    }
  }

  public ManagedMove {
    from = List.copyOf(from);
    to = List.copyOf(to);
  }

  /** Returns whether an operator requested this move, rather than the balancer planning it. */
  public boolean isRequested() {
    return pace.atOnce() > 0;
  }

  /** Returns whether this move replaces a replica on a lost broker or disk. */
  public boolean isHealing() {
    return cause.type() == Cause.Type.BROKER_LOST || cause.type() == Cause.Type.DISK_LOST;
  }

  /**
   * Returns whether this move returns a pinned partition to the replicas that an operator had
   * chosen.
   */
  public boolean isReturnToPin() {
    return cause.type() == Cause.Type.PIN_RESTORED;
  }

  public boolean isRunning() {
    return startedMs != QUEUED;
  }

  /** Returns the brokers that get a new replica by this move. */
  public List<Integer> added() {
    return to.stream().filter(broker -> !from.contains(broker)).toList();
  }

  public ManagedMove startedAt(long nowMs) {
    return new ManagedMove(from, to, cause, rank, bytes, pace, Math.max(0, nowMs));
  }

  void write(RecordOutput out) {
    out.list(from, RecordOutput::count);
    out.list(to, RecordOutput::count);
    cause.write(out);
    out.count(rank);
    out.int64(bytes);
    out.int64(pace.bytesPerSecond());
    out.count(pace.atOnce());
    out.int64(startedMs);
  }

  static ManagedMove read(RecordInput in) {
    return new ManagedMove(
        in.list(RecordInput::count),
        in.list(RecordInput::count),
        Cause.read(in),
        in.count(),
        in.int64(),
        new Pace(in.int64(), in.count()),
        in.int64());
  }
}
