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

  /** Operators filter their logs by this name, so it does not follow the class. */
  private static final Logger LOG = LoggerFactory.getLogger("io.barnabas.server.api.AuditLog");

  private static final int MAX_LENGTH = 1_000;

  /** Further changes of a request are only counted. */
  private static final int MAX_NAMED = 50;

  private final AuditTrail trail;
  private final AuditBudget ofTokens;
  private final AuditBudget ofStreams;
  private final AuditBudget ofOthers;
  private final AuditBudget ofUnknown;

  /**
   * Has logged nothing yet.
   *
   * @param trail gets the same changes, and those that were refused
   */
  public AuditLog(Clock clock, AuditTrail trail) {
    this.trail = trail;
    ofTokens = new AuditBudget(clock, MAX_LINES_OF_TOKENS);
    ofStreams = new AuditBudget(clock, MAX_LINES_OF_STREAMS);
    ofOthers = new AuditBudget(clock, MAX_LINES);
    ofUnknown = new AuditBudget(clock, MAX_LINES);
  }

  /** Logs the outcome of a client's request, unless all of its changes were refused. */
  public void responded(Client client, ApiKeys api, List<Change> changes) {
    line(client, api, changes).ifPresent(LOG::info);
    if (trail.isOn()) {
      changes.forEach(each -> record(client, api, each));
    }
  }

  /** Records a request for delegation tokens that was refused before any token was looked at. */
  public void refusedTokenRequest(Client client, ApiKeys api, Errors error) {
    String operation = api.name().replace("_DELEGATION_TOKEN", "");
    trail.refused(new AuditRecord(client, api, operation, "delegation token", error.name(), ""));
  }

  private void record(Client client, ApiKeys api, Change change) {
    boolean done = change.error() == Errors.NONE;
    AuditRecord record =
        new AuditRecord(
            client,
            api,
            change.deed().name(),
            change.what().replaceFirst("^ACL ", "rule "), // Programs expect the released name.
            done ? AuditRecord.DONE : change.error().name(),
            // The detail begins with what joins it to the line.
            change.detail().replaceFirst("^:? *", "").strip());
    if (done) {
      trail.changed(record);
    } else if (change.isUnknown()) {
      trail.mayHaveChanged(record);
    } else if (!(change.error().exception() instanceof AuthorizationException)) {
      // The ACLs have recorded their own refusals.
      trail.refused(record);
    }
  }

  /** The line for a request; empty if it changed nothing, or if this minute has enough lines. */
  Optional<String> line(Client client, ApiKeys api, List<Change> changes) {
    if (changes.stream().allMatch(Change::isRefused)) {
      return Optional.empty();
    }
    OptionalLong before = budget(api, changes).take(client);
    if (before.isEmpty()) {
      return Optional.empty();
    }
    String line = "%s at %s %s".formatted(client.principal(), client.place(), words(changes));
    String safe = Printable.line(line, MAX_LENGTH);
    return Optional.of(
        before.getAsLong() == 0
            ? safe
            : "%s. Before that, %s requests with changes have no line."
                .formatted(safe, before.getAsLong()));
  }

  /** A request cannot hide a change among those of a smaller share. */
  private AuditBudget budget(ApiKeys api, List<Change> changes) {
    List<AuditCategory> shares =
        changes.stream().map(change -> AuditCategory.of(api, change.what())).distinct().toList();
    return switch (shares.size() == 1 ? shares.getFirst() : AuditCategory.OTHERS) {
      case TOKENS -> ofTokens;
      case STREAMS -> ofStreams;
      // A client without any permission can cause an unknown outcome, but no change.
      case OTHERS ->
          changes.stream().anyMatch(each -> each.error() == Errors.NONE) ? ofOthers : ofUnknown;
    };
  }

  /** Lists the changes, the refused ones last. */
  private static String words(List<Change> changes) {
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
