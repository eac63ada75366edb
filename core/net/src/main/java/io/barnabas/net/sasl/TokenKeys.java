package io.barnabas.net.sasl;

import static java.util.stream.Collectors.joining;

import io.barnabas.net.NetworkDeclarations;
import io.barnabas.world.Monitor;
import io.barnabas.world.Signal;
import io.barnabas.world.World;
import java.io.IOException;
import java.security.Key;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jose4j.jwk.JsonWebKey;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.jwx.JsonWebStructure;
import org.jose4j.keys.resolvers.JwksVerificationKeyResolver;
import org.jose4j.keys.resolvers.VerificationKeyResolver;
import org.jose4j.lang.JoseException;
import org.jose4j.lang.UnresolvableKeyException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Caches the public keys that verify clients' OAuth tokens. A dedicated thread reloads them
 * periodically. An authentication waits only if its token needs a key that is not loaded yet.
 * Thread-safe.
 */
public final class TokenKeys implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(TokenKeys.class);

  /**
   * The minimum time between two reloads of the keys, however many tokens with unknown keys arrive.
   */
  private static final long MIN_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(5);

  /**
   * The longest time between two reloads of keys from a file. Reading a file is cheap, and changes
   * should take effect soon.
   */
  private static final long MAX_FILE_PAUSE_MS = 30_000;

  /** The longest time that an authentication waits for an unknown signing key to be loaded. */
  private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(12);

  /**
   * The longest time between two reloads of the keys, even if the settings ask for a longer one.
   */
  private static final long MAX_PAUSE_MS = TimeUnit.DAYS.toMillis(1);

  private static final int MAX_DOUBLINGS = 30;

  /**
   * Requests up to this size do not use the memory that all requests share, so any number of them
   * may wait for a key.
   */
  private static final int SMALL_BYTES = 4 * 1024;

  /**
   * The maximum total size of the large requests whose authentications wait for a key. Any client
   * can send such requests, and other requests need the memory too.
   */
  static final int MAX_WAITING_BYTES = 4 << 20;

  /**
   * The keys that are in use after one attempt to reload them.
   *
   * @param read the sequence number of the attempt
   * @param text the JWKS document as it was read
   */
  private record Found(long read, String text, VerificationKeyResolver keys) {}

  private final World world;
  private final TokenSettings.Keys settings;
  private final KeySource source;
  private final Signal signal;
  private final Monitor monitor;

  // Under the monitor.
  private long reloadsStarted;
  private int waitingBytes;
  private boolean closed;
  private volatile Found found = new Found(0, "", new JwksVerificationKeyResolver(List.of()));
  private String problem = "";

  TokenKeys(World world, TokenSettings.Keys settings, KeySource source) {
    this.world = world;
    this.settings = settings;
    this.source = source;
    signal = new Signal(world);
    monitor = world.threads().newMonitor();
  }

  /** Creates an empty cache. The keys are first loaded when it is started. */
  public TokenKeys(World world, TokenSettings.Keys settings) {
    this(world, settings, KeySource.of(world, settings));
  }

  public void start() {
    world.threads().startPlatform("barnabas-token-keys", this::run);
  }

  World world() {
    return world;
  }

  private void run() {
    int failures = 0;
    while (!signal.isClosed()) {
      failures = reloadKeys() ? 0 : failures + 1;
      if (failures > 0) {
        signal.sleepUnlessClosed(TimeUnit.MILLISECONDS.toNanos(retryMs(failures)));
      } else if (signal.sleepUnlessClosed(MIN_PAUSE_NANOS)) {
        signal.pause(TimeUnit.MILLISECONDS.toNanos(refreshMs()) - MIN_PAUSE_NANOS);
      }
    }
  }

  private long retryMs(int failures) {
    long factor = 1L << Math.min(failures - 1, MAX_DOUBLINGS);
    long firstMs = Math.min(settings.retryMs(), MAX_PAUSE_MS);
    return Math.min(Math.min(settings.maxRetryMs(), MAX_PAUSE_MS), firstMs * factor);
  }

  private long refreshMs() {
    return Math.min(
        settings.refreshMs(), source instanceof KeyFile ? MAX_FILE_PAUSE_MS : MAX_PAUSE_MS);
  }

  private boolean reloadKeys() {
    countReloadStart();
    Found before = found;
    try {
      String text = source.read();
      boolean isNew = !text.equals(before.text());
      List<JsonWebKey> keys = isNew ? new JsonWebKeySet(text).getJsonWebKeys() : List.of();
      VerificationKeyResolver resolver =
          isNew ? new JwksVerificationKeyResolver(keys) : before.keys();
      if (isNew) {
        LOG.info("Tokens are checked with new keys from {}: {}", settings.address(), ids(keys));
      }
      publishKeys(text, resolver);
      problem = "";
      world
          .tasks()
          .of(NetworkDeclarations.TOKEN_KEYS)
          .succeeded(String.valueOf(settings.address()));
      return true;
    } catch (IOException | JoseException | RuntimeException e) {
      reportLoadFailure(String.valueOf(e.getMessage()), before.text().isEmpty());
      publishKeys(before.text(), before.keys());
      return false;
    }
  }

  private static String ids(List<JsonWebKey> keys) {
    return keys.stream().map(key -> String.valueOf(key.getKeyId())).collect(joining(", "));
  }

  private void reportLoadFailure(String reason, boolean isFirst) {
    if (!reason.equals(problem)) {
      LOG.error(
          "The keys of tokens at {} cannot be read: {}. {} The node keeps trying; the address is"
              + " that of sasl.oauthbearer.jwks.endpoint.url.",
          settings.address(),
          reason,
          isFirst
              ? "Until then no client can authenticate with a token."
              : "The previous keys stay in use.");
    }
    problem = reason;
    world
        .tasks()
        .of(NetworkDeclarations.TOKEN_KEYS)
        .failed(String.valueOf(settings.address()), reason);
  }

  private void countReloadStart() {
    monitor.runLocked(() -> reloadsStarted++);
  }

  private void publishKeys(String text, VerificationKeyResolver keys) {
    monitor.update(() -> found = new Found(reloadsStarted, text, keys));
  }

  /**
   * Returns the cached key that verifies the token's signature, without waiting for a reload.
   *
   * @throws UnresolvableKeyException if the key is not loaded
   */
  Key findSigningKey(JsonWebSignature token, List<JsonWebStructure> around)
      throws UnresolvableKeyException {
    return found.keys().resolveKey(token, around);
  }

  /**
   * Returns at once if the cached keys satisfy the predicate, and otherwise triggers a reload and
   * waits for it. Also returns if the reload finds no such keys, if it takes too long, or if too
   * many authentications are waiting.
   *
   * @param requestBytes the length of the authentication's request, which stays in memory meanwhile
   */
  void awaitKeys(int requestBytes, Predicate<VerificationKeyResolver> isGood) {
    Found tried = found;
    if (isGood.test(tried.keys()) || !tryReserveWaitingBytes(requestBytes)) {
      return;
    }
    try {
      awaitReload(tried, isGood);
    } finally {
      releaseWaitingBytes(requestBytes);
    }
  }

  private void awaitReload(Found first, Predicate<VerificationKeyResolver> isGood) {
    // The number of the next reload is taken before the loading thread is woken, so that the reload
    // after the wake-up counts.
    long last = nextReloadNumber();
    signal.wake();
    long deadlineNanos = world.clock().nanoTime() + MAX_WAIT_NANOS;
    Found tried = first;
    Found next = awaitNewerKeys(tried, deadlineNanos);
    while (next.read() != tried.read() && next.read() < last && !isGood.test(next.keys())) {
      tried = next;
      next = awaitNewerKeys(tried, deadlineNanos);
    }
  }

  private boolean tryReserveWaitingBytes(int requestBytes) {
    monitor.lock();
    try {
      boolean hasRoom =
          requestBytes <= SMALL_BYTES || waitingBytes + requestBytes <= MAX_WAITING_BYTES;
      waitingBytes += hasRoom && requestBytes > SMALL_BYTES ? requestBytes : 0;
      return hasRoom;
    } finally {
      monitor.unlock();
    }
  }

  private void releaseWaitingBytes(int requestBytes) {
    monitor.runLocked(() -> waitingBytes -= requestBytes > SMALL_BYTES ? requestBytes : 0);
  }

  private long nextReloadNumber() {
    return monitor.locked(() -> reloadsStarted + 1);
  }

  /**
   * Waits for a reload that is newer than the given result, and returns its keys. Returns the
   * unchanged result if the deadline passes or the cache is closed first.
   */
  private Found awaitNewerKeys(Found tried, long deadlineNanos) {
    monitor.lock();
    try {
      boolean waiting = true;
      while (found.read() == tried.read() && !closed && waiting) {
        waiting = monitor.awaitUntil(deadlineNanos);
      }
      return found;
    } finally {
      monitor.unlock();
    }
  }

  /** Stops reloading the keys, and wakes all authentications that wait for a key. */
  @Override
  public void close() {
    signal.close();
    monitor.update(() -> closed = true);
  }
}
