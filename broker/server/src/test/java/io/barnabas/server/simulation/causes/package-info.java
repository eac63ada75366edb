/**
 * Checks the cluster's own history against the faults that a simulation injected. Start at {@link
 * io.barnabas.server.simulation.causes.EventChecker}.
 */
@NullMarked
package io.barnabas.server.simulation.causes;

import org.jspecify.annotations.NullMarked;
