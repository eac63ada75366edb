/**
 * Owns the decisions of the classic protocol, in which a member assigns the partitions. Start at
 * {@link io.barnabas.groups.classic.ClassicRebalance}.
 */
@NullMarked
package io.barnabas.groups.classic;

import org.jspecify.annotations.NullMarked;
