package io.barnabas.world.heap;

/**
 * A part of the heap for one kind of data whose size depends on clients or on stored data. A share
 * can always use its reserved part, and may borrow up to its limit from the node's {@link
 * HeapAccount}. Each module declares its shares as constants, and the server's catalog lists them.
 *
 * @param label the share's name in reports, metrics and the manual; it must never change
 * @param contents what the share holds, as a noun phrase for messages
 * @param reservedPercent the percentage of the heap that no other share can borrow
 * @param limitPercent the most that the share may use, as a percentage of the heap
 * @param minLimitMib the limit on a heap so small that the percentage would not allow ordinary work
 * @param atLimit what users notice when the share is full, in whole sentences
 * @param holdsUpClients true if a full share fails or delays client requests; false if it only
 *     costs efficiency or delays background work
 */
public record HeapShare(
    String label,
    String contents,
    double reservedPercent,
    double limitPercent,
    int minLimitMib,
    String atLimit,
    boolean holdsUpClients) {
  /** The heap bytes of a String object and of its array's header, without the characters. */
  private static final int STRING_BYTES = 40;

  /** Strings up to this length count as two bytes per character, which saves scanning them. */
  private static final int SHORT_TEXT = 256;

  /** Begins the declaration of a share with its label and a description of what it holds. */
  public static Builder named(String label, String contents) {
    return new Builder(label, contents, 0, 0, 0);
  }

  /** An unfinished declaration of a heap share. Describing the effect of the limit completes it. */
  public record Builder(
      String label, String contents, double reservedPercent, double limitPercent, int minLimitMib) {
    public Builder percentOfHeap(double reserved, double limit) {
      return new Builder(label, contents, reserved, limit, minLimitMib);
    }

    public Builder minLimitMib(int mib) {
      return new Builder(label, contents, reservedPercent, limitPercent, mib);
    }

    /** Completes a share that fails or delays client requests when it is full. */
    public HeapShare holdsUpClientsAtLimit(String effect) {
      return new HeapShare(
          label, contents, reservedPercent, limitPercent, minLimitMib, effect, true);
    }

    /** Completes a share that only costs efficiency or delays background work when it is full. */
    public HeapShare degradesAtLimit(String effect) {
      return new HeapShare(
          label, contents, reservedPercent, limitPercent, minLimitMib, effect, false);
    }
  }

  /**
   * Returns whether the share may grow beyond its reserved part. Its owner must then count its
   * usage in a {@link HeapAllowance}.
   */
  public boolean borrows() {
    return limitPercent > reservedPercent;
  }

  /** Returns the share's limit for this JVM's maximum heap, assuming that it can borrow enough. */
  public long bytes() {
    return limitBytes(HeapAccount.processBytes());
  }

  /** Returns the share's limit for a heap of the given size, assuming that it can borrow enough. */
  public long limitBytes(long heapBytes) {
    return Math.max(percentOf(heapBytes, limitPercent), (long) minLimitMib << 20);
  }

  /** Returns the bytes of a heap of the given size that the share can use without borrowing. */
  public long reservedBytes(long heapBytes) {
    return percentOf(heapBytes, reservedPercent);
  }

  static long percentOf(long heapBytes, double percent) {
    return Math.round(heapBytes / 100.0 * percent);
  }

  /**
   * Returns an upper estimate of the heap bytes of a string. The JVM stores two bytes for every
   * character as soon as one character is beyond Latin-1.
   */
  public static long bytesOf(String text) {
    boolean isLatin1 = text.length() > SHORT_TEXT && text.chars().allMatch(each -> each <= 0xff);
    return STRING_BYTES + (isLatin1 ? 1L : 2L) * text.length();
  }

  @Override
  public String toString() {
    return label;
  }
}
