package io.barnabas.schemas.rest;

import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * A request with its endpoint.
 *
 * @param variables of the path, by the names in its pattern
 */
public record Target(
    RestRequest request,
    Function<RestCall, Outcome> endpoint,
    Map<String, String> variables,
    Map<String, String> parameters) {

  /** Whether this asks only for the stored text of an ID or a GUID, which never changes. */
  public boolean readsFixedText() {
    return (variables.containsKey("id") || variables.containsKey("guid")) && !isSerialized();
  }

  /** Whether the version that this means depends on when it is decided. */
  public boolean namesLatest() {
    return variables.containsKey("version") && natural(variables.get("version")).isEmpty();
  }

  boolean isSerialized() {
    return parameter("format").filter("serialized"::equals).isPresent();
  }

  Optional<String> parameter(String name) {
    return Optional.ofNullable(parameters.get(name));
  }

  /** Empty unless the text is a 32-bit number without a sign. */
  static Optional<Integer> natural(String text) {
    boolean hasDigits =
        !text.isEmpty()
            && text.length() <= 10
            && text.chars().allMatch(each -> each >= '0' && each <= '9');
    return hasDigits && Long.parseLong(text) <= Integer.MAX_VALUE
        ? Optional.of(Integer.parseInt(text))
        : Optional.empty();
  }
}
