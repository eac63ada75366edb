package io.barnabas.schemas.rest;

import io.barnabas.schemas.state.Subject;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * A request with its endpoint.
 *
 * @param namedContext that of a path which begins with /contexts
 * @param path the decoded segments after the context
 * @param variables of the path, by the names in its pattern
 * @param query the values of each parameter, in their order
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

  /** Whether the version that this means depends on when it is decided. */
  public boolean namesLatest() {
    return variables.containsKey("version") && natural(variables.get("version")).isEmpty();
  }

  Optional<String> parameter(String name) {
    return parameters(name).stream().findFirst();
  }

  List<String> parameters(String name) {
    return query.getOrDefault(name, List.of());
  }

  /** The context of the subjects that name none. */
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
