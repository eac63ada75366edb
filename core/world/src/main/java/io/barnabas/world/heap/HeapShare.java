package io.barnabas.world.heap;

import java.util.Locale;

/**
 * Every part of the heap whose size clients or data decide. A share always has its reserved part,
 * and may borrow up to its limit from the node's {@link HeapAccount}. Its owner counts upper
 * estimates of its objects. The table in the manual's page on the heap is generated from this.
 */
public enum HeapShare {
  PARTITIONS(
      4,
      20,
      0,
      "topics, partitions and the node's replicas",
      "The active controller refuses requests with POLICY_VIOLATION. Internal topics are"
          + " still created."),
  CONFIGS(
      1,
      3,
      0,
      "configs, ACLs, SCRAM credentials and quotas",
      "New entries get POLICY_VIOLATION, settings of topics and groups already at 90 %. Existing"
          + " ones can be changed and deleted."),
  DELEGATION_TOKENS(0.2, 1, 0, "delegation tokens", "New tokens get POLICY_VIOLATION."),
  GROUPS(
      3,
      14,
      0,
      "groups and offsets",
      "New groups, members and offsets get COORDINATOR_NOT_AVAILABLE. Members can always leave."
          + " Offsets can be overwritten, unless in a transaction or with longer metadata."),
  LAG_TRENDS(0.2, 1.4, 0, "the last hour of each group's lag", "Further groups have no lag trend."),
  TRANSACTIONS(
      1,
      5,
      0,
      "transactional IDs",
      "New transactional IDs, and new partitions of a transaction, get COORDINATOR_NOT_AVAILABLE."
          + " A transaction can always be completed."),
  QUEUES(
      1,
      6,
      0,
      "share sessions, share partitions and their unfinished records",
      "A group gets half of what the others leave. From 75 % of that, its partitions"
          + " deliver new records only while fewer than 8 are unfinished. New sessions get"
          + " SHARE_SESSION_LIMIT_REACHED, and new partitions REPLICA_NOT_AVAILABLE."),
  SHARE_STATE(
      1,
      8,
      0,
      "stored states of share partitions",
      "A group gets half of what the others leave of the first 60 %. Then its partitions"
          + " deliver only their oldest unfinished records: at least 8, and one at the limit. At"
          + " 80 %, new share partitions are not initialized."),
  SHARE_SUMMARIES(
      0.3,
      3,
      0,
      "pending reads of share groups' offsets",
      "Further reads get COORDINATOR_NOT_AVAILABLE."),
  DEAD_LETTERS(1.3, 8, 12, "dead letters that are being written", "The write is repeated later."),
  PRODUCERS(
      2,
      10,
      0,
      "producer IDs in the logs",
      "Producers that have been idle for five minutes expire. If that is not enough, new"
          + " producers get THROTTLING_QUOTA_EXCEEDED."),
  SEGMENTS(
      0.5,
      4,
      0,
      "segments",
      "A partition with 16 segments rolls only at 256 MiB, which delays retention and"
          + " compaction."),
  ACTIVE_INDEXES(
      0.5, 4, 0, "index entries of active segments", "The index keeps one entry per 256 KiB."),
  FULL_INDEXES(
      0.5,
      15,
      0,
      "index entries of full segments",
      "The indexes keep fewer entries, down to one per 8 MiB. Reads of old records scan"
          + " more."),
  LEADER_EPOCHS(
      0.2,
      2,
      0,
      "leader epochs of the logs",
      "None is dropped, because replication needs them. The other shares can borrow less."),
  COMPACTION(2, 12.5, 0, "key maps of compactions", "Compaction takes more passes."),
  REMOTE_SEGMENTS(0.5, 1.5, 0, "remote segments", "Uploads fail, and segments stay on disk."),
  REMOTE_READS(
      1.5,
      1.5,
      0,
      "cached indexes of remote segments, and waiting downloads and searches",
      "The least recently used index is evicted. Fetches wait, and searches get"
          + " REQUEST_TIMED_OUT."),
  MIRRORED_OFFSETS(
      0.2,
      3,
      32,
      "the offsets that mirrors have committed, and earlier ones, up to 32 MiB for each mirror",
      "A further group counts as used here, so its offsets only move forward. A forced promotion"
          + " moves groups further back."),
  MIRRORED_BATCH(
      1,
      1,
      0,
      "a batch of format v0 or v1 that a mirror converts",
      "The partition is not copied further."),
  CONNECTIONS(
      2,
      30,
      0,
      "connections",
      "Further clients can neither produce nor consume. 200 places remain for nodes and"
          + " administrators."),
  FETCH_SESSIONS(
      0.5,
      3,
      0,
      "consumers' fetch sessions",
      "Sessions that have been idle for two minutes are evicted. If that is not enough,"
          + " consumers fetch without a session."),
  FOLLOWER_SESSIONS(
      1.5,
      6,
      0,
      "followers' fetch sessions",
      "A broker gets at most half. Sessions that have been idle for two minutes are evicted, then"
          + " its least recently used. A session that does not fit counts as a consumer's."),
  PARTITION_REQUESTS(
      2,
      8,
      0,
      "requests over 64 KiB that may wait for a disk",
      "They take turns. A request that exceeds the limit alone closes its connection."),
  LOGIN_REQUESTS(
      0.5,
      1,
      0,
      "requests over 64 KiB that precede authentication",
      "They take turns. A request that exceeds the limit alone closes its connection."),
  REQUESTS(
      2,
      8,
      0,
      "other requests over 64 KiB that are being handled",
      "They take turns. A request that exceeds the limit alone closes its connection."),
  QUEUED_REQUESTS(
      0.5,
      3,
      0,
      "requests over 8 KiB that wait for a coordinator, the controller or another node",
      "The next such request closes its connection. ISR changes and transaction markers are"
          + " exempt."),
  QUEUED_WRITES(
      1,
      2,
      0,
      "Produce requests for about 400 partitions or more that wait for the ISR",
      "The next such request closes its connection."),
  QUEUED_JOINS(
      0.4,
      1.4,
      0,
      "JoinGroup and SyncGroup requests over 8 KiB that wait for the coordinator",
      "The next such request gets COORDINATOR_NOT_AVAILABLE."),
  WAITING_CLIENTS(
      2,
      6,
      0,
      "waiting fetches and unread responses over 8 KiB",
      "The connections that have waited longest are closed."),
  CLIENTS(
      1,
      1,
      0,
      "the table of clients and failed connections, up to 16 MiB",
      "Each principal and each host keeps an equal part. Closed and quiet clients are"
          + " evicted first."),
  CLIENT_METRICS(
      1,
      1,
      0,
      "metrics that clients push, up to 16 MiB",
      "Pushes are dropped, and the oldest client is evicted."),
  MBEANS(
      0.1,
      10,
      0,
      "the MBeans of topics and partitions, if the JVM has a JMX agent",
      "Further topics and partitions have no MBeans."),
  EVENT_LOG(
      1, 1, 0, "events that wait to be logged, up to 8 MiB", "A line says how many were skipped."),
  SCHEMAS(
      0.1,
      20,
      0,
      "the schema registry's subjects and schemas",
      "From 80 %, each user may add 2 %. At 90 %, all new schemas get HTTP status 422. At the"
          + " limit, the node stops reading _schemas."),
  SCHEMA_REQUESTS(
      0.1,
      4,
      16,
      "bodies over 2 KiB of the schema registry's requests and responses",
      "Further such requests get HTTP status 503."),
  PARSED_SCHEMAS(
      0.1,
      10,
      24,
      "schemas that the registry is parsing and comparing",
      "Requests that need over 4 MiB wait, or get HTTP status 503. One that exceeds the limit alone"
          + " gets 422."),
  CONSOLE(
      6.5,
      10,
      36,
      "running requests of the console, with the schemas that they have parsed",
      "Further requests wait, or get HTTP status 503. Records whose schema does not fit stay"
          + " bytes.");

