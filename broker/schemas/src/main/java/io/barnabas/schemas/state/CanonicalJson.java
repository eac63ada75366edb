package io.barnabas.schemas.state;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.MessageDigest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/**
 * Gives the values in metadata and rules one spelling. A value of an unexpected type stays as it
 * is, because earlier releases have stored any JSON there.
 */
final class CanonicalJson {
  private CanonicalJson() {}

  /** Numbers and booleans become strings, as they do in Confluent's registry. */
  static Object text(Object value) {
    return value instanceof Number || value instanceof Boolean ? value.toString() : value;
  }

  /**
   * Returns a JSON array of strings sorted and without duplicates. Other values are returned
   * unchanged.
   */
  static Object set(Object value) {
    return value instanceof List<?> elements
            && elements.stream().allMatch(each -> text(each) instanceof String)
        ? elements.stream().map(Object::toString).distinct().sorted().toList()
        : value;
  }

  /**
   * Returns a function that applies {@code change} to each value of a JSON object and drops null
   * values.
   */
  static UnaryOperator<Object> eachValue(UnaryOperator<Object> change) {
    return value -> {
      if (!(value instanceof Map<?, ?> map)) {
        return value;
      }
      PSortedMap<String, Object> changed = TreePMap.empty();
      for (Map.Entry<?, ?> each : map.entrySet()) {
        if (!(each.getValue() instanceof Optional)) {
          changed = changed.plus(each.getKey().toString(), change.apply(each.getValue()));
        }
      }
      return changed;
    };
  }

  /** Hashes the names and the strings in a value, in their order and without separators. */
  static void digest(@Nullable Object value, MessageDigest md5) {
    switch (value) {
      case null -> {}
      case Map<?, ?> map ->
          map.forEach((name, each) -> {
            digest(name, md5);
            digest(each, md5);
          });
      case List<?> elements -> elements.forEach(each -> digest(each, md5));
      default -> md5.update(value.toString().getBytes(UTF_8));
    }
  }
}
