/**
 * Owns what all group protocols share: the groups and offsets of a partition, the commands and
 * timers, and the step that collects a decision. The classic group is here, because a group that
 * has only offsets is one. Start at {@link io.barnabas.groups.state.GroupsState} and {@link
 * io.barnabas.groups.state.Group}.
 */
@NullMarked
package io.barnabas.groups.state;

import org.jspecify.annotations.NullMarked;
