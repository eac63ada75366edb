package io.barnabas.metadata;

import java.util.List;

/**
 * A reassignment that the active controller begins when it is its turn, throttles, and follows to
 * its end.
 *
 * @param from the replicas that it was planned for; it does not begin on others
 * @param to the preferred leader first
 * @param rank its place in its plan; lower ranks begin first
 * @param bytes what it was expected to copy
 * @param startedMs when it began, in milliseconds since 1970-01-01 UTC; {@link #QUEUED} before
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
   * How fast the moves of a plan go.
   *
   * @param bytesPerSecond the most that a node sends or receives for them, beyond the write rate of
   *     what moves; 0 for no limit
   * @param atOnce how many may run in the cluster, as an operator has asked; 0 for the balancer's
   *     own moves, which its limit for each broker applies to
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

  /** Whether an operator has asked for it. */
  public boolean isRequested() {
    return pace.atOnce() > 0;
  }

  /** Whether it replaces a lost replica. */
  public boolean isHealing() {
    return cause.type() == Cause.Type.BROKER_LOST || cause.type() == Cause.Type.DISK_LOST;
  }

  /** Whether it takes a partition back to its pin. */
  public boolean isReturn() {
    return cause.type() == Cause.Type.PIN_RESTORED;
  }

  public boolean isRunning() {
    return startedMs != QUEUED;
  }

  /** The brokers that get a copy. */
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
