package io.barnabas.admin.explain;

import io.barnabas.reports.events.Event;
import io.barnabas.reports.json.Json;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * What is wrong with one subject, since when, why, and what to do.
 *
 * @param subject such as {@code Partition orders-3} or {@code The cluster}
 * @param timeMs when the explanation was made
 * @param isHealthy whether the verdict is {@link Verdict#WELL}
 * @param verdicts the two parts of the verdict; only in an explanation of the cluster
 * @param findings worst first
 * @param facts a few sentences on the subject's state, also when all is well
 * @param events the subject's latest events, oldest first
 * @param unknowns what could not be found out
 */
public record Explanation(
    String subject,
    long timeMs,
    boolean isHealthy,
    Verdict verdict,
    @Json.OmitEmpty Optional<Verdicts> verdicts,
    List<Finding> findings,
    List<String> facts,
    List<Event> events,
    List<Unknown> unknowns) {
  public static final int MAX_EVENTS = 8;

  /** The verdict on each {@link Scope}. The verdict on the whole is the worse of the two. */
  public record Verdicts(Verdict cluster, Verdict clients) {}

  public Explanation {
    findings = List.copyOf(findings);
    facts = List.copyOf(facts);
    events = List.copyOf(events);
    unknowns = List.copyOf(unknowns);
  }

  public static Builder of(String subject, long timeMs) {
    return new Builder(subject, timeMs);
  }

  /**
   * Returns the verdict, ignoring the problems of clients if this is an explanation of the cluster.
   */
  public Verdict ownVerdict() {
    return verdicts.map(Verdicts::cluster).orElse(verdict);
  }

  public boolean has(Cause cause) {
    return findings.stream().anyMatch(finding -> finding.is(cause));
  }

  /**
   * Collects the parts of an explanation. Findings of the same severity keep their order, so add a
   * cause before its effects.
   */
  public static final class Builder {
    private final String subject;
    private final long timeMs;
    private final List<Finding> findings = new ArrayList<>();
    private final List<String> facts = new ArrayList<>();
    private final List<Event> events = new ArrayList<>();
    private final List<Unknown> unknowns = new ArrayList<>();
    private boolean mayHideProblem;
    private boolean mayHideClientProblem;
    private boolean separatesClients;

    private Builder(String subject, long timeMs) {
      this.subject = subject;
      this.timeMs = timeMs;
    }

    public Builder finding(Finding finding) {
      findings.add(finding);
      return this;
    }

    public Builder findings(Collection<Finding> more) {
      findings.addAll(more);
      return this;
    }

    public Builder fact(String sentence) {
      facts.add(sentence);
      return this;
    }

    /** Adds events. Only the latest are kept. */
    public Builder events(Collection<Event> more) {
      events.addAll(more);
      return this;
    }

    public Builder unknown(Unknown.Reason reason, String sentence) {
      return unknowns(List.of(new Unknown(reason, sentence)));
    }

    public Builder unknowns(Collection<Unknown> more) {
      unknowns.addAll(more);
      return this;
    }

    /**
     * Records missing information that could hide a problem. If there is any, the verdict is at
     * best "cannot tell".
     */
    public Builder addGapsThatPreventVerdict(Collection<Unknown> gaps) {
      mayHideProblem |= !gaps.isEmpty();
      return unknowns(gaps);
    }

    public Builder addGapsThatPreventVerdict(Unknown.Reason reason, String sentence) {
      return addGapsThatPreventVerdict(List.of(new Unknown(reason, sentence)));
    }

    /**
     * Records missing information that could hide a problem of clients, but none of the cluster
     * itself.
     */
    public Builder cannotTellOfClients(Unknown gap) {
      mayHideClientProblem = true;
      return unknowns(List.of(gap));
    }

    /** Makes the explanation give separate verdicts for the cluster and for its clients. */
    public Builder separatingClients() {
      separatesClients = true;
      return this;
    }

    /**
     * Records missing information. Only a node that did not respond turns a good verdict into
     * "cannot tell"; other gaps, such as a missing ACL, are intended.
     */
    public Builder addGaps(Collection<Unknown> gaps) {
      mayHideProblem |= gaps.stream().anyMatch(gap -> gap.reason() == Unknown.Reason.NO_RESPONSE);
      return unknowns(gaps);
    }

    private Verdict verdict(Predicate<Finding> counts, boolean hasGaps) {
      if (findings.stream().filter(counts).anyMatch(Finding::isProblem)) {
        return Verdict.NOT_WELL;
      }
      return hasGaps ? Verdict.CANNOT_TELL : Verdict.WELL;
    }

    public Explanation build() {
      Verdict verdict = verdict(_ -> true, mayHideProblem || mayHideClientProblem);
      Verdicts verdicts =
          new Verdicts(
              verdict(it -> it.scope() == Scope.CLUSTER, mayHideProblem),
              verdict(it -> it.scope() == Scope.CLIENTS, mayHideClientProblem));
      return new Explanation(
          subject,
          timeMs,
          verdict == Verdict.WELL,
          verdict,
          Optional.of(verdicts).filter(_ -> separatesClients),
          findings.stream().distinct().sorted(Comparator.comparing(Finding::severity)).toList(),
          facts,
          events.stream()
              .sorted(Comparator.comparingLong(Event::timeMs))
              .skip(Math.max(0, events.size() - MAX_EVENTS))
              .toList(),
          unknowns.stream().distinct().toList());
    }
  }
}
