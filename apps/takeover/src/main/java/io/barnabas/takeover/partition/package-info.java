/**
 * Converts one replica's folder: {@link io.barnabas.takeover.partition.LogScan} reads Kafka's
 * folder, and {@link io.barnabas.takeover.partition.FolderWriter} writes Barnabas's from it.
 */
@NullMarked
package io.barnabas.takeover.partition;

import org.jspecify.annotations.NullMarked;
