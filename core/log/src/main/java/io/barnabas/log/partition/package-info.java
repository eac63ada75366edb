/**
 * The parts of an open log: appending, forcing, reading, cutting, retention and recovery.
 *
 * <p>Owns the state of a log in memory and its locks. Promises that acknowledged records are on
 * disk as the topic asks for it, and that readers need no lock. Start at {@link
 * io.barnabas.log.partition.LogParts}, then {@link io.barnabas.log.partition.LogCore} and {@link
 * io.barnabas.log.partition.LogAppender}.
 */
@NullMarked
package io.barnabas.log.partition;

import org.jspecify.annotations.NullMarked;
