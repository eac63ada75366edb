/**
 * One replica's folder: {@link io.barnabas.takeover.partition.LogScan} reads Kafka's, and {@link
 * io.barnabas.takeover.partition.FolderWriter} makes a node's from it.
 */
@NullMarked
package io.barnabas.takeover.partition;

import org.jspecify.annotations.NullMarked;
