package io.barnabas.security.acl;

import io.barnabas.security.authorizer.Authorizer.Reason;
import io.barnabas.security.authorizer.Authorizer.Subject;
import io.barnabas.security.authorizer.Authorizer.Verdict;
import io.barnabas.world.Clock;
import io.barnabas.world.Printable;
import io.barnabas.world.RareLog;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Produces rate-limited log lines about operations that ACLs deny, or would deny with an
 * authorizer. Each distinct denial gets one line per period. Repeats are cheap, because a cluster
 * that stores ACLs without enforcing them may see one with every request. Thread-safe.
 */
final class RefusalLog {
  /** The maximum number of distinct log lines per period. Further denials share one line. */
  private static final int MAX_LINES = 100;

  /** The maximum number of remembered denials. With the longest names they take less than 2 MiB. */
  private static final int MAX_KNOWN = 2_000;

  /**
   * Resource names are truncated to this length. Only topic names have a limit in the protocol,
   * which is lower.
   */
  private static final int MAX_NAME_LENGTH = 250;

  private static final int MAX_LINE_LENGTH = 1_000;

  private final Clock clock;
  private final boolean enforces;
  private final long periodNanos;
  private final RareLog lines;

  /** When each recent denial was last considered for logging, in nanoseconds. */
  private final Map<Refusal, Long> known = new ConcurrentHashMap<>();

  private record Refusal(Subject subject, AclOperation operation, ResourceType type, String name)
      implements Comparable<Refusal> {
    /**
     * Orders denials by resource name. Clients choose the names, and a hash map stays fast under
     * deliberate collisions only if its keys are comparable.
     */
    @Override
    public int compareTo(Refusal other) {
      return name.compareTo(other.name);
    }
  }

  /**
   * Creates a log that reports each denial once a minute, or once an hour if ACLs are not enforced.
   */
  RefusalLog(Clock clock, boolean enforces) {
    this.clock = clock;
    this.enforces = enforces;
    periodNanos = enforces ? TimeUnit.MINUTES.toNanos(1) : TimeUnit.HOURS.toNanos(1);
    lines = new RareLog(clock, periodNanos, MAX_LINES);
  }

  /** The line for a refusal; empty if it had one in this period. */
  Optional<String> line(
      Subject subject, AclOperation operation, ResourceType type, String name, Verdict verdict) {
    return line(subject, operation, type, name, () -> reason(verdict));
  }

  /** The line for a refusal with this reason; empty if it had one in this period. */
  Optional<String> line(
      Subject subject,
      AclOperation operation,
      ResourceType type,
      String name,
      Supplier<String> reason) {
    String start = name.substring(0, Math.min(name.length(), MAX_NAME_LENGTH));
    if (checkAndMarkRecent(new Refusal(subject, operation, type, start))) {
      return Optional.empty();
    }
    String line =
        "%s at %s %s %s the %s %s: %s.%s"
            .formatted(
                subject.principal(),
                subject.host(),
                enforces ? "may not" : "could not, with an authorizer,",
                operation,
                type,
                start,
                reason.get(),
                advice(subject, operation));
    String shown = Printable.line(line, MAX_LINE_LENGTH);
    String source = Printable.shortened(subject.principal(), MAX_NAME_LENGTH);
    return lines.tryLog(source, shown).isPresent() ? Optional.of(shown) : Optional.empty();
  }

  private boolean checkAndMarkRecent(Refusal refusal) {
    long now = clock.nanoTime();
    Long last = known.get(refusal);
    if (last != null && now - last < periodNanos) {
      return true;
    }
    if (known.size() >= MAX_KNOWN) {
      known.clear();
    }
    known.put(refusal, now);
    return false;
  }

  /**
   * Returns the reason for a denial in words. If the verdict allows the operation, it was denied
   * because only nodes may send the request.
   */
  static String reason(Verdict verdict) {
    if (verdict.isAllowed()) {
      return "requests between nodes need a super user";
    }
    return verdict.reason() == Reason.RULE
        ? "the ACL %s denies it".formatted(verdict.rule().orElseThrow().entry())
        : "no ACL allows it";
  }

  /**
   * Returns the advice to append to a denial's log line. It is empty except for CLUSTER_ACTION,
   * without which a node cannot join the cluster.
   */
  private static String advice(Subject subject, AclOperation operation) {
    return operation == AclOperation.CLUSTER_ACTION
        ? " If it is a node of this cluster, add %s to super.users.".formatted(subject.principal())
        : "";
  }
}
