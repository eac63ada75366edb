/**
 * A log's files as they are, for people and tools that look at them while no node does.
 *
 * <p>Reads files that may be corrupt, and reports the corruption. Promises to write nothing, to
 * take no lock, to hold one batch or a piece of a file at a time, and to go on behind corruption.
 * Reads the formats with code of its own, so that it finds mistakes of the log's code. It shares
 * only the transaction checkpoint, and recovery's rules for what Kafka wrote. Start at {@link
 * io.barnabas.log.inspect.BatchReader} and {@link io.barnabas.log.inspect.Inspection}.
 */
@NullMarked
package io.barnabas.log.inspect;

import org.jspecify.annotations.NullMarked;
