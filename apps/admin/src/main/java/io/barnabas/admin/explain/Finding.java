package io.barnabas.admin.explain;

import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * One statement of an explanation: a problem or a note, with its cause and remedies. All texts are
 * whole sentences, and are never markup.
 *
 * @param cause the name of a {@link Cause}
 * @param what the current state
 * @param sinceMs when that state began; empty if unknown
 * @param why the reason; empty if {@code what} says it all
 * @param details a few lines of evidence, such as the largest topics
 * @param steps what to do, best first
 * @param node the node that has the problem, in an explanation of the cluster
 * @param scope whether the operators or the owners of an application have to act
 */
public record Finding(
    String cause,
    Severity severity,
    String what,
    OptionalLong sinceMs,
    Optional<String> why,
    List<String> details,
    List<Step> steps,
    OptionalInt node,
    Scope scope) {
  public Finding {
    details = List.copyOf(details);
    steps = List.copyOf(steps);
  }

  public static Finding of(Cause cause, String what) {
    return new Finding(
        cause.name(),
        cause.severity(),
        what,
        OptionalLong.empty(),
        Optional.empty(),
        List.of(),
        List.of(),
        OptionalInt.empty(),
        cause.scope());
  }

  public boolean is(Cause other) {
    return cause.equals(other.name());
  }

  /** Returns whether the finding is an error or a warning, rather than a note. */
  public boolean isProblem() {
    return severity != Severity.NOTE;
  }

  public Finding withSeverity(Severity other) {
    return new Finding(cause, other, what, sinceMs, why, details, steps, node, scope);
  }

  public Finding onNode(OptionalInt id) {
    return new Finding(cause, severity, what, sinceMs, why, details, steps, id, scope);
  }

  public Finding since(long timeMs) {
    return since(OptionalLong.of(timeMs));
  }

  public Finding since(OptionalLong timeMs) {
    return new Finding(cause, severity, what, timeMs, why, details, steps, node, scope);
  }

  public Finding because(String sentence) {
    return new Finding(
        cause, severity, what, sinceMs, Optional.of(sentence), details, steps, node, scope);
  }

  public Finding details(List<String> lines) {
    List<String> all = Stream.concat(details.stream(), lines.stream()).toList();
    return new Finding(cause, severity, what, sinceMs, why, all, steps, node, scope);
  }

  public Finding step(String text) {
    return steps(List.of(Step.of(text)));
  }

  public Finding step(String text, ShellCommand command) {
    return steps(List.of(Step.of(text, command)));
  }

  public Finding steps(List<Step> more) {
    List<Step> all = Stream.concat(steps.stream(), more.stream()).toList();
    return new Finding(cause, severity, what, sinceMs, why, details, all, node, scope);
  }
}
