/**
 * Owns the decisions about committed offsets: commit, deletion and expiry. Start at {@link
 * io.barnabas.coordinator.group.offset.OffsetManager}.
 */
@NullMarked
package io.barnabas.coordinator.group.offset;

import org.jspecify.annotations.NullMarked;
