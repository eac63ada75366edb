package io.barnabas.net.memory;

import io.barnabas.net.ConnectionLimits;
import io.barnabas.world.Monitor;
import io.barnabas.world.World;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the off-heap memory of all requests that are being received. A request that finds no space
 * waits, first come, first served.
 *
 * <p>Requests of about the same length share one part of the memory, a lane, so large or stuck
 * requests do not block small ones. While more than half of its lane is free, a request gets a
 * buffer for its whole length at once (at most {@link #LARGE_BYTES} at first). Otherwise it gets
 * the next larger buffer whenever its present one is full. So a client that announces a large
 * request and sends few bytes cannot block other clients.
 *
 * <p>There is no deadlock. A buffer that is not the largest of its lane is only granted if one
 * buffer of each larger size and the full allowance for resident buffers would still fit. So at
 * least one of the growing requests can always continue. A request that holds memory of one lane
 * waits only for that lane or a lane of longer requests. Resident buffers, which a connection keeps
 * between requests, use at most a quarter of a lane. The smallest buffers are not counted; each
 * connection has at most one.
 *
 * <p>Unauthenticated clients get at most another quarter of a lane: its {@link
 * UnauthenticatedShare}.
 *
 * <p>While no request waits, memory is taken and returned without a lock.
 */
public final class RequestMemory {
  /**
   * The size of the smallest receive buffer. Each connection may have one, which does not count
   * against the memory limit.
   */
  public static final int SMALL_BYTES = 4 * 1024;

  /** A producer's largest request by default (1 MiB), with space for its header and metadata. */
  public static final int LARGE_BYTES = 1024 * 1024 + 64 * 1024;

  private final SlabPool pool;
  private final Monitor monitor;
  private final Lane[] lanes;
  private final List<UnauthenticatedShare> unauthenticatedShares;
  private volatile int waiting;

  /** The memory that a lane has granted, and the part of it that is in resident buffers. */
  private record Usage(long bytes, long residentBytes) {
    Usage plus(long moreBytes, long moreResidentBytes) {
      return new Usage(bytes + moreBytes, residentBytes + moreResidentBytes);
    }
  }

  static final class Lane {
    /**
     * The buffer sizes in bytes through which a request of this lane grows. The last is the lane's
     * largest buffer.
     */
    final int[] steps;

    private final long limitBytes;
    private final long maxResidentBytes;
    private final Queue<Object>[] waiters;
    private final AtomicReference<Usage> usage = new AtomicReference<>(new Usage(0, 0));

    @SuppressWarnings({"unchecked", "rawtypes"})
    Lane(long limitBytes, int... steps) {
      this.limitBytes = limitBytes;
      this.steps = steps;
      maxResidentBytes = steps[steps.length - 1] <= LARGE_BYTES ? limitBytes / 4 : 0;
      waiters = new Queue[steps.length];
      Arrays.setAll(waiters, i -> new ArrayDeque<>(1));
    }

    /** Returns the index of the lane's smallest buffer size that is at least the given capacity. */
    private int sizeIndexOf(int capacity) {
      int step = 0;
      while (steps[step] < capacity) {
        step++;
      }
      return step;
    }

    /**
     * Adds to the lane's usage if its limits allow that, and returns whether they did.
     *
     * @param capacity the size of a new buffer, or 0 if a granted one becomes resident
     * @param residentBytes how much the resident buffers grow
     */
    private boolean tryReserve(int capacity, int residentBytes) {
      while (true) {
        Usage now = usage.get();
        if (now.residentBytes + residentBytes > maxResidentBytes
            || (capacity > 0 && !fits(now, capacity))) {
          return false;
        }
        if (usage.compareAndSet(now, now.plus(capacity, residentBytes))) {
          return true;
        }
      }
    }

    private boolean fits(Usage now, int capacity) {
      int step = sizeIndexOf(capacity);
      if (step == steps.length - 1) {
        return now.bytes + capacity <= limitBytes;
      }
      long needed = now.bytes - now.residentBytes + capacity + maxResidentBytes;
      for (int larger = step + 1; larger < steps.length; larger++) {
        needed += steps[larger];
      }
      return needed <= limitBytes;
    }

    /**
     * Returns how many unauthenticated requests may use this lane at once: as many of its largest
     * buffers as fit into a quarter of it, and at least one.
     */
    private long unauthenticatedPermits() {
      return Math.max(1, limitBytes / 4 / steps[steps.length - 1]);
    }

    private boolean staysHalfFreeWith(int capacity) {
      return usage.get().bytes + capacity <= limitBytes / 2;
    }
  }

  public RequestMemory(World world, SlabPool pool, ConnectionLimits limits) {
    this.pool = pool;
    monitor = world.threads().newMonitor();
    int[] steps = {16 * 1024, 64 * 1024, 256 * 1024, LARGE_BYTES, 0};
    steps[4] =
        Math.max(LARGE_BYTES + 1, SlabPool.capacityFor(limits.maxRequestBytes() + Integer.BYTES));
    long one = Arrays.stream(steps).asLongStream().sum();
    long huge = Math.max(limits.maxQueuedRequestBytes() / 2, one);
    long rest = Math.max(limits.maxQueuedRequestBytes() - huge, 4L * LARGE_BYTES);
    lanes =
        new Lane[] {
          new Lane(rest / 8, Arrays.copyOf(steps, 1)),
          new Lane(rest / 8, Arrays.copyOf(steps, 2)),
          new Lane(rest / 4, Arrays.copyOf(steps, 3)),
          new Lane(rest / 2, Arrays.copyOf(steps, 4)),
          new Lane(huge, steps)
        };
    unauthenticatedShares =
        Arrays.stream(lanes)
            .map(lane ->
                new UnauthenticatedShare(
                    world.threads().newMonitor(), lane.unauthenticatedPermits()))
            .toList();
  }

  /**
   * Returns a buffer of the smallest size without waiting. It does not count against the memory
   * limit.
   *
   * @throws NoMemoryException if the JVM cannot allocate it
   */
  public Slab acquireSmallSlab() throws NoMemoryException {
    return pool.acquire(SMALL_BYTES);
  }

  /**
   * Returns a larger buffer for a request that is being received, and blocks until the memory limit
   * allows it. The buffer holds the whole request, or at least more than has arrived so far.
   *
   * @param filled the bytes of the request that the caller already holds, in a buffer that it
   *     releases next
   * @param total the length of the request; must be the same in all calls for one request
   * @param givenUp whether the caller no longer needs the buffer; see {@link #wakeWaiters}
   * @throws ClosedChannelException if the caller no longer needs the buffer
   * @throws NoMemoryException if the JVM cannot allocate the buffer
   */
  public Slab acquireSlab(int filled, int total, BooleanSupplier givenUp)
      throws ClosedChannelException, NoMemoryException {
    int whole = SlabPool.capacityFor(total);
    Lane lane = laneOf(whole);
    int wanted = filled < LARGE_BYTES ? Math.min(whole, LARGE_BYTES) : whole;
    if (waiting == 0 && lane.staysHalfFreeWith(wanted) && lane.tryReserve(wanted, 0)) {
      return allocateReservedSlab(lane, wanted, false);
    }
    int capacity;
    monitor.lock();
    try {
      boolean isAmple =
          lane.waiters[lane.steps.length - 1].isEmpty() && lane.staysHalfFreeWith(wanted);
      capacity = isAmple ? wanted : Math.min(whole, nextBufferSize(lane, filled));
      Queue<Object> waiters = lane.waiters[lane.sizeIndexOf(capacity)];
      if (!waiters.isEmpty() || !lane.tryReserve(capacity, 0)) {
        reserveInTurn(lane, waiters, capacity, givenUp);
      }
    } finally {
      monitor.unlock();
    }
    return allocateReservedSlab(lane, capacity, false);
  }

  /**
   * Returns the share in which an unauthenticated client's request of this length must get a permit
   * before it may take a larger buffer.
   */
  public UnauthenticatedShare unauthenticatedShare(int total) {
    return unauthenticatedShares.get(indexOfLane(SlabPool.capacityFor(total)));
  }

  private Lane laneOf(int capacity) {
    return lanes[indexOfLane(capacity)];
  }

  private int indexOfLane(int capacity) {
    int index = 0;
    while (index < lanes.length - 1 && lanes[index].steps[index] < capacity) {
      index++;
    }
    return index;
  }

  private static int nextBufferSize(Lane lane, int filled) {
    for (int step : lane.steps) {
      if (step > filled) {
        return step;
      }
    }
    throw new IllegalArgumentException("%s bytes of a request are too many".formatted(filled));
  }

  private Slab allocateReservedSlab(Lane lane, int capacity, boolean resident)
      throws NoMemoryException {
    boolean taken = false;
    try {
      Slab slab = pool.acquire(capacity);
      slab.chargeTo(lane, resident);
      taken = true;
      return slab;
    } finally {
      if (!taken) {
        releaseReservation(lane, capacity, resident);
      }
    }
  }

  @SuppressWarnings("ReferenceEquality") // Tickets are compared by identity.
  private void reserveInTurn(
      Lane lane, Queue<Object> waiters, int capacity, BooleanSupplier givenUp)
      throws ClosedChannelException {
    Object ticket = new Object();
    waiters.add(ticket);
    addWaiting(1);
    try {
      while (waiters.peek() != ticket || !lane.tryReserve(capacity, 0)) {
        if (givenUp.getAsBoolean()) {
          throw new ClosedChannelException();
        }
        monitor.await();
      }
    } finally {
      waiters.remove(ticket);
      addWaiting(-1);
      monitor.signalAll();
    }
  }

  private void addWaiting(int count) {
    int now = waiting + count;
    waiting = now;
  }

  /**
   * Returns a buffer to the pool and wakes the requests that wait for memory. The caller must not
   * use the buffer any more.
   */
  public void releaseSlab(Slab slab) {
    Lane lane = slab.lane();
    boolean resident = slab.isResident();
    int capacity = slab.capacity();
    slab.chargeTo(null, false);
    pool.release(slab);
    if (lane != null) {
      releaseReservation(lane, capacity, resident);
    }
  }

  private void releaseReservation(Lane lane, int capacity, boolean resident) {
    lane.usage.updateAndGet(now -> now.plus(-capacity, resident ? -capacity : 0));
    // A request counts itself as waiting before it checks the usage, so it either sees this release
    // or is woken.
    wakeWaiters();
  }

  /**
   * Makes a slab resident if there is space for that: its connection may keep it between requests
   * and read ahead into it. So a busy connection does not take and give back a slab for each
   * request.
   */
  public void makeResidentIfSpace(Slab slab) {
    Lane lane = slab.lane();
    if (lane != null && !slab.isResident() && waiting == 0 && lane.tryReserve(0, slab.capacity())) {
      slab.chargeTo(lane, true);
      // A request may have begun to wait meanwhile. It may fit now, and no release need follow.
      wakeWaiters();
    }
  }

  /**
   * Returns a resident buffer, which a connection may keep between requests, or null at once if the
   * memory limit does not allow it. The size must be above {@link #SMALL_BYTES} and at most {@link
   * #LARGE_BYTES}.
   */
  public @Nullable Slab tryAcquireResidentSlab(int bytes) throws NoMemoryException {
    int capacity = SlabPool.capacityFor(bytes);
    Lane lane = laneOf(capacity);
    return waiting == 0 && lane.tryReserve(capacity, capacity)
        ? allocateReservedSlab(lane, capacity, true)
        : null;
  }

  /** Returns whether any request is currently waiting for a receive buffer. */
  public boolean hasWaitingRequests() {
    return waiting > 0;
  }

  /**
   * Returns whether any unauthenticated client's request is currently waiting for a permit to use a
   * larger receive buffer.
   */
  public boolean hasWaitingUnauthenticatedRequests() {
    return unauthenticatedShares.stream().anyMatch(UnauthenticatedShare::hasWaiters);
  }

  /**
   * Wakes the requests that wait for memory, so that each checks whether its connection has ended.
   */
  public void wakeWaiters() {
    if (waiting == 0) {
      return;
    }
    monitor.runLocked(monitor::signalAll);
  }
}
