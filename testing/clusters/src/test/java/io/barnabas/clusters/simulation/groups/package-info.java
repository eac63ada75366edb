/** The simulation of groups. {@code GroupHistory} has its rules. Start at {@code Groups}. */
@NullMarked
package io.barnabas.clusters.simulation.groups;

import org.jspecify.annotations.NullMarked;
