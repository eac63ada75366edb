package io.barnabas.admin.groups;

import io.barnabas.admin.explain.Finding;
import io.barnabas.admin.explain.Severity;
import io.barnabas.admin.explain.Verdict;
import java.util.Optional;

/**
 * What {@code explain group} would conclude, for a row of a list.
 *
 * @param verdict also {@link Verdict#CANNOT_TELL} for a suspect that was not examined
 * @param finding the worst error or warning
 */
public record GroupHealth(Verdict verdict, Optional<Finding> finding) {
  public static final GroupHealth WELL = new GroupHealth(Verdict.WELL, Optional.empty());
  public static final GroupHealth UNKNOWN = new GroupHealth(Verdict.CANNOT_TELL, Optional.empty());

  /** Errors come first, then warnings, then what cannot be told. */
  int rank() {
    return finding
        .map(it -> it.severity() == Severity.ERROR ? 0 : 1)
        .orElse(verdict == Verdict.WELL ? 3 : 2);
  }
}
