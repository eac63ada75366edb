/**
 * Replaces lost voters, and spreads voters over racks. Start at {@link
 * io.barnabas.balancer.voters.VoterReplacement}.
 */
@NullMarked
package io.barnabas.balancer.voters;

import org.jspecify.annotations.NullMarked;
