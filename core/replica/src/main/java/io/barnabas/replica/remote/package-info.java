/**
 * What a replica needs from tiered storage: interfaces to read remote segments, and the leader's
 * knowledge of which offsets are tiered. Start at {@link io.barnabas.replica.remote.RemoteLog},
 * which the tiering feature implements.
 *
 * <p>A newly elected leader serves no client until it has the committed range of tiered offsets and
 * its local log continues that range. Otherwise it could write other records at offsets that a
 * previous leader has uploaded. No method here blocks: a read that needs a download returns a
 * pending result, and the replica's listeners run when it has arrived.
 */
@NullMarked
package io.barnabas.replica.remote;

import org.jspecify.annotations.NullMarked;
