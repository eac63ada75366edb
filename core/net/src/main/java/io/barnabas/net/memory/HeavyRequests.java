package io.barnabas.net.memory;

import io.barnabas.net.NetworkDeclarations;
import io.barnabas.world.Clock;
import io.barnabas.world.Monitor;
import io.barnabas.world.World;
import io.barnabas.world.heap.HeapAllowance;
import io.barnabas.world.heap.HeapShare;
import java.nio.ByteBuffer;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Bounds the heap that large requests use while they are parsed and handled. The requests in
 * progress together have at most as many bytes as {@link RequestBytes} allows values in one
 * request, so they cannot create more objects than one request could. A larger request runs alone.
 *
 * <p>Requests that may wait for a disk have a separate bound. So a hung disk cannot block the
 * cluster's own requests, such as those by which other brokers take over its partitions. The
 * requests of unauthenticated clients have a third bound, for the same reason. Thread-safe.
 */
public final class HeavyRequests {
  /** Requests up to this size use little heap, so they bypass the bound on large requests. */
  private static final int LIGHT_BYTES = 64 * 1024;

  /**
   * The APIs whose handlers may block: those that read partitions, and OffsetFetch, which may wait
   * for other nodes. Produce is not included, because its records stay in the receive buffer.
   */
  private static final Set<Short> MAY_WAIT_FOR_DISKS =
      Set.of(
          ApiKeys.FETCH.id,
          ApiKeys.LIST_OFFSETS.id,
          ApiKeys.OFFSET_FETCH.id,
          ApiKeys.OFFSET_FOR_LEADER_EPOCH.id,
          ApiKeys.DELETE_RECORDS.id,
          ApiKeys.DESCRIBE_PRODUCERS.id,
          ApiKeys.WRITE_TXN_MARKERS.id,
          ApiKeys.DESCRIBE_LOG_DIRS.id);

  /**
   * The APIs that a client may use before it has authenticated. They have their own bound, because
   * failed authentications are delayed.
   */
  private static final Set<Short> UNAUTHENTICATED_APIS =
      Set.of(ApiKeys.API_VERSIONS.id, ApiKeys.SASL_HANDSHAKE.id, ApiKeys.SASL_AUTHENTICATE.id);

  private static final Share NOTHING =
      new Share(0, RequestBytes.MAX_HEAP_BYTES, () -> {}, () -> {});

  private final Lane withDisks;
  private final Lane ofUnauthenticated;
  private final Lane others;

  public HeavyRequests(World world) {
    withDisks = new Lane(world, NetworkDeclarations.PARTITION_REQUESTS);
    ofUnauthenticated = new Lane(world, NetworkDeclarations.LOGIN_REQUESTS);
    others = new Lane(world, NetworkDeclarations.REQUESTS);
  }

  /**
   * One request's reservation of heap. Closing it releases the reservation.
   *
   * @param maxHeapBytes the heap that the parser may allocate for the request
   * @param onParseFailure to be run if parsing fails; counts a refusal if the request got less heap
   *     than the declared limit
   */
  public record Share(
      long waitedNanos, long maxHeapBytes, Runnable onParseFailure, Runnable release)
      implements AutoCloseable {
    @Override
    public void close() {
      release.run();
    }
  }

  /**
   * Reserves heap for parsing and handling a request, and blocks until there is enough. Small
   * requests and Produce requests need no reservation.
   *
   * @param frame the request, from its position to its limit
   */
  public Share reserveHeap(ByteBuffer frame) {
    short api = frame.getShort(frame.position());
    if (frame.remaining() <= LIGHT_BYTES || api == ApiKeys.PRODUCE.id) {
      return NOTHING;
    }
    return lane(api).awaitAdmission(frame.remaining());
  }

  private Lane lane(short api) {
    if (MAY_WAIT_FOR_DISKS.contains(api)) {
      return withDisks;
    }
    return UNAUTHENTICATED_APIS.contains(api) ? ofUnauthenticated : others;
  }

  /**
   * The heap bound for one class of large requests, which are admitted in the order of their
   * arrival. The counter {@code queued-requests} shows the waiting requests of all lanes.
   */
  private static final class Lane {
    private final Clock clock;
    private final Monitor monitor;
    private final LongAdder queued;
    private final HeapAllowance heap;

    // Under the monitor.
    private long nextTicket;
    private long nextTicketToAdmit;
    private int bytesInProgress;

    Lane(World world, HeapShare share) {
      heap = world.heap().of(share);
      clock = world.clock();
      monitor = world.threads().newMonitor();
      queued = world.counters().count("queued-requests");
    }

    Share awaitAdmission(int frameBytes) {
      int bytes = Math.min(frameBytes, RequestBytes.MAX_READS);
      long wantedBytes = Math.min((long) frameBytes * RequestBytes.READ_BYTES, heap.maxBytes());
      long beganNanos = clock.nanoTime();
      queued.increment();
      monitor.lock();
      try {
        long turn = nextTicket++;
        while (turn != nextTicketToAdmit || !hasRoom(bytes, wantedBytes)) {
          monitor.await();
        }
        nextTicketToAdmit++;
        bytesInProgress += bytes;
        long takenBytes = heap.takeUpTo(wantedBytes);
        monitor.signalAll();
        return new Share(
            clock.nanoTime() - beganNanos,
            takenBytes < wantedBytes ? takenBytes : heap.maxBytes(),
            takenBytes < wantedBytes ? heap::recordRefusal : () -> {},
            () -> release(bytes, takenBytes));
      } finally {
        monitor.unlock();
        queued.decrement();
      }
    }

    /**
     * Returns whether a request can be admitted now. A request is always admitted if no other is in
     * progress; it gets the available heap, which is at least the reserved part.
     */
    private boolean hasRoom(int bytes, long wantedBytes) {
      return bytesInProgress == 0
          || (bytesInProgress + bytes <= RequestBytes.MAX_READS && wantedBytes <= heap.freeBytes());
    }

    private void release(int bytes, long takenBytes) {
      monitor.lock();
      try {
        bytesInProgress -= bytes;
        heap.add(-takenBytes);
        monitor.signalAll();
      } finally {
        monitor.unlock();
      }
    }
  }
}
