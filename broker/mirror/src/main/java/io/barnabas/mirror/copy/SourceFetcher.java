package io.barnabas.mirror.copy;

import io.barnabas.mirror.source.SourceBroker;
import io.barnabas.mirror.source.SourceConnector;
import io.barnabas.replica.AppendTicket;
import io.barnabas.world.Clock;
import io.barnabas.world.Signal;
import io.barnabas.world.World;
import io.barnabas.world.WorldThread;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/**
 * Copies the partitions that one broker of the source leads, on a platform thread. The batches go
 * from the connection's buffer to the logs. The disk and the followers work during the next fetch.
 */
final class SourceFetcher {
  private static final long IDLE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final long MAX_THROTTLE_MS = TimeUnit.MINUTES.toMillis(5);

  /**
   * The pause after a small response, which lets records accumulate. Each fetch costs both clusters
   * CPU time.
   */
  private static final long LINGER_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private static final int SMALL_BYTES = 256 << 10;

  private final Clock clock;
  private final InetSocketAddress address;
  private final SourceBroker broker;
  private final SourceSession session;
  private final FetchLimits limits;
  private final ReplicationWindow window;
  private final Signal signal;
  private final WorldThread thread;
  private volatile List<CopiedPartition> assigned = List.of();
  private int rotation;

  SourceFetcher(
      World world, SourceConnector source, InetSocketAddress address, FetchLimits limits) {
    clock = world.clock();
    this.address = address;
    this.limits = limits;
    broker = source.broker(address);
    session = new SourceSession(broker);
    window = new ReplicationWindow(clock);
    signal = new Signal(world);
    thread = world.threads().startPlatform("barnabas-mirror-fetch", this::run);
  }

  /** Replaces the partitions, from the next fetch on. */
  void assign(List<CopiedPartition> partitions) {
    assigned = partitions;
    signal.wake();
  }

  private void run() {
    while (!signal.isClosed()) {
      window.awaitCapacity(signal);
      List<FetchPosition> wanted = new ArrayList<>();
      assigned.forEach(each -> each.nextFetchPosition(address).ifPresent(wanted::add));
      if (wanted.isEmpty()) {
        signal.pause(IDLE_NANOS);
      } else {
        fetch(wanted);
      }
    }
  }

  private void fetch(List<FetchPosition> wanted) {
    // A broker that grants no session serves the partitions in this order.
    rotation %= wanted.size();
    Collections.rotate(wanted, -rotation);
    try {
      Optional<SourceSession.Response> response = session.fetch(wanted, limits.maxFetchBytes());
      if (response.isPresent()) {
        handleResponse(wanted, response.get());
      }
    } catch (IOException e) {
      wanted.forEach(each -> each.partition().fail(each, String.valueOf(e.getMessage())));
    }
  }

  private void handleResponse(List<FetchPosition> wanted, SourceSession.Response response)
      throws IOException {
    int bytes = 0;
    boolean isBehind = false;
    List<AppendTicket> tickets = new ArrayList<>();
    List<FetchPosition> outOfRange = new ArrayList<>();
    for (SourceSession.Fetched each : response.partitions()) {
      if (each.data().errorCode() == Errors.OFFSET_OUT_OF_RANGE.code()) {
        outOfRange.add(each.position());
        continue;
      }
      CopiedPartition partition = each.position().partition();
      int sizeBytes = FetchResponse.recordsSize(each.data());
      bytes += sizeBytes;
      Optional<AppendTicket> ticket = partition.handleFetchResponse(each.position(), each.data());
      if (ticket.isPresent()) {
        long endOffset = ticket.get().appended().lastOffset() + 1;
        isBehind |= endOffset < each.data().highWatermark();
        tickets.add(ticket.get());
        window.add(partition, endOffset, sizeBytes);
      }
    }
    tickets.forEach(AppendTicket::startFlushAndReplication);
    rotation += tickets.size();
    long debtNanos = limits.chargeRateLimit(bytes);
    if (response.throttleMs() > 0) {
      // A throttled response omits partitions that have changed.
      signal.sleepUnlessClosed(
          TimeUnit.MILLISECONDS.toNanos(Math.min(response.throttleMs(), MAX_THROTTLE_MS)));
    }
    resolveOutOfRange(outOfRange);
    if (response.throttleMs() <= 0) {
      long nowNanos = clock.nanoTime();
      wanted.forEach(each -> each.partition().confirmFetch(each, nowNanos));
    }
    pause(Math.max(debtNanos, isBehind || bytes >= SMALL_BYTES ? 0 : LINGER_NANOS));
  }

  /**
   * Fetches the source's start and end offsets of partitions that got OFFSET_OUT_OF_RANGE, and
   * passes them to the partitions. Kafka does not send them with that error.
   */
  private void resolveOutOfRange(List<FetchPosition> positions) throws IOException {
    if (positions.isEmpty()) {
      return;
    }
    Map<TopicPartition, Integer> epochs = new LinkedHashMap<>();
    positions.forEach(each -> epochs.put(each.partition().name(), each.route().epoch()));
    Map<TopicPartition, Long> starts =
        broker.offsets(
            epochs, ListOffsetsRequest.EARLIEST_TIMESTAMP, IsolationLevel.READ_UNCOMMITTED);
    Map<TopicPartition, Long> ends =
        broker.offsets(
            epochs, ListOffsetsRequest.LATEST_TIMESTAMP, IsolationLevel.READ_UNCOMMITTED);
    for (FetchPosition each : positions) {
      Long start = starts.get(each.partition().name());
      Long end = ends.get(each.partition().name());
      if (start == null || end == null) {
        each.partition().fail(each, "The source does not list the partition's offsets");
      } else {
        each.partition().handleOutOfRange(each, start, end);
      }
    }
  }

  /** Pauses for the rate limit in short steps, so that a change of the limit takes effect. */
  private void pause(long nanos) {
    long endNanos = clock.nanoTime() + nanos;
    long leftNanos = nanos;
    while (leftNanos > 0 && signal.sleepUnlessClosed(Math.min(leftNanos, IDLE_NANOS))) {
      leftNanos = Math.min(endNanos - clock.nanoTime(), limits.chargeRateLimit(0));
    }
  }

  /**
   * Signals the fetcher's thread to end and closes its connection, without waiting for the thread.
   */
  void stop() {
    signal.close();
    broker.close();
  }

  WorldThread thread() {
    return thread;
  }
}
