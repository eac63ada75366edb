/**
 * The balancer in the simulation, and the rule that automation does no harm. Start at {@link
 * io.barnabas.clusters.simulation.balancer.BalancerFeature}.
 */
@NullMarked
package io.barnabas.clusters.simulation.balancer;

import org.jspecify.annotations.NullMarked;
