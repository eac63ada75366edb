package io.barnabas.net.clients;

import io.barnabas.net.Client;
import io.barnabas.net.ClientActivity;
import io.barnabas.net.ClientSoftware;
import io.barnabas.net.RefusedRequest;
import io.barnabas.reports.clients.ClientKey;
import io.barnabas.reports.clients.ClientReport;
import io.barnabas.reports.clients.ClientsReport;
import io.barnabas.reports.clients.Rates;
import io.barnabas.world.heap.HeapShare;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongConsumer;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/**
 * One row of the {@link ClientTable}: the recent activity of one client. The client's connections
 * keep a reference to it, so a request needs no lookup in the table. Thread-safe: its lock is held
 * only for a few assignments or to build a report.
 */
public final class TrackedClient implements ClientActivity {
  /** The estimated heap of a row without its strings, topics and refusals. */
  private static final int FIXED_BYTES = 1_600;

  private static final int REQUESTS = 0;
  private static final int BYTES_IN = 1;
  private static final int BYTES_OUT = 2;

  private final ClientKey key;
  private final long firstSeenNanos;
  private final long keyBytes;

  /**
   * Notifies the table by how many bytes this row has grown or shrunk. It is called without the
   * row's lock.
   */
  private final LongConsumer resized;

  private volatile long lastRequestNanos;
  private volatile boolean isSampling;
  private volatile boolean hasAskedForMetadata;
  private volatile boolean isPastBootstrap;
  private volatile boolean isEvicted;

  private final ReentrantLock lock = new ReentrantLock();
  private final RecentSums traffic;
  private final UsedTopics produced;
  private final UsedTopics fetched;
  private final RecentRefusals refusals = new RecentRefusals();
  private @Nullable RecentTimes produceTimes;
  private @Nullable RecentTimes fetchTimes;
  private ClientSoftware software = ClientSoftware.UNKNOWN;
  private InetSocketAddress localAddress;
  private int connections;

  /** The row's heap size as last reported to the table. */
  private long bytes;

  /**
   * A snapshot of the facts about a row by which the table chooses rows to evict.
   *
   * @param isPastBootstrap whether the client has sent more than bootstrap requests
   */
  record Usage(
      TrackedClient client, long bytes, boolean isOpen, boolean isPastBootstrap, long lastNanos) {}

  /**
   * Creates a row with no connections.
   *
   * @param topicBytes the heap limit for the list of produced topics, and separately for the
   *     fetched topics
   */
  TrackedClient(
      ClientKey key, Client client, long nowNanos, long topicBytes, LongConsumer resized) {
    this.key = key;
    this.resized = resized;
    localAddress = client.localAddress();
    firstSeenNanos = nowNanos;
    lastRequestNanos = nowNanos;
    keyBytes = HeapShare.bytesOf(key.clientId()) + HeapShare.bytesOf(key.principal());
    traffic = new RecentSums(BYTES_OUT + 1, nowNanos);
    produced = new UsedTopics(topicBytes, nowNanos);
    fetched = new UsedTopics(topicBytes, nowNanos);
  }

  ClientKey key() {
    return key;
  }

  /** Releases the lock, and tells the table if the row's size has changed. */
  private void unlockAndReportSize() {
    long nowBytes =
        isEvicted
            ? 0
            : FIXED_BYTES + keyBytes + produced.bytes() + fetched.bytes() + refusals.bytes();
    long moreBytes = nowBytes - bytes;
    bytes = nowBytes;
    if (isEvicted) {
      // Open connections may keep an evicted row alive, so its contents are freed explicitly.
      produced.clear();
      fetched.clear();
      refusals.clear();
    }
    lock.unlock();
    if (moreBytes != 0) {
      resized.accept(moreBytes);
    }
  }

  // --- connections

  void addConnection(Client client) {
    lock.lock();
    try {
      connections++;
      localAddress = client.localAddress();
      if (!client.software().equals(ClientSoftware.UNKNOWN)) {
        software = client.software();
      }
    } finally {
      unlockAndReportSize();
    }
  }

  void removeConnection() {
    lock.lock();
    try {
      connections--;
    } finally {
      unlockAndReportSize();
    }
  }

  void recordRequest(ApiKeys api, long nowNanos) {
    lastRequestNanos = nowNanos;
    if (!isPastBootstrap) {
      switch (api) {
        case METADATA -> hasAskedForMetadata = true;
        // Clients send these requests to any broker, including their bootstrap server, so they do
        // not show that bootstrapping has succeeded.
        case API_VERSIONS,
            SASL_HANDSHAKE,
            SASL_AUTHENTICATE,
            FIND_COORDINATOR,
            INIT_PRODUCER_ID,
            GET_TELEMETRY_SUBSCRIPTIONS,
            PUSH_TELEMETRY -> {}
        default -> isPastBootstrap = true;
      }
    }
  }