  /** A string's own fields and the header of its array. */
  private static final int STRING_BYTES = 40;

  /** Up to this length, a look at the characters is not worth its time. */
  private static final int SHORT_TEXT = 256;

  final double reservedPercent;
  final double limitPercent;

  /** The limit on a small heap, where the percentage would not allow ordinary work. */
  final int leastLimitMib;

  private final String contents;

  private final String atLimit;

  HeapShare(
      double reservedPercent,
      double limitPercent,
      int leastLimitMib,
      String contents,
      String atLimit) {
    this.reservedPercent = reservedPercent;
    this.limitPercent = limitPercent;
    this.leastLimitMib = leastLimitMib;
    this.contents = contents;
    this.atLimit = atLimit;
  }

  /** Its name in reports, metrics and the manual. */
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** What the share holds, as a part of a sentence. */
  public String contents() {
    return contents;
  }

  /** What users notice at the limit, in whole sentences. */
  public String atLimit() {
    return atLimit;
  }

  /**
   * Whether its refusals fail or delay requests of clients. The others only cost efficiency or
   * delay background work.
   */
  public boolean holdsUpClients() {
    return switch (this) {
      case PARTITIONS,
          CONFIGS,
          DELEGATION_TOKENS,
          GROUPS,
          TRANSACTIONS,
          QUEUES,
          SHARE_STATE,
          SHARE_SUMMARIES,
          DEAD_LETTERS,
          PRODUCERS,
          CONNECTIONS,
          PARTITION_REQUESTS,
          LOGIN_REQUESTS,
          REQUESTS,
          QUEUED_REQUESTS,
          QUEUED_WRITES,
          QUEUED_JOINS,
          WAITING_CLIENTS,
          SCHEMAS,
          SCHEMA_REQUESTS,
          PARSED_SCHEMAS,
          CONSOLE ->
          true;
      case LAG_TRENDS,
          SEGMENTS,
          ACTIVE_INDEXES,
          FULL_INDEXES,
          LEADER_EPOCHS,
          COMPACTION,
          REMOTE_SEGMENTS,
          REMOTE_READS,
          MIRRORED_OFFSETS,
          MIRRORED_BATCH,
          FETCH_SESSIONS,
          FOLLOWER_SESSIONS,
          CLIENTS,
          CLIENT_METRICS,
          MBEANS,
          EVENT_LOG ->
          false;
    };
  }

  /** Whether it can exceed its reserved part. Its owner must then use a {@link HeapAllowance}. */
  public boolean borrows() {
    return limitPercent > reservedPercent;
  }

  /** The limit in this process, if the account can lend all of it. */
  public long bytes() {
    return limitBytes(HeapAccount.processBytes());
  }

  /** The same for a heap of this size. */
  public long limitBytes(long heapBytes) {
    return Math.max(percentOf(heapBytes, limitPercent), (long) leastLimitMib << 20);
  }

  long reservedBytes(long heapBytes) {
    return percentOf(heapBytes, reservedPercent);
  }

  static long percentOf(long heapBytes, double percent) {
    return Math.round(heapBytes / 100.0 * percent);
  }

  /** The most heap that a text takes. One character beyond Latin-1 doubles the size of all. */
  public static long bytesOf(String text) {
    boolean isNarrow = text.length() > SHORT_TEXT && text.chars().allMatch(each -> each <= 0xff);
    return STRING_BYTES + (isNarrow ? 1L : 2L) * text.length();
  }
}
