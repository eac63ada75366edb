/**
 * The objects of a remote segment: their keys, their layout and their checksums. Start with {@link
 * io.barnabas.tiering.format.SegmentObjects}.
 */
@NullMarked
package io.barnabas.tiering.format;

import org.jspecify.annotations.NullMarked;
