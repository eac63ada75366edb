package io.barnabas.world;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the results of a pure function of an immutable source and a key. A call with another
 * source forgets them all. Clients choose the keys, so their number and length are bounded.
 * Thread-safe.
 *
 * @param <S> the source, which is compared by identity
 */
public final class Memo<S, K, V> {
  /** One more key makes the memo begin anew. */
  static final int MAX_KEYS = 10_000;

  /** So does a key beyond this length of all keys together. */
  static final int MAX_CHARACTERS = 500_000;

  /** The result for a longer key is computed each time. */
  static final int MAX_KEY_CHARACTERS = 500;

  private final BiFunction<S, K, V> function;
  private final ToIntFunction<K> characters;
  private volatile @Nullable Results<S, K, V> results;

  /** A thread with an older source cannot put its result among those of a newer one. */
  private record Results<S, K, V>(S source, Map<K, V> byKey, AtomicInteger characters) {}

  /**
   * Remembers nothing yet.
   *
   * @param characters the length of all texts in a key
   */
  public Memo(BiFunction<S, K, V> function, ToIntFunction<K> characters) {
    this.function = function;
    this.characters = characters;
  }

  /** The function's result. */
  @SuppressWarnings("ReferenceEquality") // To compare sources would cost more than it saves.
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
