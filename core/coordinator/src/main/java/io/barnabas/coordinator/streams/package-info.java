/**
 * The work of a Kafka Streams application, as pure functions: its {@link
 * io.barnabas.coordinator.streams.Topology}, the topics and tasks that follow from it ({@link
 * io.barnabas.coordinator.streams.TopicPlan}), and their shares among the members ({@link
 * io.barnabas.coordinator.streams.TaskAssignor}). Knows nothing of groups, records or time.
 */
@NullMarked
package io.barnabas.coordinator.streams;

import org.jspecify.annotations.NullMarked;
