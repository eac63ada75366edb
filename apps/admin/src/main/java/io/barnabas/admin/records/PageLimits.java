package io.barnabas.admin.records;

import io.barnabas.admin.InvalidArgumentException;

/**
 * The limits for reading one page of a record scan.
 *
 * @param records the maximum number of records on the page
 * @param fieldBytes the maximum bytes that are shown of a key, of a value, and of a record's
 *     headers
 * @param scanBytes no further fetch begins once this many bytes have been scanned
 */
public record PageLimits(int records, int fieldBytes, long scanBytes) {
  public static final int MAX_RECORDS = 1_000;
  public static final int MAX_FIELD_BYTES = 128 << 10;
  public static final long MAX_SCAN_BYTES = 1L << 30;

  /**
   * The maximum heap size of a page's records. It is small because one byte can take up to six in
   * the JSON response.
   */
  static final int MAX_PAGE_BYTES = 3 * MAX_FIELD_BYTES;

  /** The time budget for scanning one page. No further fetch begins once it is used up. */
  static final long SCAN_MS = 500;

  public PageLimits {
    check("The records of a page", records, MAX_RECORDS);
    check("The bytes that are shown of a value", fieldBytes, MAX_FIELD_BYTES);
    check("The bytes that one call scans", scanBytes, MAX_SCAN_BYTES);
  }

  private static void check(String subject, long number, long max) {
    if (number < 1 || number > max) {
      throw new InvalidArgumentException("%s must be from 1 to %s.".formatted(subject, max));
    }
  }
}
