/**
 * The simulation of queues, and scripted tests with its clients. {@code QueueHistory} has its
 * rules. Start at {@code QueuesRun}.
 */
@NullMarked
package io.barnabas.clusters.simulation.queues;

import org.jspecify.annotations.NullMarked;
