/**
 * Reads a log's files offline, for the tools that dump and verify them. It accepts files that may
 * be corrupt, and reports the corruption. Start at {@link io.barnabas.log.inspect.BatchReader} and
 * {@link io.barnabas.log.inspect.Inspection}.
 *
 * <p>The package parses the formats with its own code, so that it can find mistakes in the log's
 * code. It shares only the transaction checkpoint, and recovery's rules for files that Kafka wrote.
 *
 * <p>The invariants are that it writes nothing, keeps only one batch or one chunk of a file in
 * memory, and continues after corruption. It has no threads, and takes no locks.
 */
@NullMarked
package io.barnabas.log.inspect;

import org.jspecify.annotations.NullMarked;