  /** Counts a request that is neither a Produce nor a consumer's Fetch. */
  public void recordResponse() {
    lock.lock();
    try {
      traffic.add(lastRequestNanos, REQUESTS, 1);
    } finally {
      unlockAndReportSize();
    }
  }

  /**
   * Counts a Produce request or a consumer's Fetch, and records how long it was handled, waited,
   * took to send and was throttled.
   */
  public void recordResponse(
      ApiKeys api, long localNanos, long waitNanos, long sendNanos, long throttleNanos) {
    lock.lock();
    try {
      long nowNanos = lastRequestNanos;
      traffic.add(nowNanos, REQUESTS, 1);
      timesOf(api).add(nowNanos, localNanos, waitNanos, sendNanos, throttleNanos);
    } finally {
      unlockAndReportSize();
    }
  }

  private RecentTimes timesOf(ApiKeys api) {
    if (api == ApiKeys.PRODUCE) {
      produceTimes = produceTimes == null ? new RecentTimes(lastRequestNanos) : produceTimes;
      return produceTimes;
    }
    fetchTimes = fetchTimes == null ? new RecentTimes(lastRequestNanos) : fetchTimes;
    return fetchTimes;
  }

  // --- handlers

  @Override
  public void recordProduce(String topic, int batchBytes) {
    lock.lock();
    try {
      long nowNanos = lastRequestNanos;
      traffic.add(nowNanos, BYTES_IN, batchBytes);
      produced.recordProduce(topic, batchBytes, nowNanos);
    } finally {
      unlockAndReportSize();
    }
  }

  @Override
  public void recordFetch(
      String topic, int partition, long offset, int batchBytes, boolean isAtEnd) {
    lock.lock();
    try {
      long nowNanos = lastRequestNanos;
      traffic.add(nowNanos, BYTES_OUT, batchBytes);
      fetched.recordFetch(topic, partition, offset, batchBytes, isAtEnd, nowNanos);
    } finally {
      unlockAndReportSize();
    }
  }

  @Override
  public void recordRefusal(RefusedRequest request) {
    lock.lock();
    try {
      refusals.add(request, lastRequestNanos);
    } finally {
      unlockAndReportSize();
    }
  }

  @Override
  public void recordThrottle(String quota, double limit, long pauseNanos) {
    lock.lock();
    try {
      refusals.addPause(quota, limit, pauseNanos, lastRequestNanos);
    } finally {
      unlockAndReportSize();
    }
  }

  /**
   * Returns true if no write of this client is being timed, so that the caller must time its own.
   * The check is not atomic, so two connections may both take a sample.
   */
  @Override
  public boolean tryClaimWriteSample() {
    if (isSampling) {
      return false;
    }
    isSampling = true;
    return true;
  }

  @Override
  public void recordWriteWait(long diskNanos, long replicasNanos) {
    isSampling = false;
    lock.lock();
    try {
      timesOf(ApiKeys.PRODUCE).addSample(lastRequestNanos, diskNanos, replicasNanos);
    } finally {
      unlockAndReportSize();
    }
  }

  // --- the table

  Usage usage() {
    lock.lock();
    try {
      return new Usage(this, bytes, connections > 0, isPastBootstrap, lastRequestNanos);
    } finally {
      lock.unlock();
    }
  }

  void evict() {
    lock.lock();
    isEvicted = true;
    unlockAndReportSize();
  }

  boolean isEvicted() {
    return isEvicted;
  }

  ClientReport report(ClockReading now, boolean withPartitions) {
    lock.lock();
    try {
      var fetches = Optional.ofNullable(fetchTimes).map(times -> times.reportFetchTimes(now));
      return new ClientReport(
          key,
          Optional.of(software)
              .filter(named -> !named.equals(ClientSoftware.UNKNOWN))
              .map(named -> named.name() + " " + named.version()),
          ClientsReport.address(localAddress.getHostString(), localAddress.getPort()),
          connections,
          now.wallMsOf(firstSeenNanos),
          now.wallMsOf(lastRequestNanos),
          fetches.map(times -> OptionalLong.of(times.lastMs())).orElse(OptionalLong.empty()),
          hasAskedForMetadata && !isPastBootstrap,
          new Rates(
              traffic.perSecond(now.nanos(), REQUESTS),
              traffic.perSecond(now.nanos(), BYTES_IN),
              traffic.perSecond(now.nanos(), BYTES_OUT)),
          produced.report(now, false),
          fetched.report(now, withPartitions),
          Optional.ofNullable(produceTimes).map(times -> times.reportProduceTimes(now)),
          fetches,
          refusals.refusals(now),
          refusals.throttling(now),
          produced.isIncomplete() || fetched.isIncomplete());
    } finally {
      lock.unlock();
    }
  }
}
