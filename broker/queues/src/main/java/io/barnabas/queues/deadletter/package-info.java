/**
 * Writes the records that a share group has rejected, delivered too often or let expire to its dead
 * letter topic (KIP-1191), at least once. Start with {@link
 * io.barnabas.queues.deadletter.DeadLetterWriter}.
 */
@NullMarked
package io.barnabas.queues.deadletter;

import org.jspecify.annotations.NullMarked;
