/**
 * Owns share groups (KIP-932) in the group coordinator: their members, assignments and APIs. Start
 * at {@link ShareGroupExtension}, which the group machine calls, and {@link ShareGroups}, which
 * lists the handlers. {@link SharePartitionChanges} decides when the state of a share partition is
 * initialized or deleted, and {@link ShareStateTasks} asks the share coordinator for that.
 */
@NullMarked
package io.barnabas.queues.group;

import org.jspecify.annotations.NullMarked;
