package io.barnabas.admin.groups;

import io.barnabas.admin.explain.Finding;
import io.barnabas.admin.explain.Severity;
import io.barnabas.admin.explain.Verdict;
import java.util.Optional;

/**
 * The health of a group for a row of a list, as {@code explain group} would conclude.
 *
 * @param verdict {@link Verdict#CANNOT_TELL} also for a group with signs of a problem that was not
 *     examined
 * @param finding the worst error or warning
 */
public record GroupHealth(Verdict verdict, Optional<Finding> finding) {
  public static final GroupHealth WELL = new GroupHealth(Verdict.WELL, Optional.empty());
  public static final GroupHealth UNKNOWN = new GroupHealth(Verdict.CANNOT_TELL, Optional.empty());

  /**
   * Returns the sort rank: 0 for an error, 1 for a warning, 2 for "cannot tell" and 3 for a healthy
   * group.
   */
  int rank() {
    return finding
        .map(it -> it.severity() == Severity.ERROR ? 0 : 1)
        .orElse(verdict == Verdict.WELL ? 3 : 2);
  }
}
