package io.barnabas.api.audit;

import io.barnabas.net.Client;
import io.barnabas.world.Clock;
import io.barnabas.world.Printable;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Log lines about the changes that clients make to the cluster. The lines in a minute and their
 * length are bounded. Thread-safe.
 */
public final class AuditLog {
  static final int MAX_LINES = 1_000;
  static final int MAX_LINES_OF_TOKENS = 100;
  static final int MAX_LINES_OF_STREAMS = 10;

  /**
   * Operators filter their logs by this logger name, so it must stay although the class is in
   * another package.
   */
  private static final Logger LOG = LoggerFactory.getLogger("io.barnabas.server.api.AuditLog");

  private static final int MAX_LENGTH = 1_000;

  /**
   * The most changes that one log line names. Further changes of the same request are only counted.
   */
  private static final int MAX_NAMED = 50;

  private final AuditTrail trail;
  private final AuditBudget ofTokens;
  private final AuditBudget ofStreams;
  private final AuditBudget ofOthers;
  private final AuditBudget ofUnknown;

  /**
   * Creates an audit log with a full budget.
   *
   * @param trail also receives every change, including refused ones, for the audit topic
   */
  public AuditLog(Clock clock, AuditTrail trail) {
    this.trail = trail;
    ofTokens = new AuditBudget(clock, MAX_LINES_OF_TOKENS);
    ofStreams = new AuditBudget(clock, MAX_LINES_OF_STREAMS);
    ofOthers = new AuditBudget(clock, MAX_LINES);
    ofUnknown = new AuditBudget(clock, MAX_LINES);
  }

  /** Logs the outcome of a client's request, unless all of its changes were refused. */
  public void logChanges(Client client, ApiKeys api, List<Change> changes) {
    buildLogLine(client, api, changes).ifPresent(LOG::info);
    if (trail.isOn()) {
      changes.forEach(each -> record(client, api, each));
    }
  }

  /**
   * Records a delegation token request that was refused as a whole, before any token was examined.
   */
  public void refusedTokenRequest(Client client, ApiKeys api, Errors error) {
    String operation = api.name().replace("_DELEGATION_TOKEN", "");
    trail.recordRefusal(
        new AuditRecord(client, api, operation, "delegation token", error.name(), ""));
  }

  private void record(Client client, ApiKeys api, Change change) {
    boolean done = change.error() == Errors.NONE;
    AuditRecord record =
        new AuditRecord(
            client,
            api,
            change.deed().name(),
            change.what().replaceFirst("^ACL ", "rule "), // The released records say "rule".
            done ? AuditRecord.DONE : change.error().name(),
            // Remove the colon and blanks that join the detail to the text of a log line.
            change.detail().replaceFirst("^:? *", "").strip());
    if (done) {
      trail.recordChange(record);
    } else if (change.isUnknown()) {
      trail.recordUnknownOutcome(record);
    } else if (!(change.error().exception() instanceof AuthorizationException)) {
      // Authorization failures were already recorded by the authorizer.
      trail.recordRefusal(record);
    }
  }

  /**
   * Builds the log line for a request. Returns empty if all its changes were refused, or if this
   * minute's limit is reached.
   */
  Optional<String> buildLogLine(Client client, ApiKeys api, List<Change> changes) {
    if (changes.stream().allMatch(Change::isRefused)) {
      return Optional.empty();
    }
    OptionalLong before = budget(api, changes).tryAcquire(client);
    if (before.isEmpty()) {
      return Optional.empty();
    }
    String line =
        "%s at %s %s"
            .formatted(client.principal(), client.addressForLog(), describeChanges(changes));
    String safe = Printable.line(line, MAX_LENGTH);
    return Optional.of(
        before.getAsLong() == 0
            ? safe
            : "%s. Before that, %s requests with changes have no line."
                .formatted(safe, before.getAsLong()));
  }

  /**
   * Chooses the rate limit for a request's log line. A request that mixes categories counts as
   * OTHERS, so that it cannot hide a change behind the lower limit of another category.
   */
  private AuditBudget budget(ApiKeys api, List<Change> changes) {
    List<AuditCategory> shares =
        changes.stream().map(change -> AuditCategory.of(api, change.what())).distinct().toList();
    return switch (shares.size() == 1 ? shares.getFirst() : AuditCategory.OTHERS) {
      case TOKENS -> ofTokens;
      case STREAMS -> ofStreams;
      // Unknown outcomes have their own limit, because a client without any ACL can cause them.
      case OTHERS ->
          changes.stream().anyMatch(each -> each.error() == Errors.NONE) ? ofOthers : ofUnknown;
    };
  }

  /** Describes the changes as a comma-separated list, with the refused ones last. */
  private static String describeChanges(List<Change> changes) {
    String named =
        changes.stream()
            .sorted(Comparator.comparing(Change::isRefused))
            .limit(MAX_NAMED)
            .map(Change::toString)
            .collect(Collectors.joining(", "));
    return changes.size() > MAX_NAMED
        ? "%s, and %s more".formatted(named, changes.size() - MAX_NAMED)
        : named;
  }
}
