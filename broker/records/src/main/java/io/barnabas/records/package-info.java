/**
 * Owns the APIs for the records and offsets of this node's partitions. Start at {@link
 * io.barnabas.records.RecordsFeature}.
 */
@NullMarked
package io.barnabas.records;

import org.jspecify.annotations.NullMarked;
