/**
 * The invariants of replication, which are checked each time that a thread of a node has run. Start
 * at {@code Invariants}.
 */
@NullMarked
package io.barnabas.clusters.simulation.invariants;

import org.jspecify.annotations.NullMarked;
