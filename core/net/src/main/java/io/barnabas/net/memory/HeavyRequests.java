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
 * Bounds the heap that long requests take while they are parsed and handled. The requests under way
 * have together at most as many bytes as {@link RequestBytes} allows values in one request, so they
 * cannot make more objects than one request could. A longer request runs alone.
 *
 * <p>Requests that may wait for a disk have a bound of their own. So a hung disk cannot hold up the
 * cluster's own requests, such as those by which other brokers take over its partitions. The
 * requests of unauthenticated clients have a third bound, for the same reason. Thread-safe.
 */
public final class HeavyRequests {
  /** Shorter requests take little heap and are not counted. */
  private static final int LIGHT_BYTES = 64 * 1024;

  /**
   * The APIs that read partitions, and OffsetFetch, which may wait for other nodes. Produce is not
   * one: its records stay in the receive buffer.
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

  /** The APIs that a client may use before it has authenticated. Refusals take a while. */
  private static final Set<Short> OF_UNAUTHENTICATED =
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
   * One request's part of the bound, until it is closed.
   *
   * @param maxHeapBytes what the parser may allocate for it
   * @param unparsed notes a refusal if the request got less than the declared limit
   */
  public record Share(long waitedNanos, long maxHeapBytes, Runnable unparsed, Runnable leave)
      implements AutoCloseable {
    @Override
    public void close() {
      leave.run();
    }
  }

  /**
   * Waits until there is space for a request.
   *
   * @param frame the request, from its position to its limit
   */
  public Share take(ByteBuffer frame) {
    short api = frame.getShort(frame.position());
    if (frame.remaining() <= LIGHT_BYTES || api == ApiKeys.PRODUCE.id) {
      return NOTHING;
    }
    return lane(api).enter(frame.remaining());
  }

  private Lane lane(short api) {
    if (MAY_WAIT_FOR_DISKS.contains(api)) {
      return withDisks;
    }
    return OF_UNAUTHENTICATED.contains(api) ? ofUnauthenticated : others;
  }

  /**
   * A bound whose requests enter in the order of their arrival. The counter {@code queued-requests}
   * has those that wait in all lanes.
   */
  private static final class Lane {
    private final Clock clock;
    private final Monitor monitor;
    private final LongAdder queued;
    private final HeapAllowance heap;

    // Under the monitor.
    private long came;
    private long entered;
    private int bytesAtWork;

    Lane(World world, HeapShare share) {
      heap = world.heap().of(share);
      clock = world.clock();
      monitor = world.threads().newMonitor();
      queued = world.counters().count("queued-requests");
    }

    Share enter(int frameBytes) {
      int bytes = Math.min(frameBytes, RequestBytes.MAX_READS);
      long wantedBytes = Math.min((long) frameBytes * RequestBytes.READ_BYTES, heap.maxBytes());
      long beganNanos = clock.nanoTime();
      queued.increment();
      monitor.lock();
      try {
        long turn = came++;
        while (turn != entered || !hasRoom(bytes, wantedBytes)) {
          monitor.await();
        }
        entered++;
        bytesAtWork += bytes;
        long takenBytes = heap.takeUpTo(wantedBytes);
        monitor.signalAll();
        return new Share(
            clock.nanoTime() - beganNanos,
            takenBytes < wantedBytes ? takenBytes : heap.maxBytes(),
            takenBytes < wantedBytes ? heap::recordRefusal : () -> {},
            () -> leave(bytes, takenBytes));
      } finally {
        monitor.unlock();
        queued.decrement();
      }
    }

    /** A request that is alone gets what there is, which is at least the reserved part. */
    private boolean hasRoom(int bytes, long wantedBytes) {
      return bytesAtWork == 0
          || (bytesAtWork + bytes <= RequestBytes.MAX_READS && wantedBytes <= heap.freeBytes());
    }

    private void leave(int bytes, long takenBytes) {
      monitor.lock();
      try {
        bytesAtWork -= bytes;
        heap.add(-takenBytes);
        monitor.signalAll();
      } finally {
        monitor.unlock();
      }
    }
  }
}
