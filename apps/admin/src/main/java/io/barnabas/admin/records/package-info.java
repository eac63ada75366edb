/**
 * The records of a topic: filters, scans that are bounded in memory and time, the JSON line of an
 * export, and the writing of one record. Start at {@link io.barnabas.admin.records.RecordScanner}.
 *
 * <p>A scan sends its own Fetch requests and decodes batches as streams, because it runs inside a
 * node: Kafka's consumer allocates whatever a response or a record announces.
 */
@NullMarked
package io.barnabas.admin.records;

import org.jspecify.annotations.NullMarked;
