/**
 * The simulation of queues, and scripted tests with its clients. {@code QueueHistory} has its
 * rules. Start at {@code QueuesFeature}.
 */
@NullMarked
package io.barnabas.clusters.simulation.queues;

import org.jspecify.annotations.NullMarked;
