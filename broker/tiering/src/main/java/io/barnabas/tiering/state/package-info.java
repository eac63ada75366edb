/**
 * The replicated list of remote segments in {@code __remote_segments}, and the way to its
 * coordinators. Start with {@link SegmentMachine}.
 */
@NullMarked
package io.barnabas.tiering.state;

import org.jspecify.annotations.NullMarked;
