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
 * The keys that the tokens of clients are signed with. A thread of its own reads them again and
 * again. An authentication waits only if its token needs a key that is not known yet. Thread-safe.
 */
public final class TokenKeys implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(TokenKeys.class);

  /** The shortest pause between two reads that tokens with unknown keys cause. */
  private static final long MIN_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** Reading a file is cheap, and its changes should soon take effect. */
  private static final long MAX_FILE_PAUSE_MS = 30_000;

  /** An authentication waits this long for an unknown key. */
  private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(12);

  /** The longest pause between two reads, even if the settings ask for a longer one. */
  private static final long MAX_PAUSE_MS = TimeUnit.DAYS.toMillis(1);

  private static final int MAX_DOUBLINGS = 30;

  /** Shorter requests do not use the memory that all requests share. */
  private static final int SMALL_BYTES = 4 * 1024;

  /**
   * The most bytes in the longer requests of all waiting authentications. Any client can send such
   * requests, and other requests need the memory, too.
   */
  static final int MAX_WAITING_BYTES = 4 << 20;

  /**
   * The result of a read.
   *
   * @param read the number of that read
   * @param text the keys as they were read
   */
  private record Found(long read, String text, VerificationKeyResolver keys) {}

  private final World world;
  private final TokenSettings.Keys settings;
  private final KeySource source;
  private final Signal signal;
  private final Monitor monitor;

  // Under the monitor.
  private long begun;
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

  /** Knows no keys until it is started. */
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
      failures = read() ? 0 : failures + 1;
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

  private boolean read() {
    begin();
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
      end(text, resolver);
      problem = "";
      world
          .tasks()
          .of(NetworkDeclarations.TOKEN_KEYS)
          .succeeded(String.valueOf(settings.address()));
      return true;
    } catch (IOException | JoseException | RuntimeException e) {
      tell(String.valueOf(e.getMessage()), before.text().isEmpty());
      end(before.text(), before.keys());
      return false;
    }
  }

  private static String ids(List<JsonWebKey> keys) {
    return keys.stream().map(key -> String.valueOf(key.getKeyId())).collect(joining(", "));
  }

  private void tell(String reason, boolean isFirst) {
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

  private void begin() {
    monitor.runLocked(() -> begun++);
  }

  private void end(String text, VerificationKeyResolver keys) {
    monitor.update(() -> found = new Found(begun, text, keys));
  }

  /**
   * The key that a token is signed with.
   *
   * @throws UnresolvableKeyException if it is not known
   */
  Key find(JsonWebSignature token, List<JsonWebStructure> around) throws UnresolvableKeyException {
    return found.keys().resolveKey(token, around);
  }

  /**
   * Waits until the keys are good for an authentication. Returns also if the next read does not
   * find such keys, if it takes too long, and if too many authentications wait.
   *
   * @param requestBytes the length of the authentication's request, which stays in memory meanwhile
   */
  void await(int requestBytes, Predicate<VerificationKeyResolver> isGood) {
    Found tried = found;
    if (isGood.test(tried.keys()) || !enter(requestBytes)) {
      return;
    }
    try {
      awaitRead(tried, isGood);
    } finally {
      leave(requestBytes);
    }
  }

  private void awaitRead(Found first, Predicate<VerificationKeyResolver> isGood) {
    // Takes the number before the thread wakes, so that the read after the wake-up counts.
    long last = nextRead();
    signal.wake();
    long deadlineNanos = world.clock().nanoTime() + MAX_WAIT_NANOS;
    Found tried = first;
    Found next = after(tried, deadlineNanos);
    while (next.read() != tried.read() && next.read() < last && !isGood.test(next.keys())) {
      tried = next;
      next = after(tried, deadlineNanos);
    }
  }

  private boolean enter(int requestBytes) {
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

  private void leave(int requestBytes) {
    monitor.runLocked(() -> waitingBytes -= requestBytes > SMALL_BYTES ? requestBytes : 0);
  }

  private long nextRead() {
    return monitor.locked(() -> begun + 1);
  }

  /** The result of the next read; the previous result if that read does not end in time. */
  private Found after(Found tried, long deadlineNanos) {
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

  /** Reads no more, and ends all waiting. */
  @Override
  public void close() {
    signal.close();
    monitor.update(() -> closed = true);
  }
}
