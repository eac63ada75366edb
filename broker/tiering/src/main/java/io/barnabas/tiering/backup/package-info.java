/**
 * Copies of a cluster's metadata, offsets, schemas and segment lists in the bucket, and the restore
 * from them. Start with {@link BackupWriter} and {@link Restore}.
 */
@NullMarked
package io.barnabas.tiering.backup;

import org.jspecify.annotations.NullMarked;
