package io.barnabas.admin.records;

import java.util.List;
import java.util.Optional;

/**
 * One page of the results of a record scan.
 *
 * @param cursor for the next page, with the same request; empty when the scan is complete
 * @param scanned the totals of this page and all before it
 * @param remainingOffsets how many offsets remain to be scanned
 * @param notes sentences on offsets that have no record to show
 * @param warnings sentences on records that the scan has missed, or cannot read now
 */
public record ScanPage(
    List<ShownRecord> records,
    Stop stop,
    Optional<String> cursor,
    Scanned scanned,
    long remainingOffsets,
    List<String> notes,
    List<String> warnings) {
  /** Why the scan ended this page. */
  public enum Stop {
    /** No offsets are left. A scan that follows the topic may find more later. */
    END,
    PAGE_FULL,
    /**
     * The page's budget of time or bytes is used up. Some partitions may have been scanned further
     * in time than others.
     */
    SCAN_LIMIT,
    /** Only partitions that cannot be read now are left. */
    UNAVAILABLE
  }
}
