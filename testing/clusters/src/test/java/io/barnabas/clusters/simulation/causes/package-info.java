/**
 * Checks the cluster's own history against the faults that a simulation injected. Start at {@link
 * io.barnabas.clusters.simulation.causes.EventChecker}.
 */
@NullMarked
package io.barnabas.clusters.simulation.causes;

import org.jspecify.annotations.NullMarked;
