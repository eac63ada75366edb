/**
 * A replica's role, and a leader's view of its followers.
 *
 * <p>Owns the rules by which followers join and leave the ISR and by which the high watermark
 * advances. Has no locks, threads or I/O. Start at {@link io.barnabas.replica.isr.LeaderState}.
 */
@NullMarked
package io.barnabas.replica.isr;

import org.jspecify.annotations.NullMarked;
