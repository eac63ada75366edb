package io.barnabas.reports.groups;

/**
 * The time limits after which a group's behaviour counts as a problem. Coordinators select suspect
 * groups by the same limits that explanations use.
 */
public final class GroupThresholds {
  /**
   * Records that have waited for a commit for less than this are not a problem. It is twice the
   * commit interval of Kafka Streams.
   */
  public static final long STUCK_MS = 60_000;

  /**
   * If a member commits other partitions this long after one partition's offset has stopped
   * advancing, it may have left that partition behind.
   */
  public static final long LEFT_BEHIND_MS = 15_000;

  /**
   * How long a consumer whose commit interval is not known may go without a commit: more than twice
   * an interval of five minutes.
   */
  public static final long RARE_COMMIT_MS = 660_000;

  /** The minimum period that lag samples must cover to show that a group is too slow. */
  public static final long TREND_MS = 50_000;

  /**
   * The minimum time for which a group may have no members without being a problem, if its last
   * member closed its consumer normally.
   */
  public static final long ABSENCE_MS = 3_600_000;

  /** A job whose schedule is not known yet may be a daily one that starts two hours late. */
  public static final long NEW_JOB_ABSENCE_MS = 26 * 3_600_000L;

  /** A group that has had members for so long without a pause is a service, and not a job. */
  public static final long JOB_RUN_MS = 4 * 3_600_000L;

  public static final long REBALANCE_MS = 10_000;

  /**
   * How long a transaction with a group's offsets may stay open before it is a problem. This is the
   * default of transaction.timeout.ms.
   */
  public static final long TRANSACTION_MS = 60_000;

  /**
   * The time window in which failures of a group's members are counted. It is several times the
   * default max.poll.interval.ms.
   */
  public static final long FAILURES_MS = 1_800_000;

  /**
   * The minimum number of member failures that counts as a problem. Starting many members is not a
   * problem, and neither is one restart of each.
   */
  public static final int MIN_FAILURES = 3;

  private GroupThresholds() {}
}
