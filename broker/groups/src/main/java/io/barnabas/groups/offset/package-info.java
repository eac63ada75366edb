/**
 * Owns the decisions about committed offsets: commit, deletion and expiry. Start at {@link
 * io.barnabas.groups.offset.OffsetManager}.
 */
@NullMarked
package io.barnabas.groups.offset;

import org.jspecify.annotations.NullMarked;
