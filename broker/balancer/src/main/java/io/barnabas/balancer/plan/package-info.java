/**
 * Owns the plan that spreads replicas and leaders evenly over brokers and racks. Start at {@link
 * io.barnabas.balancer.plan.BalancePlan}.
 */
@NullMarked
package io.barnabas.balancer.plan;

import org.jspecify.annotations.NullMarked;
