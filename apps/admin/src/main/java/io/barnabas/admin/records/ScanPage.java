package io.barnabas.admin.records;

import java.util.List;
import java.util.Optional;

/**
 * The result of one call of a scan.
 *
 * @param cursor for the next call, with the same request; empty when the scan is complete
 * @param scanned by this call and all before it
 * @param remainingOffsets how many the scan has still to pass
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
  /** Why the call has returned. */
  public enum Stop {
    /** No offsets are left. A scan that follows the topic may find more later. */
    END,
    PAGE_FULL,
    /** The call has used its time or its bytes. Partitions may be out of step in time. */
    SCAN_LIMIT,
    /** Only partitions that cannot be read now are left. */
    UNAVAILABLE
  }
}
