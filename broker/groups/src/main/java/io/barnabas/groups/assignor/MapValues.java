package io.barnabas.groups.assignor;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Looks up keys that are known to be in a map. */
final class MapValues {
  private MapValues() {}

  static <K, V> V require(Map<K, V> map, K key) {
    @Nullable V value = map.get(key);
    if (value == null) {
      throw new IllegalStateException("not there: " + key);
    }
    return value;
  }
}
