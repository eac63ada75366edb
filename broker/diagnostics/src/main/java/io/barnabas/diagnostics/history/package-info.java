/**
 * Serves queries for the events of partitions and nodes, from this node's copy of the cluster's
 * history. Start at {@link io.barnabas.diagnostics.history.EventSelection}.
 */
@NullMarked
package io.barnabas.diagnostics.history;

import org.jspecify.annotations.NullMarked;
