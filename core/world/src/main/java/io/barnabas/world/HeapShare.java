package io.barnabas.world;

/**
 * The part of the heap that each kind of state may take, where clients choose its size. The shares
 * add up to the whole heap: a node relies on not all of them being full at once. Owners count upper
 * estimates of their objects against them.
 */
public enum HeapShare {
  /** Groups with their members, and their committed and pending offsets. */
  GROUPS(14),
  /** Transactional ids, with the partitions of their transactions. */
  TRANSACTIONS(5),

  /**
   * Share sessions, and the share partitions that this node leads, with their unfinished records.
   */
  QUEUES(3),

  /** The states of share partitions in the share coordinator. */
  SHARE_STATE(2),

  /** A batch of an old format that a mirror converts. */
  MIRRORS(1),

  /** The entries of remote segments, and their cached indexes. */
  TIERING(3),
  /** Topics and partitions in the metadata image, and the node's own replicas. */
  PARTITIONS(20),
  /** Configs, ACLs, SCRAM credentials and quotas in the metadata image. */
  CONFIGS(3),
  /** Delegation tokens. Users need no ACL to create them, so they must not displace ACLs. */
  DELEGATION_TOKENS(1),
  /** The fetch sessions of consumers. The session of each follower may take as much. */
  FETCH_SESSIONS(3),
  /** The metrics that clients push. */
  CLIENT_METRICS(1),
  /** The table of clients and of failed connections. */
  CLIENTS(1),
  /** The sequences and open transactions of producers, in all logs. */
  PRODUCERS(10),
  /** The segments of all logs, without their index entries. */
  SEGMENTS(4),
  /** The index entries of the segments that are being written. */
  INDEXES(4),
  /** One parsed request. */
  REQUEST(8),
  /** Long requests that wait for a coordinator, the controller or another node. */
  QUEUED_REQUESTS(3),
  /** Very long Produce requests that wait for the ISR, without their records. */
  QUEUED_WRITES(2),
  /** Long fetches that wait for records, and long responses that wait for their client. */
  WAITING_CLIENTS(6),
  /** The running requests of the web console. */
  CONSOLE(6);

  /** A string's own fields and the header of its array. */
  private static final int STRING_BYTES = 40;

  /** Up to this length, a look at the characters is not worth its time. */
  private static final int SHORT_TEXT = 256;

  private final int percent;

  HeapShare(int percent) {
    this.percent = percent;
  }

  /** The share of this process's maximum heap. */
  public long bytes() {
    return Runtime.getRuntime().maxMemory() / 100 * percent;
  }

  /** The most heap that a text takes. One character beyond Latin-1 doubles the size of all. */
  public static long bytesOf(String text) {
    boolean isNarrow = text.length() > SHORT_TEXT && text.chars().allMatch(each -> each <= 0xff);
    return STRING_BYTES + (isNarrow ? 1L : 2L) * text.length();
  }
}
