/**
 * Owns Kafka's APIs for reassignments. Start at {@link
 * io.barnabas.balancer.handlers.AlterPartitionReassignmentsHandler}.
 */
@NullMarked
package io.barnabas.balancer.handlers;

import org.jspecify.annotations.NullMarked;
