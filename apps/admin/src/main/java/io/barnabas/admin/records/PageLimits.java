package io.barnabas.admin.records;

import io.barnabas.admin.InvalidArgumentException;

/**
 * The bounds of one call of a scan.
 *
 * @param records the most records on the page
 * @param fieldBytes the most bytes that are shown of a key, of a value, and of a record's headers
 * @param scanBytes the call begins no further fetch once it has scanned this much
 */
public record PageLimits(int records, int fieldBytes, long scanBytes) {
  public static final int MAX_RECORDS = 1_000;
  public static final int MAX_FIELD_BYTES = 128 << 10;
  public static final long MAX_SCAN_BYTES = 1L << 30;

  /** A byte takes up to six in JSON. */
  static final int MAX_PAGE_BYTES = 3 * MAX_FIELD_BYTES;

  /** The call begins no further fetch after this time. */
  static final long SCAN_MS = 500;

  public PageLimits {
    check("The records of a page", records, MAX_RECORDS);
    check("The bytes that are shown of a value", fieldBytes, MAX_FIELD_BYTES);
    check("The bytes that one call scans", scanBytes, MAX_SCAN_BYTES);
  }

  private static void check(String subject, long number, long most) {
    if (number < 1 || number > most) {
      throw new InvalidArgumentException("%s must be from 1 to %s.".formatted(subject, most));
    }
  }
}
