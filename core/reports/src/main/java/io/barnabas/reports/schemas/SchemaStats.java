package io.barnabas.reports.schemas;

/**
 * Statistics of a node's copy of the schema registry, for the metrics.
 *
 * @param versions the number of schema versions, including soft-deleted ones
 * @param skippedRecords the number of records of {@code _schemas} that were malformed, of an
 *     unknown type, or reused an ID
 * @param unsupportedRecords the number of records that are not fully served, and that no later
 *     record has replaced
 * @param isWritable false while the topic is loading, is mirrored, or belongs to another registry
 */
public record SchemaStats(
    int schemas, int versions, long skippedRecords, long unsupportedRecords, boolean isWritable) {
  /** The name of the node's counter of the schema registry's HTTP responses, by status. */
  public static final String RESPONSES = "schema-registry-responses";

  /**
   * The name of the node's counter of produced records without a valid schema ID, by outcome:
   * "counted" or "refused".
   */
  public static final String INVALID_RECORDS = "schema-invalid-records";
}
