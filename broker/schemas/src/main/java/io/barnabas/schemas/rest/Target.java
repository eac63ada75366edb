package io.barnabas.schemas.rest;

import io.barnabas.schemas.state.Subject;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * A parsed REST request and the endpoint to which it was routed.
 *
 * @param namedContext the context of a path that begins with /contexts, otherwise empty
 * @param path the decoded path segments after the context
 * @param variables the path variables, by their names in the route's pattern
 * @param query the values of each query parameter, in order
 */
public record Target(
    RestRequest request,
    Function<RestCall, Outcome> endpoint,
    Optional<String> namedContext,
    List<String> path,
    Map<String, String> variables,
    Map<String, List<String>> query) {

  /** Whether this asks only for the schema of an ID or a GUID, which is quick to look up. */
  public boolean readsOneSchema() {
    return (variables.containsKey("id") || variables.containsKey("guid"))
        && (path.size() == 3 || path.getLast().equals("schema"));
  }

  /**
   * Returns whether the path has a version that is not a number, such as "latest", so that its
   * meaning can change over time.
   */
  public boolean namesLatest() {
    return variables.containsKey("version")
        && parseNonNegativeInt(variables.get("version")).isEmpty();
  }

  Optional<String> parameter(String name) {
    return parameters(name).stream().findFirst();
  }

  List<String> parameters(String name) {
    return query.getOrDefault(name, List.of());
  }

  /**
   * Returns the context of unqualified subjects in this request: the one in the path, or else the
   * default context.
   */
  String context() {
    return namedContext.orElse(Subject.DEFAULT_CONTEXT);
  }

  /** The path's subject, or else the whole context. */
  Subject subject() {
    return Subject.in(context(), variables.getOrDefault("subject", ""));
  }

  /** The subject in a parameter, or else the whole context. */
  Subject subjectParameter(String name) {
    return Subject.in(context(), parameter(name).orElse(""));
  }

  /**
   * Parses a non-negative 32-bit integer that consists only of digits. Returns empty for any other
   * text.
   */
  static Optional<Integer> parseNonNegativeInt(String text) {
    boolean hasDigits =
        !text.isEmpty()
            && text.length() <= 10
            && text.chars().allMatch(each -> each >= '0' && each <= '9');
    return hasDigits && Long.parseLong(text) <= Integer.MAX_VALUE
        ? Optional.of(Integer.parseInt(text))
        : Optional.empty();
  }
}
