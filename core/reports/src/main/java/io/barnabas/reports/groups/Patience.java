package io.barnabas.reports.groups;

/** How long a group may take. Coordinators pick suspects by the times that explanations use. */
public final class Patience {
  /** Records that wait less long are no problem. Twice the commit interval of Kafka Streams. */
  public static final long STUCK_MS = 60_000;

  /** A member that commits so long after an offset has stopped may have left it behind. */
  public static final long LEFT_BEHIND_MS = 15_000;

  /** For a consumer whose commit interval is not known: more than twice five minutes. */
  public static final long RARE_COMMIT_MS = 660_000;

  /** The samples of a shorter time cannot show that a group is too slow. */
  public static final long TREND_MS = 50_000;

  /** A group whose last member closed its consumer may be without members for at least so long. */
  public static final long ABSENCE_MS = 3_600_000;

  /** A job whose schedule is not known yet may be a daily one that starts two hours late. */
  public static final long NEW_JOB_ABSENCE_MS = 26 * 3_600_000L;

  /** A group that has had members for so long without a pause is a service, and not a job. */
  public static final long JOB_RUN_MS = 4 * 3_600_000L;

  public static final long REBALANCE_MS = 10_000;

  /** The default of transaction.timeout.ms. */
  public static final long TRANSACTION_MS = 60_000;

  /** The time in which failures of members count, several times max.poll.interval.ms. */
  public static final long FAILURES_MS = 1_800_000;

  /** A start of many members is no problem, and neither is one restart of each. */
  public static final int MIN_FAILURES = 3;

  private Patience() {}
}
