/**
 * A replica's role, and the leader's view of its followers. The package owns the rules by which
 * followers join and leave the ISR, and by which the high watermark advances. Start at {@link
 * io.barnabas.replica.isr.LeaderState}.
 *
 * <p>A follower joins the ISR when its durable end has reached both the high watermark and the
 * first offset of the leader epoch. It leaves when it has not caught up for {@code
 * replica.lag.time.max.ms}, or when it keeps failing to append the records that it is sent. The
 * leader only proposes these changes, one at a time, and the controller decides.
 *
 * <p>The invariant is that the high watermark counts every replica that might be in the ISR. A
 * replica that was proposed for addition counts until the proposal has certainly failed. A replica
 * that was proposed for removal counts until the metadata image no longer has it in the ISR.
 *
 * <p>The package has no threads or I/O. The replica's lock guards its mutable classes.
 */
@NullMarked
package io.barnabas.replica.isr;

import org.jspecify.annotations.NullMarked;
