/**
 * The share coordinator's state machine: which records of a partition a share group has finished,
 * and how often the others were delivered. Partition leaders and group coordinators use it through
 * {@link io.barnabas.coordinator.share.ShareStateStore}. Start reading at {@code
 * ShareStateMachine}.
 */
@NullMarked
package io.barnabas.coordinator.share;

import org.jspecify.annotations.NullMarked;
