/**
 * Owns the decisions of the classic protocol, in which a member assigns the partitions. Start at
 * {@link io.barnabas.coordinator.group.classic.ClassicRebalance}.
 */
@NullMarked
package io.barnabas.coordinator.group.classic;

import org.jspecify.annotations.NullMarked;
