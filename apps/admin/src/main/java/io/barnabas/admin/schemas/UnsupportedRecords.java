package io.barnabas.admin.schemas;

import io.barnabas.admin.explain.ClusterCause;
import io.barnabas.admin.explain.Finding;
import io.barnabas.admin.explain.ShellCommand;
import io.barnabas.admin.units.Amounts;
import java.util.List;
import java.util.Optional;

/**
 * The records of {@code _schemas} that the built-in registry does not serve in full. Another
 * registry has written them.
 *
 * @param count the number of all such records, even those that the user may not see
 * @param records the oldest of those that the user may see
 */
public record UnsupportedRecords(long count, List<Entry> records) {
  /**
   * One record of {@code _schemas} that is not served in full.
   *
   * @param isSkipped true if it is ignored entirely; false if a part of it is served
   */
  public record Entry(long offset, String key, String reason, boolean isSkipped) {
    public String sentences() {
      return "Offset %s of _schemas is %s. %s"
          .formatted(offset, isSkipped ? "skipped" : "served in part", reason);
    }
  }

  /**
   * Returns the finding about unsupported records of {@code _schemas} for {@code explain} and
   * {@code cluster status}, or empty if the count is 0.
   */
  public static Optional<Finding> finding(long count) {
    return Optional.of(count)
        .filter(it -> it > 0)
        .map(_ ->
            Finding.of(
                    ClusterCause.SCHEMAS_UNSUPPORTED,
                    "The schema registry does not fully serve %s of _schemas."
                        .formatted(Amounts.count(count, "record")))
                .step(
                    "See what the registry's clients would miss.",
                    ShellCommand.of("schemas unsupported")));
  }

  /** Returns a sentence on how many unsupported records are not listed, or empty if all are. */
  public Optional<String> aboutUnlisted() {
    return Optional.of(count - records.size())
        .filter(rest -> rest > 0)
        .map(rest ->
            "%s not listed: this user may not see them, or they did not fit."
                .formatted(Amounts.countIs(rest, "further record")));
  }
}
