/**
 * Owns the work of a Kafka Streams application, as pure functions: its topology, the topics and
 * tasks that follow from it, and their assignment. Start at {@link
 * io.barnabas.groups.topology.Topology}.
 */
@NullMarked
package io.barnabas.groups.topology;

import org.jspecify.annotations.NullMarked;
