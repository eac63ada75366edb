/**
 * Removes records that have newer ones of the same key.
 *
 * <p>Owns the choice of the log that is compacted next, the map of newest records, and what stays
 * of a batch. Writes new segments, which the log puts into the place of the old ones. Start at
 * {@link io.barnabas.log.compaction.Cleaner}, then {@link io.barnabas.log.compaction.CleaningPass}.
 */
@NullMarked
package io.barnabas.log.compaction;

import org.jspecify.annotations.NullMarked;
