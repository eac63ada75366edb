package io.barnabas.world;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Caches the results of a pure function of an immutable source and a key. A call with a different
 * source discards all cached results. Clients choose the keys, so their number and length are
 * bounded. Thread-safe.
 *
 * @param <S> the source, which is compared by identity
 */
public final class Memo<S, K, V> {
  /** The maximum number of cached keys. The cache is cleared when another key is added. */
  static final int MAX_KEYS = 10_000;

  /**
   * The maximum total length of all cached keys. The cache is cleared when a new key exceeds it.
   */
  static final int MAX_CHARACTERS = 500_000;

  /** The maximum length of a cached key. The result for a longer key is computed on every call. */
  static final int MAX_KEY_CHARACTERS = 500;

  private final BiFunction<S, K, V> function;
  private final ToIntFunction<K> characters;
  private volatile @Nullable Results<S, K, V> results;

  /**
   * The cached results for one source, and the total length of their keys. Each source has its own
   * instance, so a thread with an older source cannot add a result to those of a newer one.
   */
  private record Results<S, K, V>(S source, Map<K, V> byKey, AtomicInteger characters) {}

  /**
   * Creates an empty cache.
   *
   * @param characters returns the total length of the strings in a key
   */
  public Memo(BiFunction<S, K, V> function, ToIntFunction<K> characters) {
    this.function = function;
    this.characters = characters;
  }

  /** Returns the function's result for the source and key, from the cache if possible. */
  @SuppressWarnings(
      "ReferenceEquality") // Comparing sources by value would cost more than it saves.
  public V get(S source, K key) {
    Results<S, K, V> known = results;
    if (known == null || known.source() != source) {
      known = new Results<>(source, new ConcurrentHashMap<>(), new AtomicInteger());
      results = known;
    }
    V result = known.byKey().get(key);
    return result == null ? compute(known, key) : result;
  }

  private V compute(Results<S, K, V> known, K key) {
    V result = function.apply(known.source(), key);
    int length = characters.applyAsInt(key);
    if (length <= MAX_KEY_CHARACTERS) {
      if (known.characters().addAndGet(length) > MAX_CHARACTERS
          || known.byKey().size() >= MAX_KEYS) {
        known.byKey().clear();
        known.characters().set(length);
      }
      known.byKey().put(key, result);
    }
    return result;
  }
}
