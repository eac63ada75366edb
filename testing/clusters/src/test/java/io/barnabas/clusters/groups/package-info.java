/**
 * Tests of group coordinators in a cluster: their failovers, and their samples of the lag. Start at
 * {@code DeposedCoordinatorTest}.
 */
@NullMarked
package io.barnabas.clusters.groups;

import org.jspecify.annotations.NullMarked;
