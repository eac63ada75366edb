package io.barnabas.reports.schemas;

/**
 * A node's copy of the schema registry, for the metrics.
 *
 * @param versions with the soft-deleted ones
 * @param skippedRecords of {@code _schemas}, which were malformed, of an unknown type, or had a
 *     used ID
 * @param unsupportedRecords those that are not served in full, and that no later one has replaced
 * @param isWritable false while the topic is loading, mirrored, or another registry's
 */
public record SchemaStats(
    int schemas, int versions, long skippedRecords, long unsupportedRecords, boolean isWritable) {
  /** The node's counter of HTTP responses, by their status. */
  public static final String RESPONSES = "schema-registry-responses";

  /** Its counter of produced records without a fitting schema ID: "counted" or "refused". */
  public static final String INVALID_RECORDS = "schema-invalid-records";
}
