/**
 * Partitions on local disk, in Kafka's file formats.
 *
 * <p>Owns the data directories of a node and the logs that are open in them: how logs are opened,
 * closed, deleted and moved. Promises that flushed records are there after a power loss, in order
 * and whole, and that a directory whose disk failed once takes nothing more. Knows nothing of the
 * network or of which node leads.
 *
 * <p>Start reading at {@link io.barnabas.log.LogDirectory}, then {@link
 * io.barnabas.log.PartitionLog}; {@link io.barnabas.log.LogDirectories} are those of a node. The
 * packages below have the parts: {@code partition} those of an open log, {@code segment} its files,
 * {@code directory} the parts that the logs of a directory share.
 */
@NullMarked
package io.barnabas.log;

import org.jspecify.annotations.NullMarked;
